"""A caller who takes turns with an application."""
import io
import time
import wave

import numpy as np

from bot_world import AUDIBLE, SpeakingPhone, audible_part
from kit.rtp import PACKET_SAMPLES, PACKET_SECONDS, RATE
from phone import until


def wav_file(samples):
    file = io.BytesIO()
    with wave.open(file, "wb") as sound:
        sound.setnchannels(1)
        sound.setsampwidth(2)
        sound.setframerate(RATE)
        sound.writeframes(samples.clip(-2**15, 2**15 - 1).astype(np.int16).tobytes())
    return file.getvalue()


class Caller(SpeakingPhone):
    """Times are those of `time.monotonic`. With an `echo_gain`, the line returns all that the caller hears."""

    def __init__(self, gateway, delay):
        super().__init__(gateway, delay)
        self.audible_times = []
        self.echo_gain = 0

    def recognise(self, samples):
        super().recognise(samples)
        if samples.max() > AUDIBLE:
            self.audible_times.append(time.monotonic())
        if self.echo_gain:
            self.speak(samples * self.echo_gain)

    def hang_up(self):
        super().hang_up()
        # Further packets would put the notice `media-after-end` into the record.
        self.speaker.cancel()

    def utter(self, samples):
        """Begins to say `samples` without the silence around them, and returns the time at which they will end."""
        samples = audible_part(samples)
        self.speak(np.pad(samples, (0, -len(samples) % PACKET_SAMPLES)))
        return time.monotonic() + len(self.outbox) * PACKET_SECONDS

    def has_paused(self, seconds):
        """Tells whether the caller has heard nothing for this time."""
        return time.monotonic() - self.last_audible_at > seconds

    async def first_sound(self, since=0):
        return await until("the caller hears something", lambda: next((at for at in self.audible_times if at > since), None))

    async def last_sound(self, pause_seconds=1):
        """Waits for a pause, and returns the time at which it began."""
        await until("the voice pauses", lambda: self.has_paused(pause_seconds))
        return self.last_audible_at
