// The phones and the carrier of the console's tests, which phones.py runs.
import {spawn} from "node:child_process";
import {createInterface} from "node:readline";
import {fileURLToPath} from "node:url";
import {until} from "../../sdks/clients.mjs";
import {api} from "./traffic.mjs";

const SCRIPT = fileURLToPath(new URL("phones.py", import.meta.url));

/** Returns the process once it is ready, and the growing list of its lines. */
async function start(role, ...more) {
  const {host, port} = (await api("ListSIPServer")).items.find(({transport}) => transport === "UDP");
  const child = spawn("python3", ["-B", SCRIPT, role, host, port, ...more], {stdio: ["pipe", "pipe", "inherit"]});
  for (const handle of [child, child.stdin, child.stdout]) handle.unref();
  const lines = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  await until(`the phone's ${role}`, () => lines.length > 0);
  return {child, lines};
}

/** Calls a number, and returns the function that hangs up. */
export async function call(number, lostPercent, from = "+14155550199") {
  const {child} = await start("call", from, number, lostPercent);
  return () => {
    child.stdin.end();
    return until("the end of the call", () => child.exitCode === 0);
  };
}

export const register = (user, password, userAgent) => start("register", user, password, userAgent);

/** Returns the address of a carrier that answers every call, and a test for the caller IDs that it has received. */
export async function startCarrier() {
  const {lines} = await start("carrier");
  return {address: lines[0], hasCallerId: (number) => lines.includes(number)};
}
