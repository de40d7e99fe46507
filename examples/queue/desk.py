"""Moves the caller who has waited longest to the room "desk", whenever a person there is free. Tandem plays the music."""
import asyncio
import contextlib

from livekit import api

DESK = "desk"
POLL_SECONDS = 0.5


async def participants(rooms, name):
    return (await rooms.list_participants(api.ListParticipantsRequest(room=name))).participants


def is_caller(participant):
    return "queue" in participant.attributes


async def serve_next(rooms):
    at_desk = await participants(rooms, DESK)
    if not at_desk or any(map(is_caller, at_desk)):
        return
    # Each caller waits in a room of their own, so the oldest room is the head of the queue.
    queue = (await rooms.list_rooms(api.ListRoomsRequest())).rooms
    for room in sorted(queue, key=lambda room: room.creation_time_ms):
        for caller in filter(is_caller, await participants(rooms, room.name)):
            await rooms.move_participant(api.MoveParticipantRequest(room=room.name, identity=caller.identity, destination_room=DESK))
            print(f"{at_desk[0].name} takes over {caller.name}.")
            return


async def main():
    async with api.LiveKitAPI() as livekit:
        print(f"The queue is open. Callers dial 100. To take their calls, join the room {DESK} or dial 200.")
        while True:
            try:
                await serve_next(livekit.room)
            except api.TwirpError as error:
                # The caller may have hung up just now.
                print(f"A caller was not moved: {error.message}")
            await asyncio.sleep(POLL_SECONDS)


if __name__ == "__main__":
    with contextlib.suppress(KeyboardInterrupt):
        asyncio.run(main())
