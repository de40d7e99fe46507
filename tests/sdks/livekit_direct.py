"""Tests that a client of LiveKit's unmodified Python SDK sends its media to the room's node if its own does not relay.

LIVEKIT_URL leads to the room's node, and PROXY to another. Reads LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM, too.
Exits with 0 if all checks pass.
"""
import os

from livekit_client import Client, run, until_all_hear


async def main():
    ben, cleo = Client("ben"), Client("cleo")
    await ben.join(os.environ["PROXY"])
    await cleo.join()
    await until_all_hear("heard", [ben, cleo])
    assert await ben.has_media_at(os.environ["LIVEKIT_URL"])


run(main())
