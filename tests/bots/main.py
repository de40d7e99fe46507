"""Runs the tests of with_pipecat.py and with_openai.py. `run` describes the arguments."""
import os
import sys
import time
import traceback

import with_openai
import with_pipecat
from bot_world import BotWorld
from world import run_main

TESTS = [*with_pipecat.TESTS, *with_openai.TESTS]


async def passes(world, test):
    begun = time.monotonic()
    has_passed = False
    try:
        result = f"ok, {await test(world)}"
        has_passed = True
    except Exception as error:
        print(traceback.format_exc() + world.log_tails())
        result = f"FAILED, {error}"
    print(f"test {test.__name__} ... {result} ({time.monotonic() - begun:.0f} s)", flush=True)
    await world.end_calls()
    return has_passed


async def main():
    filters = sys.argv[1:] or [""]
    selected = [test for test in TESTS if any(text in test.__name__ for text in filters)]
    if not selected:
        print("No test matches. The tests are:", *(test.__name__ for test in TESTS), sep="\n")
        return False
    async with BotWorld() as world:
        failed = [test for test in selected if not await passes(world, test)]
        # Audio in real time is lost when the machine stalls, so a failed test runs once more.
        for test in [] if os.environ.get("NO_REPEAT") else list(failed):
            if await passes(world, test):
                print(f"== FLAKY: {test.__name__} passed only when it ran again")
                failed.remove(test)
    print(f"bots: {len(selected) - len(failed)} passed, {len(failed)} failed")
    return not failed


run_main(main())
