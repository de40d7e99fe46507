// JsSIP over ws and SIP.js over wss register from Chromium, call and are called. SIPp and baresip return all audio, so a
// page that hears its own tone has audio in both directions. Reads the variables of clients.mjs, the addresses SIP_UDP,
// SIP_WS and SIP_WSS, and FREE_PORTS, the first of eight. Writes into the current folder.
import assert from "node:assert/strict";
import {spawn} from "node:child_process";
import {writeFileSync} from "node:fs";
import {createRequire} from "node:module";
import {connect} from "node:net";
import {fileURLToPath} from "node:url";
import {HTTP_URL, hasTone, launchBrowser, load, until} from "../sdks/clients.mjs";

const {SDK, SIP_UDP, SIP_WS, SIP_WSS} = process.env;
const PORT = Number(process.env.FREE_PORTS);
const password = "correct-horse-battery";
const {buildSync} = createRequire(new URL("../../web/", import.meta.url))("esbuild");
const entryPoints = [fileURLToPath(new URL("websocket/phones.js", import.meta.url))];
const [bundle] = buildSync({entryPoints, bundle: true, write: false, nodePaths: [`${SDK}/node_modules`]}).outputFiles;

async function api(method, body) {
  const token = new (load("livekit-server-sdk").AccessToken)();
  token.addSIPGrant({admin: true, call: true});
  token.addGrant({roomCreate: true});
  const headers = {"Content-Type": "application/json", Authorization: `Bearer ${await token.toJwt()}`};
  const response = await fetch(`${HTTP_URL}/twirp/${method}`, {method: "POST", headers, body: JSON.stringify(body)});
  assert(response.ok, `${method}: ${await response.clone().text()}`);
  return response.json();
}

const admin = (method, body = {}) => api(`tandem.admin.v1.Admin/${method}`, body);

function createRule(number, pin, more) {
  const rule = {dispatchRuleDirect: {roomName: `room-${number}`, pin}};
  return api("livekit.SIP/CreateSIPDispatchRule", {dispatch_rule: {numbers: [number], rule, ...more}});
}

function run(program, words) {
  const child = spawn(program, words.split(" "), {stdio: "ignore"});
  process.on("exit", () => child.kill("SIGKILL"));
  return child;
}

async function openPhone(browser, user, url, hertz) {
  await admin("CreateSIPAccount", {account: {user, password}});
  const page = await browser.newPage({permissions: ["microphone"]});
  page.on("pageerror", (error) => console.log(user, error));
  page.on("console", (message) => console.log(user, message.text()));
  await page.goto(`${HTTP_URL}/healthz`);
  await page.evaluate(bundle.text);
  await page.evaluate(`createPhone("${user}", ${hertz})`);
  const does = (method, ...values) => page.evaluate(([method, values]) => phone[method](...values), [method, values]);
  const reaches = (condition) => until(`${user}: ${condition}`, () => page.evaluate(condition));
  const hears = (other, isHeard = true) =>
    until(
      `${user} hears ${other.user}: ${isHeard}`,
      async () => hasTone(await page.evaluate("samples()"), other.hertz) === isHeard,
    );
  await does("register", {url, user, password});
  await reaches("phone.isRegistered");
  return {user, hertz, page, does, reaches, hears};
}

async function startDeskPhone() {
  await admin("CreateSIPAccount", {account: {user: "desk", password}});
  writeFileSync("accounts", `<sip:desk@${SIP_UDP}>;auth_pass=${password};answermode=auto\n`);
  writeFileSync(
    "config",
    [
      `sip_listen 127.0.0.1:${PORT}`,
      "net_interface 127.0.0.1",
      "module_path /usr/lib/baresip/modules",
      "audio_player aubridge,echo",
      "audio_source aubridge,echo",
      "audio_alert aubridge,none",
      // A folder without sounds: the end of a ringback tone would stop the echo.
      "audio_path .",
      "module g711.so",
      "module aubridge.so",
      "module_tmp account.so",
      "module_app menu.so",
      `ctrl_tcp_listen 127.0.0.1:${PORT + 3}`,
      "module_app ctrl_tcp.so",
      "",
    ].join("\n"),
  );
  run("baresip", "-f .");
  await until("the desk phone registers", async () =>
    (await commandDeskPhone("reginfo").catch(() => "")).includes("OK"),
  );
}

