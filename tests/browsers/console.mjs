// Visits every page of the console in Chromium, on an empty cluster of three nodes. Prints the name of each finished part;
// after "tokens", node 3 must be killed. If SCREENSHOTS names a folder, every page is checked in both themes at both
// widths, and its pictures are written there. Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {once} from "node:events";
import {createServer} from "node:http";
import {until} from "../sdks/clients.mjs";
import {startSilentBot} from "./console/bot.mjs";
import {
  browser,
  button,
  dialog,
  download,
  expecting,
  field,
  follow,
  inspect,
  open,
  page,
  pressUntil,
  problems,
  see,
} from "./console/browser.mjs";
import {register} from "./console/phones.mjs";
import {MARKUP, api, provision, startCall, startCalls, tokenWith} from "./console/traffic.mjs";

const review = () => pressUntil(button("Review changes"), "The reason for this change");
const storedRule = async (name) => (await api("ListSIPDispatchRule")).items.find((rule) => rule.name === name);
const row = (text) => page.getByRole("row").filter({hasText: text}).first();
const storage = () => page.evaluate(() => JSON.stringify([sessionStorage, localStorage]));

async function confirm(verb, result) {
  await pressUntil(button(verb, dialog), result);
  // A poll can show the result before the response closes the dialog, and until then the page ignores keys.
  await dialog.waitFor({state: "detached"});
}

async function signInWithKey(secret) {
  await field("API key").fill("devkey");
  await field("API secret").fill(secret);
  await page.keyboard.press("Enter");
}

async function signInWithToken(grants) {
  await button("Token").click();
  await field("Token").fill(await tokenWith(grants));
  await button("Sign in").click();
}

async function openObject(section, name) {
  await follow(section);
  await page.getByRole("heading", {name: section, exact: true}).waitFor();
  await follow(name);
  await page.getByRole("heading", {name, level: 1}).waitFor();
}

/** Changes fields of the open object, and waits for a text of its history. */
async function edit(values, result) {
  await follow("Edit");
  for (const [label, value] of Object.entries(values)) await field(label).fill(value);
  await review();
  await confirm("Save", "Compare with now");
  await see(result);
}

async function openCall(filter) {
  await open(`calls?${filter}`);
  await see("The calls of all nodes");
  await follow(/ → /);
  await page.getByLabel("Message ladder").waitFor();
}

async function signIn() {
  const policy = (await open("")).headers()["content-security-policy"];
  assert.match(policy, /default-src 'none'/);
  assert.doesNotMatch(policy, /unsafe/);
  await expecting(/401/, async () => {
    await signInWithKey("wrong");
    await see("The API key or its secret is wrong.");
    await inspect("sign-in");
  });
  await signInWithKey("secret");
  await see("Latest calls");
  assert.doesNotMatch(await storage(), /secret/);
}

async function calls() {
  await openCall("reason=no-trunk");
  await page.getByText("INVITE", {exact: true}).first().click();
  await see(MARKUP);
  assert.equal(await page.locator("main :is(img, script)").count(), 0);

  await openCall("reason=source-not-allowed");
  await see("Rejected with 403");
  await see("203.0.113.0/24");
  await inspect("call-rejected");
  const headings = await page.getByRole("heading", {level: 2}).allInnerTexts();
  assert.deepEqual(headings.slice(0, 3), ["Explanation", "Messages", "Trunks and rules"]);
  const pcap = await download("Download pcap");
  assert.equal(pcap.readUInt32LE(), 0xa1b23c4d);
  assert(pcap.includes("INVITE sip:+12125550100@") && pcap.includes("SIP/2.0 403"));
  await follow("Repeat as dry run");
  await field("Source address").waitFor();
  await see("Rejected with 403");
  await field("Source address").fill("203.0.113.7");
  await field("PIN").fill("471108");
  await page.keyboard.press("Enter");
  await see(/^Admitted$/);
  await inspect("dry-run");
  await button("Outbound").click();
  await field("Destination country").fill("de");
  await pressUntil(button("Explain"), "Leaves from node 1");

  await openCall("which=active&to=55501");
  await see("estimated MOS");
  await inspect("call-live");
  await button("Hang up").click();
  await confirm("Hang up", /^BYE$/);
}

