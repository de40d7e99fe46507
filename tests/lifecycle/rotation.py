"""An API key, the vault key and the authority are replaced under calls, agents and writes, on three continents."""
import contextlib
import itertools
import re
import shutil
import subprocess
import time

from agents.workers import read_events
from callers import Callers
from echo_agents import WORKER_START_SECONDS, route_to_agents, worker
from kit.api import new_trunk
from kit.wait import DEADLINE_SECONDS, until
from load import Load
from managed import ManagedWorld
from world import SHIPPED

SETTINGS = {"sip.answer": "at-once"}
MAX_GAP_SECONDS = 0.5
GRPC_OK = "0"
GRPC_PERMISSION_DENIED = "7"


@contextlib.contextmanager
def timed(what):
    begun = time.monotonic()
    yield
    print(f"{what}: {time.monotonic() - begun:.1f} s")


class Application:
    """An API key, a worker of livekit-agents that uses it, and a call with one of its agents. `stack` ends them."""

    def __init__(self, world, gateway):
        self.world = world
        self.gateway = gateway
        self.key = world.new_key("editor")
        self.events_file = world.folder / f"events-{self.key.name}"
        self.events_file.touch()
        self.stack = contextlib.ExitStack()
        self.stack.enter_context(worker(world, gateway.region, self.events_file, self.key))
        self.callers = self.stack.enter_context(Callers(world, gateway.region))

    def call_agent(self, number):
        call = self.callers.dial_and_listen(self.gateway, number, "+4930333")
        until("the caller hears its agent", lambda: self.callers.first_heard[call], WORKER_START_SECONDS)

    def assert_same_agent(self):
        assert len(read_events(self.events_file, "started")) == 1, "the agent was replaced"
        assert not read_events(self.events_file, "rejoined"), "the agent has lost its connection"


def worker_count(node):
    return len(node.ask("Admin/ListAgents", {}).json().get("workers", []))


def dial_across(world, callers, pairs):
    """Makes calls that meet in pairs, at gateways of different regions, so that their audio passes between the nodes."""
    numbers = [new_trunk()["trunk"]["name"] for _ in range(pairs)]
    first = world.voters[0]
    trunk = first.insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": {"numbers": numbers}})
    first.apply([{"dispatch_rule": {"name": "pairs", "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_callee": {}}}}])
    world.await_same_revision()
    for number, gateways in zip(numbers, itertools.cycle(itertools.combinations(world.voters, 2))):
        for gateway, caller in zip(gateways, ["+4930111", "+4930222"]):
            callers[gateway.region].dial_and_listen(gateway, number, caller)


def await_audio(carriers):
    """Waits until every caller hears something new."""
    now = time.monotonic()
    for callers in carriers:
        until("all callers hear", lambda: all(callers.last_heard.get(call, 0) > now for call in callers.calls.values()))


def rotate_vault(world, load):
    node = world.voters[1]
    old_key = node.run("vault", "export", "--data-dir", node.storage)
    with timed("vault rotate"):
        node.run("vault", "rotate")
    load.go_on()
    new_key = node.run("vault", "export", "--data-dir", node.storage)
    node.run("backup", "after.backup")
    # The backup has passwords from before and after the rotation. A node starts only if its key opens one of them.
    assert restored_trunks(world, new_key), "the new key does not open the backup"
    assert restored_trunks(world, old_key) is None, "the old key opens the backup"


def restored_trunks(world, vault_key):
    """Restores after.backup at the spare host. Returns its trunks, or None if the node refuses the key."""
    spare = world[18]
    shutil.rmtree(spare.storage, ignore_errors=True)
    key_file = world.folder / "restore.key"
    key_file.touch(0o600)
    key_file.write_text(vault_key)
    spare.config_file.write_text(f"""
        http.listen = "{spare.ip}:7880"
        storage.dir = "{spare.storage}"
        secrets.key_file = "{key_file}"
    """)
    spare.log_file.write_text("")
    with open(spare.log_file, "a") as log:
        if spare.spawn(["restore", "after.backup", "--config", spare.config_file], stdout=log, stderr=log).wait(DEADLINE_SECONDS) == 0:
            spare.process = spare.spawn(["serve", "--config", spare.config_file], stdout=log, stderr=log)
            until("the restored node is ready, or ends", lambda: spare.get("/readyz") or not spare.is_running())
    if not spare.is_running():
        assert "vault key" in spare.log_file.read_text(), spare.log_lines()
        return None
    # The API key of this request is sealed in the backup too.
    trunks = spare.trunks()
    spare.kill()
    return trunks


