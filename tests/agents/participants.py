"""Tests of what a participant can do with a phone. They use LiveKit's Python SDK without a framework, so that they decide when
it publishes and speaks."""
import asyncio
import contextlib
import json
import time

import numpy as np
from livekit import api, rtc

from kit.rtp import RATE
from kit.wait import async_until
from phone import AMPLITUDE, BLOCK_SAMPLES, FILTERS, MIN_HEARD_AMPLITUDE, WORDS, until

TESTS = []


def test(function):
    TESTS.append(function)
    return function


class Client:
    """A participant that collects the words which it hears."""

    def __init__(self):
        self.room = rtc.Room()
        self.source = rtc.AudioSource(RATE, 1)
        self.words = []
        self.departed = []
        self.listeners = []
        self.room.on("track_subscribed", lambda track, *_: self.listeners.append(asyncio.create_task(self.listen(track))))
        self.room.on("participant_disconnected", self.departed.append)

    @classmethod
    async def join(cls, call, identity="agent", options=None, kind="standard"):
        client = cls()
        token = api.AccessToken("devkey", "secret").with_identity(identity).with_kind(kind)
        token = token.with_grants(api.VideoGrants(room_join=True, room=call.room))
        await client.room.connect(call.world.node.url.replace("http", "ws"), token.to_jwt(), options or rtc.RoomOptions())
        call.world.clients.append(client)
        return client

    async def leave(self):
        for listener in self.listeners:
            listener.cancel()
        await asyncio.gather(*self.listeners, return_exceptions=True)
        await self.room.disconnect()

    async def listen(self, track):
        async with contextlib.aclosing(rtc.AudioStream(track, sample_rate=RATE)) as stream:
            async for event in stream:
                amplitudes = np.abs(FILTERS @ np.frombuffer(event.frame.data, np.int16)[:BLOCK_SAMPLES])
                self.words.extend(word for word, amplitude in zip(WORDS, amplitudes) if amplitude > MIN_HEARD_AMPLITUDE)

    async def publish(self, **options):
        self.track = rtc.LocalAudioTrack.create_audio_track("voice", self.source)
        self.publication = await self.room.local_participant.publish_track(self.track, rtc.TrackPublishOptions(**options))

    async def say(self, word):
        """Speaks for one second, and returns when the last sample has left the source."""
        samples = AMPLITUDE * np.sin(2 * np.pi * WORDS[word]["hertz"] * np.arange(RATE) / RATE)
        await self.source.capture_frame(rtc.AudioFrame(samples.astype(np.int16).tobytes(), RATE, 1, RATE))
        await self.source.wait_for_playout()

    async def await_playback_rate(self, hertz):
        """Waits until the SDK encodes its track for this `maxplaybackrate`, or without one."""
        async def is_followed():
            codecs = [one.codec.codec for one in await self.track.get_stats() if one.HasField("codec")]
            return [dict(pair.split("=") for pair in codec.sdp_fmtp_line.split(";")).get("maxplaybackrate") for codec in codecs] == [hertz]

        await async_until(f"the playback rate is {hertz}", is_followed)

    async def phone(self):
        """Waits for the participant of the call."""
        def find():
            others = self.room.remote_participants.values()
            return next((other for other in others if other.kind == rtc.ParticipantKind.PARTICIPANT_KIND_SIP), None)

        return await until("the phone is in the room", find)

    async def ask_phone(self, method, **payload):
        identity = (await self.phone()).identity
        answer = await self.room.local_participant.perform_rpc(destination_identity=identity, method=method, payload=json.dumps(payload))
        return json.loads(answer)

    async def refusal_by_phone(self, method, **payload):
        try:
            answer = await self.ask_phone(method, **payload)
        except rtc.RpcError as error:
            return error
        raise AssertionError(f"{method} has succeeded: {answer}")


