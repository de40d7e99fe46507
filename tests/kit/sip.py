"""A SIP phone whose every step is chosen by the test.

    with Phone("anna", node.sip_address) as phone:
        phone.call("100").ends_with(200).hang_up()
"""
import contextlib
import hashlib
import re
import secrets
import socket
import threading
import time

from . import rtp
from .wait import until

# Below 32 s, after which a gateway gives up a transaction, and sends messages that a test must not take for the expected ones.
TIMEOUT_SECONDS = 30
# T1 of RFC 3261.
RETRANSMIT_SECONDS = 0.5


def host_port(ip, port):
    return f"[{ip}]:{port}" if ":" in ip else f"{ip}:{port}"


class Message:
    """A request or a response. `kind` is its method or its status. `message[name]` is a header, or empty."""

    def __init__(self, octets, source=None):
        self.text = octets.decode()
        self.source = source
        head, _, self.body = self.text.partition("\r\n\r\n")
        start, *lines = head.split("\r\n")
        first, second, _ = start.split(" ", 2)
        self.method, self.uri, self.status = (None, None, int(second)) if first == "SIP/2.0" else (first, second, None)
        self.kind = self.method or self.status
        self.fields = {}
        for line in lines:
            name, _, value = line.partition(":")
            self.fields.setdefault(name.lower(), []).append(value.strip())

    def __repr__(self):
        return f"{self.kind} ({self['CSeq']}) {self['Reason']}"

    def __contains__(self, text):
        return text in self.text

    def __getitem__(self, name):
        return next(iter(self.headers(name)), "")

    def headers(self, name):
        return self.fields.get(name.lower(), [])

    def record_route(self):
        """Returns the entries of all Record-Route fields, in their order."""
        return re.findall("<.*?>", ",".join(self.headers("Record-Route")))

    def is_final(self):
        return (self.status or 0) >= 200

    def media_address(self):
        """Returns the address for audio in the SDP, or None without one."""
        audio = re.search(r"m=audio (\d+)", self.body)
        return audio and (re.search(r"c=IN IP[46] (\S+)", self.body)[1], int(audio[1]))


