"""LiveKit's reliable data channel, with as little of SCTP (RFC 9260) as a sender on the loopback needs."""
import struct
import time
from collections import deque

import google_crc32c

from target import until

SCTP_PORT = 5000
# Chunk types (RFC 9260 §3.2).
DATA = 0
INIT = 1
INIT_ACK = 2
SACK = 3
COOKIE_ECHO = 10
COOKIE_ACK = 11
STATE_COOKIE = 7
FIRST_FRAGMENT = 2
LAST_FRAGMENT = 1
# Payload protocols (RFC 8831 §8).
DCEP = 50
BINARY = 53

COMMON_HEADER_BYTES = 12
INIT_FIELDS = struct.Struct("!IIHHI")
DATA_FIELDS = struct.Struct("!IHHI")
SACK_FIELDS = struct.Struct("!IIHH")
OWN_TAG = 1
STREAM = 0
STREAM_COUNT = 16
RECEIVE_WINDOW_BYTES = 1 << 20
FRAGMENT_BYTES = 1100
# With one more message, these still fit into the receive window of the node, which a sender must respect (RFC 9260 §6.1).
MAX_CHUNKS_IN_FLIGHT = 192
RETRANSMISSION_SECONDS = 0.2
LABEL = b"_reliable"
# DATA_CHANNEL_OPEN for an ordered, reliable channel (RFC 8832 §5.1).
OPEN_REQUEST = struct.pack("!BBHIHH", 3, 0, 0, 0, len(LABEL), 0) + LABEL


def chunk(kind, value, flags=0):
    return struct.pack("!BBH", kind, flags, 4 + len(value)) + value + bytes(-len(value) % 4)


def split(octets):
    """Yields the first two bytes and the value of each chunk or parameter."""
    while octets:
        head, length = struct.unpack_from("!HH", octets)
        yield head, octets[4:length]
        octets = octets[length + -length % 4:]


class DataChannel:
    """Sends messages as fast as the node acknowledges them. It acknowledges the node's messages only while `is_reading` is set."""

    def __init__(self, transport):
        self.transport = transport
        transport.on_sctp = self.receive
        self.node_tag = 0
        self.cookie = None
        self.is_established = False
        self.is_reading = True
        self.next_tsn = 1
        self.message_count = 0
        self.in_flight = deque()
        self.progressed_at = time.monotonic()

    async def open(self):
        await until("the SCTP handshake ends", self.continue_handshake)
        self.send(OPEN_REQUEST, DCEP)

        def is_acknowledged():
            self.retransmit()
            return not self.in_flight

        await until("the data channel opens", is_acknowledged)

    def continue_handshake(self):
        if not self.cookie:
            self.send_chunk(chunk(INIT, INIT_FIELDS.pack(OWN_TAG, RECEIVE_WINDOW_BYTES, STREAM_COUNT, STREAM_COUNT, self.next_tsn)))
        elif not self.is_established:
            self.send_chunk(chunk(COOKIE_ECHO, self.cookie))
        return self.is_established

    def has_room(self):
        return len(self.in_flight) < MAX_CHUNKS_IN_FLIGHT

    def send(self, message, protocol=BINARY):
        for start in range(0, len(message), FRAGMENT_BYTES):
            end = start + FRAGMENT_BYTES
            flags = (FIRST_FRAGMENT if start == 0 else 0) | (LAST_FRAGMENT if end >= len(message) else 0)
            fields = DATA_FIELDS.pack(self.next_tsn, STREAM, self.message_count & 0xFFFF, protocol)
            self.next_tsn += 1
            self.in_flight.append(chunk(DATA, fields + message[start:end], flags))
            self.send_chunk(self.in_flight[-1])
        self.message_count += 1

    def retransmit(self):
        """Sends all unacknowledged chunks again, if the node has acknowledged none for a while."""
        if time.monotonic() > self.progressed_at + RETRANSMISSION_SECONDS:
            self.progressed_at = time.monotonic()
            for data in self.in_flight:
                self.send_chunk(data)

    def send_chunk(self, octets):
        header = struct.pack("!HHI", SCTP_PORT, SCTP_PORT, self.node_tag)
        checksum = google_crc32c.value(header + bytes(4) + octets)
        self.transport.send_sctp(header + struct.pack("<I", checksum) + octets)

    def receive(self, packet):
        last_tsn = None
        for head, value in split(packet[COMMON_HEADER_BYTES:]):
            kind = head >> 8
            if kind == INIT_ACK and not self.cookie:
                self.node_tag = INIT_FIELDS.unpack_from(value)[0]
                self.cookie = dict(split(value[INIT_FIELDS.size:]))[STATE_COOKIE]
            elif kind == COOKIE_ACK:
                self.is_established = True
            elif kind == SACK:
                self.forget_up_to(SACK_FIELDS.unpack_from(value)[0])
            elif kind == DATA:
                last_tsn = DATA_FIELDS.unpack_from(value)[0]
        # The messages are discarded, so lost chunks are acknowledged, too.
        if last_tsn is not None and self.is_reading:
            self.send_chunk(chunk(SACK, SACK_FIELDS.pack(last_tsn, RECEIVE_WINDOW_BYTES, 0, 0)))

    def forget_up_to(self, acknowledged_tsn):
        while self.next_tsn - len(self.in_flight) <= acknowledged_tsn:
            self.in_flight.popleft()
            self.progressed_at = time.monotonic()
