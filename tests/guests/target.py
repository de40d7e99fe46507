"""The node that guests attack, as its operator and its application see it."""
import asyncio
import contextlib
import functools
import os
import re
from collections import Counter, defaultdict
from dataclasses import dataclass

from kit.node import HTTP_PORT, WEBRTC_PORT, Node
from kit.resources import work_folder
from kit.wait import async_until
from kit.webhooks import Webhooks

TURN_PORT = 3478
# Only a failing test waits this long.
DEADLINE_SECONDS = 20

until = functools.partial(async_until, seconds=DEADLINE_SECONDS)


@dataclass(frozen=True)
class Addresses:
    """The parts of a node that a guest knows. Unlike the node, they can be sent to another process."""

    http: tuple
    webrtc: tuple
    turn: tuple


@contextlib.asynccontextmanager
async def running_node(cores=None):
    """Starts a node, which runs only on `cores` if they are given, and kills it at the end."""
    with contextlib.ExitStack() as cleanup:
        node = Target(cleanup.enter_context(work_folder()), cores)
        node.settings["webhooks.urls"] = [cleanup.enter_context(Webhooks(on_event=node.count_event)).url]
        await asyncio.to_thread(cleanup.enter_context, node)
        yield node


class Target(Node):
    """A node with TURN. Its requests run in threads, so that the clients in the event loop keep their time."""

    def __init__(self, folder, cores):
        super().__init__(folder)
        self.settings["webrtc.turn.listen"] = f"{self.ip}:{TURN_PORT}"
        self.addresses = Addresses(*((self.ip, port) for port in (HTTP_PORT, WEBRTC_PORT, TURN_PORT)))
        self.cores = cores
        self.events_by_room = defaultdict(Counter)

    def launch(self):
        # A process inherits the cores of the thread that starts it.
        own_cores = os.sched_getaffinity(0)
        os.sched_setaffinity(0, self.cores or own_cores)
        super().launch()
        os.sched_setaffinity(0, own_cores)

    def count_event(self, event):
        self.events_by_room[event.get("room", {}).get("name")][event["event"]] += 1

    def megabytes(self, field):
        return self.memory(field) / 1e6

    async def room_service(self, method, room, **fields):
        """Calls a method of LiveKit's RoomService, such as `DeleteRoom`."""
        return await asyncio.to_thread(self.api, f"RoomService/{method}", {"room": room, **fields}, DEADLINE_SECONDS)

    async def metrics(self):
        page = await asyncio.to_thread(self.get, "/metrics")
        assert page, page
        return page.text

    async def limits(self):
        """Returns how often each limit of WebRTC clients, and each refusal of the TURN server, has applied."""
        samples = re.findall(r'^tandem_(?:webrtc_limited|turn_refused)_total\{\w+="(.+)"\} (\d+)', await self.metrics(), re.MULTILINE)
        return Counter({label: int(count) for label, count in samples})

    async def allocations(self):
        """Returns the number of TURN allocations."""
        sample = re.search(r"^tandem_turn_allocations (\d+)", await self.metrics(), re.MULTILINE)
        return int(sample[1]) if sample else 0
