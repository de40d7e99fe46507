"""Changes of the leader, and voters whose disks have lost entries."""
import json
import shutil
import time

from carrier import call
from kit.wait import until
from world import ALL_ROLES, VOTERS_IN_EU, World

# Several election timeouts of one data centre.
ELECTION_SECONDS = 3


def leader_again():
    """A node that leads a second time decides on the changes that were made in between."""
    with World(VOTERS_IN_EU) as world:
        client = world[17]

        def label(trunk, text):
            client.insist("SIP/UpdateSIPInboundTrunk", lambda: {"sip_trunk_id": trunk, "update": {"metadata": text}})

        world[15].lead()
        old_trunk = client.write()
        label(old_trunk, "first")
        world[16].lead()
        new_trunk = client.write()
        label(old_trunk, "second")
        world[15].lead()

        # In the catalog of the node's first term, this update changes nothing, and the new trunk does not exist.
        label(old_trunk, "first")
        world.await_same_revision()
        stored = client.trunks()[old_trunk]["metadata"]
        assert stored == "first", f"an acknowledged update is lost: the metadata is {stored!r}"
        label(new_trunk, "any")


def voter_wiped():
    """A voter with an empty disk loses no write, and `cluster join` gives it a vote again."""
    with World(VOTERS_IN_EU) as world:
        survive_damage(world, lambda node, _trunk: shutil.rmtree(node.storage))
        world[15].cluster("join", world[16].url)
        assert_votes_again(world)


def voter_flipped_bit():
    """A voter with a damaged log loses no write, keeps the damaged files, and `cluster promote` gives it a vote again."""
    with World(VOTERS_IN_EU) as world:
        survive_damage(world, flip_bit)
        assert list(world[16].storage.glob("log/set-aside-*/*")), "the damaged files are not kept"
        world[15].cluster("promote", 16)
        assert_votes_again(world)


def flip_bit(node, trunk):
    """Changes one bit of the Raft log's entry that creates a trunk."""
    original = trunk.encode()
    damaged = original[:-1] + bytes([original[-1] ^ 16])
    log = node.storage / "log"
    files = [path for path in log.rglob("*") if path.is_file() and "journal" not in path.relative_to(log).parts]
    files = [path for path in files if original in path.read_bytes()]
    assert files, f"the log of {node} does not contain {trunk}"
    # sled also keeps outdated copies of an entry, whose damage would have no effect. So every copy is changed.
    for path in files:
        path.write_bytes(path.read_bytes().replace(original, damaged))


def survive_damage(world, damage):
    """Damages node 16 while the only other voter with the last writes is down. Ends with node 16 as a learner."""
    intact = world[15]
    damaged = world[16]
    behind = world[17]
    intact.lead()
    acknowledged = [intact.write() for _ in range(20)]
    world.network.cut(behind)
    acknowledged += [intact.write() for _ in range(60)]

    world.power_off(intact)
    damaged.kill()
    damage(damaged, acknowledged[50])
    damaged.start()
    # The intact node stays cut off, because its kernel would still deliver the entries that it has queued.
    world.network.heal(damaged, behind)
    end = time.monotonic() + ELECTION_SECONDS
    while time.monotonic() < end:
        assert not behind.try_write(timeout=1), "the damaged voter has elected a leader that lacks acknowledged writes"
        time.sleep(0.1)

    world.power_on(intact)
    acknowledged.append(behind.write())
    until("the damaged voter becomes a learner", lambda: intact.voters() == {15, 17})
    world.await_same_revision()
    for node in world.nodes:
        node.await_ready()
        lost = set(acknowledged) - node.trunks().keys()
        assert not lost, f"{node} lacks {len(lost)} of {len(acknowledged)} acknowledged writes"
    until("tandem_voters is 2", lambda: intact.metric("tandem_voters") == 2)


def assert_votes_again(world):
    """Checks that node 16 counts for a quorum."""
    until("node 16 is a voter", lambda: world[16].voters() == {15, 16, 17})
    world.power_off(world[15])
    world[16].write()


