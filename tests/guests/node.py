"""A node with TURN on the loopback, its tokens, its metrics and its webhooks."""
import asyncio
import contextlib
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter, defaultdict
from dataclasses import dataclass
from pathlib import Path

import aiohttp
import jwt
from aiohttp import web

ROOT = Path(__file__).resolve().parents[2]
TANDEM = os.path.abspath(os.environ.get("TANDEM", ROOT / "target/debug/tandem"))
HOST = "127.0.0.1"
API_KEY = "guests"
API_SECRET = "a secret for the tests of hostile guests"
TOKEN_SECONDS = 3600
# Only a failing test waits this long.
DEADLINE_SECONDS = 20
POLL_SECONDS = 0.02
# A webhook repeats the metadata of its participant.
MAX_WEBHOOK_BYTES = 8 << 20

CONFIGURATION = """
storage.dir = "data"
http.listen = "{host}:{ports.http}"
grpc.listen = "{host}:0"
sip.listeners = [{{ transport = "udp", address = "{host}:0" }}]
webrtc.listen = "{host}:{ports.webrtc}"
webrtc.tcp_port = {ports.webrtc}
webrtc.turn.listen = "{host}:{ports.turn}"
webhooks.urls = ["http://{host}:{ports.webhooks}"]
api.keys.{key} = "{secret}"
"""


@dataclass(frozen=True)
class Ports:
    http: int
    webrtc: int
    turn: int
    webhooks: int


def free_ports():
    """Yields different ports below the range from which the kernel assigns ports, so that they stay free until they are used."""
    candidates = list(range(21000, 32000))
    random.shuffle(candidates)
    for port in candidates:
        try:
            with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
                tcp.bind((HOST, port))
                udp.bind((HOST, port))
        except OSError:
            continue
        yield port


# Nodes start at the same time, and would otherwise find the same port free.
PORTS = free_ports()


def token(identity, **grants):
    claims = {"iss": API_KEY, "sub": identity, "exp": int(time.time()) + TOKEN_SECONDS, "video": grants}
    return jwt.encode(claims, API_SECRET)


async def until(expectation, condition):
    """Waits until `condition` returns a true value. The condition may be a coroutine function."""
    deadline = time.monotonic() + DEADLINE_SECONDS
    while True:
        result = condition()
        if asyncio.iscoroutine(result):
            result = await result
        if result:
            return
        assert time.monotonic() < deadline, f"{expectation}: not within {DEADLINE_SECONDS} s"
        await asyncio.sleep(POLL_SECONDS)


def run_main(main):
    """Runs a coroutine that returns whether the tests have passed, and exits. SIGTERM cancels it, which stops the node."""
    async def cancellable():
        asyncio.get_running_loop().add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
        return await main()

    if not os.path.exists(TANDEM):
        sys.exit(f"{TANDEM} does not exist: build it, or set TANDEM")
    sys.exit(0 if asyncio.run(cancellable()) else 1)


@contextlib.asynccontextmanager
async def running_node(cores=None):
    """Starts a node, which runs only on `cores` if they are given, and kills it at the end."""
    async with contextlib.AsyncExitStack() as cleanup:
        node = Node(cleanup)
        await node.receive_webhooks()
        node.spawn(cores or os.sched_getaffinity(0))
        await until("the node is ready", node.is_ready)
        yield node


class Node:
    """The process of `tandem serve`, as its operator and its application see it."""

    def __init__(self, cleanup):
        self.cleanup = cleanup
        self.ports = Ports(http=next(PORTS), webrtc=next(PORTS), turn=next(PORTS), webhooks=next(PORTS))
        self.folder = Path(cleanup.enter_context(tempfile.TemporaryDirectory(prefix="tandem-guests-")))
        self.http = aiohttp.ClientSession(f"http://{HOST}:{self.ports.http}", timeout=aiohttp.ClientTimeout(DEADLINE_SECONDS))
        cleanup.push_async_callback(self.http.close)
        self.events_by_room = defaultdict(Counter)
        self.process = None

    async def receive_webhooks(self):
        async def count(request):
            event = await request.json()
            room = event.get("room", {}).get("name")
            self.events_by_room[room][event["event"]] += 1
            return web.Response()

        application = web.Application(client_max_size=MAX_WEBHOOK_BYTES)
        application.router.add_post("/", count)
        runner = web.AppRunner(application)
        await runner.setup()
        self.cleanup.push_async_callback(runner.cleanup)
        await web.TCPSite(runner, HOST, self.ports.webhooks).start()

    def spawn(self, cores):
        configuration = CONFIGURATION.format(host=HOST, ports=self.ports, key=API_KEY, secret=API_SECRET)
        (self.folder / "tandem.toml").write_text(configuration)
        with open(self.folder / "tandem.log", "w") as log:
            self.process = subprocess.Popen([TANDEM, "serve", "--config", "tandem.toml"], cwd=self.folder, stdin=subprocess.DEVNULL,
                                            stdout=log, stderr=log, preexec_fn=lambda: os.sched_setaffinity(0, cores))
        self.cleanup.callback(self.process.wait)
        self.cleanup.callback(self.process.kill)

    async def is_ready(self):
        assert self.process.poll() is None, f"the node has exited\n{self.log_tail()}"
        with contextlib.suppress(aiohttp.ClientError):
            async with self.http.get("/readyz") as response:
                return response.ok

    def log_tail(self):
        lines = (self.folder / "tandem.log").read_text().splitlines()
        return "\n".join(line[:300] for line in lines[-10:])

    def megabytes(self, field):
        """Returns a figure of the node's memory: `VmRSS` is the current one, and `VmHWM` the highest."""
        status = Path(f"/proc/{self.process.pid}/status").read_text()
        kibibytes = int(re.search(rf"{field}:\s*(\d+)", status)[1])
        return kibibytes * 1024 / 1e6

    async def room_service(self, method, room, **fields):
        """Calls a method of LiveKit's RoomService, such as `DeleteRoom`."""
        bearer = token("application", room=room, roomAdmin=True, roomCreate=True)
        headers = {"Authorization": f"Bearer {bearer}"}
        async with self.http.post(f"/twirp/livekit.RoomService/{method}", json={"room": room, **fields}, headers=headers) as response:
            assert response.ok, f"{method}: {await response.text()}"
            return await response.json()

    async def metrics(self):
        async with self.http.get("/metrics") as response:
            return await response.text()

    async def limits(self):
        """Returns how often each limit of WebRTC clients, and each refusal of the TURN server, has applied."""
        metrics = await self.metrics()
        samples = re.findall(r'^tandem_(?:webrtc_limited|turn_refused)_total\{\w+="(.+)"\} (\d+)', metrics, re.MULTILINE)
        return Counter({label: int(count) for label, count in samples})

    async def allocations(self):
        """Returns the number of TURN allocations."""
        sample = re.search(r"^tandem_turn_allocations (\d+)", await self.metrics(), re.MULTILINE)
        return int(sample[1]) if sample else 0
