#!/usr/bin/env bash
# pipecat-ai 1.15.0: an output transport resamples each audio frame from the rate that the frame names, but only from the
# first rate that it has met. A later frame with another rate, such as a sound file after speech, is not played.
# Expected: both seconds are played. Seen: 1 s, and the error "cannot be reused with different sample rates".
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "${PYTHON:-}" ]; then
    python3 -m venv "$work/venv"
    PYTHON=$work/venv/bin/python
    "$PYTHON" -m pip install -q --disable-pip-version-check pipecat-ai==1.15.0
fi
cat >"$work/play.py" <<'PYTHON'
import asyncio

from pipecat.frames.frames import EndFrame, OutputAudioRawFrame
from pipecat.pipeline.pipeline import Pipeline
from pipecat.pipeline.worker import PipelineWorker
from pipecat.transports.base_output import BaseOutputTransport
from pipecat.transports.base_transport import TransportParams
from pipecat.workers.runner import WorkerRunner


class Counter(BaseOutputTransport):
    seconds = 0

    async def start(self, frame):
        await super().start(frame)
        await self.set_transport_ready(frame)

    async def write_audio_frame(self, frame):
        self.seconds += len(frame.audio) / 2 / frame.sample_rate
        return True


async def played(*rates):
    output = Counter(TransportParams(audio_out_enabled=True, audio_out_end_silence_secs=0))
    worker = PipelineWorker(Pipeline([output]))
    await worker.queue_frames([*(OutputAudioRawFrame(b"\0\1" * rate, rate, 1) for rate in rates), EndFrame()])
    runner = WorkerRunner(handle_sigint=False)
    await runner.add_workers(worker)
    await runner.run()
    return round(output.seconds)


print(f"one rate: {asyncio.run(played(16000, 16000))} s, two rates: {asyncio.run(played(22050, 16000))} s")
PYTHON
seen=$(timeout 120 "$PYTHON" "$work/play.py" 2>"$work/log")
echo "$seen"
[ "$seen" = "one rate: 2 s, two rates: 1 s" ]
grep -q "cannot be reused with different sample rates" "$work/log"
