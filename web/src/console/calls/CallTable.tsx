import {PhoneIncoming, PhoneOutgoing} from "lucide-preact";
import {Badge} from "../../shared/components";
import {now} from "../api/client";
import type {Call} from "../api/messages";
import {regionOf} from "../cluster/status";
import {link} from "../shell/location";
import {Age} from "../ui/format";
import {Table, type Column} from "../ui/layout";
import {ScoreBadge} from "./Quality";

const REQUEST_TERMINATED = 487;

/** A call that its caller cancelled has not failed. */
export const hasFailed = (call: Call) =>
  call.state === "ended" && !call.answered_at && call.final_status !== REQUEST_TERMINATED;

const MAX_PARTY_LENGTH = 48;

const shortened = (party: string) =>
  party.length > MAX_PARTY_LENGTH ? `${party.slice(0, MAX_PARTY_LENGTH)}…` : party || "unknown";

/** Control characters are replaced, because a caller could use them to reverse the displayed numbers. */
export const partiesOf = ({from, to}: {from: string; to: string}) =>
  `${shortened(from)} → ${shortened(to)}`.replace(/[\p{Cc}\p{Cf}]/gu, "\ufffd");

export const CallLink = ({call}: {call: Call}) => (
  <a class="fw-medium" href={link(`calls/${call.call_id}`)}>
    {partiesOf(call)}
  </a>
);

/** Minutes and seconds since the answer. Empty without one. */
export function durationOf({answered_at, ended_at}: Call) {
  if (!answered_at) return "";
  const seconds = Math.max(0, Math.round(((ended_at ? Date.parse(ended_at) : now()) - Date.parse(answered_at)) / 1000));
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

export function CallState({call}: {call: Call}) {
  if (call.held_by) return <Badge tone="warning">On hold</Badge>;
  if (call.state === "active") return <Badge tone="success">Active</Badge>;
  if (call.state === "ringing") return <Badge tone="primary">Ringing</Badge>;
  if (hasFailed(call)) return <Badge tone="danger">Failed {call.final_status || ""}</Badge>;
  return <Badge>{call.answered_at ? "Ended" : "Cancelled"}</Badge>;
}

function callCell(call: Call) {
  const Icon = call.direction === "inbound" ? PhoneIncoming : PhoneOutgoing;
  return (
    <div class="hstack gap-3">
      <Icon size={16} class="text-body-secondary d-none d-sm-block" role="img" aria-label={call.direction} />
      <div>
        <CallLink call={call} />
        <small>
          <Age at={call.started_at} /> · {call.reason || call.source}
        </small>
      </div>
    </div>
  );
}

const COLUMNS: Column<Call>[] = [
  {title: "Call", cell: callCell},
  {title: "State", cell: (call) => <CallState call={call} />},
  {title: "Room", optional: true, cell: (call) => call.room_name},
  {
    title: "Node",
    optional: true,
    cell: (call) => (
      <span class="text-nowrap">
        {call.node_id} · {regionOf(call.node_id)}
      </span>
    ),
  },
  {title: "Audio", optional: true, cell: (call) => call.media?.mos && <ScoreBadge mos={call.media.mos} />},
  {title: "Duration", optional: true, cell: durationOf},
];

export function CallTable({calls, empty}: {calls: Call[]; empty: string}) {
  return <Table label="Calls" columns={COLUMNS} rows={calls} keyOf={(call) => call.call_id} empty={empty} />;
}
