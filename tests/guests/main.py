"""Checks that each attack meets its limit, and that guests keep no resource of the node. `run` describes the arguments."""
import asyncio
import contextlib
from functools import partial

from aioice import stun

import turn
from attacks import ATTACKS, MAX_TRACKS
from client import Client
from kit.node import use_build
from kit.runner import Runner, run_main
from ordinary import conversation, missing_webhooks
from target import running_node, until
from transport import MAX_DATAGRAM_BYTES, STUN_BYTES, udp_socket

# With more guests, a development build is too slow to read any one of them at the rate of its limit.
GUEST_COUNT = 2
# Two guests that read each other's data reach the limit only on an idle machine. With more, each packet has several copies.
GUEST_COUNTS = {"data_packets": 5}
MIN_ATTACK_SECONDS = 0.2
# Media that went to the wrong address would show within this many packets.
WATCHED_PACKETS = 10


async def attack_meets_limit(attack, node, room):
    async with conversation(node, f"beside-{room}") as talk:
        before = await node.limits()

        async def has_met_limits():
            counted = await node.limits() - before
            return all(limit in counted for limit in attack.limits)

        async with attack.running(node.addresses, room, GUEST_COUNTS.get(attack.name, GUEST_COUNT)):
            await asyncio.sleep(MIN_ATTACK_SECONDS)
            await until(f"the node counts {' and '.join(attack.limits)}", has_met_limits)
        await node.room_service("DeleteRoom", room)
        await talk.hear_each_other()
    await until("all webhooks of the ordinary room arrive", lambda: not missing_webhooks(node, f"beside-{room}"))
    assert "panic" not in await node.limits() - before, "a connection has panicked"


async def tracks_are_limited(node, room):
    async with Client(node.addresses, room, "guest") as guest:
        await guest.connect(["audio"] * (MAX_TRACKS + 1))
        participant = await node.room_service("GetParticipant", room, identity=guest.identity)
        assert len(participant["tracks"]) == MAX_TRACKS, f"the guest has {len(participant['tracks'])} tracks"


@contextlib.asynccontextmanager
async def turn_user(node, room):
    """Yields a guest with all its allocations. At the end, these and its credentials must be void."""
    async def has_no_allocations():
        return await node.allocations() == 0

    async with Client(node.addresses, room, "guest") as guest, contextlib.AsyncExitStack() as sockets:
        await guest.connect()
        joined = await guest.response("join")

        async def allocate():
            return await turn.allocate(sockets.enter_context(udp_socket(node.addresses.turn)), joined.ice_servers[0])

        for _ in range(turn.MAX_ALLOCATIONS):
            assert await allocate() == turn.GRANTED, "an allocation within the quota is refused"
        assert await allocate() == turn.QUOTA_REACHED, "an allocation beyond the quota is not refused with 486"
        # The metric is updated at intervals. Without this wait, its first value would pass for the end of the allocations.
        await until("the metric counts the allocations", node.allocations)
        yield guest
        await until("the allocations end", has_no_allocations)
        assert await allocate() == turn.UNAUTHORIZED, "the credentials are still valid"


async def turn_ends_with_removal(node, room):
    async with turn_user(node, room) as guest:
        await node.room_service("RemoveParticipant", room, identity=guest.identity)


async def turn_ends_with_replacement(node, room):
    async with Client(node.addresses, room, "guest") as successor, turn_user(node, room):
        await successor.join()


async def turn_ends_with_room(node, room):
    async with turn_user(node, room):
        await node.room_service("DeleteRoom", room)


def waiting_datagrams(udp):
    datagrams = []
    with contextlib.suppress(BlockingIOError):
        while True:
            datagrams.append(udp.recv(MAX_DATAGRAM_BYTES))
    return datagrams


@contextlib.asynccontextmanager
async def listener_with_second_address(node, room):
    """Yields a client that receives audio and sends none, and another socket whose address it has nominated."""
    async with conversation(node, room), Client(node.addresses, room, "guest") as guest:
        await guest.connect(received_kinds=["audio"])
        await guest.subscribe()
        with udp_socket(node.addresses.webrtc) as second:
            second.send(guest.transport.check(nominates=True))
            yield guest, second


async def silent_address_gets_no_media(node, room):
    async with listener_with_second_address(node, room) as (guest, second):
        at_first = []
        guest.transport.on_rtp = lambda packet, _arrived_ns: at_first.append(packet)
        at_second = []

        def has_watched():
            second.send(guest.transport.check(nominates=True))
            at_second.extend(waiting_datagrams(second))
            assert all(datagram[0] in STUN_BYTES for datagram in at_second), "the silent address gets media"
            return at_second and len(at_first) >= WATCHED_PACKETS

        await until("the media continues at the first address", has_watched)


async def answering_address_gets_media(node, room):
    async with listener_with_second_address(node, room) as (guest, second):
        def has_media():
            second.send(guest.transport.check(nominates=True))
            for datagram in waiting_datagrams(second):
                if datagram[0] not in STUN_BYTES:
                    return True
                if stun.parse_message(datagram).message_class == stun.Class.REQUEST:
                    second.send(guest.transport.answer(datagram))
            return False

        await until("the media moves to the second address", has_media)


PROMISES = [tracks_are_limited, turn_ends_with_removal, turn_ends_with_replacement, turn_ends_with_room, silent_address_gets_no_media,
            answering_address_gets_media]
ATTACK_TESTS = {f"attack::{attack.name}": partial(attack_meets_limit, attack) for attack in ATTACKS}
TESTS = {test.__name__: test for test in PROMISES} | ATTACK_TESTS


async def with_own_node(test):
    # Each test has a node of its own, because the metrics do not tell whose guests they count.
    async with running_node() as node:
        await test(node, "lobby")


async def main(runner):
    def run(name):
        return runner.run_async(name, with_own_node, TESTS[name])

    # An attack needs the processor for itself. The other tests mostly wait, so they run together.
    await asyncio.gather(*(run(name) for name in runner.selected if name not in ATTACK_TESTS))
    for name in runner.selected:
        if name in ATTACK_TESTS:
            await run(name)


use_build("debug")
with Runner("tests/guests/run", TESTS) as runner:
    run_main(main(runner))