async def ringing_caller(world, rule=None, client_options=None, direction="sendrecv"):
    """Returns an inbound call that rings, a client without a track, and the task that ends with the answer."""
    call = world.new_call()
    trunk = await world.twirp("SIP/CreateSIPInboundTrunk", {"trunk": {"numbers": [call.number]}})
    rule = {"trunk_ids": [trunk["sip_trunk_id"]], "rule": {"dispatch_rule_direct": {"room_name": call.room}}, **(rule or {})}
    await world.twirp("SIP/CreateSIPDispatchRule", {"dispatch_rule": rule})
    client = await Client.join(call, options=client_options)
    calling = asyncio.create_task(call.phone.dial(call.number, direction=direction))
    world.cleanup.callback(calling.cancel)
    await call.phone.gets(180)
    return call, client, calling


async def answered_caller(world, rule=None):
    call, client, calling = await ringing_caller(world, rule)
    await client.publish()
    await calling
    await client.publication.wait_for_subscription()
    return call, client


async def ringing_callee(world, trunk=None, attributes=None):
    call = world.new_call()
    client = await Client.join(call)
    request = {"sip_call_to": call.number, "room_name": call.room, "participant_attributes": attributes}
    request["sip_trunk_id"] = await world.trunk_to(call.phone, **(trunk or {}))
    await world.twirp("SIP/CreateSIPParticipant", request)
    await call.phone.ring()
    await client.phone()
    return call, client


async def record_of(call, client):
    call_id = (await client.phone()).attributes["sip.callID"]
    return await call.world.twirp("Admin/GetCall", {"call_id": call_id})


async def holds_reported(call, count):
    """Returns the names of the call's webhooks about holds, with the side that holds it."""
    def reported():
        events = [event for event in call.webhooks("call_") if event["event"].endswith("held")]
        return len(events) >= count and [(event["event"], event["call"].get("heldBy")) for event in events]

    return await until("the holds are reported", reported)


def is_muted(participant):
    return all(publication.muted for publication in participant.track_publications.values())


@test
async def ringing_call_is_refused_with_status_and_headers(world):
    call, client, _ = await ringing_caller(world)
    assert await client.ask_phone("lk.sip.EndCall", status=603, headers={"X-Result": "blocked"}) == {}
    assert (await call.phone.gets(603))["X-Result"] == "blocked"
    assert not call.phone.received(200)


@test
async def bad_requests_are_refused_at_once(world):
    call, client = await answered_caller(world)
    assert (await client.refusal_by_phone("lk.sip.Other")).code == rtc.RpcError.ErrorCode.UNSUPPORTED_METHOD
    for payload, field in [({"status": 200}, "status"), ({"headers": {"Route": "<sip:a>"}}, "Route"), ({"header": {}}, "header")]:
        assert field in (await client.refusal_by_phone("lk.sip.EndCall", **payload)).message
    assert call.phone.is_connected


@test
async def headers_of_caller_and_callee(world):
    _, client = await answered_caller(world)
    headers = (await client.ask_phone("lk.sip.GetRemoteHeaders", exclude=["to"]))["headers"]
    assert sorted(headers) == ["Call-ID", "Contact", "From"], headers
    assert abs(int((await client.phone()).attributes["lk.sip.inviteTime"]) / 1000 - time.time()) < 60

    call, client = await ringing_callee(world)
    await call.phone.answer()
    callee = await client.phone()
    await until("the answer has its time", lambda: "lk.sip.answerTime" in callee.attributes)
    headers = (await client.ask_phone("lk.sip.GetRemoteHeaders", include=["CONTACT"]))["headers"]
    assert headers == {"Contact": f"<sip:phone@{call.phone.address}>"}, headers


@test
async def hidden_number_is_in_no_header(world):
    _, client = await answered_caller(world, {"hide_phone_number": True})
    assert list((await client.ask_phone("lk.sip.GetRemoteHeaders"))["headers"]) == ["Call-ID"]


@test
async def cancel_has_requested_and_mapped_headers(world):
    call, client = await ringing_callee(world, {"attributes_to_headers": {"result": "X-Result"}}, {"result": "elsewhere"})
    reason = 'SIP;cause=200;text="Call completed elsewhere"'
    await client.ask_phone("lk.sip.EndCall", headers={"Reason": reason})
    cancel = await call.phone.gets("CANCEL")
    assert cancel.headers("Reason") == [reason] and cancel["X-Result"] == "elsewhere"


