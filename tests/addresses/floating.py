"""Gateways with a floating address, and a carrier, on one LAN.

    with LanWorld() as world:
        world.move_address(world[1])
        world.call_in()
        world.await_copies()
        world[1].power_off()
        world.move_address(world[2])
        world.await_calls_at(world[2])
        world.end_calls()
"""
import contextlib
import itertools
import os
import shutil

from audit import Ends
from books import Quirk
from callers import WEBHOOKS
from echo_calls import EchoCarrier, SecureCarrier
from kit import ROOT
from kit.cluster import TlsCluster
from kit.node import HTTP_PORT, SIP_PORT, Node, use_build
from kit.resources import program
from kit.runner import skip
from kit.wait import DEADLINE_SECONDS, until
from lan import LanHost, Switch, ipv4, ipv6, with_prefix
from network import require_namespaces
from sbc.servers import PORTS, SBC_NAME
from world import ALL_ROLES

FLOATING_IP = ipv4(100)
# The region and the host at which WEBHOOKS has its receiver.
REGION = "us"
CARRIER_HOST = 29
ECHO_NUMBER = "+14155550100"
PRIORITIES = [200, 150, 100]
# A second of audio, which is more than any buffer on its way holds.
PROOF_PACKETS = 50
MAX_DURATION_ERROR_SECONDS = 2


def prepare(profile):
    """Prepares a program to create worlds. Unless TANDEM names a binary, they run the one of this Cargo profile."""
    require_namespaces()
    use_build(profile)
    if missing := [name for name in ("curl", "haproxy", "keepalived", "nft", "openssl") if not shutil.which(name)]:
        skip(f"not installed: {', '.join(missing)}; run tests/setup")


class Gateway(LanHost, Node):
    """A node with all roles, on a host of its own."""

    region = REGION
    roles = ALL_ROLES

    def __init__(self, world, number, ip=None):
        # cluster/haproxy.cfg expects the nodes at the hosts 11 to 13.
        LanHost.__init__(self, world.switch, 10 + number, ip)
        Node.__init__(self, world.folder, world.settings, number, self.ip)
        self.world = world
        self.services = world.start(contextlib.ExitStack())

    def default_settings(self):
        return super().default_settings() | {
            "node.region": self.region,
            "http.listen": f"0.0.0.0:{HTTP_PORT}",
            "sip.listeners": [{"transport": transport, "address": f"0.0.0.0:{SIP_PORT}"} for transport in ("udp", "tcp")],
            "sip.floating_ips": [FLOATING_IP],
        }

    def start_keepalived(self, ip, priority, unicast_peers=()):
        example = (ROOT / "examples/keepalived/keepalived.conf").read_text()
        if unicast_peers:
            example = example.replace("    virtual_ipaddress", "unicast_peer {\n%s\n}\nvirtual_ipaddress" % "\n".join(unicast_peers))
        file = self.folder / f"keepalived-{self.number}.conf"
        file.write_text(example.replace("203.0.113.10/24", with_prefix(ip)).replace("priority 200", f"priority {priority}"))
        options = f"--dont-fork --log-console --no-syslog --vrrp --use-file={file} --pid={file}.pid --vrrp_pid={file}.vrrp"
        with self.inside():
            # A proxy in the environment would get the requests of the check.
            self.services.enter_context(program(["keepalived", *options.split()], file.with_suffix(".log"), {"PATH": os.environ["PATH"]}))
        until(f"keepalived at {self} is ready", lambda: "Entering BACKUP STATE" in file.with_suffix(".log").read_text())

    def power_off(self):
        """Ends the host's programs without a packet that would tell the others."""
        self.unplug()
        self.kill()
        self.services.close()

    def copies(self, holder):
        return self.metric(f'tandem_failover_copies{{holder="{holder}"}}') or 0


