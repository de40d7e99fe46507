#!/usr/bin/env bash
# LiveKit's Python SDK 1.1.21 with two peer connections does not report a track that it subscribes to for the second time
# at livekit-server 1.13.5: `publication.track` stays None. With one peer connection, the track is there again.
# Expected: both modes report it. Building the server takes some minutes.
set -euo pipefail
folder=$(mktemp -d)
trap 'kill -KILL "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
python3 -m venv "$folder/env"
"$folder/env/bin/pip" install -q --disable-pip-version-check livekit==1.1.21 livekit-api==1.2.2
GOBIN=$folder go install github.com/livekit/livekit-server/cmd/server@v1.13.5
"$folder/server" --config-body "
port: 23870
bind_addresses: [127.0.0.1]
keys: {key: secret}
rtc: {udp_port: 23870, tcp_port: 0, node_ip: 127.0.0.1, use_ice_lite: true, enable_loopback_candidate: true,
      ips: {includes: [127.0.0.0/8]}, stun_servers: ['127.0.0.1:9']}" >"$folder/log" 2>&1 &
server=$!
disown
curl -s --retry 20 --retry-delay 1 --retry-connrefused -o /dev/null http://127.0.0.1:23870
timeout 90 "$folder/env/bin/python" -W ignore - 2>"$folder/errors" <<'PYTHON' || { tail -n 5 "$folder/errors"; exit 1; }
import asyncio
from livekit import api, rtc


async def join(identity, is_single):
    token = api.AccessToken("key", "secret").with_identity(identity).with_grants(api.VideoGrants(room_join=True, room="r"))
    room = rtc.Room()
    await room.connect("ws://127.0.0.1:23870", token.to_jwt(), rtc.RoomOptions(single_peer_connection=is_single))
    return room


async def has_track_again(is_single):
    room = await join(f"listener-{is_single}", is_single)
    await asyncio.sleep(4)
    [publication] = room.remote_participants["speaker"].track_publications.values()
    assert publication.track
    for is_subscribed in (False, True):
        publication.set_subscribed(is_subscribed)
        await asyncio.sleep(4)
    has_track = publication.track is not None
    await room.disconnect()
    return has_track


async def main():
    speaker, source = await join("speaker", True), rtc.AudioSource(48000, 1)
    await speaker.local_participant.publish_track(rtc.LocalAudioTrack.create_audio_track("voice", source))
    await source.capture_frame(rtc.AudioFrame.create(48000, 1, 48000))
    one, two = await has_track_again(True), await has_track_again(False)
    await speaker.disconnect()
    print(f"livekit 1.1.21 | track after the second subscription | one connection: {one} | two connections: {two}")
    assert (one, two) == (True, False), "the behaviour has changed"


asyncio.run(main())
PYTHON
