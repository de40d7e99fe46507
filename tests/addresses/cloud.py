"""An Elastic IP that moves between two zones of a simulated cloud, with the files of examples/elastic-ip and keepalived."""
import contextlib
import functools
import http.server
import os
import subprocess
import threading
import time
from urllib.parse import parse_qs, urlsplit

from books import Quirk
from floating import ECHO_NUMBER, PRIORITIES, Gateway, LanWorld
from kit import ROOT
from kit.resources import program
from kit.wait import until
from lan import LanHost
from network import Namespace

PUBLIC_IP = "203.0.113.10"
# All other packets of the gateways leave from here, and only responses come back.
NAT_GATEWAY_IP = "203.0.113.99"
MARKER_IP = "169.254.0.51"
METADATA_IP = "169.254.169.254"
ZONES = {1: 1, 2: 2, 3: 2}
MAX_SILENCE_SECONDS = 2
# Stands in for the command line of AWS.
AWS = f"""#!/bin/sh
while [ "$1" != --private-ip-address ]; do shift; done
exec curl --silent --noproxy '*' "http://{METADATA_IP}/associate?ip=$2"
"""
# The mapping has no state, as in a cloud.
RULES = """
table ip cloud
delete table ip cloud
table ip cloud {{
    chain early {{
        type filter hook prerouting priority raw
        iif wan ip daddr 10.0.0.0/8 drop
        iif wan ip daddr {public} ip daddr set {private} notrack
        ip saddr {private} ip daddr 198.51.100.0/24 notrack
    }}
    chain gateway {{ type nat hook postrouting priority srcnat; oif wan snat to {gateway}; }}
    chain late {{ type filter hook postrouting priority 200; oif wan ip saddr {private} ip saddr set {public}; }}
}}
"""


class Internet(Namespace):
    """The carrier's host, which reaches only the public addresses of the cloud."""

    ip = "198.51.100.7"
    socket = LanHost.socket

    def __init__(self, router):
        super().__init__()
        self.run_ip(f"""
            link set lo up
            link add eth0 up type veth peer name wan netns /proc/{os.getpid()}/fd/{router.namespace}
            address add {self.ip}/24 dev eth0
        """)
        router.run_ip("address add 198.51.100.1/24 dev wan\nlink set wan up")
        self.run_ip("route add default via 198.51.100.1")


class Cloud:
    """The router of the zones, with the cloud's API and its metadata service.

    A mapping takes effect `delay` seconds after its request. With `reports_early`, the metadata shows it at once.
    """

    def __init__(self, world, router):
        self.world = world
        self.router = router
        self.delay = 0
        self.reports_early = False
        self.reported = None
        self.mapped = None
        self.mapped_at = None
        router.set_sysctl("ipv4/ip_forward", 1)
        for name in "all", "eth0":
            router.set_sysctl(f"ipv4/conf/{name}/send_redirects", 0)
        for zone in set(ZONES.values()):
            router.add_address(f"10.77.{zone}.1")
        router.run_ip(f"address add {METADATA_IP}/32 dev lo")

    def associate(self, private_ip):
        node = next(node for node in self.world.nodes if node.floating_ip == private_ip)
        if self.reports_early:
            self.reported = node
        timer = threading.Timer(self.delay, self.map_to, [node])
        timer.daemon = True
        timer.start()

    def map_to(self, node):
        with self.router.inside():
            rules = RULES.format(public=PUBLIC_IP, private=node.floating_ip, gateway=NAT_GATEWAY_IP)
            subprocess.run(["nft", "-f", "-"], input=rules, text=True, check=True)
        self.mapped_at = time.time()
        self.mapped = self.reported = node

    def answer(self, source_ip, url):
        """Returns the status and the body for a request of a host. Tokens and ids may be anything."""
        if url.path == "/associate":
            self.associate(parse_qs(url.query)["ip"][0])
        if "/ipv4-associations/" not in url.path:
            return 200, "value"
        holder = self.reported
        return (200, holder.floating_ip) if holder and holder.ip == source_ip else (404, "Not Found")

    @contextlib.contextmanager
    def serving(self):
        cloud = self

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.wfile.write(("HTTP/1.0 %d X\r\n\r\n%s" % cloud.answer(self.client_address[0], urlsplit(self.path))).encode())

            do_PUT = do_GET

        with self.router.inside():
            server = http.server.ThreadingHTTPServer((METADATA_IP, 80), Handler)
        with server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            yield self
            server.shutdown()


