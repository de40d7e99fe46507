"""The surroundings of a worker: its environment, its events and its proxy. Needs only the standard library."""
import asyncio
import contextlib
import json
import os
import time

AGENT_NAME = "receptionist"


def worker_environment(url, events_file):
    # The environment is not inherited, because it may name an HTTP proxy or an account of LiveKit.
    return {
        "PATH": os.environ["PATH"],
        "LIVEKIT_URL": url,
        "LIVEKIT_API_KEY": "devkey",
        "LIVEKIT_API_SECRET": "secret",
        "LIVEKIT_AGENTS_PRELOAD_LOCAL_INFERENCE": "0",
        "EVENTS": events_file,
    }


def read_events(events_file, name):
    """Returns the events of this name that agents have reported."""
    # The text after the last newline is a line that is still being written.
    events = map(json.loads, events_file.read_text().split("\n")[:-1])
    return [event for event in events if event["event"] == name]


class Proxy:
    """A TCP proxy in front of the nodes. It can cut the sockets of workers, and leaves those of their agents alone."""

    def __init__(self, *nodes):
        """`nodes` are addresses. A connection goes to the first one that accepts it."""
        self.nodes = list(nodes)
        self.worker_sockets = set()
        self.refuses_until = 0
        self.delay_seconds = 0

    async def serve(self, client_reader, client):
        with contextlib.closing(client), contextlib.suppress(OSError, asyncio.IncompleteReadError, asyncio.CancelledError):
            request_line = await client_reader.readuntil(b"\n")
            is_worker = request_line.startswith(b"GET /agent")
            if is_worker and time.monotonic() < self.refuses_until:
                return
            node_reader, node = await self.connect()
            if is_worker:
                self.worker_sockets |= {client, node}
            node.write(request_line)
            await asyncio.gather(self.copy(client_reader, node), self.copy(node_reader, client))

    async def connect(self):
        for address in self.nodes:
            with contextlib.suppress(OSError):
                return await asyncio.open_connection(*address)
        raise ConnectionRefusedError

    async def copy(self, reader, writer):
        with contextlib.closing(writer), contextlib.suppress(OSError):
            while octets := await reader.read(65536):
                await asyncio.sleep(self.delay_seconds)
                writer.write(octets)

    def cut(self, seconds):
        """Closes the sockets of the workers, and refuses new ones for some time."""
        self.refuses_until = time.monotonic() + seconds
        while self.worker_sockets:
            self.worker_sockets.pop().transport.abort()
