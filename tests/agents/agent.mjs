// A worker of the unmodified @livekit/agents, whose agent greets on start. agent.py describes its metadata and events.
// With `keys_only` in the metadata, the agent does not listen, which saves processor time, and says hello to each key.
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { AutoSubscribe, ServerOptions, beta, cli, defineAgent, llm, voice, workflows } from '@livekit/agents';
import { RoomEvent } from '@livekit/rtc-node';
import { RoomServiceClient, SipClient } from 'livekit-server-sdk';
import { EnergyVAD, ParrotLLM, ToneSTT, ToneTTS, tone } from './models.mjs';

const SUPERVISOR_RINGING_MS = 3000;
// The framework's player of background audio does not resample.
const MUSIC_RATE = 48000;

function report(job, event, value = null) {
  appendFileSync(process.env.EVENTS, JSON.stringify({ room: job.job.room.name, event, value }) + '\n');
}

function tools(job, plan, session) {
  const hangUp = llm.tool({
    name: 'hang_up',
    description: 'Says goodbye, and ends the call as soon as the framework has played the word.',
    execute: async () => {
      const phone = (await job.waitForParticipant()).identity;
      // The handle of the speech ends later than its audio, which would hide a BYE that comes too early.
      const played = once(session.output.audio, 'playbackFinished');
      session.say('goodbye');
      await played;
      if (plan.hang_up === 'delete_room') {
        await job.deleteRoom();
      } else if (plan.hang_up === 'remove_participant') {
        await new RoomServiceClient(job.info.url).removeParticipant(job.room.name, phone);
      } else {
        const payload = JSON.stringify({ headers: { 'X-Outcome': 'solved' } });
        await job.agent.performRpc({ destinationIdentity: phone, method: 'lk.sip.EndCall', payload });
      }
    },
  });
  const pressKeys = llm.tool({
    name: 'press_keys',
    description: "Sends keys with the framework's own tool.",
    execute: async (_, options) => {
      await beta.sendDtmfEvents.execute({ events: [...'90*#'] }, options);
    },
  });
  const transfer = llm.tool({
    name: 'transfer',
    description: 'Calls the supervisor. Leaves if the supervisor takes the call, and apologises otherwise.',
    execute: async () => {
      const options = {
        sipCallTo: '+15550400',
        sipTrunkId: plan.supervisor,
        ringingTimeout: SUPERVISOR_RINGING_MS,
        holdAudio: tone('music', MUSIC_RATE),
      };
      try {
        await new workflows.WarmTransferTask(options).run();
      } catch (error) {
        if (!(error instanceof llm.ToolError)) throw error;
        report(job, 'transfer', 'failed');
        session.say('sorry');
        return;
      }
      report(job, 'transfer', 'done');
      job.shutdown();
    },
  });
  return [hangUp, pressKeys, transfer];
}

class Receptionist extends voice.Agent {
  async onEnter() {
    this.session.say('greeting');
  }
}

async function serve(job) {
  report(job, 'started', process.pid);
  const plan = JSON.parse(job.job.metadata);
  job.room.on(RoomEvent.Reconnected, () => report(job, 'rejoined', Date.now() / 1000));
  job.room.on(RoomEvent.DtmfReceived, (_, digit) => report(job, 'key', digit));
  await job.connect(undefined, plan.keys_only ? AutoSubscribe.SUBSCRIBE_NONE : AutoSubscribe.SUBSCRIBE_ALL);
  report(job, 'joined');
  const session = new voice.AgentSession({
    vad: new EnergyVAD(),
    stt: new ToneSTT(),
    llm: new ParrotLLM(),
    tts: new ToneTTS(),
    // The defaults use models of their own.
    turnHandling: { turnDetection: 'vad', interruption: { mode: 'vad' } },
    // By default, the agent ignores the caller for the first 3 s of its speech.
    aecWarmupDuration: null,
  });
  const agent = new Receptionist({ instructions: '', tools: tools(job, plan, session) });
  await session.start({ agent, room: job.room, record: false, inputOptions: { audioEnabled: !plan.keys_only } });
  if (plan.keys_only) {
    job.room.on(RoomEvent.DtmfReceived, () => session.say('hello'));
  }
  if (plan.dial) {
    const options = { participantIdentity: 'callee', dtmf: plan.extension, waitUntilAnswered: true };
    await new SipClient(job.info.url).createSipParticipant(plan.dial, '+15550300', job.room.name, options);
  }
}

export default defineAgent({ entry: serve });

// The process of each job imports this file, too.
const file = fileURLToPath(import.meta.url);
if (process.argv[1] === file) {
  cli.runApp(new ServerOptions({
    agent: file,
    agentName: 'receptionist',
    host: '127.0.0.1',
    port: Number(process.env.HEALTH_PORT),
    numIdleProcesses: 1,
    // The default load is that of the whole machine, which other tests keep busy.
    loadFunc: async () => 0,
    initializeProcessTimeout: 60_000,
  }));
}
