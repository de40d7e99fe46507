// Requests with the user's token. Their outcomes update the state of the connection.
import {signal} from "@preact/signals";
import {ApiError, twirp, type RequestOptions} from "../../shared/twirp";
import type {AdminResponses, Plan} from "./messages";
import {currentToken} from "./provider";
import {beginWrite} from "./requestKey";
import {EXPIRED, claims, describeRefusal, holder, projectHeaders, reloadHolder, token, tokenProblem} from "./session";
import {isWrite, warningsOf} from "./warnings";

/** A Date header has whole seconds and takes time to arrive, so smaller differences between clocks are ignored. */
const CLOCK_TOLERANCE_MS = 5000;

export const isDisconnected = signal(false);
/** The node's words for a project that is suspended or closed. Empty while it is served. */
export const projectProblem = signal("");
/** Only the success of one of these shows that the project is served again, because some methods always work. */
const suspendedMethods = new Set<string>();
export const isSuspension = (error?: Error) => error instanceof ApiError && error.meta.reason === "project-suspended";
/** The latest revision of the catalog that the console knows of. */
export const revision = signal(0);
/** The warnings about the user's latest write, from whichever form it came. */
export const writeWarnings = signal<string[]>([]);
let clockOffsetMs: number | undefined;
let writtenRevision: string | undefined;

/** The node's time in Unix milliseconds. */
export const now = () => Date.now() + (clockOffsetMs ?? 0);

/** Makes later requests wait until the node has applied a write, which a follower does after it has answered. */
export function noteWrite(written: string) {
  writtenRevision = written;
  revision.value = Number(written);
}

export function noteApplied(applied: string) {
  if (Number(applied) < Number(writtenRevision ?? 0)) return;
  writtenRevision = undefined;
  revision.value = Number(applied);
}

/** A write that may have been applied, or may still be. Its retry has the same request key. */
export class UnknownOutcome extends Error {
  constructor(cause: string) {
    super(`The outcome is unknown: this change may have been made, or may still be. It is safe to try again. ${cause}`);
  }
}

export async function request<T>(method: string, body: object, options: RequestOptions = {}) {
  if (!isWrite(method, body)) return send<T>(method, body, options);
  const write = beginWrite(method, body);
  try {
    const response = await send<T>(method, body, options, {"Idempotency-Key": write.key});
    write.end();
    writeWarnings.value = warningsOf(response.message ?? {}, response.headers);
    return response;
  } catch (error) {
    const {code, message} = error as ApiError;
    if (write.end(error as ApiError)) throw error;
    throw new UnknownOutcome(code === "disconnected" ? "The node has not answered." : `The node says: ${message}`);
  }
}

async function send<T>(method: string, body: object, options: RequestOptions, key = {}) {
  let usedToken = token.value;
  const headers: Record<string, string> = writtenRevision ? {"Tandem-Wait-Revision": writtenRevision} : {};
  try {
    usedToken = await currentToken();
    const hasExpired = clockOffsetMs !== undefined && (claims.value.exp ?? 0) * 1000 < now();
    // A node accepts the token of an API key a little longer, but not that of a person.
    if (hasExpired && !holder.value.is_person) throw new ApiError("invalid_token", EXPIRED);
    const response = await twirp<T>(usedToken, method, body, {
      ...options,
      headers: {...projectHeaders, ...key, ...(options.headers ?? headers)},
    });
    const offset = Date.parse(response.headers.get("Date") ?? "") - Date.now();
    clockOffsetMs = Math.abs(offset) > CLOCK_TOLERANCE_MS ? offset : 0;
    isDisconnected.value = false;
    if (suspendedMethods.delete(method)) projectProblem.value = "";
    return response;
  } catch (error) {
    // The user may have signed in again meanwhile.
    if (error instanceof ApiError && usedToken === token.value) {
      isDisconnected.value = error.code === "disconnected";
      if (error.code === "invalid_token") tokenProblem.value = describeRefusal(error);
      if (isSuspension(error) && error.code === "permission_denied") {
        suspendedMethods.add(method);
        projectProblem.value = error.message;
      }
      if (error.meta.required_role) void reloadHolder();
    }
    throw error;
  }
}

/** The changes that a write would make, and the warnings that it would get. */
export async function dryRun(method: "Apply" | "Rollback", body: object) {
  const {message, headers} = await request<Plan>(`tandem.admin.v1.Admin/${method}`, {...body, dry_run: true});
  return {...message, warnings: warningsOf(message, headers)};
}

export async function admin<M extends keyof AdminResponses>(method: M, body: object, options?: RequestOptions) {
  return (await request<AdminResponses[M]>(`tandem.admin.v1.Admin/${method}`, body, options)).message;
}
