// The step between editing and saving: the plan, and its effect on recent calls.
import {Alert} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {admin, dryRun, noteWrite} from "../api/client";
import type {CatalogObject, WhatIf} from "../api/messages";
import {useQuery} from "../api/query";
import {partiesOf} from "../calls/CallTable";
import {describeRouting} from "../calls/ExplanationView";
import {PlanView} from "../history/Changes";
import {guardHeaders} from "../history/Guards";
import {Loaded, Missing} from "../ui/feedback";
import {Prose, count, number} from "../ui/format";
import type {Kind} from "./kinds";

const MAX_EXAMPLE_CALLS = 3;
/** Writes of other users may come between a plan and its recording this often. */
const MAX_SAVE_ATTEMPTS = 3;

export type Review = Awaited<ReturnType<typeof review>>;

/** Plans the change of the object `id`, which was read at the revision `since`. `id` is empty for a new object. */
export async function review(kind: Kind, id: string, object: CatalogObject, since?: string) {
  const draft = {objects: [object]};
  const plan = await dryRun("Apply", {draft});
  // Apply finds objects by name, so a new object would silently replace an old one.
  if (!id && plan.changes[0]?.action !== "create") {
    throw new Error(
      `Another ${kind.label} has this ${kind.settings[0].name}. Choose another, or edit the existing one.`,
    );
  }
  const concurrent = id ? (await admin("Diff", {kind: kind.name, id, from: since, to: plan.revision})).changes : [];
  return {draft, plan, concurrent, affectsInboundCalls: Boolean(object.inbound_trunk ?? object.dispatch_rule)};
}

/** Records exactly the reviewed changes. Revisions count for the whole catalog, so unrelated writes cause a retry. */
export async function save({draft, plan}: Review, comment: string, guard?: string) {
  const options = guard ? {headers: await guardHeaders(guard)} : undefined;
  const effect = ({changes}: typeof plan) => JSON.stringify(changes.map(({action, fields}) => [action, fields]));
  let current = plan;
  for (let attempt = 0; attempt < MAX_SAVE_ATTEMPTS && effect(current) === effect(plan); attempt++) {
    try {
      const saved = await admin("Apply", {draft, comment, expected_revision: current.revision}, options);
      noteWrite(saved.revision);
      return saved;
    } catch (error) {
      if (!(error instanceof ApiError && error.code === "aborted")) throw error;
      current = await dryRun("Apply", {draft});
      // An earlier attempt was recorded, but its response was lost.
      if (current.changes.length === 0) return current;
    }
  }
  throw new Error("Another change was saved after this review. Your input is kept: cancel, and review it again.");
}

function Effect({effect: {changed, replayed, calls, ...gaps}}: {effect: WhatIf}) {
  const title =
    replayed > 0
      ? `${changed > 0 ? number(changed) : "None"} of ${count(replayed, "recent call")} would be routed differently`
      : "There are no recent calls to replay";
  return (
    <>
      <Alert tone={changed > 0 ? "warning" : "secondary"} title={title}>
        {calls.map((call) => (
          <div class="small mt-2">
            <div class="fw-medium">{partiesOf(call)}</div>Before: {describeRouting(call.before)}. After:{" "}
            {describeRouting(call.after)}.
          </div>
        ))}
      </Alert>
      <Missing gaps={gaps} />
    </>
  );
}

function Replay({draft}: Pick<Review, "draft">) {
  const query = useQuery("revision", () => admin("WhatIf", {draft, limit: MAX_EXAMPLE_CALLS}));
  return <Loaded query={query}>{(effect) => <Effect effect={effect} />}</Loaded>;
}

export function ReviewView({review: {draft, plan, concurrent, affectsInboundCalls}}: {review: Review}) {
  const overwritten = concurrent.flatMap(({fields}) => fields.map(({path}) => `\`${path}\``)).join(", ");
  return (
    <>
      {overwritten && (
        <Alert tone="danger" title="This object was changed while you edited it">
          <Prose text={`Saving overwrites the change of ${overwritten}.`} />
        </Alert>
      )}
      <PlanView {...plan} />
      {affectsInboundCalls && plan.changes.length > 0 && <Replay draft={draft} />}
    </>
  );
}
