"""Records two WebRTC clients through LiveKit's Python SDK, and plays the files. S3_ENDPOINT has the bucket `calls`."""
import asyncio
import io
import os
import statistics
import urllib.request

import numpy
from livekit import api, rtc
from livekit.protocol import egress as protocol

from livekit_client import run
from tones import tones

ROOM, PERSON, AGENT = "studio", 500, 1500


def token(identity, **grants):
    return api.AccessToken().with_identity(identity).with_grants(api.VideoGrants(**grants))


async def join(kind):
    room, source = rtc.Room(), rtc.AudioSource(48000, 1)
    jwt = token(kind, room_join=True, room=ROOM).with_kind(kind).to_jwt()
    await room.connect(os.environ["LIVEKIT_URL"], jwt, rtc.RoomOptions(auto_subscribe=False))
    published = await room.local_participant.publish_track(rtc.LocalAudioTrack.create_audio_track("voice", source))
    return room, source, published.sid


async def speak(source, hertz):
    samples = (8000 * numpy.sin(2 * numpy.pi * hertz * numpy.arange(4 * 48000) / 48000)).astype(numpy.int16)
    await source.capture_frame(rtc.AudioFrame(samples.tobytes(), 48000, 1, len(samples)))
    await source.wait_for_playout()


def heard(info):
    """The usual tones of each channel while it is not silent."""
    headers = {"Authorization": "Bearer " + token("reader", room_record=True).to_jwt()}
    url = os.environ["LIVEKIT_URL"].replace("ws", "http", 1) + "/v1/recordings/" + info.egress_id
    with urllib.request.urlopen(urllib.request.Request(url, headers=headers)) as response:
        channels = tones(io.BytesIO(response.read()), [PERSON, AGENT])
    return [statistics.mode(tuple(tenth) for tenth in channel if tenth) for channel in channels]


async def refused(request, code, text):
    try:
        await request
    except api.TwirpError as error:
        assert error.code == code and text in error.message, error
    else:
        raise AssertionError(f"accepted: {text}")


async def check(lk):
    def composite(room=ROOM, mixing=None, **file):
        return lk.egress.start_room_composite_egress(api.RoomCompositeEgressRequest(
            room_name=room, audio_only=True, audio_mixing=mixing, file_outputs=[api.EncodedFileOutput(**file)]))

    def start(filepath, storage=None, **source):
        output = protocol.Output(file=protocol.FileOutput(filepath=filepath))
        return lk.egress.start_egress(protocol.StartEgressRequest(room_name=ROOM, outputs=[output], storage=storage, **source))

    def media(filepath, *routes, capture_all=False):
        return start(filepath, media=protocol.MediaSource(audio=protocol.AudioConfig(routes=routes, capture_all=capture_all)))

    egress = api.RoomEgress(tracks=api.AutoTrackEgress(filepath="tracks/{publisher_identity}.wav"))
    await lk.room.create_room(api.CreateRoomRequest(name=ROOM, egress=egress, max_participants=1))
    s3 = api.S3Upload(endpoint=os.environ["S3_ENDPOINT"], bucket="calls", access_key="key", secret="right", force_path_style=True)
    await refused(composite(room="nowhere"), "not_found", "room")
    await refused(composite(file_type="MP4"), "invalid_argument", "use OGG")
    await refused(composite(filepath="../a.ogg"), "invalid_argument", "filepath")
    await refused(composite(s3=api.S3Upload(bucket="calls")), "invalid_argument", "access_key")
    mix = await composite(filepath="{room_name}.wav")
    (room, person, track), (other, agent, _) = await join("standard"), await join("agent")
    assert room.is_recording and list(other.remote_participants) == ["standard"]
    await composite(mixing="DUAL_CHANNEL_AGENT", file_type="OGG", filepath="dual", s3=s3)
    single = await lk.egress.start_track_egress(api.TrackEgressRequest(
        room_name=ROOM, track_id=track, file=api.DirectFileOutput(filepath="studio.wav")))
    await lk.egress.start_participant_egress(api.ParticipantEgressRequest(
        room_name=ROOM, identity="agent", file_outputs=[api.EncodedFileOutput(filepath="agent.ogg")]))
    route = protocol.AudioRoute
    await start("template.ogg", protocol.StorageConfig(s3=s3), template=protocol.TemplateSource(audio_only=True))
    await media("one-track.wav", route(track_id=track))
    await media("one-kind.wav", route(participant_kind="AGENT"))
    await media("agent-right.wav", route(participant_identity="agent", channel="AUDIO_CHANNEL_RIGHT"), capture_all=True)
    await refused(media("a.wav", route(participant_identity="nobody")), "not_found", "participant")
    await asyncio.gather(speak(person, PERSON), speak(agent, AGENT))

    stopped = await lk.egress.stop_egress(api.StopEgressRequest(egress_id=mix.egress_id))
    assert stopped.status == api.EGRESS_COMPLETE and stopped.file_results[0].duration > 3e9, stopped
    await refused(lk.egress.stop_egress(api.StopEgressRequest(egress_id=mix.egress_id)), "failed_precondition", "ended")
    await lk.room.delete_room(api.DeleteRoomRequest(room=ROOM))
    while (await lk.egress.list_egress(api.ListEgressRequest(room_name=ROOM, active=True))).items:
        await asyncio.sleep(0.05)
    for narrowing in ({"active": True}, {"room_name": "another"}):
        assert not (await lk.egress.list_egress(api.ListEgressRequest(egress_id=single.egress_id, **narrowing))).items
    listed = await lk.egress.list_egress(api.ListEgressRequest(room_name=ROOM))
    files = {info.file_results[0].filename: heard(info) for info in listed.items}
    assert files == {
        "studio.wav": [(PERSON, AGENT)],
        f"studio-{single.egress_id}.wav": [(PERSON,)],
        "dual.ogg": [(AGENT,), (PERSON,)],
        "agent.ogg": [(AGENT,)],
        "template.ogg": [(PERSON, AGENT)],
        "one-track.wav": [(PERSON,)],
        "one-kind.wav": [(AGENT,)],
        "agent-right.wav": [(PERSON,), (PERSON, AGENT)],
        "tracks/standard.wav": [(PERSON,)],
        "tracks/agent.wav": [(AGENT,)],
    }, files


async def main():
    async with api.LiveKitAPI() as lk:
        await asyncio.wait_for(check(lk), 120)


run(main())
