"""A node, workers of one framework behind a proxy, and the calls of a test."""
import asyncio
import contextlib
import itertools
import json
import os
import random
import shutil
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

from phone import DEADLINE_SECONDS, Phone, until
from workers import AGENT_NAME, Proxy, read_events, worker_environment

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
TANDEM = os.path.abspath(os.environ.get("TANDEM", ROOT / "target/debug/tandem"))
NODE_MODULES = ROOT / "target/tools/agents-node/node_modules"
# A worker imports hundreds of modules and starts several processes.
START_SECONDS = 90


def free_port():
    """Returns a port below the range from which the kernel assigns ports, so that it stays free until it is used."""
    while True:
        port = random.randrange(21000, 32000)
        with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp, contextlib.suppress(OSError):
            tcp.bind(("127.0.0.1", port))
            udp.bind(("127.0.0.1", port))
            return port


def run_main(main):
    """Runs a coroutine that returns whether the tests have passed, and exits. SIGTERM cancels it, which stops its processes."""
    async def cancellable():
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
        return await main

    if not os.path.exists(TANDEM):
        sys.exit(f"{TANDEM} does not exist: build it, or set TANDEM")
    sys.exit(0 if asyncio.run(cancellable()) else 1)


class World:
    """A context manager for a node and its workers. `framework` is `python`, `node`, or `sdk` for a node without workers."""

    def __init__(self, framework, worker_count=1):
        self.framework = framework
        self.worker_count = 0 if framework == "sdk" else worker_count
        self.webhooks = []
        self.host = "127.0.0.1"
        self.http_port = free_port()
        self.sip_port = free_port()
        self.proxy = Proxy((self.host, self.http_port))
        self.numbers = itertools.count(15551000)
        self.phones = []
        self.clients = []
        self.cleanup = contextlib.AsyncExitStack()

    async def __aenter__(self):
        try:
            await self.start()
        except BaseException:
            await self.cleanup.aclose()
            raise
        return self

    async def __aexit__(self, *_):
        await self.cleanup.aclose()

    async def start(self):
        self.folder = Path(tempfile.mkdtemp(prefix=f"tandem-agents-{self.framework}-")).resolve()
        if os.environ.get("KEEP"):
            print(f"logs: {self.folder}")
        else:
            self.cleanup.callback(shutil.rmtree, self.folder, ignore_errors=True)
        self.events_file = self.folder / "events"
        self.events_file.touch()
        self.http = await self.cleanup.enter_async_context(aiohttp.ClientSession(timeout=aiohttp.ClientTimeout(DEADLINE_SECONDS)))

        await self.start_nodes(await self.receive_webhooks())
        server = await asyncio.start_server(self.proxy.serve, "127.0.0.1", 0)
        self.cleanup.callback(server.close)
        self.proxy_url = f"ws://127.0.0.1:{server.sockets[0].getsockname()[1]}"
        self.start_workers()
        await self.workers_registered()

    async def start_nodes(self, webhook_url):
        ports = ["--http-port", str(self.http_port), "--sip-port", str(self.sip_port), "--grpc-port", "0", "--webrtc-port", "0"]
        self.node = self.spawn("tandem", [TANDEM, "dev", "--data-dir", "data", "--webhook-url", webhook_url, *ports], os.environ)
        await self.poll("the node is ready", self.is_ready)

    async def receive_webhooks(self):
        """Starts a server that collects the node's events, and returns its URL."""
        async def collect(request):
            self.webhooks.append(await request.json())
            return web.Response()

        runner = web.ServerRunner(web.Server(collect))
        await runner.setup()
        self.cleanup.push_async_callback(runner.cleanup)
        port = free_port()
        await web.TCPSite(runner, "127.0.0.1", port).start()
        return f"http://127.0.0.1:{port}"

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
        """Starts a program in a process group of its own, which is killed with the world."""
        with open(self.folder / f"{log_name}.log", "a") as log:
            process = subprocess.Popen(command, cwd=self.folder, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                       start_new_session=True)

        def kill():
            with contextlib.suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()

        self.cleanup.callback(kill)
        return process

    async def command(self, *arguments):
        """Runs a command of `tandem` against the node."""
        environment = {"LIVEKIT_URL": f"http://{self.host}:{self.http_port}", "LIVEKIT_API_KEY": "devkey", "LIVEKIT_API_SECRET": "secret"}
        process = await asyncio.create_subprocess_exec(TANDEM, *arguments, env=environment, stdout=subprocess.DEVNULL)
        assert await process.wait() == 0, f"tandem {' '.join(arguments)} has failed"

    async def pause_node(self, seconds):
        self.node.send_signal(signal.SIGSTOP)
        await asyncio.sleep(seconds)
        self.node.send_signal(signal.SIGCONT)

    async def restart_node(self, how=signal.SIGKILL):
        """Ends the node with a signal, and returns when it runs again and has its workers back."""
        former_ids = await self.worker_ids()
        self.node.send_signal(how)
        await until("the node ends", lambda: self.node.poll() is not None, START_SECONDS)
        self.node = self.spawn("tandem", self.node.args, os.environ)
        await self.poll("the node is ready", self.is_ready)
        await self.workers_registered(former_ids)

    def log_tails(self):
        """Returns the last lines of the logs."""
        lines = [f"{log.stem}: {line[:300]}" for log in self.folder.glob("*.log") for line in log.read_text().splitlines()[-10:]]
        return "\n".join(lines)

    async def poll(self, expectation, attempt):
        """Awaits `attempt` until its result is true."""
        deadline = time.monotonic() + START_SECONDS
        while not await attempt():
            assert time.monotonic() < deadline, f"{expectation}: not within {START_SECONDS} s\n{self.log_tails()}"
            await asyncio.sleep(0.1)

    async def is_ready(self):
        with contextlib.suppress(aiohttp.ClientError):
            async with self.http.get(f"http://{self.host}:{self.http_port}/readyz") as response:
                return response.ok

    async def twirp(self, method, body, room=""):
        """Calls a method such as `livekit.SIP/CreateSIPDispatchRule`, as an administrator of `room`."""
        grants = api.VideoGrants(room=room, room_admin=True, room_create=True, room_list=True, room_record=True)
        token = api.AccessToken("devkey", "secret").with_grants(grants).with_sip_grants(api.SIPGrants(admin=True, call=True)).to_jwt()
        url = f"http://{self.host}:{self.http_port}/twirp/{method}"
        async with self.http.post(url, json=body, headers={"Authorization": f"Bearer {token}"}) as response:
            assert response.ok, f"{method}: {await response.text()}"
            return await response.json()

    async def worker_ids(self):
        agents = await self.twirp("tandem.admin.v1.Admin/ListAgents", {})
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

    async def phone(self, round_trip=0):
        loop = asyncio.get_running_loop()
        phone = Phone((self.host, self.sip_port), round_trip / 2)
        await loop.create_datagram_endpoint(lambda: phone, local_addr=("127.0.0.1", 0))
        self.phones.append(phone)
        return phone

    async def trunk_to(self, phone, **settings):
        """Creates an outbound trunk that reaches this phone, and returns its id."""
        trunk = {"address": phone.address, "numbers": ["+15550200"], **settings}
        return (await self.twirp("livekit.SIP/CreateSIPOutboundTrunk", {"trunk": trunk}))["sip_trunk_id"]

    async def new_call(self, round_trip=0):
        """Returns a phone and a room for one call, which has not begun."""
        return Call(self, f"+{next(self.numbers)}", await self.phone(round_trip))

    async def end_calls(self):
        """Deletes all rooms, which ends their calls and jobs."""
        while self.clients:
            await self.clients.pop().leave()
        for room in (await self.twirp("livekit.RoomService/ListRooms", {}))["rooms"]:
            # The room may have closed meanwhile.
            with contextlib.suppress(AssertionError):
                await self.twirp("livekit.RoomService/DeleteRoom", {"room": room["name"]})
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
        trunk = await self.world.twirp("livekit.SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [self.number]}})
        agent = {"agent_name": AGENT_NAME, "metadata": json.dumps(plan or {})}
        await self.world.twirp("livekit.SIP/CreateSIPDispatchRule", {"dispatch_rule": {
            "trunk_ids": [trunk["sip_trunk_id"]],
            "rule": {"dispatch_rule_direct": {"room_name": self.room}},
            "room_config": {"agents": [agent], "egress": egress},
        }})
        await self.phone.call(self.number, ack_delay)

    async def call_out(self, plan=None, ringing_seconds=0, has_early_media=False):
        """An agent is dispatched, and dials the phone. Returns when the call is answered."""
        plan = {"dial": await self.world.trunk_to(self.phone), **(plan or {})}
        dispatch = {"room": self.room, "agent_name": AGENT_NAME, "metadata": json.dumps(plan)}
        await self.world.twirp("livekit.AgentDispatchService/CreateDispatch", dispatch, self.room)
        await self.phone.ring(has_early_media)
        await asyncio.sleep(ringing_seconds)
        await self.phone.answer()

    def events(self, name):
        """Returns the values of the events of this name that the room's agents have reported."""
        return [event["value"] for event in read_events(self.world.events_file, name) if event["room"] == self.room]

    def webhooks(self, prefix):
        """Returns the events of this room whose names begin with `prefix`."""
        return [event for event in self.world.webhooks if event["event"].startswith(prefix) and event.get("room", {}).get("name") == self.room]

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
