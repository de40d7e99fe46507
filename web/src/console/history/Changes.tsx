import {Badge, Empty} from "../../shared/components";
import type {HistoryEntry, ObjectChange} from "../api/messages";
import {ObjectLink} from "../catalog/ObjectLink";
import {Warnings} from "../ui/feedback";
import {count} from "../ui/format";

const ACTIONS = {
  create: {tone: "success", planned: "Create", done: "Created"},
  update: {tone: "primary", planned: "Update", done: "Updated"},
  delete: {tone: "danger", planned: "Delete", done: "Deleted"},
  download: {tone: "secondary", planned: "Download", done: "Downloaded"},
  erase: {tone: "warning", planned: "Erase", done: "Erased"},
  compact: {tone: "warning", planned: "Compact", done: "Compacted"},
} as const;
/** A rollback may change every object of the catalog. */
const MAX_SHOWN_CHANGES = 100;

const actionOf = (change: ObjectChange) => ACTIONS[change.action as keyof typeof ACTIONS];
const kindOf = (change: ObjectChange) => change.kind.replaceAll("_", " ");

/** Whether a change is a download, an erasure or a compaction, which changes no setting and cannot be undone. */
export const isAuditEntry = ({action}: ObjectChange) => ["download", "erase", "compact"].includes(action);

/** Only the actor of a person has this prefix. Any token can claim an identity, so its API key is shown too. */
const PERSON_PREFIX = "oidc:";

export function authorOf({actor, identity}: HistoryEntry) {
  if (actor.startsWith(PERSON_PREFIX)) return actor.slice(PERSON_PREFIX.length);
  return identity ? `${identity} (${actor})` : actor;
}

/** One line, such as "Updated inbound trunk Berlin". */
export function summarize({changes, changes_left_out}: HistoryEntry) {
  if (changes.length === 0) return "Changed settings of the cluster";
  if (changes[0].kind === "vault") {
    return changes[0].fields[0].path === "key_id"
      ? "Rotated the vault key"
      : "Encrypted secrets with the new vault key";
  }
  if (changes.length > 1) return `Changed ${count(changes.length + changes_left_out, "object")}`;
  const [change] = changes;
  return `${actionOf(change).done} ${kindOf(change)} ${change.name || change.id}`.trimEnd();
}

function Change({change, isPlan}: {change: ObjectChange; isPlan?: boolean}) {
  const {tone, planned, done} = actionOf(change);
  return (
    <div class="diff">
      <div class="actions">
        <Badge tone={tone}>{isPlan ? planned : done}</Badge>
        <span class="text-body-secondary">{kindOf(change)}</span>
        {isPlan ? <strong>{change.name || change.id}</strong> : <ObjectLink {...change} />}
      </div>
      <dl>
        {change.fields.map(({path, before, after}) => (
          <div>
            <dt>{path}</dt>
            <dd>
              {before && (
                <del>
                  <span class="visually-hidden">Before: </span>
                  {before}
                </del>
              )}
              {isAuditEntry(change) && after}
              {after && !isAuditEntry(change) && (
                <ins>
                  <span class="visually-hidden">After: </span>
                  {after}
                </ins>
              )}
            </dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

/** Each changed field with its values before and after. `isPlan` marks changes that are not recorded yet. */
export function Changes({changes, isPlan}: {changes: ObjectChange[]; isPlan?: boolean}) {
  if (changes.length === 0) return <Empty>There are no differences.</Empty>;
  const more = changes.length - MAX_SHOWN_CHANGES;
  return (
    <div class="vstack gap-2">
      {changes.slice(0, MAX_SHOWN_CHANGES).map((change) => (
        <Change change={change} isPlan={isPlan} />
      ))}
      {more > 0 && <strong>And {count(more, "more object")}.</strong>}
    </div>
  );
}

/** The result of a dry run. Warnings come first, because a long plan would push them out of sight. */
export function PlanView({changes, warnings}: {changes: ObjectChange[]; warnings: string[]}) {
  return (
    <>
      <Warnings texts={warnings} />
      <Changes changes={changes} isPlan />
    </>
  );
}
