// The problems that the cluster's health checks report, as `tandem status` shows them.
import {signal} from "@preact/signals";
import {Alert, Badge, Card} from "../../shared/components";
import {admin, isDisconnected} from "../api/client";
import type {HealthProblem} from "../api/messages";
import {useQuery} from "../api/query";
import {Prose, count} from "../ui/format";

const SHOWN_ALERTS = 3;
const SHOWN_WARNINGS = 5;

const problems = signal<HealthProblem[]>([]);

const isCritical = ({severity}: HealthProblem) => severity === "critical";
const keyOf = ({check, project, text}: HealthProblem) => `${check}/${project}/${text}`;

async function loadHealth() {
  // Without headers, the request does not wait for a revision: a node that lags must still report its problems.
  const health = await admin("GetHealth", {}, {headers: {}});
  problems.value = health.problems;
  return health;
}

function Description({problem}: {problem: HealthProblem}) {
  const {text, remedy, node_ids} = problem;
  const occurrences = Number(problem.count);
  const details = [
    occurrences > 0 && count(occurrences, "time"),
    node_ids.length > 0 && `at ${node_ids.length === 1 ? "node" : "nodes"} ${node_ids.join(", ")}`,
  ].filter(Boolean);
  return <Prose text={`${text}${details.length > 0 ? ` (${details.join(", ")})` : ""}. ${remedy}`} />;
}

const More = ({left}: {left: number}) => (
  <>
    <code>tandem status</code> lists {left} more.
  </>
);

/** Keeps the problems current, and shows the critical ones on every page. */
export function HealthAlerts() {
  useQuery("slow", loadHealth);
  const critical = problems.value.filter(isCritical);
  if (isDisconnected.value) return null;
  return (
    <>
      {critical.slice(0, SHOWN_ALERTS).map((problem) => (
        <Alert key={keyOf(problem)} tone="danger" title={`The check ${problem.check} has failed`} announce>
          <Description problem={problem} />
        </Alert>
      ))}
      {critical.length > SHOWN_ALERTS && (
        <Alert tone="danger">
          <More left={critical.length - SHOWN_ALERTS} />
        </Alert>
      )}
    </>
  );
}

export function HealthWarnings() {
  const warnings = problems.value.filter((problem) => !isCritical(problem));
  if (warnings.length === 0) return null;
  return (
    <Card title="Needs attention" flush>
      <ul class="list-group list-group-flush">
        {warnings.slice(0, SHOWN_WARNINGS).map((problem) => (
          <li key={keyOf(problem)} class="list-group-item text-break">
            <Badge tone="warning">{problem.check}</Badge> <Description problem={problem} />
          </li>
        ))}
        {warnings.length > SHOWN_WARNINGS && (
          <li class="list-group-item">
            <More left={warnings.length - SHOWN_WARNINGS} />
          </li>
        )}
      </ul>
    </Card>
  );
}
