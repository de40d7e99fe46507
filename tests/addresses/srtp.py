"""SRTP with AES_CM_128_HMAC_SHA1_80 (RFC 3711), and keys in the SDP (RFC 4568)."""
import base64
import collections
import ctypes
import ctypes.util
import hmac
import re
import secrets
import struct

from kit import rtp

KEY_BYTES = 16
SALT_BYTES = 14
AUTH_KEY_BYTES = 20
TAG_BYTES = 10
BLOCK_BYTES = 16
# The size of OpenSSL's AES_KEY.
SCHEDULE_BYTES = 244
SEQUENCES = 2**16
PACKETS_BEFORE_ROLL_OVER = 25
# Python's standard library has no AES. PyDLL keeps the GIL, which would take longer to get back than a block takes.
LIBCRYPTO = ctypes.PyDLL(ctypes.util.find_library("crypto"))


def key_stream(key, nonce, length):
    """AES in counter mode (§4.1.1)."""
    schedule = ctypes.create_string_buffer(SCHEDULE_BYTES)
    block = ctypes.create_string_buffer(BLOCK_BYTES)
    LIBCRYPTO.AES_set_encrypt_key(key, 8 * KEY_BYTES, schedule)
    stream = b""
    for counter in range(length // BLOCK_BYTES + 1):
        LIBCRYPTO.AES_encrypt((nonce << 16 | counter).to_bytes(BLOCK_BYTES), block, schedule)
        stream += block.raw
    return stream[:length]


class SessionKeys:
    """The keys of one direction, derived from the master key in an SDP (§4.3)."""

    def __init__(self, sdp):
        def derived(label, length):
            return key_stream(master[:KEY_BYTES], int.from_bytes(master[KEY_BYTES:]) ^ label << 48, length)

        master = base64.b64decode(re.search(r"inline:([\w+/]+)", sdp)[1])
        self.key = derived(0, KEY_BYTES)
        self.auth_key = derived(1, AUTH_KEY_BYTES)
        self.salt = int.from_bytes(derived(2, SALT_BYTES))

    def apply_cipher(self, payload, ssrc, index):
        stream = key_stream(self.key, self.salt ^ ssrc << 48 ^ index, len(payload))
        return bytes(octet ^ mask for octet, mask in zip(payload, stream))

    def tag(self, packet, index):
        return hmac.digest(self.auth_key, packet + (index // SEQUENCES).to_bytes(4), "sha1")[:TAG_BYTES]


class SecureStream(rtp.Stream):
    """A stream whose sequence number rolls over in its first second. It keeps the key of the first answer."""

    def __init__(self, udp):
        super().__init__(udp)
        master = base64.b64encode(secrets.token_bytes(KEY_BYTES + SALT_BYTES)).decode()
        self.sdp = self.sdp.replace("RTP/AVP", "RTP/SAVP") + f"a=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:{master}\r\n"
        self.own_keys = SessionKeys(self.sdp)
        self.peer_keys = None
        self.ssrc = secrets.randbits(32)
        self.packets_sent = SEQUENCES - PACKETS_BEFORE_ROLL_OVER
        self.last_indexes = {}
        # How many packets have arrived with each SSRC and index.
        self.arrivals = collections.Counter()
        self.wrong_tags = 0

    def encode(self, payload):
        index = self.packets_sent
        packet = rtp.packet(self.own_keys.apply_cipher(payload, self.ssrc, index), index, ssrc=self.ssrc)
        return packet + self.own_keys.tag(packet, index)

    def decode(self, octets):
        packet = octets[:-TAG_BYTES]
        payload_type, timestamp, payload = rtp.parse(packet)
        if payload_type != rtp.PCMU:
            return payload_type, timestamp, b""
        sequence, _, ssrc = struct.unpack_from("!HII", packet, 2)
        # The index is the one with this sequence number that is nearest to the last one (§3.3.1).
        index = sequence + SEQUENCES * max(0, round((self.last_indexes.get(ssrc, sequence) - sequence) / SEQUENCES))
        if not octets.endswith(self.peer_keys.tag(packet, index)):
            self.wrong_tags += 1
            return payload_type, timestamp, b""
        self.last_indexes[ssrc] = index
        self.arrivals[ssrc, index] += 1
        return payload_type, timestamp, self.peer_keys.apply_cipher(payload, ssrc, index)

    def check(self):
        repeated = [packet for packet, count in self.arrivals.items() if count > 1]
        assert not repeated, f"these pairs of SSRC and index have been sent twice: {repeated}"
        assert not self.wrong_tags, f"{self.wrong_tags} packets are not authentic"
