// Tests browsers that cannot send UDP to the WebRTC port: each talks with a program. Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {browserClient, launchBrowser, nodeClient, until} from "./clients.mjs";

/** Leaves a page one way to the node: `tcp`, or the URL scheme of a TURN server. */
function restrict(way) {
  const restricted = (config) => ({
    ...config,
    iceTransportPolicy: way === "tcp" ? "all" : "relay",
    iceServers: (config.iceServers ?? []).flatMap((server) =>
      server.urls.filter((url) => url.startsWith(`${way}:`)).map((url) => ({...server, urls: [url]}))),
  });
  window.RTCPeerConnection = class extends RTCPeerConnection {
    constructor(config) {
      super(restricted(config));
      window.connection = this;
    }

    setConfiguration(config) {
      super.setConfiguration(restricted(config));
    }

    setRemoteDescription({type, sdp}) {
      return super.setRemoteDescription({type, sdp: way === "tcp" ? sdp.replace(/a=candidate.* udp .*\r\n/g, "") : sdp});
    }
  };
}

const browser = await launchBrowser();
const max = await nodeClient("max", 1000);
for (const [way, expected] of [["tcp", "tcp"], ["turn", "relay over udp"], ["turns", "relay over tls"]]) {
  const client = await browserClient(browser, way, 700, restrict, way);
  await until(way, async () => max.hears(way, 700) && await client.hears("max", 1000));
  const used = await client.page.evaluate(async () => {
    const stats = await connection.getStats();
    const {selectedCandidatePairId} = [...stats.values()].find((one) => one.type === "transport");
    const {protocol, relayProtocol} = stats.get(stats.get(selectedCandidatePairId).localCandidateId);
    return relayProtocol ? `relay over ${relayProtocol}` : protocol;
  });
  assert.equal(used, expected);
  await client.page.close();
}
await browser.close();
process.exit(0);
