"""A gateway that gets no response from a carrier, because its own path is lost or because the carrier is down."""
import collections
import itertools
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from books import Quirk, caller_of
from callers import RECEIVER
from echo_calls import EchoCarrier, TcpCarrier
from floating import ECHO_NUMBER, LanWorld
from kit.wait import until
from moves import CALM_PACKETS, await_complaint, status_text
from paths import MAX_GAP_SECONDS, repair

CALLS_PER_SECOND = 10
# Longer than it takes to find a lost path, and to move its calls.
OUTAGE_SECONDS = 8


class MergingCarrier(EchoCarrier):
    """Rejects an INVITE that has reached it before by another way (RFC 3261 §8.2.2.2). `invites` has the requests of each call."""

    def __init__(self, world, region):
        self.invites = collections.defaultdict(dict)
        super().__init__(world, region)

    def serve(self, request, leg, sequence):
        if request.method == "INVITE" and ";tag=" not in request["To"]:
            identity = (request["Call-ID"], request["From"].split(";tag=")[1], request["CSeq"])
            branches = self.invites[caller_of(request)]
            branches[request["Via"]] = identity
            if next(via for via, other in branches.items() if other == identity) != request["Via"]:
                return self.respond(request, 482)
        return super().serve(request, leg, sequence)


class CarrierWithoutOptions(EchoCarrier):
    def serve(self, request, leg, sequence):
        if request.method != "OPTIONS":
            super().serve(request, leg, sequence)


def block(node, world, inbound=True, outbound="drop"):
    """Lets the firewall of a node stop its traffic with the carrier."""
    carrier = world.carrier_host.ip
    # The carrier's host also has the receiver of webhooks.
    spared = f"tcp dport {RECEIVER[1]} accept; tcp sport {RECEIVER[1]} accept;"
    chains = [f"chain out {{ type filter hook output priority 0; {spared} ip daddr {carrier} {outbound}; }};"] * bool(outbound)
    chains += [f"chain in {{ type filter hook input priority 0; {spared} ip saddr {carrier} drop; }};"] * inbound
    with node.inside():
        subprocess.run(["nft", f"table ip loss {{ {' '.join(chains)} }}"], check=True)


def place(node, trunk, caller, ringing="20s"):
    request = {"sip_trunk_id": trunk, "sip_number": caller, "sip_call_to": ECHO_NUMBER, "room_name": caller}
    return node.ask("SIP/CreateSIPParticipant", request | {"wait_until_answered": True, "ringing_timeout": ringing}, timeout=30)


def place_calls(world, trunk, count, nodes=None):
    """Asks each node in turn for a call, and returns the responses that are errors."""
    with ThreadPoolExecutor(count) as threads:
        responses = []
        for node, caller in itertools.islice(zip(itertools.cycle(nodes or world.nodes), world.callers), count):
            responses.append(threads.submit(place, node, trunk, caller))
            time.sleep(1 / CALLS_PER_SECOND)
    return [future.result().json() for future in responses if not future.result()]


def gateway_of(leg):
    return leg.signalled_address[0]


def calls_avoid_lost_path(carrier_class=EchoCarrier, count=100, **firewall):
    with LanWorld() as world:
        # The audio of a hundred calls would keep the carrier from answering.
        carrier = world.add_carrier(type("MuteCarrier", (carrier_class,), {"exchange_audio": lambda _: None}))
        trunk = world.add_outbound_trunk(carrier, source_ip="")
        block(world[1], world, **firewall)

        failures = place_calls(world, trunk, count)
        assert not failures, failures
        assert len(carrier.legs) == count and world[1].ip not in map(gateway_of, carrier.legs.values())
        await_complaint(world[2], f"no response from the carrier at {world.carrier_host.ip}")
        assert "carrier-failing" not in status_text(world[2])

        repair(world[1])
        until("the path is used again", lambda: place(world[1], trunk, next(world.callers)) and "path-lost" not in status_text(world[2]))


def calls_avoid_rejected_path():
    calls_avoid_lost_path(count=30, inbound=False, outbound="reject")


def calls_avoid_lost_path_over_tcp():
    calls_avoid_lost_path(TcpCarrier, count=30)


def calls_avoid_lost_path_without_options():
    calls_avoid_lost_path(CarrierWithoutOptions, count=120)


