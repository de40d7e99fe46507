"""Ordinary rooms, in which two clients talk and note the delay of each packet."""
import asyncio
import contextlib
import random
import struct
import time
from collections import Counter

from client import RTP_HEADER, Client
from target import until

PACKET_SECONDS = 0.02
# Opus at 32 kbit/s. The node forwards it without decoding.
PAYLOAD_BYTES = 80
# A payload ends with the time at which it was sent, in nanoseconds.
STAMP = struct.Struct("!Q")
# The webhooks of a room with two publishers, from its start to its deletion.
EXPECTED_EVENTS = Counter(room_started=1, participant_joined=2, track_published=2, participant_left=2, room_finished=1)


class Speaker(Client):
    """A client that sends stamped audio packets. The kernel stamps their arrival, so a busy test does not add to their delay."""

    def __init__(self, addresses, room, identity):
        super().__init__(addresses, room, identity)
        self.transport.on_rtp = self.hear
        self.sent_stamps = []
        self.delay_by_stamp = {}

    async def speak(self):
        # Real clients do not send in step with each other.
        due = time.monotonic() + random.uniform(0, PACKET_SECONDS)
        while True:
            await asyncio.sleep(due - time.monotonic())
            due += PACKET_SECONDS
            stamp = time.time_ns()
            self.transport.send_rtp(self.tracks[0].next_packet(STAMP.pack(stamp).rjust(PAYLOAD_BYTES, b"\0")))
            self.sent_stamps.append(stamp)

    def hear(self, encrypted, arrived_ns):
        # The node begins a silent track with short packets of its own.
        if len(encrypted) > RTP_HEADER.size + PAYLOAD_BYTES:
            packet = self.transport.inbound.unprotect(encrypted)
            [stamp] = STAMP.unpack(packet[-STAMP.size:])
            self.delay_by_stamp[stamp] = (arrived_ns - stamp) / 1e6


class Conversation:
    """Two speakers in a room."""

    def __init__(self, ann, ben):
        self.ann = ann
        self.ben = ben

    async def start(self):
        for speaker in (self.ann, self.ben):
            await speaker.connect(["audio"], ["audio"])
        for speaker in (self.ann, self.ben):
            await speaker.subscribe()
        for speaker in (self.ann, self.ben):
            speaker.start(speaker.speak())
        await self.hear_each_other()

    async def hear_each_other(self):
        """Returns when each speaker has received a packet that was sent after this call."""
        begun_ns = time.time_ns()

        def has_heard(speaker):
            return next(reversed(speaker.delay_by_stamp), 0) > begun_ns

        await until(f"the clients in {self.ann.room} hear each other", lambda: has_heard(self.ann) and has_heard(self.ben))

    def delays(self, period):
        """Returns the milliseconds that each packet took whose stamp is in the range `period`; `None` for a lost one."""
        to_ben = [self.ben.delay_by_stamp.get(stamp) for stamp in self.ann.sent_stamps if stamp in period]
        to_ann = [self.ann.delay_by_stamp.get(stamp) for stamp in self.ben.sent_stamps if stamp in period]
        return to_ben + to_ann


@contextlib.asynccontextmanager
async def conversation(node, room):
    """Opens a room with two speakers that hear each other, and deletes it at the end."""
    async with Speaker(node.addresses, room, "ann") as ann, Speaker(node.addresses, room, "ben") as ben:
        talk = Conversation(ann, ben)
        await talk.start()
        yield talk
        await node.room_service("DeleteRoom", room)


def missing_webhooks(node, room):
    """Returns the events of a finished conversation that have not arrived."""
    # Another thread may count an event meanwhile.
    return EXPECTED_EVENTS - node.events_by_room[room].copy()