class Phone:
    """A user agent over UDP. `gateway` is the address to which it sends new calls.

    It has the socket `bound`, by default one at 127.0.0.1. A thread reads the socket, or else the event loop `loop`.
    Subclasses that act on their own override `react`.
    """

    transport = "udp"
    # The loopback loses nothing, so a repeated request would only hide a message that the gateway has dropped.
    retransmits = False

    def __init__(self, user="phone", gateway=None, bound=None, loop=None):
        self.user = user
        self.gateway = gateway
        self.socket = bound or rtp.udp_socket()
        self.loop = loop
        self.ip, self.port = self.socket.getsockname()[:2]
        self.address = host_port(self.ip, self.port)
        self.sdp = rtp.sdp(self.ip)
        self.unread = []
        self.seen = set()
        self.arrival = threading.Condition()
        self.is_open = True
        if loop:
            loop.add_reader(self.socket, self.read, socket.MSG_DONTWAIT)
        else:
            threading.Thread(target=self.listen, daemon=True).start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()

    def close(self):
        self.is_open = False
        if self.loop:
            self.loop.remove_reader(self.socket)
        # This wakes the thread, although it fails for a socket that is not connected.
        with contextlib.suppress(OSError):
            self.socket.shutdown(socket.SHUT_RD)
        self.socket.close()

    def listen(self):
        while self.is_open:
            self.read()

    def read(self, flags=0):
        # A connected socket reports ICMP errors here, and a closed one that it is closed.
        with contextlib.suppress(OSError):
            octets, source = self.socket.recvfrom(65535, flags)
            # Keep-alives are only line ends.
            if octets.strip():
                self.receive(octets, source)

    def receive(self, octets, source):
        message = Message(octets, source)
        self.react(message)
        with self.arrival:
            if octets not in self.seen:
                self.seen.add(octets)
                self.unread.append(message)
                self.arrival.notify_all()

    def react(self, message):
        """Is called for each message, also for a retransmission, before the test can read it."""
        if message.method in ("BYE", "CANCEL", "NOTIFY", "OPTIONS"):
            self.respond(message, 200)

    def forget(self):
        """Drops all received messages, which would slow a phone down after thousands of calls."""
        with self.arrival:
            self.unread.clear()
            self.seen.clear()

    def take(self, is_wanted, seconds):
        """Removes and returns the first unread message of a kind, or None if none comes in time."""
        with self.arrival:
            found = self.arrival.wait_for(lambda: next(filter(is_wanted, self.unread), None), seconds)
            if found:
                self.unread.remove(found)
        return found

    def expect(self, is_wanted):
        found = self.take(is_wanted, TIMEOUT_SECONDS)
        assert found, f"{self.user} only got {self.unread}"
        return found

    def transmit(self, octets, destination):
        self.socket.sendto(octets, destination)

    def send(self, start, fields, body, destination):
        """Sends a message, and returns its octets. A list among `fields` repeats its header."""
        parameter = f";transport={self.transport}" if self.transport != "udp" else ""
        fields = {"Contact": f"<sip:{self.user}@{self.address}{parameter}>", **fields, "Content-Length": len(body)}
        if body:
            fields.setdefault("Content-Type", "application/sdp")
        lines = [f"{name}: {one}" for name, value in fields.items() for one in (value if isinstance(value, list) else [value])]
        octets = "\r\n".join([start, *lines, "", body]).encode()
        self.transmit(octets, destination)
        return octets

    def respond(self, request, status, body="", **more):
        """`status` is a number, or a text with the reason phrase."""
        fields = {name: request.headers(name) for name in ("Via", "Record-Route", "From", "Call-ID", "CSeq")}
        fields["To"] = self.tagged(request["To"])
        self.send(f"SIP/2.0 {status}" + " Status" * isinstance(status, int), fields | more, body, request.source)

    def tagged(self, address):
        return address if ";tag=" in address else f"{address};tag={self.port}"

    def dialog_to(self, user, shown=None, call_id=None, gateway=None):
        """Returns a dialog that has sent nothing yet. `shown` is its From header."""
        gateway = gateway or self.gateway
        domain = host_port(*gateway)
        own = shown or f"<sip:{self.user}@{domain}>"
        return Dialog(self, gateway, call_id or secrets.token_hex(16), self.tagged(own), f"<sip:{user}@{domain}>")

    def dialog_of(self, invite):
        return Dialog(self, invite.source, invite["Call-ID"], self.tagged(invite["To"]), invite["From"], invite)

    def call(self, number, shown=None, **fields):
        """Sends an INVITE, and returns its dialog."""
        return self.dialog_to(number, shown).send("INVITE", fields)

    def rings(self):
        """Waits for a call, sends 180, and returns the dialog."""
        return self.dialog_of(self.expect(lambda message: message.method == "INVITE")).answer(180)

    def try_call(self, number, **dialog):
        """Calls a number, hangs up if the call is answered, and returns the final status of the INVITE."""
        call = self.dialog_to(number, **dialog).send("INVITE")
        status = call.final().status
        if status == 200:
            call.send("BYE").final()
        return status


