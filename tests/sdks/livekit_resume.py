"""Tests that clients of LiveKit's unmodified Python SDK return to their room when their signalling is interrupted.

Two clients, of which one has two connections, connect to PROXY. It is to be interrupted for a moment after the line
"talking", and for some seconds after the line "resumed". Reads LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM,
too. Prints "done" and exits with 0 if all checks pass.
"""
import os

from livekit_client import Client, run, until, until_all_hear

INTERRUPTED = ["reconnecting", "reconnected"]


async def main():
    travellers = [Client("ben", is_older=False), Client("dora", is_older=True)]
    cleo = Client("cleo")
    clients = [cleo, *travellers]
    for traveller in travellers:
        await traveller.join(os.environ["PROXY"])
    await cleo.join()
    await until_all_hear("talking", clients)
    sids = [one.room.local_participant.sid for one in travellers]
    await until("reconnected", lambda: all(one.events == INTERRUPTED for one in travellers))
    assert [one.room.local_participant.sid for one in travellers] == sids, "they have joined again"
    assert cleo.left == {}, cleo.left
    await cleo.room.local_participant.publish_data(b"welcome back", reliable=True)
    await until("data", lambda: all(one.data == [("cleo", b"welcome back")] for one in travellers))
    await until_all_hear("resumed", clients)

    # The SDK tries to resume once, and then joins again.
    await until("interrupted", lambda: all(one.events[2:] == ["reconnecting"] for one in travellers))
    cleo.audio.clear()
    await until("heard meanwhile", lambda: all(cleo.hears(one.identity) for one in travellers))
    await until("reconnected", lambda: all(one.events[2:] == INTERRUPTED for one in travellers))
    assert set(cleo.room.remote_participants) == {"ben", "dora"}, cleo.room.remote_participants
    await until_all_hear("done", clients)
    for client in clients:
        await client.leave()


run(main())
