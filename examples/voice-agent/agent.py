"""An agent that talks with a caller. Its models run on this machine."""
import asyncio

from livekit import agents, api

from language import SmolLM
from speech import Moonshine, Piper

INSTRUCTIONS = "You are Tandem, a helpful assistant on the phone. Answer in one short sentence."
GREETING = "Hello, this is Tandem. Ask me a question."
MAX_CALLS = 4

server = agents.AgentServer(
    host="127.0.0.1",
    port=0,
    # Threads share one copy of the models, whereas each process would load its own.
    job_executor_type=agents.JobExecutorType.THREAD,
    num_idle_processes=1,
    initialize_process_timeout=60,
    # The default load is the machine's CPU, so the worker would refuse calls while a compiler runs.
    load_fnc=lambda server: len(server.active_jobs) / MAX_CALLS,
    load_threshold=0.99,
)
server.on("worker_registered", lambda *_: print("The agent is ready. Call 100."))


def print_turn(event):
    if event.item.type == "message":
        print(f"{event.item.role}: {event.item.text_content}")


@server.rtc_session(agent_name="receptionist")
async def answer(job: agents.JobContext):
    pound_key = asyncio.Event()
    job.room.on("sip_dtmf_received", lambda key: key.digit == "#" and pound_key.set())
    session = agents.AgentSession(
        vad=agents.inference.VAD(min_silence_duration=0.5),
        stt=Moonshine(),
        llm=SmolLM(),
        tts=Piper(),
        # The defaults for turns and interruptions may use LiveKit Cloud.
        turn_handling={"turn_detection": "vad", "interruption": {"mode": "vad"}},
    )
    session.on("conversation_item_added", print_turn)
    # The session closes when the caller leaves.
    session.on("close", lambda _: job.shutdown())
    # A phone shows no transcript, and timing one against the speech costs CPU.
    options = agents.room_io.RoomOptions(text_output=False)
    await session.start(agents.Agent(instructions=INSTRUCTIONS), room=job.room, room_options=options, record=False)
    # A model this small would repeat the greeting if it found it among the messages.
    session.say(GREETING, add_to_chat_ctx=False)

    async def hang_up_on_request():
        await pound_key.wait()
        await session.interrupt()
        await session.say("Goodbye.", allow_interruptions=False)
        caller = await job.wait_for_participant()
        await job.api.room.remove_participant(api.RoomParticipantIdentity(room=job.room.name, identity=caller.identity))

    hanging_up = asyncio.create_task(hang_up_on_request())
    job.add_shutdown_callback(lambda: agents.utils.aio.cancel_and_wait(hanging_up))


if __name__ == "__main__":
    # The first caller must not wait for the models.
    for model in (Moonshine, SmolLM, Piper):
        model.load()
    agents.cli.run_app(server)
