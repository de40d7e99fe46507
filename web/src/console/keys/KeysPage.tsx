import {Ban, Pencil, Plus} from "lucide-preact";
import {Badge, Card, Field, Segments, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {Key} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {save} from "../forms/save";
import {bindParameter, route} from "../shell/location";
import {CommentField, Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, Missing, toast} from "../ui/feedback";
import {Age, capitalized, dateAndTime} from "../ui/format";
import {Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";
import {KeyDialog, titleOf} from "./KeyDialog";
import {AGENT_ROLES} from "./settings";

const SCOPES = {"": "Current", all: "With revoked"};
const TONES: Record<Key["state"], Tone> = {active: "success", expired: "warning", revoked: "secondary"};

function RevokeDialog({apiKey, onClose}: {apiKey: Key; onClose(): void}) {
  const {id} = apiKey;
  const revoke = async ({comment, calls}: Record<string, string>) => {
    await save("RevokeKey", {id, end_calls: calls === "end"}, {comment});
    toast(`Revoked ${id}.`);
  };
  return (
    <Confirm title={`Revoke ${titleOf(apiKey)}?`} verb="Revoke" destructive onConfirm={revoke} onClose={onClose}>
      Its tokens fail at once, and its workers and clients are disconnected. This cannot be undone.
      <Field label="Its calls and recordings" name="calls" options={{keep: "Go on", end: "End now"}} />
      <CommentField />
    </Confirm>
  );
}

function Actions({apiKey}: {apiKey: Key}) {
  if (apiKey.source === "configuration" || apiKey.state === "revoked") return null;
  if (!may.value.operate && !(apiKey.role in AGENT_ROLES)) return null;
  return (
    <div class="actions justify-content-end">
      {may.value.operate && (
        <DialogButton
          icon={Pencil}
          label={`Edit ${apiKey.id}`}
          dialog={(close) => <KeyDialog apiKey={apiKey} onClose={close} />}
        />
      )}
      <DialogButton
        icon={Ban}
        label={`Revoke ${apiKey.id}`}
        dialog={(close) => <RevokeDialog apiKey={apiKey} onClose={close} />}
      />
    </div>
  );
}

const COLUMNS: Column<Key>[] = [
  {
    title: "Key",
    cell: ({id, state, description, source, configured_at_nodes}) => (
      <>
        <span class="fw-medium">{id}</span> <Badge tone={TONES[state]}>{capitalized(state)}</Badge>
        <small>
          {source === "log"
            ? description
            : `${description} in the configuration of node ${configured_at_nodes.join(", ")}`}
        </small>
      </>
    ),
  },
  {
    title: "Role",
    cell: ({role, all_projects, signing_at_nodes}) => (
      <>
        {capitalized(role)}
        {all_projects && <small>In all projects</small>}
        {signing_at_nodes.length > 0 && <small>Signs callbacks</small>}
      </>
    ),
  },
  {title: "Expires", optional: true, cell: ({expires_at}) => expires_at && dateAndTime(expires_at)},
  {title: "Last used", optional: true, cell: ({last_used_at}) => last_used_at && <Age at={last_used_at} />},
  {title: "Actions", numeric: true, cell: (key) => <Actions apiKey={key} />},
];

export function KeysPage() {
  const {scope} = route.value.parameters;
  const query = useQuery("always", () => admin("ListKeys", {include_revoked: scope === "all"}), [scope]);
  return (
    <Page
      title="API keys"
      summary="Programs sign their tokens with a key. Its role bounds what they can grant."
      actions={
        <>
          <Segments label="Keys" options={SCOPES} {...bindParameter("scope")} />
          <DialogButton look="primary" icon={Plus} dialog={(close) => <KeyDialog onClose={close} />}>
            New key
          </DialogButton>
        </>
      }
    >
      <div class="filters" role="search">
        <Field label="Search" placeholder="Key, description or role" {...bindParameter("search")} />
      </div>
      <Missing subject="keys and uses" gaps={query.data} />
      <Card flush>
        <Loaded query={query}>
          {({items}) => (
            <SearchedTable
              label="API keys"
              columns={COLUMNS}
              rows={items}
              keyOf={({id}) => id}
              empty="There are no keys."
            />
          )}
        </Loaded>
      </Card>
    </Page>
  );
}
