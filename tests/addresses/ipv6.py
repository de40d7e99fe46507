"""First steps on IPv6, with nodes that choose their own addresses."""
import contextlib
import socket

from floating import CARRIER_HOST
from kit.cluster import PEER_PORT
from kit.node import HTTP_PORT, SIP_PORT, Node
from kit.resources import work_folder
from kit.sip import Phone
from kit.wait import until
from lan import LanHost, Switch, ipv4, ipv6, with_prefix

FLOATING_IP = ipv6(100)


class ManagedNode(LanHost, Node):
    """`tandem serve` with these options, and with no address in its file."""

    def __init__(self, switch, folder, number, *options):
        LanHost.__init__(self, switch, number)
        Node.__init__(self, folder, number=number, ip="127.0.0.1")
        self.options = options

    def default_settings(self):
        return {"storage.dir": self.storage, f"api.keys.{self.key.name}": self.key.secret}

    def arguments(self):
        return [*super().arguments(), *self.options]


class Site(contextlib.ExitStack):
    """A LAN without a router, for a `with` block."""

    def __enter__(self):
        self.folder = self.enter_context(work_folder())
        self.switch = self.enter_context(contextlib.closing(Switch()))
        self.carrier_host = self.enter_context(contextlib.closing(LanHost(self.switch, CARRIER_HOST)))
        return self

    def add_host(self, number, *options):
        """Returns a node that does not run yet."""
        return self.enter_context(contextlib.closing(ManagedNode(self.switch, self.folder, number, *options)))

    def add_joining_host(self, number, first):
        token = first.cluster("token", "create").split()[0]
        return self.add_host(number, "--join", f"http://[{ipv6(first.number)}]:{HTTP_PORT}", "--token", token)

    def expect_sip(self, number, family):
        """`family` is the function `ipv4` or `ipv6`."""
        bound = self.carrier_host.socket_at(family(CARRIER_HOST), socket.SOCK_DGRAM)
        with Phone("probe", (family(number), SIP_PORT), bound) as phone:
            phone.dialog_to("probe").send("OPTIONS").ends_with(200)


def expect_members(first, numbers):
    expected = {number: f"[{ipv6(number)}]:{PEER_PORT}" for number in numbers}
    until(f"the members are {expected}", lambda: {number: one["address"] for number, one in first.members().items()} == expected)


def reports_floating_source(node):
    problems = node.insist("Admin/GetHealth", dict).json().get("problems", [])
    return any(problem["check"] == "settings" and f"from the floating address {FLOATING_IP}," in problem["text"] for problem in problems)


def without_ipv4():
    with Site() as site:
        first = site.add_host(1, "--init")
        first.remove_address(ipv4(1))
        site.enter_context(first)
        second = site.add_joining_host(2, first)
        second.remove_address(ipv4(2))
        site.enter_context(second).write()
        expect_members(first, [1, 2])
        site.expect_sip(2, ipv6)


def both_families():
    with Site() as site:
        first = site.enter_context(site.add_host(1, "--init", "--advertise", ipv6(1)))
        site.enter_context(site.add_joining_host(2, first)).write()
        expect_members(first, [1, 2])
        for family in ipv4, ipv6:
            site.expect_sip(1, family)


def floating_address_is_not_the_nodes():
    """Linux prefers the newest address of a network as the source."""
    with Site() as site:
        first = site.enter_context(site.add_host(1, "--init", "--bind", "::", "--advertise", ipv6(1)))
        second = site.add_joining_host(2, first)
        second.settings["sip.floating_ips"] = [FLOATING_IP]
        second.add_address(FLOATING_IP)
        assert f"src {FLOATING_IP} " in second.run_ip(f"route get {ipv6(1)}")
        site.enter_context(second)
        expect_members(first, [1, 2])
        until("the preferred source is reported", lambda: reports_floating_source(second))

        # keepalived does the same to an address with /128.
        second.run_ip(f"address change {with_prefix(FLOATING_IP)} dev eth0 preferred_lft 0")
        assert f"src {ipv6(2)} " in second.run_ip(f"route get {ipv6(1)}")
        assert not reports_floating_source(second)


LONG_TESTS = [without_ipv4, both_families, floating_address_is_not_the_nodes]