class Dialog:
    """One call of a phone. `invite` is the first request of a call that the phone has received.

    Requests go to `peer`. They have the route set `routes`, which a test behind a proxy must fill.
    """

    def __init__(self, phone, peer, call_id, local, remote, invite=None):
        self.phone = phone
        self.peer = peer
        self.call_id = call_id
        self.local = local
        self.remote = remote
        self.invite = invite
        self.uri = re.search("<(.*)>", remote)[1]
        self.routes = []
        self.sequence = 0
        self.method = None
        self.last_request = None
        self.media_address = None

    def send(self, method, fields=None, branch="", body=None):
        """Sends a request. ACK and CANCEL belong to the last one. The default body of an INVITE is the phone's SDP."""
        if method not in ("ACK", "CANCEL"):
            self.sequence += 1
            self.method = method
        if body is None:
            body = self.phone.sdp if method == "INVITE" else ""
        via = f"SIP/2.0/{self.phone.transport.upper()} {self.phone.address};rport;branch=z9hG4bK{self.call_id}-{self.sequence}{branch}"
        self.last_request = self.phone.send(f"{method} {self.uri} SIP/2.0", {
            "Via": via,
            "Max-Forwards": 70,
            "Route": self.routes,
            "From": self.local,
            "To": self.remote,
            "Call-ID": self.call_id,
            "CSeq": f"{self.sequence} {method}",
            **(fields or {}),
        }, body, self.peer)
        return self

    def authorized(self, method, fields, password, status=401):
        """Sends a request, and again with the answer to its challenge (RFC 3261 §22.4)."""
        def md5(*parts):
            return hashlib.md5(":".join(parts).encode()).hexdigest()

        challenge = self.send(method, fields).final()
        assert challenge.status == status, challenge
        offered = challenge["WWW-Authenticate"] or challenge["Proxy-Authenticate"]
        realm, nonce = (re.search(f'{name}="(.*?)"', offered)[1] for name in ("realm", "nonce"))
        response = md5(md5(self.phone.user, realm, password), nonce, "00000001", "c", "auth", md5(method, self.uri))
        credentials = f'username="{self.phone.user}", realm="{realm}", nonce="{nonce}", uri="{self.uri}", response="{response}"'
        return self.send(method, {**fields, "Authorization": f'Digest {credentials}, qop=auth, nc=00000001, cnonce="c"'})

    def expect(self, is_wanted):
        return self.phone.expect(lambda message: message["Call-ID"] == self.call_id and is_wanted(message))

    def gets(self, kind):
        """Waits for a request with this method, or a response with this status."""
        return self.expect(lambda message: message.kind == kind)

    def is_concluded_by(self, message):
        """Whether a message is the final response to the last request."""
        return message.is_final() and (message["Call-ID"], message["CSeq"]) == (self.call_id, f"{self.sequence} {self.method}")

    def final(self):
        """Waits for the final response to the last request, and acknowledges that of an INVITE."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not (response := self.phone.take(self.is_concluded_by, RETRANSMIT_SECONDS)):
            assert time.monotonic() < deadline, f"{self.method} {self.uri} has no final response, only {self.phone.unread}"
            if self.phone.retransmits:
                self.phone.transmit(self.last_request, self.peer)
        if self.method == "INVITE":
            self.acknowledge(response)
        return response

    def acknowledge(self, response):
        if response.status == 200:
            self.remote = response["To"]
        # The ACK of a failure belongs to the transaction of the INVITE (RFC 3261 §17.1.1.3).
        self.send("ACK", {"To": response["To"]}, "ack" if response.status == 200 else "")

    def follow(self, message):
        """Sends further requests to the sender of an offer or an answer, and notes its address for audio."""
        self.peer = message.source
        self.uri = re.search("<(.*?)>", message["Contact"])[1]
        self.media_address = message.media_address() or self.media_address

    def ends_with(self, status, reason=""):
        response = self.final()
        assert response.status == status and reason in response["Reason"], response
        return self

    def answer(self, status=200):
        self.phone.respond(self.invite, status, self.phone.sdp if status in (183, 200) else "")
        return self

    def forward(self, user):
        self.phone.respond(self.invite, 302, Contact=f"<sip:{user}@elsewhere.example.test>")

    def hang_up(self):
        self.send("BYE").ends_with(200)

    def cancelled(self):
        """Waits for CANCEL, and returns its Reason."""
        reason = self.gets("CANCEL")["Reason"]
        self.answer(487)
        return reason

    def refer(self, user, replaces=None, status=202):
        uri = "sip:%s@%s:%d" % (user, *self.phone.gateway)
        if replaces:
            to_tag, from_tag = (address.split(";tag=")[1] for address in (replaces.remote, replaces.local))
            uri += f"?Replaces={replaces.call_id}%3Bto-tag%3D{to_tag}%3Bfrom-tag%3D{from_tag}"
        return self.send("REFER", {"Refer-To": f"<{uri}>"}).ends_with(status)

    def transfer_status(self):
        return int(self.expect(lambda message: "terminated" in message["Subscription-State"]).body.split()[1])


class FixedStatusPhone(Phone):
    """Gives every INVITE one status, such as "486 Busy Here"."""

    def __init__(self, status):
        self.status = status
        super().__init__()

    def react(self, message):
        if message.method == "INVITE":
            self.respond(message, self.status)


class TalkingPhone(Phone):
    """Calls a number. From the answer on, it sends a loud square wave, and notes when it hears sound and which key came last."""

    TONE = (b"\x20" * 10 + b"\xa0" * 10) * 8
    # The µ-law code of the lowest level that counts as sound.
    threshold = 0x50

    def __init__(self, user, gateway, number):
        self.stream = rtp.Stream(rtp.udp_socket(), has_keys=True)
        self.heard_at = 0
        self.key = None
        self.is_answered = False
        self.is_over = False
        super().__init__(user, gateway)
        # Other gateways cannot reach the phone, so the call stays with this one.
        self.socket.connect(gateway)
        self.dialog = self.dialog_to(number)
        self.dialog.send("INVITE", body=self.stream.sdp)

    def react(self, message):
        super().react(message)
        if message.status == 200 and not self.is_answered:
            self.is_answered = True
            self.dialog.acknowledge(message)
            threading.Thread(target=self.talk, args=[message.media_address()], daemon=True).start()

    def answered(self):
        response = self.expect(Message.is_final)
        assert response.status == 200, response
        return self

    def talk(self, destination):
        begun = time.monotonic()
        while not self.is_over:
            self.stream.send(self.TONE, destination)
            for payload_type, payload in self.stream.received():
                if payload_type == rtp.TELEPHONE_EVENT:
                    self.key = payload[0]
                elif payload_type == rtp.PCMU and rtp.is_louder(payload, self.threshold):
                    self.heard_at = time.monotonic()
            time.sleep(max(0, begun + self.stream.packets_sent * rtp.PACKET_SECONDS - time.monotonic()))

    def hang_up(self):
        self.is_over = True
        self.dialog.send("BYE")


class FollowingPhone(Phone):
    """Speaks in one call, which it dials or answers, and follows re-INVITEs to other gateways, as a carrier does."""

    retransmits = True

    def __init__(self, user, gateway, ip="127.0.0.1"):
        super().__init__(user, gateway, rtp.udp_socket(ip))
        self.stream = rtp.Stream(rtp.udp_socket(ip), has_keys=True)
        self.sdp = self.stream.sdp
        self.dialog = None
        self.digits = []
        self.heard_at = 0
        self.heard_seconds = 0
        self.longest_gap = 0

    def dial(self, number):
        self.dialog = self.call(number)
        answer = self.dialog.final()
        assert answer.status == 200, answer
        self.follow(answer)
        return self

    def receive(self, octets, source):
        # RTCP has its first bit set, and arrives if another phone's RTP port is the one below.
        if octets[0] < 0x80:
            super().receive(octets, source)

    def react(self, message):
        super().react(message)
        if message.method == "INVITE":
            self.dialog = self.dialog or self.dialog_of(message)
            self.follow(message)
            self.respond(message, 200, self.sdp)

    def follow(self, message):
        is_talking = self.dialog.media_address is not None
        self.dialog.follow(message)
        if not is_talking:
            threading.Thread(target=self.talk, daemon=True).start()

    def press(self, digit):
        self.digits.append(digit)

    def talk(self):
        begun = time.monotonic()
        while self.is_open:
            if self.digits:
                self.stream.send_digit(self.digits.pop(0), self.dialog.media_address)
            self.stream.send(TalkingPhone.TONE, self.dialog.media_address)
            now = time.monotonic()
            for payload_type, payload in self.stream.received():
                if payload_type == rtp.PCMU and rtp.is_louder(payload, TalkingPhone.threshold):
                    self.longest_gap = max(self.longest_gap, now - (self.heard_at or now))
                    self.heard_seconds += rtp.PACKET_SECONDS
                    self.heard_at = now
            time.sleep(max(0, begun + self.stream.packets_sent * rtp.PACKET_SECONDS - now))

    def await_audio(self, seconds=TIMEOUT_SECONDS):
        since = time.monotonic()
        until(f"{self.user} hears {self.dialog.peer} after {self.unread}", lambda: self.heard_at > since, seconds)


def audio_returns(phones):
    """Returns the seconds from now until the end of the last gap, once all talking phones have heard audio for a second."""
    begun = last_gap = time.monotonic()
    while (now := time.monotonic()) < last_gap + 1:
        assert now < begun + 40, "the audio does not return"
        if any(now - phone.heard_at > 0.1 for phone in phones):
            last_gap = now
        time.sleep(0.005)
    return last_gap - begun
