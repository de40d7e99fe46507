// Stand-ins for the models of @livekit/agents. Each word of words.json is a tone. models.py has the same for Python.
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { DEFAULT_API_CONNECT_OPTIONS, VAD, VADEventType, VADStream, llm, mergeFrames, stt, tts } from '@livekit/agents';
import { AudioFrame } from '@livekit/rtc-node';

const WORDS = JSON.parse(readFileSync(new URL('words.json', import.meta.url)));
// The words that call a tool. `connect_to_caller` belongs to the framework's warm transfer.
const TOOLS = { goodbye: 'hang_up', transfer: 'transfer', keys: 'press_keys', accept: 'connect_to_caller' };
const RATE = 24000;
const FRAMES_PER_SECOND = 10;
const AMPLITUDE = 8000;
const MIN_SPEECH_AMPLITUDE = 2000;
const END_OF_SPEECH_MS = 300;

const durationMs = frame => (1000 * frame.samplesPerChannel) / frame.sampleRate;

/** Yields the audio frames of a word. */
export async function* tone(word, rate) {
  const { hertz, seconds } = WORDS[word];
  const length = rate / FRAMES_PER_SECOND;
  // A frame holds whole periods of every word, so all frames of a word are equal.
  const samples = Int16Array.from({ length }, (_, index) => AMPLITUDE * Math.sin((2 * Math.PI * hertz * index) / rate));
  for (let count = 0; count < seconds * FRAMES_PER_SECOND; count++) {
    yield new AudioFrame(samples.slice(), rate, 1, length);
  }
}

/** Takes every loud frame for speech. */
export class EnergyVAD extends VAD {
  label = 'energy';

  constructor() {
    super({ updateInterval: 50 });
  }

  stream() {
    return new EnergyStream(this);
  }
}

class EnergyStream extends VADStream {
  speech = [];
  silenceMs = 0;

  constructor(vad) {
    super(vad);
    this.detect();
  }

  async detect() {
    while (!this.closed) {
      const { done, value: frame } = await this.inputReader.read();
      if (done) return;
      if (typeof frame === 'symbol') continue;
      if (frame.data.some(sample => sample > MIN_SPEECH_AMPLITUDE)) {
        this.silenceMs = 0;
        this.speech.push(frame);
        if (this.speech.length === 1) this.emit(VADEventType.START_OF_SPEECH, [frame]);
      } else {
        this.silenceMs += durationMs(frame);
      }
      this.emit(VADEventType.INFERENCE_DONE, [frame]);
      if (this.speech.length > 0 && this.silenceMs >= END_OF_SPEECH_MS) {
        this.emit(VADEventType.END_OF_SPEECH, this.speech);
        this.speech = [];
      }
    }
  }

  emit(type, frames) {
    this.sendVADEvent({
      type,
      frames,
      timestamp: Date.now(),
      speaking: this.speech.length > 0,
      speechDuration: this.speech.reduce((sum, frame) => sum + durationMs(frame), 0),
      silenceDuration: this.silenceMs,
      samplesIndex: 0,
      probability: 0,
      inferenceDuration: 0,
      rawAccumulatedSilence: 0,
      rawAccumulatedSpeech: 0,
    });
  }
}

/** Returns the frequency of a tone from its median period, which gaps and noise at the edges do not change. */
function frequency({ data, sampleRate }) {
  const periods = [];
  let lastCrossing = 0;
  for (let index = 1; index < data.length; index++) {
    if (data[index - 1] < 0 && data[index] >= 0) {
      const crossing = index - data[index] / (data[index] - data[index - 1]);
      periods.push(crossing - lastCrossing);
      lastCrossing = crossing;
    }
  }
  periods.sort((left, right) => left - right);
  return sampleRate / periods[Math.floor(periods.length / 2)];
}

/** Recognises the word whose frequency is nearest. */
export class ToneSTT extends stt.STT {
  label = 'tones';

  constructor() {
    super({ streaming: false, interimResults: false });
  }

  async _recognize(buffer) {
    const hertz = frequency(mergeFrames(buffer));
    const distance = word => Math.abs(WORDS[word].hertz - hertz);
    const [text] = Object.keys(WORDS).sort((left, right) => distance(left) - distance(right));
    const alternative = { text, language: 'en', startTime: 0, endTime: 0, confidence: 1 };
    return { type: stt.SpeechEventType.FINAL_TRANSCRIPT, alternatives: [alternative] };
  }
}

/** Calls the tool of the user's last word, or repeats the word. Says nothing after a tool. */
export class ParrotLLM extends llm.LLM {
  label() {
    return 'parrot';
  }

  chat({ chatCtx, toolCtx, connOptions = DEFAULT_API_CONNECT_OPTIONS }) {
    return new ParrotStream(this, { chatCtx, toolCtx, connOptions });
  }
}

class ParrotStream extends llm.LLMStream {
  async run() {
    const last = this.chatCtx.items.at(-1);
    if (last?.role !== 'user') return;
    const word = last.textContent.trim().split(' ').at(-1);
    const delta = { role: 'assistant' };
    if (word in TOOLS) {
      delta.toolCalls = [llm.FunctionCall.create({ name: TOOLS[word], args: '{}', callId: randomUUID() })];
    } else {
      delta.content = word;
    }
    this.queue.put({ id: randomUUID(), delta });
  }
}

/** Speaks one word as its tone. */
export class ToneTTS extends tts.TTS {
  label = 'tones';

  constructor() {
    super(RATE, 1, { streaming: false });
  }

  synthesize(text, connOptions, abortSignal) {
    return new ToneStream(text, this, connOptions, abortSignal);
  }
}

class ToneStream extends tts.ChunkedStream {
  label = 'tones';

  async run() {
    const id = randomUUID();
    for await (const frame of tone(this.inputText.trim(), RATE)) {
      this.queue.put({ requestId: id, segmentId: id, frame, final: false });
    }
  }
}
