"""Three nodes behind one address, and agents whose rooms change their node."""
import contextlib
import os
import random
import re
import signal
import time

import aiohttp
from livekit import api, rtc

from phone import until
from scenarios import RECORDING
from world import AGENT_NAME, START_SECONDS, TANDEM, World

CONFIG = """
node.id = {id}
cluster = {{name = "agents", listen = "{host}:7883"}}
http.listen = "{host}:7880"
grpc.listen = "{host}:7882"
webrtc.listen = "{host}:7885"
sip.listeners = [{{transport = "udp", address = "{host}:5060"}}]
storage.dir = "data-{id}"
secrets.key_file = "vault.key"
api.keys.devkey = "secret"
webhooks.urls = ["{webhook_url}"]
"""

TESTS = []


def test(function):
    TESTS.append(function)
    return function


class ClusterWorld(World):
    """Requests and calls go to the node `host`, and the proxy sends agents and workers to any node that runs."""

    def __init__(self, framework):
        super().__init__(framework)
        network = f"127.{random.randrange(20, 200)}.{random.randrange(256)}"
        self.hosts = [f"{network}.{number}" for number in (1, 2, 3)]
        self.http_port = 7880
        self.sip_port = 5060
        self.processes = {}
        self.prefer(self.hosts[0])

    def prefer(self, first):
        """Lets the proxy try this node first."""
        self.proxy.nodes = [(host, self.http_port) for host in sorted(self.hosts, key=lambda host: host != first)]

    async def start_nodes(self, webhook_url):
        key = self.folder / "vault.key"
        key.touch(0o600)
        key.write_text(os.urandom(32).hex())
        for number, host in enumerate(self.hosts, 1):
            (self.folder / f"{host}.toml").write_text(CONFIG.format(id=number, host=host, webhook_url=webhook_url))
            await self.start_node(host)
        self.host = self.hosts[0]
        await self.command("cluster", "init")
        for host in self.hosts[1:]:
            await self.command("cluster", "join", f"http://{host}:{self.http_port}")
        await self.heal()

    async def start_node(self, host):
        self.processes[host] = self.spawn(host, [TANDEM, "serve", "--config", f"{host}.toml"], os.environ)
        await self.poll("the node listens", lambda: self.page(host, "healthz"))

    async def stop_node(self, host, how):
        self.host = self.other_than(host)
        self.processes[host].send_signal(how)
        await until("the node ends", lambda: self.processes[host].poll() is not None, START_SECONDS)

    async def heal(self):
        """Starts the nodes that have ended, and waits until each is ready and has a standby."""
        for host in self.hosts:
            if self.processes[host].poll() is not None:
                await self.start_node(host)

        async def is_protected():
            return all([await self.page(host, "readyz") and await self.metric(host, 'tandem_failover_protected{place="standby"}') for host in self.hosts])

        await self.poll("all nodes are ready", is_protected)

    def other_than(self, *hosts):
        return next(host for host in self.hosts if host not in hosts)

    async def page(self, host, path):
        with contextlib.suppress(aiohttp.ClientError):
            async with self.http.get(f"http://{host}:{self.http_port}/{path}") as response:
                return response.ok and (await response.text() or " ")

    async def metric(self, host, name):
        found = re.search(rf"(?m)^{re.escape(name)} (\S+)", await self.page(host, "metrics") or "")
        return float(found[1]) if found else 0

    async def room_hosts(self):
        return [host for host in self.hosts if await self.metric(host, "tandem_rooms")]

    async def wait_for_hosts(self, count):
        async def has_count():
            return len(await self.room_hosts()) == count

        await self.poll(f"{count} nodes have rooms", has_count)
        return await self.room_hosts()


async def call_with_agent(world, is_at_gateway):
    """Returns a call whose agent has greeted, and the node of its room. The agent's WebSocket passes the third node."""
    await world.heal()
    await world.wait_for_hosts(0)
    call = await world.new_call()
    await world.twirp("livekit.RoomService/CreateRoom", {"name": call.room, "metadata": "agenda"})
    [host] = await world.wait_for_hosts(1)
    gateway = host if is_at_gateway else world.other_than(host)
    world.prefer(world.other_than(host, gateway))
    call.phone.gateway = (gateway, world.sip_port)
    await world.twirp("livekit.AgentDispatchService/CreateDispatch", {"room": call.room, "agent_name": AGENT_NAME, "metadata": "{}"}, call.room)
    # The gateway has the new rule when it has acknowledged it.
    world.host = gateway
    await call.call_in()
    await call.phone.hear("greeting")
    await call.phone.hear_end("greeting")
    return call, host


async def ids(call):
    """Returns the ids of the call's room, its participants and its jobs."""
    [room] = (await call.world.twirp("livekit.RoomService/ListRooms", {"names": [call.room]}))["rooms"]
    assert room["metadata"] == "agenda", room
    participants = await call.world.twirp("livekit.RoomService/ListParticipants", {"room": call.room}, call.room)
    dispatches = await call.world.twirp("livekit.AgentDispatchService/ListDispatch", {"room": call.room}, call.room)
    return {
        "room": room["sid"],
        "participants": {one["identity"]: one["sid"] for one in participants["participants"] if one["kind"] != "EGRESS"},
        "jobs": {one["id"]: [job["id"] for job in one["state"]["jobs"]] for one in dispatches["agent_dispatches"]},
    }


