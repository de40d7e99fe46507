import {Ban, Gauge, LogIn, Pencil, Plus} from "lucide-preact";
import {useState} from "preact/hooks";
import {Alert, Badge, Button, Card, Field, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {CreatedProject, Project} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {may, switchProject} from "../api/session";
import {SecretDialog, commented} from "../keys/KeysPage";
import {bindParameter} from "../shell/location";
import {CommentField, Confirm, Dialog, DialogButton} from "../ui/dialogs";
import {Loaded, toast} from "../ui/feedback";
import {capitalized} from "../ui/format";
import {Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";
import {ProjectDialog} from "./ProjectDialog";

const TONES: Record<Project["state"], Tone> = {active: "success", suspended: "warning", closed: "secondary"};

const isOperator = () => may.value.operate && may.value.readCluster;

async function update(id: string, settings: object, comment: string) {
  await admin("UpdateProject", {id, settings}, commented(comment));
  toast(`Saved ${id}.`);
  pollNow();
}

function UsageDialog({id, onClose}: {id: string; onClose(): void}) {
  const query = useQuery("slow", () => admin("GetProjectUsage", {id}), [id]);
  return (
    <Dialog title={`Usage of ${id}`} onClose={onClose}>
      <Loaded query={query}>
        {({month, inbound, outbound, problems}) => (
          <>
            {problems.length > 0 && <Alert tone="warning">The statistics may be too low: {problems.join("; ")}.</Alert>}
            <p>
              Answered calls in {month}: {inbound.calls} inbound with {inbound.minutes} min, and {outbound.calls}{" "}
              outbound with {outbound.minutes} min.
            </p>
          </>
        )}
      </Loaded>
    </Dialog>
  );
}

function CloseDialog({id, onClose}: {id: string; onClose(): void}) {
  return (
    <Confirm
      title={`Close ${id}?`}
      verb="Close for ever"
      destructive
      onConfirm={({comment}) => update(id, {state: "closed"}, comment)}
      onClose={onClose}
    >
      Its calls end, its keys are revoked, and its trunks, rules and accounts are deleted. This cannot be undone.
      <CommentField />
    </Confirm>
  );
}

function Actions({project}: {project: Project}) {
  const {id} = project;
  const mayChange = isOperator() && project.state !== "closed";
  const edit = (close: () => void) => (
    <ProjectDialog project={project} onSave={(settings, comment) => update(id, settings, comment)} onClose={close} />
  );
  return (
    <div class="actions justify-content-end">
      <DialogButton icon={Gauge} label={`Usage of ${id}`} dialog={(close) => <UsageDialog id={id} onClose={close} />} />
      {isOperator() && <Button icon={LogIn} label={`Enter ${id}`} onClick={() => switchProject(id)} />}
      {mayChange && <DialogButton icon={Pencil} label={`Edit ${id}`} dialog={edit} />}
      {mayChange && (
        <DialogButton icon={Ban} label={`Close ${id}`} dialog={(close) => <CloseDialog id={id} onClose={close} />} />
      )}
    </div>
  );
}

const COLUMNS: Column<Project>[] = [
  {
    title: "Project",
    cell: ({id, name}) => (
      <>
        <span class="fw-medium">{name || id}</span>
        <small>{id}</small>
      </>
    ),
  },
  {title: "State", cell: ({state}) => <Badge tone={TONES[state]}>{capitalized(state)}</Badge>},
  {title: "Reserved numbers", optional: true, cell: ({numbers}) => numbers.join(", ")},
  {title: "Regions", optional: true, cell: ({regions}) => regions.join(", ")},
  {title: "Actions", numeric: true, cell: (project) => <Actions project={project} />},
];

function CreateButton() {
  const [created, setCreated] = useState<CreatedProject>();
  const create = async (settings: object, comment: string) => {
    setCreated(await admin("CreateProject", {settings}, commented(comment)));
    pollNow();
  };
  return (
    <>
      <DialogButton look="primary" icon={Plus} dialog={(close) => <ProjectDialog onSave={create} onClose={close} />}>
        New project
      </DialogButton>
      {created && (
        <SecretDialog id={created.project.first_key} secret={created.secret} onClose={() => setCreated(undefined)} />
      )}
    </>
  );
}

export function ProjectsPage() {
  const query = useQuery("revision", () => admin("ListProjects", {}));
  return (
    <Page
      title="Projects"
      summary="A project's keys reach only its own trunks, rules, rooms, calls and recordings."
      actions={isOperator() && <CreateButton />}
    >
      <div class="filters" role="search">
        <Field label="Search" placeholder="Name, id or number" {...bindParameter("search")} />
      </div>
      <Card flush>
        <Loaded query={query}>
          {({items}) => (
            <SearchedTable
              label="Projects"
              columns={COLUMNS}
              rows={items}
              keyOf={({id}) => id}
              empty="There are no projects."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
