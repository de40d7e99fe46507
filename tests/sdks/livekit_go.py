"""Tests LiveKit's unmodified Go SDK: a client of it returns the voice and the messages of a Python client.

Reads LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM, and GO_CLIENT, the compiled program of `livekit-go`.
Prints "done" and exits with 0 if all checks pass.
"""
import asyncio
import os

from livekit_client import Client, RATE, TONES, level, run, until


async def main():
    ben = Client("ben")
    await ben.join()
    gopher = await asyncio.create_subprocess_exec(os.environ["GO_CLIENT"], env={**os.environ, "PARTNER": "ben"})
    heard = lambda: ben.audio.get("gopher", [])
    await until("heard", lambda: len(heard()) >= RATE // 2 and level(heard(), TONES["ben"]) > 1000)
    await ben.room.local_participant.publish_data(b"hello", reliable=True)
    await until("data", lambda: ben.data == [("gopher", b"hello")])
    await ben.leave()
    assert await gopher.wait() == 0
    print("done", flush=True)


run(main())
