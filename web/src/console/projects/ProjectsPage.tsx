import {Ban, Download, Gauge, History, Info, LogIn, Pencil, Plus} from "lucide-preact";
import {Badge, Button, Card, Checkbox, Field, type Tone} from "../../shared/components";
import {projectProblem} from "../api/client";
import type {Project} from "../api/messages";
import {useAction, useQuery, useSettled} from "../api/query";
import {may, switchProject} from "../api/session";
import {useCarriers, type Trunks} from "../catalog/objects";
import {save} from "../forms/save";
import {bindParameter, link, route} from "../shell/location";
import {CommentField, Confirm, Dialog, DialogButton} from "../ui/dialogs";
import {Failure, Loaded, toast} from "../ui/feedback";
import {abridged, capitalized, number} from "../ui/format";
import {Facts, Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";
import {loadProjects} from "./list";
import {ProjectDialog} from "./ProjectDialog";
import {LIMITS, OWN_TRUNKS} from "./settings";
import {UsageDialog, UsageExportDialog} from "./UsageDialogs";

const SHOWN_VALUES = 4;
const TONES: Record<Project["state"], Tone> = {active: "success", suspended: "warning", closed: "secondary"};

/** Shows the settings to those who cannot edit them, such as the customer. */
function SettingsDialog({project, onClose}: {project: Project; onClose(): void}) {
  const limits = Object.entries(LIMITS).map(([name, label]) => {
    const limit = project.limits[name as keyof typeof LIMITS];
    return [label, limit ? number(limit) : "No limit"];
  });
  const facts = {
    "Reserved numbers": project.numbers.join(", "),
    "Own trunks": OWN_TRUNKS[project.own_trunks as keyof typeof OWN_TRUNKS],
    "SIP domain": project.domain,
    Regions: project.regions.join(", "),
    ...Object.fromEntries(limits),
  };
  return (
    <Dialog title={`Settings of ${project.name || project.id}`} onClose={onClose}>
      <Facts facts={facts} />
      <div class="actions justify-content-end">
        <Button onClick={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}

function CloseDialog({project: {id, name, numbers}, onClose}: {project: Project; onClose(): void}) {
  const close = async ({comment}: Record<string, string>) => {
    await save("UpdateProject", {id, settings: {state: "closed"}}, {comment});
    toast(`Closed ${name || id}.`);
  };
  return (
    <Confirm title={`Close ${name || id}?`} verb="Close for ever" destructive onConfirm={close} onClose={onClose}>
      The calls of project {id} end, its keys are revoked, and its trunks, rules and accounts are deleted.{" "}
      {numbers.length > 0 && `It loses ${abridged(numbers, SHOWN_VALUES)}.`} This cannot be undone.
      <CommentField />
    </Confirm>
  );
}

function Actions({project}: {project: Project}) {
  const {id} = project;
  const mayChange = may.value.manageProjects && project.state !== "closed";
  const edit = (close: () => void) => <ProjectDialog project={project} onClose={close} />;
  return (
    <div class="actions justify-content-end">
      <DialogButton
        icon={Gauge}
        label={`Usage of ${id}`}
        dialog={(close) => <UsageDialog project={project} onClose={close} />}
      />
      {may.value.readCluster && (
        <Button
          icon={History}
          label={`History of ${id}`}
          onClick={() => location.assign(link("history", {project_id: id}))}
        />
      )}
      {may.value.enterProjects && <Button icon={LogIn} label={`Enter ${id}`} onClick={() => switchProject(id)} />}
      {!mayChange && (
        <DialogButton
          icon={Info}
          label={`Settings of ${id}`}
          dialog={(close) => <SettingsDialog project={project} onClose={close} />}
        />
      )}
      {mayChange && <DialogButton icon={Pencil} label={`Edit ${id}`} dialog={edit} />}
      {mayChange && may.value.administerProjects && (
        <DialogButton
          icon={Ban}
          label={`Close ${id}`}
          dialog={(close) => <CloseDialog project={project} onClose={close} />}
        />
      )}
    </div>
  );
}

/** A customer can no longer load its project once that is suspended or closed, so only the refusal has its state. */
function stateCell(project: Project) {
  const state = (/suspended|closed/.exec(projectProblem.value)?.[0] ?? project.state) as Project["state"];
  return <Badge tone={TONES[state]}>{capitalized(state)}</Badge>;
}

const columnsFor = (known: Trunks): Column<Project>[] => [
  {
    title: "Project",
    cell: ({id, name}) => (
      <>
        <span class="fw-medium">{name || id}</span>
        <small>{id}</small>
      </>
    ),
  },
  {title: "State", cell: stateCell},
  {title: "Reserved numbers", optional: true, cell: ({numbers}) => abridged(numbers, SHOWN_VALUES)},
  {
    title: "Lent carriers",
    optional: true,
    cell: ({carriers}) =>
      abridged(
        carriers.map((id) => known.get(id)?.name ?? id),
        SHOWN_VALUES,
      ),
  },
  {title: "Regions", optional: true, cell: ({regions}) => regions.join(", ")},
  {title: "Actions", numeric: true, cell: (project) => <Actions project={project} />},
];

function ReservationsSwitch({isRequired}: {isRequired: boolean}) {
  const action = useAction((required: boolean) => save("RequireReservations", {required}));
  return (
    <>
      <Checkbox label="Projects may use only their reserved numbers" checked={isRequired} onValue={action.run} />
      <Failure error={action.error} />
    </>
  );
}

export function ProjectsPage() {
  const search = useSettled(route.value.parameters.search);
  const query = useQuery("revision", () => loadProjects(search), [search]);
  const columns = columnsFor(useCarriers());
  const actions = (
    <>
      <DialogButton icon={Download} dialog={(close) => <UsageExportDialog onClose={close} />}>
        Export usage
      </DialogButton>
      <DialogButton look="primary" icon={Plus} dialog={(close) => <ProjectDialog onClose={close} />}>
        New project
      </DialogButton>
    </>
  );
  return (
    <Page
      title="Projects"
      summary="A project's keys reach only its own trunks, rules, rooms, calls and recordings."
      actions={may.value.manageProjects && actions}
    >
      <div class="filters" role="search">
        <Field label="Search" placeholder="Name, id or number" {...bindParameter("search")} />
      </div>
      {may.value.administerProjects && query.data && (
        <ReservationsSwitch isRequired={query.data.reservations_required} />
      )}
      <Card flush>
        <Loaded query={query}>
          {({items}) => (
            <SearchedTable
              label="Projects"
              isSearched
              columns={columns}
              rows={items.toSorted((one, other) => one.name.localeCompare(other.name))}
              keyOf={({id}) => id}
              empty={
                search
                  ? "Nothing matches the search."
                  : "No projects yet. Create one for each customer, or for staging."
              }
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
