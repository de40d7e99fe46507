import {Ban, Plus} from "lucide-preact";
import {useState} from "preact/hooks";
import {Alert, Badge, Button, Card, Field} from "../../shared/components";
import {NODE_URL} from "../../shared/twirp";
import {admin} from "../api/client";
import type {JoinToken} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {Confirm, Dialog, DialogButton} from "../ui/dialogs";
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

function CreateDialog({onCreated, onClose}: {onCreated(token: string): void; onClose(): void}) {
  const create = async ({role, ttl, uses, regions, description}: Record<string, string>) => {
    if (!/^\d{1,7}$/.test(uses)) throw new Error("Uses must be a whole number from 1 to 1,000,000.");
    const request = {role, ttl, uses: Number(uses), regions: regions.split(/[\s,]+/).filter(Boolean), description};
    onCreated((await admin("CreateJoinToken", request)).token);
    pollNow();
  };
  return (
    <Confirm title="Create a join token" verb="Create" onConfirm={create} onClose={onClose}>
      <Field label="Role" name="role" options={ROLES} />
      <Field label="Valid for" name="ttl" options={LIFETIMES} />
      <Field label="Uses" name="uses" defaultValue="1" hint="How many nodes may join with it." required />
      <Field label="Regions" name="regions" hint="Separated by commas. Empty admits all." />
      <Field label="Description" name="description" maxLength={256} />
    </Confirm>
  );
}

function CommandDialog({token, onClose}: {token: string; onClose(): void}) {
  return (
    <Dialog title="Run this on the new node" onClose={onClose}>
      <code class="text-break user-select-all">
        tandem serve --join {NODE_URL} --token {token} --region REGION
      </code>
      <Alert tone="warning">The token is shown only now. A node that has it can read the passwords of trunks.</Alert>
      <div class="actions justify-content-end">
        <Button onClick={onClose}>Close</Button>
      </div>
    </Dialog>
  );
}

function RevokeButton({id}: JoinToken) {
  const revoke = () => admin("RevokeJoinToken", {id}).then(pollNow);
  const dialog = (close: () => void) => (
    <Confirm title={`Revoke ${id}?`} verb="Revoke" destructive onConfirm={revoke} onClose={close}>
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
  {title: "Id", cell: ({id}) => <code>{id}</code>},
  {title: "Description", cell: ({description}) => description},
  {title: "Role", cell: ({role}) => role},
  {title: "Regions", cell: ({regions}) => regions.join(", ") || "all"},
  {
    title: "State",
    cell: ({state}) => <Badge tone={state === "valid" || state === "secret" ? "success" : "secondary"}>{state}</Badge>,
  },
  {title: "Used", cell: ({used, uses}) => (uses ? `${number(used)} of ${number(uses)}` : number(used))},
  {title: "Expires", cell: ({expires_at}) => (expires_at ? dateAndTime(expires_at) : "never")},
  {title: "Actions", cell: (token) => admitsNodes(token) && <RevokeButton {...token} />},
];

export function JoinTokens() {
  // A token expires without a new revision.
  const query = useQuery("always", () => admin("ListJoinTokens", {}));
  const [created, setCreated] = useState("");
  const create = (
    <DialogButton icon={Plus} dialog={(close) => <CreateDialog onCreated={setCreated} onClose={close} />}>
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
      {created && <CommandDialog token={created} onClose={() => setCreated("")} />}
    </Card>
  );
}
