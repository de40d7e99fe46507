"""Creates a trunk and a rule with LiveKit's SDK, and examines them with Tandem's Admin service."""
import asyncio
import os

import grpc
from livekit import api

from tandem.admin.v1 import accounts_pb2, admin_pb2_grpc, explain_pb2, history_pb2

NUMBER = "+15105550100"


async def main():
    # The SDK reads LIVEKIT_URL, LIVEKIT_API_KEY and LIVEKIT_API_SECRET.
    token = api.AccessToken().with_sip_grants(api.SIPGrants(admin=True)).to_jwt()
    options = {"metadata": [("authorization", f"Bearer {token}")], "timeout": 10}
    address = os.environ.get("TANDEM_GRPC", "127.0.0.1:7882")
    # A revision is never split, and may exceed the default of 4 MiB.
    limits = [("grpc.max_receive_message_length", 64 << 20)]
    channel = grpc.aio.insecure_channel(address, limits, compression=grpc.Compression.Gzip)
    async with api.LiveKitAPI() as livekit, channel:
        admin = admin_pb2_grpc.AdminStub(channel)
        rule = await create_route(livekit.sip)
        try:
            await explain_call(admin, options)
            await read_trunk(admin, options, rule.trunk_ids[0])
            await create_account_twice(admin, options)
        finally:
            await delete_route(livekit.sip, rule)


async def create_route(sip):
    trunk = api.SIPInboundTrunkInfo(name="office", numbers=[NUMBER])
    trunk = await sip.create_inbound_trunk(api.CreateSIPInboundTrunkRequest(trunk=trunk))
    to_lobby = api.SIPDispatchRule(dispatch_rule_direct=api.SIPDispatchRuleDirect(room_name="lobby"))
    rule = api.SIPDispatchRuleInfo(rule=to_lobby, trunk_ids=[trunk.sip_trunk_id])
    return await sip.create_dispatch_rule(api.CreateSIPDispatchRuleRequest(dispatch_rule=rule))


async def delete_route(sip, rule):
    await sip.delete_dispatch_rule(api.DeleteSIPDispatchRuleRequest(sip_dispatch_rule_id=rule.sip_dispatch_rule_id))
    await sip.delete_trunk(api.DeleteSIPTrunkRequest(sip_trunk_id=rule.trunk_ids[0]))


async def explain_call(admin, options):
    # `from` is a keyword in Python.
    request = explain_pb2.ExplainRequest(to=NUMBER, source="127.0.0.1", **{"from": "+15105550123"})
    explained = await admin.Explain(request, **options)
    print(f"A call to {NUMBER} would {explained.verdict} the room {explained.room_name}")


async def read_trunk(admin, options, trunk_id):
    found = await admin.GetObjects(history_pb2.GetObjectsRequest(id=trunk_id), **options)
    # Admin has its own class for LiveKit's message. Both have the same encoding.
    trunk = api.SIPInboundTrunkInfo.FromString(found.objects[0].inbound_trunk.SerializeToString())
    print(f"The trunk {trunk.name} has the number {trunk.numbers[0]}")


async def create_account_twice(admin, options):
    account = accounts_pb2.SIPAccountInfo(user="example", password=os.urandom(16).hex())
    request = accounts_pb2.CreateSIPAccountRequest(account=account)
    created = await admin.CreateSIPAccount(request, **options)
    try:
        await admin.CreateSIPAccount(request, **options)
    except grpc.aio.AioRpcError as error:
        if error.code() != grpc.StatusCode.ALREADY_EXISTS:
            raise
        print(f"The account {account.user} exists already: {error.trailing_metadata()['reason']}")
    finally:
        await admin.DeleteSIPAccount(accounts_pb2.DeleteSIPAccountRequest(sip_account_id=created.sip_account_id), **options)


asyncio.run(main())
