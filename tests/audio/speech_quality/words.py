"""Sends speech over imperfect lines to each kind of listener, and prints how much of it is missing, and its delay."""
import asyncio
import os
import sys
import time

import numpy as np

from kit.node import Node
from kit.resources import work_folder
from kit.rtp import RATE
from line import LINES
from listeners import LISTENERS, ScheduledPhone
from parties import speech

LINES_AT_ONCE = 2
# Speech is sought in blocks of 40 ms.
BLOCK = 320
# A block is speech if it is at most 20 dB below the loud ones.
SPEECH_SHARE = 0.01
MIN_CORRELATION = 0.9
SEARCH_SECONDS = (-0.1, 2)
MAX_MISSING_PERCENT = 2


def low_passed(samples):
    """Half a sample of delay, as a resampler adds it, then changes the waveform little."""
    return np.convolve(samples.astype(float), np.hanning(7), "same")


def delays(said, frames, drift):
    """Returns the delay in seconds of each block of speech, or NaN if it was not heard. Time 0 is the first sample of `said`."""
    heard = low_passed(np.concatenate([samples for _, samples in frames]))
    times = np.maximum.accumulate(np.concatenate([at + np.arange(len(samples)) / RATE for at, samples in frames]))
    energies = np.convolve(heard**2, np.ones(BLOCK), "valid")
    blocks = low_passed(said)[:len(said) // BLOCK * BLOCK].reshape(-1, BLOCK)
    powers = (blocks**2).sum(1)

    def delay(number):
        said_at = number * BLOCK / RATE / (1 + drift)
        first, last = np.searchsorted(times, said_at + np.array(SEARCH_SECONDS)).clip(0, len(energies))
        if first == last:
            return np.nan
        products = np.correlate(heard[first:last + BLOCK - 1], blocks[number])
        correlations = products / np.sqrt((energies[first:last] + 1) * powers[number])
        return times[first + correlations.argmax()] - said_at if correlations.max() >= MIN_CORRELATION else np.nan

    return np.array([delay(number) for number in np.flatnonzero(powers > np.percentile(powers, 90) * SPEECH_SHARE)])


async def carry(node, lines, said):
    """Returns the floor of each line, and the frames of each line and listener."""
    sent = {line: line.send(said) for line in lines}
    listeners = {(line, name): make() for line in lines for name, make in LISTENERS.items()}
    callers = {key: await ScheduledPhone(node).dial(await listener.join(node)) for key, listener in listeners.items()}
    start = time.time() + 1
    speaking = [caller.play(sent[line][0], start) for (line, _), caller in callers.items()]
    await asyncio.gather(*speaking, *(listener.listen(start, len(said) / RATE) for listener in listeners.values()))
    for caller in callers.values():
        caller.hang_up()
    heard = {key: [(at - start, samples) for at, samples in await listener.frames()] for key, listener in listeners.items()}
    return {line: floor for line, (_, floor) in sent.items()}, heard


def report(line, said, floor, heard):
    """Prints the row of a line, and returns whether its listeners have missed as little as they should."""
    in_floor = np.isfinite(delays(said, [(0, floor)], 0))
    cells, has_passed = [f"{100 - 100 * in_floor.mean():.1f} %"], True
    for name in LISTENERS:
        found = delays(said, heard[line, name], line.drift)[in_floor]
        missing = 100 * np.isnan(found).mean()
        is_met = missing <= MAX_MISSING_PERCENT
        has_passed &= is_met
        # A packet cannot leave before its last sample was spoken.
        cells.append(f"{missing:.1f} %, {1000 * np.nanmedian(found) - line.packet_ms:.0f} ms" + ("" if is_met else ": missed"))
    print(f"| {line.name} | {' | '.join(cells)} |", flush=True)
    return has_passed


async def main():
    said = np.concatenate([np.zeros(2 * RATE), speech(RATE), speech(RATE)])
    lines = [line for line in LINES if sys.argv[1:] == [] or any(part in line.name for part in sys.argv[1:])]
    print("Missing speech, of that which the floor has, and the median delay\n")
    print(f"| Line | Floor | {' | '.join(LISTENERS)} |\n|{'---|' * (len(LISTENERS) + 2)}")
    has_passed = True
    settings = {"telemetry.log": "warn", "webhooks.allowed_networks": ["127.0.0.0/8"], "webrtc.tcp_port": 0}
    with work_folder() as folder, Node(folder, settings) as node:
        for first in range(0, len(lines), LINES_AT_ONCE):
            floors, heard = await carry(node, lines[first:first + LINES_AT_ONCE], said)
            for line, floor in floors.items():
                has_passed &= report(line, said, floor, heard)
    # The SDK's native threads sometimes abort a process while Python shuts down.
    os._exit(0 if has_passed else 1)


asyncio.run(main())
