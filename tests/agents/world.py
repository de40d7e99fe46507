"""A node, workers of one framework behind a proxy, and the calls of a test."""
import asyncio
import contextlib
import itertools
import json
import os
import shutil
import signal
import sys
import time
from pathlib import Path

from kit import TOOLS
from kit.node import HTTP_PORT, DevNode
from kit.resources import free_port, log_tails, program, work_folder
from kit.wait import async_until
from kit.webhooks import Webhooks
from phone import WordPhone, until
from workers import AGENT_NAME, Proxy, read_events, worker_environment

HERE = Path(__file__).resolve().parent
NODE_MODULES = TOOLS / "agents-node/node_modules"
# A worker imports hundreds of modules and starts several processes.
START_SECONDS = 90


class World:
    """A context manager for a node and its workers. `framework` is `python`, `node`, or `sdk` for a node without workers.

    Requests and calls go to `node`. Its methods block, so they run in threads, and the phones keep their time.
    """

    phone_class = WordPhone

    def __init__(self, framework, worker_count=1):
        self.framework = framework
        self.worker_count = 0 if framework == "sdk" else worker_count
        self.proxy = Proxy()
        self.numbers = itertools.count(15551000)
        self.phones = []
        self.clients = []
        self.cleanup = contextlib.AsyncExitStack()

    async def __aenter__(self):
        async with self.cleanup:
            await self.start()
            self.cleanup = self.cleanup.pop_all()
        return self

    async def __aexit__(self, *error):
        await self.cleanup.__aexit__(*error)

    async def start(self):
        self.webhooks = self.cleanup.enter_context(Webhooks())
        await self.start_nodes()
        self.events_file = self.folder / "events"
        self.events_file.touch()
        server = await asyncio.start_server(self.proxy.serve, "127.0.0.1", 0)
        self.cleanup.callback(server.close)
        self.proxy_url = f"ws://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        self.start_workers()
        await self.workers_registered()

    async def start_nodes(self):
        """Sets `folder` and `node`."""
        self.folder = self.cleanup.enter_context(work_folder())
        self.node = DevNode(self.folder, "--webhook-url", self.webhooks.url)
        self.proxy.nodes = [(self.node.ip, HTTP_PORT)]
        self.cleanup.callback(self.node.kill)
        await self.start_node()

    async def start_node(self):
        self.node.launch()
        await asyncio.to_thread(self.node.await_start)
        await asyncio.to_thread(self.node.await_ready)

    def start_workers(self):
        if self.framework == "python":
            command = [sys.executable, "-B", HERE / "agent.py", "start"]
        elif self.framework == "node":
            # Node looks for the packages of a module only in the folders above it.
            for name in ("agent.mjs", "models.mjs", "words.json"):
                shutil.copy(HERE / name, self.folder)
            (self.folder / "node_modules").symlink_to(NODE_MODULES)
            command = ["node", "agent.mjs", "start"]
        for _ in range(self.worker_count):
            self.spawn("workers", command, worker_environment(self.proxy_url, self.events_file) | {"HEALTH_PORT": str(free_port())})

    def spawn(self, log_name, command, environment):
        """Starts a program that is killed with the world."""
        self.cleanup.enter_context(program(command, self.folder / f"{log_name}.log", environment))

    async def run(self, test):
        """Runs a test, and then ends its calls, because other tests share the world."""
        try:
            result = await test(self)
            await self.expect_no_silent_agent()
            return result
        except Exception as error:
            error.add_note(log_tails(self.folder))
            raise
        finally:
            await self.end_calls()

    async def expect_no_silent_agent(self):
        """No scene has an agent that hangs, so this notice would be a false alarm."""
        calls = (await self.twirp("Admin/ListCalls", {}))["calls"]
        noticed = [call["call_id"] for call in calls if "agent-silent" in str(call["notices"])]
        assert not noticed, f"healthy agents count as silent in {noticed}"

    async def command(self, *arguments):
        """Runs a command of `tandem` against the node."""
        await asyncio.to_thread(self.node.run, *arguments)

    async def twirp(self, method, body):
        return await asyncio.to_thread(self.node.api, method, body)

    async def pause_node(self, seconds):
        self.node.pause()
        await asyncio.sleep(seconds)
        self.node.resume()

    async def restart_node(self, how=signal.SIGKILL):
        """Ends the node with a signal, and returns when it runs again and has its workers back."""
        former_ids = await self.worker_ids()
        await asyncio.to_thread(self.node.stop, how)
        await self.start_node()
        await self.workers_registered(former_ids)

    async def poll(self, expectation, attempt):
        return await async_until(expectation, attempt, START_SECONDS)

    async def worker_ids(self):
        agents = await self.twirp("Admin/ListAgents", {})
        return {worker["id"] for worker in agents["workers"]}

    async def workers_registered(self, former_ids=frozenset()):
        async def have_registered():
            return len(await self.worker_ids() - former_ids) == self.worker_count

        await self.poll("the workers register", have_registered)

    async def cut_workers(self, seconds):
        """Cuts the sockets of all workers, and returns when they have registered again."""
        former_ids = await self.worker_ids()
        self.proxy.cut(seconds)
        await self.workers_registered(former_ids)

    def phone(self, round_trip=0):
        self.phones.append(self.phone_class(self.node.sip_address, round_trip / 2))
        return self.phones[-1]

    async def trunk_to(self, phone, **settings):
        """Creates an outbound trunk that reaches this phone, and returns its id."""
        trunk = {"address": phone.address, "numbers": ["+15550200"], **settings}
        return (await self.twirp("SIP/CreateSIPOutboundTrunk", {"trunk": trunk}))["sip_trunk_id"]

    def new_call(self, round_trip=0):
        """Returns a phone and a room for one call, which has not begun."""
        return Call(self, f"+{next(self.numbers)}", self.phone(round_trip))

    async def end_calls(self):
        """Deletes all rooms, which ends their calls and jobs."""
        while self.clients:
            await self.clients.pop().leave()
        for room in (await self.twirp("RoomService/ListRooms", {}))["rooms"]:
            # The room may have closed meanwhile.
            with contextlib.suppress(AssertionError):
                await self.twirp("RoomService/DeleteRoom", {"room": room["name"]})
        with contextlib.suppress(AssertionError):
            await until("the calls end", lambda: not any(phone.is_connected for phone in self.phones), seconds=5)
        while self.phones:
            self.phones.pop().close()


