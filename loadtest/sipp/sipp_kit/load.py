"""The scenarios, and their steps of load."""
import contextlib
import itertools
import math
import secrets
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field, replace

from . import KitError
from .cluster import ROOM, SIP, ApiError, Objects, ProcessorUse
from .meter import audio_share, cores_between
from .programs import RESPONSE_SECONDS, Log, Sipp, StandInAgent, TlsTunnel, free_port
from .sizing import Costs, Sample

ACCOUNTS = 10
MAX_API_REQUESTS = 256
# The gateway may learn of a new trunk later than the node that has stored it.
TRIAL_CALLS = 3
TRIAL_SECONDS = 0.6
# The packet counts of a call reach its record shortly after its end.
RECORD_SECONDS = 5
# The target of a transfer only has to answer.
TARGET_SECONDS = 0.5
# A node that answers at once must still have time to bring the agent in.
AGENT_SECONDS = 3
# The nodes store a call's record and trace within this time after its end.
SETTLE_SECONDS = 4
# The two loads at which costs are measured, as shares of the load that has passed.
SAMPLE_SHARES = (1 / 3, 1)
# The share of a sample's concurrent calls that is left for short calls, whose cost is mostly their set-up.
SHORT_SHARE = 0.25
SHORT_SECONDS = 1


@dataclass(frozen=True)
class Scenario:
    name: str
    # The name of its file in scenarios/.
    file: str
    # The number of `<pause/>` elements, which share the duration of a call.
    pauses: int = 1
    default_seconds: float = 5
    # Whether it can call the user's own number, or an agent.
    takes_number: bool = True


SCENARIOS = {scenario.name: scenario for scenario in [
    Scenario("inbound", "inbound"),
    Scenario("digest", "digest"),
    Scenario("pin", "pin", takes_number=False),
    Scenario("hold", "hold", pauses=3),
    Scenario("transfer", "transfer", takes_number=False),
    Scenario("long", "long", default_seconds=120),
    Scenario("register", "register", takes_number=False),
    Scenario("tls", "inbound"),
    Scenario("outbound", "callee", takes_number=False),
]}


@dataclass
class Step:
    """The result of calls at one rate."""

    # Calls that were started in a second.
    rate: float
    calls: int
    # Calls that did not reach the end of their scenario.
    aborted: int
    # Those, and the calls that the cluster counts as failed. SIPp cannot tell an agent from hold music.
    failed: int
    # Calls whose record lacks a room, RTP in one direction, or the first word of the stand-in agent.
    silent: int
    set_up_median_ms: float | None
    set_up_p99_ms: float | None
    # The most calls that were answered and not yet ended at one time.
    concurrent_calls: int
    # The mean opinion score of the audio that the gateways have received, 1 to 4.5.
    mos_median: float | None
    mos_p1: float | None
    # From the answer to an agent's first speech.
    first_word_median_ms: float | None
    first_word_p99_ms: float | None
    # The highest processor use of each node, by its id.
    processor_percent: dict
    # Tandem's requests in dialogs, by method.
    requests: dict
    # The reason codes in the cluster's records.
    reasons: dict
    # The reason codes for which the cluster counts answered calls as failed.
    failures: dict
    # The failure responses of gateways and of the API, by status, reason code and gateway.
    rejections: dict
    # The cause and the remedy of each failure in the records, by reason code.
    causes: dict
    # The thresholds that it has missed.
    violations: list = field(default_factory=list)

    def has_failed_calls(self):
        return self.failed > 0 or self.silent > 0

    def has_passed(self):
        return not self.has_failed_calls() and not self.violations

    def explanation(self):
        """Lines that say why it has failed."""
        lines = [f"{count} rejected: {rejection}" for rejection, count in self.rejections.items()]
        lines += [f"{count} failed: {reason}" for reason, count in self.failures.items()]
        if self.silent or self.aborted > sum(self.rejections.values()):
            lines += [f"{count} ended: {reason}" for reason, count in self.reasons.items()]
        return lines + [f"{reason}: {cause}" for reason, cause in self.causes.items()] + self.violations


