// Guards, which undo a change if calls fail after it: the box that asks for one, and their list.
import {useState} from "preact/hooks";
import {Badge, Card, Checkbox, Field, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {Guard} from "../api/messages";
import {useQuery} from "../api/query";
import {link} from "../shell/location";
import {Age, age, sentence} from "../ui/format";
import {Table, type Column} from "../ui/layout";

const DURATIONS = {"1m": "1 minute", "10m": "10 minutes", "1h": "1 hour", "24h": "24 hours"};
const TONES: Record<string, Tone> = {
  running: "primary",
  passed: "success",
  undone: "danger",
  superseded: "warning",
  blocked: "danger",
};
/** The revisions below the list show the outcomes of earlier guards. */
const MAX_SHOWN_ENDED = 3;

/** Adds the value `guard` to its form, a duration, while the box is ticked. */
export function GuardField() {
  const [isGuarded, setGuarded] = useState(false);
  const [duration, setDuration] = useState("10m");
  return (
    <>
      <Checkbox label="Guard: undo this change if calls fail" checked={isGuarded} onValue={setGuarded} />
      {isGuarded && (
        <Field
          label="Watch the calls for"
          name="guard"
          hint="You can close this page meanwhile. The history shows the verdict."
          options={DURATIONS}
          value={duration}
          onValue={setDuration}
        />
      )}
    </>
  );
}

/** The header for the value of `GuardField`. Fails unless all nodes know it, because release 0.4.0 would ignore it. */
export async function guardHeaders(guard?: string): Promise<Record<string, string>> {
  if (!guard) return {};
  if ((await admin("ListGuards", {})).needs_upgrade)
    throw new Error("A node runs a release without guards. Upgrade all nodes first, or clear the box.");
  return {"Tandem-Guard": guard};
}

const COLUMNS: Column<Guard>[] = [
  {title: "Revision", cell: ({revision}) => <a href={link("history", {until: revision})}>{revision}</a>},
  {title: "Started", cell: ({started_at}) => <Age at={started_at!} />, optional: true},
  {title: "State", cell: ({state}) => <Badge tone={TONES[state]}>{state}</Badge>},
  {
    title: "Details",
    cell: ({state, seconds_left, explanation}) =>
      state === "running" ? `${age(1000 * seconds_left)} left` : sentence(explanation),
  },
];

/** The running guards and the latest outcomes; nothing if no change has had a guard. */
export function GuardsCard() {
  const guards = useQuery("live", () => admin("ListGuards", {})).data?.guards ?? [];
  if (guards.length === 0) return null;
  const running = guards.filter(({state}) => state === "running");
  const ended = guards.filter(({state}) => state !== "running").slice(0, MAX_SHOWN_ENDED);
  return (
    <Card title="Guards" flush>
      <Table label="Guards" columns={COLUMNS} rows={[...running, ...ended]} keyOf={({revision}) => revision} empty="" />
    </Card>
  );
}
