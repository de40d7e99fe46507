// Checks the verifier of the documentation with a real request: webhook_replay.mjs URL VIDEOSDK_TOKEN CALL_AUTHORIZATION
import assert from "node:assert/strict";
import {once} from "node:events";
import {createServer} from "node:http";
import {text} from "node:stream/consumers";
import {isGenuine} from "../../docs/verify-webhook.mjs";

const [url, manager, caller] = process.argv.slice(2);
const post = (path, authorization, body) =>
  fetch(url + path, {method: "POST", headers: {authorization, "content-type": "application/json"}, body: JSON.stringify(body)});

const server = createServer().listen(0, "127.0.0.1");
await once(server, "listening");
const hook = {url: `http://127.0.0.1:${server.address().port}/`, events: ["call-started"]};
assert.ok((await post("/v2/sip/webhooks", manager, hook)).ok);
const delivered = once(server, "request", {signal: AbortSignal.timeout(60_000)});
// A refused call has events too, and needs no provider.
const call = {trunk: {hostname: "127.0.0.1:5999"}, sip_number: "100", sip_call_to: "+19005550123", room_name: "r"};
assert.equal((await post("/twirp/livekit.SIP/CreateSIPParticipant", caller, call)).status, 403);
const [request] = await delivered;
const [headers, body, later] = [request.headers, await text(request), Date.now() + 6 * 60_000];
const {publicKey} = await (await fetch(`${url}/v2/public/rsa-public-key`)).json();

assert.ok(isGenuine(publicKey, headers, body));
assert.ok(!isGenuine(publicKey, headers, `${body} `));
assert.ok(!isGenuine(publicKey, headers, body, later));
assert.ok(!isGenuine(publicKey, {...headers, "tandem-timestamp": later}, body, later));
process.exit(0);