@test
async def last_word_precedes_the_bye(world):
    async def remove(call, client):
        await world.twirp("RoomService/RemoveParticipant", {"room": call.room, "identity": (await client.phone()).identity})

    async def leave_and_delete(call, client):
        await client.leave()
        await world.twirp("RoomService/DeleteRoom", {"room": call.room})

    async def end_call(_, client):
        await client.ask_phone("lk.sip.EndCall")

    for hang_up in (remove, leave_and_delete, end_call):
        call, client = await answered_caller(world)
        await client.say("greeting")
        await hang_up(call, client)
        await call.phone.gets("BYE")
        assert call.phone.heard_ms("greeting") >= 980, f"{hang_up.__name__}: {call.phone.heard_ms('greeting')} of 1000 ms"


@test
async def departing_callee_shows_its_status(world):
    reasons = rtc.DisconnectReason
    for status, reason in [("488 Not Acceptable Here", reasons.USER_REJECTED), ("404 Not Found", reasons.USER_UNAVAILABLE)]:
        call, client = await ringing_callee(world)
        call.phone.refuse(status)
        [callee] = await until("the callee leaves", lambda: client.departed)
        assert callee.disconnect_reason == reason
        assert f"{callee.attributes['sip.statusCode']} {callee.attributes['sip.status']}" == status


@test
async def reason_for_leaving_is_passed_on(world):
    call = world.new_call()
    stays = await Client.join(call, "stays")
    leaves = await Client.join(call, "leaves")
    await until("they see each other", lambda: stays.room.remote_participants)
    await leaves.room.disconnect(reason=rtc.DisconnectReason.AGENT_ERROR)
    [gone] = await until("one has left", lambda: stays.departed)
    assert gone.disconnect_reason == rtc.DisconnectReason.AGENT_ERROR


@test
async def hold_by_the_peer(world):
    call, client = await answered_caller(world)
    caller = await client.phone()
    await call.phone.change_direction("sendonly")
    await until("the hold shows", lambda: caller.attributes.get("sip.hold") == "true" and is_muted(caller))
    call.phone.say("transfer")
    await until("the phone has played its music", lambda: not call.phone.outbox)
    await call.phone.change_direction("sendrecv")
    await until("the hold ends", lambda: "sip.hold" not in caller.attributes and not is_muted(caller))
    call.phone.say("hello")
    await until("the client hears the phone", lambda: "hello" in client.words)
    assert client.words.count("transfer") <= 10, "only the end, which was on its way"
    assert await holds_reported(call, 2) == [("call_held", "peer"), ("call_unheld", None)]


@test
async def caller_that_only_sends_is_heard(world):
    call, client, calling = await ringing_caller(world, direction="sendonly")
    await client.publish()
    await calling
    greeting = asyncio.create_task(client.publication.wait_for_subscription())
    caller = await client.phone()
    call.phone.say("hello")
    await until("the client hears the phone", lambda: "hello" in client.words)
    assert caller.attributes.get("sip.sendOnly") == "true" and "sip.hold" not in caller.attributes
    assert not greeting.done(), "the phone cannot hear a greeting yet"
    await call.phone.change_direction("sendrecv")
    await greeting
    await until("the phone listens", lambda: "sip.sendOnly" not in caller.attributes)


@test
async def bandwidth_of_an_agent_follows_its_listeners(world):
    call, person = await answered_caller(world)
    agent = await Client.join(call, "bot", kind="agent")
    await agent.publish()
    await agent.await_playback_rate(None)
    await person.room.disconnect()
    await agent.await_playback_rate("8000")
    supervisor = await Client.join(call, "supervisor")
    await agent.await_playback_rate(None)
    await until("the supervisor has both tracks", lambda: len(supervisor.listeners) == 2)
    await agent.say("hello")
    await until("the supervisor hears the agent", lambda: "hello" in supervisor.words)


