// Hooks that load data and run actions.
import {signal} from "@preact/signals";
import {useEffect, useState} from "preact/hooks";
import {ApiError} from "../../shared/twirp";
import {revision} from "./client";
import {tokenProblem} from "./session";

const POLL_INTERVAL_MS = 2000;
/** For requests that read the stored calls, which cost the nodes far more than live state does. */
const SLOW_INTERVAL_MS = 20_000;
/** A pause in typing after which a search is sent. */
const SETTLE_MS = 300;

/** Freezes live lists, so that they can be read (WCAG 2.2.2). */
export const isPaused = signal(false);
/** Counts the polls. Hidden tabs do not poll. */
export const poll = signal(0);
setInterval(() => document.hidden || poll.value++, POLL_INTERVAL_MS);
let unpausedUntil = 0;

/** Shows the effect of the user's own action, also while updates are paused. */
export function pollNow() {
  // The effect may take a moment, as the end of a call does.
  unpausedUntil = performance.now() + 2 * POLL_INTERVAL_MS;
  poll.value++;
}

/** After a failure, `data` is the last result. */
export interface Query<T> {
  data?: T;
  error?: Error;
}

/** Repeating a request does not help if the request itself is wrong. */
const isFinal = (error: Error) => error instanceof ApiError && ["invalid_argument", "malformed"].includes(error.code);

/** When a query loads again: at each poll, at each poll or every 20 s unless paused, at each new revision, or never. */
type Refresh = "always" | "live" | "slow" | "revision" | "once";

/** Loads data, anew for other `inputs`. At most one request is open at a time; a failed one is repeated at each poll. */
export function useQuery<T>(refresh: Refresh, load: () => Promise<T>, inputs: unknown[] = []): Query<T> {
  const key = JSON.stringify(inputs);
  const [state, setState] = useState<Query<T> & {key?: string}>({});
  useEffect(() => {
    let [isCurrent, isLoading] = [true, false];
    let loadedRevision: number | undefined;
    let result: Query<T> = {};
    let loadedAt = 0;
    const isDue = () =>
      ({
        always: true,
        live: !isPaused.value || performance.now() < unpausedUntil,
        slow: !isPaused.value && performance.now() - loadedAt >= SLOW_INTERVAL_MS,
        revision: loadedRevision !== revision.value,
        once: false,
      })[refresh];
    const update = async () => {
      const isNeeded = result.error ? !isFinal(result.error) : !result.data || isDue();
      if (isLoading || tokenProblem.value || !isNeeded) return;
      [isLoading, loadedRevision] = [true, revision.value];
      result = await load().then(
        (data) => ({data}),
        (error) => ({data: result.data, error}),
      );
      isLoading = false;
      loadedAt = performance.now();
      if (isCurrent) setState({key, ...result});
    };
    const subscriptions = [poll, revision, tokenProblem].map((source) => source.subscribe(update));
    return () => {
      isCurrent = false;
      subscriptions.forEach((unsubscribe) => unsubscribe());
    };
  }, [key]);
  return state.key === key ? state : {};
}

/** Follows a value once it has stopped changing, so that not every keystroke starts a search. */
export function useSettled<T>(value: T) {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), SETTLE_MS);
    return () => clearTimeout(timer);
  }, [JSON.stringify(value)]);
  return settled;
}

/** Runs an action at the user's request, never twice at once. */
export function useAction<A extends unknown[], T>(action: (...inputs: A) => Promise<T>) {
  const [state, setState] = useState<Query<T> & {busy?: boolean}>({});
  const run = async (...inputs: A) => {
    if (state.busy) return;
    setState({busy: true});
    setState(
      await action(...inputs).then(
        (data) => ({data}),
        (error) => ({error}),
      ),
    );
  };
  return {...state, run, reset: () => setState({})};
}
