// The rules, agents and accounts that a form offers as targets.
import {useMemo} from "preact/hooks";
import {admin} from "../api/client";
import type {Settings} from "../api/messages";
import {useQuery, useSettled} from "../api/query";
import {agentNames} from "../catalog/destination";
import {DISPATCH_RULE} from "../catalog/kinds";
import {loadObjects} from "../catalog/objects";

/** A project may have 100,000 accounts. Beyond this number, the user searches them. */
const MAX_LISTED_ACCOUNTS = 100;

/** The project's rules for inbound calls. Undefined while they load. */
export function useInboundRules(): Settings[] | undefined {
  const {data} = useQuery("revision", () => loadObjects(DISPATCH_RULE));
  return useMemo(
    () => data?.filter(({rule_options}) => !rule_options?.outbound).map(({dispatch_rule}) => dispatch_rule),
    [data],
  );
}

/** The agents that run, or that a rule names, with a description by name. */
export function useKnownAgents(): Record<string, string> {
  const workers = useQuery("slow", () => admin("ListAgents", {})).data?.workers ?? [];
  const rules = useInboundRules();
  const named = useMemo(() => [...new Set(rules?.flatMap(agentNames))], [rules]);
  return Object.fromEntries(
    [...named.map((name) => [name, "Not running"]), ...workers.map(({agent_name}) => [agent_name, "Running"])].filter(
      ([name]) => name,
    ),
  );
}

/** The labels of the first accounts that match, by user. */
export function useAccounts(typed: string) {
  const search = useSettled(typed);
  const request = {search, page: {limit: MAX_LISTED_ACCOUNTS}};
  const {data} = useQuery("revision", () => admin("ListSIPPresence", request), [request]);
  const labels = new Map(
    data?.items.map(({user, name, number}) => {
      const details = [name, number].filter(Boolean).join(", ");
      return [user, details ? `${user} (${details})` : user];
    }),
  );
  return {labels, hasMore: Boolean(data?.next_page)};
}
