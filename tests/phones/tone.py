"""Tones: the WAV files that phones play, and measurements of the WAV files that they record."""
import array
import math
import struct

RATE = 8000
AMPLITUDE = 8000
WINDOW_SECONDS = 0.04
# A window counts as the tone if the tone has at least this share of its energy.
TONE_SHARE = 0.7


def write_tone(path, hertz, seconds):
    """Writes a sine as a mono WAV file of 8,000 samples a second. The file can be played in a loop without a jump."""
    # Whole periods fill one second, and one second is repeated.
    second = array.array("h", (round(AMPLITUDE * math.sin(2 * math.pi * hertz * n / RATE)) for n in range(RATE)))
    data = second.tobytes() * seconds
    header = struct.pack("<4sI4s4sIHHIIHH4sI", b"RIFF", len(data) + 36, b"WAVE", b"fmt ", 16, 1, 1, RATE, 2 * RATE, 2, 16, b"data", len(data))
    with open(path, "wb") as file:
        file.write(header + data)


def read_recording(path):
    """Returns the sampling rate and the first channel of a 16-bit WAV file, which may still be growing."""
    with open(path, "rb") as file:
        content = file.read()
    position, rate, channels = 12, RATE, 1
    if not content.startswith(b"RIFF"):
        # Linphone writes the header last, of a file of the rate that it plays.
        return rate, array.array("h", content[44:44 + max(len(content) - 44, 0) // 2 * 2])
    while position + 8 <= len(content):
        name, size = struct.unpack_from("<4sI", content, position)
        position += 8
        if name == b"fmt ":
            channels, rate = struct.unpack_from("<HI", content, position + 2)
        if name == b"data":
            # The header of a growing file has no size yet.
            frame = 2 * channels
            end = position + (len(content) - position) // frame * frame
            return rate, array.array("h", content[position:end])[::channels]
        position += size + size % 2
    return rate, array.array("h")


def energy_at(samples, hertz, rate):
    """Returns the energy of one frequency by Goertzel's algorithm, comparable to the sum of the squared samples."""
    factor = 2 * math.cos(2 * math.pi * hertz / rate)
    last = before = 0.0
    for sample in samples:
        last, before = sample + factor * last - before, last
    power = last * last + before * before - factor * last * before
    return 2 * power / max(len(samples), 1)


def frequency(samples, rate):
    """Returns the strongest frequency between 200 and 2,000 Hz in steps of 20 Hz, or None for silence."""
    samples = samples[-rate // 4:]
    if sum(sample * sample for sample in samples) < len(samples) * 100**2:
        return None
    return max(range(200, 2000, 20), key=lambda hertz: energy_at(samples, hertz, rate))


def longest_gap(samples, hertz, rate):
    """Returns for how many seconds at a stretch the tone is missing."""
    size, longest, current = int(rate * WINDOW_SECONDS), 0, 0
    for begin in range(0, len(samples) - size + 1, size):
        window = samples[begin:begin + size]
        energy = sum(sample * sample for sample in window)
        is_tone = energy > size * 100**2 and energy_at(window, hertz, rate) >= TONE_SHARE * energy
        current = 0 if is_tone else current + 1
        longest = max(longest, current)
    return longest * WINDOW_SECONDS
