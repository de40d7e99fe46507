// The sign-in of people at the identity provider, and the renewal of their tokens. The node talks to the provider.
import {signal} from "@preact/signals";
import {ApiError, NODE_URL, exchange} from "../../shared/twirp";
import {forget, holder, keep, projectUrl, reloadHolder, selectedProject, token, type Role} from "./session";

const ATTEMPT_KEY = "tandem.attempt";
const RENEWAL_KEY = "tandem.renewal";
/** The part of a token's lifetime after which it is renewed. The rest bridges a short absence of the provider. */
const RENEW_AFTER = 0.75;
/** A token counts as expired this much earlier, because a request takes time to reach the node. */
const MARGIN_MS = 3000;
const RETRY_INTERVAL_MS = 15_000;
/** Longer than a node waits for its provider. */
const STEP_TIMEOUT_MS = 25_000;
/** Signing out must not wait long for a provider that is away. */
const REVOKE_TIMEOUT_MS = 3000;

interface Issued {
  token: string;
  refresh_token: string | null;
  expires_in: number;
  name: string;
  role: Role;
}

/** The times are Unix milliseconds of this browser's clock, which may then be wrong without harm. */
interface Renewal {
  /** The token that the refresh token renews. The user may have signed in with an API key since. */
  token: string;
  refreshToken: string;
  dueAt: number;
  expiresAt: number;
}

/** The provider's URL; empty if the node has none. */
export const issuer = signal("");
/** Why the return from the provider has not signed the person in. */
export const signInFailure = signal<Error | undefined>(undefined);
let renewing: Promise<void> | undefined;

const stored = <T>(key: string): T | null => JSON.parse(sessionStorage.getItem(key) ?? "null");
const store = (key: string, value: object) => sessionStorage.setItem(key, JSON.stringify(value));

async function step<T>(name: string, body: object, timeoutMs = STEP_TIMEOUT_MS) {
  const request = {method: "POST", headers: {"Content-Type": "application/json"}, body: JSON.stringify(body)};
  return (await exchange<T>(`/v1/sign-in/${name}`, request, timeoutMs)).message;
}

function accept({token, refresh_token: refreshToken, expires_in, name, role}: Issued) {
  const lifetime = expires_in * 1000 - MARGIN_MS;
  const times = {dueAt: Date.now() + lifetime * RENEW_AFTER, expiresAt: Date.now() + lifetime};
  if (refreshToken) store(RENEWAL_KEY, {token, refreshToken, ...times} satisfies Renewal);
  // The answer has the role in the person's first project, and none of their projects.
  keep(token, {...holder.value, name, role: selectedProject ? holder.value.role : role, is_person: true});
  void reloadHolder();
}

function currentRenewal() {
  const renewal = stored<Renewal>(RENEWAL_KEY);
  return renewal?.token === token.value ? renewal : undefined;
}

export async function loadIssuer() {
  // Without an answer, the form for API keys still shows why the node cannot be reached.
  const response = await exchange<{issuer: string | null}>("/v1/sign-in", {}).catch(() => undefined);
  issuer.value = response?.message.issuer ?? "";
}

/** Leaves for the provider's page. The tab's storage keeps the drafts meanwhile. */
export async function leaveForProvider() {
  const request = {redirect_uri: `${NODE_URL}/console`};
  const {url, ...begun} = await step<{url: string; state: string; attempt: object}>("begin", request);
  store(ATTEMPT_KEY, {...begun, hash: location.hash, project: selectedProject});
  location.assign(url);
}

/** Completes a sign-in, if the provider has redirected the browser to this page. */
export async function returnFromProvider() {
  const {state, code, error, error_description} = Object.fromEntries(new URLSearchParams(location.search));
  if (!state) return;
  const begun = stored<{state: string; attempt: object; hash: string; project: string}>(ATTEMPT_KEY);
  sessionStorage.removeItem(ATTEMPT_KEY);
  // The code must not stay in the browser's history.
  history.replaceState(null, "", location.pathname + (begun?.hash ?? ""));
  dispatchEvent(new HashChangeEvent("hashchange"));
  try {
    // Another site could otherwise sign the user in under its own account (RFC 6749 §10.12).
    if (begun?.state !== state) throw new Error("This sign-in did not begin in this tab. Sign in again.");
    if (!code) throw new Error(`The identity provider refuses: ${error_description ?? error}`);
    accept(await step<Issued>("finish", {code, attempt: begun.attempt}));
    // The provider returns to one fixed address.
    if (begun.project) location.replace(projectUrl(begun.project) + begun.hash);
  } catch (failure) {
    signInFailure.value = failure as Error;
  }
}

async function renew(renewal: Renewal) {
  try {
    const issued = await step<Issued>("refresh", {refresh_token: renewal.refreshToken});
    if (currentRenewal()) accept(issued);
  } catch (error) {
    const isFinal = error instanceof ApiError && ["permission_denied", "failed_precondition"].includes(error.code);
    if (isFinal) return sessionStorage.removeItem(RENEWAL_KEY);
    store(RENEWAL_KEY, {...renewal, dueAt: Math.min(Date.now() + RETRY_INTERVAL_MS, renewal.expiresAt)});
    throw error;
  }
}

/** The token for the next request. Throws if it has expired while the node or the provider is away. */
export async function currentToken() {
  const renewal = currentRenewal();
  if (renewal && Date.now() >= renewal.dueAt) {
    // A provider that rotates refresh tokens ends the session if one is sent twice.
    renewing ??= renew(renewal).finally(() => (renewing = undefined));
    if (Date.now() >= renewal.expiresAt) await renewing;
    else renewing.catch(() => {});
  }
  return token.value;
}

/** Also revokes a person's refresh token, if the provider answers. */
export async function signOut() {
  const renewal = holder.value.is_person && currentRenewal();
  if (renewal) await step("revoke", {refresh_token: renewal.refreshToken}, REVOKE_TIMEOUT_MS).catch(() => {});
  forget();
}
