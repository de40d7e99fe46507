"""Tests clients that break the rules of signalling, while two others talk in the same room.

Reads LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET and ROOM. Exits with 0 if all checks pass.
"""
import asyncio
import base64
import datetime
import os

import aiohttp
from livekit import api
from livekit.protocol import models, rtc as signal
from livekit_client import Client, run, until

URL = os.environ["LIVEKIT_URL"].replace("ws", "http")


def token(identity, secret=None, hours=1, **grants):
    grants = api.VideoGrants(room_join=True, room=os.environ["ROOM"], **grants)
    unsigned = api.AccessToken(api_secret=secret).with_identity(identity).with_grants(grants)
    return unsigned.with_ttl(datetime.timedelta(hours=hours)).to_jwt()


async def connect(http, access_token, **request):
    wrapped = signal.WrappedJoinRequest(join_request=signal.JoinRequest(client_info={"protocol": 17}, **request).SerializeToString())
    join_request = base64.urlsafe_b64encode(wrapped.SerializeToString()).decode()
    return await http.ws_connect(f"{URL}//rtc/v1", params={"access_token": access_token, "join_request": join_request})


async def send(socket, **request):
    await socket.send_bytes(signal.SignalRequest(**request).SerializeToString())


async def expect(socket, kind):
    """The next message of a kind; None if the socket closes before."""
    async for frame in socket:
        if frame.type == aiohttp.WSMsgType.BINARY and (response := signal.SignalResponse.FromString(frame.data)).HasField(kind):
            return getattr(response, kind)


async def refused_tokens(http):
    for access_token, request in [(token("a", hours=-1), {}), (token("a", "x" * 32), {}), (token("a"), {"metadata": "mine"})]:
        try:
            await connect(http, access_token, **request)
            raise AssertionError("admitted")
        except aiohttp.WSServerHandshakeError as error:
            assert error.status == 401, error


async def no_ice(http):
    assert (await expect(await connect(http, token("idle")), "leave")).reason == models.JOIN_FAILURE


async def ignored_frames(http):
    socket = await connect(http, token("noisy"))
    await socket.send_bytes(b"\xff\xff")
    await socket.send_str("text")
    for _ in range(10_000):
        await send(socket, trickle={"candidateInit": '{"candidate": "candidate:1 1 udp 1 127.0.0.1 9 typ host"}'})
    await send(socket, ping_req={"timestamp": 7})
    assert (await expect(socket, "pong_resp")).last_ping_timestamp == 7


async def large_requests(http):
    socket = await connect(http, token("large", can_update_own_metadata=True))
    await send(socket, update_metadata={"attributes": {"a": "x" * 70_000}})
    assert (await expect(socket, "request_response")).reason == signal.RequestResponse.LIMIT_EXCEEDED
    await send(socket, offer={"sdp": "a=x\r\n" * 400_000})
    assert (await expect(socket, "leave")).reason == models.JOIN_FAILURE


async def same_identity(http):
    first, _second = await connect(http, token("twin")), await connect(http, token("twin"))
    assert (await expect(first, "leave")).reason == models.DUPLICATE_IDENTITY


async def refusal(http, access_token, **request):
    """The status of a refused request to join; None if it is admitted."""
    try:
        await (await connect(http, access_token, **request)).close()
    except aiohttp.WSServerHandshakeError as error:
        return error.status


async def long_list(http):
    assert await refusal(http, token("lister"), add_track_requests=[{}] * 33) == 400


async def endless_joins(http):
    # Requests to resume a session count as joins, and disturb nobody in the room.
    statuses = await asyncio.gather(*(refusal(http, token("looper"), reconnect=True) for _ in range(60)))
    assert set(statuses) == {None, 429}, statuses
    assert await refusal(http, token("bystander"), reconnect=True) is None


async def attributes_of_phones(http):
    access_token = token("pretender", can_update_own_metadata=True)
    assert await refusal(http, access_token, participant_attributes={"sip.phoneNumber": "+15550100"}) == 401
    socket = await connect(http, access_token)
    await send(socket, update_metadata={"attributes": {"sip.callID": "SCL_1"}})
    assert (await expect(socket, "request_response")).reason == signal.RequestResponse.NOT_ALLOWED


async def renewed_grants(http):
    grants = api.VideoGrants(room_join=True, room=os.environ["ROOM"], room_create=True)
    first = api.AccessToken().with_identity("renewer").with_grants(grants).with_sip_grants(api.SIPGrants(admin=True, call=True))
    claims = api.TokenVerifier().verify(await expect(await connect(http, first.to_jwt()), "refresh_token"))
    assert claims.video.room_join and not claims.video.room_create
    assert claims.sip is None or not (claims.sip.admin or claims.sip.call)


async def data_flood(receiver):
    dora = Client("dora")
    await dora.join()
    await until("flooder heard", lambda: receiver.hears("dora"))
    messages = [b"%d" % number for number in range(5_000)]
    for message in messages:
        await dora.room.local_participant.publish_data(message, reliable=True)
    await until("flood complete", lambda: len(receiver.data) == len(messages))
    assert [data for _, data in receiver.data] == messages
    await dora.leave()


async def main():
    ben, cleo, interruptions = Client("ben"), Client("cleo"), []
    for client in [ben, cleo]:
        client.room.on("reconnecting", lambda: interruptions.append("reconnecting"))
        await client.join()
    async with aiohttp.ClientSession() as http:
        attacks = [refused_tokens, no_ice, ignored_frames, large_requests, same_identity, long_list, endless_joins,
                   attributes_of_phones, renewed_grants]
        await asyncio.gather(data_flood(ben), *(attack(http) for attack in attacks))
        metrics = await (await http.get(f"{URL}/metrics")).text()
    for limit in ["token", "connect-timeout", "frame", "candidates", "description", "join-rate"]:
        assert f'tandem_webrtc_limited_total{{limit="{limit}"}}' in metrics, limit
    assert 'tandem_webrtc_ended_total{cause="replaced"} 1' in metrics
    for client in [ben, cleo]:
        client.audio.clear()
    await until("done", lambda: ben.hears("cleo") and cleo.hears("ben"))
    assert interruptions == []
    for client in [ben, cleo]:
        await client.leave()


run(main())
