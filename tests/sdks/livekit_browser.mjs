// Tests that a browser talks with callers at other nodes, who send 440 Hz and 2,100 Hz, and press 7 and 8 after the line
// "heard". Then it sends them 5, and ends when they have left.
import {browserClient, delayDescriptions, launchBrowser, until} from "./clients.mjs";

const browser = await launchBrowser();
const {page, hears} = await browserClient(browser, "ben", 700, delayDescriptions);
await page.evaluate(() => void room.on("sipDTMFReceived", ({digit}, {identity}) => events.push(`${identity} ${digit}`)));
await until("heard", async () => await hears("sip_anna", 440) && await hears("sip_bert", 2100));
console.log("heard");
await until("keys", () => page.evaluate(() => events.includes("sip_anna 7") && events.includes("sip_bert 8")));
await page.evaluate(() => room.localParticipant.publishDtmf(5, "5"));
await until("left", () => page.evaluate(() => room.remoteParticipants.size === 0));
await browser.close();
