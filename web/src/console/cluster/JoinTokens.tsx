import {Ban, Plus} from "lucide-preact";
import {useState} from "preact/hooks";
import {Badge, Card, Field} from "../../shared/components";
import {NODE_URL} from "../../shared/twirp";
import {admin} from "../api/client";
import type {JoinToken} from "../api/messages";
import {useQuery} from "../api/query";
import {CountField} from "../forms/fields";
import {readCount, readNames} from "../forms/input";
import {save} from "../forms/save";
import {showSecret} from "../forms/secret";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded} from "../ui/feedback";
import {dateAndTime, number} from "../ui/format";
import {Table, type Column} from "../ui/layout";

const ROLES = {gateway: "Gateway: calls and rooms", voter: "Voter: also a vote"};
const LIFETIMES: [string, string][] = [
  ["86400s", "24 hours"],
  ["3600s", "1 hour"],
  ["2592000s", "30 days"],
  ["31536000s", "365 days"],
];

function CreateDialog({onClose}: {onClose(): void}) {
  const [uses, setUses] = useState("1");
  const create = async ({role, ttl, regions, description}: Record<string, string>) => {
    const request = {role, ttl, uses: readCount(uses, "Uses"), regions: readNames(regions), description};
    const {token} = await save("CreateJoinToken", request);
    showSecret({
      title: "Run this on the new node",
      text: `tandem serve --join ${NODE_URL} --token ${token} --region REGION`,
      note: "A node that has the token can read the passwords of trunks.",
    });
  };
  return (
    <Confirm title="Create a join token" verb="Create" onConfirm={create} onClose={onClose}>
      <Field label="Role" name="role" options={ROLES} />
      <Field label="Valid for" name="ttl" options={LIFETIMES} />
      <CountField label="Uses" value={uses} onValue={setUses} hint="How many nodes may join with it." required />
      <Field label="Regions" name="regions" hint="Separated by commas. Empty admits all." />
      <Field label="Description" name="description" maxLength={256} />
    </Confirm>
  );
}

function RevokeButton({id, description}: JoinToken) {
  const revoke = async () => void (await save("RevokeJoinToken", {id}));
  const dialog = (close: () => void) => (
    <Confirm title={`Revoke ${description || id}?`} verb="Revoke" destructive onConfirm={revoke} onClose={close}>
      No node can join or return with it. The nodes that have joined stay.
    </Confirm>
  );
  return (
    <DialogButton icon={Ban} dialog={dialog}>
      Revoke
    </DialogButton>
  );
}

/** A node can still return with a token that admits no new one. */
const admitsNodes = ({state}: JoinToken) => state !== "revoked" && state !== "superseded";

const COLUMNS: Column<JoinToken>[] = [
  {
    title: "Id",
    cell: ({id, role, description}) => (
      <>
        <code>{id}</code>
        <small class="narrow-only">{description || role}</small>
      </>
    ),
  },
  {title: "Description", optional: true, cell: ({description}) => description},
  {title: "Role", optional: true, cell: ({role}) => role},
  {title: "Regions", optional: true, cell: ({regions}) => regions.join(", ") || "all"},
  {
    title: "State",
    cell: ({state}) => <Badge tone={state === "valid" || state === "secret" ? "success" : "secondary"}>{state}</Badge>,
  },
  {title: "Used", optional: true, cell: ({used, uses}) => (uses ? `${number(used)} of ${number(uses)}` : number(used))},
  {title: "Expires", optional: true, cell: ({expires_at}) => (expires_at ? dateAndTime(expires_at) : "never")},
  {title: "Actions", cell: (token) => admitsNodes(token) && <RevokeButton {...token} />},
];

export function JoinTokens() {
  // A token expires without a new revision.
  const query = useQuery("always", () => admin("ListJoinTokens", {}));
  const create = (
    <DialogButton icon={Plus} dialog={(close) => <CreateDialog onClose={close} />}>
      Create token
    </DialogButton>
  );
  return (
    <Card title="Join tokens" aside={create} flush>
      <Loaded query={query}>
        {({items}) => (
          <Table
            label="Join tokens"
            columns={COLUMNS}
            rows={items}
            keyOf={({id}) => id}
            empty="A node needs a token to join with one command."
          />
        )}
      </Loaded>
    </Card>
  );
}
