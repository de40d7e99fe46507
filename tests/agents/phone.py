"""A SIP phone with PCMU and telephone events, which speaks the words of words.json and measures those that it hears."""
import asyncio
import collections
import json
import re
import secrets
import struct
import time
from pathlib import Path

import numpy as np

WORDS = json.loads(Path(__file__).with_name("words.json").read_text())
RATE = 8000
PACKET_SAMPLES = 160
PACKET_SECONDS = PACKET_SAMPLES / RATE
PCMU = 0
TELEPHONE_EVENT = 101
KEYS = "0123456789*#"
AMPLITUDE = 8000
SPOKEN_WORD_SECONDS = 0.8
# Every frequency of words.json has whole periods in a block of this length, so no word is taken for another.
BLOCK_MS = 5
BLOCK_SAMPLES = RATE * BLOCK_MS // 1000
MIN_HEARD_AMPLITUDE = 3000
DEADLINE_SECONDS = 30


def decode_ulaw(code):
    """Returns the linear sample of a G.711 µ-law code."""
    code = ~code & 0xFF
    magnitude = ((((code & 0x0F) << 3) + 132) << (code >> 4 & 7)) - 132
    return -magnitude if code & 0x80 else magnitude


LINEAR = np.array([decode_ulaw(code) for code in range(256)])
SILENCE = b"\xff" * PACKET_SAMPLES
FREQUENCIES = [word["hertz"] for word in WORDS.values()]
# One row for each word. Its product with a block is the amplitude of the word's tone.
FILTERS = np.exp(2j * np.pi * np.outer(FREQUENCIES, np.arange(BLOCK_SAMPLES)) / RATE) * 2 / BLOCK_SAMPLES


async def until(expectation, attempt, seconds=DEADLINE_SECONDS):
    """Returns the first true result of `attempt`. Fails with the text `expectation` if none comes in time."""
    deadline = time.monotonic() + seconds
    while not (found := attempt()):
        assert time.monotonic() < deadline, f"{expectation}: not within {seconds} s"
        await asyncio.sleep(0.02)
    return found


class Message:
    """A SIP request or response. `kind` is the method or the status."""

    def __init__(self, text):
        self.head, self.body = text.split("\r\n\r\n", 1)
        first, second = self.head.split()[:2]
        self.kind = int(second) if first == "SIP/2.0" else first

    def headers(self, name):
        return re.findall(rf"(?im)^{name}: *([^\r]*)", self.head)

    def __getitem__(self, name):
        return self.headers(name)[0]


