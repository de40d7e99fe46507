import {useState} from "preact/hooks";
import {Field} from "../../shared/components";
import type {Project} from "../api/messages";
import {useCarriers} from "../catalog/objects";
import {Choices} from "../ui/Choices";
import {CommentField, Confirm} from "../ui/dialogs";
import {
  LIMITS,
  OWN_TRUNKS,
  SPEECH_SERVER,
  STATES,
  TRANSCRIPTION,
  changedNumbers,
  changedSettings,
  formValues,
  type FormValues,
} from "./settings";

interface Props {
  /** Absent for a new project. */
  project?: Project;
  /** Receives the ProjectSettings. */
  onSave(settings: object, comment: string): Promise<void>;
  /** Called instead if only numbers were added and removed. */
  onSaveNumbers?(numbers: {add: string[]; remove: string[]}, comment: string): Promise<void>;
  onClose(): void;
}

/** The form for a new project, and for the change of one. */
export function ProjectDialog({project, onSave, onSaveNumbers, onClose}: Props) {
  // The list is polled, and the changes are those from the state that the form began with.
  const [initial] = useState(formValues(project));
  const [values, setValues] = useState(initial);
  const carriers = [...useCarriers().values()];
  const bind = <Name extends keyof FormValues>(name: Name) => ({
    name,
    value: values[name],
    onValue: (value: FormValues[Name]) => setValues((current) => ({...current, [name]: value})),
  });
  const save = async ({comment}: Record<string, string>) => {
    const numbers = changedNumbers(initial, values);
    await (numbers && onSaveNumbers
      ? onSaveNumbers(numbers, comment)
      : onSave(changedSettings(initial, values), comment));
  };
  return (
    <Confirm
      title={project ? `Edit ${project.name || project.id}` : "New project"}
      verb={project ? "Save" : "Create"}
      onConfirm={save}
      onClose={onClose}
    >
      <Field label="Name" maxLength={64} {...bind("name")} />
      {project && <Field label="State" options={STATES} {...bind("state")} />}
      <Field
        label="Reserved numbers"
        rows={2}
        hint="A number, a prefix such as +4930* or a range such as +4930100..+4930149 in each line."
        {...bind("numbers")}
      />
      <Choices
        label="Lent carriers"
        searchLabel="Find a carrier"
        hint="Your trunks and route sets that the project may use with its reserved numbers."
        options={new Map(carriers.map(({id, name, kind}) => [id, `${name} (${kind.label})`]))}
        {...bind("carriers")}
      />
      <Field label="Own trunks" options={OWN_TRUNKS} {...bind("own_trunks")} />
      <Field label="Speech recognition" options={TRANSCRIPTION} {...bind("transcription")} />
      <Field label="Speech server" options={SPEECH_SERVER} {...bind("speech_server")} />
      <Field label="SIP domain of its phones" {...bind("domain")} />
      <Field label="Regions" hint="Separated by commas." {...bind("regions")} />
      <details>
        <summary>Limits</summary>
        <div class="vstack gap-3 pt-3">
          <small>Write 0 for no limit.</small>
          {Object.entries(LIMITS).map(([name, label]) => (
            <Field label={label} placeholder={project ? "" : "Default"} {...bind(name as keyof typeof LIMITS)} />
          ))}
        </div>
      </details>
      <CommentField />
    </Confirm>
  );
}
