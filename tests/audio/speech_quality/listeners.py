"""The parties that hear a caller. Each `frames` returns what was heard at 8 kHz, as pairs of a time and the samples that begin then."""
import asyncio
import base64
import io
import json
import socket
import time
import urllib.request
import wave

import numpy as np
from aiohttp import web
from livekit import rtc

from kit import rtp
from kit.api import admin_token, join_token, new_trunk
from kit.sip import Phone
from kit.wait import async_until
from parties import Agent
from phone import LINEAR


def decoded(pcmu):
    return LINEAR[np.frombuffer(pcmu, np.uint8)]


def add_room(node, attributes=None):
    """Returns a new number, whose callers enter the room of that name."""
    trunk = node.insist("SIP/CreateSIPInboundTrunk", new_trunk)
    rule = {"trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_direct": {"room_name": trunk["name"]}}}
    node.apply([{"dispatch_rule": {"name": trunk["name"], "attributes": attributes or {}, **rule}}])
    return trunk["name"]


class ScheduledPhone(Phone):
    """Sends datagrams at given times, and keeps the audio that it receives."""

    def __init__(self, node):
        super().__init__(gateway=node.sip_address)
        self.stream = rtp.Stream(rtp.udp_socket(), has_keys=True)
        self.sdp = self.stream.sdp
        self.received = {}
        asyncio.get_running_loop().add_reader(self.stream.socket, self.read_rtp)

    async def dial(self, number):
        self.dialog = self.call(number, f"<sip:{self.port}@{self.ip}>")
        self.destination = (await asyncio.to_thread(self.dialog.final)).media_address()
        return self

    async def play(self, schedule, start):
        for at, datagram in schedule:
            if (wait := start + at - time.time()) > 0:
                await asyncio.sleep(wait)
            self.stream.socket.sendto(datagram, self.destination)

    def read_rtp(self):
        _, timestamp, payload = rtp.parse(self.stream.socket.recv(2048, socket.MSG_DONTWAIT))
        self.received[timestamp] = time.time(), payload

    def hang_up(self):
        asyncio.get_running_loop().remove_reader(self.stream.socket)
        self.dialog.send("BYE")


class Phones:
    """Other phones, which are silent. The first has a jitter buffer without a limit."""

    def __init__(self, count):
        self.count = count

    async def join(self, node):
        number = add_room(node)
        self.phones = [await ScheduledPhone(node).dial(number) for _ in range(self.count)]
        return number

    async def listen(self, start, seconds):
        packets = range(int(seconds / rtp.PACKET_SECONDS))
        silence = [(number * rtp.PACKET_SECONDS, rtp.packet(rtp.SILENCE, number)) for number in packets]
        await asyncio.gather(*(phone.play(silence, start) for phone in self.phones))

    async def frames(self):
        for phone in self.phones:
            phone.hang_up()
        return [(at, decoded(payload)) for at, payload in self.phones[0].received.values()]


class Bot:
    """A WebSocket server in the form of Twilio's media streams."""

    attributes = {}

    async def join(self, node):
        self.heard = []
        self.runner = web.ServerRunner(web.Server(self.serve))
        await self.runner.setup()
        await web.TCPSite(self.runner, "127.0.0.1", 0).start()
        self.node = node
        self.number = add_room(node, {"tandem.stream.url": "ws://%s:%d/" % self.runner.addresses[0], **self.attributes})
        return self.number

    async def serve(self, request):
        connection = web.WebSocketResponse()
        await connection.prepare(request)
        async for message in connection:
            self.heard.append((time.time(), message.data))
        return connection

    async def listen(self, start, seconds):
        pass

    async def frames(self):
        events = ((at, json.loads(text)) for at, text in self.heard)
        return [(at, decoded(base64.b64decode(event["media"]["payload"]))) for at, event in events if "media" in event]


class Recording(Bot):
    """The caller's channel in the recording of a call with a bot."""

    attributes = {"sip.recording": "true"}

    def finished(self):
        items = self.node.api("Egress/ListEgress", {"room_name": self.number}).get("items", [])
        return next((item for item in items if item.get("status") == "EGRESS_COMPLETE"), None)

    async def frames(self):
        item = await async_until("the recording is complete", self.finished)
        headers = {"Authorization": f"Bearer {admin_token()}"}
        with urllib.request.urlopen(urllib.request.Request(f"{self.node.url}/v1/recordings/{item['egress_id']}", headers=headers)) as file:
            octets = io.BytesIO(file.read())
        with wave.open(octets) as file:
            samples = np.frombuffer(file.readframes(file.getnframes()), np.int16)
            # The caller's audio has nothing above 4 kHz, so no filter is needed.
            step = file.getnchannels() * file.getframerate() // rtp.RATE
            return [(int(item["started_at"]) / 1e9, samples[::step])]


class SdkAgent:
    """A client of LiveKit's SDK. Its times include the SDK's jitter buffer."""

    FRAME_MS = 50

    async def join(self, node):
        self.heard = []
        self.agent = Agent()
        self.agent.listen = self.read_track
        number = add_room(node)
        await self.agent.join(node.url, join_token("agent", number))
        return number

    async def read_track(self, track):
        async for event in rtc.AudioStream(track, sample_rate=rtp.RATE, num_channels=1, frame_size_ms=self.FRAME_MS):
            self.heard.append((time.time() - self.FRAME_MS / 1000, np.frombuffer(bytes(event.frame.data), np.int16)))

    async def listen(self, start, seconds):
        pass

    async def frames(self):
        await self.agent.room.disconnect()
        return self.heard


LISTENERS = {"Agent": SdkAgent, "Bot": Bot, "Recording": Recording, "Phone": lambda: Phones(1), "Conference": lambda: Phones(2)}
