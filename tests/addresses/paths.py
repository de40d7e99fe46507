"""Packets that get lost between the carrier and a gateway, while the nodes still reach each other."""
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor

from books import Quirk
from carrier import RegionalPhone
from echo_calls import EchoCarrier
from floating import FLOATING_IP, LanWorld
from kit.api import new_trunk
from kit.node import SIP_PORT
from kit.wait import DEADLINE_SECONDS, until
from moves import CALM_PACKETS, await_complaint

MAX_GAP_SECONDS = 5
# Far less than the 32 s for which a call waits for its ACK, and the 35 s for which a callee waits for its caller.
MAX_EXTRA_LEG_SECONDS = 10
OFFICE_HOST = 30


def drop_at(host, match):
    """Lets a host drop the UDP packets that it receives, if they match this expression of nftables."""
    rules = f"table ip loss {{ chain early {{ type filter hook prerouting priority raw; {match} meta l4proto udp drop; }}; }}"
    with host.inside():
        subprocess.run(["nft", rules], check=True)


def repair(host):
    with host.inside():
        subprocess.run(["nft", "delete table ip loss"], check=True)


def call_first_node(world, count):
    for _ in range(count):
        world.call_in(quirk=Quirk.NONE, ip=world[1].ip)


def cut_first_node_off(world):
    """Drops all packets between node 1 and the carrier, and waits until the calls of that node have moved."""
    drop_at(world[1], f"ip saddr {world.carrier_host.ip}")
    drop_at(world.carrier_host, f"ip saddr {world[1].ip}")
    until("node 1 has no calls", lambda: not world[1].metric("tandem_calls_active"))


def lost_path():
    with LanWorld() as world:
        call_first_node(world, 4)
        on_hold, *talking = world.legs
        on_hold.hold()
        world.await_copies()

        cut_first_node_off(world)
        on_hold.resume()
        world.await_echo()
        assert max(leg.longest_gap() for leg in talking) < MAX_GAP_SECONDS, world.describe_gap(talking)
        await_complaint(world[2], "so its calls are moved")
        world.end_calls()
        return world.describe_gap(talking)


def prepare_second_leg(world):
    """Lets node 1 lose its path to the carrier. Returns a phone that still reaches that node, and a trunk to the carrier."""
    trunk = world.add_outbound_trunk(world.carrier, source_ip="", numbers=["+4930111"])
    call_first_node(world, 4)
    world.await_copies()
    cut_first_node_off(world)
    world.phone_hosts["office"] = world.add_host(OFFICE_HOST)
    return world.start(RegionalPhone(world, "office", (world[1].ip, SIP_PORT))), trunk


def refer_after_lost_path():
    with LanWorld() as world:
        phone, trunk = prepare_second_leg(world)
        fields = new_trunk()["trunk"] | {"allowed_addresses": [phone.ip], "refer_trunk_id": trunk}
        inbound = world[1].insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": fields})
        rule = {"name": "office", "trunk_ids": [inbound["sip_trunk_id"]], "rule": {"dispatch_rule_direct": {"room_name": "echo"}}}
        world[1].apply([{"dispatch_rule": rule}])
        world.await_same_revision()

        call = phone.call(inbound["name"]).ends_with(200)
        assert call.refer("+4930222").transfer_status() == 200


def wait_fallback_after_lost_path():
    with LanWorld() as world:
        phone, trunk = prepare_second_leg(world)
        waiting = {"tandem.wait.timeout": "1s", "tandem.wait.fallback": "number:+4930222", "tandem.wait.trunk": trunk}
        number = world[1].add_route(waiting)["name"]
        world.await_same_revision()

        phone.call(number).ends_with(200)
        until("the fallback number is called", lambda: any("+4930222" in leg.dialog.local for leg in list(world.carrier.legs.values())))


def carrier_without_audio():
    """The carrier's signalling works, so it accepts the trial."""
    with LanWorld() as world:
        call_first_node(world, 4)
        world.await_copies()
        for node in world.nodes:
            drop_at(node, f"ip saddr {world.carrier_host.ip} udp dport 10000-20000")
        until("a call is tried at another node", lambda: any(leg.reinvites for leg in world.legs))
        time.sleep(MAX_GAP_SECONDS)

        for node in world.nodes:
            repair(node)
        world.await_echo(packets=CALM_PACKETS)
        assert sum(leg.reinvites for leg in world.legs) == 1, world.legs
        world.end_calls()


def repeat_invite(fault):
    """The carrier gets no response of node 1, which forwards its call. After the fault, node 2 gets the INVITE again."""
    with LanWorld() as world, ThreadPoolExecutor() as threads:
        world.move_address(world[1])
        callee = world.add_carrier(EchoCarrier)
        trunk = world.add_outbound_trunk(callee, source_ip="")
        number = world[1].add_route({"tandem.route.forward": "number:+4930222", "tandem.route.trunk": trunk})["name"]
        world.await_same_revision()
        drop_at(world.carrier_host, f"ether saddr {world[1].mac} ip saddr {FLOATING_IP}")
        dialog = world.carrier.dialog_to(number, gateway=(FLOATING_IP, SIP_PORT))
        dialling = threads.submit(world.carrier.invite, dialog, "caller", Quirk.STRICT, DEADLINE_SECONDS)
        (extra,) = until("the callee is called", lambda: list(callee.legs.values()))
        until("the callee's answer is confirmed", extra.acknowledged.is_set)
        until("both calls are copied", lambda: sum(node.copies("owner") for node in world.nodes) == 2 and world[2].copies("standby"))

        fault(world[1])
        world.move_address(world[2])
        until("the first leg to the callee ends", lambda: extra.ended_by == "tandem", MAX_EXTRA_LEG_SECONDS)
        caller = dialling.result()
        # Node 2 may reject the first call before the next retransmission arrives.
        status = caller.statuses.get(dialog.sequence)
        assert status in (200, 503), caller
        calls = int(status == 200)
        assert sum(leg.is_live() for leg in callee.legs.values()) == calls, callee.legs
        until("only the repetition is live", lambda: sum(not record.get("ended_at") for record in world.records(caller)) == calls)
        return f"the caller has got {status}"


def repeated_invite():
    return repeat_invite(lambda _: None)


def repeated_invite_after_power_loss():
    return repeat_invite(lambda node: node.power_off())


LONG_TESTS = [lost_path, refer_after_lost_path, wait_fallback_after_lost_path, carrier_without_audio, repeated_invite, repeated_invite_after_power_loss]
