// The state of the cluster, which every page shares.
import {signal} from "@preact/signals";
import {Alert, Badge, type Parent, type Tone} from "../../shared/components";
import {admin, isDisconnected, noteApplied, now} from "../api/client";
import type {ClusterStatus, Member} from "../api/messages";
import {useQuery} from "../api/query";
import {DEFAULT_PROJECT, may, projectUrl} from "../api/session";
import {link} from "../shell/location";
import {Prose, capitalized, dayAndTime} from "../ui/format";

/** Shorter than other requests, because this one detects a connection that drops packets silently. */
const STATUS_TIMEOUT_MS = 6000;
const MAX_NODE_EVENTS = 100;
/** The cluster belongs to the default project, also while an operator is in another one. */
export const CLUSTER_HEADERS = {"Tandem-Project": DEFAULT_PROJECT};

export const cluster = signal<ClusterStatus | undefined>(undefined);
/** Changes of nodes since this tab was opened, the latest first. */
export const nodeEvents = signal<{at: number; tone: Tone; text: string}[]>([]);

export const regionOf = (id: string) => cluster.value?.members.find((member) => member.node_id === id)?.region;
/** A node that has never reported its state counts as unreachable too. */
export const isLost = ({load}: Member) => !load || load.state === "away";
export const stateOf = (member: Member) => (isLost(member) ? "unreachable" : member.load!.state);
const nameOf = ({node_id, region}: Member) => `Node ${node_id} in ${region}`;

function toneOf(member: Member): Tone {
  if (isLost(member)) return "danger";
  return stateOf(member) === "ready" ? "success" : "warning";
}

export const NodeState = ({member}: {member: Member}) => (
  <Badge tone={toneOf(member)}>{capitalized(stateOf(member))}</Badge>
);

function recordNodeEvents(before: ClusterStatus, after: ClusterStatus) {
  const record = (tone: Tone, text: string) =>
    (nodeEvents.value = [{at: now(), tone, text}, ...nodeEvents.value].slice(0, MAX_NODE_EVENTS));
  for (const member of after.members) {
    const old = before.members.find(({node_id}) => node_id === member.node_id);
    if (!old || stateOf(old) !== stateOf(member)) record(toneOf(member), `${nameOf(member)} became ${stateOf(member)}`);
    if (member.is_leader && !old?.is_leader) record("primary", `${nameOf(member)} became the leader`);
  }
}

async function loadStatus() {
  // With headers of its own, the request does not wait for a revision: a node that lags must still report its state.
  const status = await admin("ClusterStatus", {}, {headers: CLUSTER_HEADERS, timeoutMs: STATUS_TIMEOUT_MS});
  // A node outside a cluster reports no region.
  for (const member of status.members) member.region ||= "no region";
  if (cluster.value) recordNodeEvents(cluster.value, status);
  cluster.value = status;
  if (may.value.readCluster) noteApplied(status.revision);
  return status;
}

/** The node words its faults as clauses, without a capital or a full stop. */
const Sentence = ({clause}: {clause: string}) => <Prose text={`${capitalized(clause)}.`} />;

export function ClusterLink() {
  if (!may.value.watchCluster) return null;
  return (
    <a class="btn btn-plain" href={(may.value.readCluster ? "" : projectUrl("")) + link("cluster")}>
      Show the cluster
    </a>
  );
}

/** `silentMs` is the time since the last contact, if the problem is a silence. */
function Banner({
  tone = "warning",
  title,
  silentMs,
  children,
}: Parent & {tone?: Tone; title: string; silentMs?: string}) {
  return (
    <Alert tone={tone} title={title} announce>
      <div class="actions justify-content-between">
        <span>
          {children} {silentMs ? "Last contact:" : "As of"} {dayAndTime(now() - Number(silentMs ?? 0))}.
        </span>
        <ClusterLink />
      </div>
    </Alert>
  );
}

/** Keeps `cluster` current, and warns of refused changes, lost nodes and the faults that the leader has found. */
export function ClusterAlerts() {
  const status = useQuery("always", loadStatus).data;
  if (!status || isDisconnected.value) return null;
  const remedy = status.can_write
    ? "Check its process and its network, or remove it."
    : "Check its process and its network.";
  return (
    <>
      {!status.can_write && (
        <Banner
          tone="danger"
          title="Changes are rejected"
          silentMs={status.leader_id ? undefined : status.staleness_ms}
        >
          <Sentence clause={status.write_obstacle} /> {!status.leader_id && "Changes need a majority of the voters. "}
          Calls are routed by revision {status.revision}.
        </Banner>
      )}
      {status.members.filter(isLost).map((member) => (
        <Banner key={member.node_id} title={`${nameOf(member)} is unreachable`} silentMs={member.load?.heard_ms}>
          {remedy}
        </Banner>
      ))}
      {status.certificate_problem && (
        <Banner title={`Node ${status.node_id} cannot renew its certificate`}>
          <Sentence clause={status.certificate_problem} />
        </Banner>
      )}
      {status.members
        .filter((member) => member.notice)
        .map((member) => (
          <Banner key={member.node_id} title={`${nameOf(member)} needs attention`}>
            <Sentence clause={member.notice} />
          </Banner>
        ))}
    </>
  );
}
