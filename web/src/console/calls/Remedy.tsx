// The texts of an explanation, with links to the objects that they name, and buttons for the steps of its remedy.
import {Alert} from "../../shared/components";
import type {Candidate, Explanation} from "../api/messages";
import {inProject, may} from "../api/session";
import {DISPATCH_RULE, INBOUND_TRUNK, OUTBOUND_TRUNK, objectLink} from "../catalog/kinds";
import {ObjectLink} from "../catalog/ObjectLink";
import {ClusterLink} from "../cluster/status";
import {link} from "../shell/location";
import {Prose, capitalized} from "../ui/format";

function kindOf({kind}: Candidate, {verdict}: Explanation) {
  if (kind === "rule") return DISPATCH_RULE;
  return verdict === "place" ? OUTBOUND_TRUNK : INBOUND_TRUNK;
}

/** The node writes an object as "ID (name)". An id alone stays, because it is a value to enter. */
export function LinkedProse({text, explanation}: {text: string; explanation: Explanation}) {
  const labelOf = ({id, name}: Candidate) => `${id} (${name})`;
  const named = explanation.considered.find((candidate) => text.includes(labelOf(candidate)));
  if (!named) return <Prose text={text} />;
  const start = text.indexOf(labelOf(named));
  return (
    <>
      <LinkedProse text={text.slice(0, start)} explanation={explanation} />
      <ObjectLink
        kind={kindOf(named, explanation).name}
        id={named.id}
        name={named.name}
        project={explanation.project}
      />
      <LinkedProse text={text.slice(start + labelOf(named).length)} explanation={explanation} />
    </>
  );
}

/** `called` is the dialled number, with which a new rule begins. */
export function Remedy({explanation, called}: {explanation: Explanation; called?: string}) {
  const {remedy, considered, trunk_id, project} = explanation;
  if (!remedy) return null;
  const button = (text: string, href: string) => (
    <a class="btn btn-plain" href={inProject(project, href)}>
      {text}
    </a>
  );
  const edits = considered
    .filter(({kind, id}) => remedy.includes(`${kind} ${id}`))
    .map((one) => button(`Edit ${one.name || one.id}`, objectLink(kindOf(one, explanation), one.id, "edit")));
  const steps = [
    ...edits,
    /create an? (separate )?inbound trunk/i.test(remedy) && button("Create a trunk", objectLink(INBOUND_TRUNK, "new")),
    /create a dispatch rule with trunk_ids/i.test(remedy) &&
      button("Create a rule", link("rules/dispatch_rule/new", {number: called, trunk: trunk_id})),
    remedy.includes("`tandem cluster") && <ClusterLink />,
  ].filter(Boolean);
  return (
    <Alert tone="primary" title="Remedy">
      <LinkedProse text={capitalized(remedy)} explanation={explanation} />
      {may.value.write && steps.length > 0 && <div class="actions mt-2">{steps}</div>}
    </Alert>
  );
}
