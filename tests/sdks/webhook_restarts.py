"""Restarts a node under load, by SIGKILL and SIGTERM in turn, and checks its webhooks with LiveKit's SDKs.

Arguments: the number of restarts, and the number of calls before each. The receiver answers slowly, refuses some first
attempts, and refuses everything for a while before each restart.
"""
import asyncio
import collections
import itertools
import json
import os
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

import aiohttp
from aiohttp import web
from livekit import api

from livekit_client import TIMEOUT_S, Client, until

sys.path.append(str(Path(__file__).resolve().parents[1] / "phones"))
from node import KEY, SECRET, Node

CALLS_PER_S = 30
CALL_S = 0.5
# After this time, a node acknowledges a room without waiting for its disk.
FLUSH_TIMEOUT_S = 0.5
ROOM_EVENTS = ["room_started", "participant_joined", "track_published", "track_unpublished", "participant_left", "room_finished"]
CALL_EVENTS = ["call_started", "call_ringing", "call_answered", "call_ended"]
SDP = "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\nm=audio 9 RTP/AVP 0\r\na=sendonly\r\n"


class Receiver:
    def __init__(self):
        self.sdk = api.WebhookReceiver(api.TokenVerifier(KEY, SECRET))
        self.requests, self.body_by_id, self.accepted, self.is_down = [], {}, set(), False
        self.events = collections.defaultdict(list)  # by room name or Call-ID

    async def start(self):
        self.runner = web.ServerRunner(web.Server(self.handle))
        await self.runner.setup()
        await web.TCPSite(self.runner, "127.0.0.1", 0).start()
        return f"http://127.0.0.1:{self.runner.addresses[0][1]}/hook"

    async def handle(self, request):
        body, token = await request.text(), request.headers["Authorization"]
        event = self.sdk.receive(body, token)
        is_first = event.id not in self.body_by_id
        assert request.content_type == "application/webhook+json" and self.body_by_id.setdefault(event.id, body) == body
        if self.is_down or (is_first and len(self.body_by_id) % 100 == 0):
            return web.Response(status=503)
        self.requests.append(json.dumps([body, token]))
        if event.id not in self.accepted:
            self.accepted.add(event.id)
            self.events[json.loads(body).get("call", {}).get("sipCallId", event.room.name)].append(event.event)
        await asyncio.sleep(0.02)
        return web.Response()


class Load:
    """Calls and rooms, and the events that are due for them."""

    def __init__(self):
        self.numbers, self.answered, self.due = itertools.count(1000), [], {}

    async def call(self, node, number):
        host, port = node.sip["udp"].split(":")
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.setblocking(False)
            udp.connect((host, int(port)))
            own, uri = f"127.0.0.1:{udp.getsockname()[1]}", node.uri(number)

            def send(method, cseq, to, body=""):
                udp.send((f"{method} {uri} SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{number}{method}\r\nMax-Forwards: 70\r\n"
                          f"From: <sip:1@{own}>;tag=1\r\nTo: {to}\r\nCall-ID: call-{number}\r\nCSeq: {cseq} {method}\r\n"
                          f"Contact: <sip:{own}>\r\nContent-Type: application/sdp\r\nContent-Length: {len(body)}\r\n\r\n{body}").encode())

            send("INVITE", 1, f"<{uri}>", SDP)
            while (response := (await asyncio.get_running_loop().sock_recv(udp, 4096)).decode()).startswith("SIP/2.0 1"):
                pass
            if response.startswith("SIP/2.0 200"):
                self.answered.append(number)
                to = re.search(r"\nTo: (.*)\r", response)[1]
                send("ACK", 1, to)
                await asyncio.sleep(CALL_S)
                send("BYE", 2, to)

    async def create_room(self, client, first_call):
        """An acknowledged room is stored, and so is every event before it."""
        name, earlier, began = f"api-{next(self.numbers)}", self.answered[first_call:], time.monotonic()
        await client.room.create_room(api.CreateRoomRequest(name=name))
        if time.monotonic() - began < FLUSH_TIMEOUT_S:
            self.due[name] = ["room_started", "room_finished"]
            self.due.update({str(number): ROOM_EVENTS for number in earlier})

    async def run(self, node):
        tasks, first_call = [], len(self.answered)
        async with api.LiveKitAPI(node.http, KEY, SECRET) as client:
            while node.process.poll() is None:
                tasks += map(asyncio.create_task, [self.call(node, next(self.numbers)), self.create_room(client, first_call)])
                await asyncio.sleep(1 / CALLS_PER_S)
            for task in tasks:
                task.cancel()
            for result in await asyncio.gather(*tasks, return_exceptions=True):
                assert result is None or isinstance(result, (OSError, aiohttp.ClientError, asyncio.CancelledError)), result


