// The one line that stands for a revision.
import type {HistoryEntry, ObjectChange} from "../api/messages";

export const ACTIONS = {
  create: {tone: "success", planned: "Create", done: "Created"},
  update: {tone: "primary", planned: "Update", done: "Updated"},
  delete: {tone: "danger", planned: "Delete", done: "Deleted"},
  download: {tone: "secondary", planned: "Download", done: "Downloaded"},
  erase: {tone: "warning", planned: "Erase", done: "Erased"},
  compact: {tone: "warning", planned: "Compact", done: "Compacted"},
  start: {tone: "secondary", planned: "Start", done: "Started"},
  end: {tone: "secondary", planned: "End", done: "Ended"},
} as const;
/** The most objects, and the most settings of a project, that a summary names. */
const MAX_NAMED = 3;

export const actionOf = (change: ObjectChange) => ACTIONS[change.action as keyof typeof ACTIONS];
export const kindOf = (change: ObjectChange) => change.kind.replaceAll("_", " ");

function listed(names: string[], leftOut = 0) {
  const more = Math.max(0, names.length - MAX_NAMED) + leftOut;
  return names.slice(0, MAX_NAMED).join(", ") + (more > 0 ? ` and ${more} more` : "");
}

const NODE_STAGES: Record<string, string> = {
  admitted: "Admitted node #",
  "awaits-vote": "Node # joined, and awaits its vote",
  joined: "Node # joined",
  absent: "Removed node # after its absence",
};

const valueAt = ({fields}: ObjectChange, wanted: string) =>
  JSON.parse(fields.find(({path}) => path === wanted)?.after || "null");

/** The bookkeeping beside the creation of a project, its closing, or a node's coming and going. */
function isSideEffect({kind}: ObjectChange, changes: ObjectChange[]) {
  const has = (wanted: string) => changes.some((other) => other.kind === wanted);
  return kind === "api_key" ? has("project") : ["join_token", "node_key", "node_ids"].includes(kind) && has("node");
}

function describe(change: ObjectChange) {
  const {kind, action, fields, id} = change;
  if (kind === "node")
    return action === "delete"
      ? `Removed node ${id}`
      : (NODE_STAGES[valueAt(change, "stage")] ?? "Updated node #").replace("#", id);
  if (kind === "node_key")
    return `${valueAt(change, "state") === "forgotten" ? "Forgot" : "Trusted"} the key of node ${id}`;
  if (kind === "project" && valueAt(change, "state") === "closed") return `Closed project ${change.name || id}`;
  if (kind === "api_key" && action === "delete") return `Revoked API key ${change.name || id}`;
  if (kind === "join_token" && valueAt(change, "revoked")) return `Revoked join token ${id}`;
  if (kind === "projects")
    return fields[0].after === "true" ? "Required reserved numbers" : "Stopped requiring reserved numbers";
  if (kind === "guard" && action === "end")
    return `Ended the guard of revision ${change.id} (${JSON.parse(fields[0].after)})`;
  const subject = `${actionOf(change).done} ${kindOf(change)} ${change.name || change.id}`.trimEnd();
  if (kind !== "project" || action !== "update") return subject;
  return `${subject} (${listed(fields.map(({path}) => path.replace("limits.", "").replaceAll("_", " ")))})`;
}

/** Such as "Updated inbound trunk Berlin, deleted dispatch rule night". The request needs `former_values`. */
export function summarize({changes, changes_left_out, other_projects}: HistoryEntry) {
  const elsewhere = other_projects && `objects in ${other_projects} other project${other_projects === 1 ? "" : "s"}`;
  if (changes.length === 0) return elsewhere ? `Changed ${elsewhere}` : "Changed settings of the cluster";
  if (changes[0].kind === "vault") {
    return changes[0].fields[0].path === "key_id"
      ? "Rotated the vault key"
      : "Encrypted secrets with the new vault key";
  }
  const parts = changes
    .filter((change) => !isSideEffect(change, changes))
    .map(describe)
    .map((text, index) => (index ? text[0].toLowerCase() + text.slice(1) : text));
  return listed(parts, changes_left_out) + (elsewhere ? `, and changed ${elsewhere}` : "");
}
