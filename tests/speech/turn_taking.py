"""The delays that the node adds, and the sounds that interrupt a reply. All speech and noise is generated."""
import asyncio
import os
import time

import numpy as np
from aiohttp import web

from bot_world import BotWorld, audible_part, speech
from caller import Caller, wav_file
from kit.node import DevNode
from kit.resources import work_folder
from kit.rtp import RATE
from phone import until

MAX_REPLY_SECONDS = 1
MAX_INTERRUPTION_SECONDS = 0.5
NOISE_SECONDS = int(os.environ.get("NOISE_SECONDS", 6))
UTTERANCES = [speech(text) for text in ("Wait a moment", "Sorry, that is wrong", "I would like a table", "Stop talking please")]
# The recordings with which the speech server answers these texts.
REPLIES = {
    "Short": wav_file(audible_part(speech("All right"))),
    "Long": wav_file(audible_part(speech("we are open all day on Monday and you can always leave a message for our team " * 20))),
}


class InstantWorld(BotWorld):
    """A node whose recogniser, speech server and application answer at once.

    The recogniser finds a word in any audio, so only the node can tell a voice from noise.
    """

    phone_class = Caller

    async def start_nodes(self):
        self.url = f"http://127.0.0.1:{self.bot_port}"
        self.messages = []
        app = web.Application(client_max_size=2**24)
        app.add_routes(web.route("*", f"/{page.__name__}", page) for page in (self.transcribe, self.say, self.gather, self.relay, self.socket))
        server = web.AppRunner(app)
        await server.setup()
        self.cleanup.push_async_callback(server.cleanup)
        await web.TCPSite(server, "127.0.0.1", self.bot_port).start()

        self.folder = self.cleanup.enter_context(work_folder())
        self.node = DevNode(self.folder, "--transcription-url", f"{self.url}/transcribe", "--speech-url", f"{self.url}/say")
        self.cleanup.callback(self.node.kill)
        await self.start_node()

    async def transcribe(self, request):
        await request.read()
        return web.json_response({"text": "Yes."})

    async def say(self, request):
        return web.Response(body=REPLIES[(await request.json())["input"]])

    async def gather(self, _request):
        return web.Response(text=f'<Response><Gather input="speech" speechTimeout="auto"><Say>{self.reply}</Say></Gather></Response>')

    async def relay(self, _request):
        url = f"ws://127.0.0.1:{self.bot_port}/socket"
        return web.Response(text=f'<Response><Connect><ConversationRelay url="{url}"/></Connect></Response>')

    async def socket(self, request):
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        async for message in socket:
            kind = message.json()["type"]
            self.messages.append(kind)
            if kind in ("setup", "prompt"):
                await socket.send_json({"type": "text", "token": self.reply, "last": True})
        return socket

    async def call(self, page, reply, round_trip=0, echo_gain=0):
        """Returns a caller who has begun to hear `reply`, which also answers each utterance."""
        self.reply = reply
        self.messages.clear()
        caller = self.phone(round_trip)
        caller.echo_gain = echo_gain
        await caller.dial(await self.number_with({"tandem.voice.url": f"{self.url}/{page}"}))
        await caller.first_sound()
        return caller

    async def is_disturbed(self, caller):
        """Ends a call to the relay, and tells whether the application got any input, or the reply has stopped."""
        # An utterance would be reported after the pause that ends it.
        await asyncio.sleep(MAX_REPLY_SECONDS)
        caller.hang_up()
        return self.messages != ["setup"] or caller.has_paused(1)


def checked_range(delays, limit):
    figure = f"{min(delays) * 1000:.0f} to {max(delays) * 1000:.0f} ms"
    assert max(delays) < limit, figure
    return figure


async def reply_delay(world, page):
    caller = await world.call(page, "Short")
    delays = []
    for utterance in UTTERANCES:
        await caller.last_sound()
        ended_at = caller.utter(utterance)
        delays.append(await caller.first_sound(ended_at) - ended_at)
    return checked_range(delays, MAX_REPLY_SECONDS)


async def interruption_delay(world, page):
    caller = await world.call(page, "Long")
    delays = []
    for utterance in UTTERANCES:
        # The caller listens for a while.
        await asyncio.sleep(1.5)
        begun_at = time.monotonic()
        ended_at = caller.utter(utterance)
        delays.append(await caller.last_sound(0.4) - begun_at)
        await caller.first_sound(max(ended_at, time.monotonic()))
    return checked_range(delays, MAX_INTERRUPTION_SECONDS)


def noises():
    """Returns sounds without words by their names. Knocks are as loud as the voice, and the others 20 dB below it."""
    random = np.random.default_rng(1)
    seconds = np.arange(NOISE_SECONDS * RATE) / RATE

    def band(lowest, highest):
        hertz = np.fft.rfftfreq(len(seconds), 1 / RATE)
        samples = np.fft.irfft(np.fft.rfft(random.normal(size=len(seconds))) * ((lowest <= hertz) & (hertz <= highest)))
        return samples / samples.std()

    voice = audible_part(UTTERANCES[0]).std()
    hum = sum(np.sin(2 * np.pi * 100 * harmonic * seconds) / harmonic for harmonic in range(1, 5))
    return {
        "knocks": band(80, 1500) * np.exp(-(seconds % 1.5 % 0.4) / 0.02) * voice * 3,
        "rumble": band(30, 300) * voice / 10,
        "murmur": band(200, 1200) * (1 + 0.3 * band(1, 5)) * voice / 10,
        "hiss": band(300, 3400) * voice / 10,
        "hum": hum / hum.std() * voice / 10,
    }


async def gather_replies_in_time(world):
    return await reply_delay(world, "gather")


async def relay_replies_in_time(world):
    return await reply_delay(world, "relay")


async def voice_interrupts_gather(world):
    return await interruption_delay(world, "gather")


async def voice_interrupts_relay(world):
    return await interruption_delay(world, "relay")


async def single_words_over_a_reply_are_heard(world):
    lost = []
    for word in ("yes", "no", "six", "stop", "message"):
        caller = await world.call("relay", "Long")
        await until("the reply has played for 1 s", lambda: len(caller.packets) > 50)
        caller.utter(speech(word))
        await until("the word ends", lambda: not caller.outbox)
        if not await world.is_disturbed(caller):
            lost.append(word)
    assert not lost, lost


async def echo_does_not_interrupt(world):
    disturbing = []
    for round_trip, loss_db in [(0, 10), (0.15, 20), (0.4, 10)]:
        caller = await world.call("relay", "Long", round_trip, echo_gain=10 ** (-loss_db / 20))
        await until("the reply has played for 6 s", lambda: len(caller.packets) > 300)
        if await world.is_disturbed(caller):
            disturbing.append(f"{loss_db} dB quieter after {round_trip} s")
    assert not disturbing, disturbing


async def noise_does_not_interrupt(world):
    disturbing = []
    for name, samples in noises().items():
        caller = await world.call("relay", "Long")
        caller.speak(samples)
        await until("the noise ends", lambda: not caller.outbox, seconds=2 * NOISE_SECONDS)
        if await world.is_disturbed(caller):
            disturbing.append(name)
    assert not disturbing, disturbing


TESTS = [gather_replies_in_time, relay_replies_in_time, voice_interrupts_gather, voice_interrupts_relay,
         single_words_over_a_reply_are_heard, echo_does_not_interrupt, noise_does_not_interrupt]
