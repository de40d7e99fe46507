"""Callers that talk in pairs and note when they hear each other, and a receiver of the webhooks that end their calls."""
import http.server
import json
import selectors
import threading
import time
from dataclasses import dataclass

from carrier import PACKET_SECONDS, Carrier, Dialog
from phone import header
from world import until

RECEIVER_PORT = 8080
# For `World(sections=...)`. The receiver is at the phones' host in us.
WEBHOOKS = f'[webhooks]\nurls = ["http://10.77.0.29:{RECEIVER_PORT}/"]\ninclude_events = ["call_ended"]'
# The carrier sends random octets. Silence, and the fade-out after a lost packet, have far fewer different ones.
MIN_DIFFERENT_OCTETS = 60
# Shorter times between two packets are jitter, and are not noted.
MIN_GAP_SECONDS = 3 * PACKET_SECONDS


@dataclass
class Gap:
    """A time in which a caller has not heard its partner."""

    dialog: Dialog
    begun_at: float
    ended_at: float


class Callers(Carrier):
    """A carrier whose calls listen too. While `status` is not 200, it gives re-INVITEs that status, or none for None."""

    def __init__(self, world, region):
        super().__init__(world, region)
        self.world = world
        self.status = 200
        self.ears = selectors.DefaultSelector()
        # The first time at which each dialog has heard its partner, by the gateway that has sent the audio.
        self.first_heard = {}
        self.last_heard = {}
        self.past_gaps = []
        self.threads.append(threading.Thread(target=self.listen))

    def dial_pairs(self, gateway, pairs):
        """Makes calls that meet in pairs, each pair in its own room, and waits until all hear their partners."""
        numbers = [self.world.new_trunk()["trunk"]["name"] for _ in range(pairs)]
        trunk = gateway.insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": {"name": numbers[0], "numbers": numbers}})
        rule = {"name": numbers[0], "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_callee": {}}}
        gateway.apply([{"dispatch_rule": rule}])
        self.world.await_same_revision()
        for number in numbers:
            for caller in "+4930111", "+4930222":
                self.dial_and_listen(gateway, number, caller)
        until("all callers hear their partners", lambda: all(self.first_heard.values()))

    def dial_and_listen(self, gateway, number, caller):
        """Makes a call that must be answered, and returns its dialog."""
        dialog = self.dial(gateway, number, caller)
        assert dialog.status() == 200, dialog.response
        self.first_heard[dialog] = {}
        self.ears.register(dialog.rtp, selectors.EVENT_READ, dialog)
        return dialog

    def longest_gaps(self, since):
        """Returns the seconds of each dialog's longest gap that has ended after `since`, or still lasts."""
        now = time.monotonic()
        longest = {dialog: max(0, now - at) for dialog, at in dict(self.last_heard).items()}
        for gap in list(self.past_gaps):
            if gap.ended_at > since and gap.dialog in longest:
                longest[gap.dialog] = max(longest[gap.dialog], gap.ended_at - gap.begun_at)
        return longest

    def gateways(self):
        return {dialog.gateway for dialog in self.dialogs.values()}

    def gaps(self, lost, since):
        """Waits until all callers hear through other gateways than `lost`. Returns the seconds that each has needed."""
        def first_times():
            addresses = {node.ip for node in lost}
            times = [[at for ip, at in dict(heard).items() if ip not in addresses] for heard in self.first_heard.values()]
            return all(times) and [min(of_dialog) for of_dialog in times]

        return sorted(at - since for at in until("all callers hear again", first_times))

    def hang_up(self):
        for call_id, dialog in self.dialogs.items():
            fields = [f"{name}: {header(dialog.response, name)}" for name in ("From", "To", "Call-ID")]
            via = f"Via: SIP/2.0/UDP {self.address};branch=z9hG4bK{call_id}-BYE"
            lines = [f"BYE sip:{dialog.gateway} SIP/2.0", via, "Max-Forwards: 70", *fields, "CSeq: 2 BYE"]
            self.send(lines, "", (dialog.gateway, 5060))
            dialog.media = None

    def accept(self, request, source):
        if self.status == 200 or not request.startswith("INVITE"):
            super().accept(request, source)
        elif self.status:
            copied = [f"{name}: {header(request, name)}" for name in ("Via", "From", "To", "Call-ID", "CSeq")]
            self.send([f"SIP/2.0 {self.status} Refused", *copied], "", source)

    def listen(self):
        while self.is_open:
            for key, _ in self.ears.select(PACKET_SECONDS):
                packet, (gateway, _) = key.fileobj.recvfrom(2048)
                if len(set(packet)) >= MIN_DIFFERENT_OCTETS:
                    self.note_audio(key.data, gateway)

    def note_audio(self, dialog, gateway):
        now = time.monotonic()
        former = self.last_heard.get(dialog, now)
        if now - former >= MIN_GAP_SECONDS:
            self.past_gaps.append(Gap(dialog, former, now))
        self.last_heard[dialog] = now
        self.first_heard[dialog].setdefault(gateway, now)


class CallEnds:
    """Receives the webhooks of a world with WEBHOOKS, for a `with` block."""

    def __init__(self, world):
        events = self.events = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                events.append(json.loads(self.rfile.read(int(self.headers["Content-Length"]))))
                self.send_response(200)
                self.end_headers()

            def log_message(self, *_):
                pass

        with world.phone_hosts["us"].inside():
            self.server = http.server.ThreadingHTTPServer(("", RECEIVER_PORT), Handler)

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever).start()
        return self

    def __exit__(self, *_):
        self.server.shutdown()
        self.server.server_close()

    def reasons(self, callers):
        """Returns the reason of each end of these callers' calls. A repeated delivery of the same body counts once."""
        bodies = {json.dumps(event): event["call"] for event in list(self.events)}
        return [call["reason"] for call in bodies.values() if call["sipCallId"] in callers.dialogs]

    def expect(self, callers, reason):
        until(f"the calls end with {reason}", lambda: len(self.reasons(callers)) >= len(callers.dialogs))
        assert self.reasons(callers) == [reason] * len(callers.dialogs), self.reasons(callers)
