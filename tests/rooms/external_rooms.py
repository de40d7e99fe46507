"""Calls reach agents and clients of a real livekit-server, over TLS. Prints the times. Started by tests/rooms/livekit."""
import asyncio
import contextlib
import datetime
import itertools
import json
import os
import signal
import ssl
import subprocess
import sys
import time
from pathlib import Path

from livekit import api, rtc

from kit.api import DEV_KEY, join_token
from kit.node import Node
from kit.resources import free_port, program, work_folder
from kit.sip import TalkingPhone
from kit.wait import async_until as until

TESTS = Path(__file__).resolve().parents[1]
KEY, SECRET = DEV_KEY.name, DEV_KEY.secret


def report(description, began, ended=None):
    print(f"{(ended or time.time()) - began:6.3f} s  {description}", flush=True)


class Process:
    """A program and its children, with their output in a file."""

    def __init__(self, bed, *command, **environment):
        self.log = bed.folder / f"program-{next(bed.serials)}.log"
        self.cleanup = bed.cleanup.enter_context(contextlib.ExitStack())
        self.process = self.cleanup.enter_context(program(command, self.log, os.environ | environment))

    def lines(self, text):
        return [line for line in self.log.read_text(encoding="utf-8").splitlines() if text in line]

    async def logged_at(self, text, count=1):
        line, *_ = await until(text, lambda: self.lines(text)[count - 1:])
        return datetime.datetime.fromisoformat(json.loads(line)["timestamp"]).timestamp()

    def kill(self):
        self.cleanup.close()


class Caller(TalkingPhone):
    threshold = 0x40

    def __init__(self, node, name, number):
        self.invited_at = time.time()
        super().__init__(name, node.sip_address, number)

    async def hears(self):
        began = time.monotonic()
        await until(f"{self.user} hears sound", lambda: self.heard_at > began)

    async def hears_silence(self):
        await until(f"{self.user} hears silence", lambda: self.heard_at < time.monotonic() - 0.5)


class Testbed:
    """livekit-server behind a TLS proxy, and a node. The called number names the room."""

    async def start(self, cleanup):
        self.cleanup = cleanup
        self.serials = itertools.count()
        self.folder = cleanup.enter_context(work_folder())
        self.port = free_port()
        self.url = f"ws://127.0.0.1:{self.port}"
        config = (TESTS / "rooms/livekit.yaml").read_text(encoding="utf-8").replace("PORT", str(self.port))
        self.server = Process(self, os.environ["LIVEKIT_SERVER"], "--config-body", config)
        await until("the server starts", lambda: self.server.lines("starting LiveKit server"))
        self.node = Node(self.folder, {
            "sip.answer": "when-heard",
            "rtp.media_timeout": "60s",
            "rooms.backend": "livekit",
            "rooms.livekit": {"url": await self.proxy(self.folder), "api_key": KEY, "api_secret": SECRET},
        })
        # The node may connect to the proxy, which needs the event loop.
        await asyncio.to_thread(cleanup.enter_context, self.node)
        self.api = await cleanup.enter_async_context(api.LiveKitAPI(self.url, KEY, SECRET))
        self.node.api("SIP/CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": ["127.0.0.1"], "attributes_to_headers": {"result": "X-Result"}}})
        self.node.api("SIP/CreateSIPDispatchRule", {"dispatch_rule": {"rule": {"dispatchRuleCallee": {}}, "roomConfig": {"agents": [{"agentName": "parrot"}]}}})

    async def proxy(self, folder):
        async def copy(reader, writer):
            with contextlib.closing(writer), contextlib.suppress(OSError):
                while data := await reader.read(1 << 16):
                    writer.write(data)

        async def forward(reader, writer):
            with contextlib.suppress(OSError, asyncio.CancelledError):
                answers, requests = await asyncio.open_connection("127.0.0.1", self.port)
                await asyncio.gather(copy(reader, requests), copy(answers, writer))

        subprocess.run("openssl req -x509 -newkey rsa:2048 -nodes -keyout key.pem -out cert.pem -subj /CN=test -addext subjectAltName=IP:127.0.0.1 "
                       "-addext basicConstraints=CA:FALSE".split(), cwd=folder, check=True, capture_output=True)
        os.environ["SSL_CERT_FILE"] = f"{folder}/cert.pem"
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(f"{folder}/cert.pem", f"{folder}/key.pem")
        listener = await asyncio.start_server(forward, "127.0.0.1", 0, ssl=tls)
        return f"wss://127.0.0.1:{listener.sockets[0].getsockname()[1]}"

    async def worker(self):
        worker = Process(self, sys.executable, TESTS / "sdks/echo_agent.py", "start",
                         AGENT_NAME="parrot", LIVEKIT_URL=self.url, LIVEKIT_API_KEY=KEY, LIVEKIT_API_SECRET=SECRET)
        await worker.logged_at("registered worker")
        return worker


