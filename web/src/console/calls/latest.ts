import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {projectScope} from "../projects/scope";
import {fullPage} from "./fullPage";

/** The number of recent calls in which failures and lost packets are looked for. */
const SAMPLE_SIZE = 200;
/** A quiet project's calls may lie behind millions of others. The search is repeated often, so it has to be short. */
const SEARCH_MS = 1000;

/** The latest calls of the cluster, live and ended. */
export const loadLatestCalls = (limit: number) =>
  fullPage((page) => admin("ListCalls", {...projectScope(), ...page}), undefined, limit, SEARCH_MS);

export const useLatestCalls = () => useQuery("live", () => loadLatestCalls(SAMPLE_SIZE));

export type LatestCalls = ReturnType<typeof useLatestCalls>;
