"""Real calls with audio, whose records have the size of those in production."""
import contextlib
import json
import socket
import struct
import time

from agents.workers import AGENT_NAME, worker_environment
from call_rows import first_row
from echo_agents import PYTHON, WORKER_START_SECONDS
from kit import ROOT, rtp
from kit.api import new_trunk
from kit.resources import program
from kit.sip import Phone, TalkingPhone
from kit.wait import until

# The caller speaks for this long, and then pauses as long.
TURN_PACKETS = 150
# RFC 3550 §6.2 recommends 5 s.
REPORT_PACKETS = 250
RECEIVER_REPORT = 201


class Caller(Phone):
    """Speaks with pauses, and sends receiver reports as a carrier does."""

    def __init__(self, node, number):
        super().__init__("+15105550100", node.sip_address)
        self.stream, self.control = self.open_ports()
        self.sdp = self.stream.sdp
        self.last_header = None
        self.dialog = self.call(number)
        self.dialog.follow(self.dialog.final())

    @staticmethod
    def open_ports():
        while True:
            media = rtp.udp_socket()
            control = socket.socket(type=socket.SOCK_DGRAM)
            with contextlib.suppress(OSError):
                control.bind(("127.0.0.1", media.getsockname()[1] + 1))
                return rtp.Stream(media), control

    def send_packet(self):
        is_speaking = self.stream.packets_sent // TURN_PACKETS % 2 == 0
        self.stream.send(TalkingPhone.TONE if is_speaking else rtp.SILENCE, self.dialog.media_address)
        with contextlib.suppress(BlockingIOError):
            while True:
                self.last_header = self.stream.socket.recv(rtp.HEADER_BYTES, socket.MSG_DONTWAIT)
        if self.last_header and self.stream.packets_sent % REPORT_PACKETS == 0:
            self.send_report()

    def send_report(self):
        """Reports no loss, and a jitter of 2 ms (RFC 3550 §6.4.2)."""
        _, sequence, _, source = struct.unpack("!HHII", self.last_header)
        own_source = self.stream.socket.getsockname()[1]
        report = struct.pack("!BBH7I", 0x81, RECEIVER_REPORT, 7, own_source, source, 0, sequence, 2 * rtp.RATE // 1000, 0, 0)
        ip, port = self.dialog.media_address
        self.control.sendto(report, (ip, port + 1))


def add_route(node, **rule):
    trunk = node.insist("SIP/CreateSIPInboundTrunk", new_trunk)
    rule |= {"name": trunk["name"], "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_individual": {"room_prefix": "call-"}}}
    node.apply([{"dispatch_rule": rule}])
    return trunk["name"]


def rows_of_calls(node, seconds):
    """Returns the rows of a call without an agent, and of one with an agent that repeats the caller's audio."""
    assert PYTHON.exists(), f"{PYTHON} does not exist: run tests/setup"
    agent = {"agent_name": AGENT_NAME, "metadata": json.dumps({"echo": True})}
    numbers = add_route(node), add_route(node, room_config={"agents": [agent]})
    environment = worker_environment(node.url, node.folder / "events")
    with program([PYTHON, "-B", ROOT / "tests/agents/agent.py", "start"], node.folder / "worker.log", environment):
        until("the worker registers", lambda: node.api("Admin/ListAgents", {}).get("workers"), WORKER_START_SECONDS)
        with Caller(node, numbers[0]) as first, Caller(node, numbers[1]) as second:
            begun = time.monotonic()
            for packet in range(round(seconds / rtp.PACKET_SECONDS)):
                time.sleep(max(0, begun + packet * rtp.PACKET_SECONDS - time.monotonic()))
                first.send_packet()
                second.send_packet()
            first.dialog.hang_up()
            second.dialog.hang_up()
    return [first_row(node, f"to_number = '{number}'") for number in numbers]
