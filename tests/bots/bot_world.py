"""examples/pipecat with a TLS proxy before its bot, and a phone that speaks and keeps what it hears."""
import asyncio
import contextlib
import io
import os
import ssl
import subprocess
import time
import wave

import numpy as np

from phone import LINEAR, PACKET_SAMPLES, RATE, Phone, until
from world import ROOT, TANDEM, World, free_port

TOOLS = ROOT / "target/tools"
PIPECAT_PYTHON = TOOLS / "pipecat-runner/bin/python"
AUDIBLE = 500
PAUSE_LEVEL = 100
# The codes of µ-law, from the lowest sample to the highest.
BY_LEVEL = np.argsort(LINEAR).astype(np.uint8)


def speech(text):
    """Returns eSpeak's samples for a text at 8 kHz, in whole packets."""
    file = subprocess.run(["espeak-ng", "--stdout", text], capture_output=True, check=True).stdout
    with wave.open(io.BytesIO(file)) as sound:
        samples = np.frombuffer(sound.readframes(sound.getnframes()), np.int16)
        length = len(samples) * RATE // sound.getframerate()
    resampled = np.fft.irfft(np.fft.rfft(samples), length) * length / len(samples)
    return resampled[:length - length % PACKET_SAMPLES]


def audible_part(samples):
    loud = np.flatnonzero(np.abs(samples) > AUDIBLE)
    return samples[loud[0]:loud[-1] + 1]


def envelope(samples):
    """Returns the level at every 5 ms. It spans 20 ms, more than a period of the voice, so that a small shift hardly changes it."""
    block = RATE // 200
    levels = np.abs(samples[:len(samples) - len(samples) % block]).reshape(-1, block).mean(axis=1)
    levels = np.convolve(levels, np.ones(4) / 4, "valid")
    # Pauses are left out, because a jitter buffer shortens and lengthens them.
    return levels[levels > PAUSE_LEVEL]


class SpeakingPhone(Phone):
    """A phone for real speech, because Pipecat's voice detection ignores tones."""

    def __init__(self, gateway):
        super().__init__(gateway, delay=0)
        self.packets = []
        self.last_audible_at = None

    def speak(self, samples):
        codes = BY_LEVEL[np.searchsorted(LINEAR[BY_LEVEL], samples).clip(max=255)]
        self.outbox.extend(packet.tobytes() for packet in codes.reshape(-1, PACKET_SAMPLES))

    def recognise(self, samples):
        super().recognise(samples)
        self.packets.append(samples)
        if samples.max() > AUDIBLE:
            self.last_audible_at = time.monotonic()

    def likeness(self, samples):
        """Returns the correlation of `samples` with the most similar part of all that was heard; 1 for an equal part."""
        wanted = envelope(audible_part(samples))
        heard = np.concatenate([np.zeros(len(wanted)), envelope(np.concatenate([np.zeros(PACKET_SAMPLES), *self.packets]))])
        parts = np.lib.stride_tricks.sliding_window_view(heard, len(wanted))
        parts = parts - parts.mean(axis=1, keepdims=True)
        wanted = wanted - wanted.mean()
        return (parts @ wanted / (np.linalg.norm(parts, axis=1) * np.linalg.norm(wanted) + 1)).max()

    async def hear_speech(self, name, samples):
        """Waits until all of `samples` has been heard, from its first sound to its last."""
        try:
            await until(f"the phone hears {name}", lambda: self.likeness(samples) > 0.9, seconds=10)
        except AssertionError as error:
            raise AssertionError(f"{error}; the best likeness is {self.likeness(samples):.2f}") from None


class BotWorld(World):
    """The node and the bot of examples/pipecat, started by the command in its README."""

    def __init__(self):
        super().__init__("sdk")
        self.bot_port = free_port()

    async def start_nodes(self, _webhook_url):
        certificate, proxy_port = await self.start_tls_proxy()
        ports = ["--http-port", str(self.http_port), "--sip-port", str(self.sip_port), "--grpc-port", "0", "--webrtc-port", "0"]
        self.spawn("example", [ROOT / "examples/pipecat/run", "--webhook-ca", certificate, *ports], os.environ | {
            "TANDEM": TANDEM,
            "PYTHON": str(PIPECAT_PYTHON),
            "PYTHONPATH": "",
            "TMPDIR": str(self.folder),
            "BOT_PORT": str(self.bot_port),
            "BOT_PROXY": f"127.0.0.1:{proxy_port}",
        })

        async def is_bot_ready():
            return "Uvicorn running" in self.log()

        await self.poll("the bot is ready", is_bot_ready)

    async def start_tls_proxy(self):
        """The runner's TwiML always names `wss`, although the runner has no TLS. Returns the certificate's file and the port."""
        certificate, key = self.folder / "certificate.pem", self.folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bot",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE",
                        "-out", certificate, "-keyout", key], capture_output=True, check=True)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(certificate, key)

        async def copy(reader, writer):
            with contextlib.suppress(OSError), contextlib.closing(writer):
                while octets := await reader.read(1 << 16):
                    writer.write(octets)

        async def serve(reader, writer):
            bot_reader, bot_writer = await asyncio.open_connection("127.0.0.1", self.bot_port)
            await asyncio.gather(copy(reader, bot_writer), copy(bot_reader, writer))

        server = await asyncio.start_server(serve, "127.0.0.1", 0, ssl=tls)
        self.cleanup.callback(server.close)
        return certificate, server.sockets[0].getsockname()[1]

    def log(self):
        """Returns the output of the node and the bot."""
        return (self.folder / "example.log").read_text()

    async def phone(self):
        phone = SpeakingPhone((self.host, self.sip_port))
        await asyncio.get_running_loop().create_datagram_endpoint(lambda: phone, local_addr=("127.0.0.1", 0))
        self.phones.append(phone)
        return phone

    async def number_with(self, attributes):
        """Returns a new number whose rule has these attributes."""
        number = f"+{next(self.numbers)}"
        trunk = await self.twirp("livekit.SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [number]}})
        await self.twirp("livekit.SIP/CreateSIPDispatchRule", {"dispatch_rule": {
            "trunk_ids": [trunk["sip_trunk_id"]],
            "rule": {"dispatch_rule_individual": {"room_prefix": "call"}},
            "attributes": attributes,
        }})
        return number
