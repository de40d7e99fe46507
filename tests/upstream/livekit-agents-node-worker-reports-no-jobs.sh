#!/usr/bin/env bash
# A worker of @livekit/agents 1.9.0 (npm) tells the server nothing about a job after it has accepted it. It does not name the
# running job when it registers again after a lost connection, and it does not report the end of the job.
# Expected, as livekit-agents for Python does: `migrateJob` after the second registration, and `updateJob` at the end.
# Version 1.12.0 sends both, but older workers are still in use.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-fund --no-audit --ignore-scripts --prefix . \
    @livekit/agents@1.9.0 @livekit/rtc-node@0.13.35 @livekit/protocol@1.54.1 ws@8.21.0 >/dev/null
cat >agent.mjs <<'JAVASCRIPT'
import { existsSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { defineAgent } from '@livekit/agents';

export default defineAgent({
  entry: async job => {
    writeFileSync('started', '');
    while (!existsSync('finish')) await setTimeout(50);
    job.shutdown();
  },
});
JAVASCRIPT
cat >server.mjs <<'JAVASCRIPT'
import assert from 'node:assert';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { AgentServer, ServerOptions, initializeLogger } from '@livekit/agents';
import { ServerMessage, WorkerMessage } from '@livekit/protocol';
import { WebSocketServer } from 'ws';

const job = { id: 'AJ_1', room: { sid: 'RM_1', name: 'room' } };
// The kinds of messages that the worker has sent, for each connection.
const connections = [];
const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
server.on('connection', socket => {
  const kinds = new Set();
  connections.push(kinds);
  const send = message => socket.send(ServerMessage.fromJson(message).toBinary());
  socket.on('message', data => {
    const kind = WorkerMessage.fromBinary(data).message.case;
    kinds.add(kind);
    if (kind === 'register') send({ register: { workerId: `AW_${connections.length}` } });
    if (kind === 'register' && connections.length === 1) send({ availability: { job } });
    if (kind === 'availability') send({ assignment: { job, token: 'unused' } });
  });
});
await once(server, 'listening');

async function until(condition) {
  while (!condition()) await setTimeout(50);
}

initializeLogger({ pretty: false, level: 'silent' });
const worker = new AgentServer(new ServerOptions({
  agent: resolve('agent.mjs'), wsURL: `ws://127.0.0.1:${server.address().port}`, apiKey: 'key', apiSecret: 'secret',
  host: '127.0.0.1', logLevel: 'silent', numIdleProcesses: 1, initializeProcessTimeout: 60_000, loadFunc: async () => 0,
}));
worker.run();
await until(() => existsSync('started'));
server.clients.forEach(socket => socket.close());
// The first report of the load comes some seconds after the registration.
await until(() => connections[1]?.has('updateWorker'));
assert.equal(worker.activeJobs.length, 1);
writeFileSync('finish', '');
await until(() => worker.activeJobs.length === 0);
await setTimeout(3000);
const found = [...connections[1]];
await worker.close();
console.log('@livekit/agents 1.9.0 | messages from the second registration until 3 s after the end of the job:', found.join(', '));
assert.deepEqual(found, ['register', 'updateWorker'], 'the behaviour has changed');
process.exit(0);
JAVASCRIPT
timeout 120 node server.mjs 2>errors | grep '^@livekit' || { tail -n 20 errors; exit 1; }
