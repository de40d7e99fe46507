// The dialog that creates or edits an object with a flat list of settings, such as a project or a key.
import type {ComponentChild} from "preact";
import {useState} from "preact/hooks";
import {ApiError} from "../../shared/twirp";
import type {Settings} from "../api/messages";
import {CommentField, Confirm} from "../ui/dialogs";
import {Conflicts} from "./Conflicts";
import {Merge, areResolved, isSame, type Choices, type Conflict} from "./merge";
import {untilCurrent, type SaveOptions} from "./save";

/** Gives a field its label, its value and the node's error about it. */
export type Bind = (name: string) => {label: string; value: any; error?: string; onValue(value: any): void};

interface Props {
  title: string;
  /** The values of the fields, as text for those that are typed. */
  initial: Settings;
  labels: Record<string, string>;
  /** Turns the texts of lists and counts into values. With `initial`, it can tell that the user has emptied a list. */
  read(values: Settings, initial?: Settings): Settings;
  /** The object's present values, and their revision. Absent for a new object. */
  load?(): Promise<{values: Settings; revision?: string}>;
  /** Receives only the values that differ from `stored`. */
  onSave(changed: Settings, options: SaveOptions, stored: Settings): Promise<void>;
  onClose(): void;
  children(bind: Bind): ComponentChild;
}

export function EditDialog({title, labels, read, load, onSave, onClose, children, ...props}: Props) {
  // The page is polled, and the user's changes are those from the state that the form began with.
  const [initial] = useState(props.initial);
  const [values, setValues] = useState(initial);
  const [conflicts, setConflicts] = useState<Conflict[]>([]);
  const [choices, setChoices] = useState<Choices>({});
  const [refusal, setRefusal] = useState<ApiError>();
  const attempt = async (comment: string) => {
    const present = await load?.();
    const stored = read(present?.values ?? initial);
    const merge = new Merge(choices);
    const merged = merge.value({base: read(initial), mine: read(values, initial), theirs: stored});
    setConflicts(merge.conflicts);
    if (!areResolved(merge.conflicts, choices)) return false;
    const changed = Object.entries(merged).filter(([name, value]) => !isSame(value, stored[name]));
    if (!load || changed.length > 0)
      await onSave(Object.fromEntries(changed), {comment, expected: present?.revision}, stored);
    return true;
  };
  const confirm = ({comment}: Record<string, string>) => {
    setRefusal(undefined);
    return untilCurrent(() => attempt(comment)).catch((error) => {
      if (error instanceof ApiError) setRefusal(error);
      throw error;
    });
  };
  const bind: Bind = (name) => ({
    label: labels[name],
    value: values[name],
    error: refusal?.meta.field?.split(/[.[]/).includes(name) ? refusal.message : undefined,
    onValue(value) {
      setValues((current) => ({...current, [name]: value}));
      // The user may settle a conflict by typing another value.
      setConflicts(conflicts.filter(({path}) => path[0] !== name));
    },
  });
  return (
    <Confirm
      title={title}
      verb={load ? "Save" : "Create"}
      disabled={!areResolved(conflicts, choices)}
      hasEdits={!isSame(values, initial)}
      onConfirm={confirm}
      onClose={onClose}
    >
      <Conflicts conflicts={conflicts} choices={choices} labelOf={([name]) => labels[name]} onChoices={setChoices} />
      {children(bind)}
      <CommentField />
    </Confirm>
  );
}
