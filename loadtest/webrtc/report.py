"""Prints the medians and ratios of the results in a folder: report.py FOLDER."""

import json
import sys
from pathlib import Path
from statistics import median

FORWARD = [
    ("cpu_us_per_packet", "CPU per forwarded packet, µs", "ratio ≤ 1.4"),
    ("loss_percent", "Loss, %", ""),
    ("delay_p50_ms", "Delay p50, ms", ""),
    ("delay_p99_ms", "Delay p99, ms", ""),
    ("join_p50_ms", "Join p50, ms", ""),
]
AUDIO = [
    ("cpu_percent_per_room", "CPU per call, % of a core", "ratio ≤ 0.15"),
    ("mb_per_room", "Memory per call, MB", "≤ 1 MB"),
    ("loss_percent", "Loss, %", ""),
]
SETUP = [
    ("cpu_ms_per_room", "CPU per call, one after another, ms", "ratio ≤ 0.05"),
    ("cpu_ms_per_room_at_once", "CPU per call, all at once, ms", "ratio ≤ 0.05"),
    ("answer_p50_ms", "INVITE to 200 p50, ms", "≤ 50 ms"),
    ("join_p50_ms", "Join p50, ms", ""),
]
TABLES = [
    ("Audio", "audio", "LiveKit", AUDIO),
    ("Set-up", "setup", "LiveKit", SETUP),
    ("Rooms of 2", "forward2", "str0m", FORWARD),
    ("Rooms of 5", "forward5", "str0m", FORWARD),
]


def rounds(trial, server):
    paths = sorted(Path(sys.argv[1]).glob(f"{trial}-{server.lower()}-*.json"))
    return [json.loads(path.read_text()) for path in paths]


for title, trial, baseline, rows in TABLES:
    results = rounds(trial, "Tandem"), rounds(trial, baseline)
    if not all(results):
        continue
    print(f"\n| {title} | Tandem | {baseline} | Ratio in each round | Goal |\n|---|---|---|---|---|")
    for key, label, goal in rows:
        ours, theirs = ([result[key] for result in server] for server in results)
        ratios = ", ".join(f"{a / b:.3f}" if b else "-" for a, b in zip(ours, theirs))
        print(f"| {label} | {median(ours):.2f} | {median(theirs):.2f} | {ratios} | {goal} |")
