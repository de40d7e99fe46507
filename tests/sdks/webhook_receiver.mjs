// Verifies webhook requests with LiveKit's Node.js SDK. Each input line is a JSON array of body and Authorization.
import assert from "node:assert";
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const { WebhookReceiver } = createRequire(`${process.env.SDK}/`)("livekit-server-sdk");
const receiver = new WebhookReceiver("devkey", "secret");
let count = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const [body, token] = JSON.parse(line);
  const event = await receiver.receive(body, token);
  assert(event.id && event.event && event.createdAt > 0, body);
  count += 1;
}
console.log(count);
