"""The SIPp kit's thresholds, sizing and options, without a node."""
import contextlib
import io
import math
import tempfile
from pathlib import Path
from types import SimpleNamespace

from sipp_kit import KitError
from sipp_kit.command import read_options
from sipp_kit.gate import Gate
from sipp_kit.meter import Reading, audio_share, cores_between
from sipp_kit.report import Result, clear
from sipp_kit.sizing import Costs, Curve, Demand, Point, Sample, Sizing

IDLE, WAKE_UPS, TALK, SET_UP = 0.01, 0.02, 0.001, 0.002


def error_of(action):
    try:
        action()
    except KitError as error:
        return str(error)
    raise AssertionError("no error")


def modelled_costs(nodes, gateways):
    """The kit's result for nodes that cost exactly the constants above."""
    def cores(calls, rate):
        return nodes * IDLE + gateways * WAKE_UPS + TALK * calls + SET_UP * rate

    samples = [Sample(held, cores(held, 0), rate, 1, cores(held + rate, rate)) for held, rate in [(50, 10), (150, 30)]]
    return Costs.from_samples(nodes, gateways, nodes * IDLE, *samples)


def thresholds():
    gate = Gate(max_p99_ms=50, min_mos=4, concurrent_calls=100)
    assert gate.violations(50, 4, 95) == Gate().violations(None, None, 0) == []
    for measured, text in [((51, 4, 100), "51 ms, above --max-p99 50"), ((50, 3.9, 100), "3.9, below --min-mos 4"), ((50, 4, 94), "only 94 calls"),
                           ((None, 4, 100), "--max-p99 cannot be checked"), ((50, None, 100), "--min-mos cannot be checked")]:
        [violation] = gate.violations(*measured)
        assert text in violation, violation


def gate_needs_every_step():
    steps = [SimpleNamespace(has_passed=lambda: True), SimpleNamespace(has_passed=lambda: False)]
    assert Result("inbound", None, [], steps=steps).has_passed()
    assert not Result("inbound", None, [], is_gate=True, steps=steps).has_passed()


def costs_are_separated():
    costs = modelled_costs(nodes=3, gateways=2)
    assert math.isclose(costs.idle, IDLE)
    assert math.isclose(costs.talk.cores(40), WAKE_UPS + 40 * TALK)
    assert math.isclose(costs.set_up.cores(10), 10 * SET_UP, rel_tol=0.05)


def each_filled_thread_has_wake_ups():
    assert math.isclose(modelled_costs(1, 1).talk.cores(150 + 800), 3 * WAKE_UPS + 950 * TALK)


def noise_makes_no_call_free_or_dearer():
    assert Curve(Point(10, 0.2), Point(30, 0.1)).cores(300) > 0.5
    assert math.isclose(Curve(Point(10, -0.01), Point(30, 0.1)).cores(300), 1)
    assert math.isclose(Curve(Point(1, 0.2), Point(1, 0.1)).cores(3), 0.3)
    assert Curve(Point(10, 0.01), Point(30, -0.01)).cores(300) == 0


def machines_after_the_loss_of_a_region():
    costs = modelled_costs(3, 1)
    for calls, regions, machines, per_region in [(10, 2, 1, 1), (900, 3, 1, 1), (1000, 2, 2, 2), (4400, 3, 5, 3)]:
        sizing = Sizing.from_costs(costs, Demand(calls, 180, 2, regions))
        assert (sizing.machines, sizing.machines_per_region) == (machines, per_region), sizing
    assert "they need 9 machines, 3 in each" in sizing.lines()[1]
    assert "a larger test" in sizing.lines()[-1]
    assert Sizing.from_costs(costs, Demand(900, 2, 2, 2)).machines == 2


def unusable_measurements():
    sample = Sample(1, 0.01, 1, 1, 0.01)
    assert "too little" in error_of(lambda: Costs.from_samples(1, 1, 0.01, sample, sample))
    assert "restarted" in error_of(lambda: cores_between([Reading(0, 9, 0)], [Reading(10, 1, 0)]))
    assert "--metrics" in error_of(lambda: Reading.from_page("the page", "<html>"))


def missing_audio_is_reported():
    page = 'process_cpu_seconds_total 1.5\ntandem_calls_active 4\ntandem_rtp_packets_total{kind="received"} 1000\n'
    assert Reading.from_page("the page", page).received_packets == 1000
    share = audio_share([Reading(0, 1, 4, 0)], [Reading(10, 2, 4, 1000)])
    costs = Costs.from_samples(1, 1, IDLE, Sample(2, 0.05, 1, 1, 0.06), Sample(4, 0.08, 1, 1, 0.09, share))
    assert "only 50 % of the audio" in Sizing.from_costs(costs, Demand(4, 180, 2, 2)).lines()[-1]


def bad_options():
    for arguments, text in [
        ("--concurrent 0", "whole number"), ("--concurrent 5,", "whole number"), ("--concurrent 5 --rate 2", "leave out --rate"),
        ("--min-mos 5", "between 1 and 4.5"), ("--min-mos nan", "between 1 and 4.5"), ("--max-p99 0", "above 0"),
        ("register --min-mos 4", "has no calls"), ("--agent --number +49300", "your own rule"), ("outbound --agent", "scenario outbound"),
        ("hold --size-for 5", "talk throughout"), ("--cores 4", "add --size-for"), ("--size-for 5 --regions 1", "2 or more"),
        ("--size-for 5 --metrics node-1", "no URL"), ("--max-p99 150ms", "without a unit"), ("--min-mos 4,0", "like 150 or 2.5"),
    ]:
        with contextlib.redirect_stderr(io.StringIO()) as errors, contextlib.suppress(SystemExit):
            read_options(f"{arguments} --url http://127.0.0.1:7880 --api-key k --api-secret s --sip 127.0.0.1:5060".split())
        assert text in errors.getvalue().rpartition("error:")[2], (arguments, errors.getvalue())


def former_report_is_deleted():
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        for file in "index.html", "results.json", "notes.txt":
            (folder / file).write_text("passed")
        clear(folder)
        assert [path.name for path in folder.iterdir()] == ["notes.txt"]
        assert "name a folder" in error_of(lambda: clear(folder / "notes.txt"))


LOGIC = [thresholds, gate_needs_every_step, costs_are_separated, each_filled_thread_has_wake_ups, noise_makes_no_call_free_or_dearer,
         machines_after_the_loss_of_a_region, unusable_measurements, missing_audio_is_reported, bad_options, former_report_is_deleted]
