// Two browsers and a Node.js program for talk.py. For each line with the tones of all participants, prints the
// interruptions so far once every client hears all others.
import {createInterface} from "node:readline";
import {browserClient, launchBrowser, nodeClient, until} from "../sdks/clients.mjs";

const browser = await launchBrowser();
const clients = [await browserClient(browser, "dora", 1300), await browserClient(browser, "emil", 1700), await nodeClient("finn", 2100)];
for await (const line of createInterface(process.stdin)) {
  for (const {identity, hears} of clients) {
    const others = Object.entries(JSON.parse(line)).filter(([other]) => other !== identity);
    for (const [other, hertz] of others) await until(`${identity} hears ${other}`, () => hears(other, hertz));
  }
  console.log("heard", ...(await Promise.all(clients.map((client) => client.events()))).flat());
}
await browser.close();
process.exit(0);
