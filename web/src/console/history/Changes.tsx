import {Badge, Empty, type Parent} from "../../shared/components";
import type {HistoryEntry, ObjectChange} from "../api/messages";
import {ObjectLink} from "../catalog/ObjectLink";
import {ProjectName} from "../projects/scope";
import {Warnings} from "../ui/feedback";
import {count} from "../ui/format";
import {FieldValues} from "./FieldValues";
import {actionOf, kindOf} from "./summary";

/** A rollback may change every object of the catalog. */
const MAX_SHOWN_CHANGES = 100;

/** Whether a change is a download, an erasure, a compaction or a step of a guard, which changes no setting and cannot be undone. */
export const isAuditEntry = ({action}: ObjectChange) =>
  ["download", "erase", "compact", "start", "end"].includes(action);

/** Only the actor of a person has this prefix. Any token can claim an identity, so its API key is shown too. */
const PERSON_PREFIX = "oidc:";

export function authorOf({actor, identity}: HistoryEntry) {
  if (actor.startsWith(PERSON_PREFIX)) return actor.slice(PERSON_PREFIX.length);
  return identity ? `${identity} (${actor})` : actor;
}

/** `project` is that of the revision, in a list of all projects. */
function Change({change, isPlan, project}: {change: ObjectChange; isPlan?: boolean; project?: string}) {
  const {tone, planned, done} = actionOf(change);
  return (
    <div class="diff">
      <div class="actions">
        <Badge tone={tone}>{isPlan ? planned : done}</Badge>
        <span class="text-body-secondary">{kindOf(change)}</span>
        {isPlan ? (
          <strong>{change.name || change.id}</strong>
        ) : (
          <ObjectLink {...change} project={change.in_project ?? project} />
        )}
        {change.in_project && (
          <span class="text-body-secondary">
            in <ProjectName id={change.in_project} />
          </span>
        )}
      </div>
      <dl>
        {change.fields.map(({path, before, after}) => (
          <div>
            <dt>{path}</dt>
            <dd>{isAuditEntry(change) ? after : <FieldValues path={path} before={before} after={after} />}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

/** Each changed field with its values before and after. `isPlan` marks changes that are not recorded yet. */
export function Changes({changes, ...props}: {changes: ObjectChange[]; isPlan?: boolean; project?: string}) {
  if (changes.length === 0) return <Empty>There are no differences.</Empty>;
  const more = changes.length - MAX_SHOWN_CHANGES;
  return (
    <div class="vstack gap-2">
      {changes.slice(0, MAX_SHOWN_CHANGES).map((change) => (
        <Change change={change} {...props} />
      ))}
      {more > 0 && <strong>And {count(more, "more object")}.</strong>}
    </div>
  );
}

/** The result of a dry run. Warnings come first, because a long plan would push them out of sight. */
export function PlanView({changes, warnings, children}: Parent & {changes: ObjectChange[]; warnings: string[]}) {
  return (
    <>
      <Warnings texts={warnings} />
      {children}
      <Changes changes={changes} isPlan />
    </>
  );
}
