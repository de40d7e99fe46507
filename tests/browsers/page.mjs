// Tests the page of `tandem dev` in Chromium with a caller, who sends a tone of 440 Hz, presses 7 after the line "heard",
// and hangs up after the line "done". After the line "alone", SIPp calls and returns all audio. If SCREENSHOTS names a
// folder, pictures of the page are written there. Exits with 0 if all checks pass.
import {HTTP_URL, TIMEOUT, hasTone, launchBrowser, samplesOf, until} from "../sdks/clients.mjs";

const browser = await launchBrowser();
const errors = [];

async function open(name, width) {
  const context = await browser.newContext({viewport: {width, height: 900}});
  const page = await context.newPage();
  page.setDefaultTimeout(TIMEOUT);
  page.on("pageerror", (error) => errors.push(error.message));
  page.on("console", (message) => message.type() === "error" && errors.push(message.text()));
  await page.goto(HTTP_URL);
  // By keyboard alone.
  await page.getByLabel("Your name").fill(name);
  await page.keyboard.press("Enter");
  await page.getByText("You joined the room lobby.").waitFor();
  const hidden = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
  if (hidden) errors.push(`the page is wider than ${width} pixels`);
  return page;
}

const anna = await open("Anna", 1600);
const ben = await open("Ben", 390);
await anna.getByRole("button", {name: "Let callers in"}).click();
await anna.getByText("Calls to this node now enter this room.").waitFor();
console.log("ready");

for (const page of [anna, ben]) {
  await page.getByRole("listitem").filter({hasText: /^Phone .*speaking/}).waitFor();
  await until("the caller's tone", async () => hasTone(await samplesOf(page, "sip_anna"), 440));
  if (process.env.SCREENSHOTS) await page.screenshot({path: `${process.env.SCREENSHOTS}/${page.viewportSize().width}.png`, fullPage: true});
}
console.log("heard");

// The page itself shows no video, but programs of the same SDK in its room do.
await anna.evaluate(() => room.localParticipant.setCameraEnabled(true));
await until("the video", () => ben.evaluate(() => {
  window.video ??= room.remoteParticipants.get("Anna").getTrackPublication("camera")?.track?.attach();
  return window.video?.videoWidth >= 320 && video.getVideoPlaybackQuality().totalVideoFrames > 5;
}));
await anna.evaluate(() => room.localParticipant.setCameraEnabled(false));
await ben.getByText(/pressed 7/).waitFor();
await ben.getByRole("button", {name: "Leave"}).click();
await anna.getByText("Ben left.").waitFor();
console.log("done");
await anna.getByText(/^Phone .* left: /).waitFor();

// The test phone greets, and SIPp has only the beeps of the fake microphone to return.
const isLoud = async (identity) => (await samplesOf(anna, identity)).some((sample) => sample > 0.05);
await anna.getByRole("button", {name: "Make a test call"}).click();
await until("the test phone", () => isLoud("phone-test"));
await anna.getByRole("button", {name: "Hang up"}).click();
await anna.getByText(/^Test phone left: /).waitFor();
console.log("alone");
await until("the echo of SIPp", () => isLoud("sip_sipp"));
await anna.getByRole("button", {name: "Hang up"}).click();
await anna.getByText(/sipp left: /).waitFor();
await browser.close();
if (errors.length > 0) throw new Error(errors.join("\n"));
