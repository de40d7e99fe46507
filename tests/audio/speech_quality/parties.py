"""A caller and an agent that both play speech, and keep all that they receive."""
import asyncio
import functools
import os
import time
import wave
from typing import NamedTuple

import numpy as np
from livekit import rtc

from kit.rtp import PACKET_SAMPLES, PCMU
from phone import LINEAR, WordPhone

AGENT_RATE = 16000
PASS_SECONDS = 12


class Packet(NamedTuple):
    arrived_at: float
    timestamp: int
    samples: np.ndarray


@functools.cache
def speech(rate):
    """One pass: a woman's voice, and silence that leaves room for the delay."""
    with wave.open(os.environ["SPEECH"]) as file:
        assert file.getframerate() == AGENT_RATE
        samples = np.frombuffer(file.readframes(file.getnframes()), np.int16)
    spectrum = np.fft.rfft(samples, PASS_SECONDS * AGENT_RATE)
    resampled = np.fft.irfft(spectrum, PASS_SECONDS * rate) * rate / AGENT_RATE
    return resampled.round().clip(-32768, 32767).astype(np.int16)


def encode_pcmu(samples):
    codes = np.argsort(LINEAR)
    levels = LINEAR[codes]
    return codes[np.searchsorted((levels[:-1] + levels[1:]) / 2, samples)].astype(np.uint8).tobytes()


class Caller(WordPhone):
    def __init__(self, gateway):
        super().__init__(gateway)
        self.packets = []

    def receive_rtp(self, payload_type, timestamp, payload):
        if payload_type == PCMU:
            samples = LINEAR[np.frombuffer(payload, np.uint8)]
            self.packets.append(Packet(time.monotonic(), timestamp, samples))

    def play(self, pcmu):
        self.outbox.extend(pcmu[at:at + PACKET_SAMPLES] for at in range(0, len(pcmu), PACKET_SAMPLES))


class Agent:
    """A client of the unmodified SDK, with its default options."""

    def __init__(self):
        self.room = rtc.Room()
        self.source = rtc.AudioSource(AGENT_RATE, 1)
        self.heard = bytearray()
        self.listening = None
        self.room.on("track_subscribed", self.subscribed)

    async def join(self, url, token):
        await self.room.connect(url, token)
        track = rtc.LocalAudioTrack.create_audio_track("voice", self.source)
        await self.room.local_participant.publish_track(track, rtc.TrackPublishOptions(source=rtc.TrackSource.SOURCE_MICROPHONE))

    def subscribed(self, track, *_):
        # A caller whose codec changes may get a new track.
        if self.listening:
            self.listening.cancel()
        self.listening = asyncio.create_task(self.listen(track))

    async def listen(self, track):
        # Long frames keep the event loop free for the packets of the phones and of the proxy.
        async for event in rtc.AudioStream(track, sample_rate=AGENT_RATE, num_channels=1, frame_size_ms=100):
            self.heard += event.frame.data.cast("B")

    async def play(self, samples):
        """Forgets the audio that was heard so far, and returns when the samples have been sent."""
        self.heard.clear()
        for second in samples.reshape(-1, AGENT_RATE):
            await self.source.capture_frame(rtc.AudioFrame(second.tobytes(), AGENT_RATE, 1, AGENT_RATE))
        await self.source.wait_for_playout()

    async def codecs(self):
        """The codecs in which the agent receives now."""
        stats = await self.room.get_rtc_stats()
        stats = [*stats.publisher_stats, *stats.subscriber_stats]
        names = {one.codec.rtc.id: one.codec.codec.mime_type for one in stats if one.HasField("codec")}
        return {names.get(one.inbound_rtp.stream.codec_id) for one in stats if one.HasField("inbound_rtp")} - {None}
