"""Tests clients of LiveKit's unmodified Python SDK at the three nodes of a cluster.

NODES has the URLs of the room's node and of two others. PROXY leads to the last. After the line "talking", it is to
be interrupted and lead to the second; after the line "resumed", the last node is to be killed. Reads LIVEKIT_API_KEY,
LIVEKIT_API_SECRET and ROOM, too. Exits with 0 if all checks pass.
"""
import contextlib
import os

import aiohttp
from livekit import api
from livekit.protocol import rtc as signal
from livekit_client import Client, run, until, until_all_hear

HOST, NEAR, FAR = os.environ["NODES"].split()
# More than the flow control of SCTP allows at once.
MESSAGES = [bytes([number]) * 12_000 for number in range(200)]


async def flood():
    """Sends requests at the second node until the room's node ends the connection."""
    grants = api.VideoGrants(room_join=True, room=os.environ["ROOM"], hidden=True)
    token = api.AccessToken().with_identity("mallory").with_grants(grants).to_jwt()
    request = signal.SignalRequest(mute=signal.MuteTrackRequest(sid="TR_none")).SerializeToString()
    async with aiohttp.ClientSession() as http, http.ws_connect(f"{NEAR}/rtc", params={"access_token": token}) as socket:
        with contextlib.suppress(ConnectionError):
            for _ in range(20_000):
                await socket.send_bytes(request)
        answers = [answer async for answer in socket]
    assert len(answers) < 1_500, f"{len(answers)} answers: the connection has lasted until its timeout"


async def main():
    clients = [Client("ben"), Client("cleo", is_older=True), Client("dora"), Client("emil")]
    ben, cleo, dora, emil = clients
    speakers = set()
    dora.room.on("active_speakers_changed", lambda now: speakers.update(one.identity for one in now))
    for client, url in zip(clients, [NEAR, NEAR, os.environ["PROXY"], HOST]):
        await client.join(url)
    await until_all_hear("heard", clients)
    for client, url in zip(clients, [NEAR, NEAR, FAR, HOST]):
        assert await client.has_media_at(url), client.identity
    await until("speakers", lambda: speakers == {"ben", "cleo", "dora", "emil"})

    for message in MESSAGES:
        await ben.room.local_participant.publish_data(message, reliable=True)
    sent = [("ben", message) for message in MESSAGES]
    await until("data", lambda: all(one.data == sent for one in [cleo, dora, emil]))

    await flood()

    # The second node has received all tracks on the link of its first client.
    await clients.pop(0).leave()
    await until("left", lambda: all("ben" in one.left for one in clients))
    await until_all_hear("talking", clients)

    sid = dora.room.local_participant.sid
    await until("reconnected", lambda: dora.events == ["reconnecting", "reconnected"])
    assert dora.room.local_participant.sid == sid, "dora has joined again"
    assert await dora.has_media_at(FAR)
    await until_all_hear("resumed", clients)

    await until("lost", lambda: "dora" in emil.left)
    await until("joined again", lambda: dora.events[2:] == ["reconnecting", "reconnected"])
    await until_all_hear("done", clients)
    assert await dora.has_media_at(NEAR)
    assert cleo.events == emil.events == [], (cleo.events, emil.events)


run(main())
