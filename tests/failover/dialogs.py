"""Checks the messages of take-overs with a scripted peer."""
import contextlib
import queue
import re
import signal
import socket
import ssl
import threading
import time

from nodes import MEETING, until

SDP = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n"


def field(message, name):
    found = re.search(f"^{name}: (.*)\r", message, re.M)
    return found and found[1]


def spawn(function, *arguments):
    def run():
        with contextlib.suppress(OSError):
            function(*arguments)
    threading.Thread(target=run, daemon=True).start()


class Peer:
    """One call over TCP or TLS. The peer sends on the connection of the last message that it has received."""

    def __init__(self, nodes, transport="tcp"):
        self.transport, self.inbox, self.cseq = transport, queue.Queue(), 0
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.port = self.listener.getsockname()[1]
        self.address = f"127.0.0.1:{self.port}"
        if transport == "tls":
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(nodes.folder / "sip.pem", nodes.folder / "sip.key")
            self.listener = context.wrap_socket(self.listener, server_side=True)
            self.client = ssl.create_default_context(cafile=nodes.folder / "sip.pem")
            self.client.check_hostname, self.client.verify_flags = False, ssl.VERIFY_DEFAULT
        spawn(self.accept)

    def accept(self):
        while True:
            spawn(self.read, self.listener.accept()[0])

    def read(self, connection):
        stream, head = connection.makefile("rb"), ""
        for line in stream:
            head += line.decode()
            if line == b"\r\n":
                self.inbox.put((head + stream.read(int(field(head, "Content-Length"))).decode(), connection))
                head = ""

    def expect(self, start):
        while True:
            message, self.connection = self.inbox.get(timeout=30)
            if not message.startswith(("SIP/2.0 1", "ACK")):
                assert message.startswith(start), f"expected {start}:\n{message}"
                return message

    def send(self, head, body):
        kind = "Content-Type: application/sdp\r\n" if body else ""
        contact = f"Contact: <sip:{self.address};transport={self.transport}>\r\n"
        self.connection.sendall(f"{head}{contact}{kind}Content-Length: {len(body)}\r\n\r\n{body}".encode())

    def request(self, method, more="", body=""):
        self.cseq += method != "ACK"
        self.send(f"{method} sip:{MEETING}@tandem.test SIP/2.0\r\nMax-Forwards: 70\r\n"
                  f"Via: SIP/2.0/{self.transport.upper()} {self.address};branch=z9hG4bK{self.cseq}{method}\r\n"
                  f"From: <sip:{self.port}@peer.test>;tag=peer\r\nTo: {self.to}\r\nCall-ID: {self.port}\r\nCSeq: {self.cseq} {method}\r\n{more}", body)

    def respond(self, status=200, more="", method="INVITE"):
        """Waits for a request, responds, and returns the request."""
        request = self.expect(method)
        copied = "".join(f"{name}: {field(request, name)}\r\n" for name in ("Via", "From", "Call-ID", "CSeq"))
        to = field(request, "To").removesuffix(";tag=peer")
        self.send(f"SIP/2.0 {status} Status\r\n{copied}To: {to};tag=peer\r\n{more}", SDP if (status, method) == (200, "INVITE") else "")
        return request

    def call(self, gateway, more=""):
        self.connection = socket.create_connection((gateway.ip, 5061 if self.transport == "tls" else 5060))
        if self.transport == "tls":
            self.connection = self.client.wrap_socket(self.connection)
        self.to = f"<sip:{MEETING}@tandem.test>"
        self.request("INVITE", more, SDP)
        spawn(self.read, self.connection)
        return self.acknowledge()

    def acknowledge(self):
        self.to = field(self.expect("SIP/2.0 200"), "To")
        self.request("ACK")
        return self

    def hang_up(self):
        self.request("BYE")
        self.expect("SIP/2.0 200")


def two_nodes(nodes, _):
    """Without a quorum: TLS, routes, session timer, hold, challenge, maximum duration, refusals, attributes and webhooks."""
    first, second = nodes.start(2)
    routed, callee = Peer(nodes, "tls"), Peer(nodes, "tls")
    route = f"<sip:{routed.address};transport=tls;lr>"
    routed.call(first, f"Record-Route: {route}\r\nSupported: timer\r\nSession-Expires: 600\r\n")
    holding, refusing, gone, ended = (Peer(nodes).call(first) for _ in range(4))
    second.expect_copies("standby", 5)
    holding.request("INVITE", body=SDP + "a=sendonly\r\n")
    holding.acknowledge()
    participant = {"room": "meeting", "identity": f"sip_{holding.port}"}
    before = first.api("UpdateParticipant", {**participant, "name": "Ann", "attributes": {"tier": "gold"}}, "livekit.RoomService")
    first.call_out(callee.address, "tls", "meeting", "+4930123456", max_call_duration="8s")
    callee.respond()
    second.expect_copies("standby", 6)
    ended.hang_up()
    second.expect_copies("standby", 5)
    first.kill()

    invite = routed.respond()
    assert (field(invite, "Route"), field(invite, "Session-Expires")) == (route, "600;refresher=uas"), invite
    assert second.ip in field(invite, "Contact") and f"c=IN IP4 {second.ip}" in invite, invite
    callee.respond(407, 'Proxy-Authenticate: Digest realm="peer", nonce="1"\r\n')
    assert 'username="tandem"' in callee.respond()
    holding.respond(491)
    assert "a=recvonly" in holding.respond()
    gone.respond(481)
    refusing.respond(488)
    assert "node-lost" in refusing.respond(method="BYE")
    first.start()
    assert "max-duration" in callee.respond(method="BYE")
    after = second.api("GetParticipant", participant, "livekit.RoomService")
    assert all(before[key] == after[key] for key in ("name", "attributes")), (before, after)
    routed.hang_up()
    holding.hang_up()
    until("six ends", lambda: len(nodes.call_ends()) >= 6)
    assert nodes.call_ends() == ["caller-hangup"] * 3 + ["max-duration"] + ["node-lost"] * 2, nodes.call_ends()
    assert ended.inbox.empty()


def pauses(nodes, _):
    """A paused gateway keeps a caller that refuses the standby, and drops one that accepts without BYE."""
    first, second, _ = nodes.start(3)
    peer = Peer(nodes).call(first)
    second.expect_copies("standby", 1)
    first.process.send_signal(signal.SIGSTOP)
    peer.respond(488)
    time.sleep(4)
    first.process.send_signal(signal.SIGCONT)
    time.sleep(4)
    assert peer.inbox.get_nowait()[0].startswith("ACK")
    assert peer.inbox.empty(), peer.inbox.get()
    paused = time.monotonic()
    first.process.send_signal(signal.SIGSTOP)
    peer.respond()
    print(f"  a silent gateway is replaced after {time.monotonic() - paused:.2f} s")
    until("the take-over", lambda: second.metric('tandem_failover_calls_total{outcome="resumed"}'))
    time.sleep(2)
    first.process.send_signal(signal.SIGCONT)
    first.expect_copies("owner", 0)
    peer.hang_up()
    assert until("the end", nodes.call_ends) == ["caller-hangup"], nodes.call_ends()


CASES = [two_nodes, pauses]
