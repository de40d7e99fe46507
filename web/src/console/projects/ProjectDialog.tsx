import {Field} from "../../shared/components";
import {request} from "../api/client";
import type {Project, Settings} from "../api/messages";
import {holder} from "../api/session";
import {useCarriers} from "../catalog/objects";
import {EditDialog} from "../forms/EditDialog";
import {CountField, ListField} from "../forms/fields";
import {save, type SaveOptions} from "../forms/save";
import {showKey} from "../forms/secret";
import {Choices} from "../ui/Choices";
import {toast} from "../ui/feedback";
import {
  LABELS,
  LIMITS,
  OWN_TRUNKS,
  SPEECH_SERVER,
  STATES,
  TRANSCRIPTION,
  changedNumbers,
  formValues,
  readValues,
  settingsOf,
} from "./settings";

async function load(id: string) {
  const {message, headers} = await request<Project>("tandem.admin.v1.Admin/GetProject", {id});
  return {values: formValues(message), revision: headers.get("Tandem-Revision") ?? undefined};
}

async function create(changed: Settings, options: SaveOptions) {
  const {project, secret} = await save("CreateProject", {settings: settingsOf(changed)}, options);
  holder.value = {...holder.value, has_projects: true};
  showKey(`Created ${project.name}, with its first key`, project.first_key, secret);
}

/** The form for the change of a project, or without one for a new project. */
export function ProjectDialog({project, onClose}: {project?: Project; onClose(): void}) {
  const carriers = [...useCarriers().values()];
  const update = async (changed: Settings, options: SaveOptions, stored: Settings) => {
    const {id, name} = project!;
    const numbers = changedNumbers(stored, changed);
    // Programs add numbers all day, and this method needs no revision to keep theirs.
    if (numbers) await save("UpdateProjectNumbers", {project: id, ...numbers}, {comment: options.comment});
    else await save("UpdateProject", {id, settings: settingsOf(changed)}, options);
    toast(`Saved ${changed.name || name || id}.`);
  };
  return (
    <EditDialog
      title={project ? `Edit ${project.name || project.id}` : "New project"}
      initial={formValues(project)}
      labels={LABELS}
      read={readValues}
      load={project && (() => load(project.id))}
      onSave={project ? update : create}
      onClose={onClose}
    >
      {(bind) => (
        <>
          <Field required={project?.name !== ""} {...bind("name")} />
          {project && <Field options={STATES} {...bind("state")} />}
          <ListField
            hint="A number, a prefix such as +4930* or a range such as +4930100..+4930149 in each line."
            {...bind("numbers")}
          />
          <Choices
            searchLabel="Find a carrier"
            hint="Your trunks and route sets that the project may use with its reserved numbers."
            options={new Map(carriers.map(({id, name, kind}) => [id, `${name} (${kind.label})`]))}
            {...bind("carriers")}
          />
          <Field options={OWN_TRUNKS} {...bind("own_trunks")} />
          <Field options={TRANSCRIPTION} {...bind("transcription")} />
          <Field options={SPEECH_SERVER} {...bind("speech_server")} />
          <Field {...bind("domain")} />
          <Field hint="Separated by commas. For all regions, write any." {...bind("regions")} />
          <details>
            <summary>Limits</summary>
            <div class="vstack gap-3 pt-3">
              <small>Write 0 for no limit.</small>
              {Object.keys(LIMITS).map((name) => (
                <CountField required={Boolean(project)} placeholder={project ? "" : "Default"} {...bind(name)} />
              ))}
            </div>
          </details>
        </>
      )}
    </EditDialog>
  );
}
