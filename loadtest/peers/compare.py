"""Compares Tandem with Kamailio, SIPp, rtpengine and a bare relay, and writes loadtest/report/peers.html.

Servers alternate in each round, and each measurement starts new processes. TANDEM names the binary, and TOOLS the folder with
tandem-rtpload and tandem-siplat (default: target/release). Without TANDEM, all are built.
BEFORE names another build, which the rows signalling, forwarded, legs, talk, media, cluster and idle measure too. FORWARDED_RATE
replaces the 500 calls a second of forwarded. The rows sizing and sizing_agents check the predictions of the SIPp kit, from
SIZING_CALLS (100) forwarded calls and SIZING_AGENT_CALLS (12) with agents; PYTHON names an interpreter with LiveKit's SDK.
"""

import argparse
import bisect
import contextlib
import csv
import dataclasses
import json
import os
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "tests"))
from kit.resources import raise_descriptor_limit
from kit_sizing import sizing, sizing_agents
from results import FORWARDED_RATE, FORWARDER, PACKET_CALLS, RELAY, TALK_CALLS, TALK_S, TWO_LEGS, Results
from servers import (FORWARDED_NUMBER, ROOT, SINGLE_LEGS, SIPP, SIPP_NUMBER, bare_relay, kamailio, kamailio_with_rtpengine, rtpengine, sipp_uas,
                     tandem, three_voters)

TOOLS = Path(os.environ.get("TOOLS", ROOT / "target/release"))
PACKAGES = {"sipp": "sip-tester", "kamailio": "kamailio", "rtpengine": "rtpengine-daemon"}
RATES = [2000, 4000, 6000, 8000, 12000, 16000]
GOAL_RATE = 8000
OVERLOAD_S = 2
CLUSTER_RATE = 500
FORWARDED_S = 6
# 400 to 4,000 calls a second, in 31 steps of 8 %, which a search halves five times.
FORWARDED_RATES = [int(round(400 * 1.08**step, -1)) for step in range(31)]
# Long enough to fill the queues behind which a node could hide an overload, such as that of the traces.
RATE_S = 4
# SIPp needs this long to start and to notice its last call's end.
RATE_SLACK_S = 0.3
LIMIT_CALLS = [400, 600, 800, 1000, 1300, 1600, 2000]
HOLD_MS = 200
IDLE_S = 5
# A trace waits 2 s after the end of its call, and then up to 1.2 s for the database.
SETTLE_S = 4


@dataclasses.dataclass
class Calls:
    placed: int
    completed: int
    #: Failed and unfinished calls, and retransmissions.
    faults: int
    seconds: float


def call(server, rate, seconds, grace=2, number=SIPP_NUMBER, hold_ms=0):
    """Places calls with SIPp, and abandons those that are left `grace` seconds after the planned end."""
    count = int(rate * seconds)
    with tempfile.TemporaryDirectory() as folder:
        command = [*SIPP, "-sn", "uac", server.sip, "-s", number, "-d", hold_ms, "-r", rate, "-m", count, "-l", count,
                   "-timeout", int(seconds + grace), "-timeout_error", "-trace_stat", "-fd", "100ms", "-stf", "calls.csv"]
        subprocess.run(map(str, command), cwd=folder, capture_output=True, timeout=60)
        *_, last = csv.DictReader(Path(folder, "calls.csv").read_text().splitlines(), delimiter=";")
    completed = int(last["SuccessfulCall(C)"])
    start, end = (float(last[key].split()[-1]) for key in ("StartTime", "CurrentTime"))
    return Calls(int(last["OutgoingCall(C)"]), completed, count - completed + int(last["Retransmissions(C)"]), end - start)


class CpuMeter:
    """Measures the processor time of servers from its creation on."""

    def __init__(self, *servers):
        self.servers = servers
        self.before = self.read()
        self.begun = time.monotonic()

    def read(self):
        return {thread: us for server in self.servers for thread, us in server.cpu_us().items()}

    def spent_us(self):
        return sum(us - self.before.get(thread, 0) for thread, us in self.read().items())

    def elapsed_us(self):
        return 1e6 * (time.monotonic() - self.begun)


def builds():
    """The name and the binary of each build to measure."""
    return [(name.title(), os.path.abspath(os.environ[name])) for name in ("TANDEM", "BEFORE") if os.environ.get(name)]


