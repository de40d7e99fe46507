"""A bad network between agents and their node."""
import asyncio
import contextlib
import random
import time
from dataclasses import dataclass

from kit.node import HTTP_PORT, WEBRTC_PORT

SLOT_SECONDS = 0.02
READ_OCTETS = 1 << 16


@dataclass(frozen=True)
class Link:
    name: str
    loss: float
    # Each packet is late by up to this time, uniformly and independently. Above 20 ms, packets overtake one another.
    jitter_seconds: float


class Damage:
    """Decides the fate of the RTP and RTCP of one call.

    The fate depends on the time since the speech began, and not on the number of packets. So each build loses the same
    syllables, whatever else it sends.
    """

    def __init__(self, link, seed):
        self.link = link
        self.seed = seed
        self.began = None
        self.dropped = {"up": 0, "down": 0}

    def pass_on(self, direction, datagram, send):
        is_media = datagram[0] >> 6 == 2
        if not (is_media and self.began and self.link.jitter_seconds + self.link.loss):
            return send()
        slot = int((time.monotonic() - self.began) / SLOT_SECONDS)
        fate = random.Random(f"{self.seed} {direction} {slot}")
        if fate.random() < self.link.loss:
            self.dropped[direction] += 1
        else:
            asyncio.get_running_loop().call_later(fate.random() * self.link.jitter_seconds, send)


class Receiver(asyncio.DatagramProtocol):
    def __init__(self, receive):
        self.datagram_received = receive


class Proxy:
    """Takes the place of the node in its ICE candidates, and passes each client's datagrams through its `Damage`.

    Agents join one after another, and a new source address belongs to the one that is joining.
    """

    def __init__(self, node_ip):
        self.node_ip = node_ip
        self.joining = None
        # For each address of a client: its damage, and a task that returns its own socket towards the node.
        self.clients = {}

    async def listen(self, ip):
        """`ip` must have as many characters as the node's, so that the messages of signalling keep their lengths."""
        self.ip = ip
        self.url = f"http://{ip}:{HTTP_PORT}"
        self.front = await endpoint(self.from_client, local_addr=(ip, WEBRTC_PORT))
        self.server = await asyncio.start_server(self.pass_signalling, ip, HTTP_PORT)

    async def pass_signalling(self, from_client, to_client):
        # With `webrtc.advertised_ip`, a client on the loopback would be offered the node's own address too.
        async def copy(reader, writer):
            with contextlib.closing(writer):
                while octets := await reader.read(READ_OCTETS):
                    writer.write(octets.replace(self.node_ip.encode(), self.ip.encode()))

        from_node, to_node = await asyncio.open_connection(self.node_ip, HTTP_PORT)
        await asyncio.gather(copy(from_client, to_node), copy(from_node, to_client), return_exceptions=True)

    def from_client(self, datagram, client):
        if client not in self.clients:
            back = endpoint(lambda answer, _: self.from_node(answer, client), remote_addr=(self.node_ip, WEBRTC_PORT))
            self.clients[client] = self.joining, asyncio.create_task(back)
        damage, back = self.clients[client]
        # ICE repeats the check that arrives before the socket is open.
        if back.done():
            damage.pass_on("up", datagram, lambda: back.result().sendto(datagram))

    def from_node(self, datagram, client):
        damage, _ = self.clients[client]
        damage.pass_on("down", datagram, lambda: self.front.sendto(datagram, client))


async def endpoint(receive, **address):
    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(lambda: Receiver(receive), **address)
    return transport
