// The problems that the cluster's health checks report, as `tandem status` shows them.
import {signal} from "@preact/signals";
import {Alert, Badge, Button, Card} from "../../shared/components";
import {admin, isDisconnected, now, projectProblem} from "../api/client";
import type {HealthProblem} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {holder, inProject, may} from "../api/session";
import {link} from "../shell/location";
import {Failure} from "../ui/feedback";
import {Prose, count, dayAndTime, sentence} from "../ui/format";
import {CLUSTER_HEADERS, ClusterLink, cluster, stateOf} from "./status";

const SHOWN_ALERTS = 3;
const SHOWN_WARNINGS = 3;
/** The page for each subject of the checks. */
const PAGES: Record<string, string> = {
  calls: "calls",
  limits: "usage",
  keys: "keys",
  trunks: "trunks",
  carriers: "trunks",
  applications: "calls",
  rules: "rules",
};
const PAGES_OF_CHECKS: Record<string, string> = {
  "webhook-failing": "webhooks",
  "project-limit-reached": "usage",
  "guarded-change": "history",
};

/** `at` is the time of the last occurrence, in Unix milliseconds. */
type Problem = HealthProblem & {at: number};

const problems = signal<Problem[]>([]);

const keyOf = ({check, project, text}: Problem) => `${check}/${project}/${text}`;
const isWriteOutage = ({check}: Problem) => check === "writes-refused";
/** A node renews this problem each second while it lasts, and then keeps it for the scrapes of the metrics. */
const isOver = (problem: Problem) => isWriteOutage(problem) && problem.age_seconds > 1;
const isCritical = (problem: Problem) => problem.severity === "critical" && !isOver(problem);

/** The cluster's status is newer, and has a banner of its own for this node. */
function isShownByStatus(problem: Problem) {
  const status = cluster.value;
  return isWriteOutage(problem) && status && (!status.can_write || problem.node_ids.includes(status.node_id));
}

async function loadHealth() {
  // With headers of its own, the request does not wait for a revision: a node that lags must still report its problems.
  const health = await admin("GetHealth", {}, {headers: may.value.watchCluster ? CLUSTER_HEADERS : {}});
  problems.value = health.problems.map((problem) => ({...problem, at: now() - problem.age_seconds * 1000}));
  return health;
}

function AcknowledgeButton({check, at}: Problem) {
  const action = useAction(async () => {
    const request = {check, min_age_seconds: Math.max(0, Math.floor((now() - at) / 1000) - 1)};
    await admin("AcknowledgeLosses", request, {headers: CLUSTER_HEADERS});
    await loadHealth();
  });
  return (
    <>
      <Button busy={action.busy} onClick={() => action.run()}>
        Acknowledge
      </Button>
      <Failure error={action.error} />
    </>
  );
}

function ProblemLink({check, subject, remedy, project}: Problem) {
  const page = PAGES_OF_CHECKS[check] ?? PAGES[subject];
  if (!page) return <ClusterLink />;
  const reason = /--reason ([\w-]+)/.exec(remedy)?.[1];
  // Unanswered calls end with the same reasons as lost ones.
  const filter = {reason, final_status: check === "calls-lost" ? "2" : ""};
  return (
    <a class="btn btn-plain" href={inProject(project, link(page, filter))}>
      Show {page}
    </a>
  );
}

function Remedy({problem}: {problem: Problem}) {
  const {remedy, node_ids, at, can_acknowledge} = problem;
  const occurrences = Number(problem.count);
  const details = [
    occurrences > 0 ? `${count(occurrences, "time")}, last on` : isOver(problem) ? "Until" : "As of",
    dayAndTime(at),
    node_ids.length > 0 && `at ${node_ids.length === 1 ? "node" : "nodes"} ${node_ids.join(", ")}`,
  ];
  return (
    <>
      {!isOver(problem) && <Prose text={remedy.replace(/ To see the calls, run .*/, "")} />}
      <div class="actions mt-2">
        <span class="me-auto">{details.filter(Boolean).join(" ")}</span>
        <ProblemLink {...problem} />
        {can_acknowledge && may.value.operate && may.value.watchCluster && <AcknowledgeButton {...problem} />}
      </div>
    </>
  );
}

/** Keeps the problems current, and shows the critical ones on every page. */
export function HealthAlerts() {
  const status = cluster.value;
  const refresh = problems.value.some((problem) => isWriteOutage(problem) && !isOver(problem)) ? "always" : "slow";
  useQuery(refresh, loadHealth, [refresh, status?.can_write, status?.members.map(stateOf)]);
  const critical = problems.value.filter((problem) => isCritical(problem) && !isShownByStatus(problem));
  if (isDisconnected.value || projectProblem.value) return null;
  const alert = (problem: Problem) => (
    <Alert key={keyOf(problem)} tone="danger" title={`The check ${problem.check} has failed`} announce>
      <Prose text={`${sentence(problem.text)}. `} />
      <Remedy problem={problem} />
    </Alert>
  );
  return (
    <>
      {critical.slice(0, SHOWN_ALERTS).map(alert)}
      {critical.length > SHOWN_ALERTS && (
        <details>
          <summary>{count(critical.length - SHOWN_ALERTS, "more critical problem")}</summary>
          <div class="vstack gap-3 mt-2">{critical.slice(SHOWN_ALERTS).map(alert)}</div>
        </details>
      )}
    </>
  );
}

/** One line, which unfolds to the rest of the text and the remedy. */
function warningRow(problem: Problem) {
  const [first, ...rest] = problem.text.split(/(?<=\.) (?=[A-Z])/);
  return (
    <details key={keyOf(problem)} class="list-group-item">
      <summary>
        <Badge tone="warning">{problem.check}</Badge> {isOver(problem) && `Until ${dayAndTime(problem.at)}: `}
        <Prose text={sentence(first)} />
      </summary>
      <Prose text={rest.length > 0 ? `${rest.join(" ").replace(/\.?$/, ".")} ` : ""} />
      <Remedy problem={problem} />
    </details>
  );
}

export function HealthWarnings() {
  const isHere = ({project}: Problem) =>
    may.value.readCluster || !may.value.watchCluster || project === holder.value.project;
  const warnings = problems.value.filter((problem) => !isCritical(problem) && isHere(problem));
  if (warnings.length === 0) return null;
  return (
    <Card title="Needs attention" flush>
      <div class="list-group list-group-flush">
        {warnings.slice(0, SHOWN_WARNINGS).map(warningRow)}
        {warnings.length > SHOWN_WARNINGS && (
          <details class="list-group-item">
            <summary>{count(warnings.length - SHOWN_WARNINGS, "more warning")}</summary>
            <div class="list-group list-group-flush">{warnings.slice(SHOWN_WARNINGS).map(warningRow)}</div>
          </details>
        )}
      </div>
    </Card>
  );
}
