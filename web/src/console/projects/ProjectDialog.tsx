import {useState} from "preact/hooks";
import {Field} from "../../shared/components";
import type {Project} from "../api/messages";
import {CommentField, Confirm} from "../ui/dialogs";

const STATES = {active: "Active", suspended: "Suspended: no new calls or requests"};
const LISTS = {numbers: "Reserved numbers", carriers: "Lent trunks", regions: "Regions"} as const;
const LIMITS = {
  concurrent_calls: "Calls at once",
  calls_per_second: "Calls in a second",
  calls_per_day: "Calls in a day",
  minutes_per_day: "Minutes in a day",
  requests_per_second: "Requests in a second",
  rooms: "Rooms",
  workers: "Agent workers",
  objects: "Trunks, rules and accounts",
};

interface Props {
  /** Absent for a new project. */
  project?: Project;
  /** Receives the ProjectSettings. */
  onSave(settings: object, comment: string): Promise<void>;
  onClose(): void;
}

function settingsOf(values: Record<string, string>) {
  const list = (name: string) => [name, {values: values[name].split(/[\s,]+/).filter(Boolean)}];
  const limits = Object.keys(LIMITS).filter((name) => values[name]);
  return {
    name: values.name,
    state: values.state,
    domain: values.domain,
    ...Object.fromEntries(Object.keys(LISTS).map(list)),
    limits: Object.fromEntries(limits.map((name) => [name, values[name]])),
  };
}

/** The form for a new project, and for the change of one. */
export function ProjectDialog({project, onSave, onClose}: Props) {
  return (
    <Confirm
      title={project ? `Edit ${project.id}` : "New project"}
      verb={project ? "Save" : "Create"}
      onConfirm={(values) => onSave(settingsOf(values), values.comment)}
      onClose={onClose}
    >
      <Field label="Name" name="name" maxLength={64} defaultValue={project?.name} />
      {project && <StateField initial={project.state} />}
      <Field label="SIP domain of its phones" name="domain" defaultValue={project?.domain} />
      {Object.entries(LISTS).map(([name, label]) => (
        <Field
          label={label}
          name={name}
          hint="Separated by commas."
          defaultValue={project?.[name as keyof typeof LISTS].join(", ")}
        />
      ))}
      <details>
        <summary>Limits</summary>
        <div class="vstack gap-3 pt-3">
          {Object.entries(LIMITS).map(([name, label]) => (
            <Field label={label} name={name} hint="0 for no limit." defaultValue={project?.limits[name]?.toString()} />
          ))}
        </div>
      </details>
      <CommentField />
    </Confirm>
  );
}

function StateField({initial}: {initial: string}) {
  const [state, setState] = useState(initial);
  return <Field label="State" name="state" options={STATES} value={state} onValue={setState} />;
}
