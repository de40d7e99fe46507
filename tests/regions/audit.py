"""Compares the books of carriers with a cluster's records, feed, stats and webhooks."""
import collections
import json
import threading
import time
from datetime import datetime

from books import TRANSACTION_SECONDS
from callers import CallEnds
from kit.wait import until
from wrong_clocks import ERROR_SECONDS, error_of

# How long a leg may go on after its end is due, while a node can reach it.
MAX_OVERSTAY_SECONDS = 60
# How long a leg may be without audio in either direction, while no fault is in the way. A gateway needs several offers at worst.
MAX_DEAF_SECONDS = 30
# A shorter gap in the audio is a move, or a busy machine.
MAX_GAP_SECONDS = 2
# Nodes need this long after a fault to connect to each other again.
RECOVERY_SECONDS = 10
# The audio of a call may be on its way when its end is reported.
MAX_LATE_AUDIO_SECONDS = 2
# Each move shortens a call by the time that its copy has spent on the way.
MAX_DURATION_ERROR_SECONDS = 2
MAX_FIGURE_DEVIATION = 0.01
# Longer than `failover.max_outage` and the timeout of an empty room together.
SETTLE_SECONDS = 120
SAMPLE_SECONDS = 0.25
IDLE_GAUGES = ["tandem_calls_active", "tandem_participants", "tandem_rooms", "tandem_rtp_legs", "tandem_failover_copies"]
PEER_HANGUPS = ("caller-hangup", "callee-hangup")

End = collections.namedtuple("End", "reported_at call")


def unix_time(text):
    return datetime.fromisoformat(text).timestamp()


class Ends(CallEnds):
    """Keeps the ends of each call by Call-ID. A repeated delivery of the same body counts once."""

    def __init__(self, world):
        super().__init__(world)
        self.on_event = self.keep
        self.bodies = collections.defaultdict(dict)

    def keep(self, event):
        self.bodies[event["call"]["sipCallId"]].setdefault(json.dumps(event), End(time.time(), event["call"]))

    def of(self, leg):
        """Returns the ends of the call that has served a leg.

        A repeated INVITE begins a second call if the floating address has moved meanwhile. The first one is left out, if it
        has ended as it must: unanswered, and with `node-lost`.
        """
        ends = list(self.bodies[leg.dialog.call_id].values())
        call_ids = {end.call["callId"] for end in ends}
        unanswered = [end for end in ends if end.call["reason"] == "node-lost" and not end.call.get("answeredAt")]
        if leg.has_repeated_invite and len(call_ids) == 2 and unanswered:
            ends.remove(unanswered[0])
        return ends


