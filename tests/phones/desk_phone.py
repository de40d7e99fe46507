"""A SIP phone over UDP whose every message is sent by the test. Its audio is a separate object."""
import hashlib
import re
import socket
import struct
import time
import uuid

PASSWORD = "correct-horse-battery"
TIMEOUT_SECONDS = 30
SDP = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\n"


def md5(*parts):
    return hashlib.md5(":".join(parts).encode()).hexdigest()


class Message:
    def __init__(self, octets, source):
        head, _, self.body = octets.decode().partition("\r\n\r\n")
        start, *lines = head.split("\r\n")
        self.method, self.uri, _ = start.split(" ", 2)
        self.status = int(self.uri) if self.method == "SIP/2.0" else None
        self.fields, self.source = dict(line.split(": ", 1) for line in lines), source

    def __getitem__(self, name):
        return self.fields.get(name, "")

    def __repr__(self):
        return f"{self.method} {self.uri} {self['CSeq']} {self['Reason']}"


class Audio:
    """An RTP port with PCMU."""
    TONE = bytes([0x90, 0x10]) * 80

    def __init__(self, host="127.0.0.1"):
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((host, 0))
        self.socket.setblocking(False)
        self.sdp = SDP.replace("127.0.0.1", host).replace("audio 9", f"audio {self.socket.getsockname()[1]}")
        self.sequence = 0

    def speak(self, description):
        """Sends 20 ms of the tone to the address in an SDP."""
        self.sequence += 1
        to = re.search(r"c=IN IP4 (\S+)", description)[1], int(re.search(r"m=audio (\d+)", description)[1])
        self.socket.sendto(struct.pack("!BBHII", 0x80, 0, self.sequence, self.sequence * 160, 1) + self.TONE, to)

    def heard(self):
        """Returns the kinds of the packets since the last call: "tone", "music" or "silence"."""
        kinds = set()
        while True:
            try:
                payload = self.socket.recv(2048)[12:]
            except BlockingIOError:
                return kinds
            is_loud = any(octet & 0x7f < 0x60 for octet in payload)
            kinds.add("silence" if not is_loud else "tone" if len(set(payload)) <= 2 else "music")


class DeskPhone:
    def __init__(self, user, node, host="127.0.0.1"):
        self.user, self.node, self.domain = user, node, "%s:%d" % node
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind((host, 0))
        self.socket.settimeout(TIMEOUT_SECONDS)
        self.address = "%s:%d" % self.socket.getsockname()
        self.unread, self.seen, self.sdp = [], set(), SDP

    def send(self, start, fields, body, to):
        fields = {"Contact": f"<sip:{self.user}@{self.address}>", **fields, "Content-Length": len(body)}
        if body:
            fields["Content-Type"] = "application/sdp"
        lines = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
        self.socket.sendto(f"{start}\r\n{lines}\r\n{body}".encode(), to)

    def respond(self, request, status, body="", **more):
        fields = {name: request[name] for name in ("Via", "From", "To", "Call-ID", "CSeq")} | more
        fields["To"] = self.tagged(fields["To"])
        self.send(f"SIP/2.0 {status} Status", fields, body, request.source)

    def tagged(self, address):
        return address if ";tag=" in address else f"{address};tag={self.socket.getsockname()[1]}"

    def expect(self, is_wanted):
        """Returns the first unread message of a kind. Accepts all requests but INVITE, and drops retransmissions."""
        deadline = time.monotonic() + TIMEOUT_SECONDS
        while not (found := next(filter(is_wanted, self.unread), None)):
            assert time.monotonic() < deadline, f"{self.user} only got {self.unread}"
            try:
                octets, source = self.socket.recvfrom(8192)
            except TimeoutError:
                raise AssertionError(f"{self.user} only got {self.unread}") from None
            if octets.strip() and octets not in self.seen:
                self.seen.add(octets)
                self.unread.append(message := Message(octets, source))
                if message.method in ("BYE", "CANCEL", "NOTIFY", "OPTIONS"):
                    self.respond(message, 200)
        self.unread.remove(found)
        return found

    def dialog_to(self, user, shown=None):
        own = shown or f"<sip:{self.user}@{self.domain}>"
        return Dialog(self, self.node, uuid.uuid4().hex, self.tagged(own), f"<sip:{user}@{self.domain}>")

    def register(self, **fields):
        assert self.dialog_to(self.user).authorized("REGISTER", fields).final().status == 200
        return self

    def call(self, number, shown=None, **fields):
        return self.dialog_to(number, shown).authorized("INVITE", fields)

    def rings(self):
        """Waits for a call, and sends 180."""
        invite = self.expect(lambda message: message.method == "INVITE")
        self.respond(invite, 180)
        return Dialog(self, invite.source, invite["Call-ID"], self.tagged(invite["To"]), invite["From"], invite)


