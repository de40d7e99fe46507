"""A SIP phone without audio, which reports how a gateway answers."""
import re
import secrets
import socket
import time

from world import DEADLINE_SECONDS

# T1 of RFC 3261.
RETRANSMIT_SECONDS = 0.5


def header(message, name):
    return re.search(rf"(?im)^{name}: *(.*?)\r$", message)[1]


class Phone:
    """A phone in the region of a gateway, for one call or one probe."""

    def __init__(self, gateway, number):
        self.host = gateway.world.phone_hosts[gateway.region]
        self.socket = self.host.socket(socket.SOCK_DGRAM)
        self.socket.connect((gateway.ip, 5060))
        self.socket.settimeout(RETRANSMIT_SECONDS)
        self.uri = f"sip:{number}@{gateway.ip}"
        self.to = f"<{self.uri}>"
        self.call_id = secrets.token_hex(8)

    def send(self, method, cseq, branch, body=""):
        ip, port = self.socket.getsockname()
        lines = [
            f"{method} {self.uri} SIP/2.0",
            f"Via: SIP/2.0/UDP {ip}:{port};branch=z9hG4bK{self.call_id}-{branch}",
            "Max-Forwards: 70",
            f"From: <sip:+16660000000@{ip}>;tag=phone",
            f"To: {self.to}",
            f"Call-ID: {self.call_id}",
            f"CSeq: {cseq} {method}",
            f"Contact: <sip:phone@{ip}:{port}>",
            f"Content-Length: {len(body)}",
        ]
        if body:
            lines.append("Content-Type: application/sdp")
        self.socket.send("\r\n".join([*lines, "", body]).encode())

    def transact(self, method, cseq, body=""):
        """Sends a request until its final response comes, and returns the status."""
        deadline = time.monotonic() + DEADLINE_SECONDS
        self.send(method, cseq, method, body)
        while time.monotonic() < deadline:
            try:
                message = self.socket.recv(65535).decode()
            except TimeoutError:
                self.send(method, cseq, method, body)
                continue
            final = re.match(r"SIP/2.0 ([2-6]\d\d)", message)
            if final and header(message, "CSeq") == f"{cseq} {method}":
                self.to = header(message, "To")
                return int(final[1])
        raise AssertionError(f"{method} {self.uri} has no final response")


def call(gateway, number):
    """Calls a number, hangs up if the call is answered, and returns the final status of the INVITE."""
    phone = Phone(gateway, number)
    with phone.socket, phone.host.socket(socket.SOCK_DGRAM) as rtp:
        ip, port = rtp.getsockname()
        offer = f"v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"
        status = phone.transact("INVITE", 1, offer)
        if status == 200:
            phone.send("ACK", 1, "ACK")
            phone.transact("BYE", 2)
        else:
            # The ACK of a failure belongs to the transaction of the INVITE (RFC 3261 §17.1.1.3).
            phone.send("ACK", 1, "INVITE")
        return status


def options(gateway):
    """Probes a gateway as a carrier does, and returns the status of the response."""
    phone = Phone(gateway, "probe")
    with phone.socket:
        return phone.transact("OPTIONS", 1)
