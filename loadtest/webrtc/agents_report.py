"""Prints the medians and ratios of the results of loadtest/scripts/agents: agents_report.py FOLDER."""

import json
import sys
from pathlib import Path
from statistics import median

TITLES = {
    "calls": "Calls with agents",
    "recorded": "With stereo recordings",
    "sdk": "With the Python SDK",
    "limit": "At the limit of one core",
    "conference": "A conference of phones",
    "listeners": "WebRTC listeners",
}
DIRECTIONS = {"to_clients": "To WebRTC", "to_callers": "To phones"}
CLIENT_ROWS = {
    "codecs": "codec",
    "delay_p50_ms": "delay p50, ms",
    "delay_p99_ms": "delay p99, ms",
    "lost": "lost packets in all rounds",
    "packets": "expected packets in all rounds",
    "speech_percent": "packets with speech, %",
    "recognised_percent": "packets with a known delay, %",
}
ROWS = {
    "calls": "Calls or listeners",
    "refused": "Refused with 503",
    "cpu_percent_per_call": "Processor time of each, % of a core",
    "program.cpu_percent_per_call": "The SDK's own time for each, % of a core",
    "kb_per_call": "Memory of each, kB",
    "files.mb_per_hour": "File of each, MB an hour",
    "files.lost": "Files: silent frames in all rounds",
    "files.packets": "Files: frames in all rounds",
    "cpu_percent": "The node, % of a core",
    "busiest_thread": "Busiest thread",
    "busiest_thread_percent": "Its share of the node's time, %",
    **{f"{direction}.{key}": f"{way}: {label}" for direction, way in DIRECTIONS.items() for key, label in CLIENT_ROWS.items()},
    "generator_cpu_percent": "The generator, % of a core",
}
WITH_RATIO = {"calls", "cpu_percent_per_call", "program.cpu_percent_per_call", "kb_per_call", "files.mb_per_hour"}
DELAY_GOALS = {f"{direction}.delay_{share}_ms": goal for direction in DIRECTIONS for share, goal in [("p50", "≤ 5"), ("p99", "≤ 10")]}
GOALS = {
    "calls": {"busiest_thread_percent": "≤ 65", **DELAY_GOALS},
    "limit": {"refused": "> 0", "to_clients.lost": "0", "to_callers.lost": "0"},
}
# The generator has one thread. Above this share of a core, it sends late and the node is blamed for it.
MAX_GENERATOR_PERCENT = 85


def figures(part, build, key):
    """The values of a key by the number of their round."""
    found = {}
    for path in sorted(Path(sys.argv[1]).glob(f"{part}-{build}-*.json")):
        value = json.loads(path.read_text())
        for name in key.split("."):
            value = (value or {}).get(name)
        if value is not None:
            found[path.stem.removeprefix(f"{part}-{build}-")] = "+".join(value) if isinstance(value, list) else value
    return found


def summary(key, values):
    if not values:
        return ""
    if isinstance(values[0], str):
        return ", ".join(sorted(set(values)))
    if key.endswith((".lost", ".packets")):
        return f"{sum(values):,}"
    return f"{median(values):.0f}" if median(values) >= 100 else f"{median(values):.3g}"


def ratios(ours, before):
    each = [ours[number] / before[number] for number in ours if before.get(number)]
    return f"**{median(each):.2f}** ({', '.join(f'{one:.2f}' for one in each)})" if each else ""


def print_table(part):
    print(f"\n| {TITLES[part]} | Tandem | Before | Ratio (each round) | Goal |\n|---|---|---|---|---|")
    for key, label in ROWS.items():
        ours = figures(part, "tandem", key)
        before = figures(part, "before", key)
        if ours or before:
            cells = [label, summary(key, [*ours.values()]), summary(key, [*before.values()])]
            cells += [ratios(ours, before) if key in WITH_RATIO else "", GOALS.get(part, {}).get(key, "")]
            print(f"| {' | '.join(cells)} |")
    if part == "recorded" and figures("calls", "*", "calls"):
        cells = [ratios(*(figures(one, build, "cpu_percent_per_call") for one in ("recorded", "calls"))) for build in ("tandem", "before")]
        print(f"| Processor time, as a multiple of an unrecorded call's | {' | '.join(cells)} | | ≤ 1.2 |")
    if max(figures(part, "*", "generator_cpu_percent").values()) > MAX_GENERATOR_PERCENT:
        print("\nThe generator was near its own limit, so delays and losses may be its fault.")


for part in TITLES:
    if figures(part, "*", "calls"):
        print_table(part)
