"""Runs the tests of scenarios.py, participants.py and moves.py. `run` describes the arguments."""
import asyncio

import moves
import participants
import scenarios
from kit.node import use_build
from kit.runner import Runner, run_main
from world import World

SUITES = {"python": scenarios.TESTS, "node": scenarios.TESTS, "sdk": participants.TESTS, "cluster": moves.TESTS}
TESTS = {f"{suite}::{test.__name__}": test for suite, tests in SUITES.items() for test in tests}
MAX_REPEATED_TESTS = 3


async def run_suite(runner, suite, names):
    """Runs the tests of a suite that are among `names` one after the other, with one world and one worker."""
    if names := [name for name in names if name.startswith(f"{suite}::")]:
        async with moves.ClusterWorld("python") if suite == "cluster" else World(suite) as world:
            for name in names:
                await runner.run_async(name, world.run, TESTS[name])


async def main(runner):
    await asyncio.gather(*(run_suite(runner, suite, runner.selected) for suite in SUITES if suite != "cluster"))
    # Three more nodes and another worker would starve the others of two cores, so the cluster comes afterwards.
    await run_suite(runner, "cluster", runner.selected)
    # Audio in real time is lost when the machine stalls. So a few failed tests run once more, alone.
    repeated = runner.to_repeat()
    for suite in SUITES:
        await run_suite(runner, suite, repeated)


use_build("debug")
with Runner("tests/agents/run", TESTS, max_repeated=MAX_REPEATED_TESTS) as runner:
    run_main(main(runner))
