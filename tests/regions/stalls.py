"""Short stalls of nodes, as on a busy host, and the check that calls still have their copies afterwards."""
import math
import random
import re
import time
from collections.abc import Callable

from world import World

STALL_SECONDS = (0.2, 3)
# The standbys suspect a node and ask witnesses, whose probes arrive as it wakes up. No call moves yet.
SUSPICIOUS_SECONDS = (0.5, 0.85)
GAP_SECONDS = (0.2, 0.6)
# Longer than nodes need to connect again, and to retry a standby that has failed.
MAX_REPAIR_SECONDS = 30


def stall_seconds(dice: random.Random, longest: float = STALL_SECONDS[1]) -> float:
    if dice.random() < 0.5:
        return dice.uniform(*SUSPICIOUS_SECONDS)
    return math.exp(dice.uniform(math.log(STALL_SECONDS[0]), math.log(longest)))


def copies(page: str, holder: str) -> int:
    return sum(map(int, re.findall(rf'(?m)^tandem_failover_copies{{holder="{holder}"}} (\d+)$', page)))


def missing_copies(world: World, answered: int) -> str:
    """Describes the copies that are missing now; empty if none is.

    Each region must have two gateways, and no call may be bound to regions. A call then has one copy at its gateway's
    neighbour, and one in another region.
    """
    pages = {node: node.get("/metrics").text for node in world.nodes}
    own = {node: copies(page, "owner") for node, page in pages.items()}
    held = {node: copies(page, "standby") for node, page in pages.items()}
    counts = ", ".join(f"{node} carries {own[node]} and holds {held[node]}" for node in world.nodes)
    if sum(own.values()) < answered:
        return f"{answered} calls are answered, and not all are saved: {counts}"
    neighbours = [(one, other) for one in world.nodes for other in world.nodes if one is not other and one.region == other.region]
    if sum(held.values()) < 2 * sum(own.values()) or any(held[other] < own[one] for one, other in neighbours):
        return f"calls lack copies at their two standbys: {counts}"
    return ""


def await_protection(world: World, count_answered: Callable[[], int]) -> str:
    """Returns the result of `missing_copies` once it is empty, or else after the time for a repair."""
    deadline = time.monotonic() + MAX_REPAIR_SECONDS
    while (missing := missing_copies(world, count_answered())) and time.monotonic() < deadline:
        time.sleep(0.5)
    return missing
