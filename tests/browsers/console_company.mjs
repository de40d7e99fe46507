// Builds a company in the console, beginning with its menu, and without the name of any attribute or a target such as
// "rule:sales". By day a menu answers: 1 rings three phones and then the agent, and 2 goes to the agent. At night the agent
// answers, and voicemail if the agent is down.
import assert from "node:assert/strict";
import {until} from "../sdks/clients.mjs";
import {browser, button, dialog, field, follow, inspect, open, page, problems, see} from "./console/browser.mjs";
import {call} from "./console/phones.mjs";
import {api} from "./console/traffic.mjs";

const NUMBER = "+15105550100";
const PROMPT = "Press 1 for sales, or 2 for support.";
const GREETING = "Smith & Sons. Please leave a message.";

const row = (text) => page.getByRole("row").filter({has: page.getByRole("link", {name: text, exact: true})});
const heading = (name) => page.getByRole("heading", {name}).waitFor();
const referrers = (text) => field("Unsaved forms").filter({hasText: text}).waitFor();
const target = (label) => page.getByRole("group", {name: `Target: ${label}`});

async function save() {
  await button("Review changes").click();
  await button("Save", dialog).click();
  await dialog.waitFor({state: "detached"});
}

async function createTarget(label, kind, name) {
  await field(label).selectOption({label: kind});
  await button("New rule", target(label)).click();
  await heading("New rule:");
  await field("Name").fill(name);
}

async function chooseTarget(label, rule) {
  await field(label).selectOption({label: "Another rule"});
  await target(label).getByLabel("Rule", {exact: true}).selectOption(rule);
}

async function storedRules() {
  const {items} = await api("ListSIPDispatchRule");
  return Object.fromEntries(items.map((rule) => [rule.name, rule]));
}

async function buildAssistant() {
  await createTarget("After the wait", "An agent, with a fallback if it is down", "assistant");
  await field("Agent name").fill("receptionist");
  assert.equal(await field("Wait for").inputValue(), "10s");
  await field("Wait for").fill("1s");
  await createTarget("After the wait", "Voicemail", "voicemail");
  await field("Greeting").fill(GREETING);
  // The drafts of all four forms outlast a reload.
  await page.reload();
  await heading("New rule: Voicemail");
  await referrers(/“main”: Key 1.*“sales”: After the wait.*“assistant”: After the wait/);
  await save();
  await heading("New rule: Agent");
  await save();
}

async function buildSales() {
  await createTarget("Key 1 leads to", "Several phones", "sales");
  await button("Review changes").click();
  await see("No phone would ring");
  await field("ann").check();
  await field("bob").check();
  await button("New account").click();
  await field("User").fill("cy");
  await button("Generate").click();
  await save();
  await see("The phones ring again and again for 1m");
  await field("Wait for").fill("");
  await see("hung up on at once");
  await field("Wait for").fill("1m");
  await buildAssistant();
  await heading("New rule: Phone");
  await inspect("phones-editor");
  await save();
}

async function buildMenu() {
  await follow("Choose a destination");
  await page.getByRole("radio", {name: /^Menu/}).check();
  await field("Name").fill("main");
  await field("Prompt").fill(PROMPT);
  await buildSales();
  await button("Add a key").click();
  await chooseTarget("Key 2 leads to", "assistant");
  await page.getByText("Opening hours").click();
  await field("Open only at certain times").check();
  await field("Until").fill("18:00");
  await button("Add other times").click();
  await field("Time zone").selectOption("Europe/Berlin");
  await chooseTarget("While closed", "assistant");
  await field("Record calls").check();
  await inspect("menu-editor");
  await save();
}

async function checkRules() {
  const {main, sales, assistant, voicemail} = await storedRules();
  const only = {"tandem.target_only": "true"};
  assert.deepEqual(main.attributes, {
    "sip.recording": "true",
    "tandem.hours.open": "Mo-Fr 09:00-18:00; Sa 09:00-12:00",
    "tandem.hours.time_zone": "Europe/Berlin",
    "tandem.hours.closed": "rule:assistant",
    "tandem.menu.prompt": PROMPT,
    "tandem.menu.key.1": "rule:sales",
    "tandem.menu.key.2": "rule:assistant",
  });
  assert.deepEqual(sales.attributes, {
    ...only,
    "tandem.ring.accounts": "ann,bob,cy",
    "tandem.wait.music": "default",
    "tandem.wait.timeout": "1m",
    "tandem.wait.fallback": "rule:assistant",
  });
  assert.deepEqual(assistant.attributes, {...only, "tandem.wait.timeout": "1s", "tandem.wait.fallback": "rule:voicemail"});
  assert.equal(assistant.room_config.agents[0].agent_name, "receptionist");
  assert.deepEqual(voicemail.attributes, {
    ...only,
    "tandem.voice.twiml": "<Response><Say>Smith &amp; Sons. Please leave a message.</Say><Record/></Response>",
  });
}

