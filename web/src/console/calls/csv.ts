// Calls as CSV, exactly as `tandem call list -o csv` writes them: see csv_columns.rs and rows.rs in crates/cli.
import type {Call} from "../api/messages";

type Cell = string | number | boolean | null | undefined;

/** A spreadsheet may drop spaces and quotes before a sign, and some also take the full-width signs. */
const FORMULA = /^\p{Cc}|^[\s\p{Cc}"]*[=+\-@＝＋－＠]/u;

const time = (at?: string | null) => at && new Date(at).toISOString();
/** A record has 0 for no score. */
const score = (mos?: number) => (mos ? mos.toFixed(2) : "");
/** A peer may report more lost packets than it was sent. */
const share = (lost: number, all: number) => (all > 0 ? (Math.min(lost, all) / all).toFixed(4) : "");
const received = ({media}: Call) => (Number(media?.packets_received) > 0 ? media : undefined);

function receivedLoss(call: Call) {
  const media = received(call);
  return media && share(Number(media.packets_lost), Number(media.packets_lost) + Number(media.packets_received));
}

function sortedJson(attributes: Record<string, string>) {
  const names = Object.keys(attributes).sort();
  return JSON.stringify(attributes, names);
}

/** Cells by column name. A cell is empty if the call has no such value. */
const COLUMNS: Record<string, (call: Call) => Cell> = {
  call_id: (call) => call.call_id,
  sip_call_id: (call) => call.sip_call_id,
  direction: (call) => call.direction,
  state: (call) => call.state,
  from: (call) => call.from,
  to: (call) => call.to,
  from_uri: (call) => call.from_uri,
  to_uri: (call) => call.to_uri,
  number_is_hidden: (call) => call.number_is_hidden,
  trunk_id: (call) => call.trunk_id,
  rule_id: (call) => call.rule_id,
  sip_account_id: (call) => call.sip_account_id,
  api_key: (call) => call.api_key,
  region: (call) => call.region,
  node_id: (call) => (call.node_id === "0" ? "" : call.node_id),
  room: (call) => call.room_name,
  agent: (call) => call.agent_name,
  country: (call) => call.country,
  started_at: (call) => time(call.started_at),
  ringing_at: (call) => time(call.ring_time),
  answered_at: (call) => time(call.answered_at),
  ended_at: (call) => time(call.ended_at),
  // A live call has none, so that it is not billed as a call of 0 seconds.
  duration_seconds: (call) => call.ended_at && call.duration_seconds.toFixed(3),
  end_is_estimated: (call) => call.end_is_estimated,
  final_status: (call) => call.final_status || "",
  reason: (call) => call.reason,
  q850_cause: (call) => call.q850_cause || "",
  peer_address: (call) => call.source,
  codec: (call) => call.codec,
  mos: (call) => score(received(call)?.mos),
  sent_mos: (call) => score(call.sent_quality?.mos),
  packet_loss: receivedLoss,
  sent_packet_loss: ({sent_quality, media}) =>
    sent_quality && share(Number(sent_quality.packets_lost), Number(media?.packets_sent)),
  first_word_seconds: (call) => call.first_word_seconds?.toFixed(3),
  attributes: (call) => sortedJson(call.attributes),
};

/** A caller chooses some cells, and a spreadsheet would run one that looks like a formula. A phone number is harmless. */
export function csvCell(value: Cell) {
  const text = String(value ?? "");
  if (/^\+\d+$/.test(text)) return text;
  // Spreadsheets of many countries begin a new cell after each semicolon.
  const parts = text.split(";").map((part) => (FORMULA.test(part) ? `'${part}` : part));
  const safe = parts.join(";").replace(/\p{Cc}/gu, " ");
  return /[",]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

export const csvLine = (cells: Cell[]) => `${cells.map(csvCell).join(",")}\n`;

/** An export of all projects has the project as its last column. */
export function callsCsv(hasAllProjects: boolean) {
  const columns: typeof COLUMNS = hasAllProjects ? {...COLUMNS, project: (call) => call.project} : COLUMNS;
  return {
    header: csvLine(Object.keys(columns)),
    line: (call: Call) => csvLine(Object.values(columns).map((cell) => cell(call))),
  };
}