class Call:
    """A call between a phone and an agent. A `plan` is the metadata of the job, which agent.py describes."""

    def __init__(self, world, number, phone):
        self.world = world
        self.number = number
        self.room = f"room{number[1:]}"
        self.phone = phone

    async def call_in(self, plan=None, ack_delay=0, egress=None):
        """The phone calls a number whose rule names the agent. Returns when the call is answered."""
        trunk = await self.world.twirp("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [self.number]}})
        agent = {"agent_name": AGENT_NAME, "metadata": json.dumps(plan or {})}
        await self.world.twirp("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
            "trunk_ids": [trunk["sip_trunk_id"]],
            "rule": {"dispatch_rule_direct": {"room_name": self.room}},
            "room_config": {"agents": [agent], "egress": egress},
        }})
        await self.phone.dial(self.number, ack_delay)

    async def call_out(self, plan=None, ringing_seconds=0, has_early_media=False):
        """An agent is dispatched, and dials the phone. Returns when the call is answered."""
        plan = {"dial": await self.world.trunk_to(self.phone), **(plan or {})}
        dispatch = {"room": self.room, "agent_name": AGENT_NAME, "metadata": json.dumps(plan)}
        await self.world.twirp("AgentDispatchService/CreateDispatch", dispatch)
        await self.phone.ring(has_early_media)
        await asyncio.sleep(ringing_seconds)
        await self.phone.answer()

    def events(self, name):
        """Returns the values of the events of this name that the room's agents have reported."""
        return [event["value"] for event in read_events(self.world.events_file, name) if event["room"] == self.room]

    def webhooks(self, prefix):
        """Returns the events of this room whose names begin with `prefix`."""
        return [event for event in list(self.world.webhooks.events)
                if event["event"].startswith(prefix) and event.get("room", {}).get("name") == self.room]

    async def assert_same_agent(self, since):
        """Checks that the first agent has joined again, and talks. Returns the seconds from `since` until it was back."""
        await until("the agent joins again", lambda: [at for at in self.events("rejoined") if at > since])
        await self.converse()
        assert len(self.events("started")) == 1, "a second agent was started"
        return self.events("rejoined")[-1] - since

    def kill_agent(self):
        os.kill(self.events("started")[-1], signal.SIGKILL)

    async def converse(self):
        """Checks that the agent hears the phone, and the phone the agent."""
        begun = time.monotonic()
        self.phone.say("hello")
        await self.phone.hear("hello", since=begun)
