"""Short greetings, mailboxes and steady noises at 8 kHz. They are generated, or made of the recordings for tuning."""

import functools
import io
import subprocess

import numpy as np
from recordings import RATE, find, read, tuning

MAILBOX = "I cannot take your call right now, so please leave a message after the tone."


def espeak(text, voice):
    return read(io.BytesIO(subprocess.check_output(["espeak-ng", "-v", voice, "--stdout", text])))


@functools.cache
def recorded(*names):
    return [read(speaker / f"{name}.wav") for speaker in tuning().speakers for name in names]


@functools.cache
def greetings():
    """Twelve recorded ones, and eight of espeak-ng."""
    generated = [espeak(text, voice) for text in ("Hello?", "Yes?", "Hi.", "Smith speaking.") for voice in ("en", "en-us+f3")]
    return recorded("hello", "vm-no", "auth-thankyou", "digits/6") + generated


@functools.cache
def mailboxes():
    """Twelve recorded ones, and eight of espeak-ng."""
    generated = [espeak(MAILBOX, f"en+{variant}") for variant in ("m1", "m2", "m3", "m7", "f1", "f2", "f3", "f4")]
    return recorded("vm-intro", "vm-rec-unv", "vm-review", "demo-thanks") + generated


def at_mean_level(samples, dbov):
    return samples / (samples.std() or 1) * 32768 * 10 ** (dbov / 20)


def through_g711(samples):
    """Quantises as the mu-law does."""
    biased = np.minimum(np.abs(samples), 32635) + 132
    step = 2 ** (np.floor(np.log2(biased)) - 4)
    return (np.sign(samples) * ((biased // step + 0.5) * step - 132)).astype("<i2")


def band(lowest, highest, length, random):
    hertz = np.fft.rfftfreq(length, 1 / RATE)
    return np.fft.irfft(np.fft.rfft(random.normal(size=length)) * ((lowest <= hertz) & (hertz <= highest)))


def harmonics(hertz, count, length):
    return sum(np.sin(2 * np.pi * hertz * number * np.arange(length) / RATE) / number for number in range(1, count + 1))


def excerpt(samples, length, random):
    return np.take(samples, random.integers(len(samples)) + np.arange(length), mode="wrap")


def murmur(length, random):
    """Noise in the band of speech, which swells at the pace of syllables."""
    return band(200, 1000, length, random) * (1 + 0.6 * np.sin(np.arange(length) / RATE * 19 + random.uniform(0, 6)))


def babble(length, random):
    """Six recorded voices at once."""
    return sum(excerpt(at_mean_level(talk, -20), length, random) for talk in recorded("demo-instruct", "demo-congrats"))


def music(length, random):
    """Recorded pieces, a new one each minute."""
    pieces = random.permutation(find("asterisk/moh/*.wav"))
    part = min(length, 60 * RATE)
    return np.concatenate([at_mean_level(excerpt(read(piece), part, random), -20) for piece in pieces[: length // part]])


def melody(length, random):
    """Plucked notes."""
    note = RATE // 2
    count = random.integers(1, 6)
    pitches = 220 * 2 ** (random.integers(0, 20, length // note) / 12)
    return np.concatenate([harmonics(hertz, count, note) * np.exp(-np.arange(note) / 1500) for hertz in pitches])


def knocks(length, random):
    """One a second, dull or ringing. Their peaks are about as loud as the voice."""
    def knock():
        sound = [random.normal(size=RATE), band(80, 500, RATE, random), harmonics(random.uniform(90, 400), 2, RATE)][random.integers(3)]
        return np.roll(at_mean_level(sound, -20) * np.exp(-np.arange(RATE) / random.uniform(100, 700)), random.integers(RATE // 2))

    return np.concatenate([knock() for _ in range(length // RATE)])


NOISES = {
    "quiet": lambda length, _: np.zeros(length),
    "rumble": functools.partial(band, 150, 300),
    "hiss": functools.partial(band, 300, 3400),
    "hum": lambda length, random: harmonics(random.choice([50, 60, 100, 120]), 10, length),
    "murmur": murmur,
    "babble": babble,
    "music": music,
    "melody": melody,
    "knocks": knocks,
}
