"""A carrier that keeps its own books about each call, against which the cluster's records can be checked.

It follows RFC 3261 over UDP, and never hangs up for silence, like a mailbox or a carrier without session timers.
"""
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


class Leg:
    """One dialog in the books. Times are seconds since 1970, or None. `story` has its messages, for a report."""

    def __init__(self, carrier, dialog, caller, is_behind_nat=False):
        self.carrier = carrier
        self.dialog = dialog
        self.caller = caller
        # Only packets of the gateway that it has called reach such a leg.
        self.nat_peer = dialog.peer[0] if is_behind_nat else None
        self.stream = rtp.Stream(carrier.host.socket(socket.SOCK_DGRAM))
        self.answered_at = None
        self.heard_at = None
        self.ended_at = None
        # "carrier" or "tandem".
        self.ended_by = None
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

    def request(self, method, seconds, body=""):
        """Sends a request until its final response comes. Returns the status, or None after `seconds`."""
        with self.carrier.lock:
            self.dialog.send(method, body=body)
            sequence, octets = self.dialog.sequence, self.dialog.last_request
        self.note(f"> {method} to {self.dialog.peer[0]}")
        with self.carrier.arrival:
            for _ in range(int(seconds / RETRANSMIT_SECONDS)):
                if self.carrier.arrival.wait_for(lambda: sequence in self.statuses, RETRANSMIT_SECONDS):
                    return self.statuses[sequence]
                self.carrier.transmit(octets, self.dialog.peer)

    def hang_up(self):
        if self.is_live():
            self.end("carrier")
            self.request("BYE", TRANSACTION_SECONDS)

    def expect_ack(self):
        """Ends a call whose answer is not acknowledged (RFC 3261 §13.3.1.4)."""
        if not self.acknowledged.wait(TRANSACTION_SECONDS):
            self.hang_up()

    def take_response(self, response, sequence):
        is_new = sequence not in self.statuses
        self.statuses[sequence] = response.status
        if is_new:
            self.note(f"< {response} from {response.source[0]}")
        if "INVITE" not in response["CSeq"] or sequence != self.dialog.sequence:
            return
        if is_new and response.status == 200:
            self.dialog.follow(response)
            self.answered_at = time.time()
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
            self.dialog.follow(request)
        elif request.method == "BYE":
            self.end("tandem")
        return 200

    def exchange_audio(self):
        if self.dialog.media_address:
            self.stream.send(rtp.SILENCE, self.dialog.media_address)
        if list(self.stream.received()):
            self.heard_at = time.time()


class BookkeepingCarrier(RegionalPhone):
    """A carrier for a `with` block, which answers every call at once. `legs` has its books, by Call-ID."""

    def __init__(self, world, region):
        self.legs = {}
        self.responses = {}
        self.lock = threading.Lock()
        super().__init__(world, region)
        threading.Thread(target=self.exchange_audio, daemon=True).start()

    def dial(self, gateway, number, caller, is_behind_nat=False, seconds=DIAL_SECONDS):
        """Calls a number, and returns the leg once it is answered, or has ended after `seconds`."""
        dialog = self.dialog_to(number, f"<sip:{caller}@{self.ip}>", gateway=gateway.sip_address)
        leg = self.legs[dialog.call_id] = Leg(self, dialog, caller, is_behind_nat)
        if leg.request("INVITE", seconds, leg.stream.sdp) != 200:
            leg.end("carrier")
        return leg

    def exchange_audio(self):
        while self.is_open:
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
        caller = re.search("sip:([^@]*)", invite["From"])[1]
        leg = self.legs[invite["Call-ID"]] = Leg(self, self.dialog_of(invite), caller)
        leg.answered_at = time.time()
        threading.Thread(target=leg.expect_ack, daemon=True).start()
        return leg
