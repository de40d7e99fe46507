"""A carrier that keeps its own books about each call, against which the cluster's records can be checked.

It follows RFC 3261 over UDP, and never hangs up for silence, like a mailbox or a carrier without session timers.
"""
import enum
import re
import socket
import threading
import time

from carrier import RegionalPhone
from kit import rtp
from kit.sip import RETRANSMIT_SECONDS, Message

# Timers B, F and H of RFC 3261.
TRANSACTION_SECONDS = 64 * RETRANSMIT_SECONDS
# A carrier that has other gateways does not wait for timer B.
DIAL_SECONDS = 4


def caller_of(invite: Message) -> str:
    return re.search("sip:([^@]*)", invite["From"])[1]


class Quirk(enum.Enum):
    """A way in which a peer makes it harder to move its call."""

    NONE = "ordinary"
    # Only packets of the gateway that it has called reach the peer.
    NAT = "behind NAT"
    # The peer sends its audio to the source of the first packet after each SDP, as SEMS does with symmetric RTP.
    LATCHES = "latches"
    # The peer sends all requests to the gateway with which the call began, as Sippy does. Its audio follows the SDP.
    KEEPS_CONTACT = "keeps the first Contact"
    # The peer answers each re-INVITE with 488.
    REJECTS = "rejects re-INVITEs"
    # Both NAT and REJECTS.
    STRICT = "admits one address and rejects re-INVITEs"


class Leg:
    """One dialog in the books. Times are seconds since 1970, or None. `story` has its messages, for a report."""

    # The payload of each packet that it sends.
    voice = rtp.SILENCE

    def __init__(self, carrier, dialog, caller, quirk):
        self.carrier = carrier
        self.dialog = dialog
        self.caller = caller
        self.quirk = quirk
        self.nat_peer = dialog.peer[0] if quirk in (Quirk.NAT, Quirk.STRICT) else None
        self.stream = rtp.Stream(carrier.host.socket(socket.SOCK_DGRAM))
        self.answered_at = None
        self.heard_at = None
        # The address in the last SDP, and the address to which the leg sends its audio.
        self.signalled_address = None
        self.destination = None
        self.is_learning = False
        self.has_moved = False
        # The time of the last packet from the signalled address.
        self.heard_gateway_at = 0
        # The time at which a gateway has answered the leg's BYE with 481.
        self.bye_rejected_at = None
        self.ended_at = None
        # "carrier" or "tandem".
        self.ended_by = None
        self.has_repeated_invite = False
        self.remote_sequence = 0
        self.statuses = {}
        self.acknowledged = threading.Event()
        self.ended = threading.Event()
        self.story = []

    def note(self, text):
        self.story.append((time.time(), text))

    def is_live(self):
        return bool(self.answered_at) and not self.ended_at

    def admits(self, ip):
        return self.nat_peer in (None, ip)

    def end(self, by):
        if not self.ended_at:
            self.ended_at = time.time()
            self.ended_by = by
            self.ended.set()

    def request(self, method, seconds, body="", fields=None):
        """Sends a request until its final response comes. Returns the status, or None after `seconds`."""
        with self.carrier.lock:
            self.dialog.send(method, fields, body=body)
            sequence, octets = self.dialog.sequence, self.dialog.last_request
        self.note(f"> {method} to {self.dialog.peer[0]}")
        with self.carrier.arrival:
            for _ in range(int(seconds / RETRANSMIT_SECONDS)):
                if self.carrier.arrival.wait_for(lambda: sequence in self.statuses, RETRANSMIT_SECONDS):
                    return self.statuses[sequence]
                self.has_repeated_invite |= method == "INVITE" and not self.answered_at
                self.carrier.transmit(octets, self.dialog.peer)

    def hang_up(self):
        if self.is_live():
            self.end("carrier")
            if self.request("BYE", TRANSACTION_SECONDS) == 481:
                self.bye_rejected_at = time.time()

    def expect_ack(self):
        """Ends a call whose answer is not acknowledged (RFC 3261 §13.3.1.4)."""
        if not self.acknowledged.wait(TRANSACTION_SECONDS):
            self.hang_up()

    def follow(self, message):
        """Takes the target and the media address of an offer or an answer."""
        is_first = not self.signalled_address
        if is_first:
            # RFC 3261 §12.1.1 and §12.1.2.
            self.dialog.routes = message.record_route() if message.method else message.record_route()[::-1]
        if is_first or self.quirk is not Quirk.KEEPS_CONTACT:
            self.dialog.follow(message)
        if address := message.media_address():
            # Packets that have arrived before the SDP must not be latched onto.
            self.receive_audio()
            self.has_moved |= not is_first and address[0] != self.signalled_address[0]
            self.signalled_address = self.destination = address
            self.is_learning = self.quirk is Quirk.LATCHES

    def take_response(self, response, sequence):
        is_new = sequence not in self.statuses
        self.statuses[sequence] = response.status
        if is_new:
            self.note(f"< {response} from {response.source[0]}")
        if "INVITE" not in response["CSeq"] or sequence != self.dialog.sequence:
            return
        if is_new and response.status == 200:
            self.answered_at = self.answered_at or time.time()
            self.follow(response)
        self.dialog.acknowledge(response)
        if is_new and response.status == 200 and self.ended_at:
            threading.Thread(target=self.request, args=["BYE", TRANSACTION_SECONDS], daemon=True).start()

    def take_request(self, request, sequence):
        """Returns the status for a new request within the dialog (RFC 3261 §12.2.2)."""
        if self.ended_at:
            return 481
        if sequence <= self.remote_sequence:
            return 500
        self.remote_sequence = sequence
        if request.method == "INVITE":
            if self.signalled_address and self.quirk in (Quirk.REJECTS, Quirk.STRICT):
                return 488
            self.follow(request)
        elif request.method == "BYE":
            self.end("tandem")
        return 200

    def exchange_audio(self):
        if self.destination:
            self.stream.send(self.voice, self.destination)
        self.receive_audio()

    def receive_audio(self):
        # An answer may come after the leg has given up, and closed its socket.
        if self.ended_at:
            return
        for payload_type, payload, source in self.stream.received_with_sources():
            # RTCP for the port below may arrive here.
            if payload_type == rtp.PCMU:
                self.hear(payload, source)

    def hear(self, _payload, source):
        self.heard_at = time.time()
        if source == self.signalled_address:
            self.heard_gateway_at = self.heard_at
        if self.is_learning:
            self.is_learning = False
            self.destination = source
            self.note("latches onto %s:%d" % source)