class ZoneGateway(Gateway):
    """A gateway in the network of its zone, with a second private address for the Elastic IP."""

    def __init__(self, world, number):
        zone = ZONES[number]
        self.floating_ip = f"10.77.{zone}.{100 + number}"
        self.state_dir = world.folder / f"floating-{number}"
        self.state_dir.mkdir()
        super().__init__(world, number, f"10.77.{zone}.{10 + number}")
        self.add_address(self.floating_ip)
        self.run_ip(f"route add default via 10.77.{zone}.1")

    def default_settings(self):
        return super().default_settings() | {
            "sip.floating_ips": [self.floating_ip],
            "sip.floating_advertised_ips": [PUBLIC_IP],
            "sip.floating_state_dir": str(self.state_dir),
        }

    def start_script(self):
        command = [ROOT / "examples/elastic-ip/elastic-ip", PUBLIC_IP, "eipalloc-0", self.floating_ip]
        environment = {"PATH": f"{self.folder}:{os.environ['PATH']}", "RUNTIME_DIRECTORY": self.state_dir}
        with self.inside():
            self.services.enter_context(program(command, self.folder / f"elastic-ip-{self.number}.log", environment))


class CloudWorld(LanWorld):
    """Node 1 is in one zone and has the Elastic IP, and the nodes 2 and 3 are in another."""

    floating_ip = PUBLIC_IP
    gateway_class = ZoneGateway

    def create_nodes(self):
        self.create_lan()
        # The router takes the place of the carrier's host, and so still receives the webhooks.
        self.cloud = self.start(Cloud(self, self.carrier_host).serving())
        self.internet = self.start(contextlib.closing(Internet(self.carrier_host)))
        (self.folder / "aws").write_text(AWS)
        (self.folder / "aws").chmod(0o755)
        return [self.start(contextlib.closing(self.gateway_class(self, number))) for number in self.numbers]

    def add_carrier(self, carrier_class):
        self.phone_hosts["internet"] = self.internet
        return self.start(carrier_class(self, "internet"))

    def carrier_ips(self):
        return [self.internet.ip]

    def holder(self):
        return until("the address is mapped to a running node", lambda: self.cloud.mapped in self.running() and self.cloud.mapped)

    def start_moving(self):
        """Starts keepalived and the script on every host, as in the guide."""
        for node, priority in zip(self.nodes, PRIORITIES):
            node.start_script()
            node.start_keepalived(MARKER_IP, priority, [other.ip for other in self.nodes if other is not node])
            self.holder()
        self.await_reported_holders(self[1], [self[1]])

    def start_calls(self):
        """Adds calls in both directions with a carrier that accepts every re-INVITE, and one call on hold."""
        self.call_in(quirk=Quirk.NONE)
        self.call_out(quirk=Quirk.NONE)
        self.call_in().hold()
        super().start_calls()

    def await_move(self, former):
        """Expects that all calls are heard soon after the mapping has left a node. Returns the seconds until the last one."""
        until("the mapping moves", lambda: self.cloud.mapped is not former, seconds=self.cloud.delay + 30)
        self.await_calls_at(self.cloud.mapped)
        talking = [leg for leg in self.legs if not leg.is_on_hold]
        # The former gateway may still be heard for a moment, so the audio is back at the end of the last gap.
        seconds = max(leg.heard_again_at() for leg in talking) - self.cloud.mapped_at
        assert seconds < MAX_SILENCE_SECONDS, f"the calls are heard {seconds:.2f} s after the mapping has moved"
        # A running gateway cannot know the moment of the move, so its last packets leave through the NAT gateway.
        for leg in self.legs:
            leg.audio_sources.discard(NAT_GATEWAY_IP)
        return max(seconds, 0)


