// Compares the console with the command line while a cluster of three nodes is drained and fails. It prints each step that
// it needs: "restart 3", with a saved loss of calls, then "kill 3", "kill 1" and "start 1". Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {isDeepStrictEqual} from "node:util";
import {HTTP_URL, until} from "../sdks/clients.mjs";
import {browser, button, dialog, field, inspect, open, page, problems, see} from "./console/browser.mjs";
import {api, rejectedCall} from "./console/traffic.mjs";

const tandem = (...words) => String(execFileSync(process.env.TANDEM, words));
const card = (id) => page.locator(".card", {has: page.getByRole("heading", {name: `Node ${id}`, exact: true})});
const gone = (text) => page.getByText(text).first().waitFor({state: "detached"});
const loadOf = async (id) => (await api("ClusterStatus")).members[id - 1].load;

function agreesWithCommand(states) {
  return until(`the states ${states}`, async () => {
    const {members, leader_id, can_write} = JSON.parse(tandem("cluster", "status", "-o", "json"));
    const printed = members.map(({load}) => load?.state);
    const shown = await page.locator(".tiles .card-header .badge:last-child").allInnerTexts();
    const leaders = await page.locator(".tiles .card-header", {hasText: "Leader"}).locator("h2").allInnerTexts();
    return (
      isDeepStrictEqual(printed, states) &&
      isDeepStrictEqual(shown.map((text) => text.toLowerCase().replace("unreachable", "away")), states) &&
      isDeepStrictEqual(leaders, leader_id ? [`Node ${leader_id}`] : []) &&
      Boolean(leader_id) === can_write &&
      (await page.getByText(can_write ? "Accepts changes" : "Rejects changes").count()) === 1
    );
  });
}

async function act(id, verb, box) {
  await button(verb, card(id)).press("Enter");
  if (box) await dialog.getByLabel(box).press("Space");
  await button(verb, dialog).press("Enter");
  await dialog.waitFor({state: "detached"});
}

async function keptDrain() {
  await open("cluster");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await agreesWithCommand(["ready", "ready", "ready"]);
  await act(3, "Drain", "Keep the drain");
  console.log("restart 3");
  await until("the new process", async () => (await api("GetHealth")).problems.some(({check}) => check === "calls-lost"));
  await page.reload();
  await agreesWithCommand(["ready", "ready", "draining"]);
}

/** The response is made up, because this cluster has certificates from files, and so cannot issue a token. */
async function joinToken() {
  await page.route("**/CreateJoinToken", (route) => route.fulfill({json: {token: "one-time"}}));
  await button("Create token").press("Enter");
  await button("Create", dialog).press("Enter");
  await see("Run this on the new node");
  for (let presses = 0; presses < 2; presses++) await page.keyboard.press("Escape");
  await see("--token one-time");
  await button("Copy", dialog).press("Enter");
  await button("I have stored it").press("Enter");
}

async function loss() {
  await see(/1 time, last on \d+ \w+, \d\d:\d\d at node 3/);
  assert.match(await page.getByRole("link", {name: "Show calls"}).getAttribute("href"), /reason=draining/);
  await inspect("loss");
  await button("Acknowledge").click();
  await gone("calls-lost");
  assert.match(tandem("acknowledge", "calls-lost"), /acknowledged: 0/);
}

async function lastDrain() {
  await act(1, "Drain");
  await agreesWithCommand(["draining", "ready", "draining"]);
  await button("Drain", card(2)).click();
  await see("This is the last node that takes calls");
  assert(await button("Drain", dialog).isDisabled());
  await inspect("last-drain");
  await page.keyboard.press("Escape");
  await act(2, "Drain", "Reject all new calls");
  await see("No node takes new calls");
  const {call_id} = await rejectedCall((await api("ClusterStatus")).members[1], "draining");
  await open(`calls/${call_id}`);
  await see("Drained or stopped: draining");
  await see("The gateway was drained or stopped.");
  await open("cluster");
  for (const id of [1, 2, 3]) await act(id, "Undrain");
  await gone("No node takes new calls");
  assert.equal((await loadOf(3)).state, "ready");
}

async function lostQuorum() {
  const {project} = await api("CreateProject", {settings: {name: "Dentist"}});
  console.log("kill 3");
  await agreesWithCommand(["ready", "ready", "away"]);
  console.log("kill 1");
  await agreesWithCommand(["away", "ready", "away"]);
  await see("Changes need a majority of the voters.");
  assert.equal(await button("Remove").count(), 0);
  await inspect("no-quorum");
  await page.goto(`${HTTP_URL}/console?project=${project.id}#/rules`);
  await see("Changes are rejected");
  await until("the check", async () => (await api("GetHealth")).problems.some(({check, count}) => check === "writes-refused" && count === "0"));
  await open("cluster");
  console.log("start 1");
  await agreesWithCommand(["ready", "ready", "away"]);
  assert.equal(await page.locator(".alert-danger").count(), 0);
}

async function removal() {
  await act(3, "Remove");
  await agreesWithCommand(["ready", "ready"]);
  await gone("is unreachable");
}

try {
  for (const part of [keptDrain, joinToken, loss, lastDrain, lostQuorum, removal]) await part();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error([...new Set(problems)].join("\n"));
