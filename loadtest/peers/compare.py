"""Compares Tandem with Kamailio, SIPp, rtpengine and a UDP echo, and writes loadtest/report/peers.html.

Servers alternate in each round, and each measurement starts new processes. TANDEM names the binary, and TOOLS the folder with
tandem-rtpload, tandem-siplat and tandem-udp-echo (default: target/release). Without TANDEM, all are built.
"""

import argparse
import csv
import dataclasses
import json
import os
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from results import Results
from servers import ROOT, SIPP, SIPP_NUMBER, kamailio, rtpengine, sipp_uas, tandem

TOOLS = Path(os.environ.get("TOOLS", ROOT / "target/release"))
PACKAGES = {"sipp": "sip-tester", "kamailio": "kamailio", "rtpengine": "rtpengine-daemon"}
RATES = [2000, 4000, 6000, 8000, 12000, 16000]
GOAL_RATE = 8000
OVERLOAD_S = 2


@dataclasses.dataclass
class Calls:
    placed: int
    completed: int
    #: Failed and unfinished calls, and retransmissions.
    faults: int
    seconds: float


def call(server, rate, seconds, grace=2):
    """Places calls with SIPp, and abandons those that are left `grace` seconds after the planned end."""
    count = int(rate * seconds)
    with tempfile.TemporaryDirectory() as folder:
        command = [*SIPP, "-sn", "uac", server.sip, "-s", SIPP_NUMBER, "-r", rate, "-m", count, "-l", count,
                   "-timeout", int(seconds + grace), "-timeout_error", "-trace_stat", "-fd", "100ms", "-stf", "calls.csv"]
        subprocess.run(map(str, command), cwd=folder, capture_output=True, timeout=60)
        *_, last = csv.DictReader(Path(folder, "calls.csv").read_text().splitlines(), delimiter=";")
    completed = int(last["SuccessfulCall(C)"])
    start, end = (float(last[key].split()[-1]) for key in ("StartTime", "CurrentTime"))
    return Calls(int(last["OutgoingCall(C)"]), completed, count - completed + int(last["Retransmissions(C)"]), end - start)


def cost_of_call(start):
    with start as server:
        warm_up = call(server, 4000, 2)
        before = server.cpu_us()
        calls = call(server, 4000, 3)
        spent = sum(us - before.get(thread, 0) for thread, us in server.cpu_us().items())
        return spent / max(calls.completed, 1), warm_up.faults + calls.faults


def signalling(results):
    for name, start in ("Tandem", tandem), ("Kamailio with transactions", kamailio), ("SIPp uas", sipp_uas):
        results.add("signalling", name, *cost_of_call(start()))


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


def main():
    rows = {row.__name__: row for row in (signalling, threads, rate, media, memory, overload)}
    parser = argparse.ArgumentParser(prog="loadtest/run --peers", description=__doc__)
    parser.add_argument("rows", nargs="*", default=rows, help=f"any of {', '.join(rows)}; all by default")
    parser.add_argument("--rounds", type=int, default=3, help="default: 3")
    arguments = parser.parse_args()
    if unknown := [row for row in arguments.rows if row not in rows]:
        parser.error(f"{unknown[0]} is no row: choose from {', '.join(rows)}")
    os.environ["PATH"] += ":/usr/sbin"
    if missing := [package for program, package in PACKAGES.items() if not shutil.which(program)]:
        install = ["apt-get", "install", "-y", "--no-install-recommends", *missing]
        print(*install, file=sys.stderr)
        if os.geteuid() or subprocess.run(install, stdout=sys.stderr).returncode:
            sys.exit("Peers are missing: run the command above as root.")
    if "TANDEM" not in os.environ or not (TOOLS / "tandem-rtpload").exists():
        subprocess.run(["cargo", "build", "--release", "--workspace", "--bins"], cwd=ROOT, check=True)
        os.environ.setdefault("TANDEM", str(ROOT / "target/release/tandem"))
    _, most_files = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most_files, most_files))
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
