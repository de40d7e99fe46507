"""Calls with the bot of examples/pipecat."""
import asyncio
import time
from pathlib import Path

from bot_world import PIPECAT_PYTHON, speech
from phone import until

GREETING_START = speech("Hello, I am a parrot.")
SENTENCE = speech("One moment please, my dear")
KEY_ANSWER = speech("You pressed 5")
GOODBYE = speech("Goodbye, and thank you for calling")
# Longer than the pauses between the sentences of the greeting, which goes on for six more seconds.
INTERRUPTED_SECONDS = 0.7


async def converse(world, phone):
    """The bot greets, is interrupted, hears, gets keys and hangs up."""
    earlier_log = len(world.log())
    await phone.hear_speech("the greeting", GREETING_START)

    begun = time.monotonic()
    phone.speak(SENTENCE)
    await until("the greeting is interrupted", lambda: time.monotonic() - phone.last_audible_at > INTERRUPTED_SECONDS, seconds=3)
    interrupted_ms = (phone.last_audible_at - begun) * 1000
    await phone.hear_speech("its own words", SENTENCE)

    phone.press("5")
    await phone.hear_speech("the key", KEY_ANSWER)
    phone.press("#")
    await phone.gets("BYE")
    await phone.hear_speech("the goodbye", GOODBYE)
    assert "| ERROR" not in world.log()[earlier_log:], "Pipecat has logged an error"
    return f"silent {interrupted_ms:.0f} ms after the caller began to speak"


async def pipecat_by_stream_url(world):
    phone = world.phone()
    await phone.dial("100", caller="+15550112")
    figure = await converse(world, phone)
    assert "A call from +15550112 to 100" in world.log()
    return figure


async def pipecat_by_voice_url(world):
    phone = world.phone()
    await phone.dial(await world.number_with({"tandem.voice.url": f"http://127.0.0.1:{world.bot_port}/"}))
    return await converse(world, phone)


async def pipecat_calls_out(world):
    phone = world.phone()
    await world.twirp("SIP/CreateSIPParticipant", {
        "sip_trunk_id": await world.trunk_to(phone),
        "sip_call_to": "+15550113",
        "room_name": "outbound",
        "participant_attributes": {"tandem.stream.url": f"ws://127.0.0.1:{world.bot_port}/ws"},
    })
    await phone.ring()
    await phone.answer()
    figure = await converse(world, phone)
    assert "A call from +15550200 to +15550113" in world.log()
    return figure


async def pipecat_hangs_up_by_rest(world):
    phone = world.phone()
    await phone.dial("100")
    calls = await world.twirp("Admin/ListCalls", {"which": "active"})
    serializer = await asyncio.create_subprocess_exec(
        PIPECAT_PYTHON, "-B", Path(__file__).with_name("pipecat_hang_up.py"), world.node.url,
        calls["calls"][0]["call_id"], env={}, stderr=asyncio.subprocess.PIPE)
    _, log = await serializer.communicate()
    assert b"Successfully terminated Twilio call" in log, log.decode()
    await phone.gets("BYE")
    return "ended"


TESTS = [pipecat_by_stream_url, pipecat_by_voice_url, pipecat_calls_out, pipecat_hangs_up_by_rest]
