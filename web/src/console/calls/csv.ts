// Calls as CSV (RFC 4180).
import type {Call} from "../api/messages";

type Cell = string | number | boolean | undefined;

const FIELDS = [
  "call_id",
  "sip_call_id",
  "direction",
  "from",
  "to",
  "state",
  "started_at",
  "ring_time",
  "answered_at",
  "ended_at",
  "duration_seconds",
  "end_is_estimated",
  "final_status",
  "reason",
  "q850_cause",
  "trunk_id",
  "rule_id",
  "sip_account_id",
  "api_key",
  "country",
  "region",
  "node_id",
  "room_name",
  "agent_name",
  "first_word_seconds",
  "codec",
] as const;

/** Cells by column name. */
const COLUMNS: Record<string, (call: Call) => Cell> = {
  ...Object.fromEntries(FIELDS.map((field) => [field, (call: Call) => call[field]])),
  received_mos: ({media}) => (media?.mos ? media.mos.toFixed(2) : ""),
  sent_mos: ({sent_quality}) => sent_quality?.mos.toFixed(2),
  packets_received: ({media}) => media?.packets_received,
  packets_lost: ({media}) => media?.packets_lost,
};

/** A caller chooses some cells, and a spreadsheet would run one that looks like a formula. A phone number is harmless. */
export function csvCell(value: Cell) {
  const text = String(value ?? "");
  const isFormula = /^[=+\-@\t\r]/.test(text) && !/^\+\d+$/.test(text);
  const safe = isFormula ? `'${text}` : text;
  // Spreadsheets of many countries also split at semicolons and tabs.
  return /[",;\t\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

const line = (cells: Cell[]) => `${cells.map(csvCell).join(",")}\r\n`;

export const CSV_HEADER = line(Object.keys(COLUMNS));
export const csvLine = (call: Call) => line(Object.values(COLUMNS).map((cell) => cell(call)));
