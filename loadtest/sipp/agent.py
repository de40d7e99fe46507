"""The stand-in agent: a worker that takes every job of the agent NAME, and talks without a pause: agent.py NAME.

Reads LIVEKIT_URL, LIVEKIT_API_KEY and LIVEKIT_API_SECRET. It has one process for all calls, where livekit-agents has one for each.
"""
import asyncio
import os
import sys
from pathlib import Path

import aiohttp
from livekit import api, rtc
from livekit.protocol import agent

sys.path.append(str(Path(__file__).resolve().parents[1] / "webrtc"))
from sdk_agents import speech, talk

PING_SECONDS = 10


class Worker:
    def __init__(self, socket: aiohttp.ClientWebSocketResponse) -> None:
        self._socket = socket
        self._audio = speech()
        # Set when the job with this id shall end.
        self._ends: dict[str, asyncio.Event] = {}
        # The event loop has only weak references to tasks.
        self._tasks: set[asyncio.Task[None]] = set()

    async def serve(self, name: str) -> None:
        await self._send(register=agent.RegisterWorkerRequest(type=agent.JT_ROOM, agent_name=name))
        async for frame in self._socket:
            message = agent.ServerMessage.FromString(frame.data)
            match message.WhichOneof("message"):
                case "register":
                    print("registered", flush=True)
                case "availability":
                    job_id = message.availability.job.id
                    await self._send(availability=agent.AvailabilityResponse(job_id=job_id, available=True, participant_identity=f"agent-{job_id}"))
                case "assignment":
                    self._ends[message.assignment.job.id] = asyncio.Event()
                    task = asyncio.create_task(self._work(message.assignment))
                    self._tasks.add(task)
                    task.add_done_callback(self._tasks.discard)
                case "termination" if end := self._ends.get(message.termination.job_id):
                    end.set()

    async def _work(self, assignment: agent.JobAssignment) -> None:
        job_id = assignment.job.id
        end = self._ends[job_id]
        room = rtc.Room()
        for event in ("participant_disconnected", "disconnected"):
            room.on(event, lambda *_: end.set())
        status = agent.JS_FAILED
        try:
            await room.connect(assignment.url or os.environ["LIVEKIT_URL"], assignment.token)
            await self._send(update_job=agent.UpdateJobStatus(job_id=job_id, status=agent.JS_RUNNING))
            speaking = await talk(room, self._audio)
            if room.remote_participants:
                await end.wait()
            speaking.cancel()
            await room.disconnect()
            status = agent.JS_SUCCESS
        finally:
            del self._ends[job_id]
            await self._send(update_job=agent.UpdateJobStatus(job_id=job_id, status=status))

    async def _send(self, **message: object) -> None:
        await self._socket.send_bytes(agent.WorkerMessage(**message).SerializeToString())


async def main(name: str) -> None:
    token = api.AccessToken().with_grants(api.VideoGrants(agent=True)).to_jwt()
    url = f"{os.environ['LIVEKIT_URL'].rstrip('/')}/agent"
    headers = {"Authorization": f"Bearer {token}"}
    async with aiohttp.ClientSession() as session, session.ws_connect(url, headers=headers, heartbeat=PING_SECONDS) as socket:
        await Worker(socket).serve(name)
    sys.exit("the node has closed the worker's connection")


asyncio.run(main(sys.argv[1]))
