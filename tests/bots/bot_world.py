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

from kit import ROOT, TOOLS
from kit.node import DevNode
from kit.resources import free_port, work_folder
from kit.rtp import PACKET_SAMPLES, RATE
from phone import LINEAR, WordPhone, until
from world import World

PIPECAT_PYTHON = TOOLS / "pipecat-runner/bin/python"
AUDIBLE = 500
PAUSE_LEVEL = 100
SILENCE_LEVEL = 10
# The codes of µ-law, from the lowest sample to the highest.
BY_LEVEL = np.argsort(LINEAR).astype(np.uint8)


def speech(text):
    """Returns eSpeak's samples for a text at 8 kHz, in whole packets."""
    return telephone_samples(subprocess.run(["espeak-ng", "--stdout", text], capture_output=True, check=True).stdout)


def telephone_samples(file):
    """Returns the samples of a mono WAV file at 8 kHz, in whole packets."""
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
    # Late audio puts silent packets into a word. The average would spread them over their neighbours, and shift all later levels.
    levels = np.append(levels[levels > SILENCE_LEVEL], np.zeros(4))
    levels = np.convolve(levels, np.ones(4) / 4, "valid")
    # Pauses are left out, because a jitter buffer shortens and lengthens them.
    return levels[levels > PAUSE_LEVEL]


class SpeakingPhone(WordPhone):
    """A phone for real speech, because Pipecat's voice detection ignores tones."""

    def __init__(self, gateway, delay):
        super().__init__(gateway, delay)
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
        wanted = wanted - wanted.mean()
        # The phone sends no packet while this runs, so it uses sliding sums, and no matrix with a row for each part.
        window = np.ones(len(wanted))
        sums, squares = (np.correlate(values, window) for values in (heard, heard**2))
        norms = np.sqrt((squares - sums**2 / len(wanted)).clip(min=0))
        return (np.correlate(heard, wanted) / (norms * np.linalg.norm(wanted) + 1)).max()

    async def hear_speech(self, name, samples):
        """Waits until all of `samples` has been heard, from its first sound to its last."""
        try:
            await until(f"the phone hears {name}", lambda: self.likeness(samples) > 0.9, seconds=10)
        except AssertionError as error:
            raise AssertionError(f"{error}; the best likeness is {self.likeness(samples):.2f}") from None


class BotWorld(World):
    """The node and the bot of examples/pipecat, started by the command in its README."""

    phone_class = SpeakingPhone

    def __init__(self):
        super().__init__("sdk")
        self.bot_port = free_port()

    async def start_nodes(self):
        self.folder = self.cleanup.enter_context(work_folder())
        # The example starts the process of this node.
        self.node = DevNode(self.folder)
        certificate, proxy_port = await self.start_tls_proxy()
        self.spawn("example", [ROOT / "examples/pipecat/run", "--webhook-ca", certificate, *self.node.options], os.environ | {
            "TANDEM": self.node.binary,
            "PYTHON": str(PIPECAT_PYTHON),
            "PYTHONPATH": "",
            "TMPDIR": str(self.folder),
            "BOT_PORT": str(self.bot_port),
            "BOT_PROXY": f"127.0.0.1:{proxy_port}",
        })
        await self.poll("the bot is ready", lambda: "Uvicorn running" in self.log())

    def make_certificate(self):
        """Returns the files of a self-signed certificate for 127.0.0.1, and of its key."""
        certificate, key = self.folder / "certificate.pem", self.folder / "key.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bot",
                        "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=CA:FALSE",
                        "-out", certificate, "-keyout", key], capture_output=True, check=True)
        return certificate, key

    async def start_tls_proxy(self):
        """The runner's TwiML always names `wss`, although the runner has no TLS. Returns the certificate's file and the port."""
        certificate, key = self.make_certificate()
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

    async def number_with(self, attributes):
        """Returns a new number whose rule has these attributes."""
        number = f"+{next(self.numbers)}"
        trunk = await self.twirp("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [number]}})
        await self.twirp("SIP/CreateSIPDispatchRule", {"dispatch_rule": {
            "trunk_ids": [trunk["sip_trunk_id"]],
            "rule": {"dispatch_rule_individual": {"room_prefix": "call"}},
            "attributes": attributes,
        }})
        return number