async function commandDeskPhone(command, params = "") {
  const [socket, text] = [connect(PORT + 3, "127.0.0.1"), JSON.stringify({command, params})];
  socket.write(`${text.length}:${text},`);
  for await (const response of socket) return response.toString();
  return "";
}

async function step(name, steps) {
  console.log(name);
  await steps();
  await until("all calls end", async () => !(await liveCalls()).length);
  for (const phone of phones) await phone.reaches("!phone.isTalking");
}

const liveCalls = async () => (await admin("ListCalls", {which: "live"})).calls ?? [];
const browser = await launchBrowser();
await startDeskPhone();
const jssip = await openPhone(browser, "jssip", `ws://${SIP_WS}`, 500);
const sipjs = await openPhone(browser, "sipjs", `wss://${SIP_WSS}`, 1000);
const phones = [jssip, sipjs];

await step("PIN, declined video, late offer, hold and ICE restart, with Opus", async () => {
  await createRule("100", "12");
  const options = {jssip: {rtcOfferConstraints: {offerToReceiveVideo: true}}, sipjs: {inviteWithoutSdp: true}};
  for (const phone of phones) {
    await phone.does("call", "100", options[phone.user]);
    await phone.reaches("phone.isTalking && mediaPath()");
    await phone.does("press", "12#");
  }
  for (const [phone, other] of [
    [jssip, sipjs],
    [sipjs, jssip],
  ]) {
    await phone.hears(other);
    await phone.does("hold");
    await phone.hears(other, false);
    await phone.does("resume");
    const before = await phone.page.evaluate("mediaPath()");
    await phone.does("restartIce");
    await phone.reaches(`mediaPath().then((path) => path && path !== "${before}")`);
    await phone.hears(other);
    await other.hears(phone);
  }
  assert.deepEqual(
    (await liveCalls()).map((call) => `${call.codec} ${call.media_encryption}`),
    ["opus dtls", "opus dtls"],
  );
  await api("livekit.RoomService/DeleteRoom", {room: "room-100"});
});

await step("G.711", async () => {
  await createRule("101", "", {media: {only_listed_codecs: true, codecs: [{name: "PCMA"}]}});
  for (const phone of phones) await phone.does("call", "101");
  await jssip.hears(sipjs);
  await sipjs.hears(jssip);
  assert.deepEqual(
    (await liveCalls()).map((call) => call.codec),
    ["PCMA", "PCMA"],
  );
  for (const phone of phones) await phone.does("hangUp");
});

for (const [index, phone] of phones.entries()) {
  await step(`SIPp calls ${phone.user}`, async () => {
    await createRule(`20${index}`, "", {attributes: {"tandem.ring.accounts": phone.user}});
    const ports = `-p ${PORT + 2} -mp ${PORT + 4}`;
    const sipp = run(
      "sipp",
      `-sn uac ${SIP_UDP} -s 20${index} -i 127.0.0.1 ${ports} -rtp_echo -m 1 -d 120000 -nostdin`,
    );
    await phone.hears(phone);
    await phone.does("hangUp");
    await until("SIPp gets a BYE", () => sipp.exitCode !== null);
  });
  await step(`${phone.user} calls the desk phone`, async () => {
    await phone.does("call", "desk");
    await phone.hears(phone);
    await phone.does("hangUp");
  });
}

await step("the desk phone calls jssip, which transfers it to sipjs", async () => {
  await commandDeskPhone("dial", "jssip");
  await jssip.hears(jssip);
  await jssip.does("transfer", "sipjs");
  await sipjs.hears(sipjs);
  await commandDeskPhone("hangup");
});

await browser.close();
process.exit(0);
