// The browser for the test of the console, and the checks that every page must pass.
import {readFileSync} from "node:fs";
import {HTTP_URL, TIMEOUT, launchBrowser, until} from "../../sdks/clients.mjs";

const AXE = readFileSync(new URL("../../../web/node_modules/axe-core/axe.min.js", import.meta.url), "utf8");
const {SCREENSHOTS} = process.env;
const VARIANTS = [
  ...(SCREENSHOTS
    ? [
        ["light", 390],
        ["dark", 1600],
      ]
    : []),
  ["dark", 390],
  ["light", 1600],
];
/** Chromium logs every failed request. On a busy machine, the leader or the node of a call may be missing for a moment. */
const TRANSIENT = /status of (408|503|504)|status of 404.*(GetCall|TraceCall|Explain)$/;

export const problems = [];
export const browser = await launchBrowser();
export const page = await browser.newPage({viewport: {width: 1600, height: 1000}, reducedMotion: "reduce"});
let expectedError = TRANSIENT;

page.setDefaultTimeout(TIMEOUT);
page.on("pageerror", (error) => problems.push(error.message));
page.on("console", (message) => {
  const text = `${message.text()} ${message.location().url}`;
  if (message.type() !== "error" || TRANSIENT.test(text) || expectedError.test(text)) return;
  problems.push(text);
});

export const open = (path) => page.goto(`${HTTP_URL}/console#/${path}`);
export const see = (text) => page.getByText(text).filter({visible: true}).first().waitFor();
export const field = (name) => page.getByLabel(name, {exact: true});
export const button = (name, within = page) => within.getByRole("button", {name, exact: true}).first();
export const follow = (name) => page.getByRole("link", {name, exact: true}).first().press("Enter");
export const dialog = page.getByRole("dialog");

/** Presses a button, and returns the file that it saves. */
export async function download(name) {
  const [file] = await Promise.all([page.waitForEvent("download"), button(name).click()]);
  return readFileSync(await file.path());
}

/** Runs steps that make requests fail on purpose. */
export async function expecting(error, steps) {
  expectedError = error;
  await steps();
  expectedError = TRANSIENT;
}

/** Presses a button until a text appears, because a request fails while the cluster has no leader. */
export function pressUntil(control, text) {
  return until(text, async () => {
    if (await page.getByText(text).count()) return true;
    await control.evaluateAll((buttons) => buttons[0]?.click());
  });
}

/** Checks the present page against WCAG 2.2 AA, and that no content is cut off. */
export async function inspect(name) {
  await page.locator("[aria-busy=true]").first().waitFor({state: "detached"});
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(AXE);
  for (const [colorScheme, width] of VARIANTS) {
    await page.setViewportSize({width, height: 1000});
    await page.emulateMedia({colorScheme});
    await page.locator(`html[data-bs-theme=${colorScheme}]`).waitFor();
    // An update of live data may remove an element while axe reads it, so a finding must appear twice.
    let found = await page.evaluate(findProblems);
    if (found.length > 0) found = await page.evaluate(findProblems);
    problems.push(...found.map((text) => `${name}, ${colorScheme}, ${width} px: ${text}`));
    if (SCREENSHOTS)
      await page.screenshot({
        path: `${SCREENSHOTS}/${name}-${colorScheme}-${width}.png`,
        fullPage: !(await dialog.count()),
      });
  }
}

async function findProblems() {
  const runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
  const {violations} = await axe.run({runOnly, resultTypes: ["violations"], preload: false});
  const tooWide = [...document.querySelectorAll("html, .card, .table-responsive, .diff, dialog")].filter(
    (box) => box.scrollWidth > box.clientWidth,
  );
  return [
    ...violations.map(({id, nodes: [first]}) => `${id}: ${first.html} ${first.failureSummary}`),
    ...tooWide.map((box) => `too wide: ${box.innerText.slice(0, 40)}`),
  ];
}
