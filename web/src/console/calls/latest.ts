import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {projectScope} from "../projects/scope";

/** The number of recent calls in which failures and lost packets are looked for. */
const SAMPLE_SIZE = 200;

/** The latest calls of the cluster, live and ended. */
export const useLatestCalls = () => useQuery("live", () => admin("ListCalls", {...projectScope(), limit: SAMPLE_SIZE}));

export type LatestCalls = ReturnType<typeof useLatestCalls>;
