import {Pause, Play} from "lucide-preact";
import {admin} from "../api/client";
import type {Member} from "../api/messages";
import {pollNow} from "../api/query";
import {may} from "../api/session";
import {Confirm, DialogButton} from "../ui/dialogs";
import {isLost, stateOf} from "./status";

const DRAIN = {
  verb: "Drain",
  icon: Pause,
  effect: "The node refuses new calls and rooms. Its current ones continue.",
} as const;
const UNDRAIN = {verb: "Undrain", icon: Play, effect: "The node takes calls and rooms again."} as const;

export function DrainButton({member}: {member: Member}) {
  if (!may.value.write || isLost(member)) return null;
  const {verb, icon, effect} = stateOf(member) === "draining" ? UNDRAIN : DRAIN;
  const run = () => admin(verb, {node_id: member.node_id}).then(pollNow);
  const dialog = (close: () => void) => (
    <Confirm title={`${verb} node ${member.node_id}?`} verb={verb} onConfirm={run} onClose={close}>
      {effect}
    </Confirm>
  );
  return (
    <div class="actions justify-content-end mt-3">
      <DialogButton icon={icon} dialog={dialog}>
        {verb}
      </DialogButton>
    </div>
  );
}
