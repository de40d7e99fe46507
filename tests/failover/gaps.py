"""Kills a gateway with many calls, and measures when each peer hears its own tone again."""
import contextlib
import itertools
import os
import socket
import statistics
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import phones
import tone
from kit import rtp
from nodes import ECHO, Gateways, until

CALLS = int(os.environ.get("CALLS", 100))
# 20 ms of 1 kHz in PCMU: the digital milliwatt of G.711.
TONE = bytes.fromhex("1e0b0b1e9e8b8b9e") * 20
QUIET_OCTETS = bytes(octet for octet in range(256) if octet & 0x7F >= 0x30)
LOST_SECONDS = 10


class SippCallers:
    """SIPp signals. A thread sends the tone of each call to the address in SIPp's log, and notes its return."""

    def __init__(self, folder, gateway, count, port):
        sockets = [rtp.udp_socket() for _ in range(count)]
        for one in sockets:
            # The smallest buffer holds a few packets, so a socket that has not been read is soon empty.
            one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 0)
        self.sockets = {str(one.getsockname()[1]): one for one in sockets}
        self.log, self.heard, self.targets = folder / "sipp.log", {}, {}
        self.rounds = 0
        self.log.touch()
        (folder / "ports.csv").write_text("SEQUENTIAL\n" + "".join(f"{port};\n" for port in self.sockets))
        options = f"-i 127.0.0.1 -p {port} -mp {port + 2} -s {ECHO} -m {count} -l {count} -r 100 -inf ports.csv -nostdin -trace_err -trace_logs"
        # The re-INVITEs of all calls arrive together, and would overflow SIPp's default buffer.
        options += " -buff_size 4194304"
        self.process = subprocess.Popen(["sipp", gateway.sip, "-sf", Path(__file__).with_name("caller.xml"), *options.split(),
                                         "-log_file", self.log], cwd=folder, stdout=subprocess.DEVNULL)
        self.thread = threading.Thread(target=self.talk)
        self.thread.start()

    def talk(self):
        start = time.monotonic()
        while self.process.poll() is None:
            self.targets = {own: (ip, int(port)) for own, ip, port in map(str.split, self.log.read_text().split("\n")[:-1])}
            for own, target in self.targets.items():
                self.sockets[own].sendto(rtp.packet(TONE, self.rounds, ssrc=int(own)), target)
                # This thread could not read all packets of 1,000 calls, and its delay would count as the gap.
                if own not in self.heard:
                    self.listen(own)
            self.rounds += 1
            time.sleep(max(0, start + self.rounds * 0.02 - time.monotonic()))

    def listen(self, own):
        with contextlib.suppress(BlockingIOError):
            while packet := self.sockets[own].recv(2048, socket.MSG_DONTWAIT):
                if len(packet[12:].translate(None, QUIET_OCTETS)) > 100:
                    self.heard.setdefault(own, time.monotonic())

    def gaps(self, since):
        # A whole round empties the sockets of the killed node's packets. With many calls, that takes longer than 20 ms.
        self.heard.clear()
        emptied = self.rounds + 2
        until("the sockets are empty", lambda: self.rounds >= emptied)
        self.heard.clear()
        with contextlib.suppress(AssertionError):
            until("all tones", lambda: len(self.heard) == len(self.sockets), seconds=LOST_SECONDS)
        return [self.heard.get(own, float("inf")) - since for own in self.sockets]

    def close(self):
        self.process.kill()
        self.thread.join()


class BaresipSrtp(phones.Baresip):
    def program(self):
        program = super().program()
        for name, old, new in ("accounts", ";regint", ";mediaenc=srtp-mand;regint"), ("config", "module g711", "module srtp.so\nmodule g711"):
            (self.folder / name).write_text((self.folder / name).read_text().replace(old, new))
        return program


class LinphoneSrtp(phones.Linphone):
    def program(self):
        program, file = super().program(), self.folder / "linphonerc"
        file.write_text(file.read_text().replace("[sip]\n", "[sip]\nmedia_encryption=srtp\n"))
        return program


def gap_of(phone, since):
    """The time until the phone has recorded a further half second of its tone, which no jitter buffer holds, less that half second."""
    before = len(phone._heard()[2])
    while time.monotonic() < since + LOST_SECONDS:
        time.sleep(0.1)
        _, rate, samples = phone._heard()
        before = min(before, len(samples))
        if len(samples) - before >= rate // 2 and tone.longest_gap(samples[-rate // 2:], phone.hertz, rate) < 0.1:
            return time.monotonic() - since - 0.5
    return float("inf")


def start_phones(nodes, stack, ports):
    started = {}
    for kind, transport, direction in [(phones.Baresip, "udp", "in"), (phones.Baresip, "tcp", "out"), (BaresipSrtp, "tcp", "in"),
                                       (phones.Linphone, "udp", "out"), (phones.Linphone, "tcp", "out"), (LinphoneSrtp, "udp", "in")]:
        phone = stack.enter_context(contextlib.closing(kind(nodes.folder, next(ports), 440, transport=transport)))
        if direction == "in":
            phone.command("call", nodes[1].uri(ECHO, transport))
        else:
            nodes[1].call_out(phone.address, transport, "echo", phone.number)
        phone.expect("established")
        started[f"{phone.name} {transport} {direction}"] = phone
    return started


def measure(nodes, stack):
    """Kills the owner of the calls, twice. A single node starts again at once."""
    ports = itertools.count(21000, phones.PORTS)
    real = start_phones(nodes, stack, ports)
    sipp = stack.enter_context(contextlib.closing(SippCallers(nodes.folder, nodes[1], CALLS - len(real), next(ports))))
    until("all calls talk", lambda: len(sipp.heard) == len(sipp.sockets))
    for _ in range(2):
        owner = nodes.holder_of_copies("owner", CALLS)
        if len(nodes.nodes) > 1:
            nodes.holder_of_copies("standby", CALLS)
        killed = time.monotonic()
        owner.kill()
        with ThreadPoolExecutor(len(real) + 1) as pool:
            if len(nodes.nodes) == 1:
                pool.submit(nodes[1].start)
            # Packets of the killed node must not count.
            time.sleep(0.1)
            of_phones = pool.map(lambda phone: gap_of(phone, killed), real.values())
            of_sipp, of_phones = sipp.gaps(killed), list(of_phones)
        in_time = sum(gap <= 3 for gap in of_sipp + of_phones)
        print(f"  kill -9 of {owner}: {in_time} of {CALLS} talk within 3 s, and all within {max(of_sipp + of_phones):.2f} s")
        print(f"    SIPp: median {statistics.median(of_sipp):.2f} s, longest {max(of_sipp):.2f} s")
        print("    " + ", ".join(f"{name} {gap:.2f} s" for name, gap in zip(real, of_phones)))
        assert max(of_sipp + of_phones) < float("inf"), "a call has no audio"
    assert not nodes.call_ends(), nodes.call_ends()


def three_nodes(stack):
    """Kills the leader, and then its standby, which leaves no quorum."""
    measure(stack.enter_context(Gateways(3)), stack)


def restart(stack):
    """Kills and restarts a single node, twice."""
    measure(stack.enter_context(Gateways(1)), stack)


CASES = [three_nodes, restart]
