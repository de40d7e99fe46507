"""Checks the sizing of the SIPp kit: it predicts the cost of a load from a smaller one, and then the load runs."""
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from results import Results
from servers import FORWARDED_NUMBER, ROOT, Server, sipp_uas, tandem, three_voters

# It has LiveKit's SDK.
PYTHON = os.environ.get("PYTHON", ROOT / "target/tools/python/bin/python")
FORWARDED_CALLS = int(os.environ.get("SIZING_CALLS", "100"))
# The stand-in agent costs far more than the node, and shares its cores.
AGENT_CALLS = int(os.environ.get("SIZING_AGENT_CALLS", "12"))
MEASURED_S = 10
SETTLE_S = 4
RECEIVED = 'tandem_rtp_packets_total{kind="received"}'
PACKETS_PER_SECOND = 50
# On a busy machine SIPp sends fewer packets, and the load then costs less than it should.
MIN_AUDIO_SHARE = 0.9


def start_kit(server: Server, report: str, *options: object) -> "subprocess.Popen[bytes]":
    node = server.nodes[0]
    command = [PYTHON, ROOT / "loadtest/sipp/run", "--sip", server.sip, "--report", report, *options]
    return subprocess.Popen([str(word) for word in command], env=os.environ | node.key.variables(node.url), stdout=sys.stderr)


def predicted_cores(server: Server, calls: int, target: int, call_s: int, *options: str) -> float:
    with tempfile.TemporaryDirectory() as report:
        kit = start_kit(server, report, "--concurrent", calls, "--duration", 5, "--size-for", target, "--call-length", call_s, *options)
        if kit.wait():
            sys.exit("The SIPp kit has failed.")
        return float(json.loads(Path(report, "results.json").read_text())[0]["sizing"]["tested_cluster_cores"])


def measured_cores(server: Server, calls: int, call_s: int, *options: str) -> tuple[float, int]:
    """By the clocks of the processes, which the kit does not read. Also returns the faults: failed calls, and audio that never came."""
    with tempfile.TemporaryDirectory() as report:
        with start_kit(server, report, "--concurrent", calls, "--duration", call_s, "--step", SETTLE_S + MEASURED_S + 1, *options) as kit:
            while not Path(report, "inbound", f"{calls / call_s:g}").exists():
                if kit.poll() is not None:
                    sys.exit("The SIPp kit has failed.")
                time.sleep(0.1)
            time.sleep(call_s + SETTLE_S)
            expected_packets = PACKETS_PER_SECOND * MEASURED_S * server.metric("tandem_calls_active")
            packets = -server.metric(RECEIVED)
            begun, before = time.monotonic(), sum(server.cpu_us().values())
            time.sleep(MEASURED_S)
            cores = (sum(server.cpu_us().values()) - before) / 1e6 / (time.monotonic() - begun)
            packets += server.metric(RECEIVED)
        [step] = json.loads(Path(report, "results.json").read_text())[0]["steps"]
    return cores, step["failed"] + step["silent"] + max(round(MIN_AUDIO_SHARE * expected_packets) - packets, 0)


def check(results: Results, row: str, server: Server, calls: int, target: int, call_s: int, *options: str) -> None:
    results.add(row, "Predicted", 100 * predicted_cores(server, calls, target, call_s, *options))
    cores, faults = measured_cores(server, target, call_s, *options)
    results.add(row, "Measured", 100 * cores, faults)


def sizing(results: Results) -> None:
    with sipp_uas("-rtp_echo") as callee, three_voters(callee=callee) as server:
        check(results, "sizing", server, FORWARDED_CALLS, 3 * FORWARDED_CALLS, 20, "--number", FORWARDED_NUMBER)


def sizing_agents(results: Results) -> None:
    with tandem() as server:
        check(results, "sizing_agents", server, AGENT_CALLS, 2 * AGENT_CALLS, 20, "--agent")
