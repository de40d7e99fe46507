"""Tandem and its peers. Each is a context manager that starts new processes and yields a `Server`."""

import contextlib
import ctypes
import dataclasses
import os
import re
import signal
import socket
import socketserver
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests"))
from kit.cluster import TlsCluster
from kit.node import LIBC, Node
from kit.resources import free_port, work_folder

HOST = "127.0.0.1"
START_TIMEOUT_S = 30
# With its default buffers, SIPp loses messages at high rates.
SIPP = ["sipp", "-i", HOST, "-nostdin", "-buff_size", "4194304"]
SIPP_NUMBER = "+1800"
FORWARDED_NUMBER = "+1900"
# The range of Tandem and rtpengine, which never run together with the bare relay.
FIRST_RTP_PORT = 10000
# The nodes of the tests have another value.
DEFAULTS = {"sip.answer": "when-heard"}
# Nothing else would answer a caller who is alone in a room.
SINGLE_LEGS = {"sip.answer": "at-once"}
# The permissions, the offset, the inode and the sizes of a mapping in /proc/PID/smaps.
MAPPING = re.compile(r"(?ms)^\w+-\w+ (\S+) (\w+) \S+ (\d+).*?^Rss: +(\d+).*?^Pss: +(\d+).*?^Anonymous: +(\d+)")


@dataclasses.dataclass
class Server:
    pid: int
    sip: str
    #: The process ids of other programs that do a part of its job.
    helpers: tuple = ()
    #: Empty for a peer.
    nodes: tuple = ()

    def processes(self):
        children = subprocess.run(["pgrep", "-P", str(self.pid)], capture_output=True, text=True).stdout.split()
        return [Path(f"/proc/{pid}") for pid in [self.pid, *children, *self.helpers]]

    def cpu_us(self):
        """The processor time of each process. Unlike `schedstat`, its clock includes the threads that have ended."""
        def read(pid):
            clock = ctypes.c_int()
            assert LIBC.clock_getcpuclockid(pid, ctypes.byref(clock)) == 0, f"process {pid} has ended"
            return 1e6 * time.clock_gettime(clock.value)

        return {one: read(int(one.name)) for one in self.processes()}

    def metric(self, name):
        """The sum over the nodes."""
        return int(sum(node.metric(name) or 0 for node in self.nodes))

    def unstored(self, legs):
        """The records and traces that are missing after so many legs."""
        if not self.nodes:
            return 0
        traces = self.metric('tandem_records_total{outcome="without-trace"}')
        return traces + max(legs - self.metric('tandem_records_total{outcome="written"}'), 0)

    def ends(self):
        """The reasons for which the first node's calls have ended, with their counts."""
        page = self.nodes[0].get("/metrics").text if self.nodes else ""
        return [f"{count} {reason}" for reason, count in re.findall(r'(?m)^tandem_calls_ended_total{reason="(.*?)".* ([1-9]\d*)$', page)]

    def data_and_code_mb(self):
        """Resident memory. Code is the pages of programs and libraries, which the kernel can drop. Shared pages count once."""
        data_kb, code_kb = 0, {}
        for one in self.processes():
            data_kb += int(re.search(r"Pss_Anon: +(\d+)", (one / "smaps_rollup").read_text())[1])
            for permissions, offset, inode, resident, share, anonymous in MAPPING.findall((one / "smaps").read_text()):
                if permissions.endswith("s"):
                    data_kb += int(share)
                else:
                    # `Pss` would fall with every unrelated process that uses the same library.
                    code_kb[inode, offset] = max(code_kb.get((inode, offset), 0), int(resident) - int(anonymous))
        return data_kb / 1024, sum(code_kb.values()) / 1024

    def resident_mb(self):
        """Pages that several processes of a server share count once."""
        processes = self.processes()
        field = "Pss" if len(processes) > 1 else "Rss"
        return sum(int(re.search(rf"{field}: +(\d+)", (one / "smaps_rollup").read_text())[1]) for one in processes) / 1024


@contextlib.contextmanager
def listening(command, port):
    """Runs a program, and waits until it has bound a UDP port."""
    with tempfile.TemporaryDirectory() as folder, open(f"{folder}/log", "w") as log:
        process = subprocess.Popen(map(str, command), cwd=folder, stdout=log, stderr=log, process_group=0)
        try:
            deadline = time.monotonic() + START_TIMEOUT_S
            while f":{port:04X} " not in Path("/proc/net/udp").read_text():
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"{command[0]} did not start:\n{Path(log.name).read_text()}")
                time.sleep(0.05)
            yield Server(process.pid, f"{HOST}:{port}")
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


@contextlib.contextmanager
def tandem(settings=None, binary=None, callee=None):
    """A node with the default settings, except for these. It forwards calls for `FORWARDED_NUMBER` to the server `callee`."""
    with work_folder() as folder:
        node = Node(folder, DEFAULTS | (settings or {}))
        node.binary = binary or node.binary
        with node:
            add_routes(node, callee)
            yield Server(node.process.pid, node.sip, nodes=(node,))


@contextlib.contextmanager
def three_voters(settings=None, binary=None, callee=None):
    """The same as a cluster, with TLS between its nodes. All calls arrive at the leader."""
    with TlsCluster(settings=DEFAULTS | (settings or {}), binary=binary) as cluster:
        first, *others = cluster.nodes
        cluster.lead(first)
        add_routes(first, callee)
        cluster.await_same_revision()
        yield Server(first.process.pid, first.sip, tuple(node.process.pid for node in others), tuple(cluster.nodes))


