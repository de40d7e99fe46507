// Tests the phone in the page of `tandem dev`. The node has the routing of examples/voice-agent, and an agent that returns
// all audio. If SCREENSHOTS names a folder, pictures of the page are written there. Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {HTTP_URL, TIMEOUT, launchBrowser, until} from "../sdks/clients.mjs";

const browser = await launchBrowser();
const page = await browser.newPage({viewport: {width: 1200, height: 900}});
const errors = [];
page.setDefaultTimeout(TIMEOUT);
page.on("pageerror", (error) => errors.push(error.message));

async function inspect(name) {
  for (const width of [390, 1200]) {
    await page.setViewportSize({width, height: 900});
    const isCutOff = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
    assert(!isCutOff, `${name}: the page is wider than ${width} pixels`);
    if (process.env.SCREENSHOTS) await page.screenshot({path: `${process.env.SCREENSHOTS}/${name}-${width}.png`, fullPage: true});
  }
}

async function dial(number) {
  await page.getByLabel("Number to dial").fill(number);
  await page.keyboard.press("Enter");
}

function isSpeakerLoud() {
  const speaker = document.getElementById("speaker");
  if (!window.analyser) {
    const context = new AudioContext({sampleRate: 8000});
    window.input = context.createMediaStreamSource(speaker.srcObject);
    window.analyser = input.connect(new AnalyserNode(context, {fftSize: 8192}));
  }
  const samples = new Float32Array(analyser.fftSize);
  analyser.getFloatTimeDomainData(samples);
  return !speaker.paused && samples.some((sample) => sample > 0.05);
}

await page.goto(HTTP_URL);
await dial("999");
await page.getByText(/^Rejected with 404/).waitFor();
await page.getByText("Remedy", {exact: true}).waitFor();
await inspect("rejected");

await dial("100");
await page.getByRole("status").getByText("connected").waitFor();
await page.getByText("Admitted", {exact: true}).waitFor();
const steps = page.locator(".steps");
assert.match(await steps.textContent(), /^Trunkthis machineRulereceptionRoomcall_browser_/);
const ruleLink = await steps.getByRole("link", {name: "reception"}).evaluate((link) => link.href);
assert(ruleLink.startsWith(`${HTTP_URL}/console#/`), ruleLink);
await until("the echo of the fake microphone's beeps", () => page.evaluate(isSpeakerLoud));
await inspect("connected");

await page.getByRole("button", {name: "End the call"}).click();
await page.getByText("You hung up.").waitFor();
await page.getByText("SIP messages").click();
await page.getByLabel("Message ladder").getByText("BYE").filter({visible: true}).first().waitFor();
await inspect("ended");

await browser.close();
assert.deepEqual(errors, []);
