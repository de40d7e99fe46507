"""Runs the tests of scenarios.py, participants.py and moves.py. `run` describes the arguments."""
import asyncio
import os
import sys
import time
import traceback

import moves
import participants
import scenarios
from world import World, run_main

SUITES = {"python": scenarios.TESTS, "node": scenarios.TESTS, "sdk": participants.TESTS, "cluster": moves.TESTS}
MAX_REPEATED_TESTS = 3


def is_selected(name):
    filters = sys.argv[1:]
    return not filters or any(text in name for text in filters)


async def run_test(suite, world, test):
    """Runs a test, prints its result, and returns whether it has passed."""
    begun = time.monotonic()
    has_passed = False
    try:
        figure = await test(world)
        result = f"ok, {figure}" if figure else "ok"
        has_passed = True
    except Exception as error:
        print(traceback.format_exc() + world.log_tails())
        result = f"FAILED, {error}"
    print(f"test {suite}::{test.__name__} ... {result} ({time.monotonic() - begun:.0f} s)", flush=True)
    await world.end_calls()
    return has_passed


async def run_tests(framework, tests):
    """Runs tests one after the other with one world and one worker, and returns those that have failed."""
    if not tests:
        return []
    async with moves.ClusterWorld("python") if framework == "cluster" else World(framework) as world:
        return [test for test in tests if not await run_test(framework, world, test)]


def names(tests_by_framework):
    return [f"{framework}::{test.__name__}" for framework, tests in tests_by_framework.items() for test in tests]


async def main():
    selected = {framework: [test for test in tests if is_selected(f"{framework}::{test.__name__}")] for framework, tests in SUITES.items()}
    if not names(selected):
        print("No test matches. The tests are:", *names(SUITES), sep="\n")
        return False
    # Three more nodes and another worker would starve the others of two cores, so the cluster comes afterwards.
    at_once = [framework for framework in selected if framework != "cluster"]
    results = await asyncio.gather(*(run_tests(framework, selected[framework]) for framework in at_once))
    failed = dict(zip(at_once, results))
    failed["cluster"] = await run_tests("cluster", selected["cluster"])

    # Audio in real time is lost when the machine stalls. So a few failed tests run once more, alone.
    first_failures = names(failed)
    if len(first_failures) <= MAX_REPEATED_TESTS and not os.environ.get("NO_REPEAT"):
        failed = {framework: await run_tests(framework, tests) for framework, tests in failed.items()}
    failures = names(failed)
    for name in first_failures:
        if name not in failures:
            print(f"== FLAKY: {name} passed only when it ran again")
    print(f"agents: {len(names(selected)) - len(failures)} passed, {len(failures)} failed", *failures)
    return not failures


run_main(main())
