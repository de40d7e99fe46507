"""Tandem and its peers. Each is a context manager that starts new processes and yields a `Server`."""

import contextlib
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
from kit.node import Node
from kit.resources import free_port, work_folder

HOST = "127.0.0.1"
START_TIMEOUT_S = 30
# With its default buffers, SIPp loses messages at high rates.
SIPP = ["sipp", "-i", HOST, "-nostdin", "-buff_size", "4194304"]
SIPP_NUMBER = "+1800"
FORWARDED_NUMBER = "+1900"


@dataclasses.dataclass
class Server:
    pid: int
    sip: str
    #: The process ids of other programs that do a part of its job.
    helpers: tuple = ()

    def processes(self):
        children = subprocess.run(["pgrep", "-P", str(self.pid)], capture_output=True, text=True).stdout.split()
        return [Path(f"/proc/{pid}") for pid in [self.pid, *children, *self.helpers]]

    def cpu_us(self):
        """The processor time of each thread."""
        return {file: int(file.read_text().split()[0]) / 1000 for one in self.processes() for file in one.glob("task/*/schedstat")}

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
def tandem(threads=1, shares_port=False, binary=None, callee=None):
    """A node with default limits, records, metrics and traces. It forwards calls for `FORWARDED_NUMBER` to the server `callee`."""
    settings = {"rtp.media_timeout": "15s", "sip.threads": threads} | ({"rtp.shared_port": 10000} if shares_port else {})
    with work_folder() as folder:
        node = Node(folder, settings)
        node.binary = binary or node.binary
        with node:
            add_routes(node)
            if callee:
                add_forwarding(node, callee)
            yield Server(node.process.pid, node.sip)


@contextlib.contextmanager
def three_voters(binary):
    """Yields the nodes of a cluster, and a `Server` for each. The first one leads."""
    with TlsCluster(settings={"sip.threads": 1}, binary=binary) as cluster:
        cluster.lead(cluster[1])
        add_routes(cluster[1])
        cluster.await_same_revision()
        yield cluster.nodes, [Server(node.process.pid, node.sip) for node in cluster.nodes]


def add_routes(node):
    node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": ["127.0.0.0/8"]}})
    # The media generator's calls share rooms in pairs, and each of SIPp's has its own.
    for rule in ({"rule": {"dispatchRuleCallee": {"roomPrefix": "r"}}},
                 {"rule": {"dispatchRuleIndividual": {"roomPrefix": "s"}}, "numbers": [SIPP_NUMBER]}):
        node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})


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


def sipp_uas():
    port = free_port()
    return listening([*SIPP, "-sn", "uas", "-p", port], port)


def rtpengine_daemon(port):
    """rtpengine in user space with one thread, controlled at this port."""
    return listening(["rtpengine", "--config-file=none", "--foreground", "--log-stderr", "--log-level=3", "--table=-1", "--num-threads=1",
                      f"--interface={HOST}", f"--listen-ng={HOST}:{port}", "--port-min=10000", "--port-max=20000",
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
    with rtpengine_daemon(port) as engine, Pairing(port) as pairing:
        thread = threading.Thread(target=pairing.serve_forever, args=[0.05])
        thread.start()
        try:
            yield Server(engine.pid, "%s:%d" % pairing.server_address)
        finally:
            pairing.shutdown()
            thread.join()


class Pairing(socketserver.UDPServer):
    """Connects the two callers of each number through rtpengine."""

    def __init__(self, control_port):
        super().__init__((HOST, 0), None)
        self.control_port, self.first_invites = control_port, {}

    def finish_request(self, request, client_address):
        message = request[0].decode()
        method, uri = message.split()[:2]
        if method == "BYE":
            self.accept(message, client_address)
        elif method == "INVITE" and (first := self.first_invites.setdefault(uri, message)) != message:
            self.accept(message, client_address, self.control("offer", uri, first, {}))
            self.accept(first, client_address, self.control("answer", uri, message, {"to-tag": "b"}))

    def control(self, command, call, invite, tags):
        """Returns the description for the other caller."""
        fields = {"command": command, "call-id": call, "from-tag": "a", "ICE": "remove", "sdp": invite.split("\r\n\r\n")[1], **tags}
        encoded = "".join(f"{len(text)}:{text}" for field in fields.items() for text in field)
        with socket.socket(type=socket.SOCK_DGRAM) as control:
            control.settimeout(START_TIMEOUT_S)
            control.sendto(f"{command}{call} d{encoded}e".encode(), (HOST, self.control_port))
            length, rest = control.recv(65535).decode().split("3:sdp", 1)[1].split(":", 1)
        return rest[:int(length)]

    def accept(self, request, client_address, body=""):
        copied = "".join(re.findall(r"^(?:Via|From|To|Call-ID|CSeq):.*\n", request, re.M))
        response = f"SIP/2.0 200 OK\r\n{copied}Contact: <sip:{HOST}>\r\nContent-Length: {len(body)}\r\n\r\n{body}"
        self.socket.sendto(response.encode(), client_address)