def highest(loads, is_clean):
    """The highest of the ascending `loads` that is clean, or 0."""
    passed = bisect.bisect_left(loads, True, key=lambda load: not is_clean(load))
    return loads[passed - 1] if passed else 0


@contextlib.contextmanager
def on_cores(cores):
    """Processes that start inside the block stay on these cores."""
    before = os.sched_getaffinity(0)
    os.sched_setaffinity(0, cores)
    try:
        yield
    finally:
        os.sched_setaffinity(0, before)


def single_legs(binary=None, threads=1):
    return tandem(SINGLE_LEGS | {"sip.threads": threads}, binary)


def cost_of_call(start):
    with start as server:
        warm_up = call(server, 4000, 2)
        meter = CpuMeter(server)
        calls = call(server, 4000, 3)
        spent_us = meter.spent_us()
        time.sleep(SETTLE_S if server.nodes else 0)
        return spent_us / max(calls.completed, 1), warm_up.faults + calls.faults + server.unstored(warm_up.completed + calls.completed)


def signalling(results):
    for name, binary in builds():
        results.add("signalling", name, *cost_of_call(single_legs(binary)))
    for name, start in ("Kamailio with transactions", kamailio), ("SIPp uas", sipp_uas):
        results.add("signalling", name, *cost_of_call(start()))


def cost_of_held_call(start, number, rate, hold_ms=HOLD_MS):
    """Includes the work that a server does after the end of a call."""
    with start as server:
        warm_up = call(server, rate, 1, number=number, hold_ms=hold_ms)
        time.sleep(SETTLE_S)
        meter = CpuMeter(server)
        calls = call(server, rate, FORWARDED_S, number=number, hold_ms=hold_ms)
        time.sleep(SETTLE_S)
        legs = (warm_up.completed + calls.completed) * (2 if number == FORWARDED_NUMBER else 1)
        return meter.spent_us() / max(calls.completed, 1), warm_up.faults + calls.faults + server.unstored(legs)


def cost_of_forwarding(start, **options):
    with sipp_uas() as callee:
        return cost_of_held_call(start(callee=callee, **options), FORWARDED_NUMBER, FORWARDED_RATE)


def forwarded(results):
    results.add("forwarded", "Tandem", *(alone := cost_of_forwarding(tandem)))
    results.add("forwarded", FORWARDER, *cost_of_forwarding(kamailio_with_rtpengine))
    results.add("forwarded_cluster", "Three nodes", *cost_of_forwarding(three_voters))
    results.add("forwarded_cluster", "One node", *alone)
    for name, binary in builds()[1:]:
        results.add("forwarded", name, *cost_of_forwarding(tandem, binary=binary))
        results.add("forwarded_cluster", name, *cost_of_forwarding(three_voters, binary=binary))


def legs(results):
    results.add("legs", "Tandem", *cost_of_forwarding(tandem))
    for name, binary in builds():
        leg_us, faults = cost_of_held_call(single_legs(binary), SIPP_NUMBER, 2 * FORWARDED_RATE)
        results.add("leg", name, leg_us, faults)
        if name == "Tandem":
            results.add("legs", TWO_LEGS, 2 * leg_us, faults)


def forwards_cleanly(name, start, rate):
    """The server has one core, with all its programs, and the two SIPps have the others."""
    core, *others = sorted(os.sched_getaffinity(0))
    with on_cores(others or [core]), sipp_uas() as callee, contextlib.ExitStack() as stack:
        with on_cores([core]):
            server = stack.enter_context(start(callee=callee))
        warm_up = call(server, 200, 0.25, number=FORWARDED_NUMBER)
        calls = call(server, rate, RATE_S, grace=1, number=FORWARDED_NUMBER, hold_ms=HOLD_MS)
        is_clean = calls.faults == 0 and calls.seconds < RATE_S + HOLD_MS / 1000 + RATE_SLACK_S
        outcome = f"{calls.completed} of {calls.placed} calls in {calls.seconds:.1f} s, {calls.faults} faults"
        if is_clean and server.nodes:
            time.sleep(SETTLE_S)
            unstored = server.unstored(2 * (warm_up.completed + calls.completed))
            is_clean = unstored == 0
            outcome += f", {unstored} missing records and traces"
        print(f"  {name} at {rate}/s: {outcome}", *server.ends(), sep="; ", file=sys.stderr)
        return is_clean


