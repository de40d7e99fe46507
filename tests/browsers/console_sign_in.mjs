// People sign in to the console in Chromium, at the provider of sign_in/provider.mjs. Exits with 0 if all checks pass.
import assert from "node:assert/strict";
import {HTTP_URL, until} from "../sdks/clients.mjs";
import {
  browser,
  button,
  dialog,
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
import {api, provision, tokenWith} from "./console/traffic.mjs";

const SINGLE_SIGN_ON = "Sign in with single sign-on";
const storedToken = () => page.evaluate(() => sessionStorage.getItem("tandem.token"));
const controls = (names) => page.getByText(names).count();

async function send(token, method, body) {
  const headers = {"Content-Type": "application/json", Authorization: `Bearer ${token}`};
  return (await fetch(`${HTTP_URL}/twirp/${method}`, {method: "POST", headers, body: JSON.stringify(body)})).status;
}

async function signInAs(name) {
  // The provider would remember the former person.
  await page.context().clearCookies();
  await button(SINGLE_SIGN_ON).click();
  await field("Name").fill(name);
  await button("Continue").click();
}

async function signOut() {
  await button("Sign out").click();
  await button(SINGLE_SIGN_ON).waitFor();
}

async function openRule() {
  await follow("Rules");
  await follow("Support");
  await see("Compare with now");
}

async function refusals() {
  await page.goto(`${HTTP_URL}/console?code=foreign&state=foreign`);
  await see("This sign-in did not begin in this tab.");
  await inspect("single-sign-on");
  await expecting(/403/, async () => {
    await signInAs("nora");
    await see("has no role");
  });
}

async function viewer() {
  await open("cluster");
  await signInAs("vera");
  await see("vera@example.com");
  await see("Role: viewer");
  // The page is kept, and the code is not.
  assert.equal(page.url(), `${HTTP_URL}/console#/cluster`);
  await see("region-2");
  assert.equal(await controls(/^(Drain|Hand over|Recordings)$/), 0);
  // A page that asks for more than the role allows gets 403, which counts as a problem.
  for (const name of await page.getByRole("navigation").getByRole("link").allInnerTexts()) {
    await follow(name);
    await page.getByRole("heading", {name, level: 1}).waitFor();
    await page.locator("[aria-busy=true]").first().waitFor({state: "detached"});
  }
  await openRule();
  assert.equal(await controls(/^(Edit|Delete|Undo|Restore this state)$/), 0);
  await inspect("viewer");
  await open("trunks/inbound_trunk/new");
  await see("This page needs the role editor, and yours is viewer.");
  // Hidden controls are no protection.
  const trunk = {numbers: ["+493055509"]};
  assert.equal(await send(await storedToken(), "livekit.SIP/CreateSIPInboundTrunk", {trunk}), 403);

  // With an API key, this list needs its secret.
  await send(await tokenWith({video: {roomCreate: true}}), "livekit.RoomService/CreateRoom", {name: "lobby"});
  const listed = page.waitForResponse((response) => response.url().endsWith("/ListParticipants") && response.ok());
  await open("rooms/room?name=lobby");
  await listed;
  await signOut();
}

async function editor() {
  await signInAs("erin");
  await see("Role: editor");
  await openRule();
  await follow("Edit");
  await field("Room prefix").fill("help");
  await pressUntil(button("Review changes"), "The reason for this change");
  await pressUntil(button("Save", dialog), "Compare with now");
  await follow("History");
  await see("by erin@example.com from");
  const [latest] = (await api("ListHistory")).entries;
  assert.deepEqual([latest.actor, latest.identity], ["oidc:erin@example.com", "erin"]);
  await signOut();
}

/** The console signs a token with all grants, which the role of the key bounds. */
async function viewerKey() {
  const {key, secret} = await api("CreateKey", {role: "viewer"});
  await field("API key").fill(key.id);
  await field("API secret").fill(secret);
  await button("Sign in").click();
  await see("Role: viewer");
  await openRule();
  assert.equal(await controls(/^(Edit|Delete|Undo)$/), 0);
  await signOut();
}

async function renewal() {
  await signInAs("brian");
  await see("brian@example.com");
  const first = await storedToken();
  await until("the first token ends", async () => (await send(first, "livekit.RoomService/ListRooms", {})) === 401);
  await openRule();
  assert.equal(await dialog.count(), 0);
}

await provision();
try {
  for (const part of [refusals, viewer, editor, viewerKey, renewal]) await part();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error([...new Set(problems)].join("\n"));
