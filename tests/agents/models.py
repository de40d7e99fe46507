"""Stand-ins for the models of livekit-agents. Each word of words.json is a tone. models.mjs has the same for Node."""
import json
import time
import wave
from pathlib import Path

import numpy as np
from livekit import rtc
from livekit.agents import DEFAULT_API_CONNECT_OPTIONS, llm, stt, tts, utils, vad

WORDS = json.loads(Path(__file__).with_name("words.json").read_text())
# The words that call a tool. `connect_to_caller` belongs to the framework's warm transfer.
TOOLS = {"goodbye": "hang_up", "transfer": "transfer", "keys": "press_keys", "accept": "connect_to_caller"}
RATE = 24000
AMPLITUDE = 8000
MIN_SPEECH_AMPLITUDE = 2000
END_OF_SPEECH_SECONDS = 0.3


def tone(word):
    """Returns a word as 16-bit samples."""
    times = np.arange(round(WORDS[word]["seconds"] * RATE)) / RATE
    samples = AMPLITUDE * np.sin(2 * np.pi * WORDS[word]["hertz"] * times)
    return samples.astype(np.int16).tobytes()


def write_music(path):
    """Writes the music on hold as a WAV file, because the framework repeats only files."""
    with wave.open(path, "wb") as file:
        file.setnchannels(1)
        file.setsampwidth(2)
        file.setframerate(RATE)
        file.writeframes(tone("music"))


class EnergyVAD(vad.VAD):
    """Takes every loud frame for speech."""

    def __init__(self):
        super().__init__(capabilities=vad.VADCapabilities(update_interval=0.05))

    def stream(self):
        return EnergyStream(self)


class EnergyStream(vad.VADStream):
    async def _main_task(self):
        speech = []
        silence_seconds = 0

        def emit(kind, frames):
            speech_seconds = sum(frame.duration for frame in speech)
            self._event_ch.send_nowait(vad.VADEvent(
                type=kind, samples_index=0, timestamp=time.time(), frames=frames, speaking=bool(speech),
                speech_duration=speech_seconds, silence_duration=silence_seconds))

        async for frame in self._input_ch:
            if not isinstance(frame, rtc.AudioFrame):
                continue
            if np.max(frame.data) > MIN_SPEECH_AMPLITUDE:
                silence_seconds = 0
                speech.append(frame)
                if len(speech) == 1:
                    emit(vad.VADEventType.START_OF_SPEECH, [frame])
            else:
                silence_seconds += frame.duration
            emit(vad.VADEventType.INFERENCE_DONE, [frame])
            if speech and silence_seconds >= END_OF_SPEECH_SECONDS:
                emit(vad.VADEventType.END_OF_SPEECH, speech)
                speech = []


class ToneSTT(stt.STT):
    """Recognises the word whose frequency is nearest to the strongest one."""

    def __init__(self):
        super().__init__(capabilities=stt.STTCapabilities(streaming=False, interim_results=False))

    async def _recognize_impl(self, buffer, **_):
        frame = rtc.combine_audio_frames(buffer)
        hertz = np.argmax(np.abs(np.fft.rfft(frame.data))) / frame.duration
        word = min(WORDS, key=lambda word: abs(WORDS[word]["hertz"] - hertz))
        return stt.SpeechEvent(stt.SpeechEventType.FINAL_TRANSCRIPT, alternatives=[stt.SpeechData("en", word)])


class ParrotLLM(llm.LLM):
    """Calls the tool of the user's last word, or repeats the word. Says nothing after a tool."""

    def chat(self, *, chat_ctx, tools=None, conn_options=DEFAULT_API_CONNECT_OPTIONS, **_):
        return ParrotStream(self, chat_ctx=chat_ctx, tools=tools or [], conn_options=conn_options)


class ParrotStream(llm.LLMStream):
    async def _run(self):
        last = self._chat_ctx.items[-1]
        if last.type != "message" or last.role != "user":
            return
        word = last.text_content.split()[-1]
        delta = llm.ChoiceDelta(role="assistant")
        if word in TOOLS:
            delta.tool_calls = [llm.FunctionToolCall(name=TOOLS[word], arguments="{}", call_id=utils.shortuuid())]
        else:
            delta.content = word
        self._event_ch.send_nowait(llm.ChatChunk(id=utils.shortuuid(), delta=delta))


class ToneTTS(tts.TTS):
    """Speaks one word as its tone."""

    def __init__(self):
        super().__init__(capabilities=tts.TTSCapabilities(streaming=False), sample_rate=RATE, num_channels=1)

    def synthesize(self, text, *, conn_options=DEFAULT_API_CONNECT_OPTIONS):
        return ToneStream(tts=self, input_text=text, conn_options=conn_options)


class ToneStream(tts.ChunkedStream):
    async def _run(self, output_emitter):
        output_emitter.initialize(request_id=utils.shortuuid(), sample_rate=RATE, num_channels=1, mime_type="audio/pcm")
        output_emitter.push(tone(self.input_text.strip()))
        output_emitter.flush()
