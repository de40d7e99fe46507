"""Conversations through examples/local-speech. Its models also speak for the caller, and transcribe the replies."""
import asyncio
import io
import json
import os
import statistics
import sys

import aiohttp
import numpy as np

from bot_world import BotWorld, telephone_samples
from caller import Caller, wav_file
from kit import ROOT
from kit.node import DevNode
from kit.resources import work_folder

AUDIO_API = "http://127.0.0.1:8099/v1/audio"
# Each with a word that the reply must repeat.
QUESTIONS = {"Are you open tomorrow?": "tomorrow", "I would like a table by the window.": "window", "My family is coming too.": "family"}


class ModelWorld(BotWorld):
    """examples/phone-menu, started by the command in its README."""

    phone_class = Caller

    async def start_nodes(self):
        self.folder = self.cleanup.enter_context(work_folder())
        self.http = await self.cleanup.enter_async_context(aiohttp.ClientSession(raise_for_status=True))
        self.certificate, self.key = self.make_certificate()
        # The example starts the process of this node.
        self.node = DevNode(self.folder, "--webhook-ca", self.certificate)
        environment = {"TANDEM": self.node.binary, "PYTHON": sys.executable, "PYTHONPATH": "", "TMPDIR": str(self.folder)}
        self.spawn("example", [ROOT / "examples/phone-menu/run", *self.node.options], os.environ | environment)
        await self.poll("the menu is ready", lambda: "The menu is ready" in self.log())

    async def greeted_caller(self, number):
        caller = self.phone()
        await caller.dial(number)
        await caller.first_sound()
        await caller.last_sound()
        return caller

    async def take_turn(self, caller, text, expected):
        """Says `text`, and returns the seconds until the reply, which must contain the word `expected`."""
        async with self.http.post(f"{AUDIO_API}/speech", json={"voice": "alloy", "input": text}) as response:
            ended_at = caller.utter(telephone_samples(await response.read()))
        caller.packets.clear()
        delay = await caller.first_sound(ended_at) - ended_at
        # Music on hold has no pause, so the reply is cut off after 200 packets with sound.
        await self.poll("the reply ends", lambda: caller.has_paused(2) or sum(at > ended_at for at in caller.audible_times) > 200)
        form = {"language": "en", "file": io.BytesIO(wav_file(np.concatenate(caller.packets)))}
        async with self.http.post(f"{AUDIO_API}/transcriptions", data=form) as response:
            heard = (await response.json())["text"]
        assert expected in heard.lower(), f"the reply to {text!r} is {heard!r}"
        return delay


async def menu_takes_a_spoken_choice(world):
    for text, expected in {"A person, please.": "hold", "I want to leave a message.": "after"}.items():
        caller = await world.greeted_caller("100")
        delay = await world.take_turn(caller, text, expected)
        caller.hang_up()
    return f"reply after {delay:.1f} s"


async def three_turns_with_agent_connect(world):
    domain = f"127.0.0.1:{world.bot_port}"
    command = [sys.executable, ROOT / "tests/speech/agent_connect.py", str(world.bot_port), world.certificate, world.key]
    world.spawn("application", command, os.environ | {
        "TWILIO_ACCOUNT_SID": "devkey",
        "TWILIO_AUTH_TOKEN": "secret",
        "TWILIO_API_KEY": "devkey",
        "TWILIO_API_SECRET": "secret",
        "TWILIO_PHONE_NUMBER": "+15550100",
        "TWILIO_VOICE_PUBLIC_DOMAIN": domain,
        "TAC_ANALYTICS_DISABLED": "true",
    })
    log = world.folder / "application.log"
    await world.poll("the application is ready", lambda: "Uvicorn running" in log.read_text())

    caller = await world.greeted_caller(await world.number_with({"tandem.voice.url": f"https://{domain}/twiml"}))
    delays = [await world.take_turn(caller, text, word) for text, word in QUESTIONS.items()]
    caller.hang_up()

    await world.poll("the application accepts the request to `action`", lambda: 'callback HTTP/1.1" 200' in log.read_text())
    record = (await world.twirp("Admin/ListCalls", {}))["calls"][0]
    assert not record["notices"], record["notices"]
    trace = await asyncio.to_thread(world.node.run, "call", "trace", record["call_id"])
    assert "transcription" in trace, trace
    assert "tomorrow" not in json.dumps(record) + trace + world.log()
    return f"reply after {statistics.median(delays):.1f} s"


TESTS = [menu_takes_a_spoken_choice, three_turns_with_agent_connect]
