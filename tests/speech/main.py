"""Runs the tests of turn_taking.py, voices.py and with_models.py. `run` describes the arguments."""
import turn_taking
import voices
import with_models
from kit.node import use_build
from kit.runner import Runner, run_main

SUITES = {turn_taking.InstantWorld: turn_taking.TESTS, voices.GuideWorld: voices.TESTS, with_models.ModelWorld: with_models.TESTS}


async def main(runner):
    for world_class, tests in SUITES.items():
        if selected := [test for test in tests if test.__name__ in runner.selected]:
            async with world_class() as world:
                for test in selected:
                    await runner.run_async(test.__name__, world.run, test)


use_build("debug")
with Runner("tests/speech/run", [test.__name__ for tests in SUITES.values() for test in tests]) as runner:
    run_main(main(runner))
