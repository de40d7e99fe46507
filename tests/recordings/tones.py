"""Callers that are told apart by their tones, and the search for these tones in files."""
import io
import math
import operator
import time
import wave

from kit import rtp
from kit.sip import FollowingPhone

# Each has whole periods in a packet, so that the packets of a tone are alike, and no tone shows in the measure of another.
FREQUENCIES = range(300, 3500, 100)
AMPLITUDE = 4000
# One frame of a packet's length is examined in each of these spans.
STEP_SAMPLES = 400


def waveform(function, hertz):
    return [function(2 * math.pi * hertz * index / rtp.RATE) for index in range(rtp.PACKET_SAMPLES)]


def mu_law(sample):
    """G.711."""
    biased = abs(round(sample)) + 0x84
    exponent = biased.bit_length() - 8
    return ~((sample < 0) << 7 | exponent << 4 | biased >> (exponent + 3) & 15) & 0xFF


PACKETS = {hertz: bytes(mu_law(AMPLITUDE * value) for value in waveform(math.sin, hertz)) for hertz in FREQUENCIES}
BASES = {hertz: (waveform(math.sin, hertz), waveform(math.cos, hertz)) for hertz in FREQUENCIES}


def tones_in(octets):
    """Returns the frequencies in a WAV file. Fails unless the file has as much audio as its header says."""
    with wave.open(io.BytesIO(octets)) as file:
        assert (file.getframerate(), file.getsampwidth()) == (rtp.RATE, 2)
        channels, length = file.getnchannels(), file.getnframes()
        samples = memoryview(file.readframes(length)).cast("h").tolist()
    assert len(samples) == channels * length, "the file is cut short"
    found = set()
    for channel in (samples[first::channels] for first in range(channels)):
        for start in range(0, length, STEP_SAMPLES):
            frame = channel[start:start + rtp.PACKET_SAMPLES]
            if max(frame) > AMPLITUDE / 2:
                found.update(hertz for hertz in FREQUENCIES if hertz not in found and amplitude(frame, hertz) > 0.6 * AMPLITUDE)
    return found


def amplitude(frame, hertz):
    return math.hypot(*(sum(map(operator.mul, frame, base)) for base in BASES[hertz])) * 2 / rtp.PACKET_SAMPLES


def tones_on_disk(node):
    """Returns the frequencies in each WAV file below a node's directory, whatever its name is."""
    return {path: tones_in(octets) for path, octets in node.stored_files().items() if octets.startswith(b"RIFF")}


class Caller(FollowingPhone):
    """Sends the tone `voice`, or while `tells_secret` is set, the tone `secret`. `index` chooses both, and the caller's number."""

    def __init__(self, index, gateway):
        super().__init__(f"+141555501{index:02}", gateway.sip_address)
        self.voice, self.secret = FREQUENCIES[2 * index:2 * index + 2]
        self.tells_secret = False

    def __repr__(self):
        return f"the caller with {self.voice} Hz"

    def talk(self):
        begun = time.monotonic()
        while self.is_open:
            self.stream.send(PACKETS[self.secret if self.tells_secret else self.voice], self.dialog.media_address)
            time.sleep(max(0, begun + self.stream.packets_sent * rtp.PACKET_SECONDS - time.monotonic()))
