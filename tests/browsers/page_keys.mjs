// Calls a node from the phone in the page of `tandem dev`, and prints "restart" for a crash of that node. Exits with 0 if a
// program in the call's room receives the phone's keys afterwards.
import {HTTP_URL, TIMEOUT, launchBrowser, nodeClient, until} from "../sdks/clients.mjs";

const browser = await launchBrowser();
const page = await browser.newPage();
page.setDefaultTimeout(TIMEOUT);
await page.goto(HTTP_URL);
await page.getByRole("button", {name: "Call this node"}).click();
await page.getByRole("status").getByText("connected").waitFor();
await page.keyboard.type("1");

const reconnected = page.waitForEvent("websocket");
console.log("restart");
await reconnected;
await until("the node", () => fetch(`${HTTP_URL}/readyz`).then(({ok}) => ok, () => false));
const {room} = await nodeClient("max", 1000);
const digits = [];
room.on("dtmfReceived", (_, digit) => digits.push(digit));
// A key is lost until the phone has negotiated its media again.
await until("a key", () => page.keyboard.type("7", {delay: 500}).then(() => digits.includes("7")));
await page.keyboard.type("42#", {delay: 500});
await until("the next keys", () => digits.join("").endsWith("742#"));
await browser.close();
process.exit(0);
