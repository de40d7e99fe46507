// Listens to callers with Chromium and with @livekit/rtc-node; see codecs.mjs.
import {browserClient, launchBrowser, nodeClient} from "./clients.mjs";
import {codecInPage, report} from "./codecs.mjs";

/** The codecs of all tracks, as this SDK's statistics name no participant. Only one caller has each codec. */
async function codecsInNode(room) {
  const {publisherStats, subscriberStats} = await room.getRtcStats();
  const all = [...publisherStats, ...subscriberStats].map((one) => one.stats);
  const ofKind = (kind) => all.filter((one) => one.case === kind).map((one) => one.value);
  const used = ofKind("inboundRtp").map((one) => one.stream.codecId);
  return ofKind("codec").filter((one) => used.includes(one.rtc.id)).map((one) => one.codec.mimeType);
}

const chromium = await browserClient(await launchBrowser(), "chromium", 1700);
const node = await nodeClient("node", 2100);
await report([
  {...chromium, codecsOf: async (caller) => [await codecInPage(chromium.page, caller)]},
  {...node, codecsOf: () => codecsInNode(node.room)},
]);
