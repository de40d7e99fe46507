"""Speech to text and text to speech, as plugins of livekit-agents."""
import asyncio
import functools
import json
from pathlib import Path

import numpy as np
import onnxruntime
from livekit import rtc
from livekit.agents import DEFAULT_API_CONNECT_OPTIONS, stt, tts, utils
from piper import PiperConfig, PiperVoice
from tokenizers import Tokenizer

from download import MOONSHINE, PIPER


def open_onnx(path):
    options = onnxruntime.SessionOptions()
    # Threads that spin after their work would take the CPU from the next model, and from the call's audio.
    options.add_session_config_entry("session.intra_op.allow_spinning", "0")
    return onnxruntime.InferenceSession(path, options, providers=["CPUExecutionProvider"])


class Transcriber:
    """Moonshine's encoder and decoder. Unlike Whisper, it does not pad speech to 30 s, so short turns are quick."""

    RATE = 16000
    START_TOKEN = 1
    END_TOKEN = 2
    # The model may repeat itself without end. Nobody speaks faster than this.
    MAX_TOKENS_PER_SECOND = 8
    # Batch, attention heads, tokens so far, and the size of a head.
    EMPTY_CACHE = np.zeros((1, 8, 0, 52), np.float32)

    def __init__(self, encoder_file, decoder_file, tokenizer_file):
        self._encoder = open_onnx(encoder_file)
        self._decoder = open_onnx(decoder_file)
        self._tokenizer = Tokenizer.from_file(tokenizer_file).compile()

    def transcribe(self, frame):
        """Returns the English text of a mono audio frame with any sample rate."""
        resampler = rtc.AudioResampler(frame.sample_rate, self.RATE)
        speech = rtc.combine_audio_frames(resampler.push(frame) + resampler.flush())
        samples = np.array([speech.data], np.float32) / 32768
        [encoded] = self._encoder.run(None, {"input_values": samples})

        # A turn has so few tokens that the decoder can read all of them again at each step.
        inputs = {each.name: self.EMPTY_CACHE for each in self._decoder.get_inputs()}
        inputs["use_cache_branch"] = [False]
        inputs["encoder_hidden_states"] = encoded
        tokens = [self.START_TOKEN]
        while tokens[-1] != self.END_TOKEN and len(tokens) <= speech.duration * self.MAX_TOKENS_PER_SECOND:
            [logits] = self._decoder.run(["logits"], inputs | {"input_ids": [tokens]})
            tokens.append(int(logits[0, -1].argmax()))
        return self._tokenizer.decode(tokens)


class Moonshine(stt.STT):
    """Transcribes each turn after its end."""

    def __init__(self):
        super().__init__(capabilities=stt.STTCapabilities(streaming=False, interim_results=False))

    @staticmethod
    @functools.cache
    def load():
        return Transcriber(*MOONSHINE.download())

    async def _recognize_impl(self, buffer, **_):
        text = await asyncio.to_thread(self.load().transcribe, rtc.combine_audio_frames(buffer))
        return stt.SpeechEvent(stt.SpeechEventType.FINAL_TRANSCRIPT, alternatives=[stt.SpeechData("en", text)])


class Piper(tts.TTS):
    """Speaks one sentence at a time."""

    def __init__(self):
        rate = self.load().config.sample_rate
        super().__init__(capabilities=tts.TTSCapabilities(streaming=False), sample_rate=rate, num_channels=1)

    @staticmethod
    @functools.cache
    def load():
        model_file, config_file = PIPER.download()
        config = PiperConfig.from_dict(json.loads(Path(config_file).read_bytes()))
        return PiperVoice(session=open_onnx(model_file), config=config)

    @classmethod
    def speak(cls, text):
        """Returns mono samples of 16 bits."""
        return b"".join(chunk.audio_int16_bytes for chunk in cls.load().synthesize(text))

    def synthesize(self, text, *, conn_options=DEFAULT_API_CONNECT_OPTIONS):
        return PiperStream(tts=self, input_text=text, conn_options=conn_options)


class PiperStream(tts.ChunkedStream):
    async def _run(self, output_emitter):
        output_emitter.initialize(
            request_id=utils.shortuuid(), sample_rate=self._tts.sample_rate, num_channels=1, mime_type="audio/pcm")
        output_emitter.push(await asyncio.to_thread(Piper.speak, self.input_text))
        output_emitter.flush()