async def follow_planned_move(world, is_at_gateway):
    call, host = await call_with_agent(world, is_at_gateway)
    before = await ids(call)
    await world.twirp("livekit.Egress/StartRoomCompositeEgress", {"room_name": call.room, **RECORDING})
    stopped_at = time.time()
    await world.stop_node(host, signal.SIGTERM)
    seconds = await call.assert_same_agent(stopped_at)
    assert await ids(call) == before
    recordings = await world.twirp("livekit.Egress/ListEgress", {"room_name": call.room, "active": True})
    assert len(recordings["items"]) == 1, recordings

    await world.heal()
    await world.twirp("livekit.RoomService/DeleteRoom", {"room": call.room})
    await until("the room and its job end", lambda: call.webhooks("room_finished") and call.webhooks("agent_job_ended"))
    assert [event["event"] for event in call.webhooks("room_")] == ["room_started", "room_finished"]
    assert [event["event"] for event in call.webhooks("agent_job_")] == ["agent_job_pending", "agent_job_started", "agent_job_ended"]
    for sid in before["participants"].values():
        events = [event["event"] for event in call.webhooks("participant_") if event["participant"]["sid"] == sid]
        assert events == ["participant_joined", "participant_left"], events
    return f"back after {seconds:.1f} s"


async def follow_crash(world, is_at_gateway):
    call, host = await call_with_agent(world, is_at_gateway)
    before = await ids(call)
    killed_at = time.time()
    await world.stop_node(host, signal.SIGKILL)
    seconds = await call.assert_same_agent(killed_at)
    assert (await ids(call))["jobs"] == before["jobs"]
    return f"back after {seconds:.1f} s"


@test
async def stop_of_room_node(world):
    return await follow_planned_move(world, is_at_gateway=False)


@test
async def stop_of_room_and_gateway(world):
    return await follow_planned_move(world, is_at_gateway=True)


@test
async def signalling_tells_of_a_move_first(world):
    """The WebSocket takes a longer way than the media. The agent's connection must stay until it knows of the move."""
    call, host = await call_with_agent(world, is_at_gateway=False)
    log = world.folder / "workers.log"
    earlier_log = len(log.read_text())
    stopped_at = time.time()
    world.proxy.delay_seconds = 0.2
    try:
        await world.stop_node(host, signal.SIGTERM)
        await call.assert_same_agent(stopped_at)
    finally:
        world.proxy.delay_seconds = 0
    lines = "\n".join(line for line in log.read_text()[earlier_log:].splitlines() if call.room in line)
    before, leave, _ = lines.partition("server request to leave")
    assert leave and "closed unexpectedly" not in before, "the data channels have closed first"


@test
async def crash_of_room_node(world):
    return await follow_crash(world, is_at_gateway=False)


@test
async def crash_of_room_and_gateway(world):
    return await follow_crash(world, is_at_gateway=True)


@test
async def silence_of_room_node(world):
    """The node keeps its sockets open, as after a loss of power. When it returns, its room is the older one."""
    call, host = await call_with_agent(world, is_at_gateway=False)
    paused_at = time.time()
    world.processes[host].send_signal(signal.SIGSTOP)
    try:
        seconds = await call.assert_same_agent(paused_at)
    finally:
        world.processes[host].send_signal(signal.SIGCONT)
    await call.assert_same_agent(time.time())
    return f"back after {seconds:.1f} s"


@test
async def stop_and_crash_without_a_phone(world):
    await world.heal()
    await world.wait_for_hosts(0)
    call = await world.new_call()
    grants = api.VideoGrants(room=call.room, room_join=True)
    client = rtc.Room()
    await client.connect(world.proxy_url, api.AccessToken("devkey", "secret").with_identity("ann").with_grants(grants).to_jwt())
    try:
        await world.twirp("livekit.AgentDispatchService/CreateDispatch", {"room": call.room, "agent_name": AGENT_NAME, "metadata": "{}"}, call.room)

        def agent_tracks():
            return {sid for agent in client.remote_participants.values() for sid, track in agent.track_publications.items() if track.subscribed}

        for how in (signal.SIGTERM, signal.SIGKILL):
            former_tracks = await until("the client hears the agent", agent_tracks)
            [host] = await world.wait_for_hosts(1)
            await world.stop_node(host, how)
            await until("the client hears the agent again", lambda: agent_tracks() - former_tracks)
            await world.heal()
        assert len(call.events("started")) == 1, "a second agent was started"
    finally:
        await client.disconnect()


@test
async def stop_of_the_node_that_the_websocket_passes(world):
    call, _ = await call_with_agent(world, is_at_gateway=False)
    stopped_at = time.time()
    await world.stop_node(world.proxy.nodes[0][0], signal.SIGTERM)
    await call.assert_same_agent(stopped_at)
