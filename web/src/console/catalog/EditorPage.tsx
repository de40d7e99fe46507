import type {VNode} from "preact";
import {useEffect, useState} from "preact/hooks";
import {Alert, Badge, Button, Card, Empty, Field, Form, Segments} from "../../shared/components";
import type {CatalogObject, Settings} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {GuardField} from "../history/Guards";
import {MENU_KEY, WAIT_MUSIC, WAIT_TIMEOUT, withCreated, withTargetOnly} from "../rules/exits";
import {link, route} from "../shell/location";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, dismissWarnings, problemsOf, toast} from "../ui/feedback";
import {Page} from "../ui/layout";
import {DESTINATIONS, destinationOf, type DestinationKind} from "./destination";
import {finish, parseDraft, toText, useDraft, type Creation, type Draft} from "./draft";
import {ACCOUNT, DISPATCH_RULE, objectLink, type Kind} from "./kinds";
import {loadObject, titleOf} from "./objects";
import {ReviewView, review, save, type Review} from "./Review";
import {RuleFields} from "./RuleFields";
import {SettingFields} from "./SettingFields";

/** `id` is empty for a new object. */
interface Target {
  kind: Kind;
  id: string;
}

interface EditorProps extends Target {
  draft: Draft;
  keep(draft: Draft): void;
  /** `saved` is absent if the user has discarded the draft. */
  onLeave(saved?: {id: string; object: CatalogObject}): void;
}

/** A browser can require one checkbox, but not one of several. */
function checkAccounts({destination}: Draft, {dispatch_rule}: CatalogObject) {
  if (destination === "phone" && destinationOf(dispatch_rule).kind !== "phone")
    throw new Error("No phone would ring: select at least one under “Ring accounts”, or create an account there.");
}

function Editor({kind, id, draft, keep, onLeave}: EditorProps) {
  const object = parseDraft(kind, draft.text);
  const isBroken = object instanceof Error;
  const [view, setView] = useState(isBroken ? "json" : "form");
  const reviewing = useAction(async () => {
    if (isBroken) throw object;
    checkAccounts(draft, object);
    return review(kind, id, finish(kind, id, object), draft.revision);
  });
  const reviewed = reviewing.data;
  const record = async (reviewed: Review, guard?: string) => {
    const saved = await save(reviewed, draft.comment, guard);
    toast(`Saved as revision ${saved.revision}${guard ? `, and guarded for ${guard}` : ""}.`);
    // A new name also changes the rules that lead to this one, so the first change may be one of theirs.
    onLeave({id: id || saved.changes[0]?.id, object: reviewed.draft.objects[0]});
  };
  const onChange = (next: CatalogObject, destination?: DestinationKind) =>
    keep({...draft, text: toText(next), destination});
  const fields = (object: CatalogObject) => {
    const form = {kind, isNew: !id, object, problems: problemsOf(reviewing.error), onChange};
    return kind === DISPATCH_RULE ? (
      <RuleFields {...form} chosen={draft.destination} onCreate={(creating) => keep({...draft, creating})} />
    ) : (
      <SettingFields {...form} settings={kind.settings} />
    );
  };
  const views = (
    <Segments
      label="View"
      options={{form: "Form", json: "JSON"}}
      value={view}
      onValue={(view) => isBroken || setView(view)}
    />
  );
  return (
    <Card title="Settings" aside={views}>
      <Form onSubmit={reviewing.run}>
        {isBroken || view === "json" ? (
          <Field
            label="All settings"
            rows={24}
            value={draft.text}
            onValue={(text) => keep({...draft, text, destination: undefined})}
            error={isBroken ? object.message : undefined}
          />
        ) : (
          fields(object)
        )}
        <Failure error={reviewing.error} />
        <div class="actions justify-content-end border-top pt-3">
          <Button onClick={() => onLeave()}>Discard</Button>
          <Button type="submit" look="primary" busy={reviewing.busy}>
            Review changes
          </Button>
        </div>
      </Form>
      {reviewed && (
        <Confirm
          title="Review changes"
          verb="Save"
          disabled={reviewed.plan.changes.length === 0}
          onConfirm={({guard}) => record(reviewed, guard)}
          onClose={reviewing.reset}
        >
          <ReviewView review={reviewed} />
          <CommentField value={draft.comment} onValue={(comment) => keep({...draft, comment})} />
          <GuardField />
        </Confirm>
      )}
    </Card>
  );
}

/** These values also unfold the group "Waiting", in which the user chooses the fallback. */
const USUAL_WAITS: Partial<Record<DestinationKind, Settings>> = {
  agent: {[WAIT_TIMEOUT]: "10s"},
  phone: {[WAIT_MUSIC]: "default", [WAIT_TIMEOUT]: "1m"},
};

function newTargetDraft({kind, destination}: Creation): Draft {
  if (kind === "account") return {text: toText({account: {}}), comment: ""};
  const rule = {...DISPATCH_RULE.initial, attributes: destination && USUAL_WAITS[destination]};
  return {text: toText({dispatch_rule: withTargetOnly(rule, true)}), comment: "", destination: destination ?? "agent"};
}

/** An unsaved form that waits for a new target. */
interface Referrer {
  name: string;
  /** The attribute that gets the target. */
  exit: string;
}

