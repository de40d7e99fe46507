"""A project with its first key, and a carrier for it."""
import contextlib
import re
import secrets
import socket
import time

from kit import rtp
from kit.api import Api, ApiKey
from kit.sip import TIMEOUT_SECONDS, Phone
from servers import say_word

# Calls from carriers come from this address, for all projects.
CARRIER_IP = "127.0.0.2"
# All projects have chosen this name for their inbound trunks.
TRUNK_USER = "tandem"
# The number of the callers that use speech input.
SPEAKER = "+14155550112"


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


class TcpPhone(Phone):
    """Has one connection to the gateway, and reads only responses from it."""

    transport = "tcp"

    def __init__(self, user, gateway, ip):
        super().__init__(user, gateway, socket.create_connection(gateway, TIMEOUT_SECONDS, (ip, 0)))

    def transmit(self, octets, _destination):
        self.socket.sendall(octets)

    def read(self, flags=0):
        with contextlib.suppress(OSError):
            octets = self.socket.recv(65535, flags)
            self.is_open &= bool(octets)
            for message in re.split(rb"(?m)^(?=SIP/2\.0 )", octets):
                if message.strip():
                    self.receive(message, self.gateway)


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

    def call_from_carrier(self, phone, password, caller="+14155550111"):
        """Calls the project's number, and returns the dialog."""
        dialog = phone.dialog_to(self.number, shown=f"<sip:{caller}@{phone.ip}>")
        return dialog.authorized("INVITE", {}, password, 407)

    def add_script(self, caller, verbs):
        """Runs these TwiML verbs for the calls from one number."""
        attributes = {"tandem.voice.twiml": f"<Response>{verbs}</Response>"}
        rule = {"trunk_ids": [self.inbound], "inbound_numbers": [caller], "rule": {"dispatch_rule_individual": {}}, "attributes": attributes}
        self.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})

    def add_speech_input(self, name, action):
        """Lets the calls of `speak` wait for a word. The recogniser can tell them by the hint `of-NAME`."""
        self.add_script(SPEAKER, f'<Gather input="speech" hints="of-{name}" speechTimeout="auto" action="{action}"/><Pause length="60"/>')

    @contextlib.contextmanager
    def answered_call(self, caller="+14155550111", sdp=None):
        """Yields the dialog of a call from the carrier, and hangs up."""
        with self.phone(TRUNK_USER, CARRIER_IP) as phone:
            phone.sdp = sdp or phone.sdp
            dialog = self.call_from_carrier(phone, self.password, caller)
            answer = dialog.final()
            assert answer.status == 200, answer
            dialog.media_address = answer.media_address()
            try:
                yield dialog
            finally:
                dialog.send("BYE").final()

    @contextlib.contextmanager
    def speak(self):
        """Calls, and says one word. The call lasts until the end of the block."""
        with rtp.udp_socket(CARRIER_IP) as udp:
            stream = rtp.Stream(udp)
            with self.answered_call(SPEAKER, stream.sdp) as dialog:
                say_word(stream, dialog.media_address)
                yield
