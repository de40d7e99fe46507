"""Rolling upgrades from the binary in OLD, while keepalived moves the address of the calls."""
import os
import sys
import time
import types

from books import Quirk
from cloud import PUBLIC_IP, CloudWorld
from cluster.live_traffic import SETTINGS, Traffic
from floating import CARRIER_HOST, FLOATING_IP, Gateway, LanWorld
from kit.node import SIP_PORT
from kit.releases import upgrade
from kit.wait import until
from lan import ipv4

CARRIER_IP = ipv4(CARRIER_HOST)
TRAFFIC_SETTINGS = SETTINGS | {
    "webhooks.allowed_networks": [f"{CARRIER_IP}/32"],
    "sip.outbound.allowed_networks": [f"{CARRIER_IP}/32"],
    # Each project of the traffic has a receiver of its own.
    "webhooks.urls": [],
    "webhooks.include_events": [],
}
# Stands for a node in the traffic's calls.
FLOATING_GATEWAY = types.SimpleNamespace(sip_address=(FLOATING_IP, SIP_PORT))
# The slowest move of an Elastic IP of AWS.
CLOUD_SECONDS = 20


def former_binary():
    return os.path.abspath(os.environ.get("OLD") or sys.exit("Set OLD to the binary of a release, or run `cargo xtask long upgrade`."))


def upgrade_and_find_holder(world, node):
    upgrade(node)
    holder = world.holder()
    assert holder is not node, f"the address has stayed at {node}"
    return holder


def strict_carrier():
    """Calls with RTP and SRTP, in both directions, whose carrier admits only the floating address."""
    with LanWorld(binary=former_binary()) as world:
        world.start_keepalived(*world.nodes)
        world.start_calls()
        for node in world.nodes:
            world.await_calls_at(upgrade_and_find_holder(world, node))
            world.call_in()
            world.await_echo()
        world.end_calls()
        return world.describe_gap()


def expect_traffic_at(holder, traffic):
    """The phones would follow a re-INVITE to any address, but must all talk at the floating one."""
    phones = traffic.live_phones()
    until(f"{holder} has all {len(phones)} calls", lambda: holder.metric("tandem_calls_active") == len(phones))
    traffic.expect_audio()
    strays = [phone.user for phone in phones if {phone.dialog.peer[0], phone.dialog.media_address[0]} != {FLOATING_IP}]
    assert not strays, f"calls have left the floating address: {strays}"


def projects_menus_and_recordings():
    """Two projects have forwarded calls, recorded calls, callers in a menu and pending webhooks."""
    with (
        LanWorld(TRAFFIC_SETTINGS, binary=former_binary()) as world,
        world.carrier_host.inside(),
        Traffic(world, world[1], CARRIER_IP, source_ip=FLOATING_IP) as traffic,
    ):
        world.start_keepalived(*world.nodes)
        world.await_reported_holders(world[1], [world[1]])
        for project in traffic.projects:
            traffic.add_calls(project, FLOATING_GATEWAY, FLOATING_GATEWAY)
        expect_traffic_at(world[1], traffic)
        for node in world.nodes:
            traffic.add_ended_calls(FLOATING_GATEWAY)
            traffic.note_pending_webhooks()
            expect_traffic_at(upgrade_and_find_holder(world, node), traffic)
        summary = traffic.finish()
        for project in traffic.projects:
            project.expect_feed()
        return summary


def crash_of_new_holder():
    """The calls go to an upgraded gateway, and after its crash back to one of the former release."""
    with LanWorld(binary=former_binary()) as world:
        new, former, _ = world.nodes
        world.start_keepalived(new, former)
        world.start_calls()
        upgrade(new)
        world.await_calls_at(former)
        world.await_copies()
        former.stop()
        world.await_calls_at(new)
        former.start()
        former.await_ready()
        world.await_copies()
        new.kill()
        world.await_calls_at(former)
        world.end_calls()
        return world.describe_gap()


class NatGateway(Gateway):
    """A gateway that has only private addresses. The cloud maps the public address to the floating one."""

    floating_ip = FLOATING_IP

    def __init__(self, world, number):
        super().__init__(world, number)
        self.run_ip(f"route add default via {CARRIER_IP}")

    def default_settings(self):
        return super().default_settings() | {"sip.floating_advertised_ips": [PUBLIC_IP]}


class OneZoneWorld(CloudWorld):
    """A cloud as release 0.3.0 supports it: one private address moves between the hosts of one zone."""

    floating_ip = FLOATING_IP
    gateway_class = NatGateway
    holder = LanWorld.holder

    def __init__(self):
        super().__init__(binary=former_binary())
        self.public_ip = PUBLIC_IP


def slow_cloud():
    """The gateway with the address is upgraded last, as the guide says, so no re-INVITE offers a private address."""
    with OneZoneWorld() as world:
        last, *others = world.nodes
        world.start_keepalived(*world.nodes)
        world.cloud.map_to(last)
        # The cloud's router ignores keepalived's gratuitous ARP.
        world.carrier_host.set_neighbour(FLOATING_IP, last)
        world.call_in(quirk=Quirk.NONE)
        world.call_in(world.secure_carrier)
        for node in others:
            upgrade(node)
            world.await_calls_at(last)
        world.await_copies()

        last.process.terminate()
        until(f"the address leaves {last}", lambda: not last.has_address(FLOATING_IP))
        time.sleep(CLOUD_SECONDS)
        world.carrier_host.set_neighbour(FLOATING_IP, world.holder())
        world.await_calls_at(world.holder())
        last.process.wait(last.stop_seconds)
        world.await_calls_at(upgrade_and_find_holder(world, last))
        assert not any(leg.has_moved for leg in world.legs), world.legs
        world.end_calls()
        return world.describe_gap()


TESTS = [strict_carrier, projects_menus_and_recordings, crash_of_new_holder, slow_cloud]
