"""Carriers whose calls send a tone, and listen for its echo."""
import asyncio
import contextlib
import re
import ssl
import time

from books import TRANSACTION_SECONDS, BookkeepingCarrier, Leg
from kit import rtp
from kit.sip import RETRANSMIT_SECONDS, Message, TalkingPhone
from kit.wait import until
from srtp import SecureStream, SessionKeys

# Shorter times between two packets are jitter.
MIN_GAP_SECONDS = 0.3


class EchoLeg(Leg):
    """A leg that accepts audio only from the address and the port in the SDP."""

    voice = TalkingPhone.TONE

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.echo_times = []
        self.audio_sources = set()
        self.is_on_hold = False
        self.bye_source = None
        self.reinvites = 0

    def __repr__(self):
        story = "".join(f"\n    {time.strftime('%X', time.gmtime(at))} {text}" for at, text in self.story)
        return f"\n  {self.caller} ({self.dialog.call_id}, {self.quirk.value}) with audio at {self.signalled_address}{story}"

    def hear(self, payload, source):
        self.audio_sources.add(source[0])
        if source == self.signalled_address and rtp.is_louder(payload, TalkingPhone.threshold):
            self.echo_times.append(time.time())

    def follow(self, message):
        super().follow(message)
        # The source port of a gateway's TCP connection accepts no new one, so requests go to the Contact.
        ip, port = re.search(r"(?:sips?:|@)\[?([\da-f.:]+)]?:(\d+)", self.dialog.uri).groups()
        self.dialog.peer = (ip, int(port))

    def exchange_audio(self):
        if self.is_on_hold:
            self.receive_audio()
        else:
            super().exchange_audio()

    def take_request(self, request, sequence):
        if request.method == "BYE":
            self.bye_source = request.source[0]
        elif request.method == "INVITE" and self.signalled_address:
            self.reinvites += 1
        return super().take_request(request, sequence)

    def hold(self):
        self.offer("inactive")
        self.is_on_hold = True

    def resume(self):
        self.offer("sendrecv")
        self.is_on_hold = False

    def offer(self, direction):
        sdp = self.stream.sdp.replace("o=- 1 1", f"o=- 1 {self.dialog.sequence + 1}") + f"a={direction}\r\n"
        # The offer may cross the re-INVITE of a gateway that has just taken the call over.
        while (status := self.request("INVITE", TRANSACTION_SECONDS, sdp)) == 491:
            time.sleep(RETRANSMIT_SECONDS)
        assert status == 200, self

    def longest_gap(self):
        return max(later - earlier for earlier, later in zip(self.echo_times, self.echo_times[1:]))

    def heard_again_at(self):
        """The end of the last gap in the echo, or 0."""
        pairs = zip(self.echo_times, self.echo_times[1:])
        return max((later for earlier, later in pairs if later - earlier > MIN_GAP_SECONDS), default=0)

    def check_audio(self):
        assert all(map(self.admits, self.audio_sources)), f"audio has come from {self.audio_sources}: {self}"


class SecureLeg(EchoLeg):
    """A leg with SRTP."""

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.stream = SecureStream(self.stream.socket)

    def follow(self, message):
        self.stream.peer_keys = self.stream.peer_keys or SessionKeys(message.body)
        super().follow(message)

    def check_audio(self):
        super().check_audio()
        self.stream.check()


class EchoCarrier(BookkeepingCarrier):
    """A carrier over UDP. `trunk_requests` has the OPTIONS and REGISTER requests outside of calls."""

    leg_class = EchoLeg

    def __init__(self, world, region):
        self.trunk_requests = []
        super().__init__(world, region)

    def serve(self, request, leg, sequence):
        if request.method in ("OPTIONS", "REGISTER") and not leg:
            self.trunk_requests.append(request)
        if request.method == "REGISTER":
            self.respond(request, 200, Contact=request["Contact"], Expires=request["Expires"])
        else:
            super().serve(request, leg, sequence)


class SecureCarrier(EchoCarrier):
    leg_class = SecureLeg


class TcpCarrier(EchoCarrier):
    """Accepts connections, and opens one if it has none to a destination. `accepted` has the source of each accepted one."""

    transport = "tcp"
    server_tls = None
    client_tls = None

    def __init__(self, world, region):
        self.writers = {}
        self.accepted = []
        self.server = None
        super().__init__(world, region)
        until("the carrier listens", lambda: self.server)

    def listen(self):
        async def serve():
            self.server = await asyncio.start_server(self.accept_connection, self.ip, self.port, ssl=self.server_tls)
            with contextlib.closing(self.server):
                while self.is_open:
                    await asyncio.sleep(RETRANSMIT_SECONDS)

        with self.host.inside():
            asyncio.run(serve())

    def transmit(self, octets, destination):
        asyncio.run_coroutine_threadsafe(self.write(octets, destination), self.server.get_loop())

    async def write(self, octets, destination):
        if destination in self.writers:
            self.writers[destination].write(octets)
        else:
            reader, writer = await asyncio.open_connection(*destination, ssl=self.client_tls)
            writer.write(octets)
            await self.read_messages(reader, writer)

    async def accept_connection(self, reader, writer):
        self.accepted.append(writer.get_extra_info("peername")[0])
        await self.read_messages(reader, writer)

    async def read_messages(self, reader, writer):
        peer = writer.get_extra_info("peername")
        self.writers[peer] = writer
        with contextlib.closing(writer), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            while True:
                # Keep-alives are only line ends.
                if head := (await reader.readuntil(b"\r\n\r\n")).lstrip():
                    self.receive(head + await reader.readexactly(int(Message(head)["Content-Length"])), peer)
        self.writers.pop(peer, None)


class TlsCarrier(TcpCarrier):
    """Has the certificate `carrier.pem`, and trusts `gateway.pem`."""

    transport = "tls"

    def __init__(self, world, region):
        self.server_tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.server_tls.load_cert_chain(world.folder / "carrier.pem", world.folder / "carrier.key")
        self.client_tls = ssl.create_default_context(cafile=world.folder / "gateway.pem")
        self.client_tls.check_hostname = False
        super().__init__(world, region)
