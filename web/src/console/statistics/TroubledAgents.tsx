import {Badge, Card} from "../../shared/components";
import {admin} from "../api/client";
import {useQuery} from "../api/query";
import {inProject, isOtherProject} from "../api/session";
import {projectScope, useProjectNames} from "../projects/scope";
import {link} from "../shell/location";
import {count, number} from "../ui/format";
import {findFailingAgents} from "./findings";
import {PERIODS, ago, chosenPeriod, type Period} from "./period";

async function failingIn(period: Period) {
  const {groups} = await admin("GetCallStats", {...projectScope(), by: "agent", since: ago(period.lengthMs)});
  return findFailingAgents(groups).map((group) => ({...group, id: `${group.project}/${group.key}`, period}));
}

/** The last hour is judged by itself too, because a day of good calls would hide a failure that has just begun. */
async function loadFailing(period: Period) {
  const [lately, lasting] = await Promise.all([failingIn(PERIODS[0]), failingIn(period)]);
  return [...lately, ...lasting.filter(({id}) => !lately.some((other) => other.id === id))];
}

/** Shows nothing while no agent fails, because many clusters have no agents. */
export function TroubledAgents() {
  const chosen = chosenPeriod();
  const failing = useQuery("slow", () => loadFailing(chosen), [chosen.key]).data;
  const projectName = useProjectNames();
  if (!failing?.length) return null;
  return (
    <Card
      title="Agents that need attention"
      aside={<a href={link("agents", {period: chosen.key})}>All agents</a>}
      flush
    >
      <ul class="list-group list-group-flush troubles" aria-label="Agents that need attention">
        {failing.map(({id, key, project, stats, period}) => (
          <li key={id} class="list-group-item">
            <strong class="text-break">
              {key || "Unnamed"}
              {isOtherProject(project) && <small>{projectName(project)}</small>}
            </strong>
            <span>
              <Badge tone="danger">Failing</Badge>
            </span>
            <div>
              Fell silent or did not come in {number(stats.agent_failures)} of {count(Number(stats.attempts), "call")}{" "}
              of the {period.words}.
            </div>
            <a href={inProject(project, link("calls", {agent_name: key, period: period.key}))}>Show calls</a>
          </li>
        ))}
      </ul>
    </Card>
  );
}
