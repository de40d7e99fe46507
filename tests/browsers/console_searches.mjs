// Checks on an empty node that the console's searches find what the node has, and that its screens and the call page say
// what is so. Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {once} from "node:events";
import {createServer} from "node:http";
import {HTTP_URL, until} from "../sdks/clients.mjs";
import {browser, button, dialog, download, expecting, field, follow, inspect, open, page, problems, see} from "./console/browser.mjs";
import {call} from "./console/phones.mjs";
import {api} from "./console/traffic.mjs";

const NUMBER = "+49305551277";
const SPELLINGS = ["030 5551277", "0049305551277", "+49 30 555 1277"];
const DIRECT = {dispatch_rule_direct: {room_name: "desk"}};
const createRule = (dispatch_rule) => api("CreateSIPDispatchRule", {dispatch_rule: {rule: DIRECT, ...dispatch_rule}});
const localTime = (time) => new Date(time).toLocaleString("sv");
const isInvalid = (name) => field(name).and(page.locator("[aria-invalid=true]")).waitFor();

let receiver, record;

async function signIn(key, secret) {
  await field("API key").fill(key);
  await field("API secret").fill(secret);
  await page.keyboard.press("Enter");
}

async function hangUpWhilePaused() {
  receiver = createServer((_, response) => response.writeHead(503).end()).listen(0, "127.0.0.1").unref();
  await once(receiver, "listening");
  const webhook = {url: `http://127.0.0.1:${receiver.address().port}/down`, events: ["call-started"]};
  await api("Apply", {draft: {objects: [{webhook}]}});
  const numbers = ["+49305551200..+49305551299"];
  await api("CreateSIPInboundTrunk", {trunk: {name: "Berlin", numbers, allowed_addresses: ["127.0.0.0/8"]}});
  await createRule({name: "Desk", numbers: [NUMBER], attributes: {"sip.recording": "true"}});
  await call(NUMBER, 0);
  [record] = (await api("ListCalls")).calls;

  await open("calls?direction=inbound");
  await signIn("devkey", "secret");
  await follow(/ → /);
  await page.locator(".steps").getByRole("link", {name: "desk", exact: true}).waitFor();
  await button("Pause updates").click();
  await button("Hang up").click();
  await button("Hang up", dialog).click();
  await see(/^BYE$/);
  await see("Somebody ended the call");
  await button("Resume updates").click();
  await page.getByRole("main").getByRole("link", {name: "Calls"}).click();
  assert.equal(await field("Direction").inputValue(), "inbound");
}

async function findCall(values, isFound) {
  for (const [name, text] of Object.entries(values)) await field(name).fill(text);
  await see(isFound ? `→ ${NUMBER}` : "No call matches these filters.");
}

async function times() {
  const start = Date.parse(record.started_at);
  const [today, yesterday] = [start, start - 86_400_000].map((time) => localTime(time).slice(0, 10));
  await field("Time").selectOption("range");
  await findCall({Since: yesterday, Until: yesterday}, false);
  assert.equal(String(await download("JSON lines")), "");
  await findCall({Until: localTime(start).slice(0, 16)}, true);
  await findCall({Until: today}, true);
  assert.equal(JSON.parse(await download("JSON lines")).recording_ids.length, 1);
  for (const [name, text] of [["Until", "2020-01-01"], ["Since", "2020-02-30"]]) {
    await field(name).fill(text);
    await isInvalid(name);
    assert(await button("CSV").isDisabled());
  }
  await inspect("search-errors");
  await open("calls?since=2020-03-04");
  await until("the link's time", async () => (await field("Since").inputValue()) === "2020-03-04");
}

async function numbers() {
  await api("CreateProject", {settings: {name: "Dentist", numbers: {values: ["+442079460100..+442079460199"]}}});
  for (const spelling of SPELLINGS) {
    await findCall({Number: "+1999"}, false);
    await findCall({Number: spelling}, true);
  }
  await expecting(/400/, async () => {
    await field("Number").fill("+4930x");
    await isInvalid("Number");
    assert(await button("CSV").isDisabled());
  });
  const searches = [
    ["numbers", "030 5551250", "+49305551200..+49305551299"],
    ["projects", "+44 20 7946 0123", "Dentist"],
    ["projects", "020 7946 0123", "Dentist"],
  ];
  for (const [path, text, found] of searches) {
    await open(`${path}?search=999999`);
    await see(/^No(thing| number) matches/);
    await field("Search").fill(text);
    await see(found);
  }
}