def forwarded_rate(results):
    for name, start in ("Tandem", tandem), (FORWARDER, kamailio_with_rtpengine):
        results.add("forwarded_rate", name, highest(FORWARDED_RATES, lambda rate: forwards_cleanly(name, start, rate)))


def send_audio(server, calls, seconds, *options):
    """Returns the report of `tandem-rtpload`, and its faults."""
    command = [TOOLS / "tandem-rtpload", "--target", server.sip, "--server-pid", server.pid, "--calls", calls, "--seconds", seconds,
               "--warm-up", 1, *options]
    run = subprocess.run(map(str, command), capture_output=True, text=True, timeout=120)
    if run.returncode:
        sys.exit(f"tandem-rtpload: {run.stderr}")
    audio = json.loads(run.stdout)["media"]
    return audio, audio["dead"] + audio["loss"]["lost"] + audio["loss"]["crosstalk"]


def cost_of_talk(start, **options):
    """From before the first INVITE until the last record. The callee returns the audio, so each caller checks both directions."""
    with sipp_uas("-rtp_echo") as callee, start(callee=callee, **options) as server:
        warm_up = call(server, 200, 0.25, number=FORWARDED_NUMBER)
        time.sleep(SETTLE_S)
        meter = CpuMeter(server)
        _, faults = send_audio(server, TALK_CALLS, TALK_S, "--rate", FORWARDED_RATE, "--to-template", FORWARDED_NUMBER)
        time.sleep(SETTLE_S)
        return meter.spent_us() / 1000 / TALK_CALLS, faults + server.unstored(2 * (warm_up.completed + TALK_CALLS))


def talk(results):
    for name, binary in builds():
        results.add("talk", f"{name}, three nodes", *cost_of_talk(three_voters, binary=binary))
    results.add("talk", FORWARDER, *cost_of_talk(kamailio_with_rtpengine))


def cost_of_packet(start, calls):
    with start as server:
        audio, faults = send_audio(server, calls, 4, "--rate", 1000, "--pair-to-rooms")
    return audio["cost"]["process_us"], faults


def add_packets(results, row, calls, ours, theirs):
    """Adds the costs of Tandem and rtpengine, and measures the bare relay and the shared port beside them."""
    results.add(row, "Tandem", *ours)
    results.add(row, "rtpengine", *theirs)
    results.add(row, RELAY, *cost_of_packet(bare_relay(calls), calls))
    results.add(f"{row}_shared", "Tandem", *cost_of_packet(tandem({"rtp.shared_port": 10000}), calls))
    results.add(f"{row}_shared", "rtpengine", *theirs)


def media(results):
    add_packets(results, "media", PACKET_CALLS, cost_of_packet(tandem(), PACKET_CALLS), cost_of_packet(rtpengine(), PACKET_CALLS))
    for name, binary in builds()[1:]:
        results.add("media", name, *cost_of_packet(tandem(binary=binary), PACKET_CALLS))


def media_limit(results):
    costs = {}

    def is_clean(calls):
        for start in rtpengine, tandem:
            us, faults = costs[start, calls] = cost_of_packet(start(), calls)
            print(f"  {start.__name__} at {calls} calls: {us:.1f} µs, {faults} faults", file=sys.stderr)
            if faults:
                return False
        return True

    # If even the fewest calls lose packets, the row has those, with their faults.
    calls = highest(LIMIT_CALLS, is_clean) or LIMIT_CALLS[0]
    results.add("media_limit_calls", "Both", calls)
    add_packets(results, "media_limit", calls, costs.get((tandem, calls)) or cost_of_packet(tandem(), calls), costs[rtpengine, calls])


def memory(results):
    with sipp_uas() as callee:
        for name, start in ("Tandem", tandem), (FORWARDER, kamailio_with_rtpengine):
            with start(callee=callee) as server:
                time.sleep(1)
                data_mb, code_mb = server.data_and_code_mb()
            results.add("memory_data", name, data_mb)
            results.add("memory_code", name, code_mb)


def cluster(results):
    for name, binary in builds():
        results.add("cluster", name, *cost_of_held_call(three_voters(SINGLE_LEGS, binary), SIPP_NUMBER, CLUSTER_RATE, hold_ms=0))