async function lists() {
  const texts = {
    Overview: "Why calls fail",
    Calls: "Failed 403",
    Rooms: "Participants",
    Events: "Call answered",
    Trunks: "+12125550100",
    Rules: "A room for each caller",
    Routes: "Fail the call",
    Cluster: "Largest lag",
  };
  for (const [name, text] of Object.entries(texts)) {
    await follow(name);
    await page.locator("h1:focus", {hasText: name}).waitFor();
    await see(text);
    await inspect(name.toLowerCase());
  }
  await openObject("Trunks", "Carrier");
  await see("health_interval");
}

async function search() {
  await open("calls");
  await see("Failed 404");
  await field("Number").fill("+1212 555");
  await page.getByText("Failed 404").first().waitFor({state: "detached"});
  await field("Status").selectOption("403");
  await field("Time").selectOption("1h");
  await page.reload();
  await see("Failed 403");
  assert.equal(await field("Status").inputValue(), "403");
  await inspect("search");
  const [header, ...lines] = String(await download("CSV")).trimEnd().split("\n");
  assert.match(header, /^call_id,sip_call_id,direction,state,from,to,/);
  assert(lines.length > 0 && lines.every((line) => line.includes(",+12125550100,")));
  const [first] = String(await download("JSON lines")).split("\n");
  assert.equal(JSON.parse(first).reason, "source-not-allowed");
  await field("Status").selectOption("5");
  await field("Quality").selectOption("3.6");
  await see("No call matches these filters.");
}

/** The fault of the database is added to real responses, because the other parts need their records. */
async function stats() {
  await follow("Trunks");
  await row("Berlin hotline").getByRole("cell", {name: /^\d+\s%$/}).waitFor();
  await page.route("**/GetCallStats", async (route) => {
    const stats = await api("GetCallStats", route.request().postDataJSON());
    await route.fulfill({json: {...stats, problems: ["the database does not answer"]}});
  });
  await follow("Overview");
  await button("7 d").click();
  await see("The database does not answer");
  await field("Calls over time").press("Home");
  await see(/^From \d+ \w+/);
  await inspect("overview-trouble");
  await page.unrouteAll({behavior: "wait"});
}

async function editing() {
  await openObject("Rules", "Support");
  await follow("Edit");
  await field("Room prefix").fill("help");
  await page.reload();
  assert.equal(await field("Room prefix").inputValue(), "help");
  const {sip_dispatch_rule_id} = await storedRule("Support");
  await api("UpdateSIPDispatchRule", {sip_dispatch_rule_id, update: {metadata: "tier 1"}});
  await see("revision 7");
  await review();
  await see("Your changes are added to that.");
  await see(/^\d+ of \d+ recent calls? would be routed differently/);
  await field("Comment").fill("Rename the rooms für Köln");
  await field("Guard: undo this change if calls fail").check();
  assert.equal(await field("Watch the calls for").inputValue(), "10m");
  await inspect("review");
  // The verdict would take a revision, and later steps count those.
  await field("Guard: undo this change if calls fail").uncheck();
  // A write to another object between review and saving is no conflict.
  await api("SetCountryRoute", {country: "FR", regions: ["eu"]});
  await expecting(/409/, async () => {
    await confirm("Save", "Compare with now");
    await see("Rename the rooms für Köln");
  });
  assert.equal((await storedRule("Support")).metadata, "tier 1");
  await inspect("rule");

  await open("trunks/inbound_trunk/new");
  await field("Name").fill("Berlin hotline");
  await field("Numbers").fill("+33155501\n");
  await pressUntil(button("Review changes"), "Another inbound trunk has this name.");
  await field("Name").fill("Paris");
  await field("Username").fill("paris");
  await field("Password").fill("hunter2");
  assert.doesNotMatch(await storage(), /hunter2/);
  await expecting(/400/, async () => {
    await field("Allowed addresses").fill("10.0.0.0/99");
    await pressUntil(button("Review changes"), /allowed_addresses.*10\.0\.0\.0\/99/);
    assert.equal(await field("Allowed addresses").getAttribute("aria-invalid"), "true");
    await inspect("editor");
  });
  await field("Allowed addresses").fill("10.0.0.0/8");
  await review();
  await confirm("Save", "Created inbound trunk Paris");
  await inspect("trunk");
  await button("Delete").click();
  // A poll of the trunk's page may arrive just after the deletion.
  await expecting(/404.*GetCarrierSettings$/, () => confirm("Delete", "Inbound trunks admit calls."));
}

async function history() {
  await follow("History");
  await see("Deleted inbound trunk Paris");
  await inspect("history");
  await button("Undo").click();
  await confirm("Roll back", "Revision 12");
  assert((await api("ListSIPInboundTrunk")).items.some(({name}) => name === "Paris"));
  await open("history/diff?from=6");
  await page.locator("del", {hasText: "support"}).waitFor();
  await page.locator("ins", {hasText: "help"}).waitFor();
  await inspect("diff");
}

