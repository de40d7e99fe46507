// Runs the unit tests. They are bundled first, because Node.js 20 cannot import TypeScript.
import {readdirSync} from "node:fs";
import {build} from "esbuild";

const {outputFiles} = await build({
  entryPoints: readdirSync("test").flatMap((name) => (name.endsWith(".test.mjs") ? `test/${name}` : [])),
  outdir: "test",
  platform: "node",
  format: "esm",
  bundle: true,
  write: false,
});
for (const {text} of outputFiles) await import(`data:text/javascript,${encodeURIComponent(text)}`);