def idle(results):
    for name, binary in builds():
        with three_voters(binary=binary) as server:
            time.sleep(SETTLE_S)
            meter = CpuMeter(server)
            time.sleep(IDLE_S)
            results.add("idle", name, 100 * meter.spent_us() / meter.elapsed_us())


def threads(results):
    for name, count in ("Two threads", 2), ("One thread", 1):
        results.add("threads", name, *cost_of_call(single_legs(threads=count)))


def clean_rate(start):
    """The highest of `RATES` that is kept for 2 s without a fault. The search begins at the goal."""
    def is_clean(rate):
        with start() as server:
            call(server, 1000, 0.1)
            calls = call(server, rate, 2, grace=1)
        return calls.faults == 0 and calls.seconds < 2.1

    best, index = 0, RATES.index(GOAL_RATE)
    for rate in RATES[index:]:
        if not is_clean(rate):
            break
        best = rate
    return best or next(filter(is_clean, reversed(RATES[:index])), 0)


def rate(results):
    results.add("rate", "Tandem", clean_rate(single_legs))
    results.add("rate", "Kamailio stateless", clean_rate(lambda: kamailio("STATELESS")))


def burst(server, rate, seconds):
    """Starts the generator of an overload. At such rates SIPp would be overloaded before the server."""
    command = [TOOLS / "tandem-siplat", "--target", server.sip, "--to-template", SIPP_NUMBER, "--rate", rate,
               "--calls", rate * seconds, "--hold-ms", 0]
    # Its error would only say that calls were refused.
    return subprocess.Popen(map(str, command), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def overload(results):
    for name, start in ("Tandem", single_legs), ("Kamailio stateless", lambda: kamailio("STATELESS")):
        limit = results.last("rate", name) or clean_rate(start)
        with start() as server:
            call(server, 1000, 0.1)
            with burst(server, 2 * limit, OVERLOAD_S) as generator:
                time.sleep(OVERLOAD_S + 1)
                after = call(server, 200, 0.5)
                per_second = json.load(generator.stdout)["per_second"]
        results.add("offered", name, 100 * per_second["placed"] / limit)
        results.add("overload", name, 100 * per_second["completed"] / limit)
        results.add("recovery", name, 100 * after.completed / after.placed, after.faults)


def prepare(needs_tools=True):
    """Installs missing peers, and builds the binaries that the environment does not name."""
    os.environ["PATH"] += ":/usr/sbin"
    if missing := [package for program, package in PACKAGES.items() if not shutil.which(program)]:
        install = ["apt-get", "install", "-y", "--no-install-recommends", *missing]
        print(*install, file=sys.stderr)
        if os.geteuid() or subprocess.run(install, stdout=sys.stderr).returncode:
            sys.exit("Peers are missing: run the command above as root.")
    if "TANDEM" not in os.environ:
        subprocess.run(["cargo", "build", "--release", "--workspace", "--bins"], cwd=ROOT, check=True)
        os.environ["TANDEM"] = str(ROOT / "target/release/tandem")
    if needs_tools and not (TOOLS / "tandem-rtpload").exists():
        sys.exit(f"{TOOLS} has no tandem-rtpload: run `cargo build --release --workspace --bins`, or name its folder in TOOLS")
    raise_descriptor_limit()


def main():
    rows = {row.__name__: row for row in (signalling, forwarded, forwarded_rate, legs, talk, cluster, idle, threads, rate, media, media_limit,
                                          memory, overload, sizing, sizing_agents)}
    parser = argparse.ArgumentParser(prog="loadtest/scripts/calls --peers", description=__doc__)
    parser.add_argument("rows", nargs="*", default=rows, help=f"any of {', '.join(rows)}; all by default")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    arguments = parser.parse_args()
    if unknown := [row for row in arguments.rows if row not in rows]:
        parser.error(f"{unknown[0]} is no row: choose from {', '.join(rows)}")
    prepare(needs_tools=any(row in arguments.rows for row in ("talk", "media", "media_limit", "overload")))
    results = Results()
    for _ in range(arguments.rounds):
        for row in arguments.rows:
            rows[row](results)
    page = ROOT / "loadtest/report/peers.html"
    page.parent.mkdir(exist_ok=True)
    page.write_text(results.page(), encoding="utf-8")
    print(results.markdown(), f"Plots: {page}", sep="\n\n")


if __name__ == "__main__":
    main()
