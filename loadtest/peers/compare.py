"""Compares Tandem with Kamailio, SIPp, rtpengine and a UDP echo, and writes loadtest/report/peers.html.

Servers alternate in each round, and each measurement starts new processes. TANDEM names the binary, and TOOLS the folder with
tandem-rtpload, tandem-siplat and tandem-udp-echo (default: target/release). Without TANDEM, all are built.
BEFORE names another build, which the rows signalling, forwarded, cluster and idle measure too. FORWARDED_RATE replaces the
500 calls a second of forwarded.
"""

import argparse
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
from kit.wait import until
from results import FORWARDED_RATE, FORWARDER, TWO_LEGS, Results
from servers import FORWARDED_NUMBER, ROOT, SIPP, SIPP_NUMBER, kamailio, kamailio_with_rtpengine, rtpengine, sipp_uas, tandem, three_voters

TOOLS = Path(os.environ.get("TOOLS", ROOT / "target/release"))
PACKAGES = {"sipp": "sip-tester", "kamailio": "kamailio", "rtpengine": "rtpengine-daemon"}
RATES = [2000, 4000, 6000, 8000, 12000, 16000]
GOAL_RATE = 8000
OVERLOAD_S = 2
CLUSTER_RATE = 500
CLUSTER_S = 8
FORWARDED_S = 8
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


def cost_of_call(start):
    with start as server:
        warm_up = call(server, 4000, 2)
        meter = CpuMeter(server)
        calls = call(server, 4000, 3)
        return meter.spent_us() / max(calls.completed, 1), warm_up.faults + calls.faults


def signalling(results):
    for name, binary in builds():
        results.add("signalling", name, *cost_of_call(tandem(binary=binary)))
    for name, start in ("Kamailio with transactions", kamailio), ("SIPp uas", sipp_uas):
        results.add("signalling", name, *cost_of_call(start()))


def cost_of_held_call(start, number, rate):
    with start as server:
        warm_up = call(server, rate, 2, number=number, hold_ms=HOLD_MS)
        meter = CpuMeter(server)
        calls = call(server, rate, FORWARDED_S, number=number, hold_ms=HOLD_MS)
        return meter.spent_us() / max(calls.completed, 1), warm_up.faults + calls.faults


def forwarded(results):
    for name, binary in builds():
        with sipp_uas() as callee:
            results.add("forwarded", name, *cost_of_held_call(tandem(binary=binary, callee=callee), FORWARDED_NUMBER, FORWARDED_RATE))
        leg_us, faults = cost_of_held_call(tandem(binary=binary), SIPP_NUMBER, 2 * FORWARDED_RATE)
        results.add("leg", name, leg_us, faults)
        if name == "Tandem":
            results.add("forwarded", TWO_LEGS, 2 * leg_us, faults)
    with sipp_uas() as callee:
        results.add("forwarded", FORWARDER, *cost_of_held_call(kamailio_with_rtpengine(callee), FORWARDED_NUMBER, FORWARDED_RATE))


def idle_cores(servers):
    """The share of a core that the servers take once their earlier work is done."""
    time.sleep(SETTLE_S)
    meter = CpuMeter(*servers)
    time.sleep(IDLE_S)
    return meter.spent_us() / meter.elapsed_us()


def cluster(results):
    for name, binary in builds():
        with three_voters(binary) as (nodes, servers):
            warm_up = call(servers[0], CLUSTER_RATE, 1)
            idle_share = idle_cores(servers)
            meter = CpuMeter(*servers)
            calls = call(servers[0], CLUSTER_RATE, CLUSTER_S)
            time.sleep(SETTLE_S)
            until("all records are written", lambda: not any(node.metric("tandem_records_waiting_bytes") for node in nodes))
            spent_us = meter.spent_us() - idle_share * meter.elapsed_us()
            written = int(nodes[0].metric('tandem_records_total{outcome="written"}'))
        missing = max(warm_up.completed + calls.completed - written, 0)
        results.add("cluster", name, spent_us / max(calls.completed, 1), warm_up.faults + calls.faults + missing)


def idle(results):
    for name, binary in builds():
        with three_voters(binary) as (_, servers):
            results.add("idle", name, 100 * idle_cores(servers))


def threads(results):
    for name, count in ("Two threads", 2), ("One thread", 1):
        results.add("threads", name, *cost_of_call(tandem(threads=count)))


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
    results.add("rate", "Tandem", clean_rate(tandem))
    results.add("rate", "Kamailio stateless", clean_rate(lambda: kamailio("STATELESS")))


def media(results):
    for name, start, options in (("Tandem, shared port", lambda: tandem(shares_port=True), ["--floor", "--floor-seconds", 3]),
                                 ("Tandem, port per call", tandem, []), ("rtpengine", rtpengine, [])):
        with start() as server:
            command = [TOOLS / "tandem-rtpload", "--target", server.sip, "--server-pid", server.pid, "--calls", 500, "--rate", 1000,
                       "--pair-to-rooms", "--seconds", 4, "--warm-up", 1, *options]
            run = subprocess.run(map(str, command), capture_output=True, text=True, timeout=120)
        if run.returncode:
            sys.exit(f"{name}: {run.stderr}")
        report = json.loads(run.stdout)
        audio = report["media"]
        results.add("media", name, audio["cost"]["process_us"], audio["dead"] + audio["loss"]["lost"] + audio["loss"]["crosstalk"])
        if echo := report["floor"]:
            results.add("media", "UDP echo", sum(echo["us"]) / 2, echo["lost"])


def memory(results):
    for name, start in ("Tandem", tandem), ("Kamailio", kamailio):
        with start() as server:
            time.sleep(1)
            results.add("memory", name, server.resident_mb())


def burst(server, rate, seconds):
    """Starts the generator of an overload. At such rates SIPp would be overloaded before the server."""
    command = [TOOLS / "tandem-siplat", "--target", server.sip, "--to-template", SIPP_NUMBER, "--rate", rate,
               "--calls", rate * seconds, "--hold-ms", 0]
    # Its error would only say that calls were refused.
    return subprocess.Popen(map(str, command), stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)


def overload(results):
    for name, start in ("Tandem", tandem), ("Kamailio stateless", lambda: kamailio("STATELESS")):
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
    if "TANDEM" not in os.environ or (needs_tools and not (TOOLS / "tandem-rtpload").exists()):
        subprocess.run(["cargo", "build", "--release", "--workspace", "--bins"], cwd=ROOT, check=True)
        os.environ.setdefault("TANDEM", str(ROOT / "target/release/tandem"))
    raise_descriptor_limit()


def main():
    rows = {row.__name__: row for row in (signalling, forwarded, cluster, idle, threads, rate, media, memory, overload)}
    parser = argparse.ArgumentParser(prog="loadtest/scripts/calls --peers", description=__doc__)
    parser.add_argument("rows", nargs="*", default=rows, help=f"any of {', '.join(rows)}; all by default")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    arguments = parser.parse_args()
    if unknown := [row for row in arguments.rows if row not in rows]:
        parser.error(f"{unknown[0]} is no row: choose from {', '.join(rows)}")
    prepare(needs_tools=any(row in arguments.rows for row in ("media", "overload")))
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
