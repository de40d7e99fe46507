import {PhoneIncoming, PhoneOutgoing} from "lucide-preact";
import {Badge} from "../../shared/components";
import {now} from "../api/client";
import type {Call} from "../api/messages";
import {inProject} from "../api/session";
import {blameTone, hasFailed} from "../blame";
import {isLoading, useTrunks, type Trunks} from "../catalog/objects";
import {regionOf} from "../cluster/status";
import {showsAllProjects, useProjectNames} from "../projects/scope";
import {link} from "../shell/location";
import {Age, dayAndTime, duration} from "../ui/format";
import {Table, type Column} from "../ui/layout";
import {ScoreBadge, isPoor, worseScore} from "./Quality";

/** Older calls show their date, because "3d ago" does not find a call. */
const MAX_AGE_MS = 3_600_000;

/** The cause of a call's failure, which need not be that of its end. */
export const failureCause = ({failure, notices, cause}: Call) =>
  notices.find(({reason}) => reason === failure)?.cause ?? cause;

const MAX_PARTY_LENGTH = 48;

const shortened = (party: string) =>
  party.length > MAX_PARTY_LENGTH ? `${party.slice(0, MAX_PARTY_LENGTH)}…` : party || "unknown";

/** Control characters are replaced, because a caller could use them to reverse the displayed numbers. */
export const partiesOf = ({from, to}: {from: string; to: string}) =>
  `${shortened(from)} → ${shortened(to)}`.replace(/[\p{Cc}\p{Cf}]/gu, "\ufffd");

export const CallLink = ({call}: {call: Call}) => (
  <a class="fw-medium" href={inProject(call.project, link(`calls/${call.call_id}`))}>
    {partiesOf(call)}
  </a>
);

/** Minutes and seconds since the answer. Empty without one. */
export function durationOf({answered_at, ended_at, end_is_estimated}: Call) {
  if (!answered_at) return "";
  const end = ended_at ? Date.parse(ended_at) : now();
  return (end_is_estimated ? "about " : "") + duration((end - Date.parse(answered_at)) / 1000);
}

export function CallState({call}: {call: Call}) {
  if (call.held_by) return <Badge tone="warning">On hold</Badge>;
  if (call.state === "active") return <Badge tone="success">Active</Badge>;
  if (call.state === "ringing") return <Badge tone="primary">Ringing</Badge>;
  const status = (!call.answered_at && call.final_status) || "";
  if (hasFailed(call)) return <Badge tone={blameTone(call)}>Failed {status}</Badge>;
  if (call.answered_at) return <Badge>Ended</Badge>;
  return <Badge>{call.reason === "cancelled" ? "Cancelled" : `Unanswered ${status}`}</Badge>;
}

function callCell(call: Call) {
  const isRecent = now() - Date.parse(call.started_at) < MAX_AGE_MS;
  const Icon = call.direction === "inbound" ? PhoneIncoming : PhoneOutgoing;
  return (
    <div class="hstack gap-3">
      <Icon size={16} class="text-body-secondary d-none d-sm-block" role="img" aria-label={call.direction} />
      <div>
        <CallLink call={call} />
        <small>
          {isRecent ? <Age at={call.started_at} /> : dayAndTime(call.started_at)} ·{" "}
          {call.failure || call.reason || call.source}
        </small>
      </div>
    </div>
  );
}

const stateCell = (call: Call) => (
  <>
    <CallState call={call} />
    {isPoor(call) && <small class="narrow-only text-danger-emphasis text-nowrap">Poor audio</small>}
  </>
);

const columnsFor = (trunks: Trunks, projectName: (id: string) => string): Column<Call>[] => [
  {title: "Call", cell: callCell},
  ...(showsAllProjects() ? [{title: "Project", cell: (call: Call) => projectName(call.project)}] : []),
  {title: "State", cell: stateCell},
  {
    title: "Trunk",
    optional: true,
    cell: ({trunk_id, room_name}) =>
      (trunk_id || room_name) && (
        <>
          {trunk_id && isLoading(trunks) ? "…" : (trunks.get(trunk_id)?.name ?? trunk_id)}
          <small class="wide-only">{room_name}</small>
        </>
      ),
  },
  {
    title: "Node",
    wideOnly: true,
    cell: (call) => (
      <span class="text-nowrap">
        {call.node_id} · {call.region || regionOf(call.node_id)}
      </span>
    ),
  },
  {title: "Audio", optional: true, cell: (call) => <ScoreBadge mos={worseScore(call)} />},
  {title: "Duration", optional: true, numeric: true, cell: durationOf},
];

export function CallTable({calls, empty}: {calls: Call[]; empty: string}) {
  const columns = columnsFor(useTrunks(), useProjectNames());
  return <Table label="Calls" columns={columns} rows={calls} keyOf={(call) => call.call_id} empty={empty} />;
}
