import {useState} from "preact/hooks";
import {Badge, Button, Card, Empty, Field, Form, Segments} from "../../shared/components";
import type {CatalogObject} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {link, route} from "../shell/location";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, problemsOf, toast} from "../ui/feedback";
import {Page} from "../ui/layout";
import type {DestinationKind} from "./destination";
import {finish, parseDraft, toText, useDraft, type Draft} from "./draft";
import {DISPATCH_RULE, objectLink, type Kind} from "./kinds";
import {loadObject, titleOf} from "./objects";
import {ReviewView, review, save, type Review} from "./Review";
import {RuleFields} from "./RuleFields";
import {SettingFields} from "./SettingFields";

/** `id` is empty for a new object. */
interface Target {
  kind: Kind;
  id: string;
}

function Editor({kind, id, draft, keep, discard}: Target & {draft: Draft; keep(draft: Draft): void; discard(): void}) {
  const object = parseDraft(kind, draft.text);
  const isBroken = object instanceof Error;
  const [view, setView] = useState(isBroken ? "json" : "form");
  const reviewing = useAction(async () => {
    if (isBroken) throw object;
    return review(kind, id, finish(kind, id, object), draft.revision);
  });
  const reviewed = reviewing.data;
  const leave = (id: string) => {
    discard();
    if (route.value.parameters.number) location.hash = link("numbers");
    else location.hash = id ? objectLink(kind, id) : link(kind.section);
  };
  const record = async (reviewed: Review) => {
    const saved = await save(reviewed, draft.comment);
    toast(`Saved as revision ${saved.revision}.`);
    leave(saved.changes[0]?.id ?? id);
  };
  const onChange = (next: CatalogObject, destination?: DestinationKind) =>
    keep({...draft, text: toText(next), destination});
  const fields = (object: CatalogObject) => {
    const form = {kind, isNew: !id, object, problems: problemsOf(reviewing.error), onChange};
    return kind === DISPATCH_RULE ? (
      <RuleFields {...form} chosen={draft.destination} />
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
          <Button onClick={() => leave(id)}>Discard</Button>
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
          onConfirm={() => record(reviewed)}
          onClose={reviewing.reset}
        >
          <ReviewView review={reviewed} />
          <CommentField value={draft.comment} onValue={(comment) => keep({...draft, comment})} />
        </Confirm>
      )}
    </Card>
  );
}

/** The beginning of a rule for one row of the list of numbers, in which "*" stands for all other numbers. */
function ruleFor(number: string, trunk?: string) {
  return {...(number !== "*" && {name: number, numbers: [number]}), trunk_ids: trunk ? [trunk] : []};
}

export function EditorPage({kind, id}: Target) {
  const {number, trunk} = route.value.parameters;
  const {draft: unsaved, keep, discard} = useDraft(kind, number ? `${number}@${trunk}` : id);
  const blank = {object: {[kind.name]: {...kind.initial, ...(number && ruleFor(number, trunk))}}, revision: undefined};
  const query = useQuery("revision", async () => (id ? loadObject(kind, id) : blank));
  const {object, revision} = query.data ?? {};
  const draft: Draft | undefined =
    unsaved ?? (object && {text: toText(object), comment: "", revision, destination: id ? undefined : "agent"});
  return (
    <div class="editor vstack gap-3">
      <Page
        title={id ? `Edit ${object ? titleOf(kind, object) : id}` : `New ${kind.label}`}
        summary="You see the effect of your changes before they are saved."
        actions={unsaved && <Badge tone="warning">Unsaved</Badge>}
      >
        {draft ? (
          <Editor {...{kind, id, draft, keep, discard}} />
        ) : (
          <Loaded query={query}>{() => <Empty>This {kind.label} does not exist.</Empty>}</Loaded>
        )}
      </Page>
    </div>
  );
}
