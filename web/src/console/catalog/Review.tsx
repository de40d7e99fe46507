// The step between editing and saving: the plan, and its effect on recent calls.
import {Alert} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {admin, dryRun} from "../api/client";
import type {CatalogObject, WhatIf} from "../api/messages";
import {useQuery} from "../api/query";
import {partiesOf} from "../calls/CallTable";
import {describeRouting} from "../calls/ExplanationView";
import {areResolved, type Choices} from "../forms/merge";
import {untilCurrent} from "../forms/save";
import {PlanView} from "../history/Changes";
import {Loaded, Missing} from "../ui/feedback";
import {count, number} from "../ui/format";
import {finish} from "./draft";
import {toEditable, withEmptied, withFilters} from "./filters";
import {ACCOUNT, DISPATCH_RULE, INBOUND_TRUNK, OUTBOUND_TRUNK, type Kind} from "./kinds";
import {loadObject} from "./objects";
import {rebase} from "./rebase";

const MAX_EXAMPLE_CALLS = 3;

export type Review = Awaited<ReturnType<typeof review>>;

export interface Edit {
  kind: Kind;
  /** Empty for a new object. */
  id: string;
  object: CatalogObject;
  /** The revision at which editing began. */
  since?: string;
}

const changesOf = async ({kind, id}: Edit, from?: string, to?: string) =>
  from === to ? [] : (await admin("Diff", {kind: kind.name, id, from, to})).changes;

/** The stored object with the user's changes, and the revision of the stored one. */
async function merged(
  edit: Edit,
  choices: Choices,
): Promise<ReturnType<typeof rebase> & {revision?: string; isMerged?: boolean}> {
  const {kind, id, since} = edit;
  const mine = finish(kind, id, edit.object);
  if (!id) return {object: withFilters(kind, mine), conflicts: []};
  const {object: stored, revision} = await loadObject(kind, id);
  if (!stored)
    throw new Error(
      `This ${kind.label} was deleted while you edited it. Restore it in the history; your input is kept.`,
    );
  const theirs = finish(kind, id, toEditable(kind, stored));
  const [change] = await changesOf(edit, since, revision);
  if (!change) return {object: withFilters(kind, withEmptied(kind, mine, theirs)), conflicts: [], revision};
  const {objects} = await admin("GetObjects", {kind: kind.name, id, at: since});
  const base = finish(kind, id, toEditable(kind, objects[0]));
  const secrets = change.fields
    .filter(({after}) => after === "(secret)")
    .map(({path}) => [kind.name, ...path.split(".")]);
  const {object, conflicts} = rebase({base, mine: withEmptied(kind, mine, base), theirs}, choices, secrets);
  return {object: withFilters(kind, object), conflicts, revision, isMerged: true};
}

const nameTaken = ({label, settings}: Kind) =>
  new Error(`Another ${label} has this ${settings[0].name}. Choose another, or edit the existing one.`);

/** Comes before the plan, which would judge a new object as a change of the old one, and reject its empty lists. */
async function checkNameIsFree(kind: Kind, object: CatalogObject) {
  const text = object[kind.name]?.[kind.settings[0].name];
  if (!text || ![ACCOUNT, INBOUND_TRUNK, OUTBOUND_TRUNK, DISPATCH_RULE].includes(kind)) return;
  const {matches} = await admin("ResolveName", {text: String(text), kinds: [kind.name]});
  if (matches.length > 0) throw nameTaken(kind);
}

/** Plans the user's changes on top of the present state. There is no plan while a conflict lacks its choice. */
export const review = (edit: Edit, choices: Choices) =>
  untilCurrent(async () => {
    const {kind, id} = edit;
    const {object, revision, ...merge} = await merged(edit, choices);
    if (!id) await checkNameIsFree(kind, object);
    const draft = {objects: [object]};
    const plan = areResolved(merge.conflicts, choices) ? await dryRun("Apply", {draft}) : undefined;
    // Apply finds objects by name, so a new object would silently replace an old one.
    if (!id && plan?.changes[0]?.action !== "create") throw nameTaken(kind);
    if (id && plan && (await changesOf(edit, revision, plan.revision)).length > 0)
      throw new ApiError("aborted", "The object has changed again.");
    return {...merge, choices, draft, plan};
  });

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

/** The effect on calls comes before the plan, which may be long. */
export function ReviewView({review: {draft, plan, isMerged}}: {review: Review}) {
  if (!plan) return null;
  const [{inbound_trunk, dispatch_rule}] = draft.objects;
  return (
    <PlanView {...plan}>
      {(inbound_trunk ?? dispatch_rule) && plan.changes.length > 0 && (
        <Replay key={JSON.stringify(draft)} draft={draft} />
      )}
      {isMerged && (
        <Alert tone="primary">This object was changed while you edited it. Your changes are added to that.</Alert>
      )}
    </PlanView>
  );
}
