"""Gateways, and calls between them and the phones of a carrier. Two calls meet in each room, and their phones listen to each other."""
import contextlib
import itertools
from dataclasses import dataclass

from audit import Ends
from books import BookkeepingCarrier, Leg, Quirk
from callers import WEBHOOKS
from kit import rtp
from kit.wait import DEADLINE_SECONDS, until
from network import NEARBY_MS
from servers import DNS_PORT, PORTS, SBC_NAME, create_certificate, name_server
from world import ALL_ROLES, GATEWAY, VOTER, RegionalNode, World

# The calls begin at 11, and its standby is 12. The voter is their witness. It is alone, so a busy machine causes no election.
TWO_GATEWAYS = {15: VOTER, 11: GATEWAY, 12: GATEWAY}
ONE_GATEWAY = {11: ALL_ROLES}
REGION = "eu"
# The length in samples of one period of a caller's and a callee's square wave: 400 and 1000 Hz.
CALLER_PERIOD = 20
CALLEE_PERIOD = 8
# A second of audio, which is more than any buffer on its way holds.
PROOF_PACKETS = 50
# Turns µ-law codes into the signs of loud samples.
SIGNS = bytes(ord("0") if code & 0x7F > 0x50 else ord("+") if code & 0x80 else ord("-") for code in range(256))


