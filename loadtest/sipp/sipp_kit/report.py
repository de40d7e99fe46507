"""The report: a page with plots, and the same figures as JSON."""
import dataclasses
import json
import math
from dataclasses import dataclass, field
from html import escape
from pathlib import Path

from . import KitError
from .sizing import Sizing

PAGE_FILE = "index.html"
RESULTS_FILE = "results.json"
BLUE = "#2a6f97"
RED = "#c1440e"
AMBER = "#e0a030"
STYLE = """body { font: 15px sans-serif; max-width: 1000px; margin: 2em auto; color: #222 }
table { border-collapse: collapse; width: 100%; margin: 1em 0 } td, th { padding: 4px 10px; border-bottom: 1px solid #ddd; text-align: left }
svg { font-size: 12px }"""
# The size of a plot and the edges of its bars' area, in pixels.
WIDTH = 490
HEIGHT = 250
LEFT = 50
TOP = 50
BOTTOM = 210
GRID_LINES = 4


@dataclass
class Result:
    """The steps of one scenario, and the error that has ended it early."""

    scenario: str
    # The user's number. None for a temporary one, which echoes.
    number: str | None
    # Empty if the cluster does not tell.
    releases: list
    # Whether every step must pass. Otherwise a failure above the first step is the limit that the test looks for.
    is_gate: bool = False
    steps: list = field(default_factory=list)
    error: str | None = None
    sizing: Sizing | None = None

    def has_passed(self):
        return self.error is None and self.steps[-1 if self.is_gate else 0].has_passed()

    def subject(self):
        """Says what was tested."""
        release = f"Release of Tandem: {', '.join(self.releases) or 'unknown'}."
        return f"{release} Called number: {self.number}." if self.number else release

    def verdict(self):
        if self.error:
            return self.error
        last = self.steps[-1]
        if self.is_gate:
            load = f"{round(last.rate, 2):g} calls/s and {last.concurrent_calls} concurrent calls"
            if last.has_passed():
                return f"passed up to {load}"
            return f"FAILED at {load}: {'; '.join(['calls fail'] * last.has_failed_calls() + last.violations)}"
        if last.has_passed():
            return f"no call failed up to {last.rate:g} calls/s, the highest rate that was tried"
        if len(self.steps) == 1:
            return f"calls fail at {last.rate:g} calls/s, the lowest rate that was tried"
        return f"no call failed up to {self.steps[-2].rate:g} calls/s; calls fail at {last.rate:g}"


@dataclass
class Series:
    label: str
    colour: str
    # One for each step. None has no bar.
    values: list


def grid_interval(highest):
    """The smallest of 1, 2, 5, 10, 20 and so on with which the grid reaches `highest`."""
    least = max(highest / GRID_LINES, 1)
    power = 10 ** math.floor(math.log10(least))
    return next(factor * power for factor in (1, 2, 5, 10) if factor * power >= least)


def plot(title, rates, all_series):
    """An SVG with a group of bars for each rate."""
    interval = grid_interval(max(value or 0 for series in all_series for value in series.values))
    scale = (BOTTOM - TOP) / (interval * GRID_LINES)
    group = (WIDTH - LEFT - 10) / len(rates)
    bar = min(group * 0.8 / len(all_series), 30)
    shapes = [f'<text x="{LEFT}" y="14" font-weight="bold">{title}</text>',
              f'<text x="{(LEFT + WIDTH) / 2}" y="{BOTTOM + 34}" text-anchor="middle">calls started in a second</text>']
    for line in range(GRID_LINES + 1):
        y = BOTTOM - line * interval * scale
        shapes.append(f'<path d="M{LEFT} {y}H{WIDTH - 10}" stroke="#ddd"/>')
        shapes.append(f'<text x="{LEFT - 6}" y="{y + 4}" text-anchor="end">{line * interval}</text>')
    for index, rate in enumerate(rates):
        shapes.append(f'<text x="{LEFT + (index + 0.5) * group}" y="{BOTTOM + 16}" text-anchor="middle">{rate:g}</text>')
    for place, series in enumerate(all_series):
        x = LEFT + place * 120
        shapes.append(f'<rect x="{x}" y="24" width="10" height="10" fill="{series.colour}"/><text x="{x + 15}" y="33">{series.label}</text>')
        for index, value in enumerate(series.values):
            if value:
                x = LEFT + (index + 0.5) * group + (place - len(all_series) / 2) * bar
                # One failure among thousands of calls must stay visible.
                height = max(value * scale, 2)
                shapes.append(f'<rect x="{x}" y="{BOTTOM - height}" width="{bar - 1}" height="{height}" fill="{series.colour}"/>')
    return f'<svg width="{WIDTH}" height="{HEIGHT}" role="img" aria-label="{title}">{"".join(shapes)}</svg>'


