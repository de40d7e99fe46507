"""Nodes that are 90 to 240 ms apart, on links that lose packets or break."""
import itertools
import secrets
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

from kit.wait import until
from world import GATEWAY, SHIPPED, VOTER, VOTERS_IN_EU, World

# A few lines for each of a node's four links. A line for each failed attempt would make hundreds.
MAX_LINES_DURING_CUT = 12
# The share of a transfer that crosses the link before it breaks. A transfer that starts again needs 1.75 times its size.
SHARE_BEFORE_CUT = 0.75
MAX_RESUMED_SIZE = 1.4


def leader_stays():
    """Voters in three regions keep their leader while all of them take writes."""
    with World(SHIPPED) as world:
        world.await_timing("regions")
        leader = world.leader()
        term = leader.term()
        end = time.monotonic() + 10
        while time.monotonic() < end:
            for node in world.nodes:
                answer = node.try_write()
                assert answer, f"a write at {node} fails: {answer}"
        terms = [node.term() for node in world.nodes]
        assert set(terms) == {term}, f"the term has changed from {term} to {terms}"


def region_lost():
    """The other two regions write again after the loss of the leader's region, whichever that is."""
    with World(SHIPPED) as world:
        acknowledged = set()
        for lost in world.nodes:
            lost.lead()
            world.power_off(lost)
            acknowledged.update(node.write() for node in world.running())
            world.power_on(lost)
            world.await_same_revision()
        for node in world.nodes:
            assert acknowledged <= node.trunks().keys(), f"{node} lacks acknowledged writes"


def leader_region():
    """The leadership moves to the region that `cluster.leader_region` names."""
    with World(SHIPPED, leader_region="us") as world:
        until("the voter in us leads", lambda: world.leader().region == "us")
        world[11].write()


def status_shows_round_trips():
    """A node's status has the round trip and the clock skew of each other member."""
    with World({15: VOTER, 21: GATEWAY, 31: GATEWAY}) as world:
        def is_measured(node, other):
            member = node.members()[other.number]
            actual_ms = world.network.round_trip_ms(node, other)
            # A busy machine only adds time. All hosts share one clock, so any skew is an error of the measurement.
            is_plausible = 0.9 * actual_ms <= member.get("round_trip_ms", 0) < 2 * actual_ms
            return is_plausible and "clock_skew_ms" in member and abs(member["clock_skew_ms"]) < actual_ms / 2

        for node, other in itertools.permutations(world.nodes, 2):
            until(f"{node} shows its round trip to {other}", lambda: is_measured(node, other))
        assert "round_trip_ms" not in world[15].members()[15], "a node shows a round trip to itself"


def quiet_log():
    """Far gateways cause no warnings, and a region that is cut off causes only a few lines."""
    with World(VOTERS_IN_EU | {21: GATEWAY, 31: GATEWAY}) as world:
        # A stalled machine deserves a warning, so one of three periods without any is enough.
        for _ in range(3):
            logged = lines_during(world, lambda: time.sleep(6))
            warnings = [line for lines in logged.values() for line in lines if "WARN" in line or "ERROR" in line]
            if not warnings:
                break
        assert not warnings, f"the idle cluster logs {len(warnings)} warnings, such as {warnings[0]}"

        def cut_and_heal():
            world.network.cut_region("ap")
            time.sleep(10)
            world.network.heal()
            world[31].write()

        for node, lines in lines_during(world, cut_and_heal).items():
            assert len(lines) <= MAX_LINES_DURING_CUT, f"{node} logs {len(lines)} lines while a region is cut off"


def lines_during(world, action):
    """Returns the lines that each node logs during an action."""
    counts = {node: len(node.log_lines()) for node in world.nodes}
    action()
    return {node: node.log_lines()[count:] for node, count in counts.items()}


def own_write():
    """A gateway has each write that it has answered, also with 1 % loss. LiveKit's SDKs rely on that."""
    with World({15: VOTER, 21: GATEWAY}) as world:
        gateway = world[21]
        world.network.set_loss(0.01)

        def write_and_read(_):
            return gateway.ask("SIP/GetSIPInboundTrunk", {"sip_trunk_id": gateway.write()})

        with ThreadPoolExecutor(4) as clients:
            answers = list(clients.map(write_and_read, range(200)))
        failed = [answer for answer in answers if not answer]
        assert not failed, f"{len(failed)} of {len(answers)} new trunks cannot be read: {failed[0]}"


def entries_resume():
    """The transfer of entries continues where a broken link has stopped it."""
    with World({15: VOTER}, spares={21: GATEWAY, 22: GATEWAY}) as world:
        add_large_rules(world[15])
        assert_transfer_resumes(world)


def snapshot_resumes():
    """The transfer of a snapshot continues where a broken link has stopped it."""
    with World({15: VOTER}, spares={21: GATEWAY, 22: GATEWAY}) as world:
        voter = world[15]
        add_large_rules(voter)
        # A restored node has a snapshot and no entries, so it must send the snapshot.
        voter.run("backup", "tandem.backup")
        voter.kill()
        shutil.rmtree(voter.storage)
        voter.run("restore", "tandem.backup", "--config", voter.config_file)
        voter.start()
        voter.await_ready()
        assert_transfer_resumes(world)


def add_large_rules(node):
    """Creates 4 MB of rules. Their metadata is random, so that compression cannot shrink the transfer much."""
    node.add_rules(1000, per_change=20, make_metadata=lambda: secrets.token_urlsafe(3000))


def assert_transfer_resumes(world):
    """Compares the bytes of an undisturbed join with those of a join whose connection breaks."""
    leader = world[15]
    revision = leader.revision()

    def join(gateway):
        gateway.start()
        leader.cluster("join", gateway.url)

    def bytes_until_current(gateway):
        # The journal follows a snapshot at once and is as large. The status asks the leader, and would notice too late.
        until(f"{gateway} has the leader's revision", lambda: gateway.metric("tandem_revision") == revision)
        return world.network.link(leader, gateway).bytes

    join(world[21])
    size = bytes_until_current(world[21])
    world[21].kill()

    gateway = world[22]
    link = world.network.link(leader, gateway)
    link.max_bytes = int(size * SHARE_BEFORE_CUT)
    join(gateway)
    until("the link breaks", lambda: link.bytes >= link.max_bytes)
    world.network.cut(gateway)
    # TCP itself would continue after a short break, so the link stays down until both ends have closed the connection.
    connections = leader.connections(gateway)
    transfer = max(connections, key=connections.get)
    until("the leader closes the connection", lambda: transfer not in leader.connections(gateway))
    until("the gateway closes the connection", lambda: transfer not in gateway.connections(leader))
    world.network.heal()

    resumed_size = bytes_until_current(gateway)
    assert resumed_size < MAX_RESUMED_SIZE * size, f"the transfer takes {resumed_size} bytes with a break, and {size} without"


TESTS = [region_lost, quiet_log, snapshot_resumes, entries_resume, leader_stays, leader_region, own_write, status_shows_round_trips]
