// Edits objects in a small window of the console while a colleague changes them too, and while responses get lost. Exits with 0
// if no edit and no secret is lost, and nothing is saved that the user has not typed.
import assert from "node:assert/strict";
import {until} from "../sdks/clients.mjs";
import {browser, button, dialog, expecting, field, inspect, open, page, problems, see} from "./console/browser.mjs";
import {api} from "./console/traffic.mjs";

const SMALL = {width: 1366, height: 650};
const NUMBERS = Array.from({length: 300}, (_, index) => `+44207946${1000 + index}`);
const MINE = "+442079460001";
const THEIRS = "+442079460002";
const RULE = "rules/dispatch_rule/desk";
const ROOM = {dispatch_rule_individual: {room_prefix: "call"}};

const stored = async (kind, id) => (await api("GetObjects", {kind, id})).objects[0][kind];
const storedRule = () => stored("dispatch_rule", "desk");
const changeRule = async (change) => {
  const rule = await storedRule();
  await api("Apply", {draft: {objects: [{dispatch_rule: {...rule, ...change(rule)}}]}});
};
/** Unlike `fill`, which types line by line, this is one input, as from the clipboard. */
const paste = (label, text) =>
  field(label).evaluate((area, text) => {
    area.value = text;
    area.dispatchEvent(new Event("input", {bubbles: true}));
  }, text);
const append = async (label, lines) => paste(label, `${await field(label).inputValue()}\n${lines}`);
const review = () => button("Review changes").click();

async function saveReview() {
  await button("Save", dialog).click();
  await button("Delete").waitFor();
}

async function assertInView(locator) {
  await locator.waitFor();
  await until("a place in the window", async () => {
    const {y, height} = await locator.boundingBox();
    return y >= 0 && y + height <= SMALL.height;
  });
}

/** Lets the node carry out the next request of a method, and drops its response. Returns that response. */
async function loseResponse(method, steps) {
  let lost;
  const drop = async (route) => {
    lost = await (await route.fetch()).json();
    await route.abort();
  };
  await page.route(`**/${method}`, drop, {times: 1});
  await steps();
  await assertInView(dialog.getByText("The outcome is unknown"));
  await button("Try again", dialog).and(page.locator(":focus")).click();
  return lost;
}

async function provision() {
  const inbound = (id, name, numbers) => ({
    inbound_trunk: {sip_trunk_id: id, name, numbers, allowed_addresses: ["127.0.0.1"]},
  });
  const attributes = {"tandem.ring.accounts": "ann"};
  const objects = [
    inbound("in", "London", ["+44207946*"]),
    inbound("other", "Leeds", ["+441134960001"]),
    {outbound_trunk: {sip_trunk_id: "out", name: "Carrier", address: "127.0.0.1:9", numbers: [MINE]}},
    {account: {sip_account_id: "acc", user: "ann", password: "never-used-1"}},
    {dispatch_rule: {sip_dispatch_rule_id: "desk", name: "Desk", trunk_ids: ["in"], numbers: NUMBERS, rule: ROOM, attributes}},
  ];
  await api("Apply", {draft: {objects}});
}

async function twoEditsOfOneRule() {
  await open(`${RULE}/edit`);
  await see("300 entries.");
  await paste("Called numbers", [...NUMBERS.toSpliced(7, 1), MINE].join("\n"));
  await field("Only a target of other rules").check();
  await field("Only a target of other rules").uncheck();
  await changeRule(({numbers}) => ({numbers: [...numbers, THEIRS]}));
  await review();
  await see("1 removed, 1 added, 300 unchanged");
  assert.deepEqual(await dialog.locator("del").allTextContents(), [`Removed: ${NUMBERS[7]}`]);
  await changeRule(() => ({metadata: "after the review"}));
  await saveReview();
  const {numbers, trunk_ids, metadata} = await storedRule();
  assert.deepEqual([numbers, trunk_ids, metadata], [[...NUMBERS.toSpliced(7, 1), THEIRS, MINE], ["in"], "after the review"]);

  await open(`${RULE}/edit`);
  await field("Name").fill("Mine");
  await field("Room prefix").fill("desk");
  await review();
  await button("Save", dialog).waitFor();
  await changeRule(() => ({name: "Theirs"}));
  await button("Save", dialog).click();
  await assertInView(dialog.getByText("The same setting was changed"));
  await assertInView(field("Use my change"));
  assert(await button("Save", dialog).isDisabled());
  await inspect("conflict");
  await page.setViewportSize(SMALL);
  await field("Keep the other change").check();
  await saveReview();
  const {name, rule} = await storedRule();
  assert.deepEqual([name, rule.dispatch_rule_individual.room_prefix], ["Theirs", "desk"]);
}

