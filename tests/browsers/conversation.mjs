// The call of tests/browsers/conversation. If SCREENSHOTS names a folder, a picture of the page is written there.
import assert from "node:assert/strict";
import {execFileSync, spawn} from "node:child_process";
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from "node:fs";
import {tmpdir} from "node:os";
import {HTTP_URL, TIMEOUT, launchBrowser, until} from "../sdks/clients.mjs";

const EXAMPLE = "examples/voice-agent";
// The first word of a turn is sometimes misheard, so the answer must not depend on it.
const QUESTION = "Can you please tell me the name of the capital of France?";

function speech(...words) {
  const options = {env: {...process.env, PYTHONPATH: EXAMPLE}, encoding: "utf8"};
  return execFileSync(process.env.PYTHON, ["tests/browsers/conversation.py", ...words], options);
}

/** Runs in the page, before its scripts. */
function keepMicrophone() {
  const open = navigator.mediaDevices.getUserMedia.bind(navigator.mediaDevices);
  navigator.mediaDevices.getUserMedia = async (constraints) => (window.microphone = await open(constraints));
}

/** Runs in the page, and records the microphone on the left and the speaker on the right. */
function startRecording() {
  const context = new AudioContext();
  const merger = new ChannelMergerNode(context, {numberOfInputs: 2});
  const streams = [microphone, document.getElementById("speaker").srcObject];
  window.inputs = streams.map((stream) => context.createMediaStreamSource(stream));
  inputs.forEach((input, channel) => input.connect(merger, 0, channel));
  window.recorder = new MediaRecorder(merger.connect(context.createMediaStreamDestination()).stream);
  recorder.start();
}

/** Runs in the page, and returns the bytes of a WebM file. */
async function stopRecording() {
  const stopped = new Promise((resolve) => (recorder.ondataavailable = resolve));
  recorder.stop();
  const {data} = await stopped;
  return [...new Uint8Array(await data.arrayBuffer())];
}

const folder = mkdtempSync(`${tmpdir()}/conversation-`);
process.on("exit", () => rmSync(folder, {recursive: true}));
speech("speak", QUESTION, `${folder}/question.wav`);

const [, command] = /```sh\n(.*)\n/.exec(readFileSync(`${EXAMPLE}/README.md`, "utf8"));
const startedAt = Date.now();
const elapsed = () => `${((Date.now() - startedAt) / 1000).toFixed(1)} s`;
const env = {...process.env, TMPDIR: folder};
const example = spawn(command, {env, detached: true, stdio: ["ignore", "pipe", "inherit"]});
let output = "";
example.stdout.on("data", (text) => (output += text));
example.stdout.pipe(process.stdout);
await until("the agent", () => output.includes("The agent is ready"));
const readyAfter = elapsed();

const browser = await launchBrowser([`--use-file-for-fake-audio-capture=${folder}/question.wav`]);
const page = await browser.newPage({viewport: {width: 1200, height: 550}});
page.setDefaultTimeout(TIMEOUT);
await page.addInitScript(keepMicrophone);
await page.goto(HTTP_URL);
await page.getByRole("button", {name: "Call this node"}).click();
await page.waitForFunction(() => document.getElementById("speaker").srcObject);
await page.evaluate(startRecording);
// The agent prints its turn when it has spoken it.
await until("the answer", () => /^user: .*^assistant: /ms.test(output));
const answeredAfter = elapsed();
if (process.env.SCREENSHOTS) await page.screenshot({path: `${process.env.SCREENSHOTS}/conversation.png`});
await page.getByRole("button", {name: "#"}).click();
await page.getByText("The other side hung up.").waitFor();
writeFileSync(`${folder}/call.webm`, Buffer.from(await page.evaluate(stopRecording)));
await browser.close();
// Ctrl-C signals the whole process group.
process.kill(-example.pid, "SIGINT");
await until("the end of the example", () => example.stdout.closed);

const [asked, heard] = JSON.parse(speech("listen", `${folder}/call.webm`));
console.log({asked, heard});
const answer = heard.find(({text}) => /Paris/.test(text));
assert.match(heard[0].text, /question/);
assert(answer, "the page did not play the answer");
assert.match(heard.at(-1).text, /good.?bye/i);
const question = asked.findLast(({end}) => end < answer.start);
console.log(`The agent was ready ${readyAfter} after the start, and had answered after ${answeredAfter}.`);
console.log(`The answer began ${(answer.start - question.end).toFixed(1)} s after the question.`);
