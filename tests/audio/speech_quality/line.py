"""The RTP of a caller whose sender or network is imperfect."""
import random
from dataclasses import dataclass

import numpy as np

from kit import rtp
from parties import encode_pcmu
from phone import LINEAR

MARKER = 0x80
# A sender that leaves out its pauses goes on for this long after the last packet with speech.
HANGOVER_SECONDS = 0.1
# The root mean square of such a packet: -54 dBov.
SPEECH_LEVEL = 65
# A node verifies the source of the first packets, so these are never lost or left out.
CLEAN_SECONDS = 1


@dataclass(frozen=True)
class Line:
    name: str
    packet_ms: int = 20
    noise_dbov: int = -65
    loss: float = 0
    jitter_seconds: float = 0
    # Timestamps are off by up to this much, in either direction.
    wobble_ms: int = 0
    # By 0.001, the sender's clock is 0.1 % fast.
    drift: float = 0
    # Every 5 s nothing arrives for this long, and then all that has waited.
    stall_seconds: float = 0
    # The sender leaves out its pauses, and its timestamps stand still meanwhile.
    freezes_in_pauses: bool = False

    def send(self, speech):
        """Returns the datagrams with their times of arrival, and the floor: all audio that arrives, each packet at its true place."""
        dice = random.Random(self.name)
        noise = np.random.default_rng(1).normal(0, 32768 * 10 ** (self.noise_dbov / 20), len(speech))
        pcmu = encode_pcmu(speech + noise)
        size = self.packet_ms * rtp.RATE // 1000
        schedule, floor = [], np.zeros(len(speech))
        for sequence, (start, timestamp, is_marked) in enumerate(self.packets(speech, size)):
            sent_at = (start + size) / rtp.RATE / (1 + self.drift)
            if sent_at > CLEAN_SECONDS and dice.random() < self.loss:
                continue
            payload = pcmu[start:start + size]
            timestamp += (self.wobble_ms + dice.randint(-self.wobble_ms, self.wobble_ms)) * rtp.RATE // 1000
            datagram = rtp.packet(payload, sequence, rtp.PCMU | MARKER * is_marked, timestamp)
            schedule.append((self.after_stall(sent_at + dice.random() * self.jitter_seconds), datagram))
            floor[start:start + size] = LINEAR[np.frombuffer(payload, np.uint8)]
        return sorted(schedule), floor

    def packets(self, speech, size):
        """Yields the first sample, the timestamp and the marker of each packet that is sent."""
        timestamp, spoken_at, has_paused = 0, CLEAN_SECONDS, True
        for start in range(0, len(speech) - size, size):
            if speech[start:start + size].std() > SPEECH_LEVEL:
                spoken_at = max(spoken_at, start / rtp.RATE)
            if self.freezes_in_pauses and start / rtp.RATE > spoken_at + HANGOVER_SECONDS:
                has_paused = True
                continue
            yield start, timestamp, has_paused
            timestamp += size
            has_paused = False

    def after_stall(self, arrival):
        into_stall = (arrival + 1.5) % 5
        # The packets keep their order.
        return arrival + (self.stall_seconds - into_stall) * 0.99 if into_stall < self.stall_seconds else arrival


LINES = [
    Line("clean"),
    Line("5 % loss", loss=0.05),
    Line("80 ms jitter", jitter_seconds=0.08),
    Line("timestamps off by 2 ms", wobble_ms=2),
    Line("timestamps stand still in pauses", freezes_in_pauses=True),
    Line("clock 0.2 % fast", drift=0.002),
    Line("packets of 5 ms", packet_ms=5),
    Line("packets of 32 ms", packet_ms=32),
    Line("packets of 200 ms", packet_ms=200),
    Line("stalls of 400 ms", stall_seconds=0.4),
    Line("stalls of 400 ms, noise", stall_seconds=0.4, noise_dbov=-48),
    Line("stalls of 1 s", stall_seconds=1),
]