class Phone(asyncio.DatagramProtocol):
    """A caller or a callee for one call.

    SIP and RTP share one socket, so that the order of the last audio and the BYE is exact even on a busy machine.
    The phone hears audio only between its own answer or ACK and the end of the call, as a person behind a carrier does.
    """

    def __init__(self, gateway, delay):
        """`delay` is the time in seconds that each packet takes in each direction."""
        self.gateway = gateway
        self.delay = delay
        self.tag = secrets.token_hex(4)
        self.messages = []
        # For each word: the times of arrival of its blocks, and the number of blocks since the last one.
        self.times = {word: [] for word in WORDS}
        self.blocks_since = dict.fromkeys(WORDS, 0)
        self.keys = ""
        self.loudest = 0
        self.cseq = 1
        self.last_key_timestamp = None
        self.last_key_at = None
        self.is_connected = False
        self.invite = None
        self.dialog = None
        self.target = None
        self.media_address = None
        self.speaker = None
        # Each item is the payload of PCMU or of a telephone event, for one packet.
        self.outbox = collections.deque()

    def connection_made(self, transport):
        self.transport = transport
        self.address = "127.0.0.1:%d" % transport.get_extra_info("sockname")[1]

    def close(self):
        if self.speaker:
            self.speaker.cancel()
        self.transport.close()

    def after_delay(self, action, *arguments):
        if self.delay:
            asyncio.get_running_loop().call_later(self.delay, action, *arguments)
        else:
            action(*arguments)

    def send(self, packet, destination):
        self.after_delay(self.send_now, packet, destination)

    def send_now(self, packet, destination):
        if not self.transport.is_closing():
            self.transport.sendto(packet, destination)

    def datagram_received(self, packet, source):
        if packet[0] >> 6 == 2:
            self.after_delay(self.receive_rtp, packet)
        else:
            self.after_delay(self.receive_sip, packet, source)

    # Signalling

    def sdp(self):
        port = self.address.split(":")[1]
        lines = [
            "v=0", "o=- 1 1 IN IP4 127.0.0.1", "s=-", "c=IN IP4 127.0.0.1", "t=0 0",
            f"m=audio {port} RTP/AVP {PCMU} {TELEPHONE_EVENT}",
            f"a=rtpmap:{TELEPHONE_EVENT} telephone-event/{RATE}",
            "a=rtcp-mux",
        ]
        return "\r\n".join(lines) + "\r\n"

    def send_sip(self, lines, body):
        lines = [*lines, f"Contact: <sip:phone@{self.address}>", f"Content-Length: {len(body)}"]
        if body:
            lines.append("Content-Type: application/sdp")
        self.send("\r\n".join([*lines, "", body]).encode(), self.gateway)

    def request(self, method, cseq, body=""):
        self.send_sip([
            f"{method} {self.target} SIP/2.0",
            f"Via: SIP/2.0/UDP {self.address};branch=z9hG4bK{secrets.token_hex(8)}",
            "Max-Forwards: 70",
            f"CSeq: {cseq} {method}",
            *(f"{name}: {value}" for name, value in self.dialog.items()),
        ], body)

    def tagged(self, address):
        return address if ";tag=" in address else f"{address};tag={self.tag}"

    def respond(self, request, status, body=""):
        copied = [f"{name}: {value}" for name in ("Via", "From", "Call-ID", "CSeq") for value in request.headers(name)]
        self.send_sip([f"SIP/2.0 {status}", *copied, f"To: {self.tagged(request['To'])}"], body)

    def receive_sip(self, packet, source):
        message = Message(packet.decode())
        self.messages.append(message)
        if message.kind == "INVITE" and self.is_connected and ";tag=" in message["To"]:
            # Another gateway may have taken the call over.
            self.gateway = source
            self.follow(message)
            self.respond(message, "200 OK", self.sdp())
        elif message.kind == "INVITE":
            self.respond(message, "100 Trying")
        elif message.kind == "CANCEL":
            self.respond(message, "200 OK")
            self.respond(self.invite, "487 Request Terminated")
        elif message.kind == "BYE":
            self.respond(message, "200 OK")
            self.is_connected = False

    def received(self, kind):
        """Returns the first message with this method or status, or None."""
        return next((message for message in self.messages if message.kind == kind), None)

    async def expect(self, kind, seconds=DEADLINE_SECONDS):
        return await until(f"the phone receives {kind}", lambda: self.received(kind), seconds)

    def times_dialled(self):
        return len({message["Call-ID"] for message in self.messages if message.kind == "INVITE"})

    async def call(self, number, ack_delay=0, direction="sendrecv", caller="+15550111"):
        """Calls a number, and returns when the call is answered and acknowledged."""
        self.target = "sip:%s@%s:%d" % (number, *self.gateway)
        self.dialog = {"From": self.tagged(f"<sip:{caller}@127.0.0.1>"), "To": f"<{self.target}>", "Call-ID": secrets.token_hex(8)}
        self.request("INVITE", 1, f"{self.sdp()}a={direction}\r\n")
        answer = await self.expect(200)
        self.dialog["To"] = answer["To"]
        self.follow(answer)
        await asyncio.sleep(ack_delay)
        self.request("ACK", 1)
        self.is_connected = True

    async def ring(self, has_early_media=False):
        """Waits for an INVITE, and responds with 180, or with 183 and audio."""
        self.invite = await self.expect("INVITE")
        self.dialog = {"From": self.tagged(self.invite["To"]), "To": self.invite["From"], "Call-ID": self.invite["Call-ID"]}
        if has_early_media:
            self.respond(self.invite, "183 Session Progress", self.sdp())
            self.follow(self.invite)
        else:
            self.respond(self.invite, "180 Ringing")

    async def answer(self):
        self.respond(self.invite, "200 OK", self.sdp())
        self.is_connected = True
        self.follow(self.invite)
        await self.expect("ACK")

    async def change_direction(self, direction):
        """Sends a re-INVITE with a direction such as `sendonly`, and returns when it is acknowledged."""
        self.cseq += 1
        self.request("INVITE", self.cseq, f"{self.sdp()}a={direction}\r\n")
        await until("the re-INVITE is accepted", lambda: any(one.kind == 200 and one["CSeq"] == f"{self.cseq} INVITE" for one in self.messages))
        self.request("ACK", self.cseq)

    def refuse(self, status):
        self.respond(self.invite, status)

    def hang_up(self):
        self.cseq += 1
        self.request("BYE", self.cseq)
        self.is_connected = False

    def follow(self, message):
        """Takes the remote target from a message, and sends audio to the address of its SDP from now on."""
        self.target = re.search("<(.*?)>", message["Contact"])[1]
        if audio := re.search(r"m=audio (\d+)", message.body):
            self.media_address = (re.search(r"c=IN IP4 (\S+)", message.body)[1], int(audio[1]))
        if not self.speaker:
            self.speaker = asyncio.create_task(self.send_rtp())

    # Media

    async def send_rtp(self):
        ssrc = secrets.randbits(32)
        begun = time.monotonic()
        count = 0
        while True:
            payload = self.outbox.popleft() if self.outbox else SILENCE
            payload_type = PCMU
            timestamp = count * PACKET_SAMPLES
            if len(payload) != PACKET_SAMPLES:
                payload_type = TELEPHONE_EVENT
                # All packets of an event have the timestamp of its beginning (RFC 4733 §2.5.1.2).
                if int.from_bytes(payload[2:], "big") == PACKET_SAMPLES:
                    key_timestamp = timestamp
                timestamp = key_timestamp
            self.send(struct.pack("!BBHII", 0x80, payload_type, count & 0xFFFF, timestamp, ssrc) + payload, self.media_address)
            count += 1
            await asyncio.sleep(begun + count * PACKET_SECONDS - time.monotonic())

    def say(self, word):
        # A packet holds whole periods of every word, so all packets of a word are equal.
        samples = AMPLITUDE * np.sin(2 * np.pi * WORDS[word]["hertz"] * np.arange(PACKET_SAMPLES) / RATE)
        payload = bytes(int(np.argmin(np.abs(LINEAR - sample))) for sample in samples)
        self.outbox.extend([payload] * round(SPOKEN_WORD_SECONDS / PACKET_SECONDS))

    def press(self, keys):
        """Sends each key for 100 ms, with three final packets and a pause."""
        volume = 10
        is_final = 0x80
        for key in keys:
            for packets in range(1, 5):
                self.outbox.append(struct.pack("!BBH", KEYS.index(key), volume, packets * PACKET_SAMPLES))
            self.outbox.extend([struct.pack("!BBH", KEYS.index(key), is_final | volume, 5 * PACKET_SAMPLES)] * 3)
            self.outbox.extend([SILENCE] * 3)

    def receive_rtp(self, packet):
        if not self.is_connected:
            return
        payload_type = packet[1] & 0x7F
        timestamp = packet[4:8]
        payload = packet[12:]
        if payload_type == TELEPHONE_EVENT:
            self.last_key_at = time.monotonic()
            if timestamp != self.last_key_timestamp:
                self.last_key_timestamp = timestamp
                self.keys += KEYS[payload[0]]
        elif payload_type == PCMU:
            self.recognise(LINEAR[np.frombuffer(payload, np.uint8)])

    def recognise(self, samples):
        self.loudest = max(self.loudest, samples.max())
        amplitudes = np.abs(samples.reshape(-1, BLOCK_SAMPLES) @ FILTERS.T)
        for block in amplitudes.tolist():
            for word, amplitude in zip(WORDS, block):
                if amplitude > MIN_HEARD_AMPLITUDE:
                    self.times[word].append(time.monotonic())
                    self.blocks_since[word] = 0
                else:
                    self.blocks_since[word] += 1

    def times_of(self, word, since=0):
        """Returns the time of arrival of each block with this word."""
        return [arrival for arrival in self.times[word] if arrival >= since]

    def heard_ms(self, word, since=0):
        return len(self.times_of(word, since)) * BLOCK_MS

    async def hear(self, word, since=0, min_ms=300):
        """Waits until a word has been heard for some time."""
        await until(f"the phone hears {word!r}", lambda: self.heard_ms(word, since) >= min_ms)

    async def hear_end(self, word):
        """Waits until half a second of audio is without the word."""
        await until(f"{word!r} ends", lambda: self.blocks_since[word] * BLOCK_MS >= 500)
