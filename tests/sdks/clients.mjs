// Clients of LiveKit's unmodified SDKs for browsers and Node.js that send a tone and know whom they hear. Reads
// LIVEKIT_URL, LIVEKIT_API_KEY, LIVEKIT_API_SECRET, ROOM and SDK, the folder with the packages.
import {execFileSync} from "node:child_process";
import {createRequire} from "node:module";
import {setTimeout} from "node:timers/promises";

export const load = createRequire(`${process.env.SDK}/`);
export const HTTP_URL = process.env.LIVEKIT_URL.replace("ws", "http");
export const TIMEOUT = 60_000;
const RATE = 8000;
// In samples: 20 ms, and the 128 ms that are judged.
const FRAME = RATE / 50;
const WINDOW = 1024;

export async function until(text, condition) {
  for (const deadline = Date.now() + TIMEOUT; !(await condition()); await setTimeout(100)) {
    if (Date.now() > deadline) throw new Error(`${text}: not in ${TIMEOUT} ms`);
  }
}

export function token(identity, grants = {roomJoin: true, room: process.env.ROOM}) {
  const token = new (load("livekit-server-sdk").AccessToken)(undefined, undefined, {identity});
  token.addGrant(grants);
  return token.toJwt();
}

/** Whether a frequency has most of the power of samples between -1 and 1 (Goertzel). */
export function hasTone(samples, hertz) {
  const factor = 2 * Math.cos(2 * Math.PI * hertz / RATE);
  let [last, before, power] = [0, 0, 0];
  for (const sample of samples) [last, before, power] = [sample + factor * last - before, last, power + sample ** 2];
  return power > 0.1 && 2 * (last ** 2 + before ** 2 - factor * last * before) / samples.length > power / 2;
}

export function launchBrowser(extraArguments = []) {
  return load("playwright-core").chromium.launch({
    executablePath: execFileSync("sh", ["-c", "command -v chromium"]).toString().trim(),
    args: [
      "--use-fake-ui-for-media-stream", "--use-fake-device-for-media-stream", "--disable-background-networking",
      "--disable-component-update", "--disable-sync", "--no-first-run", "--disable-quic", "--disable-gpu",
      "--autoplay-policy=no-user-gesture-required", "--allow-loopback-in-peer-connection", "--ignore-certificate-errors",
      ...extraArguments,
    ],
  });
}

/** The latest samples that a page with a global `room` has received from a participant. */
export function samplesOf(page, identity) {
  return page.evaluate(([identity, sampleRate, fftSize]) => {
    const [publication] = room.remoteParticipants.get(identity)?.audioTrackPublications.values() ?? [];
    const track = publication?.track;
    if (!track) return [];
    if (!track.analyser) {
      // Chromium decodes a track only while an element plays it.
      track.attach();
      const context = window.listening ??= new AudioContext({sampleRate});
      track.input = context.createMediaStreamSource(new MediaStream([track.mediaStreamTrack]));
      track.analyser = track.input.connect(new AnalyserNode(context, {fftSize}));
    }
    const samples = new Float32Array(fftSize);
    track.analyser.getFloatTimeDomainData(samples);
    return [...samples];
  }, [identity, RATE, WINDOW]);
}

/** Runs in a page, and delays each description of the node, so that the first packets of a track overtake it. */
export function delayDescriptions() {
  const {setRemoteDescription} = RTCPeerConnection.prototype;
  RTCPeerConnection.prototype.setRemoteDescription = async function (description) {
    await new Promise((resolve) => window.setTimeout(resolve, 300));
    return setRemoteDescription.call(this, description);
  };
}

/** Joins with a page. `prepare` runs in it before, with `argument`. */
export async function browserClient(browser, identity, hertz, prepare = () => {}, argument = null) {
  const page = await browser.newPage({permissions: ["microphone"]});
  await page.goto(HTTP_URL);
  await page.evaluate(prepare, argument);
  await page.evaluate(async ([url, token, frequency]) => {
    room = new LivekitClient.Room();
    window.events = [];
    for (const event of ["reconnecting", "disconnected", "moved"]) room.on(event, () => events.push(event));
    await room.connect(url, token);
    const context = new AudioContext();
    const tone = new OscillatorNode(context, {frequency});
    const {stream} = tone.connect(new GainNode(context, {gain: 0.15})).connect(context.createMediaStreamDestination());
    tone.start();
    await room.localParticipant.publishTrack(stream.getAudioTracks()[0], {source: "microphone"});
  }, [process.env.LIVEKIT_URL, await token(identity), hertz]);
  const hears = async (other, hertz) => hasTone(await samplesOf(page, other), hertz);
  return {identity, page, hears, events: () => page.evaluate(() => events)};
}

/** Joins with @livekit/rtc-node. */
export async function nodeClient(identity, hertz) {
  const {AudioFrame, AudioSource, AudioStream, LocalAudioTrack, Room, TrackKind, TrackPublishOptions, TrackSource} = load("@livekit/rtc-node");
  const [room, audio, events] = [new Room(), {}, []];
  for (const event of ["reconnecting", "disconnected", "moved"]) room.on(event, () => events.push(event));
  room.on("trackSubscribed", async (track, _, {identity}) => {
    if (track.kind !== TrackKind.KIND_AUDIO) return;
    for await (const {data} of new AudioStream(track, {sampleRate: RATE, numChannels: 1, frameSizeMs: 100})) {
      audio[identity] = {at: Date.now(), samples: Float32Array.from(data, (sample) => sample / 32768)};
    }
  });
  await room.connect(process.env.LIVEKIT_URL, await token(identity), {autoSubscribe: true, dynacast: false});
  const source = new AudioSource(RATE, 1);
  const options = new TrackPublishOptions({source: TrackSource.SOURCE_MICROPHONE});
  const track = await room.localParticipant.publishTrack(LocalAudioTrack.createAudioTrack("voice", source), options);
  (async () => {
    for (let at = 0; !events.includes("disconnected"); at += FRAME) {
      const tone = Int16Array.from({length: FRAME}, (_, n) => 6000 * Math.sin(2 * Math.PI * hertz * (at + n) / RATE));
      await source.captureFrame(new AudioFrame(tone, RATE, 1, FRAME));
    }
  })();
  const hears = (other, hertz) => audio[other]?.at > Date.now() - 1000 && hasTone(audio[other].samples, hertz);
  return {identity, room, track, hears, events: () => events};
}
