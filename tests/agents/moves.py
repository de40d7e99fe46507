"""Three nodes behind one address, and agents whose rooms change their node."""
import asyncio
import signal
import time

from livekit import rtc

from kit.api import join_token
from kit.cluster import Cluster
from kit.node import HTTP_PORT
from phone import until
from scenarios import RECORDING
from world import AGENT_NAME, World

TESTS = []


def test(function):
    TESTS.append(function)
    return function


class ClusterWorld(World):
    """The proxy sends agents and workers to any node that runs."""

    async def start_nodes(self):
        cluster = Cluster(settings={"sip.answer": "when-heard", "webhooks.urls": [self.webhooks.url]}, in_memory=True)
        # No phone needs the event loop yet.
        self.cleanup.enter_context(cluster)
        self.folder = cluster.folder
        self.nodes = cluster.nodes
        self.node = self.nodes[0]
        self.prefer(self.node)
        await self.heal()

    def prefer(self, first):
        """Lets the proxy try this node first."""
        self.preferred = first
        self.proxy.nodes = [(node.ip, HTTP_PORT) for node in sorted(self.nodes, key=lambda node: node is not first)]

    async def stop_node(self, node, how):
        self.node = self.other_than(node)
        await asyncio.to_thread(node.stop, how)

    async def heal(self):
        """Starts the nodes that have ended, and waits until each is ready, can write, and has a standby."""
        for node in self.nodes:
            if not node.is_running():
                await asyncio.to_thread(node.start)

        def is_protected():
            series = 'tandem_failover_protected{place="standby"}'
            return all(node.get("/readyz") and node.get("/writez") and node.metric(series) for node in self.nodes)

        await self.poll("all nodes are ready", lambda: asyncio.to_thread(is_protected))

    def other_than(self, *nodes):
        return next(node for node in self.nodes if node not in nodes)

    async def wait_for_hosts(self, count):
        """Returns the nodes that have rooms, once there are this many."""
        def room_hosts():
            hosts = [node for node in self.nodes if node.metric("tandem_rooms")]
            return len(hosts) == count and [hosts]

        [hosts] = await self.poll(f"{count} nodes have rooms", lambda: asyncio.to_thread(room_hosts))
        return hosts


async def call_with_agent(world, is_at_gateway):
    """Returns a call whose agent has greeted, and the node of its room. The agent's WebSocket passes the third node."""
    await world.heal()
    await world.wait_for_hosts(0)
    call = world.new_call()
    await world.twirp("RoomService/CreateRoom", {"name": call.room, "metadata": "agenda"})
    [host] = await world.wait_for_hosts(1)
    gateway = host if is_at_gateway else world.other_than(host)
    world.prefer(world.other_than(host, gateway))
    call.phone.gateway = gateway.sip_address
    await world.twirp("AgentDispatchService/CreateDispatch", {"room": call.room, "agent_name": AGENT_NAME, "metadata": "{}"})
    # The gateway has the new rule when it has acknowledged it.
    world.node = gateway
    await call.call_in()
    await call.phone.hear("greeting")
    await call.phone.hear_end("greeting")
    return call, host


async def ids(call):
    """Returns the ids of the call's room, its participants and its jobs."""
    [room] = (await call.world.twirp("RoomService/ListRooms", {"names": [call.room]}))["rooms"]
    assert room["metadata"] == "agenda", room
    participants = await call.world.twirp("RoomService/ListParticipants", {"room": call.room})
    dispatches = await call.world.twirp("AgentDispatchService/ListDispatch", {"room": call.room})
    return {
        "room": room["sid"],
        "participants": {one["identity"]: one["sid"] for one in participants["participants"] if one["kind"] != "EGRESS"},
        "jobs": {one["id"]: [job["id"] for job in one["state"]["jobs"]] for one in dispatches["agent_dispatches"]},
    }


async def follow_planned_move(world, is_at_gateway):
    call, host = await call_with_agent(world, is_at_gateway)
    before = await ids(call)
    await world.twirp("Egress/StartRoomCompositeEgress", {"room_name": call.room, **RECORDING})
    stopped_at = time.time()
    await world.stop_node(host, signal.SIGTERM)
    seconds = await call.assert_same_agent(stopped_at)
    assert await ids(call) == before
    recordings = await world.twirp("Egress/ListEgress", {"room_name": call.room, "active": True})
    assert len(recordings["items"]) == 1, recordings
    # With the name of the first file, this one could replace it in a bucket.
    continued = recordings["items"][0]
    assert continued["egress_id"] in continued["file"]["filename"], continued

    await world.heal()
    await world.twirp("RoomService/DeleteRoom", {"room": call.room})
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
    host.pause()
    try:
        seconds = await call.assert_same_agent(paused_at)
    finally:
        host.resume()
    await call.assert_same_agent(time.time())
    return f"back after {seconds:.1f} s"


@test
async def stop_and_crash_without_a_phone(world):
    await world.heal()
    await world.wait_for_hosts(0)
    call = world.new_call()
    client = rtc.Room()
    await client.connect(world.proxy_url, join_token("ann", call.room))
    try:
        await world.twirp("AgentDispatchService/CreateDispatch", {"room": call.room, "agent_name": AGENT_NAME, "metadata": "{}"})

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
    await world.stop_node(world.preferred, signal.SIGTERM)
    await call.assert_same_agent(stopped_at)