async function accounts() {
  const objects = Array.from({length: 50}, (_, n) => ({account: {user: `desk${200 + n}`, password: "never-used"}}));
  await api("Apply", {draft: {objects}});
  await follow("Accounts");
  await follow("New account");
  await field("User").fill("ann");
  await field("Name").fill("Ann Lee");
  await field("Number").fill("101");
  await field("Outbound trunk").fill("Carrier");
  await button("Generate").click();
  const password = await field("Password").inputValue();
  assert(!(await storage()).includes(password));
  await inspect("account-editor");
  await review();
  await confirm("Save", "No phone is registered.");
  await edit({"Allowed destinations": "DE\nAT\n"}, "Updated account ann");
  await register("ann", password, "Desk phone 1.0");
  await api("SetMessageWaiting", {sip_account_id: "ann", messages: {new: 2}});
  await see("2 new messages");
  await inspect("account");

  await follow("Accounts");
  await button("Next").click();
  await see("desk249");
  await field("State").selectOption("Registered");
  await see("Desk phone 1.0");
  await inspect("accounts");
  await follow("ann");
  await button("Delete").click();
  await confirm("Delete", "desk249");
}

async function nestedSettings() {
  await openObject("Trunks", "Carrier");
  await edit({"Calls at once": "20", "Allowed destinations": "DE"}, "limits.concurrent_calls");
  await edit({"Calls a day": "500"}, "limits.calls_per_day");
  const [{limits}] = (await api("ListSIPOutboundTrunk")).items;
  assert.deepEqual([limits.concurrent_calls, limits.calls_per_day, limits.allowed_destinations], [20, 500, ["DE"]]);
  await openObject("Rules", "Support");
  await follow("Edit");
  await page.getByRole("radio", {name: /^Phone/}).check();
  await field("Find an account").fill("desk249");
  await field("desk249").check();
  await field("Priority").fill("7");
  await page.getByText("Other attributes").click();
  await field("New attribute").fill("team");
  await button("Add").click();
  await field("team").fill("sales");
  await review();
  await confirm("Save", "Compare with now");
  await see("tandem.ring.accounts");
  assert.equal((await storedRule("Support")).priority, 7);
  assert.deepEqual((await storedRule("Support")).attributes, {"tandem.ring.accounts": "desk249", team: "sales"});
}

async function routeSet() {
  await follow("Routes");
  await follow("New route set");
  await field("Name").fill("Germany");
  await field("Prefix").fill("+49");
  await field("Trunk or set").selectOption({label: "Carrier"});
  await field("Weight").fill("3");
  await inspect("route-set-editor");
  await review();
  await confirm("Save", "Compare with now");
  const [{routes}] = (await api("ListRouteSets")).items;
  assert.deepEqual([routes[0].prefix, routes[0].targets[0].weight], ["+49", 3]);
  await field("Called number").fill("+4930901820");
  await pressUntil(button("Explain"), "100%");
  await inspect("route-set");
  await button("Delete").click();
  await confirm("Delete", "No route sets yet.");
}

async function agentRule() {
  const trunk = {name: "Front desk", numbers: ["+493055503"], allowed_addresses: ["127.0.0.0/8"]};
  const {sip_trunk_id} = await api("CreateSIPInboundTrunk", {trunk});
  await api("CreateSIPDispatchRule", {
    dispatch_rule: {
      name: "Reception",
      trunk_ids: [sip_trunk_id],
      rule: {dispatch_rule_direct: {room_name: "lobby"}},
      room_config: {max_participants: 9, agents: [{agent_name: "porter", metadata: "German"}]},
    },
  });
  await openObject("Rules", "Reception");
  await follow("Edit");
  await field("Agent name").fill("");
  await field("Agent name").fill("receptionist");
  await page.getByText("Agent options").click();
  await field("Agents by weight").fill("receptionist=9,porter=0");
  await page.getByText("Waiting: music, and a fallback").click();
  await field("Music").selectOption("default");
  await field("Record calls").check();
  await inspect("rule-editor");
  await review();
  await confirm("Save", "Compare with now");
  const {attributes, room_config} = await storedRule("Reception");
  assert.deepEqual(attributes, {
    "sip.recording": "true",
    "tandem.route.agents": "receptionist=9,porter=0",
    "tandem.wait.music": "default",
  });
  assert.equal(room_config.max_participants, 9);
  assert.deepEqual(room_config.agents.map(({agent_name, metadata}) => [agent_name, metadata]), [["receptionist", "German"]]);
  await follow("Rules");
  await row("Reception").getByText("receptionist").waitFor();
}

