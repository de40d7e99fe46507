"""A SIPp caller, two Python programs, two browsers and a Node.js program talk; see `talk`."""
import asyncio
import contextlib
import json
import math
import os
import subprocess
import sys
import time

from kit.node import Node
from kit.resources import work_folder
from livekit_client import CALLER, RATE, TONES, Client, until

TONES.update(sip_sipp=TONES.pop(CALLER), finn=2100)
CHECK_INTERVAL_S = 5
OUTAGE_S = 5


def mu_law(sample):
    biased = abs(sample) + 0x84
    exponent = biased.bit_length() - 8
    return ~((sample < 0) << 7 | exponent << 4 | biased >> exponent + 3 & 15) & 255


def call(node):
    tone = (int(6000 * math.sin(2 * math.pi * TONES["sip_sipp"] * at / RATE)) for at in range(RATE))
    (node.folder / "tone.raw").write_bytes(bytes(map(mu_law, tone)))
    scenario = subprocess.run(["sipp", "-sd", "uac"], capture_output=True, text=True, check=False).stdout
    (node.folder / "uac.xml").write_text(scenario.replace("<pause/>", '<nop><action><exec rtp_stream="tone.raw,-1,0"/></action></nop><pause/>'))
    node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"name": "sipp", "numbers": ["100"]}})
    node.api("SIP/CreateSIPDispatchRule", {"rule": {"dispatchRuleDirect": {"roomName": "web"}}})
    arguments = ["-sf", "uac.xml", node.sip, "-s", "100", "-i", "127.0.0.1", "-m", "1", "-d", "7200000", "-nostdin"]
    return subprocess.Popen(["sipp", *arguments], cwd=node.folder, stdout=subprocess.DEVNULL)


async def talk(node, others, seconds):
    clients = [Client("ben"), Client("cleo", is_older=True)]
    for client in clients:
        await client.join()

    async def check():
        """Waits until all hear one another. Returns the ids of the participants, which change if one joins again."""
        for client in clients:
            client.audio.clear()
        print(json.dumps(TONES), file=others.stdin, flush=True)
        line = await asyncio.to_thread(lambda: next((line for line in others.stdout if line.startswith("heard")), None))
        assert line == "heard\n", line
        await until("heard", lambda: all(one.hears(other) for one in clients for other in TONES if other != one.identity))
        return [one["sid"] for one in node.api("RoomService/ListParticipants", {"room": "web"})["participants"]]

    first, begun = await check(), time.monotonic()
    while time.monotonic() < begun + seconds:
        await asyncio.sleep(CHECK_INTERVAL_S)
        assert await check() == first
    subprocess.run(["nft", "table inet outage { chain input { type filter hook input priority 0; policy drop; }; }"], check=True)
    await asyncio.sleep(OUTAGE_S)
    assert not clients[0].hears("cleo")
    subprocess.run(["nft", "delete table inet outage"], check=True)
    begun = time.monotonic()
    assert await check() == first
    print(f"{len(first)} participants talked for {seconds} s, and again {time.monotonic() - begun:.1f} s after the outage")
    for client in clients:
        await client.leave()


with work_folder() as folder, contextlib.ExitStack() as stack:
    node = stack.enter_context(Node(folder, {"rtp.media_timeout": "15s"}, ip="127.0.0.1"))
    os.environ.update(node.key.variables(node.url.replace("http", "ws")), ROOM="web")
    stack.callback(call(node).kill)
    others = stack.enter_context(subprocess.Popen(["node", "tests/rooms/talk.mjs"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    asyncio.run(talk(node, others, int(sys.argv[1])))
