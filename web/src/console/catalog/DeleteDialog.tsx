import {Alert} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {admin, dryRun} from "../api/client";
import type {CatalogObject} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {save} from "../forms/save";
import {GuardField} from "../history/Guards";
import {titleOf as titleOfKey} from "../keys/KeyDialog";
import {link} from "../shell/location";
import {CommentField, Confirm} from "../ui/dialogs";
import {Failure, Loaded, toast} from "../ui/feedback";
import {capitalized, count} from "../ui/format";
import {dependsOn} from "./dependents";
import {DISPATCH_RULE, INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET, type Kind} from "./kinds";
import {ObjectLink} from "./ObjectLink";
import {idOf, loadObjects, titleOf} from "./objects";

const MAX_SHOWN = 20;

interface Props {
  kind: Kind;
  object: CatalogObject;
  onClose(): void;
}

async function loadDependents(kind: Kind, object: CatalogObject) {
  const id = idOf(kind, object);
  const isCarrier = kind === OUTBOUND_TRUNK || kind === ROUTE_SET;
  const ofKind = async (other: Kind) =>
    (await loadObjects(other))
      .filter((user) => dependsOn(user, object, id))
      .map((user) => ({label: other.label, kind: other.name, id: idOf(other, user), name: titleOf(other, user)}));
  const kinds = isCarrier ? [DISPATCH_RULE, ROUTE_SET, INBOUND_TRUNK, OUTBOUND_TRUNK] : [DISPATCH_RULE];
  const keys = (isCarrier && may.value.operate ? (await admin("ListKeys", {})).items : [])
    .filter(({limits}) => limits.allowed_trunks.includes(id))
    .map((key) => ({label: "API key", kind: "api_key", id: key.id, name: titleOfKey(key)}));
  return [...(await Promise.all(kinds.map(ofKind))).flat(), ...keys];
}

/** The node also knows the accounts and the projects that use a trunk. Any other error would come again at the deletion. */
const refusalOf = (kind: Kind, id: string) =>
  dryRun("Apply", {draft: {delete: [{kind: kind.name, name: id}]}}).then(
    () => undefined,
    (error) => (error instanceof ApiError && error.meta.conflicts_with ? error : undefined),
  );

export function DeleteDialog({kind, object, onClose}: Props) {
  const id = idOf(kind, object);
  const title = titleOf(kind, object);
  const query = useQuery("revision", () => Promise.all([loadDependents(kind, object), refusalOf(kind, id)]));
  const remove = async ({comment, guard}: Record<string, string>) => {
    await save(kind.deleteMethod, {[kind.deleteField ?? kind.idField]: id}, {comment, guard});
    location.hash = link(kind.section);
    toast(`Deleted ${title}.`);
  };
  return (
    <Confirm
      title={`Delete ${title}?`}
      verb="Delete"
      destructive
      disabled={query.data ? Boolean(query.data[1]) : !query.error}
      onConfirm={remove}
      onClose={onClose}
    >
      <Loaded query={query}>
        {([users, refusal]) => (
          <>
            {users.length > 0 && (
              <Alert tone="warning" title={`This ${kind.label} is in use`} announce>
                <ul class="mb-1">
                  {users.slice(0, MAX_SHOWN).map(({label, ...user}) => (
                    <li>
                      {capitalized(label)} <ObjectLink {...user} />
                    </li>
                  ))}
                  {users.length > MAX_SHOWN && <li>And {count(users.length - MAX_SHOWN, "more object")}</li>}
                </ul>
                {refusal ? "Remove it there first." : "Calls that need it will fail, unless you change these first."}
              </Alert>
            )}
            {!users.some((user) => user.id === refusal?.meta.conflicts_with) && (
              <Failure error={refusal && new Error(refusal.message.replaceAll(id, title))} />
            )}
          </>
        )}
      </Loaded>
      New calls no longer use this {kind.label}. You can restore it from the history.
      <CommentField />
      <GuardField />
    </Confirm>
  );
}
