// Usage as CSV, exactly as `tandem project usage -o csv` writes it: see commands/project/usage.rs in crates/cli.
import type {ProjectUsage} from "../api/messages";
import {csvLine} from "../calls/csv";

const HEADER = [
  "project",
  "month",
  "kind",
  "direction",
  "calls",
  "seconds",
  "minutes",
  "complete",
  "transcription_seconds",
  "speech_characters",
  "name",
];
const KINDS = ["lent_carriers", "own_carriers", "extensions"] as const;
const DIRECTIONS = ["inbound", "outbound"] as const;

/** With the name of the project, which the node's answer lacks. */
export type NamedUsage = ProjectUsage & {name: string};

/** Only the calls that release 0.2.0 has counted lack a kind. */
export const hasUnclassified = ({unclassified}: ProjectUsage) =>
  DIRECTIONS.some((direction) => Number(unclassified[direction].minutes) > 0);

export const hasSpeech = (usage: ProjectUsage) =>
  Number(usage.transcription_seconds) > 0 || Number(usage.speech_characters) > 0;

function toRows(usage: NamedUsage) {
  const {id, name, month, transcription_seconds, speech_characters} = usage;
  const isComplete = usage.problems.length === 0;
  const kinds = hasUnclassified(usage) ? ([...KINDS, "unclassified"] as const) : KINDS;
  const rows = kinds.flatMap((kind) =>
    DIRECTIONS.map((direction) => {
      const {calls, seconds, minutes} = usage[kind][direction];
      return [id, month, kind, direction, calls, seconds, minutes, isComplete, 0, 0, name];
    }),
  );
  const speech = [id, month, "speech", "", 0, 0, 0, isComplete, transcription_seconds, speech_characters, name];
  return hasSpeech(usage) ? [...rows, speech] : rows;
}

export const usageCsv = (usages: NamedUsage[]) => [HEADER, ...usages.flatMap(toRows)].map(csvLine).join("");
