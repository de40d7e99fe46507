// The routing decision for a recorded call or a dry run.
import {Check, Minus, X} from "lucide-preact";
import {Alert, Badge, type Parent, type Tone} from "../../shared/components";
import type {CallRouting, Candidate, Explanation} from "../api/messages";
import {inProject} from "../api/session";
import {blameLabel, blameTone, hasFailed, isDrained} from "../blame";
import {ObjectLink} from "../catalog/ObjectLink";
import {Hops} from "../paths/Hops";
import {PathPicture} from "../paths/PathPicture";
import {ProjectName} from "../projects/scope";
import {RoomLink} from "../rooms/RoomLink";
import {link} from "../shell/location";
import {Prose, capitalized, count} from "../ui/format";
import {PlanView} from "./PlanView";
import {LinkedProse, Remedy} from "./Remedy";

const VERDICTS: Record<string, [Tone, string]> = {
  enter: ["success", "Admitted"],
  place: ["success", "Placed"],
  "ask-pin": ["primary", "Asked for a PIN"],
  challenge: ["primary", "Asked for credentials"],
};

export function describeRouting({verdict, room_name, trunk_name, trunk_id, path, destination}: CallRouting) {
  const outcome = room_name ? `Room ${room_name}` : (VERDICTS[verdict]?.[1] ?? `Rejected (${verdict})`);
  const trunk = trunk_name || trunk_id;
  const targets = path.map(({target}) => target.replace(":", " ")).join(", then ");
  // The outcome has the room already, and a document would fill the page.
  const {kind = "room", target = ""} = destination ?? {};
  const party = kind !== "room" && `to ${kind} ${target.trim().startsWith("<") ? "document" : target}`;
  return [outcome, trunk && `over ${trunk}`, targets && `by way of ${targets}`, party].filter(Boolean).join(", ");
}

const trunkKindOf = ({verdict}: Explanation) => (verdict === "place" ? "outbound_trunk" : "inbound_trunk");

function headline(explanation: Explanation, flaw?: string): [Tone, string] {
  const {verdict, status, reason, failure} = explanation;
  const tone = blameTone(explanation);
  if (isDrained(failure)) return ["warning", `${blameLabel(explanation)}: ${failure}`];
  if (!(verdict in VERDICTS)) return [tone, `Rejected${status ? ` with ${status}` : ""}: ${reason || verdict}`];
  if (hasFailed(explanation)) return [tone, `${blameLabel(explanation)}: ${failure}`];
  if (flaw) return ["warning", `${VERDICTS[verdict][1]}, with ${flaw}`];
  // A busy or cancelled call is nobody's failure, but no success either.
  return reason && status >= 300 ? [tone, `Ended with ${status}: ${reason}`] : VERDICTS[verdict];
}

function CandidateRow({
  candidate: {kind, id, name, outcome, failed, detail},
  explanation,
}: {
  candidate: Candidate;
  explanation: Explanation;
}) {
  const [Icon, tone] =
    outcome === "chosen" ? ([Check, "success"] as const) : ([failed.length > 0 ? X : Minus, "secondary"] as const);
  return (
    <li class="list-group-item d-flex gap-2">
      <Icon size={16} class={`mt-1 text-${tone}-emphasis`} />
      <div class="flex-grow-1">
        <div class="actions justify-content-between">
          <span>
            {capitalized(kind)}{" "}
            <ObjectLink
              kind={kind === "rule" ? "dispatch_rule" : trunkKindOf(explanation)}
              id={id}
              name={name}
              project={explanation.project}
            />
          </span>
          <Badge tone={tone}>{outcome}</Badge>
        </div>
        {(failed.length > 0 ? failed.map(({text}) => text) : [detail]).map((text) => (
          <small>
            <Prose text={text} />
          </small>
        ))}
      </div>
    </li>
  );
}

/** The outcome, its cause and its remedy. With a `flaw`, such as "poor audio", a routed call is not shown as a success. */
export function Decision({
  explanation,
  flaw,
  called,
  children,
}: Parent & {explanation: Explanation; flaw?: string; called?: string}) {
  const {project, considered, trunk_id, rule_id, revision, room_name, now} = explanation;
  const [tone, title] = headline(explanation, flaw);
  const notices = explanation.notices.filter(({cause}) => !explanation.cause.includes(cause));
  const chosen = (kind: string, id: string) =>
    id && <ObjectLink kind={kind} id={id} name={considered.find((other) => other.id === id)?.name} project={project} />;
  const account = chosen("account", explanation.sip_account_id);
  const steps = {
    ...(project && {Project: <ProjectName id={project} />}),
    ...(account ? {Account: account} : {Trunk: chosen(trunkKindOf(explanation), trunk_id)}),
    Rule: chosen("dispatch_rule", rule_id),
    // The room of a dry run does not exist.
    Room: room_name && explanation.call_id ? <RoomLink name={room_name} /> : room_name,
  };
  return (
    <>
      <Alert tone={tone} title={title}>
        <LinkedProse text={capitalized(explanation.cause)} explanation={explanation} />
      </Alert>
      <Remedy explanation={explanation} called={called} />
      {notices.map(({reason, cause, remedy}) => (
        <Alert tone="warning" title={reason}>
          <Prose text={`${cause} Remedy: ${remedy}`} />
        </Alert>
      ))}
      {now && (
        <Alert tone="secondary" title="The same call would now be routed differently">
          {describeRouting(now)}
        </Alert>
      )}
      <ol class="steps">
        {Object.entries(steps).map(([name, value]) => (
          <li class={value ? "reached" : ""}>
            <small>{name}</small>
            {value || "None"}
          </li>
        ))}
      </ol>
      {children}
      <PlanView attempts={explanation.attempts} />
      <a class="small" href={inProject(project, link("history", {until: revision}))}>
        Decided at revision {revision}
      </a>
    </>
  );
}

/** The trunks and rules that were considered. The list is open unless the call was routed. */
export function Candidates({explanation}: {explanation: Explanation}) {
  const {considered, candidates_left_out} = explanation;
  if (considered.length === 0) return null;
  return (
    <details open={VERDICTS[explanation.verdict]?.[0] !== "success"}>
      <summary>{count(considered.length + candidates_left_out, "candidate")}</summary>
      <ul class="list-group mt-2">
        {considered.map((candidate) => (
          <CandidateRow candidate={candidate} explanation={explanation} />
        ))}
      </ul>
      {candidates_left_out > 0 && <small class="mt-2">Only the nearest {considered.length} are listed.</small>}
    </details>
  );
}

/** The path so far, and the paths that the call can still take. */
function CallPath({explanation: {path, links, project}}: {explanation: Explanation}) {
  return (
    <>
      {path.length > 0 && <Hops path={path} project={project} />}
      {links.length > 0 && (
        <div>
          <h3 class="h6">Where the call can go from there</h3>
          <PathPicture id={links[0].rule_id} name={links[0].rule_name} links={links} project={project} />
        </div>
      )}
    </>
  );
}

export const ExplanationView = ({explanation, called}: {explanation: Explanation; called?: string}) => (
  <Decision explanation={explanation} called={called}>
    <CallPath explanation={explanation} />
    <Candidates explanation={explanation} />
  </Decision>
);
