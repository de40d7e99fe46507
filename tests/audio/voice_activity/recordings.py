"""Two sets of recordings from Debian's packages, in the folder RECORDINGS. They share no package and no speaker.

Choose thresholds with `tuning` alone. `held-out` shows how the detectors do on sounds that nobody has fitted them to, and is
worth nothing once a threshold has been changed to improve its figures.
"""

import functools
import os
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import soundfile

RATE = 8000
FOLDER = Path(os.environ["RECORDINGS"])
# These stamps of Tux Paint have spoken words, or no sound at all.
OTHER_STAMPS = ("_desc", "/symbols/", "dreydl", "roadsigns", "santahat", "apollo", "nandou", "iguana", "giraffe", "wombat")


@dataclass
class Recordings:
    words: list[Path]
    noises: list[Path]
    # The folders of Asterisk's prompts, from which the greetings of mailboxes are put together.
    speakers: list[Path]


def find(*patterns):
    return sorted(path for pattern in patterns for path in FOLDER.glob(pattern))


def tuning():
    speakers = find("asterisk/sounds/en_US_f_Allison", "asterisk/sounds/fr_CA_f_June", "asterisk/sounds/it_IT_m_Carlo")
    digits = [path for path in find("tuxpaint/stamps/symbols/math/[0-9]*.ogg") if "_desc" not in path.name]
    noises = [path for path in find("tuxpaint/stamps/**/*.ogg") if not any(part in str(path) for part in OTHER_STAMPS)]
    return Recordings(digits + spoken_digits(speakers), noises, speakers)


def held_out():
    speakers = find(*(f"asterisk/sounds/{name}" for name in ("es", "fr", "it_IT_f_Menardi", "ru_RU_f_IvrvoiceRU")))
    languages = "ca da de el en es fi fr ga gl it lt nds nl pt ro ru sl sv uk wa".split()
    words = [path for language in languages for path in find(f"ktuberling/sounds/{language}/*")[:11]]
    noises = find(*(f"scratch/Media/Sounds/{kind}/*" for kind in ("Human", "Effects", "Animal")))
    return Recordings(words + spoken_digits(speakers), noises, speakers)


def spoken_digits(speakers):
    return [path for speaker in speakers for path in sorted(speaker.glob("digits/[0-9].*"))]


@functools.cache
def read(path):
    """The sound as a telephone carries it, without the silence around it."""
    samples, rate = soundfile.read(path, always_2d=True)
    length = round(len(samples) * RATE / rate)
    spectrum = np.fft.rfft(samples.mean(axis=1))[: length // 2 + 1]
    hertz = np.arange(len(spectrum)) * rate / len(samples)
    samples = np.fft.irfft(spectrum * np.interp(hertz, [50, 200, 3400, 3900], [0, 1, 1, 0]), length)
    audible = np.flatnonzero(np.abs(samples) > np.abs(samples).max() / 50)
    return samples[audible[0] : audible[-1] + 1]