async function readPictures() {
  const picture = page.getByRole("figure", {name: "The path of calls from main"});
  const branch = (condition) => picture.getByRole("listitem").filter({hasText: condition});
  await branch(/^Key 1.*sales.*ann.*No answer in 1m.*assistant/).waitFor();
  await branch(/^No answer in 1s.*Voicemail Smith & Sons/).waitFor();
  // Only the node knows whether the rule is closed now.
  // The counts of calls are loaded later than the picture.
  const withoutCounts = (list) => {
    const copy = list.cloneNode(true);
    copy.querySelectorAll(".path-count").forEach((count) => count.remove());
    return copy.textContent;
  };
  const readText = async () =>
    (await picture.getByRole("list").first().evaluate(withoutCounts)).replace("Closed now", "");
  const fromNode = await readText();
  await inspect("numbers-path");
  await follow("main");
  await heading("Where its calls go");
  await picture.getByText(GREETING).waitFor();
  assert.equal(await readText(), fromNode);
  await follow("voicemail");
  await heading("voicemail");
  await follow("Edit");
  assert.equal(await field("Greeting").inputValue(), GREETING);
}

async function explainByDay() {
  await open(`dry-run?to=${encodeURIComponent(NUMBER)}&source=127.0.0.1`);
  // A Wednesday at noon in Berlin, by the clock of the browser.
  const noon = await page.evaluate(() => new Date("2030-01-02T11:00Z").toLocaleString("sv").slice(0, 16));
  await field("Time").fill(noon.replace(" ", "T"));
  await field("Keys").fill("1");
  await button("Explain").click();
  await field("The path of the call").getByText(/presse[sd] 1/).waitFor();
  await page.getByRole("figure", {name: "The path of calls from sales"}).waitFor();
}

async function callWhileClosed() {
  const {attributes} = (await storedRules()).main;
  await follow("Rules");
  await button("Close until further notice", row("main")).click();
  await row("main").getByText("Closed by hand").waitFor();
  assert.deepEqual((await storedRules()).main.attributes, {...attributes, "tandem.hours.override": "closed"});

  await call(NUMBER, 0);
  await button("Follow the hours", row("main")).click();
  await button("Close until further notice", row("main")).waitFor();
  assert.deepEqual((await storedRules()).main.attributes, attributes);
  let found;
  await until("the call's record", async () => ([found] = (await api("ListCalls")).calls).length > 0);
  await open(`calls/${found.call_id}`);
  await field("The path of the call").getByRole("link", {name: "voicemail"}).waitFor();
  await field("The path of the call").getByText("closed").waitFor();
}

async function closeForToday() {
  const {sip_dispatch_rule_id} = (await storedRules()).main;
  await api("UpdateSIPDispatchRule", {sip_dispatch_rule_id, update: {attributes: {"tandem.hours.open": "24/7"}}});
  await follow("Rules");
  await follow("main");
  await see("Open now");
  await button("Close for today").click();
  await see("Closed now");
  await inspect("closed-today");
  await button("Reopen today").click();
  await see("Open now");
}

async function splitKey() {
  const key = target("Key 2 leads to");
  const share = (number) => key.getByRole("group", {name: `Share ${number}`});
  const edit = async () => {
    await follow("Rules");
    await follow("main");
    await heading("Where its calls go");
    await follow("Edit");
  };
  const stored = async () => (await storedRules()).main.attributes["tandem.menu.key.2"];
  await edit();
  await button("Split by weight", key).click();
  await share(2).getByLabel("Rule", {exact: true}).selectOption("voicemail");
  await share(2).getByLabel("Weight").fill("3");
  await share(2).getByLabel("Only in region").fill("eu");
  await see("Gets 25% of callers in eu.");
  await inspect("split-editor");
  await save();
  assert.equal(await stored(), "rule:assistant=9,voicemail=3@eu");
  await see("Key 2: 100% of callers, 75% in eu");

  await edit();
  await button("Remove share 2", key).click();
  await save();
  assert.equal(await stored(), "rule:assistant");
}

async function check() {
  await api("CreateSIPInboundTrunk", {trunk: {name: "Acme", numbers: [NUMBER], allowed_addresses: ["127.0.0.1"]}});
  await api("Apply", {draft: {objects: ["ann", "bob"].map((user) => ({account: {user, password: "never-used"}}))}});
  await open("numbers");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await buildMenu();
  await checkRules();
  await readPictures();
  await explainByDay();
  await callWhileClosed();
  await closeForToday();
  await splitKey();
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
