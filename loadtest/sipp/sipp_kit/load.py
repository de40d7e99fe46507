"""The scenarios, and their steps of load."""
import contextlib
import math
import secrets
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from . import KitError
from .cluster import ROOM, SIP, ApiError, Objects
from .programs import RESPONSE_SECONDS, Sipp, TlsTunnel, free_port

ACCOUNTS = 10
MAX_API_REQUESTS = 256
# The gateway may learn of a new trunk later than the node that has stored it.
TRIAL_CALLS = 3
TRIAL_SECONDS = 0.6
# The packet counts of a call reach its record shortly after its end.
RECORD_SECONDS = 5
# The target of a transfer only has to answer.
TARGET_SECONDS = 0.5


@dataclass(frozen=True)
class Scenario:
    name: str
    # The name of its file in scenarios/.
    file: str
    # The number of `<pause/>` elements, which share the duration of a call.
    pauses: int = 1
    default_seconds: float = 5


SCENARIOS = {scenario.name: scenario for scenario in [
    Scenario("inbound", "inbound"),
    Scenario("digest", "digest"),
    Scenario("pin", "pin"),
    Scenario("hold", "hold", pauses=3),
    Scenario("transfer", "transfer"),
    Scenario("long", "long", default_seconds=120),
    Scenario("register", "register"),
    Scenario("tls", "inbound"),
    Scenario("outbound", "callee"),
]}


@dataclass
class Step:
    """The result of calls at one rate."""

    # Calls that were started in a second.
    rate: float
    calls: int
    # Calls that did not reach the end of their scenario.
    failed: int
    # Calls whose record lacks a room, or RTP in one direction.
    silent: int
    set_up_median_ms: float | None
    set_up_p99_ms: float | None
    # Tandem's requests in dialogs, by method.
    requests: dict
    # The reason codes in the cluster's records, and the errors of its API.
    reasons: dict

    def has_passed(self):
        return self.failed == 0 and self.silent == 0


def percentile(values, share):
    """By nearest rank. None without values."""
    return sorted(values)[math.ceil(share * len(values)) - 1] if values else None


def has_audio(record):
    media = record.get("media") or {}
    return bool(record.get("room_name")) and int(media.get("packets_received", 0)) > 0 and int(media.get("packets_sent", 0)) > 0


class Load:
    """Runs the steps of one scenario. `stop` is an event that interrupts it with KitError."""

    def __init__(self, scenario, options, api, stop):
        self._scenario = scenario
        self._options = options
        self._api = api
        self._stop = stop
        self._objects = Objects(api, options.local_ip)
        self._callee_port = free_port(options.local_ip)
        self._trunk_id = None
        # The lines of SIPp's injection file.
        self._fields = []
        self._known_calls = set()

    def steps(self):
        """Yields a step for each rate, up to the first that fails."""
        with self._objects:
            self._provision()
            self._try_one_call()
            seconds = self._options.duration or self._scenario.default_seconds
            for rate in self._options.rates:
                step = self._run(f"{rate:g}", rate, math.ceil(rate * self._options.step), seconds)
                yield step
                if not step.has_passed():
                    return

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
        self._objects.create_rule(self._trunk_id, pin)

    def _try_one_call(self):
        for _ in range(TRIAL_CALLS):
            step = self._run("trial", 10, 1, TRIAL_SECONDS)
            if step.has_passed():
                return
            self._stop.wait(1)
        fault = "fails" if step.failed else "has no audio"
        raise KitError(f"a single call {fault} (reasons: {step.reasons or 'none recorded'}). Check the SIP address, and that the cluster "
                       f"sees and reaches this machine as {self._options.local_ip}. SIPp's files are in {self._folder('trial')}")

    def _folder(self, label):
        return self._options.report / self._scenario.name / label

    def _run(self, label, rate, calls, seconds):
        folder = self._folder(label)
        folder.mkdir(parents=True, exist_ok=True)
        # A call may wait for its answer, and for the response to its BYE.
        deadline = time.monotonic() + calls / rate + seconds + 2 * RESPONSE_SECONDS
        errors = Counter()
        with contextlib.ExitStack() as stack:
            if self._scenario.name == "outbound":
                sipp = self._start_callee(stack, folder, calls, seconds)
                set_up_ms = self._dial(rate, calls, errors)
                # The callee would wait in vain for the calls that were refused.
                self._wait(lambda: sipp.has_ended() or sipp.log().completed >= len(set_up_ms), deadline)
            else:
                target = self._start_callee(stack, folder, calls, TARGET_SECONDS) if self._scenario.name == "transfer" else None
                sipp = self._start_caller(stack, folder, rate, calls, seconds)
                self._wait(sipp.has_ended, deadline)
                if target:
                    self._wait(lambda: target.has_ended() or target.log().completed >= sipp.log().completed, deadline)
                set_up_ms = sipp.log().set_up_ms
        log = sipp.log()
        records = self._new_records(log.completed)
        return Step(
            rate=rate,
            calls=calls,
            failed=calls - log.completed,
            silent=sum(not has_audio(record) for record in records if record.get("answered_at")),
            set_up_median_ms=percentile(set_up_ms, 0.5),
            set_up_p99_ms=percentile(set_up_ms, 0.99),
            requests=dict(log.requests),
            reasons=dict(errors + Counter(record.get("reason") for record in records)),
        )

    def _start_caller(self, stack, folder, rate, calls, seconds):
        ip = self._options.local_ip
        server = self._options.sip
        destination = server
        via = self._options.transport.upper()
        if self._scenario.name == "tls":
            server = self._options.tls
            tunnel = stack.enter_context(TlsTunnel(ip, server, self._options.tls_ca, folder))
            tunnel.wait_until_ready()
            destination = tunnel.address
            via = "TLS"
        is_register = self._scenario.name == "register"
        options = [destination, "-t", "u1" if via == "UDP" else "t1", "-key", "via", via, "-key", "server", server,
                   "-i", ip, "-p", free_port(ip), "-s", self._objects.number, "-r", rate, "-m", calls, "-l", calls,
                   "-d", round(seconds * 1000 / self._scenario.pauses), "-au", self._objects.name, "-ap", self._objects.password,
                   "-auth_uri", server if is_register else f"{self._objects.number}@{server}"]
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

    def _new_records(self, completed):
        """The records of the calls that have ended since the last step. A busy cluster may have dropped the oldest."""
        if self._trunk_id is None:
            return []
        deadline = time.monotonic() + RECORD_SECONDS
        while True:
            records = [call for call in self._api.calls("ended", self._trunk_id) if call["call_id"] not in self._known_calls]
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
