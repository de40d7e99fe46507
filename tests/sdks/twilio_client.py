"""Twilio's own library against a node: it places, transfers, records and ends calls, writes the TwiML, and validates every signature."""

import asyncio
import json
import os
import re
import sys
import time
from datetime import datetime, timedelta, timezone
from pathlib import Path

from aiohttp import web
from twilio.base.exceptions import TwilioException, TwilioRestException
from twilio.request_validator import RequestValidator
from twilio.rest import Client
from twilio.twiml.voice_response import Connect, VoiceResponse

sys.path.append(str(Path(__file__).resolve().parents[1]))
from kit.api import Api
from kit.sip import Phone
from kit.wait import until

URL, KEY, SECRET = (os.environ[f"LIVEKIT_{name}"] for name in ("URL", "API_KEY", "API_SECRET"))
OWN, CUSTOMER, COLLEAGUE, PREMIUM = "+14155550100", "+14155550111", "+14155550122", "+19005550123"
TIMEOUT = 30


async def next_of(queue):
    return await asyncio.wait_for(queue.get(), TIMEOUT)


class Carrier(Phone):
    """Answers every call, and lists the INVITEs and BYEs with their numbers."""

    def __init__(self):
        super().__init__(loop=asyncio.get_running_loop())
        self.requests = asyncio.Queue()
        self.listed = set()

    def react(self, message):
        super().react(message)
        if message.method == "INVITE":
            self.dialog_of(message).answer(180).answer(200)
        event = (message.method, re.search(r"sip:([^@]+)@", message["To"])[1])
        if message.method in ("INVITE", "BYE") and event not in self.listed:
            self.listed.add(event)
            self.requests.put_nowait(event)


class Application:
    """A bot as Twilio's tutorials write it. It refuses every request whose signature is not valid."""

    def __init__(self):
        self.webhooks, self.statuses, self.messages = asyncio.Queue(), asyncio.Queue(), asyncio.Queue()

    async def start(self):
        app = web.Application()
        app.add_routes([web.post("/voice", self.voice), web.get("/status", self.status), web.get("/ws", self.socket)])
        self.runner = web.AppRunner(app)
        await self.runner.setup()
        await web.TCPSite(self.runner, "127.0.0.1", 0).start()
        self.host = f"127.0.0.1:{self.runner.addresses[0][1]}"

    async def validate(self, request, scheme):
        url, form = f"{scheme}://{self.host}{request.raw_path}", await request.post()
        signature = request.headers["X-Twilio-Signature"]
        assert RequestValidator(SECRET).validate(url, form, signature), url
        assert not RequestValidator("another secret").validate(url, form, signature), url
        return form

    async def voice(self, request):
        self.webhooks.put_nowait(await self.validate(request, "http"))
        response, connect = VoiceResponse(), Connect()
        response.say("Hi")
        connect.stream(url=f"ws://{self.host}/ws?token=a%20b").parameter(name="customer", value="Müller & <Sons>")
        response.append(connect)
        return web.Response(text=str(response), content_type="text/xml")

    async def status(self, request):
        await self.validate(request, "http")
        self.statuses.put_nowait(request.query)
        return web.Response(status=204)

    async def socket(self, request):
        await self.validate(request, "ws")
        socket = web.WebSocketResponse()
        await socket.prepare(request)
        async for message in socket:
            if message.json()["event"] in ("start", "stop"):
                self.messages.put_nowait(message.json())
        return socket


def client_with(secret):
    client = Client(KEY, secret)
    client.api.base_url = URL
    return client


async def refusal(request, **fields):
    try:
        await asyncio.to_thread(request, **fields)
    except TwilioRestException as error:
        return error.status, error.code
    except TwilioException as error:
        # A list raises only the base class, with the response as its second argument.
        response = error.args[1]
        return response.status_code, json.loads(response.text)["code"]
    raise AssertionError("the request has succeeded")


async def place(client, application, carrier):
    call = await asyncio.to_thread(
        client.calls.create,
        to=CUSTOMER,
        from_=OWN,
        url=f"http://{application.host}/voice?campaign=1",
        status_callback=f"http://{application.host}/status",
        status_callback_method="GET",
        status_callback_event=["initiated", "ringing", "answered", "completed"],
    )
    assert (call.status, call.to, call.account_sid) == ("queued", CUSTOMER, KEY), vars(call)
    assert abs(call.date_created.timestamp() - time.time()) < 600, call.date_created
    assert await next_of(carrier.requests) == ("INVITE", CUSTOMER)

    webhook = await next_of(application.webhooks)
    fields = [webhook[name] for name in ("CallSid", "AccountSid", "From", "To", "Direction", "CallStatus")]
    assert fields == [call.sid, KEY, OWN, CUSTOMER, "outbound-api", "in-progress"], webhook
    start = (await next_of(application.messages))["start"]
    assert (start["callSid"], start["customParameters"]["customer"]) == (call.sid, "Müller & <Sons>"), start
    assert (await asyncio.to_thread(call.fetch)).status == "in-progress"
    return call


