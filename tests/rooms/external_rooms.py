"""Calls reach agents and clients of a real livekit-server, over TLS. Prints the times. Started by tests/rooms/livekit."""
import asyncio
import contextlib
import datetime
import json
import os
import re
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from livekit import api, rtc
from node import KEY, SECRET, Node

TESTS = Path(__file__).parents[1]
# 20 ms of a square wave of 400 Hz in PCMU.
TONE = (b"\xa0" * 10 + b"\x20" * 10) * 8


async def until(description, condition):
    deadline = time.monotonic() + 60
    while not (found := condition()):
        assert time.monotonic() < deadline, f"{description}: not within 60 s"
        await asyncio.sleep(0.01)
    return found


def report(description, began, ended=None):
    print(f"{(ended or time.time()) - began:6.3f} s  {description}", flush=True)


class Process:
    """A program and its children, with their output in a file."""

    def __init__(self, cleanup, *command, **environment):
        self.log = cleanup.enter_context(tempfile.NamedTemporaryFile())
        self.process = subprocess.Popen(command, env=os.environ | environment, stdout=self.log, stderr=self.log, start_new_session=True)
        cleanup.callback(self.kill)

    def lines(self, text):
        return [line for line in Path(self.log.name).read_text(encoding="utf-8").splitlines() if text in line]

    async def logged_at(self, text, count=1):
        line, *_ = await until(text, lambda: self.lines(text)[count - 1:])
        return datetime.datetime.fromisoformat(json.loads(line)["timestamp"]).timestamp()

    def kill(self):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()


class Caller(asyncio.DatagramProtocol):
    """A phone that sends a tone. One socket carries SIP and RTP."""

    def __init__(self, node, name, number):
        self.node = ("127.0.0.1", int(node.sip["udp"].split(":")[1]))
        self.name, self.number, self.to = name, number, f"<{node.uri(number)}>"
        self.speaking, self.key, self.bye, self.heard_at = None, None, None, 0

    def connection_made(self, transport):
        self.transport, self.port = transport, transport.get_extra_info("sockname")[1]
        self.invited_at = time.time()
        self.send("INVITE", 1, "v=0\r\no=- 1 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n"
                  f"m=audio {self.port} RTP/AVP 0 101\r\na=rtpmap:101 telephone-event/8000\r\n")

    def send(self, method, cseq, body="", kind="sdp"):
        own = f"127.0.0.1:{self.port}"
        self.transport.sendto((
            f"{method} sip:{self.number}@127.0.0.1 SIP/2.0\r\nVia: SIP/2.0/UDP {own};branch=z9hG4bK{time.time_ns()}\r\n"
            f"From: <sip:{self.name}@{own}>;tag=1\r\nTo: {self.to}\r\nCall-ID: {self.invited_at}\r\nCSeq: {cseq} {method}\r\nMax-Forwards: 70\r\n"
            f"Contact: <sip:{own}>\r\nContent-Type: application/{kind}\r\nContent-Length: {len(body)}\r\n\r\n{body}").encode(), self.node)

    def datagram_received(self, data, _source):
        if data.startswith(b"SIP/2.0 200") and not self.speaking:
            self.to = re.search(r"\nTo: (.*)\r", data.decode())[1]
            self.send("ACK", 1)
            self.speaking = asyncio.create_task(self.speak(int(re.search(rb"m=audio (\d+)", data)[1])))
        elif data.startswith(b"BYE"):
            self.bye = data.decode()
        elif data[1] & 0x7F == 101:
            self.key = data[12]
        elif data[1] & 0x7F == 0 and any(sample & 0x7F < 0x40 for sample in data[12:]):
            self.heard_at = time.time()

    async def speak(self, port):
        began = time.monotonic()
        for number in range(1 << 16):
            header = b"\x80\x00" + number.to_bytes(2, "big") + (number * 160).to_bytes(4, "big") + b"ssrc"
            self.transport.sendto(header + TONE, ("127.0.0.1", port))
            await asyncio.sleep(began + number * 0.02 - time.monotonic())

    async def hears(self):
        began = time.time()
        await until(f"{self.name} hears sound", lambda: self.heard_at > began)

    async def hears_silence(self):
        await until(f"{self.name} hears silence", lambda: self.heard_at < time.time() - 0.5)

    def hang_up(self):
        self.send("BYE", 2)
        self.speaking.cancel()


