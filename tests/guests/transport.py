"""The ICE, DTLS and SRTP of a client. Unlike a WebRTC library, it sends any packet at any rate, and needs no codec."""
import asyncio
import contextlib
import datetime
import secrets
import socket
import struct

import pylibsrtp
from aioice import stun
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from OpenSSL import SSL

from target import until

# Linux's option for the time at which a datagram has arrived. Python has no name for it.
SO_TIMESTAMPNS = 35
TIMESPEC = struct.Struct("ll")
MAX_DATAGRAM_BYTES = 2048
RECEIVE_BUFFER_BYTES = 1 << 20
# After this many datagrams, other tasks get a turn.
READS_PER_TURN = 64
# The first bytes of each protocol (RFC 7983 §7), and the second bytes of RTCP (RFC 5761 §4).
STUN_BYTES = range(0, 4)
DTLS_BYTES = range(20, 64)
RTCP_TYPES = range(192, 224)
SRTP_PROFILE = b"SRTP_AES128_CM_SHA1_80"
SRTP_KEY_BYTES = 16
SRTP_SALT_BYTES = 14
# The node ends a connection after 20 s of silence.
CONSENT_SECONDS = 2

PRIVATE_KEY = ec.generate_private_key(ec.SECP256R1())


def self_signed_certificate():
    name = x509.Name.from_rfc4514_string("CN=client")
    now = datetime.datetime.now(datetime.timezone.utc)
    day = datetime.timedelta(days=1)
    builder = x509.CertificateBuilder(issuer_name=name, subject_name=name, public_key=PRIVATE_KEY.public_key(), serial_number=1,
                                      not_valid_before=now - day, not_valid_after=now + day)
    return builder.sign(PRIVATE_KEY, hashes.SHA256())


CERTIFICATE = self_signed_certificate()
FINGERPRINT = CERTIFICATE.fingerprint(hashes.SHA256()).hex(":").upper()


def udp_socket(address):
    """Returns a socket that exchanges datagrams with a port of the node, and never blocks."""
    udp = socket.socket(type=socket.SOCK_DGRAM)
    udp.setblocking(False)
    udp.connect(address)
    return udp


def dtls_client():
    context = SSL.Context(SSL.DTLS_METHOD)
    context.use_certificate(CERTIFICATE)
    context.use_privatekey(PRIVATE_KEY)
    context.set_tlsext_use_srtp(SRTP_PROFILE)
    dtls = SSL.Connection(context)
    dtls.set_connect_state()
    return dtls


class Transport:
    """One UDP socket to the node. `on_rtp` gets each encrypted packet and its time of arrival, and `on_sctp` each SCTP packet."""

    def __init__(self, address):
        self.socket = udp_socket(address)
        self.socket.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
        self.ufrag = secrets.token_hex(4)
        self.password = secrets.token_hex(12)
        self.node_ufrag = None
        self.node_password = None
        self.has_answer = False
        self.dtls = dtls_client()
        self.outbound = None
        self.inbound = None
        self.on_rtp = lambda packet, arrived_ns: None
        self.on_sctp = lambda packet: None
        self.resume_reading()

    def resume_reading(self):
        asyncio.get_running_loop().add_reader(self.socket, self.read)

    def pause_reading(self):
        """The kernel then drops the node's datagrams, which leaves the processor to an attack."""
        asyncio.get_running_loop().remove_reader(self.socket)

    def close(self):
        self.pause_reading()
        self.socket.close()

    async def connect(self):
        """Nominates this socket's address, and completes the DTLS handshake."""
        def is_nominated():
            self.send(self.check(nominates=True))
            return self.has_answer

        await until("the node answers a connectivity check", is_nominated)
        await until("the DTLS handshake ends", self.continue_handshake)

    async def keep_consent(self):
        while True:
            await asyncio.sleep(CONSENT_SECONDS)
            self.send(self.check())

    def check(self, nominates=False):
        """Returns an authentic connectivity check (RFC 8445 §7.2.2)."""
        request = stun.Message(stun.Method.BINDING, stun.Class.REQUEST)
        request.attributes["USERNAME"] = f"{self.node_ufrag}:{self.ufrag}"
        request.attributes["PRIORITY"] = 1
        request.attributes["ICE-CONTROLLING"] = 1
        if nominates:
            request.attributes["USE-CANDIDATE"] = None
        request.add_message_integrity(self.node_password.encode())
        return bytes(request)

    def answer(self, check):
        """Returns the response to a connectivity check of the node."""
        response = stun.Message(stun.Method.BINDING, stun.Class.RESPONSE, stun.parse_message(check).transaction_id)
        response.attributes["XOR-MAPPED-ADDRESS"] = self.socket.getpeername()
        response.add_message_integrity(self.password.encode())
        return bytes(response)

    def continue_handshake(self):
        """Sends the flight that is due, and returns whether the handshake is complete."""
        if not self.outbound:
            self.dtls.DTLSv1_handle_timeout()
            with contextlib.suppress(SSL.WantReadError):
                self.dtls.do_handshake()
                self.derive_srtp_keys()
            self.flush_dtls()
        return self.outbound is not None

    def derive_srtp_keys(self):
        """RFC 5764 §4.2."""
        layout = struct.Struct(f"{SRTP_KEY_BYTES}s{SRTP_KEY_BYTES}s{SRTP_SALT_BYTES}s{SRTP_SALT_BYTES}s")
        material = self.dtls.export_keying_material(b"EXTRACTOR-dtls_srtp", layout.size)
        own_key, node_key, own_salt, node_salt = layout.unpack(material)
        self.outbound = pylibsrtp.Session(pylibsrtp.Policy(own_key + own_salt, pylibsrtp.Policy.SSRC_ANY_OUTBOUND))
        self.inbound = pylibsrtp.Session(pylibsrtp.Policy(node_key + node_salt, pylibsrtp.Policy.SSRC_ANY_INBOUND))

    def read(self):
        for _ in range(READS_PER_TURN):
            try:
                datagram, ancillary, _, _ = self.socket.recvmsg(MAX_DATAGRAM_BYTES, socket.CMSG_SPACE(TIMESPEC.size))
            except (BlockingIOError, ConnectionRefusedError):
                return
            if datagram[0] in STUN_BYTES:
                self.receive_stun(datagram)
            elif datagram[0] in DTLS_BYTES:
                self.receive_dtls(datagram)
            elif datagram[1] not in RTCP_TYPES:
                seconds, nanoseconds = TIMESPEC.unpack(ancillary[0][2])
                self.on_rtp(datagram, seconds * 10**9 + nanoseconds)

    def receive_stun(self, datagram):
        if stun.parse_message(datagram).message_class == stun.Class.REQUEST:
            self.send(self.answer(datagram))
        else:
            self.has_answer = True

    def receive_dtls(self, datagram):
        self.dtls.bio_write(datagram)
        if self.continue_handshake():
            with contextlib.suppress(SSL.WantReadError, SSL.ZeroReturnError):
                while True:
                    self.on_sctp(self.dtls.recv(MAX_DATAGRAM_BYTES))

    def flush_dtls(self):
        with contextlib.suppress(SSL.WantReadError):
            self.send(self.dtls.bio_read(MAX_DATAGRAM_BYTES))

    def send(self, datagram):
        with contextlib.suppress(BlockingIOError):
            self.socket.send(datagram)

    def send_rtp(self, packet):
        self.send(self.outbound.protect(packet))

    def send_rtcp(self, packet):
        self.send(self.outbound.protect_rtcp(packet))

    def send_sctp(self, packet):
        self.dtls.send(packet)
        self.flush_dtls()
