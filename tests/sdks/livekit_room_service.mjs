// Tests RoomService with LiveKit's unmodified Node SDK, which manages a browser and a program. Exits with 0 if all
// checks pass.
import assert from "node:assert/strict";
import {HTTP_URL, browserClient, launchBrowser, load, nodeClient, token, until} from "./clients.mjs";

const service = new (load("livekit-server-sdk").RoomServiceClient)(HTTP_URL, undefined, undefined, {requestTimeout: 60});
const ROOM = process.env.ROOM;
const identities = async (room) => (await service.listParticipants(room)).map((one) => one.identity);

const created = await service.createRoom({name: ROOM, maxParticipants: 5, metadata: "first"});
assert.deepEqual((await service.listRooms([ROOM, "unknown"])).map((one) => [one.sid, one.maxParticipants]), [[created.sid, 5]]);
await assert.rejects(service.createRoom({name: "large", metadata: "x".repeat(600_000)}), {status: 400});

const browser = await launchBrowser();
const [ann, max] = [await browserClient(browser, "ann", 700), await nodeClient("max", 1000)];
const talk = () => until("they talk", async () => max.hears("ann", 700) && await ann.hears("max", 1000));
await talk();
await until("quality and counts", () => ann.page.evaluate(() =>
  room.remoteParticipants.get("max").connectionQuality === "excellent" && room.numParticipants === 2));
await assert.rejects(service.getParticipant(ROOM, "nobody"), {status: 404});

await ann.page.evaluate(() => room.localParticipant.setTrackSubscriptionPermissions(false, []));
await until("denied", () => !max.hears("ann", 700));
await ann.page.evaluate(() => room.localParticipant.setTrackSubscriptionPermissions(false, [{participantIdentity: "max", allowAll: true}]));
await talk();
await service.updateSubscriptions(ROOM, "ann", [max.track.sid], false);
await until("unsubscribed", async () => !await ann.hears("max", 1000));
await service.updateSubscriptions(ROOM, "ann", [max.track.sid], true);
await talk();

const data = new Promise((resolve) => max.room.once("dataReceived", resolve));
await service.sendData(ROOM, Uint8Array.of(7), 0, {destinationIdentities: ["max"]});
assert.deepEqual([...await data], [7]);
await service.updateRoomMetadata(ROOM, "second");
await service.updateParticipant(ROOM, "ann", {name: "Ann", attributes: {mood: "good"}});
await until("updated", () => max.room.metadata === "second" && max.room.remoteParticipants.get("ann").attributes.mood === "good");

await assert.rejects(service.moveParticipant(ROOM, "ann", ROOM), {status: 400});
await assert.rejects(service.forwardParticipant(ROOM, "ann", "office"), /not implemented/);
await service.moveParticipant(ROOM, "ann", "office");
await until("alone", async () => !await ann.hears("max", 1000) && max.room.remoteParticipants.size === 0);
await service.moveParticipant(ROOM, "max", "office");
assert.deepEqual([await identities(ROOM), await identities("office")], [[], ["ann", "max"]]);
await talk();
assert.deepEqual([await ann.page.evaluate(() => room.name), max.room.name], ["office", "office"]);

const moved = await service.getParticipant("office", "ann");
assert.deepEqual([moved.name, moved.attributes], ["Ann", {mood: "good"}]);
assert.ok((await service.mutePublishedTrack("office", "ann", moved.tracks[0].sid, true)).muted);
await until("muted", () => ann.page.evaluate(() => !room.localParticipant.isMicrophoneEnabled));

const headers = {"Content-Type": "application/json", Authorization: `Bearer ${await token("admin", {roomAdmin: true, room: ROOM})}`};
for (const method of [
  "CreateRoom", "ListRooms", "DeleteRoom", "ListParticipants", "GetParticipant", "RemoveParticipant", "MutePublishedTrack",
  "UpdateParticipant", "UpdateSubscriptions", "SendData", "UpdateRoomMetadata", "MoveParticipant", "ForwardParticipant", "PerformRpc",
]) {
  const response = await fetch(`${HTTP_URL}/twirp/livekit.RoomService/${method}`, {method: "POST", headers, body: '{"room": "office"}'});
  assert.deepEqual([response.status, (await response.json()).msg], [401, "permissions denied"], method);
}

await service.removeParticipant("office", "ann");
await service.deleteRoom("office");
await until("disconnected", async () => [await ann.events(), max.events()].every((events) => events.includes("disconnected")));
await assert.rejects(service.deleteRoom("office"), {status: 404});
await browser.close();
process.exit(0);
