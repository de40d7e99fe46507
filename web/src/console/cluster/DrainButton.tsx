import {ArrowRightLeft, Pause, Play} from "lucide-preact";
import {admin} from "../api/client";
import type {Member} from "../api/messages";
import {pollNow} from "../api/query";
import {may} from "../api/session";
import {Confirm, DialogButton} from "../ui/dialogs";
import {isLost, stateOf} from "./status";

const DRAIN = {
  verb: "Drain",
  method: "Drain",
  handsOver: false,
  icon: Pause,
  effect: "The node rejects new calls and rooms. Its current ones continue.",
} as const;
const HAND_OVER = {
  verb: "Hand over",
  method: "Drain",
  handsOver: true,
  icon: ArrowRightLeft,
  effect:
    "The node rejects new calls and rooms, and moves its current ones to other nodes. Calls that cannot move stay.",
} as const;
const UNDRAIN = {
  verb: "Undrain",
  method: "Undrain",
  handsOver: false,
  icon: Play,
  effect: "The node takes calls and rooms again.",
} as const;

type Action = typeof DRAIN | typeof HAND_OVER | typeof UNDRAIN;

function ActionButton({member, action}: {member: Member; action: Action}) {
  const {verb, method, handsOver, icon, effect} = action;
  const run = () => admin(method, {node_id: member.node_id, hand_over: handsOver}).then(pollNow);
  const dialog = (close: () => void) => (
    <Confirm title={`${verb} node ${member.node_id}?`} verb={verb} onConfirm={run} onClose={close}>
      {effect}
    </Confirm>
  );
  return (
    <DialogButton icon={icon} dialog={dialog}>
      {verb}
    </DialogButton>
  );
}

export function DrainButton({member}: {member: Member}) {
  if (!may.value.operate || isLost(member)) return null;
  return (
    <div class="actions justify-content-end mt-3">
      <ActionButton member={member} action={HAND_OVER} />
      <ActionButton member={member} action={stateOf(member) === "draining" ? UNDRAIN : DRAIN} />
    </div>
  );
}
