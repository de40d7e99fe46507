// The browser of `bench console`. Prints the times of each page in ms, by node and round, as JSON.
import {setTimeout} from "node:timers/promises";
import {launchBrowser} from "../../tests/sdks/clients.mjs";

/** One request may lead to the next, so a page counts as loaded once nothing has been busy for this time. */
const QUIET_MS = 500;

/** @type {{subjects: {url: string, ids: Record<string, string>}[], details: string[], rounds: number}} */
const {subjects, details, rounds} = JSON.parse(process.argv[2]);
const browser = await launchBrowser();

/** Runs in the page. Keeps the time since which it has a heading and no part that is still loading. */
function watch() {
  new MutationObserver(() => {
    const isUsable = document.querySelector("main h1") && !document.querySelector("[aria-busy=true]");
    window.usableAt = isUsable ? (window.usableAt ?? performance.now()) : undefined;
  }).observe(document, {subtree: true, childList: true, attributeFilter: ["aria-busy"]});
}

/** @param {string} url */
async function signIn(url) {
  const page = await browser.newPage({viewport: {width: 1600, height: 1000}});
  await page.addInitScript(watch);
  await page.goto(`${url}/console`);
  await page.getByLabel("API key", {exact: true}).fill(process.env.LIVEKIT_API_KEY);
  await page.getByLabel("API secret", {exact: true}).fill(process.env.LIVEKIT_API_SECRET);
  await page.keyboard.press("Enter");
  await page.getByRole("button", {name: "Sign out"}).waitFor();
  return page;
}

/**
 * Loads the whole console, so that a page cannot live on the objects that an earlier one has read.
 * @param {import("playwright-core").Page} page
 * @param {string} url
 */
async function timeOf(page, url) {
  await page.goto(url);
  const isQuiet = (quiet) => performance.now() - window.usableAt > quiet && window.usableAt;
  const time = await (await page.waitForFunction(isQuiet, QUIET_MS, {polling: 100})).jsonValue();
  // Its polls, and the requests that the node still answers, would slow the next page down.
  await page.goto("about:blank");
  await setTimeout(QUIET_MS);
  return time;
}

const tabs = await Promise.all(subjects.map(({url}) => signIn(url)));
const menu = await tabs[0].locator("nav a[href^='#/']").evaluateAll((links) => links.map(({hash}) => hash.slice(2)));
await Promise.all(tabs.map((tab) => tab.goto("about:blank")));
const times = Object.fromEntries([...menu, ...details].filter(Boolean).map((path) => [path, subjects.map(() => [])]));
for (let round = 0; round < rounds; round++) {
  for (const path of Object.keys(times)) {
    for (const [index, {url, ids}] of subjects.entries()) {
      const filled = path.replace(/\$(\w+)/, (_, name) => ids[name]);
      times[path][index].push(await timeOf(tabs[index], `${url}/console#/${filled}`));
    }
  }
}
await browser.close();
console.log(JSON.stringify(times));
