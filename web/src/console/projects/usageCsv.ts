// Usage as CSV, exactly as `tandem project usage -o csv` writes it: see commands/project/usage.rs in crates/cli.
import type {ProjectUsage} from "../api/messages";
import {csvLine} from "../calls/csv";

const HEADER = ["project", "month", "kind", "direction", "calls", "seconds", "minutes", "complete"];
const KINDS = ["lent_carriers", "own_carriers", "extensions"] as const;
const DIRECTIONS = ["inbound", "outbound"] as const;

/** Only the calls that release 0.2.0 has counted lack a kind. */
export const hasUnclassified = ({unclassified}: ProjectUsage) =>
  DIRECTIONS.some((direction) => Number(unclassified[direction].minutes) > 0);

function toRows(usage: ProjectUsage) {
  const kinds = hasUnclassified(usage) ? ([...KINDS, "unclassified"] as const) : KINDS;
  return kinds.flatMap((kind) =>
    DIRECTIONS.map((direction) => {
      const {calls, seconds, minutes} = usage[kind][direction];
      return [usage.id, usage.month, kind, direction, calls, seconds, minutes, usage.problems.length === 0];
    }),
  );
}

export const usageCsv = (usages: ProjectUsage[]) => [HEADER, ...usages.flatMap(toRows)].map(csvLine).join("");