class Dialog:
    def __init__(self, phone, peer, call_id, local, remote, invite=None):
        self.phone, self.peer, self.call_id, self.local, self.remote, self.invite = phone, peer, call_id, local, remote, invite
        self.uri, self.sequence, self.method = re.search("<(.*)>", remote)[1], 0, None

    def send(self, method, fields=None, branch=""):
        """Sends a request. ACK and CANCEL belong to the last one."""
        if method not in ("ACK", "CANCEL"):
            self.sequence, self.method = self.sequence + 1, method
        self.phone.send(f"{method} {self.uri} SIP/2.0", {
            "Via": f"SIP/2.0/UDP {self.phone.address};rport;branch=z9hG4bK{self.call_id}{self.sequence}{branch}", "Max-Forwards": 70,
            "From": self.local, "To": self.remote, "Call-ID": self.call_id, "CSeq": f"{self.sequence} {method}", **(fields or {}),
        }, self.phone.sdp if method == "INVITE" else "", self.peer)
        return self

    def authorized(self, method, fields, password=PASSWORD, status=401):
        """Sends a request, and again with the answer to its challenge."""
        challenge = self.send(method, fields).final()
        assert challenge.status == status, challenge
        offered = challenge["WWW-Authenticate"] or challenge["Proxy-Authenticate"]
        realm, nonce = (re.search(f'{name}="(.*?)"', offered)[1] for name in ("realm", "nonce"))
        response = md5(md5(self.phone.user, realm, password), nonce, "00000001", "c", "auth", md5(method, self.uri))
        return self.send(method, {**fields, "Authorization": f'Digest username="{self.phone.user}", realm="{realm}", nonce="{nonce}", '
                                                             f'uri="{self.uri}", response="{response}", qop=auth, nc=00000001, cnonce="c"'})

    def expect(self, is_wanted):
        return self.phone.expect(lambda message: message["Call-ID"] == self.call_id and is_wanted(message))

    def gets(self, kind):
        """Waits for a request with this method, or a response with this status."""
        return self.expect(lambda message: kind in (message.method, message.status))

    def final(self):
        """Waits for the final response to the last request, and acknowledges that of an INVITE."""
        response = self.expect(lambda message: (message.status or 0) >= 200 and message["CSeq"] == f"{self.sequence} {self.method}")
        if self.method == "INVITE":
            self.send("ACK", {"To": response["To"]}, "ack" if response.status == 200 else "")
            if response.status == 200:
                self.remote = response["To"]
        return response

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
        uri = f"sip:{user}@{self.phone.domain}"
        if replaces:
            to_tag, from_tag = (address.split(";tag=")[1] for address in (replaces.remote, replaces.local))
            uri += f"?Replaces={replaces.call_id}%3Bto-tag%3D{to_tag}%3Bfrom-tag%3D{from_tag}"
        return self.send("REFER", {"Refer-To": f"<{uri}>"}).ends_with(status)

    def transfer_status(self):
        return int(self.expect(lambda message: "terminated" in message["Subscription-State"]).body.split()[1])