def rotate_authority(world, load):
    old = {node: shutil.copy(node.storage / "trust/node.pem", world.folder / f"old-{node.number}.pem") for node in world.voters}
    # Each node is asked with the certificate of the next one.
    pairs = list(zip(world.voters, world.voters[1:] + world.voters[:1]))
    for server, client in pairs:
        assert peer_status(server, client, old[client]) == GRPC_OK, f"{server} refuses the certificate of {client}"
    with timed("authority rotate"):
        world.voters[2].run("cluster", "authority", "rotate")
    load.go_on()
    for server, client in pairs:
        assert peer_status(server, client, old[client]) == GRPC_PERMISSION_DENIED, f"{server} accepts the old certificate of {client}"


def peer_status(node, client, certificate):
    """Asks for a node's rooms at the port between nodes, and returns the status of gRPC."""
    sender = client.status()["node_id"]
    command = ["curl", "-sS", "--noproxy", "*", "--http2", "--insecure", "--cert", certificate, "--data-binary", "@-"]
    command += ["-H", "content-type: application/grpc", "-H", "te: trailers", "-H", "tandem-cluster: tandem", "-H", f"tandem-node: {sender}", "-D", "-", "-o", "/dev/null"]
    empty_message = bytes(5)
    curl_stream_error = 92
    # A refusal resets the stream if it precedes the body (RFC 9113 §8.1), and curl may then drop the response.
    for _ in range(10):
        with node.inside():
            done = subprocess.run([*command, f"https://{node.ip}:7883/tandem.internal.v1.Rooms/ListRooms"], input=empty_message,
                                  capture_output=True, timeout=DEADLINE_SECONDS)
        if done.returncode != curl_stream_error:
            break
    status = re.search(rb"grpc-status: *(\d+)", done.stdout)
    assert status, done
    return status[1].decode()


def retire(world, application):
    """Revokes the key of an application whose last call has ended. Its worker still runs."""
    application.assert_same_agent()
    application.callers.hang_up()
    first = world.voters[0]
    with timed("key revoke, until all nodes refuse the key"):
        first.run("key", "revoke", application.key.name)
        for node in world.voters:
            until(f"{node} refuses the old key", lambda: node.ask("SIP/ListSIPDispatchRule", {}, key=application.key).status == 401)
    until("the worker of the old key is disconnected", lambda: worker_count(first) == 1)
    application.stack.close()


def rotation_under_load(is_long):
    with ManagedWorld(SHIPPED, spares={18: []}, settings=SETTINGS) as world, contextlib.ExitStack() as stack:
        gateways = itertools.cycle(world.voters)

        def new_application():
            application = Application(world, next(gateways))
            stack.enter_context(application.stack)
            return application

        application = new_application()
        phones = {region: stack.enter_context(Callers(world, region)) for region in world.phone_hosts}
        pairs = 15 if is_long else 3
        dial_across(world, phones, pairs)
        agent_number = route_to_agents(world.voters[0], 1)
        application.call_agent(agent_number)
        await_audio(phones.values())
        begun_at = time.monotonic()
        agent_gaps = []

        with Load(world, application.key) as load:
            for _ in range(5 if is_long else 1):
                load.go_on()
                # Its worker starts meanwhile. A job goes to a worker in the region of its call.
                successor = new_application()
                rotate_vault(world, load)
                rotate_authority(world, load)
                until("the new worker registers", lambda: worker_count(successor.gateway) == 2, WORKER_START_SECONDS)
                successor.call_agent(agent_number)
                load.key = successor.key
                load.go_on()
                await_audio([application.callers])
                agent_gaps += application.callers.longest_gaps(begun_at).values()
                retire(world, application)
                application = successor
            load.go_on()

        await_audio([application.callers, *phones.values()])
        application.assert_same_agent()
        gap = max(seconds for callers in phones.values() for seconds in callers.longest_gaps(begun_at).values())
        print(f"{len(load.trunk_ids)} writes, {len(load.answered)} new calls, {len(load.failures)} failures")
        print(f"longest gap: {gap:.2f} s in {2 * pairs} calls between regions, {max(agent_gaps):.2f} s with an agent")
        assert not load.failures, load.failures
        world.await_same_revision()
        for node in world.voters:
            assert node.is_running(), f"{node} has ended"
            assert set(load.trunk_ids) <= set(node.trunks()), f"{node} lacks acknowledged writes"
            assert not node.metric('tandem_failover_calls_total{outcome="resumed"}'), f"{node} has taken over calls"
        assert not is_long or gap <= MAX_GAP_SECONDS, f"the goal for gaps is {MAX_GAP_SECONDS} s"
