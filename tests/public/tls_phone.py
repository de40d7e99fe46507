"""A carrier's phone on the outside host."""
import contextlib
import select
import threading
import time

from internet import OUTSIDE_IP
from kit import rtp
from kit.sip import Message, Phone, TalkingPhone
from kit.wait import until
from public_node import SIPS_PORT

# Half a second.
ECHO_PACKETS = 25


class TlsPhone(Phone):
    """Has one connection and never opens another, so its call also shows that the node keeps the connection."""

    transport = "tls"

    def __init__(self, node):
        with node.internet.outside.inside():
            self.stream = rtp.Stream(rtp.udp_socket(OUTSIDE_IP))
        self.loud_packets = 0
        self.buffer = b""
        # OpenSSL allows only one thread at a time on a connection.
        self.tls_lock = threading.Lock()
        tls = node.connect(SIPS_PORT)
        tls.setblocking(False)
        super().__init__("+15550199", (node.public_ip, SIPS_PORT), tls)
        self.sdp = self.stream.sdp

    def transmit(self, octets, _destination):
        with self.tls_lock:
            self.socket.sendall(octets)

    def read(self, _flags=0):
        # An incomplete TLS record raises an OSError, and `select` raises ValueError once the phone is closed.
        with contextlib.suppress(OSError, ValueError):
            select.select([self.socket], [], [])
            with self.tls_lock:
                octets = self.socket.recv(65535)
            if not octets:
                self.is_open = False
            self.buffer += octets
        while octets := self.next_message():
            self.receive(octets, self.gateway)

    def next_message(self):
        # Keep-alives are only line ends.
        head, separator, rest = self.buffer.lstrip().partition(b"\r\n\r\n")
        if not separator or len(rest) < (length := int(Message(head)["Content-Length"])):
            return None
        self.buffer = rest[length:]
        return head + separator + rest[:length]

    def start_tone(self, destination):
        def talk():
            begun = time.monotonic()
            with self.stream.socket:
                while self.is_open:
                    self.stream.send(TalkingPhone.TONE, destination)
                    for payload_type, payload in self.stream.received():
                        self.loud_packets += payload_type == rtp.PCMU and rtp.is_louder(payload, TalkingPhone.threshold)
                    time.sleep(max(0, begun + self.stream.packets_sent * rtp.PACKET_SECONDS - time.monotonic()))

        threading.Thread(target=talk, daemon=True).start()

    def await_echo(self):
        goal = self.loud_packets + ECHO_PACKETS
        until("the caller hears its tone", lambda: self.loud_packets >= goal)
