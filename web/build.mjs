// Builds the console and the call page into crates/api/api/assets. With --check it writes nothing, and fails if a file there
// is outdated.
import {existsSync, readFileSync, readdirSync, writeFileSync} from "node:fs";
import {basename} from "node:path";
import {build} from "esbuild";

const ASSETS = "../crates/api/api/assets";
const COPIES = {
  "console.html": "src/console/index.html",
  "page.html": "src/call-page/index.html",
  "icon.svg": "src/shared/icon.svg",
  // Not bundled, because the tests of clients load the SDK exactly as it is published.
  "livekit-client.js": "node_modules/livekit-client/dist/livekit-client.umd.js",
};

/** Packages that reach the bundles through JsSIP. */
const INDIRECT = ["debug", "events", "ms", "sdp-transform"];

function licence(name) {
  const folder = `node_modules/${name}`;
  const file = readdirSync(folder).find((file) => /^license(\.md)?$/i.test(file));
  return `# ${name}\n\n${readFileSync(`${folder}/${file}`)}`;
}

function licences() {
  const names = Object.keys(JSON.parse(readFileSync("package.json")).dependencies);
  return [...names, ...INDIRECT].map(licence).join("\n");
}

const {outputFiles} = await build({
  entryPoints: {console: "src/console/main.tsx", page: "src/call-page/main.tsx", style: "src/style.css"},
  outdir: ASSETS,
  assetNames: "inter",
  loader: {".woff2": "file"},
  target: "es2023",
  bundle: true,
  minify: true,
  // The texts are in licences.txt.
  legalComments: "none",
  write: false,
});

const files = [
  ...outputFiles.map(({path, contents}) => [basename(path), contents]),
  ...Object.entries(COPIES).map(([name, source]) => [name, readFileSync(source)]),
  ["licences.txt", Buffer.from(licences())],
];
const problems = readdirSync(ASSETS)
  .filter((found) => !files.some(([name]) => name === found))
  .map((name) => `${ASSETS}/${name} has no source: delete it`);
for (const [name, contents] of files) {
  const path = `${ASSETS}/${name}`;
  // Writing an unchanged file would make cargo compile the crate again.
  if (existsSync(path) && readFileSync(path).equals(contents)) continue;
  if (process.argv.includes("--check")) problems.push(`${path} is outdated: run "npm run build" in web/`);
  else writeFileSync(path, contents);
}
problems.forEach((problem) => console.error(problem));
process.exitCode = problems.length > 0 ? 1 : 0;
