"""The audio that a plain phone plays: a jitter buffer of fixed depth, and simple concealment."""
import numpy as np

RATE = 8000
# The periods of voices from 200 down to 67 Hz, in samples (G.711 Appendix I).
PITCH_PERIODS = range(40, 121)
PITCH_WINDOW = 160
# Concealment keeps its level for 10 ms, and has faded out after 60 ms.
FADE_BEGINS = 80
FADE_ENDS = 480
CROSS_FADE = 32
# A pause is this many packets in a row whose samples stay 40 dB below full scale.
PAUSE_PACKETS = 5
MAX_PAUSE_SAMPLE = 327


def play(packets, begin, length, depth_ms):
    """Returns `length` samples from the time `begin` on. Each packet has its time of arrival, its timestamp and its samples."""
    packets = [packet for packet in packets if 0 <= packet.arrived_at - begin < length / RATE]
    assert packets, "the caller has received nothing"
    # Timestamps wrap around, and the first packet may have overtaken others.
    starts = [(packet.timestamp - packets[0].timestamp + 2**31) % 2**32 - 2**31 for packet in packets]
    transits = [packet.arrived_at - begin - start / RATE for packet, start in zip(packets, starts)]
    offset = round(np.median(transits) * RATE)
    audio = np.zeros(length)
    is_filled = np.zeros(length, bool)
    for packet, start, late_seconds in zip(packets, starts, lateness(packets, transits)):
        start += offset
        end = start + len(packet.samples)
        if late_seconds <= depth_ms / 1000 and start >= 0 and end <= length:
            audio[start:end] = packet.samples
            is_filled[start:end] = True
    edges = np.flatnonzero(np.diff(is_filled, prepend=True, append=True))
    for start, end in edges.reshape(-1, 2):
        conceal(audio, start, end)
    return audio


def lateness(packets, transits):
    """Yields how much longer each packet has taken than the quickest one at the end of the last pause.

    A phone sets its playout time anew in pauses, where that is not heard. Early packets only wait longer.
    """
    quickest = min(transits[:PAUSE_PACKETS])
    quiet_packets = 0
    for index, packet in enumerate(packets):
        quiet_packets = quiet_packets + 1 if np.abs(packet.samples).max() <= MAX_PAUSE_SAMPLE else 0
        if quiet_packets >= PAUSE_PACKETS:
            quickest = min(transits[index + 1 - PAUSE_PACKETS:index + 1])
        yield transits[index] - quickest


def conceal(audio, start, end):
    """Fills a gap by repeating the last period of the pitch."""
    if start < PITCH_WINDOW + max(PITCH_PERIODS) or end + CROSS_FADE > len(audio):
        return
    latest = audio[start - PITCH_WINDOW:start]

    def similarity(period):
        earlier = audio[start - PITCH_WINDOW - period:start - period]
        return latest @ earlier / max(np.linalg.norm(earlier), 1)

    period = max(PITCH_PERIODS, key=similarity)
    count = end - start + CROSS_FADE
    filler = np.resize(audio[start - period:start], count) * np.interp(np.arange(count), [FADE_BEGINS, FADE_ENDS], [1, 0])
    audio[start:end] = filler[:-CROSS_FADE]
    rising = np.linspace(0, 1, CROSS_FADE)
    audio[end:end + CROSS_FADE] = rising * audio[end:end + CROSS_FADE] + (1 - rising) * filler[-CROSS_FADE:]
