import {useState} from "preact/hooks";
import {Badge, Button, Card, Empty, Field, Form, Segments, type Parent} from "../../shared/components";
import type {CatalogObject, Problem} from "../api/messages";
import {useAction, useQuery} from "../api/query";
import {link} from "../shell/location";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, problemsOf, toast} from "../ui/feedback";
import {Page} from "../ui/layout";
import {finish, parseDraft, toText, useDraft, type Draft} from "./draft";
import {FOLDED_GROUPS, isWithin, objectLink, valueOf, withValue, type Kind} from "./kinds";
import {loadObject, titleOf, useTrunkNames} from "./objects";
import {ReviewView, review, save, type Review} from "./Review";
import {SettingField} from "./SettingField";

/** `id` is empty for a new object. */
interface Target {
  kind: Kind;
  id: string;
}

function Group({title, hasValue, children}: Parent & {title?: string; hasValue: boolean}) {
  // Only the first value counts, or the group would close while the user empties its field.
  const [isOpen] = useState(hasValue);
  const tiles = <div class="tiles align-items-start w-100">{children}</div>;
  if (title && FOLDED_GROUPS.includes(title))
    return (
      <details class="border-top pt-3" open={isOpen}>
        <summary class="h6 mb-0">{title}</summary>
        <div class="mt-3">{tiles}</div>
      </details>
    );
  return (
    <fieldset class={title && "border-top pt-3"}>
      {title && <legend class="h6 mb-3">{title}</legend>}
      {tiles}
    </fieldset>
  );
}

function SettingFields({
  kind,
  id,
  object,
  problems,
  onChange,
}: Target & {object: CatalogObject; problems: Problem[]; onChange(object: CatalogObject): void}) {
  const trunks = useTrunkNames(kind);
  // The first setting identifies a new object, which has no id yet.
  const [first, ...others] = kind.settings;
  const editable = id
    ? kind.settings.filter(({name}) => name !== kind.idField)
    : [{...first, required: true}, ...others];
  const groups = [...new Set(editable.map(({group}) => group))];
  return groups.map((group) => {
    const settings = editable.filter((setting) => setting.group === group);
    return (
      <Group title={group} hasValue={settings.some((setting) => valueOf(kind, object, setting))}>
        {settings.map((setting) => (
          <SettingField
            setting={setting}
            trunks={trunks}
            value={valueOf(kind, object, setting)}
            error={problems.find(({field}) => isWithin(field ?? "", setting))?.text}
            onValue={(value) => onChange(withValue(kind, object, setting, value))}
          />
        ))}
      </Group>
    );
  });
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
    location.hash = id ? objectLink(kind, id) : link(kind.section);
  };
  const record = async (reviewed: Review) => {
    const saved = await save(reviewed, draft.comment);
    toast(`Saved as revision ${saved.revision}.`);
    leave(saved.changes[0]?.id ?? id);
  };
  const setText = (text: string) => keep({...draft, text});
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
            onValue={setText}
            error={isBroken ? object.message : undefined}
          />
        ) : (
          <SettingFields
            {...{kind, id, object}}
            problems={problemsOf(reviewing.error)}
            onChange={(next) => setText(toText(next))}
          />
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

export function EditorPage({kind, id}: Target) {
  const {draft: unsaved, keep, discard} = useDraft(kind, id);
  const blank = {object: {[kind.name]: kind.initial ?? {}}, revision: undefined};
  const query = useQuery("revision", async () => (id ? loadObject(kind, id) : blank));
  const {object, revision} = query.data ?? {};
  const draft = unsaved ?? (object && {text: toText(object), comment: "", revision});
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
