"""Scores the speech of calls with agents; see `tests/audio/quality`."""
import asyncio
import contextlib
import functools
import os
import sys
import time
import wave
from collections import defaultdict
from pathlib import Path
from statistics import mean, stdev

import numpy as np
from pesq import pesq

from kit.api import join_token
from kit.node import Node
from kit.resources import own_network, work_folder
from kit.rtp import RATE
from link import Damage, Link, Proxy
from parties import AGENT_RATE, PASS_SECONDS, Agent, Caller, encode_pcmu, speech
from phone import until
from playout import play

CALLS = int(os.environ.get("CALLS", 4))
PASSES = int(os.environ.get("PASSES", 5))
CLEAN = Link("no loss", loss=0, jitter_seconds=0)
LOSSY = Link("3 % loss, 30 ms jitter", loss=0.03, jitter_seconds=0.03)
DEPTHS_MS = [20, 40, 60, 100]
TO_AGENT = "to the agent"
TO_CALLER = "to the caller, buffer of {} ms"
# How much lower than before a score may be. The other depths are only printed.
TOLERANCES = {
    (CLEAN, TO_AGENT): 0,
    (LOSSY, TO_AGENT): 0,
    (CLEAN, TO_CALLER.format(60)): 0.05,
    (LOSSY, TO_CALLER.format(60)): 0.15,
}
# The scores of the last build that transcoded and mixed every call.
RECORDED = {
    (CLEAN, TO_AGENT): 4.34,
    (LOSSY, TO_AGENT): 4.18,
    (CLEAN, TO_CALLER.format(60)): 4.24,
    (LOSSY, TO_CALLER.format(60)): 4.02,
}


class Call:
    def __init__(self, link, seed):
        self.link = link
        self.damage = Damage(link, seed)
        self.agent = Agent()

    async def begin(self, node, proxy, number):
        proxy.joining = self.damage
        await self.agent.join(proxy.url, join_token("agent", number, kind="agent"))
        self.caller = Caller(node.sip_address)
        await self.caller.dial(number)
        await until("the agent receives audio", lambda: self.agent.heard)

    async def talk(self, pcmu):
        """Both sides speak at once. An extra pass comes first, in which buffers and codecs adapt to the link."""
        self.damage.began = time.monotonic()
        self.caller.play(pcmu * (PASSES + 1))
        await self.agent.play(np.tile(speech(AGENT_RATE), PASSES + 1))
        assert all(self.damage.dropped.values()) or not self.link.loss, "the media has bypassed the proxy"
        self.codecs = await self.agent.codecs()

    async def end(self):
        self.caller.hang_up()
        self.caller.close()
        self.agent.listening.cancel()
        await self.agent.room.disconnect()

    def heard(self):
        """Yields the way, the sample rate and the audio of each pass."""
        by_agent = np.frombuffer(bytes(self.agent.heard), np.int16)
        for index in range(1, PASSES + 1):
            seconds = index * PASS_SECONDS
            yield TO_AGENT, AGENT_RATE, by_agent[seconds * AGENT_RATE:][:PASS_SECONDS * AGENT_RATE]
            for depth in DEPTHS_MS:
                audio = play(self.caller.packets, self.damage.began + seconds, PASS_SECONDS * RATE, depth)
                yield TO_CALLER.format(depth), RATE, audio.astype(np.int16)


# Most depths of the buffer give the same audio.
@functools.lru_cache(maxsize=1)
def score(rate, octets):
    return pesq(rate, speech(rate), np.frombuffer(octets, np.int16), "nb")


def keep(name, rate, audio):
    if folder := os.environ.get("KEEP"):
        with wave.open(str(Path(folder, f"{name}.wav")), "wb") as file:
            file.setparams((1, 2, rate, 0, "NONE", ""))
            file.writeframes(audio.tobytes())


@contextlib.asynccontextmanager
async def node_behind_proxy(binary):
    """Yields a node, and the proxy to which its WebRTC clients send. A call enters the room that is named like its number."""
    network = own_network()
    with work_folder() as folder:
        node = Node(folder, {"sip.answer": "when-heard", "telemetry.log": "warn"}, ip=f"{network}.1")
        node.binary = os.path.abspath(binary)
        proxy = Proxy(node.ip)
        await proxy.listen(f"{network}.2")
        with node:
            node.route_by_callee()
            yield node, proxy


async def measure(build):
    """Returns the scores of all passes, by link and way."""
    calls = [Call(link, seed) for link in (CLEAN, LOSSY) for seed in range(CALLS)]
    pcmu = encode_pcmu(speech(RATE))
    async with node_behind_proxy(os.environ[build]) as (node, proxy):
        for index, call in enumerate(calls):
            await call.begin(node, proxy, f"+1555200{index:04}")
        await asyncio.gather(*(call.talk(pcmu) for call in calls))
        await asyncio.gather(*(call.end() for call in calls))
    scores = defaultdict(list)
    for call in calls:
        for way, rate, audio in call.heard():
            scores[call.link, way].append(score(rate, audio.tobytes()))
            keep(f"{build}, {call.link.name}, {way}, {len(scores[call.link, way])}", rate, audio)
    for link in (CLEAN, LOSSY):
        codecs = set().union(*(call.codecs for call in calls if call.link == link))
        print(f"{build}, {link.name}: the agents receive {', '.join(sorted(codecs))}", flush=True)
    return scores


def described(scores):
    """The mean and its standard error."""
    error = f" ± {stdev(scores) / len(scores) ** 0.5:.2f}" if len(scores) > 1 else ""
    return f"{mean(scores):.2f}{error}" if scores else ""


async def main():
    ours = await measure("TANDEM")
    before = await measure("BEFORE") if os.environ.get("BEFORE") else {key: [value] for key, value in RECORDED.items()}
    has_passed = True
    print("\n| Link | Way | Tandem | Before | Goal |\n|---|---|---|---|---|")
    for key, scores in ours.items():
        link, way = key
        goal = ""
        if key in TOLERANCES:
            lowest = mean(before[key]) - TOLERANCES[key]
            is_met = mean(scores) >= lowest
            has_passed &= is_met
            goal = f"{lowest:.2f}" if is_met else f"{lowest:.2f}: missed"
        print(f"| {link.name} | {way} | {described(scores)} | {described(before.get(key, []))} | {goal} |")
    sys.stdout.flush()
    # The SDK's native threads sometimes abort a process while Python shuts down.
    os._exit(0 if has_passed else 1)


asyncio.run(main())