async function undoAfterLaterChange() {
  const entry = page.locator("details.revision").nth(1);
  await page.locator("details.revision ins", {hasText: "desk"}).waitFor();
  await entry.locator("summary").click();
  await button("Undo", entry).click();
  await assertInView(dialog.getByText("Later changes stand in the way"));
  assert(await button("Roll back", dialog).isDisabled());
  await dialog.getByLabel("Roll back anyway").check();
  await button("Roll back", dialog).click();
  await see("Rolled back as revision");
  assert.equal((await storedRule()).name, "Desk");
}

async function unreadableInput() {
  await open("trunks/inbound_trunk/other/edit");
  for (const text of ["0.5", "10k", "-1"]) {
    await field("Calls at once").clear();
    await field("Calls at once").pressSequentially(text);
    await review();
    await see(`“${text}” is not a whole number`);
    assert.deepEqual([await field("Calls at once").inputValue(), await dialog.count()], [text, 0]);
  }
  await field("Calls at once").fill("5");
  await field("Name").fill("London");
  await review();
  await assertInView(page.locator(".invalid-feedback", {hasText: "which another inbound trunk has"}));
  await button("Discard").click();

  await open("trunks/inbound_trunk/in/edit");
  await append("Numbers", [...NUMBERS.map((number) => number.replace("207", "121")), "+441134960001"].join("\n"));
  await review();
  await see(/number\(s\) \["\+441134960001"\].*"Leeds"/);
  await button("Discard").click();

  await open("accounts/account/new");
  await field("User").fill("bob");
  await field("Password").fill("never-used-2");
  await page.reload();
  await see("Type it again");
  assert.equal(await field("Password").getAttribute("placeholder"), "");
  await button("Discard").click();
}

async function emptiedLists() {
  const edit = async (steps) => {
    await open(`${RULE}/edit`);
    await steps();
    await review();
    await saveReview();
    const [{dispatch_rule, rule_options}] = (await api("GetObjects", {id: "desk"})).objects;
    return [dispatch_rule.numbers, dispatch_rule.trunk_ids, Boolean(rule_options?.idle)];
  };
  const empty = async () => {
    await field("Called numbers").clear();
    assert.match(await field("Called numbers").getAttribute("placeholder"), /^None/);
    await field("London").uncheck();
  };
  assert.deepEqual(await edit(empty), [[], ["none"], true]);
  assert.deepEqual(await edit(() => field("Room prefix").fill("still")), [[], ["none"], true]);
  const widen = async () => {
    assert.equal(await field("Called numbers").inputValue(), "none");
    await field("Called numbers").fill("any");
    await field("London").check();
  };
  assert.deepEqual(await edit(widen), [[], ["in"], false]);
}

async function oneTrunkForTheKeysOfAMenu() {
  await open("rules/dispatch_rule/new");
  await page.getByRole("radio", {name: /^Menu/}).check();
  await field("Key 1 leads to").selectOption("number");
  await button("Add a key").click();
  await field("Key 2 leads to").selectOption("number");
  await see("Calls all 2 outside numbers");
  assert.equal(await page.getByLabel(/^(Outbound trunk|Trunk for forwarding)$/).count(), 1);
  await field("Key").first().focus();
  for (const key of [3, 4]) {
    await page.keyboard.press("ArrowDown");
    await field(`Key ${key} leads to`).waitFor();
  }
  assert.deepEqual(await field("Key").evaluateAll((all) => all.map(({value}) => value)), ["4", "2"]);
  await button("Discard").click();
}

async function emptiedRegions() {
  const limited = {...(await stored("inbound_trunk", "other")), regions: ["eu"]};
  await api("Apply", {draft: {objects: [{inbound_trunk: limited}]}});
  await open("trunks/inbound_trunk/other/edit");
  await paste("Regions", "");
  await review();
  await see("Name a region, or write any");
  await paste("Regions", "any");
  await review();
  await saveReview();
  assert.equal((await stored("inbound_trunk", "other")).regions, undefined);
}

async function storedPin() {
  await changeRule(() => ({rule: {dispatch_rule_individual: {room_prefix: "call", pin: "471108"}}}));
  await open(`${RULE}/edit`);
  await field("PIN").fill("1");
  for (const view of ["JSON", "Form"]) await button(view).click();
  await field("PIN").clear();
  assert.equal(await field("PIN").getAttribute("placeholder"), "Unchanged");
  await button("Remove the PIN").click();
  assert.equal(await field("PIN").getAttribute("placeholder"), "None");
  await button("Discard").click();

  await open("accounts/account/acc/edit");
  await field("Password").fill("x");
  await field("Password").press("Backspace");
  assert.equal(await field("Password").getAttribute("placeholder"), "Unchanged");
  await paste("Calls a day", "0");
  await review();
  await see("0 would mean the default of 100");
  await button("Discard").click();
}

