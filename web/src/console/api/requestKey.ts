// The idempotency keys of writes. A write whose outcome is unknown keeps its key, so that its retry gets the first result.
import {sha256} from "@noble/hashes/sha2.js";
import {bytesToHex, randomBytes, utf8ToBytes} from "@noble/hashes/utils.js";

const STORAGE_KEY = "tandem.undecided";
/** After this time, the same update is a new wish, which the first result must not answer. A creation never is. */
const UPDATE_RETRY_MS = 5 * 60_000;
/** These errors say nothing about an earlier attempt. */
const TRANSIENT = [
  "disconnected",
  "unavailable",
  "deadline_exceeded",
  "internal",
  "resource_exhausted",
  "invalid_token",
];

type Failure = {code?: string; meta?: Record<string, string>};

export const isTransient = ({code = ""}: Failure) => TRANSIENT.includes(code);

/** Notes the write before it is sent, because the user may reload the page while it waits. */
export function beginWrite(method: string, body: object, storage = sessionStorage, now = Date.now()) {
  // A hash, because the body may have a password.
  const request = bytesToHex(sha256(utf8ToBytes(method + JSON.stringify(body))));
  const earlier = JSON.parse(storage.getItem(STORAGE_KEY) ?? "{}");
  const isRetry = earlier.request === request && (method.includes("/Create") || now - earlier.at < UPDATE_RETRY_MS);
  // With this prefix, the node shows a new secret to the retry too.
  const key: string = isRetry ? earlier.key : `secret-${bytesToHex(randomBytes(32))}`;
  storage.setItem(STORAGE_KEY, JSON.stringify({request, key, at: now}));
  return {
    key,
    /** Returns whether the outcome is known. */
    end(error?: Failure) {
      const isLost = error?.code === "disconnected" || error?.meta?.applied === "unknown";
      const isKnown = !error || !(isLost || (isRetry && isTransient(error)));
      if (isKnown && storage.getItem(STORAGE_KEY)?.includes(key)) storage.removeItem(STORAGE_KEY);
      return isKnown;
    },
  };
}
