"""A project with its first key, and a carrier for it."""
import secrets
import time

from kit import rtp
from kit.api import Api, ApiKey
from kit.sip import Phone

# Calls from carriers come from this address, for all projects.
CARRIER_IP = "127.0.0.2"
# All projects have chosen this name for their inbound trunks.
TRUNK_USER = "tandem"


class Carrier(Phone):
    """Accepts every call and registration. `callers` has the From of each INVITE, and `registered` the To of each REGISTER."""

    def __init__(self, ip):
        self.callers = []
        self.registered = []
        super().__init__("carrier", bound=rtp.udp_socket(ip))

    def react(self, message):
        super().react(message)
        if message.method == "INVITE":
            self.callers.append(message["From"])
            self.respond(message, 200, self.sdp)
        elif message.method == "REGISTER":
            self.registered.append(message["To"])
            self.respond(message, 200, Contact=message["Contact"], Expires=3600)
        self.forget()


class Customer(Api):
    """The editor of a new project, which has one number, the lent trunk `lent`, and a rule for its calls."""

    def __init__(self, node, name, number, lent):
        super().__init__(node.url)
        settings = {"name": name, "numbers": {"values": [number]}, "carriers": {"values": [lent]}}
        created = node.api("Admin/CreateProject", {"settings": settings})
        self.node = node
        self.number = number
        self.lent = lent
        self.project = created["project"]["id"]
        self.key = ApiKey(created["project"]["first_key"], created["secret"])
        self.password = secrets.token_hex(10)
        trunk = {"numbers": [number], "allowed_addresses": [CARRIER_IP], "auth_username": TRUNK_USER, "auth_password": self.password}
        self.inbound = self.api("SIP/CreateSIPInboundTrunk", {"trunk": trunk})["sip_trunk_id"]
        self.api("SIP/CreateSIPDispatchRule", {"trunk_ids": [self.inbound], "rule": {"dispatch_rule_callee": {}}})

    def set_state(self, state):
        """Changes the project as the operator, and returns the seconds that this has taken."""
        begun = time.monotonic()
        self.node.api("Admin/UpdateProject", {"id": self.project, "settings": {"state": state}})
        return time.monotonic() - begun

    def try_trunk(self, address, **fields):
        trunk = {"address": address, "numbers": [self.number], **fields}
        return self.ask("SIP/CreateSIPOutboundTrunk", {"trunk": trunk})

    def try_metadata(self, metadata):
        return self.ask("SIP/UpdateSIPInboundTrunk", {"sip_trunk_id": self.inbound, "update": {"metadata": metadata}})

    def try_call(self, **fields):
        """Places a call, by default over the lent trunk, and ends it after the answer."""
        room = secrets.token_hex(8)
        call = {"sip_trunk_id": self.lent, "sip_call_to": "+14155550199", "room_name": room, "wait_until_answered": True}
        answer = self.ask("SIP/CreateSIPParticipant", call | fields)
        self.ask("RoomService/DeleteRoom", {"room": room})
        return answer

    def add_account(self, user, trunk):
        self.api("Admin/CreateSIPAccount", {"account": {"user": user, "password": self.password, "outbound_trunk_id": trunk}})

    def phone(self, user, ip):
        return Phone(user, self.node.sip_address, rtp.udp_socket(ip))

    def send_from_account(self, phone, method, user):
        """Sends a request in the project's SIP domain, and returns its dialog."""
        dialog = phone.dialog_to(user, shown=f"<sip:{phone.user}@{self.project}>")
        dialog.remote = f"<sip:{user}@{self.project}>"
        return dialog.authorized(method, {}, self.password)

    def call_from_carrier(self, phone, password):
        """Calls the project's number, and returns the dialog."""
        dialog = phone.dialog_to(self.number, shown=f"<sip:+14155550111@{phone.ip}>")
        return dialog.authorized("INVITE", {}, password, 407)