async function webhooks() {
  await open(`webhooks?search=${record.call_id}`);
  await see(/have not reached http:\/\/127\.0\.0\.1:\d+\/down/);
  await see("The next attempt is");
  await see("call-started");
  assert(await button("Resend failed events").isDisabled());
  await inspect("webhooks-failing");
  await field("Search").fill("no such room");
  await see("Nothing matches the search.");
  const [event] = (await api("ListWebhookEvents")).events;
  await api("DeleteWebhook", {id: event.receiver});
  await see("was deleted");
  await assert.rejects(api("ResendWebhookEvents", {filter: {receiver: event.receiver}}), /no longer exists/);
}

async function dryRun(parameters) {
  await open("overview");
  await see("Latest calls");
  await open(`dry-run?${new URLSearchParams({from: "+4940111", source: "127.0.0.1", ...parameters})}`);
}

async function remedies() {
  const {items} = await api("ListSIPDispatchRule");
  await api("DeleteSIPDispatchRule", {sip_dispatch_rule_id: items[0].sip_dispatch_rule_id});
  await createRule({name: "Spam", numbers: ["+49305551201"], attributes: {"tandem.route.refuse": "486"}});
  await dryRun({to: "+49305551202"});
  await follow("Create a rule");
  await page.getByRole("heading", {name: /^New /}).waitFor();

  const twiml = "<Response><Say>Hello</Say><Record/></Response>";
  await createRule({name: "Mailbox", numbers: ["+49305551203"], attributes: {"tandem.voice.twiml": twiml}});
  const menu = {"tandem.menu.prompt": "Press 1", "tandem.menu.key.1": "rule:Mailbox"};
  await createRule({name: "Menu", numbers: ["+49305551204"], attributes: menu});
  await dryRun({to: "+49305551204", keys: "71"});
  await see("The menu of rule Menu has no key 7.");
  await see("The caller reaches voicemail");
}

async function callPage() {
  const ruleNames = async () => (await api("ListSIPDispatchRule")).items.map(({name}) => name);
  await page.goto(HTTP_URL);
  await field("Your name").fill("Anna");
  await page.keyboard.press("Enter");
  await button("Let callers in").click();
  await see("Only calls that no other rule takes now enter this room.");
  for (const isAdmitted of [false, true]) {
    await button("Let callers in").click();
    await page.getByRole("button", {name: "Let callers in", pressed: isAdmitted}).waitFor();
    await until("the rule of the room", async () => (await ruleNames()).includes("Room lobby") === isAdmitted);
  }
  await button("Make a test call").click();
  await see("Test phone joined.");
  await page.keyboard.type("42#");
  await see("Sent: 42#");
  await inspect("call-page");
  await button("Leave").click();
  await until("the end of the test call", async () => (await api("ListCalls", {which: "live"})).calls.length === 0);
  await until("the removal of the rule", async () => !(await ruleNames()).includes("Room lobby"));
}

async function customer() {
  const {project, secret} = await api("CreateProject", {settings: {name: "Bakery"}});
  await open("usage");
  await field("Limits today").getByRole("link", {name: "Bakery"}).waitFor();
  await button("Sign out").click();
  await field("API key").waitFor();
  const foreign = (await api("ListProjects", {search: "Dentist"})).items[0].id;
  await expecting(/40[34]/, async () => {
    await page.goto(`${HTTP_URL}/console?project=${foreign}#/rules`);
    await signIn(project.first_key, secret);
    await see("so this is your own");
    await follow("Projects");
    await see(/^Active$/);
    await api("UpdateProject", {id: project.id, settings: {state: "suspended"}});
    await see(/^Suspended$/);
    await follow("Overview");
    await see("Not available.");
    assert.equal(await page.getByText("is suspended").count(), 1);
    await api("UpdateProject", {id: project.id, settings: {state: "active"}});
    await see(/^Live$/);
  });
  await page.setViewportSize({width: 1280, height: 600});
  const {y, height} = await button("Sign out").boundingBox();
  assert(y + height <= 600, "Sign out is below the fold");
}

try {
  for (const part of [hangUpWhilePaused, times, numbers, webhooks, remedies, callPage, customer]) {
    await part();
    console.log(part.name);
  }
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error([...new Set(problems)].join("\n"));