class Audit:
    """Watches calls from now on. Legs with the same caller are one conversation."""

    def __init__(self, world, carriers, ends):
        self.world = world
        self.carriers = carriers
        self.ends = ends
        self.hung_up = set()
        self.overstays = collections.Counter()
        # The seconds for which each leg has been deaf since it last had audio, and the longest such time.
        self.deaf_seconds = collections.Counter()
        self.longest_deaf_seconds = collections.Counter()
        # The last time at which a fault has been in the way of each leg.
        self.obstructed_at = collections.Counter()
        self.violations = 0
        threading.Thread(target=self.watch, daemon=True).start()

    def legs(self):
        return [leg for carrier in self.carriers for leg in list(carrier.legs.values()) if leg.answered_at]

    def expect_end(self, leg):
        """Notes that the cluster has acknowledged a request to hang a leg up."""
        leg.note("HangUpCall is acknowledged")
        self.hung_up.add(leg)

    def overdue(self):
        """Returns the live legs whose partner has ended, that were hung up by a request, or whose end has been reported."""
        legs = self.legs()
        ended_callers = {leg.caller for leg in legs if leg.ended_at}
        return [leg for leg in legs if leg.is_live() and (leg.caller in ended_callers or leg in self.hung_up or self.ends.of(leg))]

    def watch(self):
        while True:
            time.sleep(SAMPLE_SECONDS)
            for leg in self.overdue():
                if any(leg.admits(ip) and self.world.reaches(node, leg.carrier.host) for ip, node in self.world.nodes_by_ip().items()):
                    self.overstays[leg] += SAMPLE_SECONDS
            for leg in self.legs():
                if leg.signalled_address and (leg.ended_at or time.time()) > time.time() - TRANSACTION_SECONDS:
                    self.watch_audio(leg)

    def watch_audio(self, leg):
        """Watches a leg that is live, or whose BYE may still be on its way."""
        nodes = self.world.nodes_by_ip()
        gateway = nodes.get(leg.signalled_address[0])
        # The gateway at which the leg's requests arrive may be another one.
        target = nodes.get(leg.dialog.peer[0])
        if not gateway or not target:
            self.obstructed_at[leg] = time.time()
            return
        is_obstructed = self.world.is_obstructed(gateway, leg.carrier.host)
        can_pass_on = target is gateway or self.world.reaches(target, gateway)
        if not leg.bye_rejected_at and (is_obstructed or not can_pass_on):
            self.obstructed_at[leg] = time.time()
        if not leg.is_live():
            return
        if leg.destination == leg.signalled_address and leg.heard_gateway_at > time.time() - MAX_GAP_SECONDS:
            self.deaf_seconds[leg] = 0
        elif not is_obstructed:
            self.deaf_seconds[leg] += SAMPLE_SECONDS
            self.longest_deaf_seconds[leg] = max(self.longest_deaf_seconds[leg], self.deaf_seconds[leg])

    def awaits_audio(self, caller):
        """Whether a leg of a conversation has latched onto a former gateway, and the cluster still has time to mend that."""
        legs = [leg for leg in self.legs() if leg.caller == caller and leg.is_live()]
        return any(leg.destination != leg.signalled_address and self.deaf_seconds[leg] <= MAX_DEAF_SECONDS for leg in legs)

    def conclude(self, feed):
        """Ends the remaining calls, and reports what does not agree. All faults must be mended."""
        self.settle("the overdue legs end", lambda: all(self.overstays[leg] > MAX_OVERSTAY_SECONDS for leg in self.overdue()))
        overdue = self.overdue()
        for leg in self.legs():
            if leg not in overdue:
                leg.hang_up()
        self.settle("nothing is left over", lambda: not self.leftovers() and all(map(self.ends.of, self.legs())))
        for leftover in self.leftovers():
            self.report(leftover)

        records = {record["call_id"]: record for record in self.world.nodes[0].calls("all")}
        for leg in self.legs():
            self.check_leg(leg, records)
        self.check_stats(list(records.values()))
        self.check_feed(feed)
        reasons = collections.Counter(record.get("reason") for record in records.values())
        print(f"{len(self.legs())} answered legs: {dict(reasons)}")
        moved = collections.Counter(leg.quirk.value for leg in self.legs() if leg.has_moved)
        print(f"legs that have moved: {dict(moved)}")
        print(f"the longest that a leg has been deaf: {max(self.longest_deaf_seconds.values(), default=0):.1f} s")
        for leg, seconds in self.overstays.most_common(1):
            print(f"the longest that a leg has gone on after its end was due: {seconds:.1f} s")
            self.tell_conversation(leg)

    def settle(self, expectation, attempt):
        try:
            until(expectation, attempt, SETTLE_SECONDS)
        except AssertionError as error:
            self.report(error)

    def leftovers(self):
        values = {(node, gauge): node.metric(gauge) for node in self.world.nodes for gauge in IDLE_GAUGES}
        return [f"{node} has {gauge} {value:.0f}" for (node, gauge), value in values.items() if value]

    def check_leg(self, leg, records):
        ends = self.ends.of(leg)
        record = ends and records.get(ends[0].call["callId"])
        if self.overstays[leg] > MAX_OVERSTAY_SECONDS:
            self.report(f"a leg has gone on for {self.overstays[leg]:.0f} s after its end was due", leg)
        if self.longest_deaf_seconds[leg] > MAX_DEAF_SECONDS:
            self.report(f"a leg has been deaf for {self.longest_deaf_seconds[leg]:.0f} s", leg)
        if len(ends) != 1 or not record:
            self.report(f"a call has {len(ends)} ends and {'a' if record else 'no'} record", leg)
            return
        (end,) = ends
        if (leg.heard_at or 0) > end.reported_at + MAX_LATE_AUDIO_SECONDS:
            self.report("a call has had audio after its end", leg)
        if end.call["reason"] != record.get("reason"):
            self.report(f"the record has the reason {record.get('reason')}, and the webhook another", leg)
        if record.get("reason") in PEER_HANGUPS and leg.ended_by != "carrier":
            self.report("the record blames a peer that has not hung up", leg)
        self.check_duration(leg, record, end)
        ended_at = self.ended_at(end)
        if record.get("reason") == "audio-not-moved" and self.obstructed_at[leg] < ended_at - MAX_DEAF_SECONDS:
            self.report("a call has ended as deaf, although no fault was in its way", leg)
        if leg.bye_rejected_at and self.obstructed_at[leg] + RECOVERY_SECONDS < leg.bye_rejected_at < ended_at - MAX_GAP_SECONDS:
            self.report("a BYE has got 481, although its call went on", leg)

    def ended_at(self, end):
        """Returns the reported end of a call by the true clock, or the earliest that it can be for an unanswered call."""
        legs = [leg for leg in self.legs() if leg.dialog.call_id == end.call["sipCallId"]]
        error = ERROR_SECONDS
        if legs and end.call.get("answeredAt"):
            error = error_of(unix_time(end.call["answeredAt"]), legs[0].answered_at)
        # The event that a killed process leaves for its successor has no end time.
        return unix_time(end.call.get("endedAt", end.call["startedAt"])) - error

    def check_duration(self, leg, record, end):
        """A gateway may learn of an answer or a hang-up late, so the billed time is counted from its own answer."""
        if not record.get("answered_at"):
            return
        answered_at = unix_time(record["answered_at"])
        billed_until = answered_at - error_of(answered_at, leg.answered_at) + record.get("duration_seconds", 0)
        excess = billed_until - end.reported_at
        if excess > MAX_DURATION_ERROR_SECONDS:
            self.report(f"a call is billed for {excess:.0f} s after its end was reported", leg)
        if record.get("reason") in PEER_HANGUPS and leg.ended_at - billed_until > MAX_DURATION_ERROR_SECONDS:
            self.report(f"the last {leg.ended_at - billed_until:.0f} s of a call are not billed", leg)

    def check_stats(self, records):
        stats = self.world.nodes[-1].api("Admin/GetCallStats", {})["total"]["stats"]
        expected = {
            "answered": sum(bool(record.get("answered_at")) for record in records),
            "minutes": sum(record.get("duration_seconds", 0) for record in records) / 60,
        }
        for name, value in expected.items():
            print(f"{name}: {float(stats[name]):.1f} in the stats, {value:.1f} in the records")
            if abs(float(stats[name]) - value) > MAX_FIGURE_DEVIATION * value:
                self.report(f"the figure `{name}` differs from the records")

    def check_feed(self, feed):
        def has_caught_up():
            # An estimated end may be written late, so the records must be the same before and after the last page.
            before = self.world.nodes[0].calls("ended")
            return feed.read_page() and before == self.world.nodes[0].calls("ended") and before

        records = until("the feed is complete", has_caught_up, SETTLE_SECONDS)
        print(f"feed: {feed}")
        for loss in feed.losses:
            print(f"the feed has reported a loss: {loss}")
        for difference in feed.differences(records):
            self.report(difference)

    def report(self, violation, leg=None):
        self.violations += 1
        print(f"VIOLATION: {violation}")
        if leg:
            self.tell_conversation(leg)

    def tell_conversation(self, leg):
        for party in self.legs():
            if party.caller == leg.caller:
                self.tell_story(party)

    def tell_story(self, leg):
        print(f"  {leg.dialog.call_id} in {leg.carrier.host.region}, {leg.quirk.value}")
        ends = [(end.reported_at, f"call_ended of {end.call['callId']}: {end.call['reason']}") for end in self.ends.of(leg)]
        for at, text in sorted(leg.story + ends):
            print(f"    {time.strftime('%X', time.localtime(at))} {text}")
