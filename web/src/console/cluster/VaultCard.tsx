import {KeyRound} from "lucide-preact";
import {Badge, Card} from "../../shared/components";
import {admin} from "../api/client";
import type {VaultNode, VaultStatus} from "../api/messages";
import {pollNow, useQuery} from "../api/query";
import {may} from "../api/session";
import {Confirm, DialogButton} from "../ui/dialogs";
import {Loaded, toast} from "../ui/feedback";
import {NONE, dateAndTime} from "../ui/format";
import {Facts, Table, type Column} from "../ui/layout";

const keyId = (id: string) => (id ? <code>{id}</code> : NONE);

function KeyState({node, inUse}: {node: VaultNode; inUse: string}) {
  if (node.error) return <Badge>Does not answer</Badge>;
  if (!node.key_ids.includes(inUse)) return <Badge tone="danger">Lacks the key</Badge>;
  return <Badge tone="success">Has the key</Badge>;
}

const columns = (inUse: string): Column<VaultNode>[] => [
  {title: "Node", cell: (node) => <strong>{node.node_id}</strong>},
  {title: "State", cell: (node) => <KeyState node={node} inUse={inUse} />},
  {title: "Encrypts with", cell: (node) => keyId(node.key_id), optional: true},
  {title: "Configured key", cell: (node) => keyId(node.configured_key_id), optional: true},
];

async function rotate() {
  const {key_id} = await admin("RotateVaultKey", {});
  toast(`The vault key is now ${key_id}.`);
  pollNow();
}

function RotateButton() {
  const dialog = (close: () => void) => (
    <Confirm title="Rotate the vault key?" verb="Rotate" onConfirm={rotate} onClose={close}>
      <p>All secrets are encrypted with a new key. Calls go on, and no node restarts.</p>
      <p>
        Later backups need the new key. Print it on a node with <code>tandem vault export</code>, and keep it safe.
      </p>
    </Confirm>
  );
  return (
    <DialogButton icon={KeyRound} dialog={dialog}>
      Rotate
    </DialogButton>
  );
}

function Vault({status: {key_id, resealing, keys, nodes}}: {status: VaultStatus}) {
  const [inUse, ...earlier] = keys;
  const facts = {
    "Key in use": keyId(key_id),
    "Last rotation": inUse.used_since ? dateAndTime(inUse.used_since) : "Never",
    Secrets: resealing && <Badge tone="primary">Being encrypted again</Badge>,
    "Earlier keys": earlier.map(({id, state}) => (state === "lost" ? `${id} (lost)` : id)).join(", "),
  };
  return (
    <>
      <Facts facts={facts} />
      <Table label="Vault keys of the nodes" columns={columns(key_id)} rows={nodes} empty="No node is a member yet." />
    </>
  );
}

export function VaultCard() {
  const status = useQuery("live", () => admin("GetVaultStatus", {}));
  return (
    <Card title="Vault key" aside={may.value.operate && <RotateButton />}>
      <Loaded query={status}>{(data) => <Vault status={data} />}</Loaded>
    </Card>
  );
}
