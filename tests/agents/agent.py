"""A worker of the unmodified livekit-agents, whose agent greets on start. agent.mjs is the same for Node.

The metadata of a job is a JSON object with these optional keys:
- `dial`: the trunk through which the agent calls out, and `extension`: the keys that are dialled after the answer
- `supervisor`: the trunk for a warm transfer
- `hang_up`: `delete_room`, `remove_participant` or `end_call`
- `echo`: if true, the agent only plays back what it hears
- `give_back`: a URI. Once the caller has the attribute `result`, the agent transfers it there, with its attribute `case` and that result

The agent appends its events to the file that EVENTS names, one JSON object a line.
"""
import asyncio
import json
import os
import time
import urllib.parse

from livekit import agents, api
from livekit.agents.beta.tools.send_dtmf import send_dtmf_events
from livekit.agents.beta.workflows import WarmTransferTask
from livekit.agents.beta.workflows.utils import DtmfEvent

import models

SUPERVISOR_RINGING_SECONDS = 3
MUSIC_FILE = "music.wav"

# The default load is that of the whole machine, which other tests keep busy.
server = agents.AgentServer(port=0, host="127.0.0.1", num_idle_processes=1, load_fnc=lambda: 0, initialize_process_timeout=60)


def report(job, event, value=None):
    with open(os.environ["EVENTS"], "a") as events:
        events.write(json.dumps({"room": job.job.room.name, "event": event, "value": value}) + "\n")


class Receptionist(agents.Agent):
    def __init__(self, job, plan):
        super().__init__(instructions="")
        self.job = job
        self.plan = plan

    async def on_enter(self):
        self.session.say("greeting")

    @agents.function_tool
    async def hang_up(self):
        """Says goodbye, and ends the call as soon as the framework has played the word."""
        phone = self.session.room_io.linked_participant.identity
        # The handle of the speech ends later than its audio, which would hide a BYE that comes too early.
        played = asyncio.Event()
        self.session.output.audio.once("playback_finished", lambda _: played.set())
        self.session.say("goodbye")
        await played.wait()
        match self.plan["hang_up"]:
            case "delete_room":
                await self.job.delete_room()
            case "remove_participant":
                await self.job.api.room.remove_participant(api.RoomParticipantIdentity(room=self.job.room.name, identity=phone))
            case "end_call":
                payload = json.dumps({"headers": {"X-Outcome": "solved"}})
                await self.job.agent.perform_rpc(destination_identity=phone, method="lk.sip.EndCall", payload=payload)

    @agents.function_tool
    async def press_keys(self, context: agents.RunContext):
        """Sends keys with the framework's own tool."""
        await send_dtmf_events(context, [DtmfEvent(key) for key in "90*#"])

    @agents.function_tool
    async def transfer(self):
        """Calls the supervisor. Leaves if the supervisor takes the call, and apologises otherwise."""
        try:
            await WarmTransferTask("+15550400", sip_trunk_id=self.plan["supervisor"], ringing_timeout=SUPERVISOR_RINGING_SECONDS,
                                   hold_audio=MUSIC_FILE)
        except agents.ToolError:
            report(self.job, "transfer", "failed")
            self.session.say("sorry")
        else:
            report(self.job, "transfer", "done")
            self.job.shutdown()


class Echo(agents.Agent):
    """Speaks the caller's audio, so that a gap in either direction reaches the caller's ear."""

    def __init__(self):
        super().__init__(instructions="")
        self.heard = agents.utils.aio.Chan()

    async def on_enter(self):
        self.session.say("echo", audio=self.heard)

    async def stt_node(self, audio, _settings):
        async for frame in audio:
            self.heard.send_nowait(frame)


async def give_back(job, uri):
    # The room may move meanwhile, and then has new objects for its participants.
    while not (caller := next((one for one in job.room.remote_participants.values() if "result" in one.attributes), None)):
        await asyncio.sleep(0.1)
    query = {"User-to-User": caller.attributes["case"], "X-Result": caller.attributes["result"]}
    await job.transfer_sip_participant(caller, f"{uri}?{urllib.parse.urlencode(query)}")


@server.rtc_session(agent_name="receptionist")
async def serve(job: agents.JobContext):
    report(job, "started", os.getpid())
    plan = json.loads(job.job.metadata)
    job.room.on("sip_dtmf_received", lambda key: report(job, "key", key.digit))
    job.room.on("reconnected", lambda: report(job, "rejoined", time.time()))
    await job.connect()
    report(job, "joined")
    if plan.get("echo"):
        # The session feeds `stt_node` only if it has a model for it. Without a VAD, the caller never interrupts.
        session = agents.AgentSession(vad=None, stt=models.ToneSTT(), turn_handling={"turn_detection": "manual"}, aec_warmup_duration=None)
        # Timing a transcript against endless audio would only cost CPU.
        await session.start(Echo(), room=job.room, room_options=agents.room_io.RoomOptions(text_output=False), record=False)
        if "give_back" in plan:
            await give_back(job, plan["give_back"])
        return
    session = agents.AgentSession(
        vad=models.EnergyVAD(), stt=models.ToneSTT(), llm=models.ParrotLLM(), tts=models.ToneTTS(),
        # The defaults use models of their own.
        turn_handling={"turn_detection": "vad", "interruption": {"mode": "vad"}},
        # By default, the agent ignores the caller for the first 3 s of its speech.
        aec_warmup_duration=None)
    await session.start(Receptionist(job, plan), room=job.room, record=False)
    if "dial" in plan:
        await job.api.sip.create_sip_participant(api.CreateSIPParticipantRequest(
            sip_trunk_id=plan["dial"], sip_call_to="+15550300", room_name=job.room.name, participant_identity="callee",
            dtmf=plan.get("extension"), wait_until_answered=True))


if __name__ == "__main__":
    models.write_music(MUSIC_FILE)
    agents.cli.run_app(server)
