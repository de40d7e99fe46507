"""A cluster that is too large for all nodes to probe each other."""
import itertools

from kit.wait import until
from world import GATEWAY, VOTER, World

GATEWAYS = dict.fromkeys([11, 12, 13, 21, 22, 23, 31, 32, 33], GATEWAY)
DEAD = "a member is not running"
SILENT = "a member does not answer"


def large_cluster():
    """Every node learns of a crash and of a broken link, although it is connected to only some of the others."""
    with World({15: VOTER} | GATEWAYS) as world:
        gateway = world[12]
        others = [node for node in world.nodes if node is not gateway]
        until("the status has all round trips", lambda: has_all_round_trips(gateway))
        until("the connections of the status close", lambda: not all(map(gateway.connections, others)))

        # The logs are read, because a request for the status would probe every member.
        await_verdict(world.nodes, world[32], DEAD, world[32].kill)
        world[32].start()
        await_away(world, lambda node, other: False)

        def is_cut(node, other):
            return {node.region, other.region} == {"eu", "ap"}

        def cut_link():
            for node, other in itertools.permutations(world.nodes, 2):
                if is_cut(node, other):
                    world.network.link(node, other).max_bytes = 0

        await_verdict([node for node in world.nodes if node.region == "eu"], world[33], SILENT, cut_link)
        await_away(world, is_cut)
        world.network.heal()
        await_away(world, lambda node, other: False)


def has_all_round_trips(node):
    return all("round_trip_ms" in member for number, member in node.members().items() if number != node.number)


def await_verdict(nodes, lost, verdict, fail):
    """Calls `fail`, and waits until each of the running nodes has logged a verdict on the lost one."""
    def count(node):
        return sum(verdict in line and f"node={lost.number}" in line for line in node.log_lines())

    before = {node: count(node) for node in nodes if node.is_running() and node is not lost}
    fail()
    for node, earlier in before.items():
        until(f"{node} logs {verdict!r} about {lost}", lambda: count(node) > earlier)


def await_away(world, is_away):
    """Waits until a gateway of each region shows just those members as away for which `is_away(gateway, member)` holds."""
    def shown_away(node):
        members = node.members().items()
        return {number for number, member in members if member.get("load", {}).get("state", "away") == "away"}

    for node in world[13], world[23], world[33]:
        expected = {other.number for other in world.nodes if is_away(node, other)}
        until(f"{node} shows just {expected} as away", lambda: shown_away(node) == expected)


TESTS = [large_cluster]
