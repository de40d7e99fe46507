// The calls that have taken each part of a path.
import {Badge} from "../../shared/components";
import {admin} from "../api/client";
import type {CallStatsGroup, GetCallStatsResponse, RuleLink} from "../api/messages";
import {useQuery} from "../api/query";
import {ago} from "../statistics/period";
import {count, number} from "../ui/format";

const PERIOD_MS = 24 * 3_600_000;
/** The most groups that a node lists. */
const MAX_RULES = 1000;
/** The list of numbers has many pictures, which share one request. */
const SHARED_MS = 5000;

let shared: {at: number; stats: Promise<GetCallStatsResponse>} | undefined;

function loadStats() {
  if (!shared || performance.now() - shared.at > SHARED_MS) {
    shared = {
      at: performance.now(),
      stats: admin("GetCallStats", {by: "rule", limit: MAX_RULES, since: ago(PERIOD_MS)}),
    };
  }
  return shared.stats;
}

/** The statistics of the rules that had calls. They are missing while they load, and if that fails. */
export const useRuleStats = () => useQuery("slow", loadStats).data?.groups;

export function RuleCount({id, rules}: {id: string; rules?: CallStatsGroup[]}) {
  const stats = id && rules?.find(({key}) => key === id)?.stats;
  if (!stats) return null;
  const failures = [stats.caller_failures, stats.carrier_failures, stats.application_failures, stats.node_failures];
  const failed = failures.reduce((sum: number, calls) => sum + Number(calls), 0);
  return (
    <small class="path-count">
      {count(Number(stats.attempts), "call")} in 24 hours{" "}
      {failed > 0 && <Badge tone="danger">{number(failed)} failed here</Badge>}
    </small>
  );
}

export function LinkCount({link, rules}: {link: RuleLink; rules?: CallStatsGroup[]}) {
  const taken = rules
    ?.find(({key}) => key === link.rule_id)
    ?.exits.find(({exit, next_rule_id}) => exit === link.exit && next_rule_id === link.next_rule_id);
  return taken ? <small class="path-count">{count(Number(taken.calls), "call")}</small> : null;
}
