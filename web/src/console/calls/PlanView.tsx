// The plan of an outbound call, as every dry run shows it.
import {Badge} from "../../shared/components";
import type {PlannedAttempt} from "../api/messages";
import {capitalized} from "../ui/format";
import {Table, type Column} from "../ui/layout";

const COLUMNS: Column<PlannedAttempt>[] = [
  {
    title: "Attempt",
    cell: ({trunk_id, name, drawback}) => (
      <>
        {name || trunk_id} {drawback && <Badge tone="warning">{drawback}</Badge>}
      </>
    ),
  },
  {title: "Dials", cell: ({number}) => number},
  {title: "Leaves from", cell: ({node_id, region}) => (node_id ? `Node ${node_id} in ${region}` : "Nowhere")},
  {title: "Left out", cell: ({text}) => capitalized(text)},
];

export function PlanView({attempts}: {attempts: PlannedAttempt[]}) {
  if (!attempts.some(({trunk_id}) => trunk_id)) return null;
  return <Table label="Attempts in their order" columns={COLUMNS} rows={attempts} empty="" />;
}
