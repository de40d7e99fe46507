// The checks of tests/book/browse.
import {readFileSync, readdirSync} from "node:fs";
import {createRequire} from "node:module";

const BOOK = new URL("../../target/book/", import.meta.url);
const TIMEOUT = 120_000;
/** A reader looks at this many results before trying another word. */
const RESULTS_READ = 3;
/** The terms that must lead to each page. Add those of a new feature. */
const TERMS = {
  "docs/event-sourcing": ["event-sourced", "event sourcing"],
  "docs/operations/failover": ["failover"],
  "docs/operations/floating-ip": ["floating IP", "keepalived"],
  "docs/applications/grpc": ["gRPC"],
  "docs/high-availability": ["high availability"],
  "docs/not-built": ["fax", "SMS", "T38", "direct media", "SNMP"],
  "docs/calls/numbers": ["DIDs"],
  "docs/hosting/projects": ["multi-tenant", "projects"],
  "docs/providers/index": ["SIP trunk"],
  "docs/recipes/block-caller": ["blocklist"],
  "docs/recipes/call-forwarding": ["call forwarding"],
  "docs/recipes/cold-transfer": ["cold transfer"],
  "docs/recipes/dtmf": ["DTMF"],
  "docs/recipes/ivr": ["IVR"],
  "docs/recipes/ring-group": ["hunt group"],
  "docs/recipes/voicemail": ["voicemail"],
  "docs/recipes/warm-transfer": ["warm transfer"],
  "docs/applications/records": ["CDR", "GDPR"],
  "docs/operations/regions": ["destination_country"],
  "docs/hosting/resellers": ["reseller"],
  "docs/calls/ringing": ["BLF"],
  "docs/calls/tracing": ["log level", "sip trace", "syslog"],
  "docs/setup/node": ["firewall ports", "port range", "external IP", "public IP"],
  "docs/reference/sip-reference": ["session timer", "B2BUA"],
  "docs/operations/backup": ["backup"],
  "docs/operations/upgrades": ["upgrade"],
  "docs/calls/registration": ["register trunk"],
  "docs/calls/symptoms": ["call drops", "no audio", "choppy audio"],
  "docs/calls/failures": ["SIP response codes", "488", "503"],
  "docs/security/encryption": ["TLS", "SRTP"],
  "docs/reference/configuration": ["max_call_duration"],
  "docs/reference/reasons": ["trunk-auth-failed"],
  "docs/reference/metrics": ["tandem_sip_messages_total"],
  "docs/operations/sbc": ["SBC"],
  "docs/operations/recovery": ["lost quorum", "full disk"],
  "docs/operations/performance": ["sizing"],
  "docs/security/break-in": ["stolen"],
  "docs/tutorials/first-call": ["quickstart"],
  "loadtest/sipp/index": ["load test"],
};

const {chromium} = createRequire(new URL("../../target/tools/node/", import.meta.url))("playwright-core");
const browser = await chromium.launch({executablePath: process.env.CHROMIUM});
const page = await browser.newPage({offline: true});
page.setDefaultTimeout(TIMEOUT);

/** Types a term into the search bar, and returns the links of the first results. */
async function search(term) {
  const bar = page.locator("#mdbook-searchbar");
  await bar.fill(term);
  // mdBook searches when a key is released.
  await bar.press("End");
  await page.locator("#mdbook-searchresults-header", {hasText: `'${term}'`}).waitFor();
  const links = await page.locator("#mdbook-searchresults a").evaluateAll((all) => all.map((link) => link.getAttribute("href")));
  return links.slice(0, RESULTS_READ).map((link) => link.replace(/\?[^#]*/, ""));
}

async function* missedTerms() {
  for (const [name, terms] of Object.entries(TERMS)) {
    for (const term of terms) {
      const results = await search(term);
      if (!results.some((link) => link.startsWith(`${name}.html`))) yield `"${term}" should find ${name}, but finds: ${results.join(" ")}`;
    }
  }
}

function* pagesWithDiagrams(folder) {
  for (const entry of readdirSync(folder, {withFileTypes: true})) {
    const file = new URL(entry.name, folder);
    if (entry.isDirectory()) yield* pagesWithDiagrams(new URL(`${file}/`));
    else if (entry.name.endsWith(".html") && readFileSync(file, "utf8").includes("language-mermaid")) yield file;
  }
}

/** Runs in the page. Returns why diagrams of another page cannot be drawn. */
async function drawDiagramsOf(html) {
  const errors = [];
  for (const block of new DOMParser().parseFromString(html, "text/html").querySelectorAll(".language-mermaid")) {
    await mermaid.render("trial", block.textContent).catch((error) => errors.push(error.message));
  }
  return errors;
}

/** Only the first page is opened, because loading the library takes longer than drawing. */
async function* brokenDiagrams() {
  await page.locator(".diagram svg").waitFor();
  for (const file of pagesWithDiagrams(BOOK)) {
    for (const error of await page.evaluate(drawDiagramsOf, readFileSync(file, "utf8"))) yield `${file}: ${error}`;
  }
}

/** Prints the result as tests/kit/runner.py does. */
async function test(name, mistakes) {
  const start = Date.now();
  let result = "ok";
  for await (const mistake of mistakes) {
    console.log(mistake);
    result = "FAILED";
    process.exitCode = 1;
  }
  console.log(`test ${name} ... ${result} (${((Date.now() - start) / 1000).toFixed(1)} s)`);
}

// The first search loads the index.
await page.goto(`${BOOK}index.html?search=Tandem`);
await page.locator("#mdbook-searchresults a").first().waitFor();
if (process.env.SEARCH) {
  for (const term of process.env.SEARCH.split(",")) console.log(`${term}: ${(await search(term)).join(" ")}`);
} else {
  await test("search", missedTerms());
  await test("diagrams", brokenDiagrams());
}
await browser.close();
