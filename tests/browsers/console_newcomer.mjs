// Follows the hints of the console on an empty node. Exits with 0 if they connect a carrier, and send one number to an agent
// and one to a menu, without the name of any attribute.
import assert from "node:assert/strict";
import {once} from "node:events";
import {createServer} from "node:http";
import {until} from "../sdks/clients.mjs";
import {browser, button, dialog, field, follow, inspect, open, page, problems, see} from "./console/browser.mjs";
import {call} from "./console/phones.mjs";
import {api} from "./console/traffic.mjs";

const AGENT_NUMBER = "+15105550100";
const MENU_NUMBER = "+15105550101";

let menuRequests = 0;
const menu = createServer((_, response) => {
  menuRequests++;
  response.setHeader("Content-Type", "text/xml").end('<Response><Gather timeout="60"/></Response>');
});
await once(menu.listen(0, "127.0.0.1").unref(), "listening");
const menuUrl = `http://127.0.0.1:${menu.address().port}/menu`;

const row = (text) => page.getByRole("row").filter({hasText: text});
const chooseDestination = (number) => row(number).getByRole("link", {name: "Choose a destination"}).click();

async function save() {
  await button("Review changes").click();
  await button("Save", dialog).click();
}

async function connectCarrier() {
  await follow("Connect your carrier");
  await field("Name").fill("Acme");
  await field("Numbers").fill(`${AGENT_NUMBER}\n${MENU_NUMBER}`);
  await field("Allowed addresses").fill("127.0.0.1");
  await save();
  await button(/^Copy sip:/).click();
  await page.context().grantPermissions(["clipboard-read"]);
  const {host, port} = (await api("ListSIPServer")).items.find(({transport}) => transport === "UDP");
  const [address] = (await page.evaluate(() => navigator.clipboard.readText())).split(";");
  assert.equal(address, `sip:${host}:${port}`);
}

async function routeToAgent() {
  await chooseDestination(AGENT_NUMBER);
  await field("Agent name").fill("receptionist");
  await button("Review changes").click();
  await dialog.getByText("No worker is registered").waitFor();
  await button("Save", dialog).click();
  await row(AGENT_NUMBER).getByText("Agent receptionist").waitFor();
  await page.getByRole("alert").getByText("No worker is registered").waitFor();
  await inspect("numbers");
}

async function routeToMenu() {
  await chooseDestination(MENU_NUMBER);
  await page.getByRole("radio", {name: "TwiML application"}).check();
  await field("Voice URL").fill(menuUrl);
  assert.equal(await field("Agent name").count(), 0);
  assert.equal(await field("Dispatch").inputValue(), "dispatch_rule_individual");
  await field("Dispatch").selectOption("dispatch_rule_direct");
  await see("Callers will hear each other");
  await field("Dispatch").selectOption("dispatch_rule_individual");
  await save();
  await row(MENU_NUMBER).getByText(menuUrl).waitFor();
}

async function check() {
  await open("");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await connectCarrier();
  await routeToAgent();
  await routeToMenu();

  await call(AGENT_NUMBER, 0);
  await until("the agent's job", async () => (await api("ListAgents")).jobs[0]?.agent_name === "receptionist");
  assert.equal(menuRequests, 0);
  await call(MENU_NUMBER, 0);
  await until("the request for the menu", () => menuRequests > 0);
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
menu.closeAllConnections();
if (problems.length > 0) throw new Error(problems.join("\n"));
