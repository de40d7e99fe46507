// Creates, limits and revokes an API key in the console. Exits with 0 if the command line, which TANDEM names, can use the
// key with the shown secret until then.
import assert from "node:assert/strict";
import {spawnSync} from "node:child_process";
import {browser, button, dialog, field, inspect, open, page, problems, see} from "./console/browser.mjs";

const tandem = (env, ...words) => spawnSync(process.env.TANDEM, words, {env: {...process.env, ...env}, encoding: "utf8"});

async function check() {
  await open("keys");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await see("[api.keys] in the configuration");

  await button("New key").click();
  await field("Description").fill("voice agents");
  await dialog.getByText("Limits", {exact: true}).click();
  await field("Allowed destinations").fill("DE, +1415");
  await inspect("key-form");
  await button("Create", dialog).click();
  const shown = await dialog.locator("pre").innerText();
  const key = Object.fromEntries(shown.split("\n").map((line) => line.split("=")));
  const id = key.LIVEKIT_API_KEY;
  await inspect("key-secret");
  await button("I have stored it", dialog).click();
  assert.equal(tandem(key, "room", "list").status, 0);

  await button(`Edit ${id}`).click();
  await field("Role").selectOption("viewer");
  await field("Expires").fill("2099-01-01T12:00");
  await button("Save", dialog).click();
  await see(`Saved ${id}.`);
  const {items} = JSON.parse(tandem({}, "key", "list", "-o", "json").stdout);
  const {role, expires_at, limits} = items.find((listed) => listed.id === id);
  assert.deepEqual([role, expires_at.slice(0, 4), limits.allowed_destinations], ["viewer", "2099", ["DE", "+1415"]]);
  await inspect("keys");

  await button(`Revoke ${id}`).click();
  await button("Revoke", dialog).click();
  await see(`Revoked ${id}.`);
  assert.match(tandem(key, "room", "list").stderr, /revoked/);
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
