"""Measures ordinary rooms without and with hostile guests. tests/guests/under-attack describes the arguments."""
import asyncio
import contextlib
import math
import multiprocessing
import os
import sys
import time
from collections import Counter
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass

from attacks import ATTACKS
from kit.node import use_build
from kit.runner import run_main
from ordinary import EXPECTED_EVENTS, conversation, missing_webhooks
from target import running_node, until

ROOM_COUNT = 20
GUEST_COUNT = 5
DEFAULT_SECONDS = 60
BASELINE_SECONDS = 5
# The pause between two short conversations, which cause webhooks during the attacks.
VISIT_PAUSE_SECONDS = 0.5
# A packet that has not arrived this long after the last attack is lost.
LATE_SECONDS = 2
MAX_ADDED_DELAY_MS = 20
MAX_ADDED_MEGABYTES = 100
GUEST_NICENESS = 19
ROW = "{:<18}{:>8}{:>6}{:>8}{:>8}{:>8}{:>9}  {}"


@dataclass
class Phase:
    """The baseline or one attack. `period` is the range of the stamps of its packets."""
    name: str
    period: range
    peak_megabytes: float
    limits: Counter
    expected_limits: tuple


class Delays:
    """The delays of the ordinary packets of a phase, in milliseconds."""

    def __init__(self, conversations, phase):
        delays = [delay for talk in conversations for delay in talk.delays(phase.period)]
        self.sent = len(delays)
        self.lost = delays.count(None)
        self.ascending = sorted(delay for delay in delays if delay is not None)

    def percentile(self, percent):
        if not self.ascending:
            return math.inf
        return self.ascending[math.ceil(len(self.ascending) * percent / 100) - 1]


def run_attack(attack, addresses, seconds):
    """Runs in the process of the guests."""
    async def run():
        async with attack.running(addresses, attack.name, GUEST_COUNT):
            await asyncio.sleep(seconds)

    asyncio.run(run())


async def observe(node, name, work, expected_limits=()):
    """Returns the phase in which `work` is awaited."""
    limits_before = await node.limits()
    begun_ns = time.time_ns()
    await work()
    period = range(begun_ns, time.time_ns())
    return Phase(name, period, node.megabytes("VmHWM"), await node.limits() - limits_before, expected_limits)


async def run_attacks(node, attacks, seconds):
    """Runs the attacks one after the other, and returns their phases. Each has a room of its own, and so fresh budgets."""
    loop = asyncio.get_running_loop()
    phases = []
    # The guests share a core with the ordinary clients, and must never keep those from sending on time.
    with ProcessPoolExecutor(1, multiprocessing.get_context("spawn"), os.nice, [GUEST_NICENESS]) as guests:
        for attack in attacks:
            def work():
                return loop.run_in_executor(guests, run_attack, attack, node.addresses, seconds / len(attacks))

            phases.append(await observe(node, attack.name, work, attack.limits))
            # The node would go on reading the requests that wait in the sockets of these guests.
            await node.room_service("DeleteRoom", attack.name)
    return phases


async def visit(node, rooms, stop):
    """Opens and closes ordinary rooms until `stop` is set, and adds their names to `rooms`."""
    while not stop.is_set():
        rooms.append(f"visit-{len(rooms)}")
        async with conversation(node, rooms[-1]):
            await asyncio.sleep(VISIT_PAUSE_SECONDS)


async def count_lost_webhooks(node, rooms):
    def lost():
        return sum(missing_webhooks(node, room).total() for room in rooms)

    with contextlib.suppress(AssertionError):
        await until("all webhooks arrive", lambda: lost() == 0)
    return lost()


def print_table(conversations, phases):
    print(ROW.format("", "packets", "lost", "p50 ms", "p99 ms", "max ms", "peak MB", "limits"))
    for phase in phases:
        delays = Delays(conversations, phase)
        percentiles = (f"{delays.percentile(percent):.1f}" for percent in (50, 99, 100))
        limits = ", ".join(f"{label} {count}" for label, count in sorted(phase.limits.items()))
        print(ROW.format(phase.name, delays.sent, delays.lost, *percentiles, f"{phase.peak_megabytes:.0f}", limits))


def check(is_met, text):
    print("ok    " if is_met else "FAILED", text)
    return is_met


def check_packets(conversations, baseline, attacks):
    """Guests could keep up their worst attack, so the delay during that one counts."""
    delays = {phase.name: Delays(conversations, phase) for phase in attacks}
    lost = sum(one.lost for one in delays.values())
    sent = sum(one.sent for one in delays.values())
    worst = max(delays, key=lambda name: delays[name].percentile(99))
    added = delays[worst].percentile(99) - Delays(conversations, baseline).percentile(99)
    return [
        check(lost == 0, f"{lost} of {sent} packets are lost"),
        check(added <= MAX_ADDED_DELAY_MS, f"the delay at p99 rises by {added:.1f} ms during {worst}; {MAX_ADDED_DELAY_MS} ms are allowed"),
    ]


def check_limits(attacks):
    missed = [f"{phase.name} ({limit})" for phase in attacks for limit in phase.expected_limits if limit not in phase.limits]
    panics = sum(phase.limits["panic"] for phase in attacks)
    return [
        check(not missed, f"attacks that have not met their limit: {', '.join(missed) or 'none'}"),
        check(panics == 0, f"{panics} connections have panicked"),
    ]


async def measure(node, attacks, seconds):
    """Prints the figures, and returns whether they are within their bounds."""
    rooms = [f"room-{number}" for number in range(ROOM_COUNT)]
    async with contextlib.AsyncExitStack() as cleanup:
        conversations = [await cleanup.enter_async_context(conversation(node, room)) for room in rooms]
        stop_visits = asyncio.Event()
        visits = asyncio.create_task(visit(node, rooms, stop_visits))
        cleanup.callback(visits.cancel)
        baseline = await observe(node, "baseline", lambda: asyncio.sleep(BASELINE_SECONDS))
        megabytes_before = node.megabytes("VmRSS")
        phases = await run_attacks(node, attacks, seconds)
        stop_visits.set()
        await asyncio.gather(visits, asyncio.sleep(LATE_SECONDS))
    lost_webhooks = await count_lost_webhooks(node, rooms)
    added = node.megabytes("VmHWM") - megabytes_before

    print_table(conversations, [baseline, *phases])
    return all([
        *check_packets(conversations, baseline, phases),
        check(lost_webhooks == 0, f"{lost_webhooks} of {len(rooms) * EXPECTED_EVENTS.total()} webhooks are lost"),
        check(added <= MAX_ADDED_MEGABYTES, f"the memory rises by {added:.0f} MB; {MAX_ADDED_MEGABYTES} MB are allowed"),
        *check_limits(phases),
    ])


async def main():
    seconds = float(sys.argv[1]) if len(sys.argv) > 1 else DEFAULT_SECONDS
    filters = sys.argv[2:]
    attacks = [attack for attack in ATTACKS if not filters or any(text in attack.name for text in filters)]
    if not attacks:
        print("No attack matches. The attacks are:", *(attack.name for attack in ATTACKS), sep="\n")
        return False
    *node_cores, client_core = sorted(os.sched_getaffinity(0))
    if not node_cores:
        print("This test needs two cores: one for the node, and one for its clients.")
        return False
    # The process of the guests inherits this core.
    os.sched_setaffinity(0, {client_core})
    async with running_node(node_cores) as node:
        return await measure(node, attacks, seconds)


# The process of the guests imports this file, too.
if __name__ == "__main__":
    use_build("release")
    sys.exit(not run_main(main()))
