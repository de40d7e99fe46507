import {Checkbox, Field} from "../../shared/components";
import {request} from "../api/client";
import type {AdminResponses, Key, Settings} from "../api/messages";
import {may} from "../api/session";
import {EditDialog, type Bind} from "../forms/EditDialog";
import {CountField} from "../forms/fields";
import {EMPTIED} from "../forms/input";
import {save, type SaveOptions} from "../forms/save";
import {showKey} from "../forms/secret";
import {toast} from "../ui/feedback";
import {
  AGENT_ROLES,
  COUNTS,
  FLAGS,
  LABELS,
  LISTS,
  ROLES,
  creationOf,
  formValues,
  readValues,
  updateOf,
} from "./settings";

export const titleOf = ({id, description}: Key) => (description ? `${description} (${id})` : id);

async function load(id: string) {
  const method = "tandem.admin.v1.Admin/ListKeys";
  const {message, headers} = await request<AdminResponses["ListKeys"]>(method, {});
  const key = message.items.find((key) => key.id === id);
  if (!key) throw new Error("This key was revoked while you edited it.");
  return {values: formValues(key), revision: headers.get("Tandem-Revision") ?? undefined};
}

async function create(changed: Settings, options: SaveOptions, defaults: Settings) {
  const {key, secret} = await save("CreateKey", creationOf({...defaults, ...changed}), options);
  showKey(`Created ${titleOf(key)}`, key.id, secret);
}

function fields(bind: Bind, key?: Key) {
  const list = (name: keyof typeof LISTS) => ({
    ...bind(name),
    placeholder: key?.limits[name].length ? EMPTIED : "No limit",
  });
  const flag = (name: string) => <Checkbox {...bind(name)} checked={bind(name).value} />;
  return (
    <>
      <Field maxLength={256} {...bind("description")} />
      <Field options={may.value.operate ? ROLES : AGENT_ROLES} {...bind("role")} />
      <Field hint="Leave it empty for never." dateTime {...bind("expires_at")} />
      {may.value.operate && flag("signs")}
      {may.value.administerProjects && flag("all_projects")}
      <details>
        <summary>Limits</summary>
        <div class="vstack gap-3 pt-3">
          {Object.keys(FLAGS).map(flag)}
          <Field hint="Separated by commas." {...list("allowed_destinations")} />
          <Field
            hint="The names or ids of outbound trunks and route sets, separated by commas."
            {...list("allowed_trunks")}
          />
          {Object.keys(COUNTS).map((name) => (
            <CountField placeholder="No limit" {...bind(name)} />
          ))}
        </div>
      </details>
    </>
  );
}

/** The form for the change of a key, or without one for a new key. */
export function KeyDialog({apiKey, onClose}: {apiKey?: Key; onClose(): void}) {
  const update = async (changed: Settings, options: SaveOptions) => {
    await save("UpdateKey", updateOf(apiKey!.id, changed), options);
    toast(`Saved ${apiKey!.id}.`);
  };
  return (
    <EditDialog
      title={apiKey ? `Edit ${titleOf(apiKey)}` : "New API key"}
      initial={formValues(apiKey)}
      labels={LABELS}
      read={readValues}
      load={apiKey && (() => load(apiKey.id))}
      onSave={apiKey ? update : create}
      onClose={onClose}
    >
      {(bind) => fields(bind, apiKey)}
    </EditDialog>
  );
}
