"""Floating addresses with other transports, listeners and ports."""
import subprocess

from echo_calls import TcpCarrier, TlsCarrier
from floating import CARRIER_HOST, FLOATING_IP, LanWorld
from kit.node import SIP_PORT
from lan import ipv4, ipv6
from sbc.servers import DNS_PORT, PORTS, SBC_NAME, create_certificate, name_server

SECOND_IP = ipv4(101)
SHARED_PORT = 9000
PUBLIC_IP = ipv4(200)
# Without state, as in a cloud. The carrier's host does the translation, because the LAN has no router.
NAT_RULES = f"""
table ip cloud {{
    chain to_private {{ type route hook output priority raw; ip daddr {PUBLIC_IP} ip daddr set {FLOATING_IP}; }}
    chain to_public {{ type filter hook prerouting priority raw; ip saddr {FLOATING_IP} ip saddr set {PUBLIC_IP}; }}
}}
"""


class SecondAddressWorld(LanWorld):
    def create_cluster(self):
        self[1].add_address(SECOND_IP)
        super().create_cluster()


class FewPortsWorld(LanWorld):
    """Nodes 1 and 2 have ports for three calls. Node 3 needs more, because its ports also limit the number of its calls."""

    def create_cluster(self):
        for node, ports in zip(self.nodes, ["10000-10005", "10000-10005", "10000-10013"]):
            node.settings["rtp.ports"] = ports
        super().create_cluster()


class TlsWorld(LanWorld):
    def __init__(self):
        tls = {"listen": [f"0.0.0.0:{PORTS['tls']}"], "cert": "gateway.pem", "key": "gateway.key", "ca": "carrier.pem"}
        super().__init__({"sip.tls": tls, "sip.name_servers": f"{ipv4(CARRIER_HOST)}:{DNS_PORT}"})

    def create_cluster(self):
        self.start(name_server(self.carrier_host))
        create_certificate(self.folder, "gateway", "gateway.example.test")
        create_certificate(self.folder, "carrier", SBC_NAME)
        super().create_cluster()


class SpecificListenersWorld(LanWorld):
    """Each node listens on its own address and on the floating one, which it does not have when it starts."""

    def create_cluster(self):
        for node in self.nodes:
            node.settings["sip.listeners"] = [
                {"transport": transport, "address": f"{ip}:{SIP_PORT}"} for ip in (node.ip, FLOATING_IP) for transport in ("udp", "tcp")
            ]
        super().create_cluster()


class OwnListenersWorld(LanWorld):
    """The listeners of each node name only its own address."""

    def create_cluster(self):
        for node in self.nodes:
            node.settings["sip.listeners"] = [{"transport": transport, "address": node.sip} for transport in ("udp", "tcp")]
        super().create_cluster()


class Ipv6World(LanWorld):
    floating_ip = ipv6(100)

    def __init__(self):
        super().__init__({"sip.floating_ips": [self.floating_ip], "sip.listeners": [{"transport": "udp", "address": f"[::]:{SIP_PORT}"}]})

    def create_cluster(self):
        self.carrier_host.ip = ipv6(CARRIER_HOST)
        super().create_cluster()


def outlive_power_loss(world):
    """Adds the usual calls at node 1, and expects that all calls go on at node 3."""
    world.start_calls()
    world[1].power_off()
    world.move_address(world[3])
    world.await_calls_at(world[3])
    world.end_calls()
    return world.describe_gap()


def second_address():
    with SecondAddressWorld({"sip.floating_ips": [], "sip.advertised_ip": SECOND_IP}, numbers=[1]) as world:
        for _ in range(2):
            world.call_in(ip=SECOND_IP)
        world.await_echo()
        world.end_calls()


def two_addresses():
    """The calls of two addresses have the same port numbers, and one node gets them all."""
    with FewPortsWorld({"sip.floating_ips": [FLOATING_IP, SECOND_IP]}) as world:
        for node, ip in (world[1], FLOATING_IP), (world[2], SECOND_IP):
            world.move_address(node, ip)
            for _ in range(3):
                world.call_in(ip=ip)
        world.await_copies()
        world[1].power_off()
        for ip in SECOND_IP, FLOATING_IP:
            world.move_address(world[3], ip)
        # A new call must not get the port of one that has yet to be continued.
        world.call_in()
        world.await_calls_at(world[3])
        world.end_calls()
        return world.describe_gap()


def tcp_and_tls():
    with TlsWorld() as world:
        world.move_address(world[1])
        carriers = [world.add_carrier(TcpCarrier), world.add_carrier(TlsCarrier)]
        for carrier in carriers:
            world.call_in(carrier)
            world.call_in(carrier)
            world.call_out(carrier, address=f"{SBC_NAME}:{carrier.port}")
            world.call_in(carrier).hold()
        world.await_copies()
        world[1].power_off()
        world.move_address(world[3])
        world.await_calls_at(world[3])
        for leg in world.legs:
            if leg.is_on_hold:
                leg.resume()
        world.await_echo()
        world.end_calls()
        for carrier in carriers:
            assert carrier.accepted.count(FLOATING_IP) > 1, f"the new node has not connected over {carrier.transport}: {carrier.accepted}"


def specific_listeners():
    with SpecificListenersWorld() as world:
        world.move_address(world[1])
        world.call_in(world.add_carrier(TcpCarrier))
        return outlive_power_loss(world)


def own_listeners():
    with OwnListenersWorld() as world:
        world.move_address(world[1])
        world.call_in(world.add_carrier(TcpCarrier))
        return outlive_power_loss(world)


def shared_port():
    with LanWorld({"rtp.shared_port": SHARED_PORT}) as world:
        world.move_address(world[1])
        world.call_in()
        return outlive_power_loss(world)


def over_ipv6():
    with Ipv6World() as world:
        world.move_address(world[1])
        return outlive_power_loss(world)


def nonlocal_bind():
    """With this sysctl, a node can bind an address that its host does not have."""
    with LanWorld() as world:
        for node in world.nodes:
            node.set_sysctl("ipv4/ip_nonlocal_bind", 1)
        world.move_address(world[1])
        return outlive_power_loss(world)


def behind_nat():
    with LanWorld({"sip.floating_advertised_ips": [PUBLIC_IP]}) as world:
        with world.carrier_host.inside():
            subprocess.run(["nft", NAT_RULES], check=True)
        world.public_ip = PUBLIC_IP
        world.move_address(world[1])
        return outlive_power_loss(world)


TESTS = [second_address]
LONG_TESTS = [two_addresses, tcp_and_tls, specific_listeners, own_listeners, shared_port, over_ipv6, nonlocal_bind, behind_nat]
