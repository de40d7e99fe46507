"""Saves each recording when it is complete. A real service would wait for the webhook `egress_ended` instead of asking."""
import asyncio
import contextlib
import os
from pathlib import Path

import aiohttp
from livekit import api

FOLDER = Path(os.environ.get("CALLS", "calls")).absolute()


async def download(http, recording):
    token = api.AccessToken().with_grants(api.VideoGrants(room_record=True)).to_jwt()
    url = f"{os.environ['LIVEKIT_URL']}/v1/recordings/{recording.egress_id}"
    async with http.get(url, headers={"Authorization": f"Bearer {token}"}, raise_for_status=True) as response:
        return await response.read()


async def main():
    FOLDER.mkdir(exist_ok=True)
    async with api.LiveKitAPI() as lk, aiohttp.ClientSession() as http:
        print("Waiting for calls")
        while True:
            for recording in (await lk.egress.list_egress(api.ListEgressRequest())).items:
                stored = recording.file_results[0]
                file = FOLDER / Path(stored.filename).name
                if recording.status == api.EGRESS_COMPLETE and not file.exists():
                    file.write_bytes(await download(http, recording))
                    print(f"Saved {stored.duration / 1e9:.1f} s as {file}")
            await asyncio.sleep(1)


with contextlib.suppress(KeyboardInterrupt):
    asyncio.run(main())