async function listAllParticipants() {
  await button("List all").click();
  await field("Secret of the API key devkey").fill("secret");
  await button("List", dialog).click();
  await button("List all").waitFor({state: "detached"});
}

async function botRule() {
  const trunk = {name: "Bot line", numbers: ["+12125550104"], allowed_addresses: ["127.0.0.0/8"]};
  const {sip_trunk_id} = await api("CreateSIPInboundTrunk", {trunk});
  const url = await startSilentBot();
  const stream = {"tandem.stream.url": url, "tandem.stream.parameter.team": "sales"};
  await api("CreateSIPDispatchRule", {
    dispatch_rule: {name: "Bot", trunk_ids: [sip_trunk_id], rule: {dispatch_rule_direct: {room_name: "bot"}}, attributes: stream},
  });
  const call = await startCall(members[0], "+12125550104");
  await follow("Rooms");
  await follow("bot");
  await listAllParticipants();
  await field("Participants").getByText("Stream", {exact: true}).waitFor();
  await row(url).getByText("Talks").waitFor();
  await inspect("room-with-stream");
  await api("HangUpCall", {call_id: call.call_id});
  await open(`calls/${call.call_id}`);
  await field("Application timeline").getByText("Bot handshake").waitFor();

  await openObject("Rules", "Bot");
  await follow("Edit");
  await page.getByText("Media stream", {exact: true}).click();
  await field("Stream format").selectOption("pcm");
  await field("Sample rate").fill("16000");
  assert.equal(await field("Voice URL").isVisible(), false);
  await page.getByText("Routing callback").click();
  await field("Callback URL").fill("https://crm.example/route");
  await field("Callback timeout").fill("1s");
  await inspect("bot-rule-editor");
  await review();
  await confirm("Save", "Compare with now");
  assert.deepEqual((await storedRule("Bot")).attributes, {
    ...stream,
    "tandem.stream.format": "pcm",
    "tandem.stream.sample_rate": "16000",
    "tandem.route.url": "https://crm.example/route",
    "tandem.route.timeout": "1s",
  });
}

/** Follows one call through the pages of agents, rooms, recordings and webhooks. */
async function recordedCall() {
  let deliveries = 0;
  const receiver = createServer((_, response) => response.end(String(++deliveries))).listen(0, "127.0.0.1").unref();
  await once(receiver, "listening");
  const webhook = {url: `http://127.0.0.1:${receiver.address().port}/`, events: ["call-hangup"]};
  const {revision} = await api("Apply", {draft: {objects: [{webhook}]}});
  await until("replication", async () => (await api("ClusterStatus")).members[0].load.revision === revision);
  const call = await startCall(members[0], "+493055503");

  await follow("Agents");
  await row("lobby").getByText("receptionist").waitFor();
  await inspect("jobs");
  await follow("lobby");
  await row(call.participant_identity).getByText("Phone").waitFor();
  await listAllParticipants();
  await inspect("room");
  assert.doesNotMatch(await storage(), /secret/);
  await follow(call.participant_identity);
  await button("Hang up").click();
  await confirm("Hang up", /^BYE$/);

  await button("Play").click();
  await until("the recording", () => page.locator("audio").evaluate((audio) => audio.duration > 0));
  await inspect("call-recorded");
  await follow("Recordings");
  await field("Recordings").getByRole("link", {name: "lobby"}).waitFor();
  await inspect("recordings");
  await field("Number").fill("+4930000");
  await see("No recording matches these filters.");
  await field("Number").fill(call.from);
  await button("Delete the recording").first().click();
  await button("Delete", dialog).click();
  await see("No recording matches these filters.");

  await follow("Webhooks");
  await row("Delivered").getByRole("button", {name: "Show"}).click();
  await dialog.getByText(/"call-hangup"/).waitFor();
  await inspect("webhook");
  const before = deliveries;
  await confirm("Send again", "Queued 1 event again.");
  await until("the second delivery", () => deliveries > before);
  await inspect("webhooks");

  await follow("Usage");
  await row("Carrier").getByText("of 500").waitFor();
  await field("Calls by trunk").getByText("Berlin hotline").waitFor();
  await inspect("usage");
}

