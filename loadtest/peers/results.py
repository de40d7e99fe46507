"""The figures of all rounds, as a table and as a page with plots."""

import os
import sys
from collections import Counter
from statistics import median

FORWARDED_RATE = int(os.environ.get("FORWARDED_RATE", 500))
FORWARDER = "Kamailio with dialogs, accounting and rtpengine"
TWO_LEGS = "Two single legs"
RELAY = "Bare relay"
PACKET_CALLS = 300
TALK_CALLS = 150
TALK_S = 6
TITLES = {
    "agent": "CPU per call with an agent, % of a core",
    "signalling": "CPU per call at 4,000 calls/s, µs",
    "forwarded": f"CPU per forwarded call of 200 ms at {FORWARDED_RATE:,} calls/s, µs",
    "forwarded_cluster": "The same in a cluster, µs",
    "talk": f"CPU per forwarded call with {TALK_S} s of audio, {TALK_CALLS} at a time, ms",
    "forwarded_rate": "Forwarded calls/s without a fault, on one core",
    "legs": "CPU per forwarded call beside two single legs, µs",
    "leg": f"CPU per single leg of 200 ms at {2 * FORWARDED_RATE:,} calls/s, µs",
    "cluster": "CPU of three voters per call at 500 calls/s, µs",
    "idle": "CPU of three idle voters, % of a core",
    "threads": "CPU per call by signalling threads, µs",
    "rate": "Clean calls/s with one signalling thread",
    "media": f"CPU per forwarded G.711 packet at {PACKET_CALLS} calls, µs",
    "media_shared": "The same with a shared port, µs",
    "media_limit_calls": "The most calls that Tandem and rtpengine both carry without loss",
    "media_limit": "CPU per forwarded G.711 packet at that many calls, µs",
    "media_limit_shared": "The same at that many calls with a shared port, µs",
    "memory_data": "Resident data when idle, MB",
    "memory_code": "Resident code when idle, MB",
    "failover": "Longest gap in the audio after kill -9, ms",
    "sizing": "CPU of a cluster with three times the forwarded calls that the SIPp kit has run, % of a core",
    "sizing_agents": "CPU of a node with twice the calls with agents that the SIPp kit has run, % of a core",
    "offered": "Calls placed in 2 s of overload, % of the limit",
    "overload": "Calls completed in 2 s of overload, % of the limit",
    "recovery": "Calls completed 1 s after the overload, %",
}
# The goal of a row's first server applies to its figure, and that of any other server to the ratio.
GOALS = {
    ("agent", "LiveKit"): ("≤", 0.15),
    ("signalling", "Kamailio with transactions"): ("≤", 0.8),
    ("signalling", "SIPp uas"): ("≤", 0.9),
    ("forwarded", FORWARDER): ("≤", 0.8),
    ("forwarded_cluster", "One node"): ("≤", 1.6),
    ("forwarded_rate", FORWARDER): ("≥", 1.1),
    ("legs", TWO_LEGS): ("≤", 1.2),
    ("leg", "Before"): ("≤", 1.1),
    ("threads", "One thread"): ("≤", 1.1),
    ("rate", "Tandem"): ("≥", 8000),
    ("media", "rtpengine"): ("≤", 0.65),
    ("media", RELAY): ("≤", 1.2),
    ("media_shared", "rtpengine"): ("≤", 0.5),
    ("media_limit", "rtpengine"): ("≤", 0.65),
    ("media_limit", RELAY): ("≤", 1.2),
    ("media_limit_shared", "rtpengine"): ("≤", 0.5),
    ("sizing", "Measured"): ("1 ±", 0.2),
    ("sizing_agents", "Measured"): ("1 ±", 0.2),
    ("overload", "Tandem"): ("≥", 90),
    ("recovery", "Tandem"): ("≥", 100),
}
COLUMNS = ["Measure", "Server", "Median", "Rounds", "Faults", "Ratio", "Goal"]
LEGEND = ("A ratio is the first server's figure divided by this server's: the median of the rounds. "
          "Faults are failed calls, retransmissions, missing records, dropped traces and lost packets. The limit is the clean rate. "
          "A packet needs to meet only one of its goals, beside rtpengine or beside the bare relay.")


def short(figure):
    return f"{figure:,.0f}" if figure >= 100 else f"{figure:.1f}" if figure >= 1 else f"{figure:.2f}"


class Results:
    def __init__(self):
        self.rows, self.faults = {}, Counter()

    def add(self, row, server, figure, faults=0):
        print(f"{row}: {server}: {short(figure)}, {faults} faults", file=sys.stderr)
        self.rows.setdefault(row, {}).setdefault(server, []).append(figure)
        self.faults[row, server] += faults

    def last(self, row, server):
        return self.rows.get(row, {}).get(server, [None])[-1]

    def ratio(self, row, server):
        """The first server's figure divided by this one's, as the median of the rounds."""
        first = next(iter(self.rows[row].values()))
        return median(ours / theirs if theirs else float("inf") for ours, theirs in zip(first, self.rows[row][server]))

    def lines(self):
        for row, servers in self.rows.items():
            first = next(iter(servers))
            for server, figures in servers.items():
                ratio = self.ratio(row, server)
                title, shown, judged = (TITLES[row], "", median(figures)) if server == first else ("", f"{ratio:.2f}", ratio)
                verdict = ""
                if goal := GOALS.get((row, server)):
                    sign, bound = goal
                    is_met = {"≤": judged <= bound, "≥": judged >= bound, "1 ±": abs(judged - 1) <= bound}[sign] and not self.faults[row, first]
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