def percentile(values, share):
    """By nearest rank. None without values."""
    return sorted(values)[math.ceil(share * len(values)) - 1] if values else None


def has_audio(record):
    media = record.get("media") or {}
    return bool(record.get("room_name")) and int(media.get("packets_received", 0)) > 0 and int(media.get("packets_sent", 0)) > 0


def causes(records):
    """A call that went on after its failure has that as a notice, and another reason for its end."""
    return {entry["reason"]: f"{entry['cause']} {entry['remedy']}"
            for record in records for entry in [record, *record.get("notices", [])] if entry["reason"] == record.get("failure")}


def concurrent_calls(answered):
    # The times are RFC 3339 in UTC, so they sort as texts.
    changes = sorted(change for record in answered for change in [(record["answered_at"], 1), (record["ended_at"], -1)])
    return max(itertools.accumulate(change for _, change in changes), default=0)


class Load:
    """Runs the steps of one scenario. `stop` is an event that interrupts it with KitError.

    With a `meter`, the steps are followed by a measurement of `costs`.
    """

    def __init__(self, scenario, options, api, stop, meter=None):
        self.costs = None
        self._meter = meter
        self._agent = None
        self._scenario = scenario
        self._options = options
        self._api = api
        self._stop = stop
        self._objects = Objects(api, options.local_ip)
        self._callee_port = free_port(options.local_ip)
        self._gateways = list(dict.fromkeys(options.tls if scenario.name == "tls" else options.sip))
        # A project's id is also its SIP domain. The user's number is called as a carrier calls it.
        self._number, _, self._domain = (options.number or f"{self._objects.number}@{api.project or ''}").partition("@")
        self._began_at = api.now()
        self._trunk_id = None
        # The lines of SIPp's injection file.
        self._fields = []
        self._known_calls = set()

    def steps(self):
        """Yields a step for each rate, up to the first that fails."""
        with self._objects, contextlib.ExitStack() as stack:
            if self._options.number:
                stack.callback(lambda: self._api.hang_up(self._records("live")))
            else:
                self._provision()
            if self._options.agent:
                self._agent = stack.enter_context(StandInAgent(self._objects.name, self._api.variables(), self._folder("agent")))
                self._agent.wait_until_ready()
            self._try_each_gateway()
            seconds = self._options.duration or self._scenario.default_seconds
            passed = None
            for rate, start_seconds, gate in self._plan(seconds):
                step = self._run(f"{rate:g}", rate, math.ceil(rate * start_seconds), seconds)
                step.violations = gate.violations(step.set_up_p99_ms, step.mos_p1, step.concurrent_calls)
                yield step
                if not step.has_passed():
                    break
                passed = step
            if self._meter and passed:
                self.costs = self._measure_costs(passed)

    def _plan(self, seconds):
        """The rate of each step, the time for which it starts calls, and its thresholds."""
        options = self._options
        if not options.concurrent:
            return [(rate, options.step, options.gate) for rate in options.rates]
        # The calls reach their number when the first one ends. From then on, each new call replaces another.
        return [(calls / seconds, seconds + options.step, replace(options.gate, concurrent_calls=calls)) for calls in options.concurrent]

    def _measure_costs(self, step):
        """The steps cannot tell set-up from talk, because both grow with the rate. Stays within the load of this step."""
        idle_cores = cores_between(*self._readings_after(SETTLE_SECONDS))
        low, _ = self._sample("cost-low", step, SAMPLE_SHARES[0])
        high, gateways = self._sample("cost-high", step, SAMPLE_SHARES[1])
        return Costs.from_samples(len(self._meter.urls), gateways, idle_cores, low, high)

    def _sample(self, label, step, share):
        """Holds calls, and then adds short ones. Returns the costs, and the number of nodes that had calls."""
        calls = share * step.concurrent_calls
        held = math.ceil((1 - SHORT_SHARE) * calls)
        seconds = AGENT_SECONDS if self._agent else SHORT_SECONDS
        rate = min(share * step.rate, SHORT_SHARE * calls / seconds)
        ramp_seconds = held / step.rate
        # One more second for starting SIPp and reading the metrics.
        phase_seconds = SETTLE_SECONDS + self._options.step + 1
        short_calls = math.ceil(rate * phase_seconds)
        with contextlib.ExitStack() as stack:
            holders = self._start_callers(stack, self._folder(f"{label}/held"), step.rate, held, ramp_seconds + 2 * phase_seconds)
            before, after = self._readings_after(ramp_seconds + SETTLE_SECONDS)
            short = self._start_callers(stack, self._folder(f"{label}/short"), rate, short_calls, seconds)
            busy_cores = cores_between(*self._readings_after(SETTLE_SECONDS))
            callers = [*holders.values(), *short.values()]
            self._wait(lambda: all(sipp.has_ended() for sipp in callers), time.monotonic() + ramp_seconds + 2 * RESPONSE_SECONDS)
        completed = sum(len(sipp.log().completed) for sipp in callers)
        records = self._new_records(completed)
        faults = Counter(record.get("failure") or "without audio" for record in records
                         if record.get("answered_at") and (record.get("failure") or self._is_silent(record)))
        faults.update(rejection for sipp in callers for rejection in sipp.rejections())
        if faults or completed < held + short_calls:
            lines = [f"calls failed while the costs were measured, and {completed} of {held + short_calls} completed: try a smaller load",
                     *(f"{count} failed: {fault}" for fault, count in faults.items()), f"SIPp's files are in {self._folder(label)}"]
            raise KitError("\n  ".join(lines))
        gateways = sum(node.calls > 0 for node in before)
        if not gateways:
            raise KitError("none of the nodes whose metrics were read had a call: name the page of each node with --metrics")
        return Sample(held, cores_between(before, after), rate, seconds, busy_cores, audio_share(before, after)), gateways

    def _readings_after(self, seconds):
        """Waits, and then reads all nodes before and after the length of a step."""
        self._wait(lambda: False, time.monotonic() + seconds)
        before = self._meter.read()
        self._wait(lambda: False, time.monotonic() + self._options.step)
        return before, self._meter.read()

    def _is_silent(self, record):
        return not has_audio(record) or (self._agent is not None and record.get("first_word_seconds") is None)

    def _provision(self):
        objects = self._objects
        match self._scenario.name:
            case "register":
                for index in range(ACCOUNTS):
                    user = f"{objects.name}-{index}"
                    objects.create_account(user)
                    self._fields.append(f"{user};[authentication username={user} password={objects.password}]")
            case "outbound":
                self._trunk_id = objects.create_outbound_trunk(self._callee_port)
            case "transfer":
                self._admit(refer_trunk_id=objects.create_outbound_trunk(self._callee_port))
            case "digest":
                self._admit(auth_username=objects.name, auth_password=objects.password)
            case "pin":
                pin = f"{secrets.randbelow(10_000):04}"
                self._fields = [";".join(pin)]
                self._admit(pin=pin)
            case _:
                self._admit()

    def _admit(self, pin="", **trunk):
        self._trunk_id = self._objects.create_inbound_trunk(**trunk)
        if self._options.agent:
            self._objects.create_agent_rule(self._trunk_id)
        else:
            self._objects.create_rule(self._trunk_id, pin)

    def _try_each_gateway(self):
        for _ in range(TRIAL_CALLS):
            step = self._run("trial", 10, len(self._gateways), AGENT_SECONDS if self._agent else TRIAL_SECONDS)
            # A trial call may end before a healthy agent has come, so only the steps count the failures in the records.
            if step.aborted == step.silent == 0:
                return
            self._stop.wait(1)
        fault = "fails" if step.aborted else "has no audio"
        lines = [f"a single call {fault}", *step.explanation()]
        if step.rejections:
            lines.append(f"The calls come from {self._options.local_ip}. docs/reference/reasons.md explains each reason code.")
        else:
            lines.append(f"Check each SIP address, and that the cluster sees and reaches this machine as {self._options.local_ip}.")
        if self._agent:
            lines.append(f"The stand-in agent must reach the nodes' WebRTC port. Its output is in {self._folder('agent')}")
        raise KitError("\n  ".join([*lines, f"SIPp's files are in {self._folder('trial')}"]))

    def _folder(self, label):
        folder = self._options.report / self._scenario.name / label
        folder.mkdir(parents=True, exist_ok=True)
        return folder

    def _run(self, label, rate, calls, seconds):
        folder = self._folder(label)
        # A call may wait for its answer, and for the response to its BYE.
        deadline = time.monotonic() + calls / rate + seconds + 2 * RESPONSE_SECONDS
        rejections = Counter()
        with ProcessorUse(self._api) as processors, contextlib.ExitStack() as stack:
            if self._scenario.name == "outbound":
                sipp = self._start_callee(stack, folder, calls, seconds)
                set_up_ms = self._dial(rate, calls, rejections)
                # The callee would wait in vain for the calls that were refused.
                self._wait(lambda: sipp.has_ended() or len(sipp.log().completed) >= len(set_up_ms), deadline)
                log = sipp.log()
            else:
                target = self._start_callee(stack, folder, calls, TARGET_SECONDS) if self._scenario.name == "transfer" else None
                callers = self._start_callers(stack, folder, rate, calls, seconds)
                self._wait(lambda: all(sipp.has_ended() for sipp in callers.values()), deadline)
                log = sum((sipp.log() for sipp in callers.values()), Log())
                if target:
                    self._wait(lambda: target.has_ended() or len(target.log().completed) >= len(log.completed), deadline)
                set_up_ms = log.set_up_ms
                rejections.update(f"{rejection} at {gateway}" for gateway, sipp in callers.items() for rejection in sipp.rejections())
        if self._agent:
            self._agent.wait_until_ready()
        records = self._new_records(len(log.completed))
        answered = [record for record in records if record.get("answered_at")]
        failures = {record["sip_call_id"]: record["failure"] for record in answered if record.get("failure")}
        scores = [round(score, 2) for record in answered if (score := (record.get("media") or {}).get("mos"))]
        first_word_ms = [round(seconds * 1000) for record in answered if (seconds := record.get("first_word_seconds")) is not None]
        return Step(
            rate=rate,
            calls=calls,
            aborted=calls - len(log.completed),
            failed=calls - len(log.completed - failures.keys()),
            silent=sum(map(self._is_silent, answered)),
            set_up_median_ms=percentile(set_up_ms, 0.5),
            set_up_p99_ms=percentile(set_up_ms, 0.99),
            concurrent_calls=concurrent_calls(answered),
            mos_median=percentile(scores, 0.5),
            mos_p1=percentile(scores, 0.01),
            first_word_median_ms=percentile(first_word_ms, 0.5),
            first_word_p99_ms=percentile(first_word_ms, 0.99),
            processor_percent=processors.peak_percent,
            requests=dict(log.requests),
            reasons=dict(Counter(record.get("reason") for record in records)),
            failures=dict(Counter(failures.values())),
            rejections=dict(rejections),
            causes=causes(records),
        )

    def _start_callers(self, stack, folder, rate, calls, seconds):
        """Shares the calls among the gateways, and returns the SIPp of each. One SIPp has only one destination."""
        callers = {}
        for index, gateway in enumerate(self._gateways[:calls]):
            share = len(range(index, calls, len(self._gateways)))
            own_folder = folder / gateway if len(self._gateways) > 1 else folder
            own_folder.mkdir(exist_ok=True)
            callers[gateway] = self._start_caller(stack, own_folder, gateway, rate * share / calls, share, seconds)
        return callers

    def _start_caller(self, stack, folder, gateway, rate, calls, seconds):
        ip = self._options.local_ip
        server = self._domain or gateway
        destination = gateway
        via = self._options.transport.upper()
        if self._scenario.name == "tls":
            tunnel = stack.enter_context(TlsTunnel(ip, gateway, self._options.tls_ca, folder))
            tunnel.wait_until_ready()
            destination = tunnel.address
            via = "TLS"
        is_register = self._scenario.name == "register"
        options = [destination, "-t", "u1" if via == "UDP" else "t1", "-key", "via", via, "-key", "server", server,
                   "-i", ip, "-p", free_port(ip), "-s", self._number, "-r", rate, "-m", calls, "-l", calls,
                   "-d", round(seconds * 1000 / self._scenario.pauses), "-cid_str", f"%u-%p@{self._objects.name}",
                   "-auth_uri", server if is_register else f"{self._number}@{server}"]
        if self._options.number and self._scenario.name == "digest":
            options += ["-au", self._options.auth_username, "-ap", self._options.auth_password]
        else:
            options += ["-au", self._objects.name, "-ap", self._objects.password]
        if is_register:
            # Answers the registrar's keep-alives, which belong to no call.
            options.append("-aa")
        if self._fields:
            (folder / "fields.csv").write_text("SEQUENTIAL\n" + "".join(f"{line};\n" for line in self._fields))
            options += ["-inf", "fields.csv"]
        return stack.enter_context(Sipp(self._scenario.file, options, folder))

    def _start_callee(self, stack, folder, calls, seconds):
        ip = self._options.local_ip
        options = ["-key", "via", "UDP", "-i", ip, "-p", self._callee_port, "-m", calls, "-d", round(seconds * 1000)]
        callee = stack.enter_context(Sipp("callee", options, folder))
        callee.wait_until_bound(ip, self._callee_port, "udp")
        return callee

    def _dial(self, rate, calls, errors):
        """Places calls through the API. Returns the set-up times of those that were answered, and counts the others in `errors`."""

        def dial(due):
            request = {"sip_trunk_id": self._trunk_id, "sip_call_to": self._objects.number, "room_name": ROOM,
                       "participant_identity": f"sipp-{secrets.token_hex(6)}", "wait_until_answered": True}
            self._api.call(SIP, "CreateSIPParticipant", request)
            # Measured from the planned start, so that a wait for a free thread is not hidden.
            return round((time.monotonic() - due) * 1000)

        requests = []
        started = time.monotonic()
        with ThreadPoolExecutor(MAX_API_REQUESTS) as pool:
            for index in range(calls):
                due = started + index / rate
                if self._stop.wait(due - time.monotonic()):
                    pool.shutdown(cancel_futures=True)
                    raise KitError("interrupted")
                requests.append(pool.submit(dial, due))
        set_up_ms = []
        for request in requests:
            try:
                set_up_ms.append(request.result())
            except ApiError as error:
                errors[error.summary] += 1
        return set_up_ms

    def _records(self, which):
        """The records of this scenario's calls. `which` is "live" or "ended"."""
        if self._trunk_id:
            return self._api.calls(which, trunk_id=self._trunk_id)
        # The user's trunk has real calls too, and may rewrite or hide numbers. Only the Call-ID tells the calls apart.
        records = self._api.calls(which, direction="inbound", since=self._began_at)
        return (record for record in records if record.get("sip_call_id", "").endswith(f"@{self._objects.name}"))

    def _new_records(self, completed):
        """The records of the calls that have ended since the last step. A busy cluster may have dropped the oldest."""
        if self._scenario.name == "register":
            return []
        deadline = time.monotonic() + RECORD_SECONDS
        while True:
            records = [call for call in self._records("ended") if call["call_id"] not in self._known_calls]
            if sum(map(has_audio, records)) >= completed or time.monotonic() > deadline:
                self._known_calls.update(record["call_id"] for record in records)
                return records
            time.sleep(0.2)

    def _wait(self, condition, deadline):
        while not condition() and time.monotonic() < deadline:
            if self._stop.wait(0.1):
                break
        if self._stop.is_set():
            raise KitError("interrupted")
