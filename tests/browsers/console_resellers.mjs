// Follows docs/hosting/resellers.md in the console of an empty node. Exits with 0 if three customers on one carrier each take and
// place a call, and the operator finds every call without naming its project. TANDEM names the command line.
import assert from "node:assert/strict";
import {execFile} from "node:child_process";
import {promisify} from "node:util";
import {until} from "../sdks/clients.mjs";
import {browser, button, dialog, download, field, follow, inspect, open, page, problems, see} from "./console/browser.mjs";
import {call, startCarrier} from "./console/phones.mjs";
import {api} from "./console/traffic.mjs";

const OPERATOR = {LIVEKIT_API_KEY: "devkey", LIVEKIT_API_SECRET: "secret"};
const OWN_NUMBER = "+442079460100";
const CALLER = "+441614960001";
const CALLEE = "+441614960002";
const customers = [
  {name: "Ann", typed: "+44 20 7946 0123", number: "+442079460123", outbound: "acme-out"},
  {name: "Bob", typed: "+44 20 7946 0124", number: "+442079460124", outbound: "acme-out"},
  {name: "Cem", typed: "+44 20 7946 0125", number: "+442079460125", outbound: "uk"},
];
const carrier = await startCarrier();

const row = (text) => page.getByRole("row").filter({hasText: text});
const step = (name) => page.locator(".steps li", {hasText: name});

/** Does not block, because the carrier in this process must answer meanwhile. */
async function tandem(key, command) {
  const {stdout} = await promisify(execFile)(process.env.TANDEM, command.split(" "), {env: {...process.env, ...key}});
  return stdout;
}

async function fill(values) {
  for (const [label, value] of Object.entries(values)) await field(label).fill(value);
}

async function signIn(key) {
  await fill({"API key": key.LIVEKIT_API_KEY, "API secret": key.LIVEKIT_API_SECRET});
  await page.keyboard.press("Enter");
}

async function beginObject(section, kind, values) {
  await follow(section);
  await follow(`New ${kind}`);
  await fill(values);
}

async function saveObject(result = button("Delete")) {
  await button("Review changes").click();
  await button("Save", dialog).click();
  await result.waitFor();
}

/** Confirms the open dialog, and returns the variables of the key that the console then shows. */
async function createWithKey() {
  await button("Create", dialog).click();
  const shown = await dialog.locator("pre").innerText();
  await button("I have stored it").click();
  return Object.fromEntries(shown.split("\n").map((line) => line.split("=")));
}

async function connectCarrier() {
  await beginObject("Trunks", "inbound trunk", {Name: "acme-in", Numbers: OWN_NUMBER, "Allowed addresses": "127.0.0.1"});
  await saveObject();
  await beginObject("Trunks", "outbound trunk", {Name: "acme-out", Numbers: OWN_NUMBER, Address: carrier.address});
  await saveObject();
  await beginObject("Routes", "route set", {Name: "uk", Prefix: "+44"});
  await field("Trunk or set").selectOption({label: "acme-out"});
  await saveObject();
  await follow("Projects");
  await field("Projects may use only their reserved numbers").click();
  await until("required reservations", async () => (await api("ListProjects")).reservations_required);
}

async function createProject(customer) {
  await button("New project").click();
  await fill({Name: customer.name, "Reserved numbers": customer.typed});
  for (const name of ["acme-in", customer.outbound]) await dialog.getByLabel(`${name} (`).check();
  await field("Own trunks").selectOption("forbidden");
  await dialog.getByText("Limits", {exact: true}).click();
  await fill({"Calls at once": "20", "Recordings at once at each node": "5"});
  customer.firstKey = await createWithKey();
  const {id, numbers, own_trunks, limits} = (await api("ListProjects")).items.find(({name}) => name === customer.name);
  assert.deepEqual([numbers, own_trunks, limits.concurrent_recordings], [[customer.number], "forbidden", 5]);
  customer.id = id;
}

async function raiseLimit({id, name}) {
  const before = await api("GetProject", {id});
  await button(`Edit ${id}`).click();
  await dialog.getByText("Limits", {exact: true}).click();
  await field("Calls at once").fill("30");
  await button("Save", dialog).click();
  await see(`Saved ${name}.`);
  const after = await api("GetProject", {id});
  assert.deepEqual(after, {...before, limits: {...before.limits, concurrent_calls: 30}, updated_at: after.updated_at});
}

