import {useState} from "preact/hooks";
import {Checkbox, Field} from "../../shared/components";
import {may} from "../api/session";
import {CommentField, Confirm} from "../ui/dialogs";
import {AGENT_ROLES, COUNTS, LISTS, ROLES, type Settings} from "./settings";

interface Props {
  title: string;
  verb: string;
  initial: Settings;
  onSave(settings: Settings, comment: string): Promise<void>;
  onClose(): void;
}

/** The form for a new key, and for the change of one. */
export function KeyDialog({title, verb, initial, onSave, onClose}: Props) {
  const [settings, setSettings] = useState(initial);
  const bind = <Name extends keyof Settings>(name: Name) => ({
    onValue: (value: Settings[Name]) => setSettings((current) => ({...current, [name]: value})),
  });
  const limit = ([name, label]: [string, string], hint?: string) => {
    const field = name as keyof typeof COUNTS | keyof typeof LISTS;
    return <Field label={label} hint={hint} placeholder="No limit" value={settings[field]} {...bind(field)} />;
  };
  return (
    <Confirm title={title} verb={verb} onConfirm={({comment}) => onSave(settings, comment)} onClose={onClose}>
      <Field label="Description" maxLength={256} value={settings.description} {...bind("description")} />
      <Field label="Role" options={may.value.operate ? ROLES : AGENT_ROLES} value={settings.role} {...bind("role")} />
      <Field label="Expires" hint="Leave it empty for never." dateTime value={settings.expires} {...bind("expires")} />
      {may.value.operate && (
        <Checkbox label="Sign callbacks, media streams and webhooks" checked={settings.signs} {...bind("signs")} />
      )}
      {may.value.administerProjects && (
        <Checkbox
          label="Act in all projects with this role"
          checked={settings.all_projects}
          {...bind("all_projects")}
        />
      )}
      <details>
        <summary>Limits</summary>
        <div class="vstack gap-3 pt-3">
          <Checkbox label="Deny changes and backups" checked={settings.deny_changes} {...bind("deny_changes")} />
          <Checkbox label="Change only its own calls" checked={settings.own_calls_only} {...bind("own_calls_only")} />
          {Object.entries(LISTS).map((entry) => limit(entry, "Separated by commas."))}
          {Object.entries(COUNTS).map((entry) => limit(entry))}
        </div>
      </details>
      <CommentField />
    </Confirm>
  );
}
