"""The thresholds that a step must keep."""
import math
from dataclasses import dataclass

# Calls that begin and end at the same rate are not all answered at the same instant.
HELD_SHARE = 0.95


@dataclass(frozen=True)
class Gate:
    """A threshold that is None is not checked. One that is set fails without a measurement."""

    max_p99_ms: float | None = None
    min_mos: float | None = None
    concurrent_calls: int | None = None

    def violations(self, p99_ms: float | None, mos_p1: float | None, concurrent_calls: int) -> list[str]:
        found = []
        if self.max_p99_ms is not None:
            if p99_ms is None:
                found.append("no call was set up, so --max-p99 cannot be checked")
            elif p99_ms > self.max_p99_ms:
                found.append(f"the p99 of the set-up is {p99_ms:g} ms, above --max-p99 {self.max_p99_ms:g}")
        if self.min_mos is not None:
            if mos_p1 is None:
                found.append("no call has a MOS, so --min-mos cannot be checked: raise --duration")
            elif mos_p1 < self.min_mos:
                found.append(f"the MOS of the worst calls (p1) is {mos_p1:g}, below --min-mos {self.min_mos:g}")
        if self.concurrent_calls is not None and concurrent_calls < math.floor(HELD_SHARE * self.concurrent_calls):
            found.append(f"only {concurrent_calls} calls ran at one time, fewer than --concurrent {self.concurrent_calls}")
        return found
