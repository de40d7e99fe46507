"""The speech of tests/browsers/conversation, with the models of examples/voice-agent.

    conversation.py speak TEXT FILE     writes a WAV file with the text, between silence
    conversation.py listen FILE         prints the utterances in each channel of a stereo recording, as JSON
"""
import json
import sys
import wave

import av
import numpy as np
from livekit import rtc

from speech import Moonshine, Piper

# Chromium plays the file in a loop. The greeting fits into the first silence, and the answer into the second one.
SECONDS_BEFORE = 12
SECONDS_AFTER = 40
RATE = 16000
MIN_SPEECH_AMPLITUDE = 1000
MIN_PAUSE_SECONDS = 1.2
MARGIN_SAMPLES = RATE // 4


def speak(text, path):
    rate = Piper().sample_rate
    second = bytes(2 * rate)
    with wave.open(path, "wb") as file:
        file.setnchannels(1)
        file.setsampwidth(2)
        file.setframerate(rate)
        file.writeframes(second * SECONDS_BEFORE + Piper.speak(text) + second * SECONDS_AFTER)


def utterances(samples):
    loud = np.flatnonzero(samples > MIN_SPEECH_AMPLITUDE)
    pauses = np.flatnonzero(np.diff(loud) > MIN_PAUSE_SECONDS * RATE)
    for run in filter(len, np.split(loud, pauses + 1)):
        speech = samples[max(0, run[0] - MARGIN_SAMPLES):run[-1] + MARGIN_SAMPLES]
        text = Moonshine.load().transcribe(rtc.AudioFrame(speech.tobytes(), RATE, 1, len(speech)))
        yield {"start": run[0] / RATE, "end": run[-1] / RATE, "text": text}


def listen(path):
    resampler = av.AudioResampler("s16p", "stereo", RATE)
    with av.open(path) as recording:
        parts = [part.to_ndarray() for frame in recording.decode(audio=0) for part in resampler.resample(frame)]
    print(json.dumps([list(utterances(channel)) for channel in np.concatenate(parts, axis=1)]))


if __name__ == "__main__":
    command = {"speak": speak, "listen": listen}[sys.argv[1]]
    command(*sys.argv[2:])
