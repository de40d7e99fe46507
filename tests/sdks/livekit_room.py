"""Tests a room with LiveKit's unmodified Python SDK (livekit): four clients talk with one another and with a caller.

The caller sends a tone of 440 Hz, presses 1, 2 and # after the line "heard", and hangs up after the line "done". Reads
LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Exits with 0 if all checks pass.
"""

from livekit import rtc
from livekit_client import CALLER, Client, TONES, run, until

def all_hear(clients):
    return all(one.hears(other) for one in clients for other in TONES if other != one.identity)


async def main():
    clients = [Client(identity, is_older=identity in {"cleo", "dora"}) for identity in TONES if identity != CALLER]
    for client in clients:
        await client.join()
    ben, cleo, dora, emil = clients
    await until("heard", lambda: all_hear(clients))
    caller = ben.room.remote_participants[CALLER]
    assert caller.kind == rtc.ParticipantKind.PARTICIPANT_KIND_SIP, caller.kind
    await until("keys", lambda: dora.keys == [(CALLER, "1"), (CALLER, "2"), (CALLER, "#")])

    await ben.room.local_participant.publish_data(b"to all", reliable=True)
    await ben.room.local_participant.publish_data(b"to cleo", reliable=True, destination_identities=["cleo"])
    await until("data", lambda: cleo.data == [("ben", b"to all"), ("ben", b"to cleo")])
    await until("data for all", lambda: dora.data == [("ben", b"to all")])

    await cleo.room.local_participant.set_attributes({"mood": "good"})
    ben.track.mute()
    seen = emil.room.remote_participants
    await until("attributes", lambda: seen["cleo"].attributes.get("mood") == "good")
    await until("muted", lambda: all(one.muted for one in seen["ben"].track_publications.values()))
    ben.track.unmute()

    await dora.leave()
    await until("left", lambda: ben.left.get("dora") == rtc.DisconnectReason.CLIENT_INITIATED)
    clients[2] = Client("dora", is_older=True)
    await clients[2].join()
    for client in clients:
        client.audio.clear()
    await until("heard again", lambda: all_hear(clients))

    print("done", flush=True)
    await until("caller left", lambda: ben.left.get(CALLER) == rtc.DisconnectReason.CLIENT_INITIATED)
    for client in clients:
        await client.leave()


run(main())