class LanWorld(TlsCluster):
    """A running cluster, for a `with` block. No host has the floating address at first. `legs` has the calls of all carriers."""

    floating_ip = FLOATING_IP

    def __init__(self, settings=None, numbers=(1, 2, 3), binary=None):
        super().__init__(numbers, WEBHOOKS | (settings or {}), in_memory=True, binary=binary)
        self.callers = (f"+1666{serial:07}" for serial in itertools.count())
        self.trunk_serials = itertools.count()
        self.legs = []
        # The floating address as the carrier sees it.
        self.public_ip = self.floating_ip

    def start(self, context):
        return self.cleanup.enter_context(context)

    def add_host(self, number):
        return self.start(contextlib.closing(LanHost(self.switch, number)))

    def add_carrier(self, carrier_class):
        return self.start(carrier_class(self, REGION))

    def create_lan(self):
        self.switch = self.start(contextlib.closing(Switch()))
        self.carrier_host = self.add_host(CARRIER_HOST)
        self.phone_hosts = {REGION: self.carrier_host}

    def create_nodes(self):
        self.create_lan()
        return [self.start(contextlib.closing(Gateway(self, number))) for number in self.numbers]

    def carrier_ips(self):
        return [ipv4(CARRIER_HOST), ipv6(CARRIER_HOST)]

    def create_cluster(self):
        self.ends = self.start(Ends(self))
        self.carrier = self.add_carrier(EchoCarrier)
        self.secure_carrier = self.add_carrier(SecureCarrier)
        super().create_cluster()
        trunk = {
            "name": "carrier",
            "numbers": [ECHO_NUMBER],
            "allowed_addresses": self.carrier_ips(),
            "media_encryption": "SIP_MEDIA_ENCRYPT_ALLOW",
            "tls_name": SBC_NAME,
        }
        trunk_id = self[1].insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": trunk})["sip_trunk_id"]
        self[1].apply([{"dispatch_rule": {"name": "echo", "trunk_ids": [trunk_id], "rule": {"dispatch_rule_direct": {"room_name": "echo"}}}}])
        self.await_same_revision()

    def start_keepalived(self, *nodes):
        """Lets keepalived move the address between these nodes. The first one gets it."""
        for node, priority in zip(nodes, PRIORITIES):
            node.start_keepalived(self.floating_ip, priority)
            self.holder()

    def holder(self):
        """Waits until exactly one running node has the address, and returns it."""
        def only_holder():
            holders = [node for node in self.running() if node.has_address(self.floating_ip)]
            return len(holders) == 1 and holders[0]

        return until("one node has the address", only_holder)

    def move_address(self, target, ip=None):
        """Moves an address without keepalived, as a cloud's API does."""
        ip = ip or self.floating_ip
        for node in self.nodes:
            if node.has_address(ip):
                node.remove_address(ip)
        target.add_address(ip)
        self.carrier_host.set_neighbour(ip, target)

    def await_reported_holders(self, observer, holders):
        def reported():
            addresses = observer.status().get("floating_ips", [])
            return {int(number) for address in addresses if address["ip"] == self.public_ip for number in address.get("holder_ids", [])}

        until(f"{observer} reports the address at {holders}", lambda: reported() == {node.number for node in holders})

    def add_outbound_trunk(self, carrier, **fields):
        trunk = {
            "name": f"{carrier.address}-{next(self.trunk_serials)}",
            "address": carrier.address,
            "transport": f"SIP_TRANSPORT_{carrier.transport.upper()}",
            "numbers": ["*"],
            "source_ip": self.public_ip,
        }
        created = self.running()[0].insist("SIP/CreateSIPOutboundTrunk", lambda: {"trunk": trunk | fields})
        self.await_same_revision()
        return created["sip_trunk_id"]

    def call_in(self, carrier=None, quirk=Quirk.STRICT, ip=None, number=ECHO_NUMBER):
        carrier = carrier or self.carrier
        caller = next(self.callers)
        dialog = carrier.dialog_to(number, f"<sip:{caller}@{carrier.address}>", gateway=(ip or self.public_ip, PORTS[carrier.transport]))
        leg = carrier.invite(dialog, caller, quirk, DEADLINE_SECONDS)
        assert leg.is_live(), f"a call is not answered: {leg}"
        self.legs.append(leg)
        return leg

    def call_out(self, carrier=None, quirk=Quirk.STRICT, **trunk_fields):
        """Asks a node without the address for a call over a new trunk, whose `source_ip` is the address."""
        carrier = carrier or self.carrier
        caller = next(self.callers)
        carrier.callee_quirks[caller] = quirk
        holder = self.holder()
        requester = next(node for node in self.running() if node is not holder)
        self.await_reported_holders(requester, [holder])
        request = {"sip_trunk_id": self.add_outbound_trunk(carrier, **trunk_fields), "sip_number": caller, "sip_call_to": ECHO_NUMBER}
        requester.api("SIP/CreateSIPParticipant", request | {"room_name": "echo", "participant_identity": caller, "wait_until_answered": True})
        leg = next(leg for leg in list(carrier.legs.values()) if leg.caller == caller)
        assert leg.admits(self.public_ip) and leg.signalled_address[0] == self.public_ip, f"a call has come from another address: {leg}"
        self.legs.append(leg)
        return leg

    def start_calls(self):
        """Makes an inbound call with RTP, one with SRTP and an outbound call, and waits until they can outlive their gateway."""
        self.call_in()
        self.call_in(self.secure_carrier)
        self.call_out()
        self.await_copies()

    def await_legs(self, expectation, is_met, legs):
        """Waits until a condition holds for all legs. A failure has the messages of those for which it does not."""
        try:
            until(expectation, lambda: all(map(is_met, legs)))
        except AssertionError as error:
            error.add_note("".join(repr(leg) for leg in legs if not is_met(leg)))
            raise

    def await_echo(self, legs=None, packets=PROOF_PACKETS):
        """Waits until each leg that is not on hold has heard this many more packets of its tone."""
        goals = {leg: len(leg.echo_times) + packets for leg in legs or self.legs if not leg.is_on_hold}
        self.await_legs("each call hears its echo", lambda leg: len(leg.echo_times) >= goals[leg] or not leg.is_live(), goals)
        ended = [leg for leg in legs or self.legs if not leg.is_live() or self.ends.of(leg)]
        assert not ended, f"calls have ended: {ended}"

    def await_copies(self):
        """Waits until all calls talk, and each running node has them all: as their primary, or as a standby."""
        for node in self.running():
            until(f"{node} has all copies", lambda: node.copies("owner") + node.copies("standby") >= len(self.legs))
        # The first copy of an outbound call is one from before the answer. The next one takes far less time than this.
        self.await_echo()

    def await_calls_at(self, holder):
        """Waits until all calls talk through one node, and the others have none."""
        for node in self.running():
            expected = len(self.legs) if node is holder else 0
            self.await_legs(f"{node} has {expected} calls", lambda _: (node.metric("tandem_calls_active") or 0) == expected, self.legs)
        self.await_echo()

    def records(self, leg):
        return self.running()[0].ask("Admin/ListCalls", {"which": "all", "sip_call_id": leg.dialog.call_id}).json().get("calls", [])

    def end_calls(self, legs=None):
        """Ends calls by the carrier and by the API in turn, and checks their ends."""
        legs = legs or self.legs
        reasons = {leg: hang_up(leg) for leg, hang_up in zip(legs, itertools.cycle([self.hang_up_at_carrier, self.hang_up_by_api]))}
        self.await_idle()
        for leg, reason in reasons.items():
            self.check_end(leg, reason, leg.ended_at)
            leg.check_audio()

    def hang_up_at_carrier(self, leg):
        """Returns the reason that the call's record must have, as `hang_up_by_api` does."""
        leg.hang_up()
        assert leg.statuses.get(leg.dialog.sequence) == 200, f"a BYE has failed: {leg}"
        return "callee-hangup" if leg.dialog.invite else "caller-hangup"

    def hang_up_by_api(self, leg):
        (call,) = until("the call is listed", lambda: self.records(leg))
        self.running()[-1].insist("Admin/HangUpCall", lambda: {"call_id": call["call_id"]})
        self.await_legs("the carrier gets a BYE", lambda leg: leg.ended_by == "tandem", [leg])
        assert leg.bye_source == leg.signalled_address[0], f"a BYE has come from another address: {leg}"
        return "removed"

    def await_idle(self):
        """Waits until no node has a call or a copy, from which a second end could come."""
        for node, gauge in itertools.product(self.running(), ["tandem_calls_active", "tandem_failover_copies", "tandem_rtp_legs"]):
            until(f"{gauge} is 0 at {node}", lambda: not node.metric(gauge))

    def check_end(self, leg, reason, ended_at):
        """Expects one webhook and one record, with the duration in the carrier's books."""
        self.await_legs("the end is reported", self.ends.of, [leg])
        reasons = [end.call["reason"] for end in self.ends.of(leg)]
        assert reasons == [reason], f"a call has ended with {reasons}, not with {reason}: {leg}"
        (record,) = until("the call has a record", lambda: [record for record in self.records(leg) if record.get("ended_at")])
        seconds = ended_at - leg.answered_at
        assert record["reason"] == reason, record
        assert abs(record.get("duration_seconds", 0) - seconds) <= MAX_DURATION_ERROR_SECONDS, f"the call has lasted {seconds:.1f} s: {record}"

    def describe_gap(self, legs=None):
        return f"longest gap {max(leg.longest_gap() for leg in legs or self.legs):.2f} s"
