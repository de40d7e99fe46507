"""Runs the tests of with_pipecat.py and with_openai.py. `run` describes the arguments."""
import with_openai
import with_pipecat
from bot_world import BotWorld
from kit.node import use_build
from kit.runner import Runner, run_main

TESTS = {test.__name__: test for test in with_pipecat.TESTS + with_openai.TESTS}


async def main(runner):
    async with BotWorld() as world:
        for name in runner.selected:
            await runner.run_async(name, world.run, TESTS[name])
        # Audio in real time is lost when the machine stalls, so a failed test runs once more.
        for name in runner.to_repeat():
            await runner.run_async(name, world.run, TESTS[name])


use_build("debug")
with Runner("tests/bots/run", TESTS, max_repeated=1) as runner:
    run_main(main(runner))
