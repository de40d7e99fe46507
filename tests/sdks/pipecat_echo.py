"""A pipeline of the unmodified Pipecat that plays back what it hears.

Reads LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Runs until it is killed.
"""
import asyncio
import os

from livekit import api
from pipecat.frames.frames import InputAudioRawFrame, OutputAudioRawFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.processors.frame_processor import FrameProcessor
from pipecat.transports.livekit.transport import LiveKitParams, LiveKitTransport
from pipecat.workers.runner import WorkerRunner


class Echo(FrameProcessor):
    async def process_frame(self, frame, direction):
        await super().process_frame(frame, direction)
        if isinstance(frame, InputAudioRawFrame):
            frame = OutputAudioRawFrame(frame.audio, frame.sample_rate, frame.num_channels)
        await self.push_frame(frame, direction)


async def main():
    room = os.environ["ROOM"]
    token = api.AccessToken().with_identity("pipecat").with_grants(api.VideoGrants(room_join=True, room=room)).to_jwt()
    transport = LiveKitTransport(os.environ["LIVEKIT_URL"], token, room, LiveKitParams(audio_in_enabled=True, audio_out_enabled=True))
    runner = WorkerRunner()
    await runner.add_workers(PipelineWorker(Pipeline([transport.input(), Echo(), transport.output()])))
    await runner.run()


asyncio.run(main())
