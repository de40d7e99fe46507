// Tests a room with @livekit/rtc-node: two clients answer each other, and talk with a caller, who sends a tone of
// 440 Hz and hangs up after the line "done". Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {nodeClient, until} from "./clients.mjs";

const CALLER = "sip_anna";
const [ann, max] = [await nodeClient("ann", 700), await nodeClient("max", 1000)];
await until("heard", () => ann.hears(CALLER, 440) && max.hears(CALLER, 440) && max.hears("ann", 700));

max.room.localParticipant.registerRpcMethod("double", async ({payload}) => String(2 * payload));
assert.equal(await ann.room.localParticipant.performRpc({destinationIdentity: "max", method: "double", payload: "21"}), "42");
const text = "A text of many packets. ".repeat(10_000);
const read = new Promise((resolve) => ann.room.registerTextStreamHandler("chat", (reader) => resolve(reader.readAll())));
await max.room.localParticipant.sendText(text, {topic: "chat"});
assert.equal(await read, text);

console.log("done");
await until("the caller leaves", () => !ann.room.remoteParticipants.has(CALLER));
process.exit(0);
