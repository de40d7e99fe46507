// The path by which every form saves. `api/client.ts` adds the request key, and reports an unknown outcome.
import {ApiError} from "../../shared/twirp";
import {noteWrite, request} from "../api/client";
import type {AdminResponses} from "../api/messages";
import {pollNow} from "../api/query";
import {guardHeaders} from "../history/Guards";

/** Revisions count for the whole catalog, so this many unrelated writes may come between a read and its save. */
const MAX_ATTEMPTS = 8;

export interface SaveOptions {
  comment?: string;
  /** The value of `GuardField`. */
  guard?: string;
  /** Saves only if the catalog is still at this revision. */
  expected?: string;
}

type Response<M> = M extends keyof AdminResponses ? AdminResponses[M] : unknown;

/** `method` is one of Admin, or has its service, as in "livekit.SIP/DeleteSIPTrunk". */
export async function save<M extends string>(method: M, body: object, {comment, guard, expected}: SaveOptions = {}) {
  const headers = {
    ...(comment && {"Tandem-Comment": encodeURIComponent(comment)}),
    ...(expected && {"Tandem-Expected-Revision": expected}),
    ...(await guardHeaders(guard)),
  };
  const path = method.includes("/") ? method : `tandem.admin.v1.Admin/${method}`;
  const response = await request<Response<M>>(path, body, {headers});
  const revision = response.headers.get("Tandem-Revision");
  if (revision) noteWrite(revision);
  pollNow();
  return response.message;
}

export const isOutdated = (error: unknown) => error instanceof ApiError && error.code === "aborted";

/** Runs `attempt`, which reads an object and saves with the revision that it has read, until no other write comes between. */
export async function untilCurrent<T>(attempt: () => Promise<T>) {
  for (let count = 0; count < MAX_ATTEMPTS; count++) {
    try {
      return await attempt();
    } catch (error) {
      if (!isOutdated(error)) throw error;
    }
  }
  throw new Error("Nothing was saved, because other changes kept coming between. Your input is kept: try again.");
}