async def transfer(call, application, carrier):
    response = VoiceResponse()
    response.dial(COLLEAGUE)
    await asyncio.to_thread(call.update, twiml=str(response))
    assert (await next_of(application.messages))["event"] == "stop"
    assert await next_of(carrier.requests) == ("INVITE", COLLEAGUE)


async def hang_up(call, application, carrier):
    assert (await asyncio.to_thread(call.update, status="completed")).status == "completed"
    assert {await next_of(carrier.requests) for _ in range(2)} == {("BYE", CUSTOMER), ("BYE", COLLEAGUE)}
    for number, status in enumerate(["initiated", "ringing", "in-progress", "completed"]):
        callback = await next_of(application.statuses)
        assert (callback["CallSid"], callback["SequenceNumber"], callback["CallStatus"]) == (call.sid, str(number), status), callback
    ended = await asyncio.to_thread(call.fetch)
    assert (ended.status, ended.duration) == ("completed", callback["CallDuration"]), vars(ended)
    assert await refusal(call.update, status="completed") == (404, 20404)


async def record_conference(client, application):
    """Two calls meet in a conference, which is recorded. The second ends it."""
    def place_into_conference(number, **attributes):
        response = VoiceResponse()
        response.dial().conference("transfer", **attributes)
        return client.calls.create(to=number, from_=OWN, twiml=str(response))

    callback = dict(recording_status_callback=f"http://{application.host}/status", recording_status_callback_method="GET")
    customer = await asyncio.to_thread(
        place_into_conference, CUSTOMER, record="record-from-start", recording_status_callback_event="in-progress completed", **callback)
    colleague = await asyncio.to_thread(place_into_conference, COLLEAGUE, end_conference_on_exit=True)
    assert (await next_of(application.statuses))["RecordingStatus"] == "in-progress"
    await asyncio.to_thread(colleague.update, status="completed")

    told = await next_of(application.statuses)
    assert (told["RecordingStatus"], told["CallSid"]) == ("completed", customer.sid), told
    [recording] = await asyncio.to_thread(client.recordings.list, call_sid=customer.sid)
    assert (recording.sid, recording.status) == (told["RecordingSid"], "completed"), vars(recording)
    file = await asyncio.to_thread(client.request, "GET", told["RecordingUrl"] + ".wav")
    assert file.text.startswith("RIFF"), file.status_code
    assert await asyncio.to_thread(recording.delete)


async def record_twice(client, call):
    """Leaves two completed recordings of a live call."""
    for _ in range(2):
        recording = await asyncio.to_thread(call.recordings.create)
        await asyncio.to_thread(call.recordings(recording.sid).update, status="stopped")
        await asyncio.to_thread(until, "the recording ends", lambda: client.recordings(recording.sid).fetch().status == "completed")


async def delete_by_date(client, call):
    """The usual job for a period of retention, which deletes while it reads the pages."""
    now, day = datetime.now(timezone.utc), timedelta(days=1)
    for recordings in (client.recordings, call.recordings):
        assert recordings.list(date_created_before=now - day) == []
        assert recordings.list(date_created_after=now + 2 * day) == []
        assert len(recordings.list(date_created_after=now - day, page_size=1)) == 2
    assert await refusal(client.recordings.list, conference_sid="CF" + "0" * 32) == (400, 20001)

    other = client.calls.list(to=COLLEAGUE)[0]
    for recording in client.recordings.stream(date_created_before=now + day, page_size=1):
        assert await refusal(other.recordings(recording.sid).delete) == (404, 20404)
        recording.delete()
    assert client.recordings.list() == []


def attach_number(client):
    [number] = client.incoming_phone_numbers.list(phone_number=OWN)
    assert number.update(voice_url="https://bot.test/voice").voice_url == "https://bot.test/voice"
    assert number.update(voice_url="").voice_url == ""


async def main():
    carrier = Carrier()
    application, client = Application(), client_with(SECRET)
    await application.start()
    Api(URL).api("SIP/CreateSIPOutboundTrunk", {"trunk": {"address": carrier.address, "numbers": [OWN]}})

    call = await place(client, application, carrier)
    await record_twice(client, call)
    await transfer(call, application, carrier)
    await hang_up(call, application, carrier)
    assert [one.sid for one in client.calls.list(to=CUSTOMER, status="completed")] == [call.sid]
    await delete_by_date(client, call)
    await record_conference(client, application)
    assert client.api.v2010.accounts(KEY).fetch().status == "active"
    await asyncio.to_thread(attach_number, client)

    twiml = str(VoiceResponse())
    assert await refusal(client_with("wrong").calls.create, to=CUSTOMER, from_=OWN, twiml=twiml) == (401, 20003)
    assert await refusal(client.calls.create, to=CUSTOMER, from_=COLLEAGUE, twiml=twiml) == (400, 21210)
    assert await refusal(client.calls.create, to=PREMIUM, from_=OWN, twiml=twiml) == (400, 21215)
    await application.runner.cleanup()


asyncio.run(main())