async def agents(bed):
    anna = Caller(bed.node, "anna", "100")
    worker = await bed.worker()
    assert not anna.is_answered, "the call rings without an agent"
    await anna.hears()
    report("from the first worker's registration until a waiting caller hears its agent", await worker.logged_at("registered worker"))
    anna.hang_up()

    for count in range(2, 5):
        await worker.logged_at("process initialized", count)
        bert = Caller(bed.node, "bert", f"20{count}")
        report("from the INVITE to the job", bert.invited_at, await worker.logged_at("received job request", count))
        await bert.hears()
        report("from the INVITE until the caller hears the agent", bert.invited_at)
        bert.hang_up()

    carl = Caller(bed.node, "carl", "300")
    await carl.hears()
    for victim, kill in ("a worker and its agents", os.killpg), ("only a worker's main process", os.kill):
        successor = await bed.worker()
        kill(worker.process.pid, signal.SIGKILL)
        killed_at, worker = time.time(), successor
        await carl.hears_silence()
        await carl.hears()
        report(f"from killing {victim} until the caller hears another agent", killed_at)
        assert len(worker.lines("received job request")) == 1
    carl.hang_up()
    worker.kill()


async def client(bed):
    room, events = rtc.Room(), []
    room.on("sip_dtmf_received", lambda key: events.append((key.participant.identity, key.digit)))
    room.on("active_speakers_changed", lambda speakers: events.extend(one.identity for one in speakers))
    await room.connect(bed.url, join_token("desk", "400"))
    dora = Caller(bed.node, "dora", "400")
    await until("the caller is an active speaker", lambda: "sip_dora" in events)
    dora.dialog.send("INFO", {"Content-Type": "application/dtmf-relay"}, body="Signal=7\r\nDuration=100\r\n")
    await room.local_participant.publish_dtmf(code=5, digit="5")
    await until("keys arrive both ways", lambda: ("sip_dora", "7") in events and dora.key == 5)

    # More tracks than the first offer has sections for, and sections that are used again.
    for number in range(6):
        source = rtc.AudioSource(8000, 1, queue_size_ms=5000)
        track = await room.local_participant.publish_track(rtc.LocalAudioTrack.create_audio_track(f"tone-{number}", source))
        await source.capture_frame(rtc.AudioFrame((b"\x00\x20" * 10 + b"\x00\xe0" * 10) * 2000, 8000, 1, 40000))
        await dora.hears()
        source.clear_queue()
        if number % 3:
            await room.local_participant.unpublish_track(track.sid)
        await dora.hears_silence()

    await bed.api.room.update_participant(api.UpdateParticipantRequest(room="400", identity="sip_dora", attributes={"result": "sold"}))
    await until("the attribute changes", lambda: "result" in room.remote_participants["sip_dora"].attributes)
    await room.local_participant.perform_rpc(destination_identity="sip_dora", method="lk.sip.EndCall", payload="{}")
    assert (await asyncio.to_thread(dora.dialog.gets, "BYE"))["X-Result"] == "sold"
    await room.disconnect()


async def main():
    async with contextlib.AsyncExitStack() as cleanup:
        bed = Testbed()
        await bed.start(cleanup)
        await client(bed)
        await agents(bed)
    print("passed")


if __name__ == "__main__":
    asyncio.run(main())
