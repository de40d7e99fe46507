"""Measures what a call hears while it listens or detects a machine. `run` describes the output."""

import itertools
import os
import subprocess
import sys
from collections import Counter

import numpy as np
import recordings
import sounds
from recordings import RATE, read

FRAME = RATE // 50
# In dBov. The first is digital silence.
HISS = (-127, -62, -54)
# Each country's tones as frequencies, and as seconds of sound and silence in turn (ITU-T E.180 Supplement 2).
TONES = {
    "North America": [((440, 480), (2, 4)), ((480, 620), (0.5, 0.5)), ((480, 620), (0.25, 0.25)), ((350, 440), (5, 0))],
    "Britain": [((400, 450), (0.4, 0.2, 0.4, 2)), ((400,), (0.375, 0.375))],
    "Europe": [((425,), (1, 4)), ((425,), (0.5, 0.5)), ((440,), (1.5, 3.5))],
    "Japan": [((400, 384, 400, 416), (1, 2)), ((400,), (0.5, 0.5))],
}
random = np.random.default_rng(1)


def silence(seconds):
    return np.zeros(round(seconds * RATE))


def tone(frequencies, seconds):
    return sum(np.sin(2 * np.pi * hertz * np.arange(round(seconds * RATE)) / RATE) for hertz in frequencies)


def frame_powers(samples):
    return (np.pad(samples, (0, -len(samples) % FRAME)).reshape(-1, FRAME) ** 2).mean(axis=1)


def at_level(samples, dbov):
    """The level is that of the frames within 20 dB of the loudest."""
    powers = frame_powers(samples)
    return samples * 32768 * 10 ** (dbov / 20) / np.sqrt(powers[powers > powers.max() / 100].mean())


def detect(mode, audio):
    """Returns the events of the bench, with their seconds."""
    words = subprocess.check_output([os.environ["BENCH"], mode], input=sounds.through_g711(audio).tobytes()).decode().split()
    return [(name, int(frame) / 50) for name, frame in zip(words[::2], words[1::2])]


def run(mode, *parts, hiss=None):
    """Plays sounds on a line with hiss at this level, by default at any of HISS."""
    audio = np.concatenate([silence(random.uniform(0, 0.03)), *parts])
    return detect(mode, audio + random.normal(0, 32768 * 10 ** ((hiss or random.choice(HISS)) / 20), len(audio)))


def listen(mode, sound, earlier_word):
    """Returns the events of a sound, with their seconds from its beginning. In half of the calls, the caller has spoken before."""
    before = [silence(1.5), at_level(earlier_word, -24) * random.integers(2), silence(2.5)]
    start = sum(map(len, before)) / RATE
    return {name: at - start for name, at in reversed(run(mode, *before, sound, silence(1.5))) if at >= start}


def measure_words(words):
    for dbov in (-20, -26, -32):
        waiting = [listen("question", at_level(word, dbov), words[0]) for word in words]
        heard = sum("began" in events for events in waiting)
        ends = [events["speech"] - len(word) / RATE for events, word in zip(waiting, words) if "speech" in events]
        prompted = [listen("prompt", at_level(word, dbov), words[0]) for word in words]
        delays = [events["barge-in"] for events in prompted if "barge-in" in events]
        print(f"Of {len(words)} words at {dbov} dBov, {heard} reach the recogniser, {len(ends)} as clear speech, {np.median(ends):.2f} s after their end. "
              f"{len(delays)} stop a prompt, after {np.median(delays):.2f} s.")


def measure_noises(noises, word):
    sounds = [at_level(noise[: 3 * RATE], -20) for noise in noises]
    waiting = [listen("question", sound, word) for sound in sounds]
    stopping = sum("barge-in" in listen("prompt", sound, word) for sound in sounds)
    print(f"Of {len(noises)} noises at -20 dBov, {stopping} stop a prompt. {sum('began' in events for events in waiting)} reach the recogniser, "
          f"{sum('speech' in events for events in waiting)} as clear speech.")


