"""Jobs go to the nearest worker, and calls that are bound to regions stay there."""
import json

from carrier import Carrier
from job_counter import JobCounter
from kit.api import new_trunk
from kit.node import HTTP_PORT
from kit.wait import until
from world import ALL_ROLES, GATEWAY, World

LAYOUT = {11: ALL_ROLES, 12: GATEWAY, 21: GATEWAY, 31: GATEWAY}
CALLER = "+4930123456"
# A room's name decides which node knows its place. With this many names, some belong to nodes outside eu.
ROOMS = 6
DESK = {"rule": {"dispatch_rule_individual": {}}, "room_config": {"agents": [{"agent_name": "desk"}]}}


def add_route(world, rule, **trunk_fields):
    """Creates an inbound trunk with a rule, and returns the trunk."""
    trunk = world[11].insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": new_trunk()["trunk"] | trunk_fields})
    world[11].apply([{"dispatch_rule": {"name": trunk["name"], "trunk_ids": [trunk["sip_trunk_id"]], **rule}}])
    world.await_same_revision()
    return trunk


def parts(node, **call):
    """Returns the regions of each part of a call, as `region explain` at this node gives them."""
    explained = node.insist("Admin/ExplainPlacement", lambda: call)
    return {part["part"]: part["regions"] for part in explained["parts"]}


def nearest_worker():
    """A job goes to the room's region, else to the nearest one, and never outside the regions of its call."""
    with World(LAYOUT) as world, Carrier(world, "ap") as carrier:
        gateway = world[31]
        anywhere = add_route(world, DESK)
        only_ap = add_route(world, DESK | {"regions": ["ap"]})

        def await_workers(*regions):
            call = {"trunk_id": anywhere["sip_trunk_id"], "region": "ap"}
            until(f"workers are known in {regions}", lambda: parts(gateway, **call).get("agent") == list(regions))

        def call_three_times(trunk):
            for _ in range(3):
                assert carrier.dial(gateway, trunk["name"], CALLER).response.status == 200

        with JobCounter(world[11], "desk") as in_eu, JobCounter(world[21], "desk") as in_us:
            await_workers("eu", "us")
            call_three_times(only_ap)
            call_three_times(anywhere)
            until("the worker in us has the jobs that may leave ap", lambda: len(in_us.jobs) >= 3)
            with JobCounter(gateway, "desk") as in_ap:
                until("the worker in ap gets the jobs that have waited", lambda: len(in_ap.jobs) >= 3)
                call_three_times(anywhere)
                until("the worker in ap gets the new jobs", lambda: len(in_ap.jobs) >= 6)
                jobs = [len(worker.jobs) for worker in (in_eu, in_us, in_ap)]
                assert jobs == [0, 3, 6], f"the workers in eu, us and ap have {jobs} jobs"
                # Only the agents of bound calls are kept from the address of their worker.
                assert list(in_ap.urls.values()) == 3 * [f"ws://{gateway.ip}:{HTTP_PORT}"], in_ap.urls
                assert not in_us.urls, in_us.urls


def bound_calls_stay():
    """No packet of an inbound or outbound call leaves its regions, and no other region stores anything about it."""
    # At the rate of the calls, the recordings cost less processor time.
    world = World(LAYOUT, settings={"recordings.sample_rate": 8000})
    with world, Carrier(world, "eu") as carrier, Carrier(world, "us") as far_carrier:
        crossed = world.network.udp_packets_between_regions
        recorded = {"sip.recording": "true"}
        for room in range(ROOMS):
            rule = {"rule": {"dispatch_rule_direct": {"room_name": f"in-{room}"}}, "attributes": recorded}
            trunk = add_route(world, rule, regions=["eu"])
            for gateway in world[11], world[12]:
                assert carrier.dial(gateway, trunk["name"], f"{CALLER}{gateway.number}").response.status == 200
        explained = parts(world[21], trunk_id=trunk["sip_trunk_id"])
        assert {region for regions in explained.values() for region in regions} == {"eu"}, explained
        assert_refused_without_trace(far_carrier, world[21], trunk["name"])

        world[11].insist("Admin/SetCountryRoute", lambda: {"country": "DE", "regions": ["eu"], "policy": "never_leave"})
        outbound = {"address": carrier.address, "numbers": ["+4930100"], "destination_country": "DE"}
        outbound = world[11].insist("SIP/CreateSIPOutboundTrunk", lambda: {"trunk": outbound})
        world.await_same_revision()
        for room in range(ROOMS):
            requester = world[[11, 21, 31][room % 3]]
            answer = requester.ask("SIP/CreateSIPParticipant", {
                "sip_trunk_id": outbound["sip_trunk_id"],
                "sip_call_to": CALLER,
                "room_name": f"out-{room}",
                "participant_attributes": recorded,
                "wait_until_answered": True,
            })
            assert answer, answer

        world[21].insist("RoomService/CreateRoom", lambda: {"name": "far"})
        move = {"room": answer["room_name"], "identity": answer["participant_identity"], "destination_room": "far"}
        grants = {"roomAdmin": True, "room": move["room"], "destinationRoom": "far"}

        def decide_move():
            # On a busy machine, the first connections to the other regions may take longer than the request waits.
            answer = world[11].ask("RoomService/MoveParticipant", move, grants=grants)
            return answer.status != 503 and [answer]

        [refusal] = until("the move is decided", decide_move)
        assert refusal.status == 412 and "regions" in refusal.text, refusal

        carrier.talk()
        assert crossed() == 0, f"{crossed()} UDP packets have left their region"
        until("every call is recorded in eu", lambda: len(recordings(world[11]) + recordings(world[12])) == 3 * ROOMS)
        for node in world[21], world[31]:
            assert not recordings(node), f"{node} has recordings"
            assert_knows_nothing(node)

        # The calls bring their regions to the gateway that continues them.
        world[11].kill()
        until("the calls continue in eu", lambda: all(call.gateway == world[12].ip for call in carrier.calls.values()))
        carrier.talk()
        assert crossed() == 0, f"{crossed()} UDP packets have left their region after the failover"

        # The counter does see audio that leaves its region.
        world[11].start()
        shared = add_route(world, {"rule": {"dispatch_rule_direct": {"room_name": "shared"}}})
        carrier.dial(world[12], shared["name"], "+15550001")
        far_carrier.dial(world[21], shared["name"], "+15550002")
        until("the audio of calls without regions crosses", lambda: crossed() > 0)


def recordings(node):
    return list(node.storage.glob("recordings/**/*.wav"))


def assert_refused_without_trace(carrier, gateway, number):
    call = carrier.dial(gateway, number, CALLER)
    assert call.response.status == 503 and "outside-regions" in call.response["Reason"], call.response
    assert "Retry-After" not in call.response, "the carrier would send no other call to this gateway either"
    trace = gateway.ask("Admin/TraceCall", {"call": call.response["Call-ID"]})
    assert trace.status == 404 and "bad_route" not in trace.text, trace


def assert_knows_nothing(node):
    """Checks that the caller's number is in no record, file or log line of a node."""
    calls = node.insist("Admin/ListCalls", lambda: {"node_id": node.number})["calls"]
    digits = CALLER.lstrip("+")
    assert digits not in json.dumps(calls), f"{node} has the records {calls}"
    for file, octets in (node.stored_files() | {node.log_file: node.log_file.read_bytes()}).items():
        assert digits.encode() not in octets, f"{file} has the number"


TESTS = [bound_calls_stay, nearest_worker]
