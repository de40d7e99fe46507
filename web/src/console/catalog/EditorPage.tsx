import type {VNode} from "preact";
import {useEffect, useState} from "preact/hooks";
import {Alert, Badge, Button, Card, Empty, Field, Form, Segments} from "../../shared/components";
import type {CatalogObject, Settings} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {Conflicts} from "../forms/Conflicts";
import type {Choices} from "../forms/merge";
import {save, untilCurrent} from "../forms/save";
import {GuardField} from "../history/Guards";
import {MENU_KEY, WAIT_MUSIC, WAIT_TIMEOUT, withCreated, withTargetOnly} from "../rules/exits";
import {link, route} from "../shell/location";
import {CommentField, Confirm} from "../ui/dialogs";
import {FormFailure, Loaded, dismissWarnings, problemsOf, toast} from "../ui/feedback";
import {capitalized} from "../ui/format";
import {Page} from "../ui/layout";
import {DESTINATIONS, destinationOf, type DestinationKind} from "./destination";
import {parseDraft, toText, useDraft, type Creation, type Draft} from "./draft";
import {toEditable} from "./filters";
import {ACCOUNT, DISPATCH_RULE, objectLink, type Kind} from "./kinds";
import {loadObject, titleOf} from "./objects";
import {ReviewView, review, type Review} from "./Review";
import {RuleFields} from "./RuleFields";
import {isWithin} from "./setting";
import {SettingFields} from "./SettingFields";

/** `id` is empty for a new object. */
interface Target {
  kind: Kind;
  id: string;
}

interface EditorProps extends Target {
  /** Absent for a new object. */
  stored?: CatalogObject;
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

/** The label of the field for a path in an object, which begins with its kind or with its options. */
function labelOf(kind: Kind, [first, ...rest]: string[]) {
  const path = [...(first.endsWith("_options") ? ["options"] : []), ...rest].join(".");
  if (rest[1]?.startsWith(MENU_KEY)) return exitLabel(rest[1])!;
  const setting = kind.settings.find((setting) => isWithin(path, setting));
  const within = setting ? rest.slice(setting.parent && first === kind.name ? 2 : 1) : [];
  return setting ? [setting.label, ...within].join(", ") : path || capitalized(first);
}

function Editor({kind, id, stored, draft, keep, onLeave}: EditorProps) {
  const object = parseDraft(kind, draft.text);
  const isBroken = object instanceof Error;
  const [view, setView] = useState(isBroken ? "json" : "form");
  const [reviewed, setReviewed] = useState<Review>();
  const [choices, setChoices] = useState<Choices>({});
  const plan = async (choices: Choices) => {
    if (isBroken) throw object;
    checkAccounts(draft, object);
    return review({kind, id, object, since: draft.revision}, choices);
  };
  const closeReview = () => {
    setReviewed(undefined);
    setChoices({});
  };
  const reviewing = useAction(() =>
    plan(choices).then(setReviewed, (error) => {
      // The form shows the error at its field.
      closeReview();
      throw error;
    }),
  );
  const isStale = reviewed !== undefined && reviewed.choices !== choices;
  useEffect(() => void (isStale && reviewing.run()), [isStale, reviewing.busy]);
  const record = ({guard}: Record<string, string>) => {
    let next = reviewed;
    return untilCurrent(async () => {
      const current = next ?? (await plan(choices));
      next = undefined;
      if (!current.plan) {
        setReviewed(current);
        return false;
      }
      const options = {comment: draft.comment, guard, expected: current.plan.revision};
      const saved = await save("Apply", {draft: current.draft}, options);
      toast(`Saved as revision ${saved.revision}${guard ? `, and guarded for ${guard}` : ""}.`);
      // A new name also changes the rules that lead to this one, so the first change may be one of theirs.
      onLeave({id: id || saved.changes[0]?.id, object: current.draft.objects[0]});
      return true;
    });
  };
  const onChange = (next: CatalogObject, destination?: DestinationKind) =>
    keep({...draft, text: toText(next), destination});
  const fields = (object: CatalogObject) => {
    const form = {kind, isNew: !id, object, stored, problems: problemsOf(reviewing.error), onChange};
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
        <FormFailure error={reviewing.error} />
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
          disabled={isStale || !reviewed.plan?.changes.length}
          onConfirm={record}
          onClose={closeReview}
        >
          <Conflicts
            conflicts={reviewed.conflicts}
            choices={choices}
            labelOf={(path) => labelOf(kind, path)}
            onChoices={setChoices}
          />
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
  const {object: stored, revision} = query.data ?? {};
  const object = stored && toEditable(kind, stored);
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
        <Editors {...{kind, id, draftId, draft, keep}} stored={id ? object : undefined} onLeave={leave}>
          {page}
        </Editors>
      ) : (
        page(<Loaded query={query}>{() => <Empty>This {kind.label} does not exist.</Empty>}</Loaded>)
      )}
    </div>
  );
}
