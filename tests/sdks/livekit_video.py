"""Tests video with LiveKit's unmodified Python SDK (livekit): two clients see a camera and a shared screen of a third.

The clients join the URLs in NODES in turn. Reads LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Exits with 0 if all checks pass.
"""
import asyncio
import itertools
import os

from livekit import api, rtc
from livekit_client import run, until

# Brightness, blue and red (YCbCr) of both videos, and their sizes.
CAMERA, SCREEN = (180, 60, 200), (90, 200, 70)
SIZES = {CAMERA: (1280, 720), SCREEN: (640, 400)}
URLS = itertools.cycle(os.environ["NODES"].split())


async def join(identity):
    grants = api.VideoGrants(room_join=True, room=os.environ["ROOM"])
    room, seen, tasks = rtc.Room(), {}, []

    async def watch(track, name):
        async for event in rtc.VideoStream(track, format=rtc.VideoBufferType.I420):
            frame = event.frame
            # The middle of each plane.
            planes = [bytes(frame.get_plane(plane)) for plane in range(3)]
            color = tuple(plane[len(plane) // 2] for plane in planes)
            seen[name] = (color, frame.width)

    room.on("track_subscribed", lambda track, publication, _: tasks.append(
        asyncio.create_task(watch(track, publication.name))))
    await room.connect(next(URLS), api.AccessToken().with_identity(identity).with_grants(grants).to_jwt())
    return room, seen


async def show(room, name, color, simulcast):
    width, height = SIZES[color]
    source = rtc.VideoSource(width, height)
    track = rtc.LocalVideoTrack.create_video_track(name, source)
    # Otherwise the pictures shrink on a busy machine.
    options = rtc.TrackPublishOptions(simulcast=simulcast, degradation_preference=rtc.DegradationPreference.MAINTAIN_RESOLUTION)
    await room.local_participant.publish_track(track, options)
    quarter = width * height // 4
    picture = bytes([color[0]]) * (4 * quarter) + bytes([color[1]]) * quarter + bytes([color[2]]) * quarter
    while True:
        source.capture_frame(rtc.VideoFrame(width, height, rtc.VideoBufferType.I420, picture))
        await asyncio.sleep(1 / 15)


def sees_all(seen):
    def sees(name, color):
        got, width = seen.get(name, ((0, 0, 0), 0))
        return all(abs(a - b) < 12 for a, b in zip(got, color)) and width == SIZES[color][0]
    return sees("camera", CAMERA) and sees("screen", SCREEN)


async def main():
    anna, _ = await join("anna")
    ben, ben_sees = await join("ben")
    # The camera sends layers of several sizes, of which the largest is forwarded.
    shown = [asyncio.create_task(show(anna, "camera", CAMERA, True)),
             asyncio.create_task(show(anna, "screen", SCREEN, False))]
    await until("seen", lambda: sees_all(ben_sees))
    cleo, cleo_sees = await join("cleo")
    await until("seen by a late guest", lambda: sees_all(cleo_sees))
    sizes = {one.name: (one.width, one.height) for one in cleo.remote_participants["anna"].track_publications.values()}
    assert sizes == {"camera": SIZES[CAMERA], "screen": SIZES[SCREEN]}, sizes
    for task in shown:
        task.cancel()
    for room in (anna, ben, cleo):
        await room.disconnect()


run(main())
