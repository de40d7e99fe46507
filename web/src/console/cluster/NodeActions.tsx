// Drains a node, ends its drain, or removes it.
import {ArrowRightLeft, Pause, Play, Trash} from "lucide-preact";
import {useState} from "preact/hooks";
import {Alert, Checkbox} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {admin} from "../api/client";
import type {Member} from "../api/messages";
import {pollNow} from "../api/query";
import {may} from "../api/session";
import {Confirm, DialogButton} from "../ui/dialogs";
import {cluster, isLost, stateOf} from "./status";

interface DialogProps {
  member: Member;
  onClose(): void;
}

/** A node outside a cluster has no roles. */
const takesCalls = (member: Member) =>
  (member.roles.length === 0 || member.roles.includes("gateway")) && ["ready", "full"].includes(stateOf(member));

function DrainDialog({member, handsOver, onClose}: DialogProps & {handsOver?: boolean}) {
  const {node_id} = member;
  const [keep, setKeep] = useState(false);
  const [isConfirmed, setConfirmed] = useState(false);
  const isLast = takesCalls(member) && cluster.value?.members.filter(takesCalls).length === 1;
  const verb = handsOver ? "Hand over" : "Drain";
  // A node of the former release does not know `keep`.
  const drain = () => admin("Drain", {node_id, hand_over: handsOver, keep: keep || undefined}).then(pollNow);
  return (
    <Confirm
      title={`${verb} node ${node_id}?`}
      verb={verb}
      disabled={isLast && !isConfirmed}
      onConfirm={drain}
      onClose={onClose}
    >
      The node rejects new calls and rooms.{" "}
      {handsOver ? "Its current ones move to other nodes, or stay if they cannot." : "Its current ones continue."} A
      restart of the node ends the drain, unless you keep it.
      <Checkbox label="Keep the drain after a restart, until somebody ends it" checked={keep} onValue={setKeep} />
      {isLast && (
        <Alert tone="danger" title="This is the last node that takes calls">
          <Checkbox label="Reject all new calls" checked={isConfirmed} onValue={setConfirmed} />
        </Alert>
      )}
    </Confirm>
  );
}

function UndrainDialog({member: {node_id}, onClose}: DialogProps) {
  const undrain = () => admin("Undrain", {node_id}).then(pollNow);
  return (
    <Confirm title={`Undrain node ${node_id}?`} verb="Undrain" onConfirm={undrain} onClose={onClose}>
      The node takes calls and rooms again.
    </Confirm>
  );
}

function RemoveDialog({member: {node_id, is_voter}, onClose}: DialogProps) {
  const [hasLastCopy, setLastCopy] = useState(false);
  const [force, setForce] = useState(false);
  const remove = () =>
    admin("ClusterRemove", {node_id, force}).then(pollNow, (error) => {
      if (error instanceof ApiError && error.meta.reason === "last-copy") setLastCopy(true);
      throw error;
    });
  return (
    <Confirm
      title={`Remove node ${node_id}?`}
      verb="Remove"
      destructive
      disabled={hasLastCopy && !force}
      onConfirm={remove}
      onClose={onClose}
    >
      Do this only if the node is gone for good. It can then return only as a new node, with an empty data directory.
      {is_voter && " The cluster loses a voter."}
      {hasLastCopy && <Checkbox label="Give up the data that only this node has" checked={force} onValue={setForce} />}
    </Confirm>
  );
}

export function NodeActions({member}: {member: Member}) {
  const action = (verb: string, icon: typeof Play, Dialog: typeof DrainDialog) => (
    <DialogButton
      key={verb}
      icon={icon}
      dialog={(close) => <Dialog member={member} handsOver={verb === "Hand over"} onClose={close} />}
    >
      {verb}
    </DialogButton>
  );
  // A removal is a change of the log, so it needs a majority.
  if (!may.value.operate || (isLost(member) && !cluster.value?.can_write)) return null;
  return (
    <div class="actions justify-content-end mt-3">
      {isLost(member)
        ? action("Remove", Trash, RemoveDialog)
        : [
            action("Hand over", ArrowRightLeft, DrainDialog),
            stateOf(member) === "draining"
              ? action("Undrain", Play, UndrainDialog)
              : action("Drain", Pause, DrainDialog),
          ]}
    </div>
  );
}
