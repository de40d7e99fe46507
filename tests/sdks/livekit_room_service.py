"""Tests LiveKit's RoomService with its unmodified Python SDKs: livekit-api manages clients of livekit.

Reads LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Prints "done" and exits with 0 if all checks pass.
"""
import os
import sys
from pathlib import Path

from livekit import api, rtc
from livekit.protocol.room import PerformRpcRequest, PerformRpcResponse, SendDataResponse

sys.path.append(str(Path(__file__).resolve().parents[1]))
from kit.sip import FixedStatusPhone
from kit.wait import async_until
from livekit_client import run

ROOM = os.environ["ROOM"]


async def until(condition):
    await async_until("the clients see the change", condition)


async def expect_error(status, text, request):
    try:
        await request
    except api.TwirpError as error:
        assert error.status == status and text in error.message, error
        return
    raise AssertionError(f"no error {status}: {text}")


async def join(identity):
    grants = api.VideoGrants(room_join=True, room=ROOM)
    token = api.AccessToken().with_identity(identity).with_grants(grants).to_jwt()
    room = rtc.Room()
    await room.connect(os.environ["LIVEKIT_URL"], token)
    return room


async def publish(room):
    source = rtc.AudioSource(48000, 1)
    track = rtc.LocalAudioTrack.create_audio_track("voice", source)
    options = rtc.TrackPublishOptions(source=rtc.TrackSource.SOURCE_MICROPHONE)
    return await room.local_participant.publish_track(track, options)


async def main():
    lk = api.LiveKitAPI()
    service = lk.room

    async def raw(method, request, response):
        grant = await service._auth_header(api.VideoGrants(room_admin=True, room=ROOM))
        return await service._client.request("RoomService", method, request, grant, response)

    anna, ben = await join("anna"), await join("ben")
    track = await publish(anna)
    seen = ben.remote_participants["anna"]
    await until(lambda: track.sid in seen.track_publications)

    listed = await service.list_participants(api.ListParticipantsRequest(room=ROOM))
    assert [one.identity for one in listed.participants] == ["anna", "ben"], listed
    assert listed.participants[0].tracks[0].sid == track.sid, listed

    muting = dict(room=ROOM, identity="anna", track_sid=track.sid)
    muted = await service.mute_published_track(api.MuteRoomTrackRequest(muted=True, **muting))
    assert muted.track.muted, muted
    await until(lambda: seen.track_publications[track.sid].muted and track.muted)
    await expect_error(412, "remote unmute not enabled", service.mute_published_track(
        api.MuteRoomTrackRequest(muted=False, **muting)))

    changed = await service.update_participant(api.UpdateParticipantRequest(
        room=ROOM, identity="anna", name="Anna", metadata="m", attributes={"a": "1"}))
    assert (changed.name, changed.metadata, dict(changed.attributes)) == ("Anna", "m", {"a": "1"}), changed
    await until(lambda: (seen.name, seen.metadata, seen.attributes) == ("Anna", "m", {"a": "1"}))
    await expect_error(404, "participant does not exist", service.update_participant(
        api.UpdateParticipantRequest(room=ROOM, identity="nobody", name="x")))

    subscription = dict(room=ROOM, identity="ben", track_sids=[track.sid])
    for subscribe in [False, True]:
        await service.update_subscriptions(api.UpdateSubscriptionsRequest(subscribe=subscribe, **subscription))

    data = []
    ben.on("data_received", lambda packet: data.append((packet.participant, packet.topic, packet.data)))
    message = api.SendDataRequest(room=ROOM, data=b"news", topic="t", destination_identities=["ben"], nonce=bytes(16))
    # The SDK's own function sends another nonce each time.
    for _ in range(2):
        await raw("SendData", message, SendDataResponse)
    await service.send_data(api.SendDataRequest(room=ROOM, data=b"end"))
    await until(lambda: data == [(None, "t", b"news"), (None, "", b"end")])
    await expect_error(400, "nonce should be 16-bytes", raw(
        "SendData", api.SendDataRequest(room=ROOM, nonce=b"1"), SendDataResponse))

    room = await service.update_room_metadata(api.UpdateRoomMetadataRequest(room=ROOM, metadata="about us"))
    assert room.metadata == "about us", room
    await until(lambda: ben.metadata == "about us")
    await expect_error(404, "room does not exist", service.update_room_metadata(
        api.UpdateRoomMetadataRequest(room="other", metadata="x")))

    @ben.local_participant.register_rpc_method("greet")
    async def greet(call):
        if call.payload == "fail":
            raise rtc.RpcError(77, "refused", "why")
        return f"hello {call.payload}"

    async def rpc(method, payload):
        # The SDK has the messages of this method, but no function for it.
        request = PerformRpcRequest(room=ROOM, destination_identity="ben", method=method, payload=payload)
        return (await raw("PerformRpc", request, PerformRpcResponse)).payload

    assert await rpc("greet", "anna") == "hello anna"
    await expect_error(500, "RpcError 77: refused: why", rpc("greet", "fail"))
    await expect_error(400, "RpcError 1400", rpc("unknown", ""))

    silent = api.ParticipantPermission(can_subscribe=True, can_publish=False, can_publish_data=False)
    await service.update_participant(api.UpdateParticipantRequest(room=ROOM, identity="anna", permission=silent))
    await until(lambda: track.sid not in seen.track_publications)

    left = []
    ben.on("participant_disconnected", lambda one: left.append(one.disconnect_reason))
    callee = FixedStatusPhone("486 Busy Here")
    await lk.sip.create_sip_participant(api.CreateSIPParticipantRequest(
        trunk={"hostname": callee.address}, sip_number="1", sip_call_to="2", room_name=ROOM))
    await until(lambda: left == [rtc.DisconnectReason.USER_REJECTED])

    reasons = []
    for client in [anna, ben]:
        client.on("disconnected", reasons.append)
    await service.remove_participant(api.RoomParticipantIdentity(room=ROOM, identity="anna"))
    await until(lambda: reasons == [rtc.DisconnectReason.PARTICIPANT_REMOVED])
    await service.delete_room(api.DeleteRoomRequest(room=ROOM))
    await until(lambda: reasons[1:] == [rtc.DisconnectReason.ROOM_DELETED])
    await lk.aclose()
    print("done", flush=True)


run(main())
