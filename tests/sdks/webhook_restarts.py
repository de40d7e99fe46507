"""Restarts a node under load, by SIGKILL and SIGTERM in turn, and checks its webhooks with LiveKit's SDKs.

Arguments: the number of restarts, and the number of calls before each. The receiver answers slowly, refuses some first
attempts, and refuses everything for a while before each restart.
"""
import asyncio
import collections
import itertools
import json
import math
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import aiohttp
from aiohttp import web
from livekit import api

sys.path.append(str(Path(__file__).resolve().parents[1]))
from kit import rtp
from kit.api import DEV_KEY
from kit.node import Node
from kit.resources import own_network, work_folder
from kit.sip import Phone
from kit.wait import async_until
from livekit_client import TIMEOUT_S, Client, until

KEY, SECRET = DEV_KEY.name, DEV_KEY.secret
# At 127.0.0.1, the test phone of a restarted node could get the port of a caller that has gone, and continue its call.
CALLER_IP = f"{own_network()}.1"
CALLS_PER_S = 30
CALL_S = 0.5
# After this time, a node acknowledges a room without waiting for its disk.
FLUSH_TIMEOUT_S = 0.5
ROOM_EVENTS = ["room_started", "participant_joined", "track_published", "track_unpublished", "participant_left", "room_finished"]
CALL_EVENTS = ["call_started", "call_ringing", "call_answered", "call_ended"]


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
        with Phone("1", node.sip_address, rtp.udp_socket(CALLER_IP), loop=asyncio.get_running_loop()) as phone:
            call = phone.dialog_to(number, call_id=f"call-{number}").send("INVITE", body=f"{phone.sdp}a=sendonly\r\n")
            # The end of the node cancels the wait.
            response = await async_until("the call has a response", lambda: phone.take(call.is_concluded_by, 0), math.inf)
            if response.status == 200:
                self.answered.append(number)
                call.acknowledge(response)
                await asyncio.sleep(CALL_S)
                call.send("BYE")

    async def create_room(self, client, first_call):
        """An acknowledged room is stored, and so is every event before it."""
        name, earlier, began = f"api-{next(self.numbers)}", self.answered[first_call:], time.monotonic()
        await client.room.create_room(api.CreateRoomRequest(name=name))
        if time.monotonic() - began < FLUSH_TIMEOUT_S:
            self.due[name] = ["room_started", "room_finished"]
            self.due.update({str(number): ROOM_EVENTS for number in earlier})

    async def run(self, node):
        tasks, first_call = [], len(self.answered)
        async with api.LiveKitAPI(node.url, KEY, SECRET) as client:
            while node.is_running():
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
    settings = {"rtp.media_timeout": "5s", "failover.max_outage": "8s", "webhooks.urls": [await receiver.start()], "webhooks.attempts": 100}
    with Node(folder, settings) as node:
        node.route_by_callee()
        client = Client("ben")
        await client.join(node.url.replace("http", "ws"))
        await until("the client has published", lambda: receiver.events["web"] == ROOM_EVENTS[:3])
        await client.leave()
        load.due["web"] = ROOM_EVENTS
        for stop in itertools.islice(itertools.cycle([signal.SIGKILL, signal.SIGTERM]), restarts):
            await stop_under_load(node, load, receiver, calls, stop)
            await asyncio.to_thread(node.start)
            await asyncio.to_thread(node.await_ready)
        # The last process has left calls, whose callers have gone. They end when their re-INVITEs have failed until `max_outage`.
        await until("the calls have ended", lambda: all(events[-1:] == CALL_EVENTS[-1:] for name, events in receiver.events.items() if name.startswith("call-")))
        pending = {"filter": {"state": "pending"}, "limit": 1}
        await until("all are delivered", lambda: not node.api("Admin/ListWebhookEvents", pending)["events"])
        check(load, receiver)
    await receiver.runner.cleanup()


with work_folder() as data:
    asyncio.run(main(data, *map(int, sys.argv[1:])))
