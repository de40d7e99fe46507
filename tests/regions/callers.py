"""Callers that talk in pairs and note when they hear each other, and a receiver of the webhooks that end their calls."""
import json
import selectors
import threading
import time
from dataclasses import dataclass

from carrier import Call, Carrier
from kit.api import new_trunk
from kit.rtp import PACKET_SECONDS
from kit.wait import until
from kit.webhooks import Webhooks

# The phones' host in us.
RECEIVER = ("10.77.0.29", 8080)
# For `World(settings=...)`.
WEBHOOKS = {"webhooks.urls": ["http://%s:%d/" % RECEIVER], "webhooks.include_events": ["call_ended"]}
# The carrier sends random octets. Silence, and the fade-out after a lost packet, have far fewer different ones.
MIN_DIFFERENT_OCTETS = 60
# Shorter times between two packets are jitter, and are not noted.
MIN_GAP_SECONDS = 3 * PACKET_SECONDS


@dataclass
class Gap:
    """A time in which a caller has not heard its partner."""

    call: Call
    begun_at: float
    ended_at: float


class Callers(Carrier):
    """A carrier whose calls listen too. While `status` is not 200, it gives re-INVITEs that status, or none for None."""

    def __init__(self, world, region):
        self.status = 200
        super().__init__(world, region)
        self.world = world
        self.ears = selectors.DefaultSelector()
        # The first time at which each call has heard its partner, by the gateway that has sent the audio.
        self.first_heard = {}
        self.last_heard = {}
        self.past_gaps = []
        self.threads.append(threading.Thread(target=self.hear))

    def dial_pairs(self, gateway, pairs):
        """Makes calls that meet in pairs, each pair in its own room, and waits until all hear their partners."""
        numbers = [new_trunk()["trunk"]["name"] for _ in range(pairs)]
        trunk = gateway.insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": {"name": numbers[0], "numbers": numbers}})
        rule = {"name": numbers[0], "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_callee": {}}}
        gateway.apply([{"dispatch_rule": rule}])
        self.world.await_same_revision()
        for number in numbers:
            for caller in "+4930111", "+4930222":
                self.dial_and_listen(gateway, number, caller)
        until("all callers hear their partners", lambda: all(self.first_heard.values()))

    def dial_and_listen(self, gateway, number, caller):
        """Makes a call that must be answered, and returns it."""
        call = self.dial(gateway, number, caller)
        assert call.response.status == 200, call.response
        self.first_heard[call] = {}
        self.ears.register(call.stream.socket, selectors.EVENT_READ, call)
        return call

    def longest_gaps(self, since):
        """Returns the seconds of each call's longest gap that has ended after `since`, or still lasts."""
        now = time.monotonic()
        longest = {call: max(0, now - at) for call, at in dict(self.last_heard).items()}
        for gap in list(self.past_gaps):
            if gap.ended_at > since and gap.call in longest:
                longest[gap.call] = max(longest[gap.call], gap.ended_at - gap.begun_at)
        return longest

    def gateways(self):
        return {call.gateway for call in self.calls.values()}

    def gaps(self, lost, since):
        """Waits until all callers hear through other gateways than `lost`. Returns the seconds that each has needed."""
        def first_times():
            addresses = {node.ip for node in lost}
            times = [[at for ip, at in dict(heard).items() if ip not in addresses] for heard in self.first_heard.values()]
            return all(times) and [min(of_call) for of_call in times]

        return sorted(at - since for at in until("all callers hear again", first_times))

    def hang_up(self):
        for call in self.calls.values():
            call.dialog.send("BYE")
            call.dialog.media_address = None

    def react(self, message):
        if self.status == 200 or message.method != "INVITE":
            super().react(message)
        elif self.status:
            self.respond(message, self.status)

    def hear(self):
        while self.is_talking:
            for key, _ in self.ears.select(PACKET_SECONDS):
                packet, (gateway, _) = key.fileobj.recvfrom(2048)
                if len(set(packet)) >= MIN_DIFFERENT_OCTETS:
                    self.note_audio(key.data, gateway)

    def note_audio(self, call, gateway):
        now = time.monotonic()
        former = self.last_heard.get(call, now)
        if now - former >= MIN_GAP_SECONDS:
            self.past_gaps.append(Gap(call, former, now))
        self.last_heard[call] = now
        self.first_heard[call].setdefault(gateway, now)


class CallEnds(Webhooks):
    """Receives the webhooks of a world with WEBHOOKS, for a `with` block."""

    def __init__(self, world):
        with world.phone_hosts["us"].inside():
            super().__init__(RECEIVER)

    def reasons(self, callers):
        """Returns the reason of each end of these callers' calls. A repeated delivery of the same body counts once."""
        bodies = {json.dumps(event): event["call"] for event in list(self.events)}
        return [call["reason"] for call in bodies.values() if call["sipCallId"] in callers.calls]

    def expect(self, callers, reason):
        until(f"the calls end with {reason}", lambda: len(self.reasons(callers)) >= len(callers.calls))
        assert self.reasons(callers) == [reason] * len(callers.calls), self.reasons(callers)
