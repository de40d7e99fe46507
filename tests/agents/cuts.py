"""Cuts the sockets of two Node workers during many calls. tests/agents/cut-sockets describes the arguments."""
import asyncio
import sys
import time

from kit.runner import run_main
from phone import until
from scenarios import MAX_REPLACEMENT_SECONDS
from world import World

CALL_COUNT = int(sys.argv[1]) if sys.argv[1:] else 20
# For how many seconds the proxy refuses the workers after each cut.
CUT_SECONDS = [0, 10, 1, 5, 0, 10, 3, 7, 2, 10]
# Twenty agents that listen need three cores.
PLAN = {"keys_only": True}


async def begin_call(world, is_inbound):
    call = world.new_call()
    await (call.call_in(PLAN) if is_inbound else call.call_out(PLAN))
    await call.phone.hear("greeting")
    return call


async def has_replying_agent(call):
    call.phone.press("1")
    try:
        await call.phone.hear("hello")
    except AssertionError:
        return False
    return True


async def main():
    async with World("node", worker_count=2) as world:
        # One after the other, because each job starts a process, which takes a core for some seconds.
        calls = [await begin_call(world, is_inbound=index % 2 == 0) for index in range(CALL_COUNT)]
        print(f"{len(calls)} calls with two workers; every second call is outbound", flush=True)
        for seconds in CUT_SECONDS:
            cut_at = time.monotonic()
            await world.cut_workers(seconds)
            print(f"cut for {seconds} s: both workers registered again after {time.monotonic() - cut_at:.1f} s", flush=True)
        # A wrong replacement would have begun by the end of this time.
        await asyncio.sleep(MAX_REPLACEMENT_SECONDS)

        faults = {
            "agents replaced": sum(len(call.events("started")) - 1 for call in calls),
            "callees dialled more than once": sum(call.phone.times_dialled() > 1 for call in calls),
            "calls ended": sum(not call.phone.is_connected for call in calls),
            "calls whose agent does not reply": (await asyncio.gather(*map(has_replying_agent, calls))).count(False),
        }
        for name, count in faults.items():
            print(f"{name}: {count}")

        inbound = calls[0]
        agent_count = len(inbound.events("joined"))
        killed_at = time.monotonic()
        inbound.kill_agent()
        await until("another agent joins", lambda: len(inbound.events("joined")) > agent_count)
        seconds = time.monotonic() - killed_at
        print(f"the killed agent of an inbound call was replaced after {seconds:.1f} s")
        await inbound.phone.hear("greeting", since=killed_at)
        return not any(faults.values()) and seconds <= MAX_REPLACEMENT_SECONDS


sys.exit(not run_main(main()))
