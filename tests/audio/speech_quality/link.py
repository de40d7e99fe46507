"""A bad network between agents and their node."""
import asyncio
import random
import time
from dataclasses import dataclass

SLOT_SECONDS = 0.02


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
    """Listens at the address that the node advertises for WebRTC, and passes each client's datagrams through its `Damage`.

    Agents join one after another, and a new source address belongs to the one that is joining.
    """

    def __init__(self, node):
        self.node = node
        self.joining = None
        # For each address of a client: its damage, and a task that returns its own socket towards the node.
        self.clients = {}

    async def listen(self, address):
        self.front = await endpoint(self.from_client, local_addr=address)

    def from_client(self, datagram, client):
        if client not in self.clients:
            back = endpoint(lambda answer, _: self.from_node(answer, client), remote_addr=self.node)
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
