"""The attacks of guests in one room. Each guest has one identity and an ordinary token."""
import asyncio
import contextlib
import itertools
import struct
from collections.abc import Callable
from dataclasses import dataclass

from aioice import stun
from livekit.protocol import models

import turn
from client import RTP_HEADER, Client, Track, join_parameter
from data_channel import DataChannel
from transport import udp_socket

# The limits of the node, which the guests use up.
MAX_TRACKS = 32
MAX_LIST_ITEMS = 1024
MAX_METADATA_BYTES = 512 << 10
MAX_SECTIONS = 256
# Compressed, a join with this many tracks is still a short URL.
EXCESSIVE_LIST_ITEMS = 20_000
# Nearly the longest payload that fits into the buffer of pylibsrtp.
RTP_PAYLOAD = bytes(1300)
LARGE_DATA_BYTES = 15_000
# A STUN response that nothing has asked for. It costs the sender no encryption.
JUNK_DATAGRAM = b"\x01\x01".ljust(2000, b"\0")
# A flood sends this many datagrams before the next guest gets its turn.
BURST = 64
# A flood of data packets waits this long for acknowledgements.
DATA_PAUSE_SECONDS = 0.002
# The packets of a subscription that the node keeps for retransmission.
KEPT_PACKETS = 256
# A NACK (RFC 4585 §6.2.1) with this many entries of 17 packets asks for nearly all of them.
NACK_ENTRIES = 15
PACKETS_PER_NACK_ENTRY = 17
# A burst after each such pause uses up the 8,000 datagrams a second that the node reads of a guest.
NACK_PAUSE_SECONDS = 0.008
NACK_FORMAT = 0x81
TRANSPORT_FEEDBACK = 205


@dataclass(frozen=True)
class Attack:
    """`flood` is the endless work of one guest. `limits` are the labels of the metrics that count it on any machine."""
    flood: Callable
    limits: tuple
    published_kinds: tuple = ()
    needs_connection: bool = True

    @property
    def name(self):
        return self.flood.__name__

    @contextlib.asynccontextmanager
    async def running(self, addresses, room, guest_count):
        """Lets the guests attack until the context ends. Fails if one of them cannot go on."""
        async with contextlib.AsyncExitStack() as cleanup:
            guests = [await cleanup.enter_async_context(Guest(addresses, room, number)) for number in range(guest_count)]
            if self.needs_connection:
                received_kinds = self.published_kinds * (guest_count - 1)
                await asyncio.gather(*(guest.connect(self.published_kinds, received_kinds) for guest in guests))
                for guest in guests:
                    guest.subscribed_sids = await guest.subscribe()
            floods = [guest.start(self.flood(guest)) for guest in guests]
            try:
                yield
            finally:
                for flood in floods:
                    # The node may disconnect a guest that does not read.
                    if flood.done() and not isinstance(flood.exception(), ConnectionError):
                        flood.result()


class Guest(Client):
    def __init__(self, addresses, room, number):
        super().__init__(addresses, room, f"guest-{number}")
        self.number = number
        self.subscribed_sids = []

    def twin(self):
        """Returns another client with the same identity."""
        return Guest(self.addresses, self.room, self.number)

    async def turns(self):
        """Counts for ever, and lets the other guests work in between."""
        for count in itertools.count():
            yield count
            await asyncio.sleep(0)

    def send_media(self):
        """Sends a burst of packets, in which the tracks take turns."""
        for track in itertools.islice(itertools.cycle(self.tracks), BURST):
            self.transport.send_rtp(track.next_packet(RTP_PAYLOAD))


async def loud_tracks(guest):
    """Sends an audio and a video track as fast as it can."""
    guest.transport.pause_reading()
    async for _ in guest.turns():
        guest.send_media()


async def many_tracks(guest):
    """Floods as many tracks as it may have, so that the node has the most copies to make and to keep."""
    await loud_tracks(guest)


async def paused_tracks(guest):
    """Floods its tracks, and pauses its subscriptions at a time of its own, so that the node keeps other packets for each guest."""
    guest.transport.pause_reading()
    async for _ in guest.turns():
        guest.send_media()
        if guest.tracks[0].packet_count >= (guest.number + 1) * KEPT_PACKETS:
            break
    await guest.request(track_setting={"track_sids": guest.subscribed_sids, "disabled": True})
    await loud_tracks(guest)


async def nacks(guest):
    """Requests the latest packets of the other guests again and again."""
    sequence_by_ssrc = {}

    def note(packet, _arrived_ns):
        _, _, sequence, _, ssrc = RTP_HEADER.unpack_from(packet)
        sequence_by_ssrc[ssrc] = sequence

    guest.transport.on_rtp = note
    while True:
        await asyncio.sleep(NACK_PAUSE_SECONDS)
        guest.transport.send_rtp(guest.tracks[0].next_packet(RTP_PAYLOAD))
        requests = [nack(ssrc, sequence) for ssrc, sequence in sequence_by_ssrc.items()]
        for request in itertools.islice(itertools.cycle(requests), BURST):
            guest.transport.send_rtcp(request)


