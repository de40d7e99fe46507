"""A Pipecat bot that greets, repeats what the caller says, reads keys aloud, and hangs up at #. It is written for Twilio."""
import asyncio
import io
import wave

from loguru import logger
from pipecat.audio.utils import create_file_resampler
from pipecat.audio.vad.silero import SileroVADAnalyzer
from pipecat.audio.vad.vad_analyzer import VADParams
from pipecat.frames.frames import (EndWorkerFrame, InputAudioRawFrame, InputDTMFFrame, TTSAudioRawFrame,
                                   VADUserStartedSpeakingFrame, VADUserStoppedSpeakingFrame)
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.processors.audio.vad_processor import VADProcessor
from pipecat.processors.frame_processor import FrameProcessor
from pipecat.runner.run import main
from pipecat.runner.utils import parse_telephony_websocket
from pipecat.serializers.twilio import TwilioFrameSerializer
from pipecat.transports.websocket.fastapi import FastAPIWebsocketParams, FastAPIWebsocketTransport
from pipecat.workers.runner import WorkerRunner

GREETING = "Hello, I am a parrot. Say something, and I will repeat it. You may interrupt me. Press any key, or the hash key to hang up."
# Speech is detected a little after it has begun, so this much of the audio before that is kept.
LEAD_SECONDS = 0.5
MAX_SPEECH_SECONDS = 30
# The rate at which a pipeline hears by default. Pipecat's output needs all speech of a call at one rate.
RATE = 16000


class Parrot(FrameProcessor):
    """Stands where a real bot has its services for recognition, language and speech."""

    def __init__(self):
        super().__init__()
        self.heard = b""
        self.is_caller_speaking = False

    async def process_frame(self, frame, direction):
        await super().process_frame(frame, direction)
        if isinstance(frame, InputAudioRawFrame):
            self.remember(frame)
            return
        await self.push_frame(frame, direction)
        if isinstance(frame, VADUserStartedSpeakingFrame):
            self.is_caller_speaking = True
            await self.broadcast_interruption()
        elif isinstance(frame, VADUserStoppedSpeakingFrame):
            self.is_caller_speaking = False
            await self.push_frame(TTSAudioRawFrame(self.heard, RATE, 1))
        elif isinstance(frame, InputDTMFFrame):
            await self.answer_key(frame.button.value)

    def remember(self, frame):
        seconds = MAX_SPEECH_SECONDS if self.is_caller_speaking else LEAD_SECONDS
        self.heard = (self.heard + frame.audio)[-2 * int(seconds * RATE):]

    async def answer_key(self, key):
        logger.info(f"The caller has pressed {key}")
        await self.broadcast_interruption()
        if key == "#":
            await self.say("Goodbye, and thank you for calling")
            await self.push_frame(EndWorkerFrame())
        else:
            await self.say(f"You pressed {key}")

    async def say(self, text):
        espeak = await asyncio.create_subprocess_exec("espeak-ng", "--stdout", text, stdout=asyncio.subprocess.PIPE)
        file, _ = await espeak.communicate()
        with wave.open(io.BytesIO(file)) as speech:
            audio = await create_file_resampler().resample(speech.readframes(speech.getnframes()), speech.getframerate(), RATE)
        await self.push_frame(TTSAudioRawFrame(audio, RATE, 1))


async def serializer_for(websocket):
    _, call = await parse_telephony_websocket(websocket)
    logger.info(f"A call from {call.from_number} to {call.to_number}")
    # Closing the socket ends the call. Pipecat's own request to hang up would also end a call that was transferred.
    params = TwilioFrameSerializer.InputParams(auto_hang_up=False)
    return TwilioFrameSerializer(call.stream_id, call.call_id, params=params)


async def bot(runner_args):
    """Pipecat's runner calls this for each WebSocket."""
    serializer = await serializer_for(runner_args.websocket)
    params = FastAPIWebsocketParams(audio_in_enabled=True, audio_out_enabled=True, serializer=serializer)
    transport = FastAPIWebsocketTransport(runner_args.websocket, params)
    detector = VADProcessor(vad_analyzer=SileroVADAnalyzer(params=VADParams(stop_secs=0.6)))
    parrot = Parrot()
    worker = PipelineWorker(Pipeline([transport.input(), detector, parrot, transport.output()]))

    @worker.event_handler("on_pipeline_started")
    async def greet(*_):
        await parrot.say(GREETING)

    @transport.event_handler("on_client_disconnected")
    async def stop(*_):
        logger.info("The caller has hung up")
        await worker.cancel()

    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(worker)
    await runner.run()


if __name__ == "__main__":
    main()