def lost_responses_ring_nobody_twice():
    with LanWorld() as world:
        carrier = world.add_carrier(MergingCarrier)
        trunk = world.add_outbound_trunk(carrier, source_ip="")
        block(world[1], world, outbound=None)

        # A node leaves a call to the others while it seems to be the busiest.
        responses = (place(world[1], trunk, caller) for caller in itertools.islice(world.callers, 20))
        failure = next(itertools.filterfalse(bool, responses)).json()
        assert failure["meta"]["reason"] == "trunk-silent", failure
        assert len(carrier.legs) == len(carrier.invites), carrier.invites
        *_, leg = carrier.legs.values()
        *_, branches = carrier.invites.values()
        first, second = branches.values()
        assert first == second, branches
        (record,) = until("the call has ended", lambda: [record for record in world.records(leg) if record.get("ended_at")])
        assert record["blame"] == "carrier", record
        assert not place_calls(world, trunk, 3, [world[1]])


def move_lone_call(world):
    (leg,) = world.legs
    world.await_copies()
    world.await_echo(packets=CALM_PACKETS)
    block(world[1], world)
    until("node 1 has no calls", lambda: not world[1].metric("tandem_calls_active"))
    world.await_echo()
    assert leg.longest_gap() < MAX_GAP_SECONDS, world.describe_gap()
    await_complaint(world[2], "path-lost")
    world.end_calls()
    return world.describe_gap()


def lone_call_leaves_lost_path():
    with LanWorld() as world:
        world.call_in(quirk=Quirk.NONE, ip=world[1].ip)
        return move_lone_call(world)


def lone_call_over_tcp_leaves_lost_path():
    with LanWorld() as world:
        world.call_in(world.add_carrier(TcpCarrier), Quirk.NONE, world[1].ip)
        return move_lone_call(world)


def floating_address_leaves_lost_path():
    with LanWorld() as world:
        world.start_keepalived(*world.nodes)
        world.call_in()
        return move_lone_call(world)


def call_leaves_floating_address_that_stays():
    with LanWorld() as world:
        world.move_address(world[1])
        world.call_in(quirk=Quirk.NONE)
        return move_lone_call(world)


def registration_leaves_lost_path():
    with LanWorld() as world:
        login = {"auth_username": "line", "auth_password": "secret", "registration": {"enabled": True}}
        trunk = world.add_outbound_trunk(world.carrier, source_ip="", **login)

        def registered_ip():
            return next((one.source[0] for one in world.carrier.trunk_requests[::-1] if one.method == "REGISTER"), None)

        holder = until("the trunk is registered", lambda: next((node for node in world.nodes if node.ip == registered_ip()), None))
        block(holder, world)
        assert not place_calls(world, trunk, 3)
        assert registered_ip() != holder.ip
        assert set(map(gateway_of, world.carrier.legs.values())) == {registered_ip()}


def dead_carrier_moves_nothing():
    with LanWorld() as world:
        trunk = world.add_outbound_trunk(world.carrier, source_ip="")
        world.start_keepalived(*world.nodes)
        for ip in (world[1].ip, world[1].ip, None):
            world.call_in(quirk=Quirk.NONE, ip=ip)
        world.await_copies()
        world.await_echo(packets=CALM_PACKETS)
        for node in world.nodes:
            block(node, world, outbound=None)

        failure = place(world[2], trunk, next(world.callers), f"{OUTAGE_SECONDS}s").json()
        assert failure["meta"]["reason"] == "trunk-silent", failure
        assert "path-lost" not in status_text(world[2])
        for node in world.nodes:
            repair(node)
        world.await_echo()
        assert not any(leg.reinvites for leg in world.legs) and world.holder() is world[1], world.legs
        return f"{len(world.carrier.trunk_requests)} OPTIONS"


TESTS = [calls_avoid_lost_path, lost_responses_ring_nobody_twice]
LONG_TESTS = [
    calls_avoid_rejected_path,
    calls_avoid_lost_path_over_tcp,
    calls_avoid_lost_path_without_options,
    lone_call_leaves_lost_path,
    lone_call_over_tcp_leaves_lost_path,
    floating_address_leaves_lost_path,
    call_leaves_floating_address_that_stays,
    registration_leaves_lost_path,
    dead_carrier_moves_nothing,
]
