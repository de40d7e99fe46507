#!/usr/bin/env bash
# VideoSDK's server SDK 0.1.1 (npm) repeats the request that places a phone call after HTTP 429, twice, and does not read Retry-After.
# A server that answers 429 when the callee is busy makes the same person's phone ring three times.
# Expected (RFC 9110 §9.2.2): a POST is not repeated without knowledge that the first one had no effect.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
npm install --silent --no-fund --no-audit --prefix "$folder" @videosdk.live/server-sdk@0.1.1 >/dev/null
NODE_PATH="$folder/node_modules" node - <<'JAVASCRIPT'
const assert = require('assert'), http = require('http');
const { VideoSDK } = require('@videosdk.live/server-sdk');

async function requestsAfter(status) {
  const times = [];
  const server = http.createServer((request, response) => {
    times.push(Date.now());
    request.resume().on('end', () => response.writeHead(status, { 'Retry-After': '3600' }).end('{"message":"busy"}'));
  });
  await new Promise(ready => server.listen(0, '127.0.0.1', ready));
  const client = new VideoSDK({ apiKey: 'key', secret: 'secret', apiEndpoint: `http://127.0.0.1:${server.address().port}` });
  await assert.rejects(client.sip.calls.create({ callTo: '+14155550100', gatewayId: 'gateway', roomId: 'room' }));
  server.close();
  return times.length;
}

(async () => {
  const found = { 429: await requestsAfter(429), 409: await requestsAfter(409), 503: await requestsAfter(503) };
  console.log('@videosdk.live/server-sdk 0.1.1 | requests to place one call, by status:', found);
  assert.deepEqual(found, { 429: 3, 409: 1, 503: 1 }, 'the behaviour has changed');
})();
JAVASCRIPT
