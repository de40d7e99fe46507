"""Checks the recordings of loadtest/scripts/agents, and adds their figures to its result: check_recordings.py FOLDER SECONDS RESULT.

A node that records nothing would look cheap. Callers and agents speak without pauses, so a silent frame is missing audio.
"""

import array
import json
import sys
import wave
from pathlib import Path
from statistics import median

FRAMES_PER_SECOND = 50


class Recording:
    def __init__(self, path):
        with wave.open(str(path)) as file:
            self.rate = file.getframerate()
            self.samples = array.array("h", file.readframes(file.getnframes()))
            self.mb_per_hour = file.getnchannels() * file.getsampwidth() * self.rate * 3600 / 1e6
        self.sides = [self.speech(channel) for channel in (0, 1)]

    def speech(self, channel):
        """1 for each frame with sound and 0 for a silent one, from the first sound to the last."""
        samples = self.samples[channel::2]
        step = self.rate // FRAMES_PER_SECOND
        return bytes(any(samples[at:at + step]) for at in range(0, len(samples), step)).strip(b"\0")


def main(folder, seconds, result):
    report = json.loads(Path(result).read_text())
    # This also leaves out the short call of the warm-up.
    whole = [recording for recording in map(Recording, Path(folder).rglob("*.wav"))
             if all(sum(side) >= int(seconds) * FRAMES_PER_SECOND for side in recording.sides)]
    if len(whole) < report["calls"]:
        sys.exit(f"only {len(whole)} of {report['calls']} recordings have {seconds} s of both parties")
    frames = b"".join(side for recording in whole for side in recording.sides)
    report["files"] = {"mb_per_hour": median(recording.mb_per_hour for recording in whole), "lost": frames.count(0), "packets": len(frames)}
    Path(result).write_text(json.dumps(report))


main(*sys.argv[1:])
