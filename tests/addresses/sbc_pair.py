"""A carrier whose two Kamailios share an address. The standby knows nothing of the active one's connections."""
import collections
import contextlib
import itertools
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from books import BookkeepingCarrier, Quirk, caller_of
from floating import CARRIER_HOST, ECHO_NUMBER, LanWorld
from kit.runner import skip
from kit.wait import DEADLINE_SECONDS, until
from lan import LanHost, ipv4
from sbc.servers import DNS_PORT, KAMAILIO_TLS_MODULES, PORTS, SBC_NAME, create_certificate, kamailio_at, name_server

SHARED_IP = ipv4(101)
CALLS_PER_SECOND = 5
TALK_SECONDS = 2
# The time after which VRRP moves an address with its default timers.
OUTAGE_SECONDS = 3.5


class Phones(BookkeepingCarrier):
    """`rings` has the INVITE transactions that have reached a phone, by the caller's number."""

    def __init__(self, world, region):
        self.rings = collections.defaultdict(set)
        super().__init__(world, region)

    def serve(self, request, leg, sequence):
        if request.method == "INVITE" and ";tag=" not in request["To"]:
            self.rings[caller_of(request)].add(request["Via"])
        super().serve(request, leg, sequence)


class Sbc(LanHost):
    """Kamailio on a host of its own, which is off the LAN until it gets the address."""

    def __init__(self, world, number):
        super().__init__(world.switch, number, SHARED_IP)
        self.unplug()
        self.world = world
        self.services = world.start(contextlib.ExitStack())
        self.services.enter_context(kamailio_at(self, world.phones, world.folder / f"kamailio-{number}.log"))

    def take_address(self):
        self.plug_in()
        for host in self.world[1], self.world.carrier_host:
            host.set_neighbour(SHARED_IP, self)

    def power_off(self):
        self.unplug()
        self.services.close()


class PairWorld(LanWorld):
    """One gateway, with a trunk in each direction over `transport`."""

    def __init__(self, transport):
        tls = {"listen": f"0.0.0.0:{PORTS['tls']}", "cert": "gateway.pem", "key": "gateway.key", "ca": "sbc.pem"}
        super().__init__({"sip.tls": tls, "sip.name_servers": f"{ipv4(CARRIER_HOST)}:{DNS_PORT}"}, numbers=(1,))
        self.transport = transport

    def carrier_ips(self):
        return [SHARED_IP]

    def create_cluster(self):
        create_certificate(self.folder, "gateway", "gateway.example.test")
        create_certificate(self.folder, "sbc", SBC_NAME)
        self.start(name_server(self.carrier_host, SHARED_IP))
        super().create_cluster()
        self.phones = self.add_carrier(Phones)
        self.active, self.standby = (self.start(contextlib.closing(Sbc(self, number))) for number in (21, 22))
        self.active.take_address()
        address = f"{SBC_NAME}:{PORTS[self.transport]}"
        trunk = {"name": "pair", "address": address, "transport": f"SIP_TRANSPORT_{self.transport.upper()}", "numbers": ["*"]}
        self.trunk_id = self[1].insist("SIP/CreateSIPOutboundTrunk", lambda: {"trunk": trunk})["sip_trunk_id"]
        self.await_same_revision()

    def call_through_sbc(self):
        """Makes an inbound call, whose connection Kamailio opens."""
        caller = next(self.callers)
        dialog = self.phones.dialog_to(ECHO_NUMBER, f"<sip:{caller}@{self.phones.ip}>", gateway=(SHARED_IP, PORTS["udp"]))
        dialog.uri = f"sip:{ECHO_NUMBER}@{self[1].ip}:{PORTS[self.transport]};transport={self.transport}"
        leg = self.phones.invite(dialog, caller, Quirk.NONE, DEADLINE_SECONDS)
        assert leg.is_live(), f"an inbound call is not answered: {leg.story}"

    def talk(self, caller):
        """Places a call and hangs up after a while. Returns the API's error if it is not answered."""
        request = {"sip_trunk_id": self.trunk_id, "sip_number": caller, "sip_call_to": ECHO_NUMBER, "room_name": caller}
        answer = self[1].ask("SIP/CreateSIPParticipant", request | {"wait_until_answered": True, "ringing_timeout": "10s"})
        if answer.status != 200:
            return f"{caller}: {answer.json()}"
        time.sleep(TALK_SECONDS)
        self[1].api("RoomService/DeleteRoom", {"room": caller})

    def place_calls(self, pool, seconds):
        """Returns the future result of `talk` for each call."""
        calls = []
        for caller in itertools.islice(self.callers, round(seconds * CALLS_PER_SECOND)):
            calls.append(pool.submit(self.talk, caller))
            time.sleep(1 / CALLS_PER_SECOND)
        return calls


def errors_of(calls):
    return [error for call in calls if (error := call.result())]


def lose_active_sbc(transport):
    if not shutil.which("kamailio") or not any(Path("/").glob(KAMAILIO_TLS_MODULES)):
        skip("not installed: kamailio, kamailio-tls-modules; run tests/setup")
    with PairWorld(transport) as world, ThreadPoolExecutor(max_workers=100) as pool:
        phones = world.phones
        world.call_through_sbc()
        before = world.place_calls(pool, 3)
        # An answer that is inside the active Kamailio is lost with it, and these phones do not repeat theirs.
        until("the calls are set up", lambda: sum(leg.acknowledged.is_set() for leg in list(phones.legs.values())) == len(before))

        world.active.power_off()
        during = world.place_calls(pool, OUTAGE_SECONDS)
        world.standby.take_address()
        after = world.place_calls(pool, 4)
        world[1].api("RoomService/DeleteRoom", {"room": "echo"})

        assert not errors_of(before + after), f"calls are lost: {errors_of(before + after)}"
        lost = len(errors_of(during))
        until("each phone gets a BYE", lambda: all(leg.ended_by for leg in list(phones.legs.values())))
        without_bye = [leg.story for leg in phones.legs.values() if leg.ended_by != "tandem"]
        assert not without_bye, f"phones have had to hang up: {without_bye}"
        twice = [caller for caller, invites in phones.rings.items() if len(invites) > 1]
        assert not twice, f"the callees of {twice} have rung twice"
        return f"{len(phones.legs)} BYEs; {lost} of {len(during)} calls lost while no host had the address"


def sbc_pair_over_tcp():
    return lose_active_sbc("tcp")


def sbc_pair_over_tls():
    return lose_active_sbc("tls")


LONG_TESTS = [sbc_pair_over_tcp, sbc_pair_over_tls]
