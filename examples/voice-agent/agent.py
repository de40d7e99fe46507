"""An agent that answers a phone call with speech made on this machine. It tells the time, and reads keys back."""
import asyncio
import io
import time
import wave

from livekit import agents, rtc

# The sample rate of espeak-ng.
RATE = 22050
MENU = "Hello, this is Tandem. Press 1 for the time, or the pound key to hang up."

server = agents.AgentServer(port=0, host="127.0.0.1", num_idle_processes=1, initialize_process_timeout=60,
                            load_fnc=lambda server: len(server.active_jobs) / 20)


async def say(source, text):
    espeak = await asyncio.create_subprocess_exec("espeak-ng", "--stdout", text, stdout=asyncio.subprocess.PIPE)
    recording, _ = await espeak.communicate()
    with wave.open(io.BytesIO(recording)) as speech:
        while samples := speech.readframes(RATE // 50):
            await source.capture_frame(rtc.AudioFrame(samples, RATE, 1, len(samples) // 2))
    await source.wait_for_playout()


@server.rtc_session(agent_name="receptionist")
async def answer(job: agents.JobContext):
    keys = asyncio.Queue()
    job.room.on("sip_dtmf_received", lambda key: keys.put_nowait(key.digit))
    await job.connect()
    source = rtc.AudioSource(RATE, 1)
    voice = await job.agent.publish_track(rtc.LocalAudioTrack.create_audio_track("voice", source))
    await voice.wait_for_subscription()
    await say(source, MENU)
    while (key := await keys.get()) != "#":
        await say(source, time.strftime("It is %H:%M.") if key == "1" else f"You pressed {key}.")
    await say(source, "Goodbye.")
    await job.delete_room()


if __name__ == "__main__":
    agents.cli.run_app(server)
