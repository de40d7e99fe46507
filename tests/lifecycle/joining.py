"""Gateways join with nothing but a token, take calls, and vanish."""
import os
import shutil
import time
from concurrent.futures import ThreadPoolExecutor

from callers import Callers
from kit.wait import until
from managed import ManagedWorld
from world import GATEWAY, VOTERS_IN_EU

# 240 ms from the voters.
FAR = 38
CROWD = [*range(41, 48), *range(21, 28), *range(31, 37)]
# An idle node of the development build takes a seventh of a core, so two cores cannot run them all.
SMALL_CROWD = CROWD[::3]
FIRST_CALL_SECONDS = 10
REMOVAL_SECONDS = 5
# Two callers meet in the room of this number, so each call is answered when the other hears it.
NUMBER = "+1900"


def first_call(world):
    """Starts a gateway without a configuration. Returns the seconds until two of its callers hear each other."""
    gateway = world[FAR]
    gateway.invite(world.voters[1], world.new_token())
    begun = time.monotonic()
    gateway.launch()
    gateway.await_ready()
    ready_seconds = time.monotonic() - begun
    with Callers(world, gateway.region) as callers, ThreadPoolExecutor() as pool:
        list(pool.map(lambda caller: callers.dial_and_listen(gateway, NUMBER, caller), ["+4930111", "+4930222"]))
        until("the callers hear each other", lambda: all(callers.first_heard.values()))
        seconds = time.monotonic() - begun
        callers.hang_up()
    print(f"a gateway 240 ms away: ready after {ready_seconds:.1f} s, audio in its first call after {seconds:.1f} s")
    return seconds


def join_at_once(world, gateways):
    token = world.new_token("--uses", len(gateways))
    begun = time.monotonic()
    for index, gateway in enumerate(gateways):
        gateway.invite(world.voters[index % len(world.voters)], token)
        gateway.launch()
        # Real gateways have machines of their own. Here they must not starve the voters.
        os.setpriority(os.PRIO_PROCESS, gateway.process.pid, 19)
    for gateway in gateways:
        gateway.await_ready()
    print(f"{len(gateways)} gateways at once: all ready after {time.monotonic() - begun:.1f} s")


def vanish(world, gateways):
    begun = time.monotonic()
    world.network.cut(*gateways)
    for gateway in gateways:
        gateway.kill()
        shutil.rmtree(gateway.storage)
    for voter in world.voters:
        until(f"{voter} has only the voters as members", lambda: len(voter.members()) == len(world.voters))
    print(f"{len(gateways)} gateways without power: removed after {time.monotonic() - begun:.1f} s, with a limit of {REMOVAL_SECONDS} s")
    world.network.heal()


def gateways_come_and_go(is_long):
    crowd = CROWD if is_long else SMALL_CROWD
    spares = dict.fromkeys([FAR, *crowd], GATEWAY)
    with ManagedWorld(VOTERS_IN_EU, spares, remove_gateways_after=f"{REMOVAL_SECONDS}s") as world:
        first = world.voters[0]
        trunk = first.insist("SIP/CreateSIPInboundTrunk", lambda: {"trunk": {"numbers": [NUMBER]}})
        first.apply([{"dispatch_rule": {"name": "pairs", "trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_callee": {}}}}])
        voter_ids = first.voters()
        used_ids = set()
        for _ in range(5 if is_long else 1):
            seconds = first_call(world)
            assert not is_long or seconds <= FIRST_CALL_SECONDS, f"the goal for the first call is {FIRST_CALL_SECONDS} s"

            join_at_once(world, [world[number] for number in crowd])
            until("all gateways are members", lambda: len(first.members()) == len(voter_ids) + len(spares))
            ids = set(first.members()) - voter_ids
            assert not ids & used_ids, f"ids are used again: {ids & used_ids}"
            used_ids |= ids

            vanish(world, [world[number] for number in spares])
            assert first.voters() == voter_ids, "the voters have changed"
            first.write()
