"""Recognises speech with Whisper and speaks with Piper, in the form of OpenAI's audio API."""
import argparse
import asyncio
import io
import os
import shutil
import subprocess
import sys
import wave

from aiohttp import web
from faster_whisper import WhisperModel
from huggingface_hub.errors import EntryNotFoundError
from piper import PiperVoice, SynthesisConfig

from models import piper_files, whisper_folder

DEFAULT_VOICE = "en_US-ljspeech-medium"
ESPEAK_PREFIX = "espeak-"
# The normal speed of eSpeak.
ESPEAK_WORDS_PER_MINUTE = 175
# The limit of OpenAI's service.
MAX_REQUEST_BYTES = 25 * 2**20
# The default of CTranslate2, which is slow on a machine with fewer cores.
MAX_THREADS = 4


class Recogniser:
    """Serves /v1/audio/transcriptions."""

    def __init__(self, size):
        self._model = WhisperModel(str(whisper_folder(size)), device="cpu", cpu_threads=min(MAX_THREADS, os.cpu_count()))

    async def handle(self, request):
        form = await request.post()
        language = form.get("language")
        if language and language not in self._model.supported_languages:
            raise web.HTTPBadRequest(text=f"Whisper does not know the language {language!r}: use a code such as 'en'")
        segments = await asyncio.to_thread(self._transcribe, form["file"].file, language, form.get("prompt"))
        return web.json_response({
            "text": "".join(segment.text for segment in segments),
            "segments": [{"avg_logprob": segment.avg_logprob} for segment in segments],
        })

    def _transcribe(self, file, language, hints):
        # A caller waits, so there is one attempt, and no beam search. Without the filter, Whisper invents words for noise.
        segments, _ = self._model.transcribe(
            file, language=language, initial_prompt=hints, temperature=0, beam_size=1, without_timestamps=True, vad_filter=True)
        return list(segments)


class Piper:
    """A voice such as `en_GB-cori-high`."""

    def __init__(self, name):
        try:
            self._voice = PiperVoice.load(*piper_files(name))
        except (EntryNotFoundError, ValueError):
            sys.exit(f"error: the voice {name!r} cannot be downloaded: check its name in rhasspy/piper-voices, or use {ESPEAK_PREFIX}{name[:2]}")

    def speak(self, text, speed):
        config = self._voice.config
        sentences = self._voice.synthesize(text, SynthesisConfig(length_scale=config.length_scale / speed))
        return wav_file(b"".join(sentence.audio_int16_bytes for sentence in sentences), config.sample_rate)


class Espeak:
    """A voice such as `espeak-de`, which is robotic, but needs no model."""

    def __init__(self, name):
        self._command = ["espeak-ng", "--stdin", "--stdout", "-v", name.removeprefix(ESPEAK_PREFIX)]
        if not shutil.which("espeak-ng") or subprocess.run(self._command, input=b"", capture_output=True, check=False).returncode:
            sys.exit(f"error: the voice {name!r} is not installed: install espeak-ng, and choose a language of `espeak-ng --voices`")

    def speak(self, text, speed):
        command = [*self._command, "-s", str(round(ESPEAK_WORDS_PER_MINUTE * speed))]
        # eSpeak cannot write the true length into the header of a file that goes to a pipe.
        with wave.open(io.BytesIO(subprocess.run(command, input=text.encode(), capture_output=True, check=True).stdout)) as sound:
            return wav_file(sound.readframes(sound.getnframes()), sound.getframerate())


def wav_file(samples, rate):
    file = io.BytesIO()
    with wave.open(file, "wb") as sound:
        sound.setnchannels(1)
        sound.setsampwidth(2)
        sound.setframerate(rate)
        sound.writeframes(samples)
    return file.getvalue()


class Speaker:
    """Serves /v1/audio/speech. The response is always WAV."""

    def __init__(self, names):
        self._voices = {name: Espeak(name) if name.startswith(ESPEAK_PREFIX) else Piper(name) for name in names}
        # Tandem asks for this voice of OpenAI's unless another one is configured.
        self._voices["alloy"] = self._voices[names[0]]

    async def handle(self, request):
        body = await request.json()
        voice = self._voices.get(body["voice"])
        if not voice:
            raise web.HTTPBadRequest(text=f"the voice {body['voice']!r} is not loaded: add it with --voice")
        file = await asyncio.to_thread(voice.speak, body["input"], body.get("speed", 1))
        return web.Response(body=file, content_type="audio/wav")


def main():
    parser = argparse.ArgumentParser(prog="run", description=__doc__)
    parser.add_argument("--port", type=int, default=8099, help="the port on 127.0.0.1 (default: 8099)")
    parser.add_argument("--whisper", choices=["tiny", "base", "small"], default="tiny", help="a larger model is slower and more exact (default: tiny)")
    parser.add_argument("--voice", action="append", help=f"a voice of Piper, or espeak-LANGUAGE; repeat it for several (default: {DEFAULT_VOICE})")
    parser.add_argument("--download-only", action="store_true", help="prepare the models for a start without a network, and exit")
    options = parser.parse_args()

    app = web.Application(client_max_size=MAX_REQUEST_BYTES)
    app.router.add_post("/v1/audio/transcriptions", Recogniser(options.whisper).handle)
    app.router.add_post("/v1/audio/speech", Speaker(options.voice or [DEFAULT_VOICE]).handle)
    if options.download_only:
        return
    # The server checks no API key, so it listens on the loopback.
    web.run_app(app, host="127.0.0.1", port=options.port)


if __name__ == "__main__":
    main()