@test
async def only_the_recording_of_a_room_widens_the_band(world):
    call, person = await answered_caller(world)
    caller = await person.phone()
    await world.twirp("RoomService/UpdateParticipant", {"room": call.room, "identity": caller.identity, "attributes": {"sip.recording": "true"}})
    agent = await Client.join(call, "bot", kind="agent")
    await agent.publish()
    await until("the call is recorded", lambda: agent.room.is_recording)
    await person.room.disconnect()
    await agent.await_playback_rate("8000")
    await world.twirp("Egress/StartRoomCompositeEgress", {"room_name": call.room, "audio_only": True, "file_outputs": [{"filepath": "{room_name}.wav"}]})
    await agent.await_playback_rate(None)


@test
async def hold_by_the_application(world):
    call, client = await answered_caller(world)
    caller = await client.phone()
    call_id = caller.attributes["sip.callID"]
    await world.command("call", "hold", call_id)
    await until("the phone hears music", lambda: call.phone.loudest > 500)
    assert (await record_of(call, client))["held_by"] == "application"
    call.phone.say("transfer")
    # The music has no tone as high as this word.
    await client.say("keys")
    assert is_muted(caller)
    assert "transfer" not in client.words
    assert not call.phone.heard_ms("keys")

    await world.command("call", "unhold", call_id)
    await until("the hold ends", lambda: not is_muted(caller))
    call.phone.say("hello")
    await client.say("keys")
    await call.phone.hear("keys")
    await until("the client hears the phone", lambda: "hello" in client.words)
    assert await holds_reported(call, 2) == [("call_held", "application"), ("call_unheld", None)]


@test
async def callers_without_a_number_share_a_room(world):
    call, client = await answered_caller(world)
    for user in ("", "", "anonymous", "anonymous"):
        other = world.new_call()
        await other.phone.dial(call.number, caller=user)
    await until("all callers are in the room", lambda: len(client.room.remote_participants) == 5)
    assert not client.departed


@test
async def phone_is_unsubscribed_from_one_track(world):
    call, agent = await answered_caller(world)
    coach = await Client.join(call, "coach")
    await coach.publish()
    await coach.publication.wait_for_subscription()
    request = {"room": call.room, "identity": (await agent.phone()).identity, "track_sids": [coach.publication.sid]}
    await world.twirp("RoomService/UpdateSubscriptions", {**request, "subscribe": False})
    await asyncio.gather(coach.say("hello"), agent.say("greeting"))
    await call.phone.hear("greeting")
    await call.phone.hear_end("greeting")
    assert "hello" in agent.words and not call.phone.heard_ms("hello")
    await world.twirp("RoomService/UpdateSubscriptions", {**request, "subscribe": True})
    await coach.say("hello")
    await call.phone.hear("hello")


@test
async def encrypted_audio_is_noted_in_the_record(world):
    encryption = rtc.E2EEOptions(key_provider_options=rtc.KeyProviderOptions(shared_key=b"secret"))
    call, client, calling = await ringing_caller(world, client_options=rtc.RoomOptions(encryption=encryption))
    await client.publish()
    await calling
    assert "encrypted-audio" in [notice["reason"] for notice in (await record_of(call, client))["notices"]]


@test
async def idle_client_sends_few_packets(world):
    async def packets(client):
        return next(stats.outbound_rtp.sent.packets_sent for stats in await client.track.get_stats() if stats.HasField("outbound_rtp"))

    call = world.new_call()
    clients = [await Client.join(call, name) for name in ("with", "without")]
    for client, dtx in zip(clients, (True, False)):
        await client.publish(dtx=dtx)
    # The client without DTX is the clock: it sends 50 packets a second.
    async def three_seconds_have_passed():
        with contextlib.suppress(StopIteration, RuntimeError):
            return await packets(clients[1]) >= 150

    await world.poll("the client without DTX sends all packets", three_seconds_have_passed)
    count = await packets(clients[0])
    assert count < 50, f"{count} packets"
    return f"{count} packets in 3 s"
