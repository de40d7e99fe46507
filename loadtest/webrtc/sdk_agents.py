"""Agents of LiveKit's unmodified Python SDK that talk without a pause: sdk_agents.py ROOM...

Prints a line when all have published their tracks, and ends when its standard input closes.
"""

import asyncio
import os
import sys
from pathlib import Path

import numpy as np
from livekit import api, rtc

PROMPT = Path(__file__).parents[2] / "crates/media/audio/prompts/enter-pin.alaw"
PROMPT_RATE = 16_000
# The rate of livekit-agents, and of most speech synthesisers.
RATE = 24_000
# 45 dB below full scale, as in the generator.
MIN_SPEECH_RMS = 184


def speech():
    """The generator's prompt without its pauses."""
    codes = np.fromfile(PROMPT, np.uint8).astype(int) ^ 0x55
    segment = codes >> 4 & 7
    step = (codes & 15) * 16 + 8
    magnitude = np.where(segment == 0, step, (step + 256) << segment >> 1)
    samples = np.where(codes & 0x80, magnitude, -magnitude)
    frame = PROMPT_RATE // 50
    frames = samples[: len(samples) // frame * frame].reshape(-1, frame)
    samples = frames[np.sqrt((frames**2).mean(axis=1)) >= MIN_SPEECH_RMS].ravel()
    times = np.arange(len(samples) * RATE // PROMPT_RATE) * PROMPT_RATE / RATE
    samples = np.interp(times, np.arange(len(samples)), samples).astype(np.int16)
    return rtc.AudioFrame(samples.tobytes(), RATE, 1, len(samples))


async def speak(source, audio):
    try:
        while True:
            await source.capture_frame(audio)
    finally:
        await source.aclose()


async def talk(room, audio):
    """Publishes a microphone, and returns the task that feeds it."""
    source = rtc.AudioSource(RATE, 1)
    track = rtc.LocalAudioTrack.create_audio_track("voice", source)
    await room.local_participant.publish_track(track, rtc.TrackPublishOptions(source=rtc.TrackSource.SOURCE_MICROPHONE))
    return asyncio.create_task(speak(source, audio))


async def join(name, audio):
    token = api.AccessToken().with_identity("agent").with_kind("agent").with_grants(api.VideoGrants(room_join=True, room=name))
    room = rtc.Room()
    await room.connect(os.environ["LIVEKIT_URL"], token.to_jwt())
    return room, await talk(room, audio)


async def main():
    audio = speech()
    agents = [await join(name, audio) for name in sys.argv[1:]]
    print(f"{len(agents)} agents have joined", flush=True)
    await asyncio.to_thread(sys.stdin.read)
    # The SDK's native threads sometimes abort a process while Python shuts down.
    os._exit(0)


if __name__ == "__main__":
    asyncio.run(main())
