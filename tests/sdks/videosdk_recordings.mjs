// Records a SIPp call by a routing rule, and a room by request, with VideoSDK's Node SDK.
// Arguments: the HTTP and SIP addresses of `tandem dev --answer at-once`, and two free ports for SIPp.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";

const [http, address, sipPort, mediaPort] = process.argv.slice(2);
Object.assign(process.env, { VIDEOSDK_API_ENDPOINT: `http://${http}`, VIDEOSDK_API_KEY: "videosdk-devkey", VIDEOSDK_SECRET: "videosdk-secret" });
const { VideoSDK } = createRequire(new URL("../../target/tools/node/", import.meta.url))("@videosdk.live/server-sdk");
const { recordings, rooms, sip } = new VideoSDK();
const number = "+14155551234";

async function ended(roomId) {
  for (const signal = AbortSignal.timeout(60_000); ; await setTimeout(50, null, { signal })) {
    const [recording] = (await recordings.list({ roomId })).data;
    if (recording?.end) return recording;
  }
}

await sip.trunks.inbound.create({ name: "in", numbers: [number] });
await sip.routingRules.create({ name: "desk", type: "inbound", phoneNumbers: [number], rule: { type: "direct", roomId: "desk" }, recording: true });
execFileSync("sipp", `-sn uac ${address} -s ${number} -m 1 -d 2000 -i 127.0.0.1 -p ${sipPort} -mp ${mediaPort} -nostdin -timeout 60`.split(" "));
const call = await ended("desk");
assert.match(call.callId, /^SCL_/);
const file = await fetch(call.file.fileUrl);
assert.deepEqual([file.headers.get("content-type"), (await file.arrayBuffer()).byteLength], ["audio/wav", call.file.size]);
assert.equal(call.file.size, 44 + Math.floor(call.file.meta.duration * 50) * 640);

const { roomId } = await rooms.create();
const handle = await recordings.start(roomId, { dirPath: "meetings" });
assert.equal((await recordings.get(handle.id)).end, null);
await assert.rejects(recordings.delete(handle.id), /in progress/);
await recordings.stop(handle);
assert.match((await ended(roomId)).file.filePath, /^meetings\/.*\.ogg$/);
await recordings.delete(handle.id);
await assert.rejects(recordings.get(handle.id), /does not exist/);
