// Listens to callers with Firefox; see codecs.mjs.
import {HTTP_URL, hasTone, load, token} from "./clients.mjs";
import {codecInPage, report} from "./codecs.mjs";

const firefox = await load("puppeteer-core").launch({browser: "firefox", executablePath: "/usr/bin/firefox-esr"});
const page = await firefox.newPage();
await page.goto(HTTP_URL);
await page.evaluate(async (url, token) => {
  room = new LivekitClient.Room();
  await room.connect(url, token);
}, process.env.LIVEKIT_URL, await token("firefox"));

/** Records a participant for a moment, because Firefox runs no AudioContext on a machine without a sound card. */
const record = (identity) => page.evaluate(async (identity) => {
  const [publication] = room.remoteParticipants.get(identity)?.audioTrackPublications.values() ?? [];
  if (!publication?.track) return [];
  const recorder = new MediaRecorder(new MediaStream([publication.track.mediaStreamTrack]));
  const recorded = new Promise((resolve) => recorder.ondataavailable = resolve);
  recorder.start();
  setTimeout(() => recorder.stop(), 300);
  const file = await (await recorded).data.arrayBuffer();
  const audio = await new OfflineAudioContext(1, 1, 8000).decodeAudioData(file).catch(() => null);
  return [...audio?.getChannelData(0).slice(-1024) ?? []];
}, identity);

await report([{
  identity: "firefox",
  hears: async (caller, hertz) => hasTone(await record(caller), hertz),
  codecsOf: async (caller) => [await codecInPage(page, caller)],
}]);