def repair_keeps_majority():
    """Differing journals are detected, and repaired with the journal that two voters have."""
    with World(dict.fromkeys(VOTERS_IN_EU, ALL_ROLES)) as world:
        # The node with the discarded journal has the higher revision, so it must step back.
        number = split_journals(world, lost_writes=5, later_writes=2)
        assert_only_calls_work(world, number)
        repair(world, kept=world[17], discarded=[world[15]])


def repair_keeps_minority():
    """Differing journals are detected, and repaired with the journal that only one voter has."""
    with World(dict.fromkeys(VOTERS_IN_EU, ALL_ROLES)) as world:
        # Both journals have the same revision, so only their contents tell them apart.
        number = split_journals(world, lost_writes=3, later_writes=3)
        assert_only_calls_work(world, number)
        repair(world, kept=world[15], discarded=[world[16], world[17]])


def split_journals(world, lost_writes, later_writes):
    """Gives node 15 another journal than nodes 16 and 17. Returns a number that both journals route."""
    former_leader = world[15]
    restored = world[16]
    behind = world[17]
    number = former_leader.add_route()["name"]
    world.await_same_revision()
    older_copy = restored.copy_storage()
    former_leader.lead()
    world.network.cut(behind)
    for _ in range(lost_writes):
        former_leader.write()

    world.power_off(former_leader)
    restored.kill()
    restored.restore_storage(older_copy)
    restored.start()
    # The restored voter looks like a slow one, so the two voters without the last writes elect a leader.
    world.network.heal(restored, behind)
    for _ in range(later_writes):
        behind.write()
    world.power_on(former_leader)
    return number


def assert_only_calls_work(world, number):
    """Checks that the cluster reports differing journals, refuses changes and routes calls."""
    def is_marked():
        return any(member.get("journal_differs") for member in world[17].members().values())

    def is_refused(answer):
        return answer.status == 412 and answer["meta"].get("reason") == "journals-differ"

    until("the status marks a differing journal", is_marked)
    until("a metric counts the differing journal", lambda: any(node.metric("tandem_journals_differing") for node in world.nodes))
    for node in world.nodes:
        until(f"/writez of {node} is 503", lambda: node.get("/writez").status == 503)
        until(f"{node} refuses a write because the journals differ", lambda: is_refused(node.try_write()))
        status = call(node, number)
        assert status == 200, f"a call at {node} gets {status}"


def repair(world, kept, discarded):
    """Follows the instructions of `cluster repair`, and checks that all nodes end as voters with the kept journal."""
    expected = kept.trunks()
    for node in discarded:
        assert node.trunks() != expected, f"{node} has the kept journal before the repair"

    plan = json.loads(world[16].cluster("repair", "--keep", kept.number, "--json"))
    restarted = [world[int(number)] for number in plan["restart"]]
    assert set(discarded) <= set(restarted), f"the repair restarts only {restarted}"
    for node in restarted:
        node.stop()
        node.start()
        node.await_ready()

    for node in world.nodes:
        until(f"{node} has the kept journal", lambda: node.trunks() == expected)
    for node in discarded:
        saved = list(node.storage.glob("log/set-aside-*/journal.backup"))
        assert len(saved) == 1, f"{node} has saved {len(saved)} journals"
        node.run("backup", "verify", saved[0])

    learners = {node.number for node in restarted if node is not kept}
    until("the restarted voters are learners", lambda: kept.voters() == {15, 16, 17} - learners)
    for number in learners:
        kept.cluster("promote", number)
    until("all nodes are voters", lambda: kept.voters() == {15, 16, 17})
    for node in world.nodes:
        node.write()
        until(f"{node} counts no differing journal", lambda: node.metric("tandem_journals_differing") == 0)
    world.await_same_revision()
    assert world[15].trunks() == world[16].trunks() == world[17].trunks(), "the nodes differ after new writes"


TESTS = [repair_keeps_majority, repair_keeps_minority, voter_wiped, voter_flipped_bit, leader_again]
