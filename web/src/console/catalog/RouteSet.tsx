// The parts of a route set's page and of its editor.
import {Plus, Trash2} from "lucide-preact";
import {useState} from "preact/hooks";
import {Badge, Button, Card, Field, Form} from "../../shared/components";
import {admin} from "../api/client";
import type {RouteChoice, Settings} from "../api/messages";
import {useAction} from "../api/query";
import {PlanView} from "../calls/PlanView";
import {CountField} from "../forms/fields";
import {Failure} from "../ui/feedback";
import {Table, type Column} from "../ui/layout";
import {useOutboundTargetsWithIds} from "./names";
import {TrunkLink} from "./ObjectLink";
import {useOutboundTargets} from "./objects";
import {fromRows, toRows, type TargetRow} from "./targets";

const PERCENT = new Intl.NumberFormat("en", {style: "percent"});

export function Targets({routes}: {routes: Settings[]}) {
  const trunks = useOutboundTargetsWithIds(toRows(routes).map(({trunk_id = ""}) => trunk_id));
  const columns: Column<TargetRow>[] = [
    {title: "Prefix", cell: ({prefix}) => prefix || "Default"},
    {title: "Trunk or set", cell: ({trunk_id = ""}) => <TrunkLink id={trunk_id} trunks={trunks} />},
    {title: "Priority", numeric: true, cell: ({priority}) => priority},
    {title: "Weight", numeric: true, cell: ({weight}) => weight},
  ];
  return (
    <Card title="Targets" flush>
      <Table label="Targets" columns={columns} rows={toRows(routes)} empty="This set has no targets." />
    </Card>
  );
}

export function TryNumber({id}: {id: string}) {
  const [to, setTo] = useState("");
  const action = useAction(() => admin("ExplainRouteSet", {route_set_id: id, to}));
  const choices = action.data?.choices ?? [];
  const trunks = useOutboundTargetsWithIds(choices.flatMap(({trunk_id, route_set_id}) => [trunk_id, route_set_id]));
  const columns: Column<RouteChoice>[] = [
    {
      title: "Trunk or set",
      cell: ({trunk_id, route_set_id, depth, obstacle}) => (
        <>
          <TrunkLink id={trunk_id} trunks={trunks} /> {obstacle && <Badge tone="warning">{obstacle}</Badge>}
          {depth > 0 && <small>In {trunks.get(route_set_id)?.name ?? route_set_id}</small>}
        </>
      ),
    },
    {title: "Prefix", cell: ({prefix}) => prefix || "Default"},
    {title: "Priority", numeric: true, cell: ({priority}) => priority},
    {title: "Share", numeric: true, cell: ({share}) => PERCENT.format(share)},
  ];
  return (
    <Card title="Dry run">
      <Form onSubmit={action.run}>
        <div class="d-flex gap-2 align-items-end">
          <Field label="Called number" required value={to} onValue={setTo} />
          <Button type="submit" busy={action.busy}>
            Explain
          </Button>
        </div>
      </Form>
      <div aria-live="polite">
        <Failure error={action.error} />
        {action.data && (
          <Table label="Choices" columns={columns} rows={action.data.choices} empty="No route matches this number." />
        )}
        {action.data && <PlanView attempts={action.data.attempts} />}
      </div>
    </Card>
  );
}

export function TargetFields({
  value,
  error,
  onValue,
}: {
  value?: Settings[];
  error?: string;
  onValue(routes: Settings[]): void;
}) {
  const names = [...useOutboundTargets().values()].map(({id, name}) => [id, name]);
  const rows = toRows(value);
  const fields = (row: TargetRow, index: number) => {
    const change = (part: Partial<TargetRow>) => onValue(fromRows(rows.with(index, {...row, ...part})));
    return (
      <div
        class="d-flex flex-wrap flex-md-nowrap gap-2 align-items-end"
        role="group"
        aria-label={`Target ${index + 1}`}
      >
        <Field label="Prefix" placeholder="Default" value={row.prefix} onValue={(prefix) => change({prefix})} />
        <Field
          label="Trunk or set"
          required
          options={Object.fromEntries([["", "Choose one"], ...names])}
          value={row.trunk_id ?? ""}
          onValue={(trunk_id) => change({trunk_id})}
        />
        <CountField
          label="Priority"
          placeholder="0"
          value={String(row.priority ?? "")}
          onValue={(priority) => change({priority})}
        />
        <CountField
          label="Weight"
          placeholder="1"
          value={String(row.weight ?? "")}
          onValue={(weight) => change({weight})}
        />
        <Button
          icon={Trash2}
          label={`Remove target ${index + 1}`}
          onClick={() => onValue(fromRows(rows.toSpliced(index, 1)))}
        />
      </div>
    );
  };
  return (
    <div class="whole-row vstack gap-2">
      {rows.map(fields)}
      <div class="form-text">
        The longest prefix wins, such as +49. The lowest priority is tried first, and equal ones share the calls by
        weight.
      </div>
      {error && <div class="invalid-feedback d-block">{error}</div>}
      <div>
        <Button icon={Plus} onClick={() => onValue(fromRows([...rows, {prefix: ""}]))}>
          Add a target
        </Button>
      </div>
    </div>
  );
}
