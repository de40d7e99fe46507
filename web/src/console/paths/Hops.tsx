import type {RuleHop} from "../api/messages";
import {DISPATCH_RULE} from "../catalog/kinds";
import {ObjectLink} from "../catalog/ObjectLink";
import {parseTarget} from "../rules/exits";
import {capitalized, timeOfDay} from "../ui/format";

function HopTarget({hop, project}: {hop: RuleHop; project?: string}) {
  const {kind, name} = parseTarget(hop.target);
  // Records leave out the number itself.
  if (!name) return <strong>An outside number</strong>;
  return (
    <>
      {capitalized(kind)} <ObjectLink kind={DISPATCH_RULE.name} id={hop.next_rule_id} name={name} project={project} />
    </>
  );
}

/** The rules that one call has passed, and why it has left each. `path` must not be empty. */
export function Hops({path, project}: {path: RuleHop[]; project?: string}) {
  return (
    <ol class="hops" aria-label="The path of the call">
      <li>
        <div class="path-box">
          Rule <ObjectLink kind={DISPATCH_RULE.name} id={path[0].rule_id} name={path[0].rule_name} project={project} />
        </div>
      </li>
      {path.map((hop) => (
        <li>
          <div class="hop-arrow">
            {capitalized(hop.cause)}
            {hop.time && <small>{timeOfDay(hop.time)}</small>}
          </div>
          <div class="path-box">
            <HopTarget hop={hop} project={project} />
          </div>
        </li>
      ))}
    </ol>
  );
}
