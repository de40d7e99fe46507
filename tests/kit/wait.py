"""Waiting for a condition."""
import asyncio
import inspect
import time

# Far more than any step needs, so that a busy machine fails no test.
DEADLINE_SECONDS = 60
MIN_PAUSE_SECONDS = 0.02
MAX_PAUSE_SECONDS = 0.1


def pauses(expectation, seconds):
    """Yields the times between attempts, and fails at the deadline."""
    begun = time.monotonic()
    while (waited := time.monotonic() - begun) < seconds:
        # Attempts cost a node processor time, so they become rarer. A measured wait is at most 2 % too long for it.
        yield min(max(waited / 50, MIN_PAUSE_SECONDS), MAX_PAUSE_SECONDS)
    raise AssertionError(f"{expectation}: not within {seconds} s")


def until(expectation, attempt, seconds=DEADLINE_SECONDS):
    """Returns the first true result of `attempt`. Fails with the text `expectation` if none comes in time."""
    remaining = pauses(expectation, seconds)
    while not (found := attempt()):
        time.sleep(next(remaining))
    return found


async def async_until(expectation, attempt, seconds=DEADLINE_SECONDS):
    """`until` for coroutines. `attempt` may return an awaitable."""
    remaining = pauses(expectation, seconds)
    while True:
        found = attempt()
        if inspect.isawaitable(found):
            found = await found
        if found:
            return found
        await asyncio.sleep(next(remaining))