class ToneLeg(Leg):
    """A leg that sends the tone of its role, and counts the packets with the tone of the other role."""

    def __init__(self, carrier, dialog, caller, quirk):
        super().__init__(carrier, dialog, caller, quirk)
        self.is_caller = not dialog.invite
        own_period = CALLER_PERIOD if self.is_caller else CALLEE_PERIOD
        self.partner_period = CALLEE_PERIOD if self.is_caller else CALLER_PERIOD
        self.voice = (b"\x20" * (own_period // 2) + b"\xa0" * (own_period // 2)) * (rtp.PACKET_SAMPLES // own_period)
        self.partner_packets = 0
        self.name = caller
        self.refer_to = None

    def __repr__(self):
        return f"{'caller' if self.is_caller else 'callee'} {self.name} ({self.dialog.call_id})"

    def take_request(self, request, sequence):
        if request.method == "REFER":
            self.refer_to = request["Refer-To"]
        return super().take_request(request, sequence)

    def hear(self, payload, source):
        super().hear(payload, source)
        periods = payload.translate(SIGNS).replace(b"0", b"").count(b"+-")
        self.partner_packets += abs(periods - len(payload) / self.partner_period) <= 1


class Phones(BookkeepingCarrier):
    """The phones behind an SBC. They follow RFC 3261, and use UDP."""

    leg_class = ToneLeg


@dataclass
class Conversation:
    """An inbound and an outbound call in one room."""

    caller: ToneLeg
    callee: ToneLeg


class Gateway(RegionalNode):
    """A node with SIP over UDP, TCP and TLS, which trusts the certificate `sbc.pem`."""

    def default_settings(self):
        return super().default_settings() | {
            "sip.listeners": [{"transport": transport, "address": self.sip} for transport in ("udp", "tcp")],
            "sip.tls": {"listen": [f"{self.ip}:{PORTS['tls']}"], "cert": "gateway.pem", "key": "gateway.key", "ca": "sbc.pem"},
        }


class SbcWorld(World):
    """Gateways in one region, and the carrier's host with its phones and DNS. `start` adds a server for the life of the world."""

    node_class = Gateway

    def __init__(self, layout, settings=None):
        super().__init__(layout, round_trips=NEARBY_MS, settings=WEBHOOKS | (settings or {}))
        self.numbers_in_use = itertools.count()
        self.legs = []

    def create_cluster(self):
        self.voter = self.nodes[0]
        self.gateway = self[11]
        self.host = self.phone_hosts[REGION]
        self.phones = self.start(Phones(self, REGION))
        self.ends = self.start(Ends(self))
        self.start(name_server(self.host))
        create_certificate(self.folder, "gateway", "gateway.example.test")
        create_certificate(self.folder, "sbc", SBC_NAME)
        for node in self.nodes:
            node.settings["sip.name_servers"] = f"{self.host.ip}:{DNS_PORT}"
        super().create_cluster()

    @property
    def standby(self):
        return self[12]

    def start(self, context):
        return self.cleanup.enter_context(context)

    def add_inbound_trunk(self, rule_fields=None, **fields):
        """Lets each call of the carrier enter the room that is named like its called number."""
        trunk = {"name": "carrier", "allowed_addresses": [self.host.ip], **fields}
        rule = {"name": "rooms", "rule": {"dispatch_rule_callee": {}}, **(rule_fields or {})}
        self.voter.insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": trunk})
        self.voter.apply([{"dispatch_rule": rule}])
        self.await_same_revision()

    def add_outbound_trunk(self, address, transport):
        trunk = {"name": transport, "address": address, "transport": f"SIP_TRANSPORT_{transport.upper()}", "numbers": ["*"]}
        created = self.voter.insist("SIP/CreateSIPOutboundTrunk", lambda: {"trunk": trunk})
        self.await_same_revision()
        return created["sip_trunk_id"]

    def call_in(self, sbc_port, transport, fields=None):
        """Lets a phone call a new number at `gateway`, and returns the leg. Its `caller` is also the name of its room."""
        number = f"+1555{next(self.numbers_in_use):07}"
        dialog = self.phones.dialog_to(number, f"<sip:{number}@{self.host.ip}>", gateway=(self.host.ip, sbc_port))
        dialog.uri = f"sip:{number}@{self.gateway.ip}:{PORTS[transport]};transport={transport}"
        leg = self.phones.invite(dialog, number, Quirk.NONE, DEADLINE_SECONDS, fields)
        assert leg.is_live(), f"the call over {transport} is not answered: {leg.story}"
        leg.name = f"over {transport}"
        self.legs.append(leg)
        return leg

    def converse(self, sbc_port, transport, trunk):
        caller = self.call_in(sbc_port, transport)
        request = {"sip_trunk_id": trunk, "sip_number": caller.caller, "sip_call_to": "+14155550123", "room_name": caller.caller}
        self.gateway.api("SIP/CreateSIPParticipant", request | {"wait_until_answered": True})
        callee = next(leg for leg in list(self.phones.legs.values()) if leg.caller == caller.caller and leg is not caller)
        callee.name = caller.name
        self.legs.append(callee)
        return Conversation(caller, callee)

    def await_legs(self, expectation, is_met, legs=None):
        """Waits until a condition holds for all legs. A failure has the messages of those for which it does not."""
        legs = legs or self.legs
        try:
            until(expectation, lambda: all(map(is_met, legs)))
        except AssertionError as error:
            for leg in itertools.filterfalse(is_met, legs):
                error.add_note(f"{leg}: {'; '.join(text for _, text in leg.story)}")
            raise

    def await_audio(self, packets=PROOF_PACKETS):
        """Waits until each phone has heard this many more packets of its partner."""
        def has_heard(leg):
            assert leg.is_live(), f"{leg} has been hung up: {'; '.join(text for _, text in leg.story)}"
            return leg.partner_packets >= goals[leg]

        goals = {leg: leg.partner_packets + packets for leg in self.legs}
        self.await_legs("each phone hears its partner", has_heard)

    @contextlib.contextmanager
    def only_first_gateway(self):
        """Keeps new calls from the standby, which would place the outbound ones. Afterwards, it has a copy of each call."""
        standby = self.standby
        standby.insist("Admin/Drain", dict)
        yield
        assert not standby.metric("tandem_calls_active"), "the standby has placed a call"
        standby.insist("Admin/Undrain", dict)
        until("the standby has all copies", lambda: standby.metric('tandem_failover_copies{holder="standby"}') == len(self.legs))
        # A copy may be that of a call that still rang. UpdateParticipant succeeds only when the standby has the present state.
        for call in self.live_calls(self.legs):
            request = {"room": call["room_name"], "identity": call["participant_identity"], "name": "copied"}
            self.gateway.insist("RoomService/UpdateParticipant", lambda: request)

    def live_calls(self, legs):
        """Returns the API's description of each leg's call."""
        def listed():
            answer = self.voter.ask("Admin/ListCalls", {"which": "live"})
            calls = {call["sip_call_id"]: call for call in answer.json().get("calls", [])}
            found = [calls.get(leg.dialog.call_id) for leg in legs]
            return all(found) and found

        return until("all calls are listed", listed)

    def hang_up_at_gateway(self, legs):
        """Ends calls by the API, and expects that their phones get a BYE."""
        for call in self.live_calls(legs):
            self.voter.insist("Admin/HangUpCall", lambda: {"call_id": call["call_id"]})
        self.await_legs("each phone gets a BYE", lambda leg: leg.ended_by == "tandem", legs)

    def hang_up_at_phone(self, legs):
        """Sends BYEs, and expects that they end the calls. A timeout would end them too, but with another reason."""
        for leg in legs:
            leg.hang_up()
        self.await_legs("each call ends", self.ends.of, legs)
        for leg in legs:
            reasons = [end.call["reason"] for end in self.ends.of(leg)]
            assert reasons == ["caller-hangup" if leg.is_caller else "callee-hangup"], f"{leg} has ended with {reasons}"
