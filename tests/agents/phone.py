"""A SIP phone with PCMU and telephone events, which speaks the words of words.json and measures those that it hears."""
import asyncio
import collections
import functools
import json
import secrets
import struct
import time
from pathlib import Path

import numpy as np

from kit import rtp
from kit.rtp import PACKET_SAMPLES, PACKET_SECONDS, PCMU, RATE, SILENCE, TELEPHONE_EVENT
from kit.sip import Phone
from kit.wait import async_until

WORDS = json.loads(Path(__file__).with_name("words.json").read_text())
KEYS = "0123456789*#"
AMPLITUDE = 8000
SPOKEN_WORD_SECONDS = 0.8
# Every frequency of words.json has whole periods in a block of this length, so no word is taken for another.
BLOCK_MS = 5
BLOCK_SAMPLES = RATE * BLOCK_MS // 1000
MIN_HEARD_AMPLITUDE = 3000
DEADLINE_SECONDS = 30

until = functools.partial(async_until, seconds=DEADLINE_SECONDS)


def decode_ulaw(code):
    """Returns the linear sample of a G.711 µ-law code."""
    code = ~code & 0xFF
    magnitude = ((((code & 0x0F) << 3) + 132) << (code >> 4 & 7)) - 132
    return -magnitude if code & 0x80 else magnitude


LINEAR = np.array([decode_ulaw(code) for code in range(256)])
FREQUENCIES = [word["hertz"] for word in WORDS.values()]
# One row for each word. Its product with a block is the amplitude of the word's tone.
FILTERS = np.exp(2j * np.pi * np.outer(FREQUENCIES, np.arange(BLOCK_SAMPLES)) / RATE) * 2 / BLOCK_SAMPLES


class WordPhone(Phone):
    """A caller or a callee for one call, in the running event loop.

    SIP and RTP share one socket, so that the order of the last audio and the BYE is exact even on a busy machine.
    The phone hears audio only between its own answer or ACK and the end of the call, as a person behind a carrier does.
    """

    def __init__(self, gateway, delay=0):
        """`delay` is the time in seconds that each packet takes in each direction."""
        super().__init__(gateway=gateway, loop=asyncio.get_running_loop())
        self.sdp = rtp.sdp(self.ip, self.port, has_keys=True) + "a=rtcp-mux\r\n"
        self.delay = delay
        # For each word: the times of arrival of its blocks, and the number of blocks since the last one.
        self.times = {word: [] for word in WORDS}
        self.blocks_since = dict.fromkeys(WORDS, 0)
        self.keys = ""
        self.loudest = 0
        self.last_key_timestamp = None
        self.last_key_at = None
        self.is_connected = False
        self.dialog = None
        self.speaker = None
        # Each item is the payload of PCMU or of a telephone event, for one packet.
        self.outbox = collections.deque()

    def close(self):
        if self.speaker:
            self.speaker.cancel()
        super().close()

    def after_delay(self, action, *arguments):
        if self.delay:
            self.loop.call_later(self.delay, lambda: self.is_open and action(*arguments))
        elif self.is_open:
            action(*arguments)

    def transmit(self, octets, destination):
        self.after_delay(super().transmit, octets, destination)

    def receive(self, octets, source):
        if octets[0] >> 6 == 2:
            self.after_delay(self.receive_rtp, *rtp.parse(octets))
        else:
            self.after_delay(super().receive, octets, source)

    # Signalling

    def react(self, message):
        super().react(message)
        if message.kind == "INVITE" and self.is_connected and ";tag=" in message["To"]:
            # Another gateway may have taken the call over.
            self.follow(message)
            self.respond(message, "200 OK", self.sdp)
        elif message.kind == "INVITE":
            self.respond(message, "100 Trying")
        elif message.kind == "CANCEL":
            self.refuse("487 Request Terminated")
        elif message.kind == "BYE":
            self.is_connected = False

    def received(self, kind):
        """Returns the first message with this method or status, or None."""
        return next((message for message in self.unread if message.kind == kind), None)

    async def gets(self, kind, seconds=DEADLINE_SECONDS):
        return await until(f"the phone receives {kind}", lambda: self.received(kind), seconds=seconds)

    def times_dialled(self):
        return len({message["Call-ID"] for message in self.unread if message.kind == "INVITE"})

    async def offer(self, direction):
        """Sends an INVITE with a direction such as `sendonly`, and returns its 200."""
        self.dialog.send("INVITE", body=f"{self.sdp}a={direction}\r\n")
        answer = await until("the INVITE has a final response", lambda: next(filter(self.dialog.is_concluded_by, self.unread), None))
        assert answer.status == 200, answer
        return answer

    async def dial(self, number, ack_delay=0, direction="sendrecv", caller="+15550111"):
        """Calls a number, and returns when the call is answered and acknowledged."""
        self.dialog = self.dialog_to(number, f"<sip:{caller}@{self.ip}>")
        answer = await self.offer(direction)
        self.follow(answer)
        await asyncio.sleep(ack_delay)
        self.dialog.acknowledge(answer)
        self.is_connected = True

    async def ring(self, has_early_media=False):
        """Waits for an INVITE, and responds with 180, or with 183 and audio."""
        self.dialog = self.dialog_of(await self.gets("INVITE"))
        self.dialog.answer(183 if has_early_media else 180)
        if has_early_media:
            self.follow(self.dialog.invite)

    async def answer(self):
        self.dialog.answer()
        self.is_connected = True
        self.follow(self.dialog.invite)
        await self.gets("ACK")

    async def change_direction(self, direction):
        self.dialog.acknowledge(await self.offer(direction))

    def refuse(self, status):
        self.dialog.answer(status)

    def hang_up(self):
        self.dialog.send("BYE")
        self.is_connected = False

    def follow(self, message):
        """Sends requests and audio to the sender of an offer or an answer from now on."""
        self.dialog.follow(message)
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
            self.transmit(rtp.packet(payload, count, payload_type, timestamp, ssrc), self.dialog.media_address)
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

    def receive_rtp(self, payload_type, timestamp, payload):
        if not self.is_connected:
            return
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
