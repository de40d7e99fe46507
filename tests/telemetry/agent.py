"""An agent that continues the trace of its job as docs/operations/opentelemetry.md describes. Its spans are those of livekit-agents."""
from livekit import agents
from livekit.agents.telemetry import set_tracer_provider
from opentelemetry import context, propagate

from provider import PROVIDER

server = agents.AgentServer(port=0, host="127.0.0.1", num_idle_processes=1, load_fnc=lambda: 0, initialize_process_timeout=60)


@server.rtc_session(agent_name="receptionist")
async def serve(ctx: agents.JobContext):
    set_tracer_provider(PROVIDER)
    context.attach(propagate.extract(dict(ctx.job.attributes)))
    session = agents.AgentSession(vad=None, turn_handling={"turn_detection": "manual"})
    await session.start(agents.Agent(instructions=""), room=ctx.room, record=False)
    await session.aclose()


if __name__ == "__main__":
    agents.cli.run_app(server)
