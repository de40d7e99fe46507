"""The processor time of the nodes' own processes, from their metrics."""
import http.client
import re
import time
import urllib.request
from dataclasses import dataclass

from . import KitError

TIMEOUT_SECONDS = 10
PACKETS_PER_SECOND = 50
REMEDY = "name the page of each node with --metrics, and set TANDEM_METRICS_TOKEN if they need a token"


@dataclass(frozen=True)
class Reading:
    """Of one node."""

    time: float
    processor_seconds: float
    calls: float
    received_packets: float = 0

    @classmethod
    def from_page(cls, url: str, page: str) -> "Reading":
        values = dict(re.findall(r"(?m)^([^#\s]\S*) (\S+)$", page))
        if "process_cpu_seconds_total" not in values:
            raise KitError(f"{url} has no process_cpu_seconds_total: {REMEDY}")
        return cls(time.monotonic(), float(values["process_cpu_seconds_total"]), float(values.get("tandem_calls_active", 0)),
                   float(values.get('tandem_rtp_packets_total{kind="received"}', 0)))


def cores_between(before: list[Reading], after: list[Reading]) -> float:
    shares = [(last.processor_seconds - first.processor_seconds) / (last.time - first.time) for first, last in zip(before, after)]
    if min(shares) < 0:
        raise KitError("a node has restarted while its cost was measured: run the test again")
    return sum(shares)


def audio_share(before: list[Reading], after: list[Reading]) -> float:
    """The share of the calls' packets that has arrived. An overloaded SIPp skips packets without a gap in their numbers."""
    expected = sum(PACKETS_PER_SECOND * min(first.calls, last.calls) * (last.time - first.time) for first, last in zip(before, after))
    return sum(last.received_packets - first.received_packets for first, last in zip(before, after)) / expected if expected else 1


@dataclass(frozen=True)
class Meter:
    urls: list[str]
    token: str | None

    def read(self) -> list[Reading]:
        return [Reading.from_page(url, self._page(url)) for url in self.urls]

    def _page(self, url: str) -> str:
        headers = {"Authorization": f"Bearer {self.token}"} if self.token else {}
        try:
            with urllib.request.urlopen(urllib.request.Request(url, headers=headers), timeout=TIMEOUT_SECONDS) as response:
                return str(response.read(), errors="replace")
        except (OSError, ValueError, http.client.HTTPException) as error:
            raise KitError(f"--size-for cannot read {url} ({error}): {REMEDY}") from error