async function longList() {
  const rule = (_, index) => ({dispatch_rule: {name: `Line ${index}`, numbers: [`+44207946${2000 + index}`], rule: ROOM}});
  await api("Apply", {draft: {objects: Array.from({length: 210}, rule)}});
  await open("rules");
  await see("50 of more than 200");
  await field("Search").fill("Line 209");
  await see("+442079462209");
  await field("Search").clear();
  await button("List all by name").click();
  await see("50 of 211");
  await open("rules/dispatch_rule/new");
  await page.getByRole("radio", {name: /^Menu/}).check();
  await field("Key 1 leads to").selectOption("rule");
  await field("Rule").and(page.locator("input")).fill("line 20");
  await until("the suggestions", async () => (await page.locator("datalist option[value^=Line]").count()) === 11);
  await button("Split by weight").click();
  const second = page.getByRole("group", {name: "Share 2"}).getByLabel("Rule", {exact: true});
  await second.pressSequentially("Line 21");
  assert.equal(await second.inputValue(), "Line 21");
  await button("Discard").click();
}

async function dependents() {
  await open("accounts/account/acc/edit");
  await field("User").fill("anna");
  await review();
  await saveReview();
  assert.equal((await storedRule()).attributes["tandem.ring.accounts"], "anna");
  for (const path of ["accounts/account/acc", "trunks/inbound_trunk/in"]) {
    await open(path);
    await page.locator("code", {hasText: new RegExp(`^${path.split("/")[2]}$`)}).waitFor();
    await button("Delete").click();
    await assertInView(dialog.getByRole("link", {name: "Desk"}));
    await button("Cancel", dialog).click();
  }
}

async function projects() {
  await open("projects");
  await button("New project").click();
  await field("Name").fill("default");
  await button("Create", dialog).click();
  await assertInView(dialog.locator(".invalid-feedback"));
  await field("Name").fill("Dental practice");
  await field("Reserved numbers").fill("+441614960300;+441614960301");
  await page.keyboard.press("Escape");
  await page.goBack();
  await until("the same page", () => page.url().endsWith("#/projects"));
  const {project, secret} = await loseResponse("CreateProject", () => button("Create", dialog).click());
  await see(secret);
  await page.keyboard.press("Escape");
  await page.goBack();
  await page.getByRole("heading", {name: "London"}).waitFor();
  await button("Copy", dialog).click();
  await button("Copied", dialog).waitFor();
  await button("I have stored it").click();
  assert.equal((await api("ListProjects")).items.length, 1);

  const {id} = project;
  await open("projects");
  await button(`Edit ${id}`).click();
  await append("Reserved numbers", "+441614960302");
  await field("SIP domain of its phones").fill("mine.example");
  await api("UpdateProjectNumbers", {project: id, add: ["+441614960303"]});
  await api("UpdateProject", {id, settings: {domain: "theirs.example"}});
  await button("Save", dialog).click();
  await assertInView(field("Use my change"));
  assert(await button("Save", dialog).isDisabled());
  await field("Use my change").check();
  await button("Save", dialog).click();
  await see("Saved Dental practice.");
  const {numbers, domain} = await api("GetProject", {id});
  assert.deepEqual([numbers.map((number) => number.at(-1)).join(""), domain], ["0132", "mine.example"]);

  await button(`Close ${id}`).click();
  await see("Close Dental practice?");
  await button("Close for ever").click();
  await see("Closed Dental practice.");
  await open("events");
  await see(/^Closed project Dental practice/);
  await see(/^Created project Dental practice$/);
}

async function keys() {
  await open("keys");
  await button("New key").click();
  await dialog.getByText("Limits", {exact: true}).click();
  await field("Allowed trunks").fill("Carier");
  await button("Create", dialog).click();
  await dialog.locator(".invalid-feedback", {hasText: "Carier"}).waitFor();
  await field("Allowed trunks").fill("Carrier");
  const {key, secret} = await loseResponse("CreateKey", () => button("Create", dialog).click());
  assert.deepEqual(key.limits.allowed_trunks, ["out"]);
  await see(secret);
  await button("I have stored it").click();
  await until("a place for the focus", () => page.evaluate(() => document.activeElement !== document.body));
}

async function check() {
  await page.setViewportSize(SMALL);
  await provision();
  await open("");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await button("Sign out").waitFor();
  const steps = [
    twoEditsOfOneRule,
    undoAfterLaterChange,
    unreadableInput,
    emptiedLists,
    oneTrunkForTheKeysOfAMenu,
    emptiedRegions,
    storedPin,
    dependents,
    projects,
    keys,
    longList,
  ];
  for (const step of steps) await expecting(/status of (400|409)|ERR_FAILED/, step);
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
