"""A carrier that makes and answers calls, and sends audio in each of them."""
import re
import secrets
import socket
import struct
import threading
import time

from phone import RETRANSMIT_SECONDS, header
from world import until

PACKET_SECONDS = 0.02
SAMPLES = 160


class Dialog:
    """A call of the carrier. `gateway` is the address that has sent the last offer or answer."""

    def __init__(self, rtp):
        self.rtp = rtp
        self.gateway = None
        self.media = None
        self.response = None
        self.packets_sent = 0

    def sdp(self):
        ip, port = self.rtp.getsockname()
        return f"v=0\r\no=- 1 1 IN IP4 {ip}\r\ns=-\r\nc=IN IP4 {ip}\r\nt=0 0\r\nm=audio {port} RTP/AVP 0\r\n"

    def follow(self, message, gateway):
        self.gateway = gateway
        self.media = (gateway, int(re.search(r"m=audio (\d+)", message)[1]))

    def status(self):
        return self.response and int(self.response.split()[1])

    def send_audio(self):
        # Another thread may hang up at any moment.
        destination = self.media
        if not destination:
            return
        head = struct.pack("!BBHII", 0x80, 0, self.packets_sent % 2**16, self.packets_sent * SAMPLES, 1)
        self.rtp.sendto(head + secrets.token_bytes(SAMPLES), destination)
        self.packets_sent += 1


class Carrier:
    """A carrier at the phones' host of a region, for a `with` block. It accepts every request."""

    def __init__(self, world, region):
        self.host = world.phone_hosts[region]
        self.socket = self.host.socket(socket.SOCK_DGRAM)
        self.socket.settimeout(PACKET_SECONDS)
        self.address = "%s:%d" % self.socket.getsockname()
        self.dialogs = {}
        self.is_open = True
        self.threads = [threading.Thread(target=work) for work in (self.receive, self.send_audio)]

    def __enter__(self):
        for thread in self.threads:
            thread.start()
        return self

    def __exit__(self, *_):
        self.is_open = False
        for thread in self.threads:
            thread.join()
        for dialog in self.dialogs.values():
            dialog.rtp.close()
        self.socket.close()

    def dial(self, gateway, number, caller):
        """Calls a number, and returns the dialog once the INVITE has its final response."""
        call_id = secrets.token_hex(8)
        dialog = self.dialogs[call_id] = Dialog(self.host.socket(socket.SOCK_DGRAM))
        uri = f"sip:{number}@{gateway.ip}"

        def send(method, branch, to, body=""):
            fields = [
                f"Via: SIP/2.0/UDP {self.address};branch=z9hG4bK{call_id}-{branch}",
                "Max-Forwards: 70",
                f"From: <sip:{caller}@{self.host.ip}>;tag=carrier",
                f"To: {to}",
                f"Call-ID: {call_id}",
                f"CSeq: 1 {method}",
            ]
            self.send([f"{method} {uri} SIP/2.0", *fields], body, (gateway.ip, 5060))

        sent_at = 0

        def is_final():
            nonlocal sent_at
            if not dialog.response and time.monotonic() - sent_at > RETRANSMIT_SECONDS:
                send("INVITE", "INVITE", f"<{uri}>", dialog.sdp())
                sent_at = time.monotonic()
            return dialog.response

        until(f"the call to {number} has a final response", is_final)
        # The ACK of a failure belongs to the transaction of the INVITE (RFC 3261 §17.1.1.3).
        send("ACK", "ACK" if dialog.status() == 200 else "INVITE", header(dialog.response, "To"))
        return dialog

    def talk(self, packets=25):
        """Waits until each call has sent this many more packets."""
        goals = {dialog: dialog.packets_sent + packets for dialog in self.dialogs.values() if dialog.media}
        until("the calls send audio", lambda: all(dialog.packets_sent >= goal for dialog, goal in goals.items()))

    def send(self, lines, body, destination):
        fields = [f"Contact: <sip:carrier@{self.address}>", f"Content-Length: {len(body)}"]
        if body:
            fields.append("Content-Type: application/sdp")
        self.socket.sendto("\r\n".join([*lines, *fields, "", body]).encode(), destination)

    def send_audio(self):
        while self.is_open:
            for dialog in list(self.dialogs.values()):
                dialog.send_audio()
            time.sleep(PACKET_SECONDS)

    def receive(self):
        while self.is_open:
            try:
                octets, source = self.socket.recvfrom(65535)
            except TimeoutError:
                continue
            message = octets.decode()
            if re.match(r"SIP/2.0 [2-6]", message):
                dialog = self.dialogs[header(message, "Call-ID")]
                if message.startswith("SIP/2.0 200") and not dialog.response:
                    dialog.follow(message, source[0])
                dialog.response = message
            elif not message.startswith(("SIP/", "ACK")):
                self.accept(message, source)

    def accept(self, request, source):
        call_id = header(request, "Call-ID")
        body = ""
        if request.startswith("INVITE"):
            if call_id not in self.dialogs:
                self.dialogs[call_id] = Dialog(self.host.socket(socket.SOCK_DGRAM))
            self.dialogs[call_id].follow(request, source[0])
            body = self.dialogs[call_id].sdp()
        to = header(request, "To")
        copied = [f"{name}: {header(request, name)}" for name in ("Via", "From", "Call-ID", "CSeq")]
        self.send(["SIP/2.0 200 OK", *copied, f"To: {to}" if "tag=" in to else f"To: {to};tag=carrier"], body, source)