async function drain() {
  await follow("Cluster");
  await see("GB free");
  await button("Drain").click();
  await button("Drain", dialog).click();
  await dialog.waitFor({state: "detached"});
  await button("Undrain").click();
  await button("Undrain", dialog).click();
  await button("Undrain").waitFor({state: "detached"});
}

/** Adds the faults to real responses, because the other parts need a cluster that accepts changes. */
async function faults() {
  await follow("Cluster");
  await see("Accepts changes");
  await see(/ ms from node \d/);
  await page.route("**/ClusterStatus", async (route) => {
    const status = await api("ClusterStatus");
    status.can_write = false;
    status.write_obstacle = "the journal of node 1 differs: run `tandem cluster repair --keep NODE`";
    Object.assign(status.members[0], {journal_differs: true, clock_skew_ms: -1500});
    status.members[2].notice = "it has another vault key than the leader";
    await route.fulfill({json: status});
  });
  await see("Rejects changes");
  await see("The journal of node 1 differs: run tandem cluster repair --keep NODE.");
  await see(/^Differs$/);
  await see("1,500 ms behind node");
  await see("It has another vault key than the leader.");
  await inspect("cluster-faults");
  await page.unrouteAll({behavior: "wait"});
  await see("Accepts changes");
}

async function projects() {
  assert.deepEqual(await page.getByText(/project/i).allInnerTexts(), ["Projects"]);
  await follow("Projects");
  await button("New project").click();
  await field("Name").fill("Dental practice");
  await inspect("project-editor");
  await pressUntil(button("Create", dialog), "Store the secret now.");
  await button("I have stored it").click();
  await see("Dental practice");
  await inspect("projects");

  await button(/^Enter p-/).click();
  await see("Leave Dental practice");
  await see("No calls yet.");
  await inspect("project-overview");
  await page.goto(new URL("#/cluster", page.url()).href);
  await see("in the default project");
  await Promise.all([page.waitForEvent("load"), button("Leave Dental practice").click()]);
  await follow("Projects");
  await see("Dental practice");
  await follow("Cluster");
}

async function tokens() {
  await button("Sign out").click();
  await signInWithToken({video: {roomList: true}});
  await see("This page needs the grant sip.read.");
  assert.deepEqual(await page.getByRole("navigation").getByRole("link").allInnerTexts(), ["Rooms"]);
  await button("Sign out").click();
  await signInWithToken({sip: {read: true}});
  await see("Read-only");
  await open("recordings");
  await see("This page needs the grant video.roomRecord.");
  await openCall("reason=source-not-allowed");
  await see("Rejected with 403");
  await openObject("Rules", "Board meeting");
  await see("Compare with now");
  assert.equal(await page.getByText(/^(Edit|Delete|Undo)$/).count(), 0);
  await button("Sign out").click();
  await signInWithKey("secret");

  await follow("Edit");
  await field("Room").fill("directors");
  await expecting(/401|ERR_INTERNET_DISCONNECTED/, async () => {
    await page.context().setOffline(true);
    await see(/The connection to .* is lost/);
    await inspect("offline");
    await page.context().setOffline(false);
    await see(/^Live$/);
    // Replacing the token on its way avoids waiting for a real one to expire.
    const authorization = `Bearer ${await tokenWith({sip: {admin: true}, ttl: "-1h"})}`;
    await page.route("**/twirp/**", (route) =>
      route.continue({headers: {...route.request().headers(), authorization}}),
    );
    await see("The token has expired.");
    await inspect("expired");
    await page.unrouteAll({behavior: "wait"});
  });
  await signInWithKey("secret");
  await dialog.waitFor({state: "detached"});
  await review();
  await confirm("Save", "Updated dispatch rule Board meeting");
  assert.deepEqual((await storedRule("Board meeting")).rule.dispatch_rule_direct, {
    room_name: "directors",
    pin: "471108",
  });
}

async function lostNode() {
  await follow("Cluster");
  await see(/Node 3 in .* is unreachable/);
  await inspect("lost-node");
}

const members = await provision();
await startCalls(members);
const parts = [
  signIn,
  calls,
  lists,
  search,
  stats,
  editing,
  history,
  accounts,
  nestedSettings,
  routeSet,
  agentRule,
  botRule,
  recordedCall,
  drain,
  faults,
  projects,
  tokens,
  lostNode,
];
try {
  for (const part of parts) {
    await part();
    console.log(part.name);
  }
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error([...new Set(problems)].join("\n"));
