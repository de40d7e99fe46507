"""Workers of livekit-agents in a world of tests/regions. Their agents play back what they hear."""
import asyncio
import contextlib
import json
import socket
import threading

from agents.workers import AGENT_NAME, Proxy, worker_environment
from kit import ROOT, TOOLS
from kit.api import DEV_KEY, new_trunk
from kit.node import HTTP_PORT
from kit.resources import program
from kit.wait import until

# A worker imports hundreds of modules and starts several processes.
WORKER_START_SECONDS = 180
PYTHON = TOOLS / "agents/bin/python"


@contextlib.contextmanager
def regional_address(world, region):
    """Yields a URL at the phones' host of a region, which leads to any of the region's gateways that runs."""
    host = world.phone_hosts[region]
    proxy = Proxy(*((node.ip, HTTP_PORT) for node in world.nodes if node.region == region and "gateway" in node.roles))
    listener = host.socket(socket.SOCK_STREAM)
    listener.listen()
    is_over = threading.Event()

    async def serve():
        with contextlib.closing(await asyncio.start_server(proxy.serve, sock=listener)):
            await asyncio.to_thread(is_over.wait)

    def run():
        with host.inside():
            asyncio.run(serve())

    thread = threading.Thread(target=run)
    thread.start()
    try:
        yield "ws://%s:%d" % listener.getsockname()
    finally:
        is_over.set()
        thread.join()


@contextlib.contextmanager
def worker(world, region, events_file, key=DEV_KEY):
    """Runs a worker that connects to any gateway of its region."""
    with regional_address(world, region) as url, worker_at(url, world, region, events_file, key):
        yield


@contextlib.contextmanager
def worker_at(url, world, region, events_file, key=DEV_KEY):
    """Runs a worker at the phones' host of a region. Its agents share its process group, and end with it."""
    assert PYTHON.exists(), f"{PYTHON} does not exist: run tests/setup"
    # Real agents have machines of their own. Here each takes a sixth of a core, and must not starve the nodes.
    command = ["nice", "-n", "15", PYTHON, "-B", ROOT / "tests/agents/agent.py", "start"]
    with contextlib.ExitStack() as stack:
        environment = worker_environment(url, events_file) | key.variables(url)
        with world.phone_hosts[region].inside():
            stack.enter_context(program(command, world.folder / f"worker-{region}.log", environment))
        yield


def route_to_agents(node, worker_count):
    """Returns a number whose callers each get a room with an agent, once all workers have registered."""
    trunk = node.insist("SIP/CreateSIPInboundTrunk", new_trunk)
    node.apply([{"dispatch_rule": {
        "name": "agents",
        "trunk_ids": [trunk["sip_trunk_id"]],
        "rule": {"dispatch_rule_individual": {"room_prefix": "agent-"}},
        "room_config": {"agents": [{"agent_name": AGENT_NAME, "metadata": json.dumps({"echo": True})}]},
    }}])
    node.world.await_same_revision()

    def have_registered():
        return len(node.ask("Admin/ListAgents", {}).json().get("workers", [])) == worker_count

    until("the workers register", have_registered, WORKER_START_SECONDS)
    return trunk["name"]