def without_room_noise(samples):
    """Some prompts begin and end with a click and half a second of it. Two of those and a pause would end any greeting."""
    powers = frame_powers(samples)
    spoken = np.flatnonzero(np.convolve(powers > powers.max() / 1000, np.ones(4), "valid") == 4)
    return samples[spoken[0] * FRAME : (spoken[-1] + 4) * FRAME]


def greetings(speaker):
    """Those of Asterisk's mailbox, with short pauses between their parts."""
    number = [f"digits/{digit}" for digit in random.integers(10, size=4)]
    for names in (["vm-intro"], ["vm-theperson", *number, "vm-isunavail", "vm-intro"], ["vm-theperson", *number[:2], "vm-isonphone", "vm-intro"]) * 5:
        parts = [at_level(without_room_noise(read(next(speaker.glob(f"{name}.*")))), -20) for name in names]
        yield np.concatenate([piece for part in parts for piece in (silence(random.uniform(0.1, 0.7)), part)])


def measure_mailboxes(mailboxes):
    for dbov, hiss in itertools.product((-20, -30, -40), HISS):
        results = Counter()
        for greeting in mailboxes:
            beep = tone([random.choice([440, 620, 850, 1000, 1400])], random.uniform(0.2, 0.6))
            audio = np.concatenate([at_level(greeting, dbov), silence(random.uniform(0.1, 1.5)), at_level(beep, dbov)])
            [(result, at)] = run("message-end", audio, silence(4), hiss=hiss)
            results["after the beep" if result == "MachineEndBeep" and at >= len(audio) / RATE else result] += 1
        print(f"Of {len(mailboxes)} mailboxes at {dbov} dBov over hiss at {hiss}, the message begins: {dict(results)}")


def measure_tones(words, mailboxes):
    for country, tones in TONES.items():
        results = Counter()
        for (frequencies, cadence), dbov in itertools.product(tones, (-14, -22, -30, -38)):
            period = np.concatenate([tone(frequencies, seconds) * (index % 2 == 0) for index, seconds in enumerate(cadence)])
            ringing = np.tile(at_level(period, dbov), 12 * RATE // len(period))[random.integers(len(period)) :]
            followers = {"nobody": silence(0), "person": at_level(words[random.integers(len(words))], -24), "mailbox": at_level(mailboxes[0], -24)}
            for name, follower in followers.items():
                [(result, _)] = run("machine", ringing, silence(0.5), follower, silence(3))
                results[f"{name}: {result}"] += 1
        print(f"After the tones of {country}: {dict(results)}")


def count_in_noise(voices, expected, noise, dbov):
    """The noise begins with the call, and so does every fourth voice."""
    results = []
    for index, voice in enumerate(voices):
        audio = sounds.at_mean_level(noise(6 * RATE, random), dbov - 20)
        start = index % 4 * 4030
        voice = sounds.at_mean_level(voice, dbov)[: len(audio) - start]
        audio[start : start + len(voice)] += voice
        results += detect("machine", audio)
    return sum(result == expected for result, _ in results)


def measure_backgrounds():
    print("| dBov |", " | ".join(sounds.NOISES), "|")
    for dbov in (-16, -20, -26, -34):
        cells = []
        for noise in sounds.NOISES.values():
            people = count_in_noise(sounds.greetings(), "Human", noise, dbov)
            machines = count_in_noise(sounds.mailboxes(), "MachineStart", noise, dbov)
            alone = detect("question", sounds.at_mean_level(noise(300 * RATE, random), dbov - 20))
            cells.append(f"{people}/{machines}/{sum(name == 'began' for name, _ in alone)}")
        print(f"| {dbov} | {' | '.join(cells)} |", flush=True)


def main():
    if sys.argv[1] == "backgrounds":
        return measure_backgrounds()
    chosen = {"tuning": recordings.tuning, "held-out": recordings.held_out}[sys.argv[1]]()
    # The longer recordings have several words.
    words = [word for word in map(read, chosen.words) if len(word) < 1.2 * RATE]
    mailboxes = [greeting for speaker in chosen.speakers for greeting in greetings(speaker)]
    measure_words(words)
    measure_noises([read(path) for path in chosen.noises], words[0])
    measure_mailboxes(mailboxes)
    measure_tones(words, mailboxes)


if __name__ == "__main__":
    main()