def outlive(fail, delay, reports_early=False):
    with CloudWorld() as world:
        world.start_moving()
        world.start_calls()
        world.cloud.delay = delay
        world.cloud.reports_early = reports_early
        fail(world[1])
        seconds = world.await_move(world[1])
        offered = {leg.signalled_address[0] for leg in world.legs}
        assert offered == {PUBLIC_IP}, f"the carrier has been offered {offered}"
        world.end_calls()
        return f"heard {seconds:.2f} s after the mapping, {world.describe_gap([leg for leg in world.legs if not leg.is_on_hold])}"


def outliving(fault, fail, delay, reports_early=False):
    test = functools.partial(outlive, fail, delay, reports_early)
    test.__name__ = f"zones_{fault}_{delay}s" + "_reported_early" * reports_early
    return test


def zones_without_own_address():
    """The wait for the address is far too short, but no gateway has another address to offer."""
    with CloudWorld({"failover.address_timeout": "2s"}) as world:
        world.start_moving()
        world.start_calls()
        world.cloud.delay = 8
        world[1].kill()
        seconds = world.await_move(world[1])
        assert not any(leg.has_moved for leg in world.legs), world.legs
        world.end_calls()
        return f"heard {seconds:.2f} s after the mapping"


def return_to(holder):
    """Node 2 claims an address of its own that leads nowhere. The carrier accepts it, and the call is deaf."""
    with CloudWorld({"failover.address_timeout": "2s", "sip.advertised_ip": "203.0.113.77"}) as world:
        world.cloud.map_to(world[1])
        for node in world.nodes:
            node.start_script()
        world.await_reported_holders(world[1], [world[1]])
        leg = world.call_in(quirk=Quirk.NONE)
        world.await_copies()
        world[1].kill()
        until("the carrier accepts the re-INVITE", lambda: leg.has_moved)
        # Longer than a call without audio lasts after an ordinary move.
        time.sleep(12)
        world.cloud.map_to(world[holder])
        seconds = world.await_move(world[1])
        assert leg.signalled_address[0] == PUBLIC_IP, leg
        world.end_calls()
        return f"heard {seconds:.2f} s after the mapping"


def zones_deaf_call_returns():
    return return_to(2)


def zones_deaf_call_returns_at_third_node():
    return return_to(3)


def zones_wrong_holder():
    """Node 3 is told that it has the address, and never learns better. The packets go to node 1, and then to node 2."""
    with CloudWorld() as world:
        world.cloud.map_to(world[1])
        for node in world[1], world[2]:
            node.start_script()
        world.await_reported_holders(world[1], [world[1]])
        world.start_calls()
        (world[3].state_dir / PUBLIC_IP).touch()
        world.await_reported_holders(world[1], [world[1], world[3]])
        world.await_echo(packets=200)
        world[1].power_off()
        time.sleep(4)
        world.cloud.map_to(world[2])
        seconds = world.await_move(world[1])
        world.end_calls()
        return f"heard {seconds:.2f} s after the mapping"


def zones_outbound_call_at_wrong_holder():
    """Only node 3 is told that it has the address, and places a call. The audio goes to node 1, which is told later."""
    with CloudWorld() as world:
        world.cloud.map_to(world[1])
        (world[3].state_dir / PUBLIC_IP).touch()
        world.await_reported_holders(world[2], [world[3]])
        request = {"sip_trunk_id": world.add_outbound_trunk(world.carrier), "sip_number": next(world.callers), "sip_call_to": ECHO_NUMBER}
        world[2].api("SIP/CreateSIPParticipant", request | {"room_name": "echo", "participant_identity": "callee"})
        world.legs += until("the carrier gets the call", lambda: list(world.carrier.legs.values()))
        world[1].start_script()
        world.await_calls_at(world[1])
        world.end_calls()


def terminate(node):
    node.process.terminate()


FAULTS = {"sigterm": terminate, "kill": Gateway.kill, "power_loss": Gateway.power_off}
LONG_TESTS = [
    *(outliving(fault, fail, delay) for fault, fail in FAULTS.items() for delay in (1, 8, 20)),
    *(outliving(fault, fail, 8, reports_early=True) for fault, fail in FAULTS.items()),
    zones_without_own_address, zones_deaf_call_returns, zones_deaf_call_returns_at_third_node, zones_wrong_holder,
    zones_outbound_call_at_wrong_holder,
]
