"""Follows all changes, and creates an account for each line of its input, at whichever nodes can record changes."""

import asyncio
import os
import secrets
import sys
import time
import uuid
from pathlib import Path

import grpc
from livekit import api
from tandem.admin.v1 import accounts_pb2, admin_pb2, admin_pb2_grpc

OPTIONS = [
    ("grpc.service_config", (Path(__file__).parents[1] / "service_config.json").read_text()),
    # A node that the network has lost cannot say so, and only these timeouts reveal it.
    ("grpc.keepalive_time_ms", 5_000),
    ("grpc.keepalive_timeout_ms", 3_000),
    ("grpc.http2.ping_timeout_ms", 3_000),
    ("grpc.http2.max_pings_without_data", 0),
    ("grpc.max_reconnect_backoff_ms", 5_000),
    ("grpc.max_receive_message_length", 64 << 20),
]
# After these, another node or a new token helps.
RESUMABLE = {grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.RESOURCE_EXHAUSTED, grpc.StatusCode.UNAUTHENTICATED}


def authorization() -> tuple[str, str]:
    # The SDK reads LIVEKIT_API_KEY and LIVEKIT_API_SECRET.
    token = api.AccessToken().with_sip_grants(api.SIPGrants(admin=True)).to_jwt()
    return ("authorization", f"Bearer {token}")


async def follow(admin: admin_pb2_grpc.AdminStub) -> None:
    next_revision = 0
    while True:
        try:
            # `from` is a keyword in Python.
            request = admin_pb2.WatchRequest(**{"from": next_revision})
            async for response in admin.Watch(request, metadata=[authorization()]):
                # A node that lags behind the former one sends heartbeats with an earlier revision.
                next_revision = max(next_revision, response.revision + 1)
                if response.HasField("change"):
                    age = time.time() - response.change.recorded_at.ToNanoseconds() / 1e9
                    print(f"saw revision {response.revision} after {age:.2f} s", flush=True)
        except grpc.aio.AioRpcError as error:
            if error.code() not in RESUMABLE:
                raise
            print(f"resuming: {error.details()}", flush=True)
        await asyncio.sleep(0.2)


async def create_account(admin: admin_pb2_grpc.AdminStub, user: str) -> None:
    account = accounts_pb2.SIPAccountInfo(user=user, password=secrets.token_hex())
    request = accounts_pb2.CreateSIPAccountRequest(account=account)
    # Each retry has the same key, so the change is recorded once.
    metadata = [authorization(), ("idempotency-key", str(uuid.uuid4()))]
    try:
        await admin.CreateSIPAccount(request, metadata=metadata, timeout=30)
        print(f"created {user}", flush=True)
    except grpc.aio.AioRpcError as error:
        print(f"failed {user}: {error.code().name} {error.details()}", flush=True)


async def main() -> None:
    target = os.environ.get("TANDEM_GRPC", "127.0.0.1:7882")
    async with grpc.aio.insecure_channel(target, OPTIONS) as channel:
        admin = admin_pb2_grpc.AdminStub(channel)
        following = asyncio.create_task(follow(admin))
        writes = set()
        while not following.done() and (line := await asyncio.to_thread(sys.stdin.readline)):
            write = asyncio.create_task(create_account(admin, line.strip()))
            writes.add(write)
            write.add_done_callback(writes.discard)
        await following


asyncio.run(main())