function exitLabel(exit: string) {
  if (exit.startsWith(MENU_KEY)) return `Key ${exit.slice(MENU_KEY.length)}`;
  // Of the settings for forwarding, the last one leads to a rule.
  return DISPATCH_RULE.settings.findLast(({name}) => name === exit)?.label;
}

const Breadcrumb = ({referrers, current}: {referrers: Referrer[]; current: string}) => (
  <ol class="breadcrumb mb-0" aria-label="Unsaved forms">
    {referrers.map(({name, exit}) => (
      <li class="breadcrumb-item">
        {name}: {exitLabel(exit)}
      </li>
    ))}
    <li class="breadcrumb-item fw-bold" aria-current="step">
      {current}
    </li>
  </ol>
);

interface NewTargetProps {
  creation: Creation;
  draftId: string;
  /** The forms that have led to this one, the outermost first. */
  referrers: Referrer[];
  /** Receives a target such as "rule:night", or nothing if the user has discarded the draft. */
  onDone(target?: string): void;
}

function NewTarget({creation, draftId, referrers, onDone}: NewTargetProps) {
  const kind = creation.kind === "rule" ? DISPATCH_RULE : ACCOUNT;
  const {draft: unsaved, keep, discard} = useDraft(kind, draftId);
  const draft = unsaved ?? newTargetDraft(creation);
  const title = draft.destination ? `New rule: ${DESTINATIONS[draft.destination].label}` : `New ${creation.kind}`;
  const leave: EditorProps["onLeave"] = (saved) => {
    discard();
    // The next form would show these warnings as its own, and the review has shown them.
    dismissWarnings();
    onDone(saved && `${creation.kind}:${saved.object[kind.name][kind.settings[0].name].trim()}`);
  };
  return (
    <Editors {...{kind, draftId, draft, keep, referrers}} id="" onLeave={leave}>
      {(editor) => (
        <Page title={title} summary={<Breadcrumb referrers={referrers} current={`This ${creation.kind}`} />}>
          <Alert tone="primary">
            When you save or discard this {creation.kind}, you return to {referrers.at(-1)?.name}. Your input there is
            kept.
          </Alert>
          {editor}
        </Page>
      )}
    </Editors>
  );
}

interface EditorsProps extends EditorProps {
  draftId: string;
  referrers?: Referrer[];
  children(editor: VNode): VNode;
}

/** The page that `children` makes of a draft's editor, or in its place that of the target which the user is creating. */
function Editors({draftId, referrers = [], children, ...editor}: EditorsProps) {
  const {draft, keep} = editor;
  const {creating} = draft;
  const [returnedTo, setReturnedTo] = useState("");
  useEffect(() => {
    if (!creating) document.getElementsByName(returnedTo)[0]?.focus();
  }, [creating]);
  if (!creating) return children(<Editor {...editor} />);
  // Only the form creates targets, and it is shown only for a valid text.
  const object: CatalogObject = JSON.parse(draft.text);
  const rule = object.dispatch_rule;
  const resume = (target?: string) => {
    const dispatch_rule = target ? withCreated(rule, creating.exit, target) : rule;
    setReturnedTo(creating.exit);
    keep({...draft, text: toText({...object, dispatch_rule}), creating: undefined});
  };
  const referrer = {name: rule.name ? `“${rule.name}”` : "your unnamed rule", exit: creating.exit};
  return (
    <NewTarget creation={creating} draftId={`${draftId}/target`} referrers={[...referrers, referrer]} onDone={resume} />
  );
}

/** The beginning of a rule for one row of the list of numbers, in which "*" stands for all other numbers. */
function ruleFor(number: string, trunk?: string) {
  return {...(number !== "*" && {name: number, numbers: [number]}), trunk_ids: trunk ? [trunk] : []};
}

export function EditorPage({kind, id}: Target) {
  const {number, trunk} = route.value.parameters;
  const draftId = number ? `${number}@${trunk}` : id;
  const {draft: unsaved, keep, discard} = useDraft(kind, draftId);
  const blank = {object: {[kind.name]: {...kind.initial, ...(number && ruleFor(number, trunk))}}, revision: undefined};
  const query = useQuery("revision", async () => (id ? loadObject(kind, id) : blank));
  const {object, revision} = query.data ?? {};
  const draft: Draft | undefined =
    unsaved ?? (object && {text: toText(object), comment: "", revision, destination: id ? undefined : "agent"});
  const leave: EditorProps["onLeave"] = (saved) => {
    discard();
    const shown = saved?.id ?? id;
    if (number) location.hash = link("numbers");
    else location.hash = shown ? objectLink(kind, shown) : link(kind.section);
  };
  const page = (content: VNode) => (
    <Page
      title={id ? `Edit ${object ? titleOf(kind, object) : id}` : `New ${kind.label}`}
      summary="You see the effect of your changes before they are saved."
      actions={unsaved && <Badge tone="warning">Unsaved</Badge>}
    >
      {content}
    </Page>
  );
  return (
    <div class="editor vstack gap-3">
      {draft ? (
        <Editors {...{kind, id, draftId, draft, keep}} onLeave={leave}>
          {page}
        </Editors>
      ) : (
        page(<Loaded query={query}>{() => <Empty>This {kind.label} does not exist.</Empty>}</Loaded>)
      )}
    </div>
  );
}
