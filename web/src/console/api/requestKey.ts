// The idempotency keys of writes. A write whose outcome is unknown keeps its key, so that its retry gets the first result.
import {sha256} from "@noble/hashes/sha2.js";
import {bytesToHex, randomBytes, utf8ToBytes} from "@noble/hashes/utils.js";

const STORAGE_KEY = "tandem.undecided";
/** After this time, the same update is a new wish, which the first result must not answer. A creation never is. */
const UPDATE_RETRY_MS = 5 * 60_000;
const MAX_UNDECIDED = 16;
/** These errors say nothing about an earlier attempt. */
const TRANSIENT = [
  "disconnected",
  "unavailable",
  "deadline_exceeded",
  "internal",
  "resource_exhausted",
  "invalid_token",
];

type Write = {request: string; key: string; at: number; isCreation: boolean};
type Failure = {code?: string; meta?: Record<string, string>};

export const isTransient = ({code = ""}: Failure) => TRANSIENT.includes(code);

/** Notes the write before it is sent, because the user may reload the page while it waits. */
export function beginWrite(method: string, body: object, storage = sessionStorage, now = Date.now()) {
  // A hash, because the body may have a password.
  const request = bytesToHex(sha256(utf8ToBytes(method + JSON.stringify(body))));
  const isCreation = method.includes("/Create");
  const undecided = (): Write[] => JSON.parse(storage.getItem(STORAGE_KEY) ?? "[]");
  const store = (writes: Write[]) => storage.setItem(STORAGE_KEY, JSON.stringify(writes.slice(-MAX_UNDECIDED)));
  const earlier = undecided().find((write) => write.request === request);
  const isRetry = earlier && (isCreation || now - earlier.at < UPDATE_RETRY_MS);
  // With this prefix, the node shows a new secret to the retry too.
  const key = isRetry ? earlier.key : `secret-${bytesToHex(randomBytes(32))}`;
  // This write may reverse an earlier update, whose repeat is then a new wish. Only creations wait for their retry.
  const creations = undecided().filter((write) => write.isCreation && write.request !== request);
  store([...creations, {request, key, at: now, isCreation}]);
  return {
    key,
    /** Returns whether the outcome is known. */
    end(error?: Failure) {
      const isLost = error?.code === "disconnected" || error?.meta?.applied === "unknown";
      const isKnown = !error || !(isLost || (isRetry && isTransient(error)));
      if (isKnown) store(undecided().filter((write) => write.key !== key));
      return isKnown;
    },
  };
}
