"""The figures of all rounds, as a table and as a page with plots."""

import os
import sys
from collections import Counter
from statistics import median

FORWARDED_RATE = int(os.environ.get("FORWARDED_RATE", 500))
FORWARDER = "Kamailio with dialogs, accounting and rtpengine"
TWO_LEGS = "Two single legs"
TITLES = {
    "signalling": "CPU per call at 4,000 calls/s, µs",
    "forwarded": f"CPU per forwarded call of 200 ms at {FORWARDED_RATE:,} calls/s, µs",
    "leg": f"CPU per single leg of 200 ms at {2 * FORWARDED_RATE:,} calls/s, µs",
    "cluster": "CPU of three voters per call at 500 calls/s, without idle time, µs",
    "idle": "CPU of three idle voters, % of a core",
    "threads": "CPU per call by signalling threads, µs",
    "rate": "Clean calls/s with one signalling thread",
    "media": "CPU per forwarded G.711 packet, µs",
    "memory": "Resident memory when idle, MB",
    "failover": "Longest gap in the audio after kill -9, ms",
    "offered": "Calls placed in 2 s of overload, % of the limit",
    "overload": "Calls completed in 2 s of overload, % of the limit",
    "recovery": "Calls completed 1 s after the overload, %",
}
# The goal of a row's first server applies to its figure, and that of any other server to the ratio.
GOALS = {
    ("signalling", "Kamailio with transactions"): ("≤", 0.8),
    ("signalling", "SIPp uas"): ("≤", 0.9),
    ("forwarded", TWO_LEGS): ("≤", 1.2),
    ("leg", "Before"): ("≤", 1.1),
    ("threads", "One thread"): ("≤", 1.1),
    ("rate", "Tandem"): ("≥", 8000),
    ("media", "UDP echo"): ("≤", 0.7),
    ("memory", "Tandem"): ("≤", 50),
    ("overload", "Tandem"): ("≥", 90),
    ("recovery", "Tandem"): ("≥", 100),
}
COLUMNS = ["Measure", "Server", "Median", "Rounds", "Faults", "Ratio", "Goal"]
LEGEND = ("A ratio is the first server's figure divided by this server's: the median of the rounds. "
          "Faults are failed calls, retransmissions, missing records and lost packets. The limit is the clean rate.")


def short(figure):
    return f"{figure:,.0f}" if figure >= 100 else f"{figure:.1f}"


class Results:
    def __init__(self):
        self.rows, self.faults = {}, Counter()

    def add(self, row, server, figure, faults=0):
        print(f"{row}: {server}: {short(figure)}, {faults} faults", file=sys.stderr)
        self.rows.setdefault(row, {}).setdefault(server, []).append(figure)
        self.faults[row, server] += faults

    def last(self, row, server):
        return self.rows.get(row, {}).get(server, [None])[-1]

    def lines(self):
        for row, servers in self.rows.items():
            first = next(iter(servers))
            for server, figures in servers.items():
                ratio = median(ours / theirs if theirs else float("inf") for ours, theirs in zip(servers[first], figures))
                title, shown, judged = (TITLES[row], "", median(figures)) if server == first else ("", f"{ratio:.2f}", ratio)
                verdict = ""
                if goal := GOALS.get((row, server)):
                    sign, bound = goal
                    is_met = (judged <= bound if sign == "≤" else judged >= bound) and not self.faults[row, first]
                    verdict = f"{sign} {bound}: {'met' if is_met else 'missed'}"
                yield [title, server, short(median(figures)), " · ".join(map(short, figures)), str(self.faults[row, server]), shown, verdict]

    def markdown(self):
        lines = [COLUMNS, ["---"] * len(COLUMNS), *self.lines()]
        return "".join(f"| {' | '.join(line)} |\n" for line in lines) + "\n" + LEGEND

    def page(self):
        table = "".join(f"<tr><td>{'<td>'.join(line)}" for line in self.lines())
        plots = "".join(f"<h2>{TITLES[row]}</h2>{plot(servers)}" for row, servers in self.rows.items())
        return ('<!doctype html><html lang="en"><meta charset="utf-8"><title>Tandem and its peers</title>'
                "<style>body{font:15px sans-serif;max-width:70em;margin:2em auto}td,th{padding:.2em .6em;text-align:left}</style>"
                f"<h1>Tandem and its peers</h1><table><tr><th>{'<th>'.join(COLUMNS)}{table}</table>"
                f"<p>{LEGEND} Bars are medians, and dots are rounds.</p>{plots}</html>")


def plot(servers):
    scale = 300 / (max(map(max, servers.values())) or 1)
    shapes = ""
    for index, (server, figures) in enumerate(servers.items()):
        y = 30 * index
        shapes += (f'<text y="{y + 16}">{server}</text><text x="660" y="{y + 16}">{short(median(figures))}</text>'
                   f'<rect x="340" y="{y}" width="{median(figures) * scale:.0f}" height="22" fill="{"#bbb" if index else "#5aa0cc"}"/>')
        shapes += "".join(f'<circle cx="{340 + figure * scale:.0f}" cy="{y + 11}" r="3"/>' for figure in figures)
    return f'<svg width="740" height="{30 * len(servers)}">{shapes}</svg>'
