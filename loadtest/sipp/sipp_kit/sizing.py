"""The machines that a load needs, from the processor time that the nodes took at two other loads. All costs are in cores."""
import bisect
import math
from dataclasses import dataclass

from . import KitError

# A node rejects calls at 70 %, and the rest is the reserve for bursts.
MAX_BUSY_SHARE = 0.5
# A node fills a media thread to about this share of a core before it wakes the next.
THREAD_SHARE = 0.4
# Noise can make a further call look free. It is taken to cost at least this share of the average call.
MIN_MARGINAL_SHARE = 0.5
# Beyond this multiple of the measured calls, the report asks for a larger test.
MAX_EXTRAPOLATION = 5
MIN_AUDIO_SHARE = 0.9
MAX_MACHINES = 1_000_000


@dataclass(frozen=True)
class Point:
    """The cost at one gateway, for so many concurrent calls or calls a second."""

    load: float
    cores: float


@dataclass(frozen=True)
class Curve:
    """A line through two points. It begins above zero, because a thread wakes as often for few calls as for many."""

    low: Point
    high: Point

    def cores(self, load: float) -> float:
        average = max(self.high.cores, 0) / self.high.load
        span = self.high.load - self.low.load
        slope = (self.high.cores - self.low.cores) / span if span > 0 else average
        slope = min(max(slope, MIN_MARGINAL_SHARE * average), average)
        wake_ups = (average - slope) * self.high.load
        # Each thread that the further calls fill has wake-ups of its own.
        further_threads = slope * max(load - self.high.load, 0) / THREAD_SHARE
        return slope * load + min(wake_ups, THREAD_SHARE) * further_threads + wake_ups


@dataclass(frozen=True)
class Sample:
    """The cost of all nodes with `held` calls, and then with `rate` further calls a second that last `seconds`."""

    held: int
    held_cores: float
    rate: float
    seconds: float
    busy_cores: float
    # Of the held calls' packets, the share that reached the nodes.
    audio_share: float = 1


@dataclass(frozen=True)
class Costs:
    """The work of standbys and of other nodes counts for the gateway whose calls cause it."""

    nodes: int
    gateways: int
    # Of one node.
    idle: float
    talk: Curve
    set_up: Curve
    audio_share: float

    @classmethod
    def from_samples(cls, nodes: int, gateways: int, idle_cores: float, low: Sample, high: Sample) -> "Costs":
        def talk_point(sample: Sample) -> Point:
            return Point(sample.held / gateways, (sample.held_cores - idle_cores) / gateways)

        def set_up_point(sample: Sample) -> Point:
            # The short calls talk too.
            short_talk = talk.cores((sample.held + sample.rate * sample.seconds) / gateways) - talk.cores(sample.held / gateways)
            return Point(sample.rate / gateways, (sample.busy_cores - sample.held_cores) / gateways - short_talk)

        talk = Curve(talk_point(low), talk_point(high))
        if talk.high.cores <= 0:
            raise KitError("the calls cost too little to be measured: run more of them, on a cluster without other load")
        return cls(nodes, gateways, idle_cores / nodes, talk, Curve(set_up_point(low), set_up_point(high)), min(low.audio_share, high.audio_share))

    def of_gateway(self, calls: float, call_seconds: float) -> float:
        """Without its idle time."""
        return self.talk.cores(calls) + self.set_up.cores(calls / call_seconds)


@dataclass(frozen=True)
class Demand:
    """The load to size for, and the machines that shall carry it."""

    calls: int
    call_seconds: float
    machine_cores: int
    regions: int


@dataclass(frozen=True)
class Sizing:
    demand: Demand
    costs: Costs
    # If the nodes of the test carried the load.
    tested_cluster_cores: float
    machines: int
    # Of each of `demand.regions`, so that the others carry the load without it.
    machines_per_region: int

    @classmethod
    def from_costs(cls, costs: Costs, demand: Demand) -> "Sizing":
        def is_enough(machines: int) -> bool:
            return costs.idle + costs.of_gateway(demand.calls / machines, demand.call_seconds) <= MAX_BUSY_SHARE * demand.machine_cores

        machines = 1 + bisect.bisect_left(range(1, MAX_MACHINES), True, key=is_enough)
        if machines == MAX_MACHINES:
            raise KitError(f"no number of machines with --cores {demand.machine_cores} is enough: measure a cluster without other load")
        cores = costs.nodes * costs.idle + costs.gateways * costs.of_gateway(demand.calls / costs.gateways, demand.call_seconds)
        return cls(demand, costs, cores, machines, math.ceil(machines / (demand.regions - 1)))

    def lines(self) -> list[str]:
        demand, costs = self.demand, self.costs
        calls = demand.calls / self.machines
        rate = calls / demand.call_seconds
        set_up_ms = 1000 * costs.set_up.cores(rate) / rate
        set_up = f"{set_up_ms:.2f} ms" if set_up_ms else "less time than this test can measure"
        talk_ms = 1000 * costs.talk.cores(calls) / calls
        machines = f"{counted(self.machines, 'machine')} with {counted(demand.machine_cores, 'core')}"
        in_regions = f"{demand.regions * self.machines_per_region} machines, {self.machines_per_region} in each"
        lines = [
            f"{demand.calls:,} concurrent calls of {demand.call_seconds:g} s need {machines}, at most half busy",
            f"to survive the loss of one of {demand.regions} regions, they need {in_regions}",
            f"at that load, a node takes {100 * costs.idle:.1f} % of a core when idle, {set_up} for a call's set-up, and {talk_ms:.2f} ms for a second of talk",
            f"the tested cluster of {counted(costs.nodes, 'node')} would take {self.tested_cluster_cores:.2f} cores for it",
        ]
        if calls > MAX_EXTRAPOLATION * costs.talk.high.load:
            lines.append(f"this extends a measurement of {costs.talk.high.load:.0f} calls at a gateway to {calls:,.0f}. "
                         "Few calls cost more each, so a larger test may find that fewer machines do")
        if costs.audio_share < MIN_AUDIO_SHARE:
            lines.append(f"these figures are too low, because only {100 * costs.audio_share:.0f} % of the audio reached the nodes. "
                         "Run SIPp on a faster machine of its own, or hold fewer calls")
        return lines


def counted(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"
