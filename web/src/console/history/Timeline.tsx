import {ChevronRight, GitCompare, RotateCcw, Undo2} from "lucide-preact";
import {useState} from "preact/hooks";
import {Badge, Button, Card, Empty} from "../../shared/components";
import {admin} from "../api/client";
import type {HistoryEntry, ObjectChange} from "../api/messages";
import {useQuery} from "../api/query";
import {DEFAULT_PROJECT, inProject, may} from "../api/session";
import {ProjectName} from "../projects/scope";
import {link, route} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {Age, count} from "../ui/format";
import {Pager} from "../ui/layout";
import {Changes, authorOf, isAuditEntry} from "./Changes";
import {RollbackDialog} from "./RollbackDialog";
import {summarize} from "./summary";

const PAGE_SIZE = 25;

/** Limits history, diffs and rollbacks to a kind or an object. */
type Scope = {kind?: string; id?: string};
type Rollback = {title: string; request: object};

interface EntryProps {
  entry: HistoryEntry;
  scope: Scope;
  /** The state before the oldest revision is compacted, so that revision cannot be undone. */
  isOldest: boolean;
  onRollback(rollback: Rollback): void;
}

const isProject = ({kind}: ObjectChange) => kind === "project";

/** Whether the node would undo a change for this user. It explains the rarer refusals itself. */
function mayUndo(change: ObjectChange) {
  if (change.kind === "projects") return may.value.administerProjects;
  if (isProject(change) || change.in_project)
    return may.value.manageProjects && !(isProject(change) && change.action === "create");
  return !isAuditEntry(change) && change.kind !== "api_key";
}

function EntryBody({entry: {revision, changes, changes_left_out, project}, scope, isOldest, onRollback}: EntryProps) {
  if (project && project !== DEFAULT_PROJECT) {
    return (
      <div class="vstack gap-2 pt-3 pb-1">
        <Changes changes={changes} project={project} />
        <a href={inProject(project, link("history", {until: revision}))}>Compare or undo in its project</a>
      </div>
    );
  }
  // An undo leaves the guard of its revision alone.
  const settings = changes.length > 1 ? changes.filter(({kind}) => kind !== "guard") : changes;
  const undo = {title: `Undo revision ${revision}?`, request: {...scope, undo: revision}};
  const restore = {title: `Restore revision ${revision}?`, request: {...scope, to: revision}};
  return (
    <div class="vstack gap-2 pt-3 pb-1">
      {changes.length > 0 && <Changes changes={changes} />}
      {changes_left_out > 0 && !isOldest && (
        <a href={link("history/diff", {...scope, from: String(Number(revision) - 1), to: revision})}>
          Show {count(changes_left_out, "more object")}
        </a>
      )}
      <div class="actions">
        <a class="btn btn-plain" href={link("history/diff", {...scope, from: revision})}>
          <GitCompare size={16} />
          Compare with now
        </a>
        {may.value.write && settings.every(mayUndo) && (
          <>
            <Button icon={Undo2} disabled={isOldest} onClick={() => onRollback(undo)}>
              Undo
            </Button>
            <Button icon={RotateCcw} onClick={() => onRollback(restore)}>
              Restore this state
            </Button>
          </>
        )}
      </div>
    </div>
  );
}

function Entry({isFirst, ...props}: EntryProps & {isFirst: boolean}) {
  const {entry} = props;
  const [isOpen, setOpen] = useState(isFirst);
  return (
    <details class="revision" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary class="hstack gap-2">
        <ChevronRight size={16} />
        <span class="me-auto">
          <span class="fw-medium">{summarize(entry)}</span>
          {entry.comment && <q class="d-block">{entry.comment}</q>}
          <small>
            <Age at={entry.recorded_at} /> by {authorOf(entry)}
            {entry.source && ` from ${entry.source}`}
            {entry.project && entry.project !== DEFAULT_PROJECT && (
              <>
                {" in "}
                <ProjectName id={entry.project} />
              </>
            )}
          </small>
        </span>
        <Badge>Revision {entry.revision}</Badge>
      </summary>
      {isOpen && <EntryBody {...props} />}
    </details>
  );
}

export function Timeline({title, scope, allProjects}: {title: string; scope: Scope; allProjects?: boolean}) {
  const {page, until} = route.value.parameters;
  const request = {...scope, until, page_token: page, limit: PAGE_SIZE, former_values: true, all_projects: allProjects};
  const query = useQuery("revision", () => admin("ListHistory", request), [request]);
  const [rollback, setRollback] = useState<Rollback>();
  const oldest = query.data?.oldest_revision;
  const row = (entry: HistoryEntry, index: number) => (
    <li key={entry.revision} class="list-group-item">
      <Entry
        entry={entry}
        scope={scope}
        isFirst={index === 0}
        isOldest={entry.revision === oldest}
        onRollback={setRollback}
      />
    </li>
  );
  return (
    <div class="vstack gap-3">
      <Card title={title} flush>
        <Loaded query={query}>
          {({entries}) =>
            entries.length > 0 ? (
              <ol class="list-group list-group-flush">{entries.map(row)}</ol>
            ) : (
              <Empty>No changes to show.</Empty>
            )
          }
        </Loaded>
      </Card>
      {oldest && <small>The history was compacted. The oldest state that you can restore is revision {oldest}.</small>}
      <Pager next={query.data?.next_page_token} />
      {rollback && <RollbackDialog {...rollback} onClose={() => setRollback(undefined)} />}
    </div>
  );
}
