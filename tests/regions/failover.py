"""Calls outlive their host and their region, and each of them ends once."""
import time

from books import BookkeepingCarrier
from callers import WEBHOOKS, CallEnds, Callers
from kit.wait import DEADLINE_SECONDS, until
from world import ALL_ROLES, GATEWAY, World

LAYOUT = {11: ALL_ROLES, 21: GATEWAY, 31: GATEWAY, 32: GATEWAY}


def await_copies(node, count):
    series = 'tandem_failover_copies{holder="standby"}'
    until(f"{node} has {count} copies", lambda: node.metric(series) == count)


def await_failed_take_overs(node, count):
    series = 'tandem_failover_calls_total{outcome="failed"}'
    until(f"{node} has tried {count} calls in vain", lambda: (node.metric(series) or 0) >= count)


def power_off(world, *nodes):
    """Ends nodes at the same moment, and returns that."""
    world.network.cut(*nodes)
    lost_at = time.monotonic()
    for node in nodes:
        node.kill()
    return lost_at


def paused_host():
    """Calls whose peers accept move to the standby, and the others stay. The former owner ends none of them."""
    with (
        World(LAYOUT, settings=WEBHOOKS) as world,
        CallEnds(world) as ends,
        Callers(world, "ap") as moving,
        Callers(world, "ap") as staying,
    ):
        owner = world[31]
        standby = world[32]
        moving.dial_pairs(owner, 1)
        staying.dial_pairs(owner, 1)
        staying.status = 488
        await_copies(standby, 4)

        owner.pause()
        moving.gaps([owner], since=time.monotonic())
        await_failed_take_overs(standby, 2)
        owner.resume()
        until("the owner drops the calls that have moved", lambda: owner.metric('tandem_failover_copies{holder="owner"}') == 2)
        assert (moving.gateways(), staying.gateways()) == ({standby.ip}, {owner.ip})
        until("the standby gives the other calls back", lambda: standby.metric("tandem_calls_active") == 2)
        assert not standby.metric("tandem_calls_ended_total"), "a failed take-over counts as the end of a call"

        for callers in moving, staying:
            callers.hang_up()
            ends.expect(callers, "caller-hangup")


def lost_region():
    """Another region continues the calls. Those whose peers do not answer end when their nodes are removed, not earlier."""
    with (
        World(LAYOUT, settings=WEBHOOKS) as world,
        CallEnds(world) as ends,
        Callers(world, "ap") as moving,
        Callers(world, "ap") as deaf,
    ):
        lost = [world[31], world[32]]
        far_standby = world[21]
        moving.dial_pairs(world[31], 1)
        deaf.dial_pairs(world[32], 1)
        deaf.status = None
        await_copies(far_standby, 4)

        moving.gaps(lost, since=power_off(world, *lost))
        assert moving.gateways() == {far_standby.ip}
        await_failed_take_overs(far_standby, 2)
        assert not ends.events, "the region may only be cut off, together with its callers"

        for node in lost:
            # The two have the only copies of each other's records.
            world[11].cluster("remove", node.number, "--force")
        ends.expect(deaf, "node-lost")
        moving.hang_up()
        ends.expect(moving, "caller-hangup")


def forwarded_call():
    """A caller hangs up as its gateway loses power. The paid leg to the number ends too."""
    with World(LAYOUT) as world, BookkeepingCarrier(world, "ap") as carrier:
        trunk = {"name": "carrier", "address": carrier.address, "numbers": ["+4930111"]}
        trunk = world[11].insist("SIP/CreateSIPOutboundTrunk", lambda: {"trunk": trunk})
        route = world[11].add_route({"tandem.route.forward": "number:+4930222", "tandem.route.trunk": trunk["sip_trunk_id"]})
        world.await_same_revision()
        caller = carrier.dial(world[31], route["name"], "+4930333", seconds=DEADLINE_SECONDS)
        until("both legs have audio", lambda: [bool(leg.heard_at) for leg in list(carrier.legs.values())] == [True, True])
        # The answer shows that the standbys have the present state of both calls.
        room = world[31].calls("live")[0]["room_name"]
        for participant in world[31].api("RoomService/ListParticipants", {"room": room})["participants"]:
            world[31].insist("RoomService/UpdateParticipant", lambda: {"room": room, "identity": participant["identity"], "name": "x"})

        power_off(world, world[31])
        caller.end("carrier")
        until("the callee is hung up", lambda: all(leg.ended_at for leg in carrier.legs.values()))


TESTS = [lost_region, paused_host, forwarded_call]
