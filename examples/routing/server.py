"""A routing callback: looks the caller up, and tells Tandem what to do with the call."""
import asyncio
import contextlib
import json

from aiohttp import web
from livekit import api

# A real server would ask its database.
CUSTOMERS = {"anna": "C-1001"}
BLOCKED = {"mallory"}

# It reads the key and the secret from LIVEKIT_API_KEY and LIVEKIT_API_SECRET.
receiver = api.WebhookReceiver(api.TokenVerifier())


def decide(call):
    if call["from"] in BLOCKED:
        return {"refuse": 603}
    if call["from"] in CUSTOMERS:
        return {"room_name": "echo", "attributes": {"customer": CUSTOMERS[call["from"]]}}
    return {"room_name": "echo", "pin": "1234"}


async def route(request):
    body = await request.text()
    try:
        receiver.receive(body, request.headers.get("Authorization", ""))
    except Exception:  # The SDK raises nothing more specific for a wrong hash.
        raise web.HTTPUnauthorized() from None
    call = json.loads(body)["call"]
    answer = decide(call)
    print(f"{call['call_id']}: {json.dumps(answer)}")
    return web.json_response(answer)


async def create_rule(url):
    """The rule itself only applies if this server gives no answer. It then refuses the call."""
    rule = api.SIPDispatchRuleInfo(
        name="callback",
        rule=api.SIPDispatchRule(dispatch_rule_individual=api.SIPDispatchRuleIndividual(room_prefix="call")),
        attributes={"tandem.route.url": url, "tandem.route.refuse": "503"},
    )
    async with api.LiveKitAPI() as lk:
        await lk.sip.create_dispatch_rule(api.CreateSIPDispatchRuleRequest(dispatch_rule=rule))


async def main():
    app = web.Application()
    app.router.add_post("/route", route)
    runner = web.AppRunner(app)
    await runner.setup()
    await web.TCPSite(runner, "127.0.0.1", 0).start()
    url = "http://%s:%d/route" % runner.addresses[0]
    await create_rule(url)
    print(f"Deciding calls at {url}")
    await asyncio.Event().wait()


with contextlib.suppress(KeyboardInterrupt):
    asyncio.run(main())
