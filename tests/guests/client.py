"""A client of LiveKit's signalling protocol with one WebRTC connection."""
import asyncio
import base64
import contextlib
import gzip
import random
import re
import struct
from http import HTTPStatus

import aiohttp
from livekit.protocol import models, rtc

from kit.api import join_token
from target import until
from transport import FINGERPRINT, Transport

PROTOCOL_VERSION = 16
PAYLOAD_TYPES = {"audio": 111, "video": 96}
CODECS = {"audio": "opus/48000/2", "video": "VP8/90000"}
TRACK_TYPES = {"audio": models.AUDIO, "video": models.VIDEO}
RTP_HEADER = struct.Struct("!BBHII")
RTP_VERSION = 0x80
TICKS_PER_PACKET = 960
# The node does not confirm the end of a WebSocket while the requests before it wait for their budget.
CLOSE_SECONDS = 0.05


def join_parameter(**fields):
    """Returns the URL parameter `join_request` for a JoinRequest with these fields."""
    request = rtc.JoinRequest(client_info={"protocol": PROTOCOL_VERSION}, connection_settings={"auto_subscribe": True}, **fields)
    wrapped = rtc.WrappedJoinRequest(compression=rtc.WrappedJoinRequest.GZIP, join_request=gzip.compress(request.SerializeToString()))
    return base64.urlsafe_b64encode(wrapped.SerializeToString()).decode()


def media_section(kind, direction):
    number = PAYLOAD_TYPES[kind]
    return [f"m={kind} 9 UDP/TLS/RTP/SAVPF {number}", f"a={direction}", "a=rtcp-mux", f"a=rtpmap:{number} {CODECS[kind]}",
            f"a=rtcp-fb:{number} nack"]


async def stop(task):
    task.cancel()
    await asyncio.gather(task, return_exceptions=True)


class Track:
    """A track that a client publishes. `kind` is `audio` or `video`."""

    def __init__(self, kind):
        self.kind = kind
        self.ssrc = random.getrandbits(32)
        self.id = f"track-{self.ssrc}"
        self.packet_count = 0

    def section(self):
        return [*media_section(self.kind, "sendonly"), f"a=msid:stream {self.id}", f"a=ssrc:{self.ssrc} cname:client"]

    def next_packet(self, payload):
        self.packet_count += 1
        timestamp = self.packet_count * TICKS_PER_PACKET & 0xFFFFFFFF
        return RTP_HEADER.pack(RTP_VERSION, PAYLOAD_TYPES[self.kind], self.packet_count & 0xFFFF, timestamp, self.ssrc) + payload


class Client:
    """A context manager for a participant with an ordinary token. At the end, it closes its sockets without a request to leave."""

    def __init__(self, addresses, room, identity):
        self.addresses = addresses
        self.room = room
        self.identity = identity
        self.cleanup = contextlib.AsyncExitStack()
        self.http = aiohttp.ClientSession()
        self.cleanup.push_async_callback(self.http.close)
        self.websocket = None
        self.reader = None
        # The latest response of each kind.
        self.responses = {}
        self.transport = Transport(addresses.webrtc)
        self.cleanup.callback(self.transport.close)
        self.tracks = []
        self.received_kinds = []
        self.offer_count = 0

    async def __aenter__(self):
        return self

    async def __aexit__(self, *_):
        await self.cleanup.aclose()

    def start(self, coroutine):
        """Runs a coroutine until the client ends."""
        task = asyncio.create_task(coroutine)
        self.cleanup.push_async_callback(stop, task)
        return task

    async def close_websocket(self):
        with contextlib.suppress(TimeoutError):
            async with asyncio.timeout(CLOSE_SECONDS):
                await self.websocket.close()

    async def try_join(self, parameter):
        """Opens the WebSocket. Returns `False` if the node refuses the request as too frequent or too large."""
        bearer = join_token(self.identity, self.room, canUpdateOwnMetadata=True)
        parameters = {"access_token": bearer, "join_request": parameter}
        try:
            self.websocket = await self.http.ws_connect("ws://%s:%d/rtc/v1" % self.addresses.http, params=parameters, max_msg_size=0)
        except aiohttp.WSServerHandshakeError as error:
            assert error.status in (HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.BAD_REQUEST), error
            return False
        self.cleanup.push_async_callback(self.close_websocket)
        self.reader = self.start(self.read())
        await self.response("join")
        return True

    async def join(self):
        """Joins as soon as the identity's budget allows it."""
        await until(f"{self.identity} is admitted", lambda: self.try_join(join_parameter()))

    async def read(self):
        async for frame in self.websocket:
            if frame.type == aiohttp.WSMsgType.BINARY:
                response = rtc.SignalResponse.FromString(frame.data)
                self.responses[response.WhichOneof("message")] = response

    async def response(self, kind):
        """Returns the latest response of a kind, such as `answer`, once there is one."""
        await until(f"{self.identity} gets the response `{kind}`", lambda: kind in self.responses)
        return getattr(self.responses[kind], kind)

    async def request(self, **message):
        await self.websocket.send_bytes(rtc.SignalRequest(**message).SerializeToString())

    def offer(self):
        """Returns the next offer, with a data channel, the own tracks, and a section for each of `received_kinds`."""
        sections = [["m=application 9 UDP/DTLS/SCTP webrtc-datachannel", "a=sctp-port:5000"]]
        sections += [track.section() for track in self.tracks]
        sections += [media_section(kind, "recvonly") for kind in self.received_kinds]
        lines = ["v=0", "o=- 1 1 IN IP4 127.0.0.1", "s=-", "t=0 0", f"a=ice-ufrag:{self.transport.ufrag}",
                 f"a=ice-pwd:{self.transport.password}", f"a=fingerprint:sha-256 {FINGERPRINT}", "a=setup:active"]
        for mid, section in enumerate(sections):
            lines += [*section, f"a=mid:{mid}"]
        self.offer_count += 1
        return rtc.SessionDescription(type="offer", id=self.offer_count, sdp="\r\n".join(lines) + "\r\n")

    async def negotiate(self):
        """Sends an offer, and returns its answer."""
        self.responses.pop("answer", None)
        await self.request(offer=self.offer())
        return await self.response("answer")

    async def connect(self, published_kinds=(), received_kinds=()):
        """Joins, connects the media, and publishes a track of each of `published_kinds`."""
        self.tracks = [Track(kind) for kind in published_kinds]
        self.received_kinds = received_kinds
        await self.join()
        answer = await self.negotiate()
        self.transport.node_ufrag = re.search(r"a=ice-ufrag:(\S+)", answer.sdp)[1]
        self.transport.node_password = re.search(r"a=ice-pwd:(\S+)", answer.sdp)[1]
        await self.transport.connect()
        self.start(self.transport.keep_consent())
        await self.announce_tracks()

    async def announce_tracks(self):
        """Announces all tracks, and returns when the node has handled the announcements."""
        for track in self.tracks:
            await self.request(add_track={"cid": track.id, "type": TRACK_TYPES[track.kind]})
        self.responses.pop("pong", None)
        await self.request(ping=1)
        await self.response("pong")

    async def subscribe(self):
        """Negotiates until each of `received_kinds` has a track of another participant, and returns the ids of these tracks."""
        track_sids = []

        async def has_all():
            answer = await self.negotiate()
            track_sids[:] = answer.mid_to_track_id.values()
            return len(track_sids) == len(self.received_kinds)

        await until(f"{self.identity} gets {len(self.received_kinds)} tracks", has_all)
        return track_sids
