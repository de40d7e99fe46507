import {Badge, Card} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {inProject, isOtherProject} from "../api/session";
import {projectScope, useProjectNames} from "../projects/scope";
import {link} from "../shell/location";
import {count, number} from "../ui/format";
import {MAX_GROUPS} from "./conditions";
import {findFailing} from "./findings";
import {PERIODS, ago, chosenPeriod, type Period} from "./period";

/** An agent may serve many rules and outbound calls, so agents are judged by themselves too. */
const GROUPINGS = {
  rule: {
    title: "Applications that need attention",
    page: "rules",
    filter: "rule_id",
    failures: "application_failures",
    unnamed: "Calls without a rule",
    problem: "Failed",
  },
  agent: {
    title: "Agents that need attention",
    page: "agents",
    filter: "agent_name",
    failures: "agent_failures",
    unnamed: "Unnamed",
    problem: "Fell silent or did not come",
  },
} as const;

type Grouping = keyof typeof GROUPINGS;

async function failingIn(by: Grouping, period: Period) {
  const {groups} = await admin("GetCallStats", {...projectScope(), by, limit: MAX_GROUPS, since: ago(period.lengthMs)});
  return findFailing(groups, GROUPINGS[by].failures).map((group) => ({
    ...group,
    id: `${group.project}/${group.key}`,
    period,
  }));
}

/** The last hour is judged by itself too, because a day of good calls would hide a failure that has just begun. */
async function loadFailing(by: Grouping, period: Period) {
  const [lately, lasting] = await Promise.all([failingIn(by, PERIODS[0]), failingIn(by, period)]);
  return [...lately, ...lasting.filter(({id}) => !lately.some((other) => other.id === id))];
}

/** Shows nothing while none fails, because many clusters have no applications. */
export function TroubledApplications({by}: {by: Grouping}) {
  const {title, page, filter, failures, unnamed, problem} = GROUPINGS[by];
  const chosen = chosenPeriod();
  const failing = useQuery("slow", () => loadFailing(by, chosen), [by, chosen.key]).data;
  const projectName = useProjectNames();
  if (!failing?.length) return null;
  return (
    <Card title={title} aside={<a href={link(page, {period: chosen.key})}>All {page}</a>} flush>
      <ul class="list-group list-group-flush troubles" aria-label={title}>
        {failing.map(({id, key, name, application, project, stats, period}) => (
          <li key={id} class="list-group-item">
            <strong class="text-break">
              {name || key || unnamed}
              {application && <small>{application}</small>}
              {isOtherProject(project) && <small>{projectName(project)}</small>}
            </strong>
            <span>
              <Badge tone="danger">Failing</Badge>
            </span>
            <div>
              {problem} in {number(stats[failures])} of {count(Number(stats.attempts), "call")} of the {period.words}.
            </div>
            <a href={inProject(project, link("calls", {[filter]: key, period: period.key}))}>Show calls</a>
          </li>
        ))}
      </ul>
    </Card>
  );
}
