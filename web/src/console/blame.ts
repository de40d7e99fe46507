// Shows whose failure a call is. The node decides that, so the console judges by neither reason codes nor SIP statuses.
import type {Tone} from "../shared/components";

/** A call or an explanation. */
interface Judged {
  blame: string;
  failure: string;
  reason: string;
}

const LABELS: Record<string, string> = {
  caller: "Caller's mistake",
  carrier: "Carrier failed",
  application: "Application failed",
  node: "Node failed",
};

/** The node takes the blame for these, although nothing in it has failed. */
export const isDrained = (reason: string) => ["draining", "gateways-draining"].includes(reason);

export const hasFailed = ({failure}: Judged) => Boolean(failure);

/** Empty without a failure. */
export function blameLabel({blame, failure}: Judged) {
  if (failure === "no-rule") return "Not routed";
  return isDrained(failure) ? "Drained or stopped" : (LABELS[blame] ?? "");
}

/** A caller's mistake needs no repair, and a call that went on after its failure is less urgent. */
export function blameTone({blame, failure, reason}: Judged): Tone {
  if (!failure) return "secondary";
  return blame === "caller" || failure !== reason ? "warning" : "danger";
}
