// Places one call with RTP on each of ten trunks of an empty node, of which one loses 9 % of its packets. Exits with 0 if
// the console's overview names that trunk and no other, both during the calls and from the stored statistics, and if
// its export equals that of the program that TANDEM names.
import assert from "node:assert/strict";
import {execFileSync} from "node:child_process";
import {until} from "../sdks/clients.mjs";
import {browser, download, field, follow, inspect, open, page, problems, see} from "./console/browser.mjs";
import {call} from "./console/phones.mjs";
import {api} from "./console/traffic.mjs";

const TRUNKS = Array.from({length: 10}, (_, n) => ({name: `Carrier ${n}`, numbers: [`+49305550${n}`]}));
const LOSSY = TRUNKS[6];

async function seeOnlyLossyTrunk(period) {
  await see(new RegExp(`Packet loss (8\\.\\d|9|9\\.\\d)\\s% in 1 call of the ${period}`));
  const list = field("Trunks that need attention");
  await list.getByRole("link", {name: LOSSY.name}).waitFor();
  assert.equal(await list.getByRole("listitem").count(), 1);
}

async function check() {
  for (const trunk of TRUNKS) await api("CreateSIPInboundTrunk", {trunk: {...trunk, allowed_addresses: ["127.0.0.0/8"]}});
  await api("CreateSIPDispatchRule", {dispatch_rule: {rule: {dispatch_rule_individual: {room_prefix: "call"}}}});
  const hangUps = await Promise.all(TRUNKS.map((trunk) => call(trunk.numbers[0], trunk === LOSSY ? 9 : 0)));

  await open("");
  await field("API key").fill("devkey");
  await field("API secret").fill("secret");
  await page.keyboard.press("Enter");
  await seeOnlyLossyTrunk("last minute");

  await Promise.all(hangUps.map((hangUp) => hangUp()));
  await until("the stats", async () => {
    const {groups} = await api("GetCallStats", {by: "trunk"});
    return groups.filter(({stats}) => stats.mos).length === TRUNKS.length;
  });
  // An open page would load the statistics only after 20 s.
  await page.reload();
  await seeOnlyLossyTrunk("last 24 hours");
  await inspect("overview-lossy");
  await follow("Show calls");
  await page.getByRole("heading", {name: "Calls", exact: true}).waitFor();
  await see(LOSSY.numbers[0]);

  await open("calls");
  await see(TRUNKS[0].numbers[0]);
  assert.equal(String(await download("CSV")), String(execFileSync(process.env.TANDEM, ["call", "list", "-o", "csv"])));

  await follow("Usage");
  await see("Peak (at most)");
  await see("a project's bill rounds each call up to a whole minute");
  const {sip_trunk_id} = (await api("ListSIPInboundTrunk")).items.find(({name}) => name === LOSSY.name);
  await api("DeleteSIPTrunk", {sip_trunk_id});
  await follow("Overview");
  await see("without rejected calls that had no trunk");
  await see("No trunk is down or worse than usual.");
}

try {
  await check();
} catch (error) {
  problems.push(error.stack, await page.locator("body").innerText());
}
await browser.close();
if (problems.length > 0) throw new Error(problems.join("\n"));