class Testbed:
    """livekit-server behind a TLS proxy, and a node. The called number names the room."""

    async def start(self, cleanup):
        self.cleanup = cleanup
        folder = cleanup.enter_context(tempfile.TemporaryDirectory())
        with socket.create_server(("127.0.0.1", 0)) as free:
            self.port = free.getsockname()[1]
        self.url = f"ws://127.0.0.1:{self.port}"
        config = (TESTS / "rooms/livekit.yaml").read_text(encoding="utf-8").replace("PORT", str(self.port))
        self.server = Process(cleanup, os.environ["LIVEKIT_SERVER"], "--config-body", config)
        await until("the server starts", lambda: self.server.lines("starting LiveKit server"))
        rooms = f'[rooms]\nbackend = "livekit"\n[rooms.livekit]\nurl = "{await self.proxy(folder)}"\napi_key = "{KEY}"\napi_secret = "{SECRET}"\n'
        self.node = Node(folder, "21000-21999", 60, answer="when-heard", sections=rooms)
        cleanup.push(lambda failure, *_: failure and print(Path(folder, "node.log").read_text(encoding="utf-8")))
        cleanup.callback(self.node.process.kill)
        self.api = await cleanup.enter_async_context(api.LiveKitAPI(self.url, KEY, SECRET))
        self.node.api("CreateSIPInboundTrunk", {"trunk": {"allowed_addresses": ["127.0.0.1"], "attributes_to_headers": {"result": "X-Result"}}})
        self.node.api("CreateSIPDispatchRule", {"dispatch_rule": {"rule": {"dispatchRuleCallee": {}}, "roomConfig": {"agents": [{"agentName": "parrot"}]}}})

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
        worker = Process(self.cleanup, sys.executable, TESTS / "sdks/echo_agent.py", "start",
                         AGENT_NAME="parrot", LIVEKIT_URL=self.url, LIVEKIT_API_KEY=KEY, LIVEKIT_API_SECRET=SECRET)
        await worker.logged_at("registered worker")
        return worker

    async def call(self, name, room):
        _, caller = await asyncio.get_running_loop().create_datagram_endpoint(lambda: Caller(self.node, name, room), ("127.0.0.1", 0))
        return caller


async def agents(bed):
    anna = await bed.call("anna", "100")
    worker = await bed.worker()
    assert not anna.speaking, "the call rings without an agent"
    await anna.hears()
    report("from the first worker's registration until a waiting caller hears its agent", await worker.logged_at("registered worker"))
    anna.hang_up()

    for count in range(2, 5):
        await worker.logged_at("process initialized", count)
        bert = await bed.call("bert", f"20{count}")
        report("from the INVITE to the job", bert.invited_at, await worker.logged_at("received job request", count))
        await bert.hears()
        report("from the INVITE until the caller hears the agent", bert.invited_at)
        bert.hang_up()

    carl = await bed.call("carl", "300")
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
    await room.connect(bed.url, api.AccessToken(KEY, SECRET).with_identity("desk").with_grants(api.VideoGrants(room_join=True, room="400")).to_jwt())
    dora = await bed.call("dora", "400")
    await until("the caller is an active speaker", lambda: "sip_dora" in events)
    dora.send("INFO", 2, "Signal=7\r\nDuration=100\r\n", "dtmf-relay")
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
    assert "X-Result: sold" in await until("the call ends", lambda: dora.bye)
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