def plots(steps):
    rates = [step.rate for step in steps]
    calls = [Series("completed", BLUE, [step.calls - step.failed for step in steps]),
             Series("failed", RED, [step.failed for step in steps]),
             Series("without audio", AMBER, [step.silent for step in steps])]
    times = [Series("median", BLUE, [step.set_up_median_ms for step in steps]),
             Series("99th percentile", AMBER, [step.set_up_p99_ms for step in steps])]
    return plot("Calls", rates, calls) + plot("Set-up time, ms", rates, times)


def counts(counted):
    return ", ".join(f"{name}: {count}" for name, count in counted.items())


# For each table, the headings of its columns, and the functions that give their cells for a step.
OUTCOMES = {
    "Calls": lambda step: step.calls,
    "Failed": lambda step: step.failed,
    "Without audio": lambda step: step.silent,
    "Median, ms": lambda step: step.set_up_median_ms,
    "p99, ms": lambda step: step.set_up_p99_ms,
    "Tandem's requests": lambda step: counts(step.requests),
    "Rejections": lambda step: counts(step.rejections),
    "Failures": lambda step: counts(step.failures),
    "Reasons of the ends": lambda step: counts(step.reasons),
}
SIZING = {
    "Concurrent calls": lambda step: step.concurrent_calls,
    "MOS, median": lambda step: step.mos_median,
    "MOS, p1": lambda step: step.mos_p1,
    "First word, median, ms": lambda step: step.first_word_median_ms,
    "First word, p99, ms": lambda step: step.first_word_p99_ms,
    "Processor use": lambda step: ", ".join(f"node {node}: {percent} %" for node, percent in step.processor_percent.items()),
}


def table(columns, steps):
    def row(tag, cells):
        return "<tr>" + "".join(f"<{tag}>{'' if cell is None else escape(str(cell))}</{tag}>" for cell in cells) + "</tr>"

    rows = [row("td", [f"{step.rate:g}", *(cell(step) for cell in columns.values())]) for step in steps]
    return f"<table>{row('th', ['Calls/s', *columns])}{''.join(rows)}</table>"


def clear(folder: Path) -> None:
    """Creates the folder, and deletes a former report, which would pass for that of a run that has failed to start."""
    try:
        folder.mkdir(parents=True, exist_ok=True)
        for name in PAGE_FILE, RESULTS_FILE:
            (folder / name).unlink(missing_ok=True)
    except OSError as error:
        raise KitError(f"--report {folder} cannot be used ({error.strerror}): name a folder that you may write to") from error


def write(results, options):
    """Writes index.html and results.json. Returns the path of the page."""
    action = "holds its concurrent calls" if options.concurrent else "starts calls"
    lines = [f'<!doctype html><html lang="en"><meta charset="utf-8"><title>SIPp load test</title><style>{STYLE}</style>',
             f"<h1>SIPp load test of {escape(', '.join(options.sip))}</h1>",
             f"<p>From {escape(options.local_ip)}. Each step {action} for {options.step:g} s, and waits for their ends.</p>"]
    for result in results:
        lines.append(f"<h2>{result.scenario}</h2><p>{escape(result.subject())} Result: {escape(result.verdict())}.</p>")
        if result.steps:
            lines += [plots(result.steps), table(OUTCOMES, result.steps), table(SIZING, result.steps)]
            lines += [f"<p>{escape(line)}</p>" for line in result.steps[-1].explanation()]
        if result.sizing:
            lines += ["<h3>Machines</h3>", *(f"<p>{escape(line[0].upper() + line[1:])}.</p>" for line in result.sizing.lines())]
    (options.report / RESULTS_FILE).write_text(json.dumps([dataclasses.asdict(result) for result in results], indent=2))
    page = options.report / PAGE_FILE
    page.write_text("\n".join(lines), "utf-8")
    return page