def nack(ssrc, last_sequence):
    firsts = (last_sequence - PACKETS_PER_NACK_ENTRY * (entry + 1) for entry in range(NACK_ENTRIES))
    entries = b"".join(struct.pack("!HH", first & 0xFFFF, 0xFFFF) for first in firsts)
    return struct.pack("!BBHII", NACK_FORMAT, TRANSPORT_FEEDBACK, 2 + NACK_ENTRIES, 1, ssrc) + entries


async def stun_messages(guest):
    """Sends authentic and forged checks to the WebRTC port, and requests to the TURN port."""
    guest.transport.pause_reading()
    authentic = guest.transport.check()
    guest.transport.node_password = "wrong"
    forged = guest.transport.check()
    binding = bytes(stun.Message(stun.Method.BINDING, stun.Class.REQUEST))
    with udp_socket(guest.addresses.turn) as turn_socket:
        async for _ in guest.turns():
            for datagram in (authentic, forged) * BURST:
                guest.transport.send(datagram)
            for _ in range(BURST):
                turn_socket.send(binding)


async def junk_datagrams(guest):
    guest.transport.pause_reading()
    async for _ in guest.turns():
        for _ in range(BURST):
            guest.transport.send(JUNK_DATAGRAM)


async def flood_data(guest, payload_bytes, is_reading):
    channel = DataChannel(guest.transport)
    await channel.open()
    channel.is_reading = is_reading
    packet = models.DataPacket(user={"payload": bytes(payload_bytes)}).SerializeToString()
    while True:
        while channel.has_room():
            channel.send(packet)
        channel.retransmit()
        await asyncio.sleep(DATA_PAUSE_SECONDS)


async def data_packets(guest):
    """Sends large data packets to guests that read them."""
    await flood_data(guest, LARGE_DATA_BYTES, is_reading=True)


async def unread_data(guest):
    """Sends large data packets to guests that acknowledge none."""
    await flood_data(guest, LARGE_DATA_BYTES, is_reading=False)


async def unread_tiny_data(guest):
    """Sends data packets that are smaller than the node's record of them to guests that acknowledge none."""
    await flood_data(guest, 1, is_reading=False)


async def websocket_pings(guest):
    async for _ in guest.turns():
        for _ in range(BURST):
            await guest.websocket.ping()


async def subscriptions(guest):
    """Ends and renews all its subscriptions, with lists of the greatest length."""
    track_sids = list(itertools.islice(itertools.cycle(guest.subscribed_sids), MAX_LIST_ITEMS))
    async for count in guest.turns():
        await guest.request(subscription={"track_sids": track_sids, "subscribe": count % 2 == 1})


async def offers(guest):
    """Offers and announces new tracks in all sections, which ends its former tracks."""
    async for _ in guest.turns():
        guest.tracks = [Track("video") for _ in range(MAX_SECTIONS - 1)]
        await guest.request(offer=guest.offer())
        for track in guest.tracks[:2 * MAX_TRACKS]:
            await guest.request(add_track={"cid": track.id, "type": models.VIDEO})


async def metadata(guest):
    """Changes its metadata of the greatest length. Every second guest does not read the updates."""
    if guest.number % 2 == 1:
        guest.reader.cancel()
    async for count in guest.turns():
        await guest.request(update_metadata={"metadata": str(count).ljust(MAX_METADATA_BYTES)})


async def turn_allocations(guest):
    """Joins in a loop, and requests more allocations than it may have with the credentials of each join."""
    async for _ in guest.turns():
        async with guest.twin() as twin:
            await twin.join()
            joined = await twin.response("join")
            with contextlib.ExitStack() as sockets:
                for _ in range(turn.MAX_ALLOCATIONS + 1):
                    await turn.allocate(sockets.enter_context(udp_socket(guest.addresses.turn)), joined.ice_servers[0])


async def joins(guest):
    """Joins in a loop: with too many tracks, with the most tracks, and with the longest metadata."""
    parameters = [
        join_parameter(add_track_requests=[{}] * EXCESSIVE_LIST_ITEMS),
        join_parameter(add_track_requests=[{"cid": str(number)} for number in range(MAX_TRACKS)]),
        join_parameter(metadata="m" * MAX_METADATA_BYTES),
    ]
    for parameter in itertools.cycle(parameters):
        async with guest.twin() as twin:
            await twin.try_join(parameter)


ATTACKS = [
    Attack(turn_allocations, ("participant_limit",), needs_connection=False),
    Attack(loud_tracks, ("track-rate",), ("audio", "video")),
    # Whether a slow node reaches a limit of the next three attacks, or its socket overflows first, varies.
    Attack(many_tracks, (), ("video",) * MAX_TRACKS),
    Attack(paused_tracks, (), ("video",) * MAX_TRACKS),
    Attack(stun_messages, ()),
    Attack(nacks, ("retransmissions",), ("video",)),
    Attack(junk_datagrams, ("datagram-rate",)),
    Attack(data_packets, ("data-rate",)),
    Attack(unread_data, ("data-rate",)),
    Attack(unread_tiny_data, ("data-rate",)),
    Attack(joins, ("join", "join-rate"), needs_connection=False),
    Attack(websocket_pings, ("request-rate",)),
    Attack(subscriptions, ("request-rate",), ("audio",) * 8),
    Attack(offers, ("request-rate",)),
    Attack(metadata, ("request-rate",)),
]
