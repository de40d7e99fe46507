// Joins a room on the page of `tandem dev` in Firefox; see `firefox`.
import {spawn} from "node:child_process";
import {once} from "node:events";
import {mkdtempSync, rmSync} from "node:fs";
import {tmpdir} from "node:os";
import {HTTP_URL, browserClient, delayDescriptions, launchBrowser, load, nodeClient, until} from "../sdks/clients.mjs";

const HERTZ = 700;
const firefox = await load("puppeteer-core").launch({
  browser: "firefox",
  executablePath: "/usr/bin/firefox-esr",
  extraPrefsFirefox: {
    "media.navigator.streams.fake": true,
    "media.navigator.audio.fake_frequency": HERTZ,
    "media.navigator.permission.disabled": true,
  },
});

async function check(text, condition) {
  await until(text, condition);
  console.log(`ok: ${text}`);
}

/** Starts a node with these options, joins a room on its page, and passes the page to `test`. */
async function withPage(options, test) {
  const folder = mkdtempSync(`${tmpdir()}/firefox-`);
  const node = spawn(process.env.TANDEM, ["dev", "--data-dir", folder, ...options], {stdio: "ignore"});
  try {
    await until("the node", () => fetch(HTTP_URL).catch(() => false));
    const page = await firefox.newPage();
    await page.goto(HTTP_URL);
    await page.evaluate(delayDescriptions);
    await page.type("input[name=name]", "fox\n");
    await test(page);
    await page.close();
  } finally {
    node.kill("SIGKILL");
    await once(node, "exit");
    rmSync(folder, {recursive: true});
  }
}

const shows = (page, text) => page.evaluate((text) => document.body.innerText.includes(text), text);

/** Reads the statistics, because Firefox runs no AudioContext on a machine without a sound card. */
const hears = (page, identity) => page.evaluate(async (identity) => {
  const [publication] = room.remoteParticipants.get(identity)?.audioTrackPublications.values() ?? [];
  const stats = await publication?.track?.receiver.getStats();
  return [...stats?.values() ?? []].some((one) => one.type === "inbound-rtp" && one.audioLevel > 0.02);
}, identity);

/** Waits until a page has decoded 20 new frames of a camera, at more than its smallest size. */
async function checkVideo(page, identity) {
  const read = () => page.evaluate(async (identity) => {
    const track = room.remoteParticipants.get(identity).getTrackPublication("camera")?.track;
    const stats = await track?.receiver.getStats();
    return [...stats?.values() ?? []].find((one) => one.type === "inbound-rtp") ?? {};
  }, identity);
  const before = (await read()).framesDecoded ?? 0;
  await check(`video from ${identity}`, async () => {
    const {framesDecoded, frameWidth} = await read();
    return framesDecoded > before + 20 && frameWidth > 320;
  });
}

await withPage([], (page) => check("the page names the remedy for the loopback", () => shows(page, "--webrtc-ip")));

await withPage(["--webrtc-ip", "198.18.0.1"], async (page) => {
  await check("joined", () => shows(page, "You joined the room lobby."));
  await page.locator("::-p-text(Make a test call)").click();
  await check("the test phone is heard", () => hears(page, "phone-test"));

  // With the test phone, these need more than the three audio sections of Firefox's first offer.
  const programs = [];
  for (const identity of ["max", "mia", "moe"]) {
    const program = await nodeClient(identity, 1000);
    programs.push(program);
    await check(`audio with ${identity}`, async () => program.hears("fox", HERTZ) && await hears(page, identity));
  }

  // The section of a track that has ended is used again.
  await programs[0].room.disconnect();
  await check("max has left", () => shows(page, "max left."));
  programs[0] = await nodeClient("meg", 1000);
  await check("audio from meg", () => hears(page, "meg"));

  // Each program would decode both videos, which overloads two cores.
  for (const program of programs) await program.room.disconnect();
  const chromium = await launchBrowser();
  const {page: ben} = await browserClient(chromium, "ben", 1300, delayDescriptions);
  for (const [identity, sender, receiver] of [["ben", ben, page], ["fox", page, ben]]) {
    await receiver.evaluate(() => void room.on("dataReceived", () => window.hasData = true));
    await sender.evaluate(async () => void await room.localParticipant.setCameraEnabled(true));
    await checkVideo(receiver, identity);
    await sender.evaluate(() => room.localParticipant.publishData(Uint8Array.of(1), {reliable: true}));
    await check(`data from ${identity}`, () => receiver.evaluate(() => window.hasData));
  }
  // The camera must survive the next offer.
  await nodeClient("mo", 1000);
  await check("audio from mo", () => hears(page, "mo"));
  await checkVideo(ben, "fox");
  await chromium.close();
});
await firefox.close();
process.exit(0);
