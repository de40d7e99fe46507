"""Copies Tandem's feed of ended calls into NATS JetStream.

Usage: python copy_calls.py NODE_URL...
"""
import asyncio
import http.client
import itertools
import json
import logging
import os
import sys
import time
import urllib.error
import urllib.request

import jwt
import nats
from nats.js.errors import KeyNotFoundError

POLL_SECONDS = 1
TIMEOUT_SECONDS = 35


def read_page(url, cursor):
    claims = {"iss": os.environ["LIVEKIT_API_KEY"], "exp": int(time.time()) + 600, "sip": {"admin": True}}
    token = jwt.encode(claims, os.environ["LIVEKIT_API_SECRET"])
    request = urllib.request.Request(
        f"{url}/twirp/tandem.admin.v1.Admin/GetCallFeed",
        json.dumps({"cursor": cursor, "all_projects": os.environ.get("ALL_PROJECTS") == "1"}).encode(),
        {"Authorization": f"Bearer {token}", "Content-Type": "application/json"},
    )
    try:
        with urllib.request.urlopen(request, timeout=TIMEOUT_SECONDS) as response:
            return json.load(response)
    except urllib.error.HTTPError as error:
        # A wrong key or cursor is wrong at every node.
        if error.code in (400, 401, 403):
            sys.exit(f"{url} rejects the request: {error.read().decode()}")
        raise


async def pages(urls, cursor):
    """Yields the pages after a cursor for ever. A cursor works at any node, so a failure only changes the node."""
    nodes = itertools.cycle(urls)
    url = next(nodes)
    while True:
        try:
            page = await asyncio.to_thread(read_page, url, cursor)
        except (OSError, http.client.HTTPException) as error:
            logging.warning("%s has failed: %s", url, error)
            url = next(nodes)
            await asyncio.sleep(POLL_SECONDS)
            continue
        for loss in page["losses"]:
            logging.error("calls may be lost: %s", loss)
        if page["unreachable_nodes"] or page["problems"]:
            logging.warning("calls may be delayed: %s", "; ".join(page["problems"]) or "a node does not answer")
            # This node may be the one that is cut off.
            url = next(nodes)
        yield page
        cursor = page["cursor"]
        if not page["has_more"]:
            await asyncio.sleep(POLL_SECONDS)


async def main(urls):
    connection = await nats.connect(os.environ.get("NATS_URL", "nats://127.0.0.1:4222"))
    jetstream = connection.jetstream()
    # Each call has a subject of its own, so a correction or an erasure replaces the call's record.
    await jetstream.add_stream(name="CALLS", subjects=["calls.>"], max_msgs_per_subject=1)
    state = await jetstream.create_key_value(bucket="call-feed")
    try:
        cursor = (await state.get("cursor")).value.decode()
    except KeyNotFoundError:
        cursor = ""
    async for page in pages(urls, cursor):
        for item in page["items"]:
            call = item["call"]
            await jetstream.publish(f"calls.{call['project']}.{call['call_id']}", json.dumps(item).encode())
        # JetStream has acknowledged every call by now. A crash before this line only repeats the page.
        await state.put("cursor", page["cursor"].encode())


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    asyncio.run(main(sys.argv[1:]))