def add_routes(node, callee):
    node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": ["127.0.0.0/8"]}})
    # The media generator's calls share rooms in pairs, and each of SIPp's has its own.
    for rule in ({"rule": {"dispatchRuleCallee": {"roomPrefix": "r"}}},
                 {"rule": {"dispatchRuleIndividual": {"roomPrefix": "s"}}, "numbers": [SIPP_NUMBER]}):
        node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})
    if callee:
        add_forwarding(node, callee)


def add_forwarding(node, callee):
    trunk = node.api("SIP/CreateSIPOutboundTrunk", {"trunk": {"address": callee.sip, "numbers": ["+14155550100"]}})
    attributes = {"tandem.route.forward": "number:+14155550122", "tandem.route.trunk": trunk["sip_trunk_id"]}
    rule = {"rule": {"dispatchRuleIndividual": {"roomPrefix": "f"}}, "numbers": [FORWARDED_NUMBER], "attributes": attributes}
    node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})


def kamailio(mode="STATEFUL", config="kamailio.cfg", **strings):
    port = free_port()
    defines = [word for name, value in strings.items() for word in ("-A", f'{name}="{value}"')]
    # Debian's default allocator has debugging checks, which would make Kamailio several times slower.
    return listening(["kamailio", "-f", ROOT / "loadtest/peers" / config, "-A", mode, *defines, "-l", f"udp:{HOST}:{port}",
                      "-DD", "-E", "-m", 1024, "-x", "tlsf", "-X", "tlsf", "-Y", "."], port)


def sipp_uas(*options):
    port = free_port()
    return listening([*SIPP, "-sn", "uas", "-p", port, *options], port)


def rtpengine_daemon(port):
    """rtpengine in user space with one thread, controlled at this port."""
    return listening(["rtpengine", "--config-file=none", "--foreground", "--log-stderr", "--log-level=3", "--table=-1", "--num-threads=1",
                      f"--interface={HOST}", f"--listen-ng={HOST}:{port}", f"--port-min={FIRST_RTP_PORT}", "--port-max=20000",
                      # By default, an ended call keeps its four ports for 30 s, and short calls would use up the range.
                      "--delete-delay=0"], port)


@contextlib.contextmanager
def kamailio_with_rtpengine(callee):
    """Forwards all calls to the server `callee`, with dialogs and accounting."""
    port = free_port()
    with (rtpengine_daemon(port) as engine,
          kamailio(config="forwarder.cfg", CALLEE=f"sip:{callee.sip}", RTPENGINE=f"udp:{HOST}:{port}") as proxy):
        yield Server(proxy.pid, proxy.sip, helpers=(engine.pid,))


@contextlib.contextmanager
def rtpengine():
    """rtpengine alone. Its SIP is handled here, and is not measured."""
    port = free_port()
    with rtpengine_daemon(port) as engine, EnginePairing(port).serving() as sip:
        yield Server(engine.pid, sip)


@contextlib.contextmanager
def bare_relay(calls):
    """relay.c for so many calls. Its SIP is handled here too."""
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(["cc", "-O2", "-o", f"{folder}/relay", Path(__file__).with_name("relay.c")], check=True)
        with listening([f"{folder}/relay", FIRST_RTP_PORT, calls], FIRST_RTP_PORT + calls - 1) as relay, RelayPairing().serving() as sip:
            yield Server(relay.pid, sip)


class Pairing(socketserver.UDPServer):
    """Connects the two callers of each number. A subclass has `connect`, which returns the descriptions for them."""

    def __init__(self):
        super().__init__((HOST, 0), None)
        self.first_invites, self.descriptions = {}, {}

    @contextlib.contextmanager
    def serving(self):
        """Yields the SIP address."""
        thread = threading.Thread(target=self.serve_forever, args=[0.05])
        thread.start()
        try:
            yield "%s:%d" % self.server_address
        finally:
            self.shutdown()
            thread.join()
            self.server_close()

    def finish_request(self, request, client_address):
        message = request[0].decode()
        method, uri = message.split()[:2]
        if method == "BYE":
            self.accept(message, client_address)
        elif method == "INVITE" and (first := self.first_invites.setdefault(uri, message)) != message:
            # A retransmission gets the same answer.
            if uri not in self.descriptions:
                self.descriptions[uri] = self.connect(uri, first, message)
            for invite, description in zip((first, message), self.descriptions[uri]):
                self.accept(invite, client_address, description)

    def accept(self, request, client_address, body=""):
        copied = "".join(re.findall(r"^(?:Via|From|To|Call-ID|CSeq):.*\n", request, re.M))
        response = f"SIP/2.0 200 OK\r\n{copied}Contact: <sip:{HOST}>\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        self.socket.sendto(response.encode(), client_address)


class RelayPairing(Pairing):
    def connect(self, _call, *invites):
        first_port = FIRST_RTP_PORT + 2 * len(self.descriptions)
        return [re.sub(r"m=audio \d+", f"m=audio {port}", invite.split("\r\n\r\n")[1]) for port, invite in enumerate(invites, first_port)]


class EnginePairing(Pairing):
    def __init__(self, control_port):
        super().__init__()
        self.control_port = control_port

    def connect(self, call, first, second):
        for_second = self.control("offer", call, first, {})
        return self.control("answer", call, second, {"to-tag": "b"}), for_second

    def control(self, command, call, invite, tags):
        """Returns the description for the other caller."""
        fields = {"command": command, "call-id": call, "from-tag": "a", "ICE": "remove", "sdp": invite.split("\r\n\r\n")[1], **tags}
        encoded = "".join(f"{len(text)}:{text}" for field in fields.items() for text in field)
        with socket.socket(type=socket.SOCK_DGRAM) as control:
            control.settimeout(START_TIMEOUT_S)
            control.sendto(f"{command}{call} d{encoded}e".encode(), (HOST, self.control_port))
            length, rest = control.recv(65535).decode().split("3:sdp", 1)[1].split(":", 1)
        return rest[:int(length)]
