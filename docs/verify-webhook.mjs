import {verify} from "node:crypto";

const WINDOW_MS = 5 * 60_000;

/** Whether a request to a webhook of VideoSDK's API is genuine and recent. `body` is its unparsed text. */
export function isGenuine(publicKey, headers, body, now = Date.now()) {
  const sent = headers["tandem-timestamp"];
  const signature = Buffer.from(headers["tandem-signature"] ?? "", "base64");
  return Math.abs(now - sent) <= WINDOW_MS && verify("sha256", Buffer.from(`${sent}.${body}`), publicKey, signature);
}
