"""Plays an audio file with FFmpeg. For each channel, prints the tones in every tenth of a second, as JSON."""
import json
import sys

import av
import numpy

# The amplitude from which a tone counts: 30 dB below the tones that the tests send.
AUDIBLE = 250 / 32768


def tones(file, candidates):
    with av.open(file) as container:
        planar = av.AudioResampler(format="fltp", rate=8000)
        frames = [part.to_ndarray() for frame in container.decode(audio=0) for part in planar.resample(frame)]
    samples = numpy.concatenate(frames, axis=1)
    tenths = samples[:, :samples.shape[1] // 800 * 800].reshape(len(samples), -1, 800)
    amplitudes = abs(numpy.fft.rfft(tenths * numpy.hanning(800))) / 200
    return [[[hertz for hertz in candidates if tenth[hertz // 10] > AUDIBLE] for tenth in channel] for channel in amplitudes]


if __name__ == "__main__":
    print(json.dumps(tones(sys.argv[1], [int(hertz) for hertz in sys.argv[2:]])))