class BookkeepingCarrier(RegionalPhone):
    """A carrier for a `with` block, which answers every call at once. `legs` has its books, by Call-ID.

    `callee_quirks` has the quirk with which it answers a caller's number.
    """

    leg_class = Leg

    def __init__(self, world, region):
        self.legs = {}
        self.callee_quirks = {}
        self.responses = {}
        self.lock = threading.Lock()
        super().__init__(world, region)
        threading.Thread(target=self.exchange_audio, daemon=True).start()

    def dial(self, gateway, number, caller, quirk=Quirk.NONE, seconds=DIAL_SECONDS):
        """Calls a number, and returns the leg once it is answered, or has ended after `seconds`."""
        dialog = self.dialog_to(number, f"<sip:{caller}@{self.ip}>", gateway=gateway.sip_address)
        return self.invite(dialog, caller, quirk, seconds)

    def invite(self, dialog, caller, quirk, seconds, fields=None):
        leg = self.legs[dialog.call_id] = self.leg_class(self, dialog, caller, quirk)
        if leg.request("INVITE", seconds, leg.stream.sdp, fields) != 200:
            leg.end("carrier")
        return leg

    def exchange_audio(self):
        while self.is_open:
            with self.lock:
                for leg in list(self.legs.values()):
                    if leg.is_live():
                        leg.exchange_audio()
                    elif leg.ended_at:
                        leg.stream.socket.close()
            time.sleep(rtp.PACKET_SECONDS)

    def receive(self, octets, source):
        message = Message(octets, source)
        leg = self.legs.get(message["Call-ID"])
        if leg and not leg.admits(source[0]):
            return
        sequence = int(message["CSeq"].split()[0])
        with self.lock:
            if message.method == "ACK":
                if leg:
                    leg.acknowledged.set()
            elif message.method:
                self.serve(message, leg, sequence)
            elif leg and message.is_final():
                leg.take_response(message, sequence)
        with self.arrival:
            self.arrival.notify_all()

    def serve(self, request, leg, sequence):
        # A retransmission gets the same response again.
        transaction = (request["Via"], request.method)
        if transaction not in self.responses:
            if request.method == "INVITE" and ";tag=" not in request["To"]:
                leg = leg or self.answer(request)
            status = self.status_for(request, leg, sequence)
            self.responses[transaction] = (status, leg.stream.sdp if (request.method, status) == ("INVITE", 200) else "")
            if leg:
                leg.note(f"< {request} from {request.source[0]}: {status}")
        self.respond(request, *self.responses[transaction])

    def status_for(self, request, leg, sequence):
        # A CANCEL has no effect, because the answer has been sent (RFC 3261 §9.2).
        if request.method == "CANCEL":
            return 200
        if leg:
            return leg.take_request(request, sequence)
        return 481 if ";tag=" in request["To"] else 200

    def answer(self, invite):
        leg = self.add_callee(invite)
        self.accept(leg)
        return leg

    def add_callee(self, invite: Message) -> Leg:
        caller = caller_of(invite)
        quirk = self.callee_quirks.get(caller, Quirk.NONE)
        leg = self.legs[invite["Call-ID"]] = self.leg_class(self, self.dialog_of(invite), caller, quirk)
        return leg

    def accept(self, leg: Leg) -> None:
        leg.answered_at = time.time()
        threading.Thread(target=leg.expect_ack, daemon=True).start()
