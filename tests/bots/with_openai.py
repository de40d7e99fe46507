"""A call with OpenAI's Twilio transport, which tells the model by marks how much of an answer the caller has heard."""
import base64
import os
import shutil
from pathlib import Path

import numpy as np
from aiohttp import web

from kit import TOOLS
from kit.resources import free_port
from kit.rtp import RATE
from phone import AMPLITUDE, LINEAR, WORDS, until
from world import START_SECONDS

PIECE_MS = 50
STORY_MS = 5000
INTERRUPTED_AT_MS = 2000
TOLERANCE_MS = 100


class Model:
    """Stands in for OpenAI's Realtime API."""

    def __init__(self):
        self.socket = None
        self.events = []

    async def serve(self, request):
        self.socket = web.WebSocketResponse()
        await self.socket.prepare(request)
        async for message in self.socket:
            self.events.append(message.json())
        return self.socket

    def received(self, kind):
        return next((event for event in self.events if event["type"] == kind), None)

    async def send(self, kind, **fields):
        await self.socket.send_json({"type": kind, "event_id": "event", **fields})

    async def tell_story(self):
        """Sends all audio at once, as the real model nearly does."""
        tone = AMPLITUDE * np.sin(2 * np.pi * WORDS["story"]["hertz"] * np.arange(RATE * PIECE_MS // 1000) / RATE)
        piece = base64.b64encode(np.abs(LINEAR - tone[:, None]).argmin(axis=1).astype(np.uint8)).decode()
        item = {"response_id": "response", "item_id": "story", "output_index": 0, "content_index": 0}
        await self.send("response.created", response={"id": "response"})
        for _ in range(STORY_MS // PIECE_MS):
            await self.send("response.output_audio.delta", delta=piece, **item)
        await self.send("response.output_audio.done", **item)


async def start_bot(world, model):
    """Returns the URL of the bot."""
    runner = web.ServerRunner(web.Server(model.serve), shutdown_timeout=0.1)
    await runner.setup()
    world.cleanup.push_async_callback(runner.cleanup)
    model_port, bot_port = free_port(), free_port()
    await web.TCPSite(runner, "127.0.0.1", model_port).start()

    # Node looks for the packages of a module only in the folders above it.
    folder = world.folder / f"openai-{bot_port}"
    folder.mkdir()
    (folder / "node_modules").symlink_to(TOOLS / "openai/node_modules")
    script = shutil.copy(Path(__file__).with_name("openai_bot.mjs"), folder)
    world.spawn(folder.name, ["node", script], os.environ | {"PORT": str(bot_port), "MODEL_URL": f"ws://127.0.0.1:{model_port}"})
    await until("the bot listens", lambda: "listening" in folder.with_suffix(".log").read_text(), seconds=START_SECONDS)
    return f"ws://127.0.0.1:{bot_port}"


async def openai_knows_what_was_heard(world):
    model = Model()
    phone = world.phone()
    await phone.dial(await world.number_with({"tandem.stream.url": await start_bot(world, model)}))
    await until("the model hears the caller", lambda: model.received("input_audio_buffer.append"))

    await model.tell_story()
    await phone.hear("story", min_ms=INTERRUPTED_AT_MS)
    await model.send("input_audio_buffer.speech_started", item_id="question", audio_start_ms=0)
    truncation = await until("the answer is truncated", lambda: model.received("conversation.item.truncate"))
    await phone.hear_end("story")

    reported_ms, heard_ms = truncation["audio_end_ms"], phone.heard_ms("story")
    figure = f"reported {reported_ms} ms, heard {heard_ms} ms"
    assert abs(reported_ms - INTERRUPTED_AT_MS) <= TOLERANCE_MS and abs(reported_ms - heard_ms) <= TOLERANCE_MS, figure
    phone.hang_up()
    await until("the bot leaves the model", lambda: model.socket.closed)
    return figure


TESTS = [openai_knows_what_was_heard]
