"""The menu of docs/applications/voices.md, with the server and the settings that the guide prints."""

import io
import os
import re
import shlex
import sys
import tomllib

import aiohttp
import numpy as np
from bot_world import BotWorld, telephone_samples
from caller import Caller, wav_file
from kit import ROOT
from kit.node import Node
from kit.resources import work_folder
from with_models import AUDIO_API

GUIDE = (ROOT / "docs/applications/voices.md").read_text()
GERMAN_STAND_IN = os.environ.get("GERMAN_STAND_IN")


def first_block(language):
    block = re.search(rf"```{language}\n(.*?)```", GUIDE, re.DOTALL)[1]
    return re.sub(r"de_DE-\w+-\w+", GERMAN_STAND_IN, block) if GERMAN_STAND_IN else block


class GuideWorld(BotWorld):
    """The guide's speech server, and a node with the guide's settings."""

    phone_class = Caller

    async def start_nodes(self):
        self.folder = self.cleanup.enter_context(work_folder())
        program, *options = shlex.split(first_block("sh"))
        self.spawn("example", [ROOT / program, *options], os.environ | {"PYTHON": sys.executable, "PYTHONPATH": ""})
        await self.poll("the speech server is ready", lambda: "Running on" in self.log())
        self.node = Node(self.folder, tomllib.loads(first_block("toml")))
        self.node.configure()
        self.cleanup.callback(self.node.kill)
        await self.start_node()


async def listener(world, say):
    """Returns a caller who has heard all of one verb."""
    caller = world.phone()
    twiml = f'<Response>{say}<Pause length="60"/></Response>'
    await caller.dial(await world.number_with({"tandem.voice.twiml": twiml}))
    await caller.first_sound()
    await caller.last_sound(pause_seconds=2)
    caller.hang_up()
    return caller


async def expect_word(caller, language, word):
    form = {"language": language, "file": io.BytesIO(wav_file(np.concatenate(caller.packets)))}
    async with aiohttp.request("POST", f"{AUDIO_API}/transcriptions", data=form, raise_for_status=True) as response:
        text = (await response.json())["text"].strip()
    assert word in text.lower(), text
    return repr(text)


async def expect_stand_in(caller, say):
    """Whisper `tiny` does not understand eSpeak's German. But unlike Piper, eSpeak always makes the same sound."""
    body = {"voice": GERMAN_STAND_IN, "input": re.sub("<.*?>", "", say)}
    async with aiohttp.request("POST", f"{AUDIO_API}/speech", json=body, raise_for_status=True) as response:
        likeness = caller.likeness(telephone_samples(await response.read()))
    assert likeness > 0.9, likeness
    return f"the stand-in {GERMAN_STAND_IN} with a likeness of {likeness:.2f}"


async def guide_speaks_english_and_german(world):
    english_say, german_say = re.findall("<Say.*</Say>", first_block("xml"))

    english = await expect_word(await listener(world, english_say), "en", "english")
    caller = await listener(world, german_say)
    german = await (expect_stand_in(caller, german_say) if GERMAN_STAND_IN else expect_word(caller, "de", "deutsch"))

    # The built-in voice, or the English one with the German text, would have left a notice.
    notices = [call["notices"] for call in (await world.twirp("Admin/ListCalls", {}))["calls"]]
    assert notices == [[], []], notices
    return f"heard {english}, and {german}"


TESTS = [guide_speaks_english_and_german]
