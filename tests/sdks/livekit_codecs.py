"""Listens to callers with LiveKit's unmodified Python SDK, with one connection (ben) and with two (cleo).

Prints "joined", and then each tone that a client hears of a caller, with the codec from the client's own statistics. Reads
LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Runs until it is killed.
"""
import asyncio

from livekit import rtc
from livekit_client import Client, RATE, level, run

CALLER_TONES = [440, 700, 1000, 1300]
# 40 ms, which a busy machine plays without a gap.
WINDOW = RATE // 25


class Listener(Client):
    async def listen(self, track, identity):
        # With the default of 10 ms, the frames of ten tracks would starve the event loop on a busy machine.
        async for event in rtc.AudioStream(track, sample_rate=RATE, num_channels=1, frame_size_ms=200):
            self.audio[identity] = list(event.frame.data)


async def codec_of(participant):
    for publication in participant.track_publications.values():
        stats = await publication.track.get_stats() if publication.track else []
        used = [one.inbound_rtp.stream.codec_id for one in stats if one.HasField("inbound_rtp")]
        for one in stats:
            if one.HasField("codec") and one.codec.rtc.id in used:
                return one.codec.codec.mime_type


async def report(client):
    for identity, participant in list(client.room.remote_participants.items()):
        samples = client.audio.get(identity, [])[-WINDOW:]
        if not identity.startswith("sip_") or len(samples) < WINDOW:
            continue
        for hertz in CALLER_TONES:
            # Half the amplitude of the caller's tone.
            if level(samples, hertz) > 4000:
                print(f"{client.identity} hears {identity}: {hertz} Hz in {await codec_of(participant)}", flush=True)


async def main():
    clients = [Listener("ben"), Listener("cleo", is_older=True)]
    for client in clients:
        await client.join()
        # Its own tone would only keep the node busy.
        client.tasks.pop().cancel()
    print("joined", flush=True)
    while True:
        await asyncio.sleep(0.2)
        for client in clients:
            await report(client)


run(main())