async def stop_under_load(node, load, receiver, calls, stop):
    before = len(load.answered)
    running = asyncio.create_task(load.run(node))
    await until("the receiver fails", lambda: len(load.answered) >= before + calls * 0.8)
    receiver.is_down = True
    await until(stop.name, lambda: len(load.answered) >= before + calls)
    node.process.send_signal(stop)
    await asyncio.wait_for(running, TIMEOUT_S)
    receiver.is_down = False


def check(load, receiver):
    for name, events in load.due.items():
        assert receiver.events[name] == events, (name, receiver.events[name])
    for name, events in receiver.events.items():
        # A kill may interrupt a beginning, but everything that began has ended once.
        whole = [ROOM_EVENTS[:n] + ROOM_EVENTS[-n:] for n in (1, 2, 3)] + [CALL_EVENTS[:n] + CALL_EVENTS[-1:] for n in (1, 2, 3)]
        # The copy of a call may survive a kill that loses its first events. The restarted node then reports only its end.
        if name.removeprefix("call-") not in load.due:
            whole.append(CALL_EVENTS[-1:])
        assert events in whole, (name, events)
    assert all(f"call-{number}" in receiver.events for number in load.answered if str(number) in load.due)
    assert receiver.accepted == set(receiver.body_by_id)
    verified = subprocess.check_output(["node", Path(__file__).with_name("webhook_receiver.mjs")], input="\n".join(receiver.requests), text=True)
    assert int(verified) == len(receiver.requests)
    cut = sum(receiver.events[f"call-{number}"] != CALL_EVENTS for number in load.answered)
    print(f"{len(load.answered)} calls, {len(receiver.accepted)} events, {len(receiver.requests) - len(receiver.accepted)} duplicates; "
          f"{cut} calls lack events from the instant of a kill")


async def main(folder, restarts, calls):
    os.environ.update(LIVEKIT_API_KEY=KEY, LIVEKIT_API_SECRET=SECRET, ROOM="web")
    receiver, load = Receiver(), Load()
    settings = f'[webhooks]\nurls = ["{await receiver.start()}"]\nattempts = 100\n'

    def start():
        return asyncio.to_thread(Node, folder, "28400-28999", 5, sections=settings)

    node = await start()
    try:
        node.api("CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": ["127.0.0.1"]}})
        node.api("CreateSIPDispatchRule", {"rule": {"dispatchRuleCallee": {}}})
        client = Client("ben")
        await client.join(node.http.replace("http", "ws"))
        await until("the client has published", lambda: receiver.events["web"] == ROOM_EVENTS[:3])
        await client.leave()
        load.due["web"] = ROOM_EVENTS
        for stop in itertools.islice(itertools.cycle([signal.SIGKILL, signal.SIGTERM]), restarts):
            await stop_under_load(node, load, receiver, calls, stop)
            node = await start()
        # The last process has left calls, whose callers have gone. They end when their re-INVITEs have failed.
        await until("the calls have ended", lambda: all(events[-1:] == CALL_EVENTS[-1:] for name, events in receiver.events.items() if name.startswith("call-")))
        pending = {"filter": {"state": "pending"}, "limit": 1}
        await until("all are delivered", lambda: not node.api("ListWebhookEvents", pending, "tandem.admin.v1.Admin")["events"])
        check(load, receiver)
    finally:
        node.close()
        await receiver.runner.cleanup()


with tempfile.TemporaryDirectory() as data:
    asyncio.run(main(data, *map(int, sys.argv[1:])))
