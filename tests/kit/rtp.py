"""RTP with PCMU and telephone events."""
import socket
import struct

RATE = 8000
PACKET_SAMPLES = 160
PACKET_SECONDS = PACKET_SAMPLES / RATE
PCMU = 0
TELEPHONE_EVENT = 101
HEADER_BYTES = 12
SILENCE = b"\xff" * PACKET_SAMPLES


def sdp(ip, port=9, has_keys=False):
    """Returns an offer or an answer. Port 9 is for calls whose audio does not matter."""
    formats = f"{PCMU} {TELEPHONE_EVENT}\r\na=rtpmap:{TELEPHONE_EVENT} telephone-event/{RATE}" if has_keys else PCMU
    address = f"IN IP6 {ip}" if ":" in ip else f"IN IP4 {ip}"
    return f"v=0\r\no=- 1 1 {address}\r\ns=-\r\nc={address}\r\nt=0 0\r\nm=audio {port} RTP/AVP {formats}\r\n"


def packet(payload, sequence, payload_type=PCMU, timestamp=None, ssrc=1):
    timestamp = sequence * PACKET_SAMPLES if timestamp is None else timestamp
    return struct.pack("!BBHII", 0x80, payload_type, sequence % 2**16, timestamp, ssrc) + payload


def parse(octets):
    """Returns the payload type, the timestamp and the payload of a packet."""
    return octets[1] & 0x7F, int.from_bytes(octets[4:8], "big"), octets[HEADER_BYTES:]


def is_louder(payload, code):
    """Whether a sample exceeds the level of a µ-law code. 0x7F is silence, and 0 the loudest."""
    return any(octet & 0x7F < code for octet in payload)


def udp_socket(ip="127.0.0.1"):
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.bind((ip, 0))
    return udp


class Stream:
    """The RTP port of one call."""

    def __init__(self, udp, has_keys=False):
        self.socket = udp
        self.sdp = sdp(*udp.getsockname()[:2], has_keys)
        self.packets_sent = 0

    def send(self, payload, destination):
        self.socket.sendto(self.encode(payload), destination)
        self.packets_sent += 1

    def send_digit(self, digit, destination):
        """Sends the packets of a DTMF digit of 60 ms at once (RFC 4733 §2.3)."""
        begun = self.packets_sent * PACKET_SAMPLES
        for packets, end_bit in (1, 0), (2, 0), (3, 0x80):
            event = struct.pack("!BBH", digit, end_bit, packets * PACKET_SAMPLES)
            self.socket.sendto(packet(event, self.packets_sent, TELEPHONE_EVENT, begun, self.socket.getsockname()[1]), destination)
            self.packets_sent += 1

    def encode(self, payload):
        return packet(payload, self.packets_sent, ssrc=self.socket.getsockname()[1])

    def decode(self, octets):
        return parse(octets)

    def received(self):
        """Yields the payload type and the payload of each packet that has arrived, without waiting."""
        return ((payload_type, payload) for payload_type, payload, _ in self.received_with_sources())

    def received_with_sources(self):
        while True:
            try:
                octets, source = self.socket.recvfrom(2048, socket.MSG_DONTWAIT)
            except BlockingIOError:
                return
            payload_type, _, payload = self.decode(octets)
            yield payload_type, payload, source[:2]
