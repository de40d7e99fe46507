"""A worker of the unmodified livekit-agents, whose agents return the voice of their caller. AGENT_NAME may be empty."""
import asyncio
import os

from livekit import agents, rtc

RATE = 16000

# The default load is that of the whole machine, which other tests keep busy.
server = agents.AgentServer(port=0, host="127.0.0.1", num_idle_processes=1, load_fnc=lambda: 0, initialize_process_timeout=60)


@server.rtc_session(agent_name=os.environ["AGENT_NAME"])
async def echo(job: agents.JobContext):
    await job.connect()
    source = rtc.AudioSource(RATE, 1)
    await job.agent.publish_track(rtc.LocalAudioTrack.create_audio_track("echo", source))
    caller = await job.wait_for_participant()
    # The caller gets a new track whenever either side has joined again.
    tracks = asyncio.Queue()
    job.room.on("track_subscribed", lambda track, _, publisher: publisher.identity == caller.identity and tracks.put_nowait(track))
    for publication in caller.track_publications.values():
        if publication.track:
            tracks.put_nowait(publication.track)

    async def repeat(track):
        async for event in rtc.AudioStream(track, sample_rate=RATE):
            await source.capture_frame(event.frame)

    repeating = asyncio.create_task(repeat(await tracks.get()))
    while track := await tracks.get():
        repeating.cancel()
        repeating = asyncio.create_task(repeat(track))


if __name__ == "__main__":
    agents.cli.run_app(server)