async function undoDroppedNumber({id, name, number}) {
  const numbers = async () => String((await api("GetProject", {id})).numbers);
  await button(`Edit ${id}`).click();
  await field("Reserved numbers").fill("");
  await button("Save", dialog).click();
  await until("the dropped number", async () => (await numbers()) === "");
  await button(`History of ${id}`).click();
  await see(`Updated project ${name} (numbers)`);
  await button("Undo").click();
  await button("Roll back", dialog).click();
  await until("the restored number", async () => (await numbers()) === number);
  await follow("Projects");
}

async function setUpAsCustomer(customer) {
  await button("Sign out").click();
  await signIn(customer.firstKey);
  await follow("Trunks");
  await field("Lent carriers").getByRole("link", {name: "acme-in"}).click();
  await see("is lent to your project");
  await follow("Overview");
  await follow("Choose a destination for each number");
  await row(customer.number).getByRole("link", {name: "Choose a destination"}).click();
  await page.getByRole("radio", {name: /^Room/}).check();
  await field("Name").fill(`Reception of ${customer.name}`);
  await field("Dispatch").selectOption("dispatch_rule_individual");
  await field("Room prefix").fill("call");
  assert(await field("acme-in").isChecked());
  await saveObject(row(customer.number).getByText("Room call*"));
  await follow("API keys");
  await button("New key").click();
  customer.agentKey = await createWithKey();
}

async function takeAndPlaceCall({number, outbound, agentKey}) {
  const hangUp = await call(number, 0, CALLER);
  await hangUp();
  await tandem(agentKey, `call create --trunk ${outbound} --to ${CALLEE} --room test --wait`);
  await until("the caller ID", () => carrier.hasCallerId(number));
  const {calls} = await api("ListCalls", {all_projects: true, from: number});
  await api("HangUpCall", {call_id: calls[0].call_id});
}

async function findCalls() {
  await follow("Calls");
  for (const {name, number} of customers) {
    for (const parties of [`${CALLER} → ${number}`, `${number} → ${CALLEE}`]) {
      await row(parties).getByRole("cell", {name, exact: true}).waitFor();
    }
  }
  await inspect("calls-of-all-projects");

  const [ann, bob] = customers;
  const callIdOf = async ({number}) => (await api("ListCalls", {all_projects: true, to: number})).calls[0].call_id;
  await field("Call-ID").fill(await callIdOf(ann));
  await row(bob.number).first().waitFor({state: "detached"});
  await follow(`${CALLER} → ${ann.number}`);
  await step("Project").getByText("Ann").waitFor();
  await follow("Reception of Ann");
  await page.getByRole("heading", {name: "Reception of Ann"}).waitFor();

  await open(`calls/${await callIdOf(bob)}`);
  await step("Project").getByText("Bob").waitFor();
  await page.getByLabel("Message ladder").waitFor();
}

async function dryRun() {
  await open(`dry-run?${new URLSearchParams({from: CALLER, to: customers[2].number, source: "127.0.0.1"})}`);
  await see(/^Admitted$/);
  await step("Project").getByText("Cem").waitFor();
}

async function bill() {
  await until("the statistics", async () => (await api("GetCallStats", {all_projects: true})).total?.stats.answered === "6");
  await follow("Usage");
  await button("Project").click();
  for (const {name} of customers) await field("Calls by project").getByRole("link", {name}).waitFor();
  await follow("Calls");
  assert.equal(String(await download("CSV")), await tandem(OPERATOR, "call list --all-projects -o csv"));

  await follow("Projects");
  await button("Export usage").click();
  const csv = String(await download("CSV"));
  assert.equal(csv, await tandem(OPERATOR, "project usage -o csv"));
  assert.equal(csv.match(/,lent_carriers,(in|out)bound,1,/g).length, 6);
  await button("Close", dialog).click();
}

/** The problem is added to a real response, because a single node cannot miss another one. */
async function incompleteUsage() {
  await page.route("**/GetProjectUsage", async (route) => {
    const usage = await api("GetProjectUsage", route.request().postDataJSON());
    await route.fulfill({json: {...usage, problems: ["node 2 does not answer"]}});
  });
  await button(`Usage of ${customers[0].id}`).click();
  await see("This usage is incomplete");
  await inspect("project-usage");
  assert.match(String(await download("CSV")), /,false,0,0,Ann\n$/);
}

async function check() {
  await open("");
  await signIn(OPERATOR);
  await connectCarrier();
  for (const customer of customers) await createProject(customer);
  await raiseLimit(customers[0]);
  await undoDroppedNumber(customers[0]);
  for (const customer of customers) await setUpAsCustomer(customer);
  console.log("onboarded");
  await Promise.all(customers.map(takeAndPlaceCall));
  await button("Sign out").click();
  await signIn(OPERATOR);
  await findCalls();
  await dryRun();
  await bill();
  await incompleteUsage();
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
