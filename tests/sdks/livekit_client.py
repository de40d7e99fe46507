"""A client of LiveKit's unmodified Python SDK (livekit) that sends a tone and knows whom it hears."""
import asyncio
import math
import os
import sys
from pathlib import Path
from urllib.parse import urlsplit

from livekit import api, rtc

sys.path.append(str(Path(__file__).resolve().parents[1]))
from kit.wait import async_until

RATE = 8000
CALLER = "sip_anna"
TONES = {CALLER: 440, "ben": 700, "cleo": 1000, "dora": 1300, "emil": 1700}
TIMEOUT_S = 60


def level(samples, hertz):
    """The amplitude of a frequency in the samples (Goertzel)."""
    factor = 2 * math.cos(2 * math.pi * hertz / RATE)
    last = before = 0.0
    for sample in samples:
        last, before = sample + factor * last - before, last
    power = last * last + before * before - factor * last * before
    return 2 * math.sqrt(max(power, 0)) / len(samples)


async def until(text, condition):
    """Waits for a condition, and prints `text`, for which the Rust test may wait."""
    await async_until(text, condition, TIMEOUT_S)
    print(text, flush=True)


class Client:
    """Older versions of the SDKs have a second connection for what they receive. `is_older` does the same."""

    def __init__(self, identity, is_older=False):
        self.identity = identity
        self.options = rtc.RoomOptions(single_peer_connection=not is_older)
        self.audio, self.data, self.keys, self.left, self.tasks = {}, [], [], {}, []
        self.events, self.listeners = [], {}
        self.room = rtc.Room()
        for event in ["reconnecting", "reconnected", "disconnected"]:
            self.room.on(event, lambda *_, event=event: self.events.append(event))
        self.room.on("track_subscribed", self.subscribed)
        self.room.on("data_received", lambda packet: self.data.append((packet.participant.identity, packet.data)))
        self.room.on("sip_dtmf_received", lambda key: self.keys.append((key.participant.identity, key.digit)))
        self.room.on("participant_disconnected", lambda one: self.left.update({one.identity: one.disconnect_reason}))

    async def join(self, url=None):
        grants = api.VideoGrants(room_join=True, room=os.environ["ROOM"], can_update_own_metadata=True)
        token = api.AccessToken().with_identity(self.identity).with_grants(grants).to_jwt()
        await self.room.connect(url or os.environ["LIVEKIT_URL"], token, self.options)
        source = rtc.AudioSource(RATE, 1)
        self.track = rtc.LocalAudioTrack.create_audio_track("voice", source)
        options = rtc.TrackPublishOptions(source=rtc.TrackSource.SOURCE_MICROPHONE)
        await self.room.local_participant.publish_track(self.track, options)
        self.tasks.append(asyncio.create_task(self.speak(source)))

    async def speak(self, source):
        tone = [int(6000 * math.sin(2 * math.pi * TONES[self.identity] * at / RATE)) for at in range(RATE)]
        while True:
            for at in range(0, RATE, 80):
                frame = rtc.AudioFrame.create(RATE, 1, 80)
                frame.data[:] = memoryview(bytearray(b"".join(
                    sample.to_bytes(2, "little", signed=True) for sample in tone[at:at + 80]))).cast("h")
                await source.capture_frame(frame)

    def subscribed(self, track, _publication, participant):
        # The stream of an ended track would go on with the next track in its media section.
        if former := self.listeners.get(participant.identity):
            former.cancel()
        self.listeners[participant.identity] = asyncio.create_task(self.listen(track, participant.identity))

    async def listen(self, track, identity):
        async for event in rtc.AudioStream(track, sample_rate=RATE, num_channels=1):
            recent = self.audio.setdefault(identity, [])
            recent.extend(event.frame.data)
            del recent[:-RATE // 2]

    def hears(self, identity):
        """Whether the last half second of a participant's track has its tone, and no other."""
        samples = self.audio.get(identity, [])
        if len(samples) < RATE // 2:
            return False
        others = [hertz for other, hertz in TONES.items() if other != identity]
        own = level(samples, TONES[identity])
        return own > 1000 and all(level(samples, hertz) < own / 10 for hertz in others)

    async def has_media_at(self, url):
        """Whether the candidates that the client has got are all at the host of a URL."""
        stats = await self.room.get_rtc_stats()
        candidates = [one.remote_candidate.candidate for one in [*stats.publisher_stats, *stats.subscriber_stats]
                      if one.WhichOneof("stats") == "remote_candidate"]
        return {one.address for one in candidates} == {urlsplit(url).hostname}

    async def leave(self):
        for task in [*self.tasks, *self.listeners.values()]:
            task.cancel()
        await self.room.disconnect()


async def until_all_hear(text, clients):
    """Waits until each client hears all others, in audio that arrives from now on."""
    def unheard():
        return [(one.identity, other.identity, len(one.audio.get(other.identity, []))) for one in clients for other in clients
                if other is not one and not one.hears(other.identity)]

    for client in clients:
        client.audio.clear()
    try:
        await until(text, lambda: not unheard())
    except AssertionError:
        raise AssertionError(f"{text}: listener, speaker and samples of unheard tracks: {unheard()}") from None


def run(main):
    """Runs a script. The SDK's native threads sometimes abort a process while Python shuts down, so that is skipped."""
    asyncio.run(main)
    sys.stdout.flush()
    os._exit(0)
