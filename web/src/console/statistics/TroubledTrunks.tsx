import {CircleCheck} from "lucide-preact";
import {Card} from "../../shared/components";
import type {LatestCalls} from "../calls/latest";
import {TrunkLink} from "../catalog/ObjectLink";
import {isLoading, useTrunks, type Trunks} from "../catalog/objects";
import {link} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {count} from "../ui/format";
import {ConditionBadge, useConditions, type Condition} from "./conditions";
import {chosenPeriod} from "./period";

/** The list of trunks has the others. */
const SHOWN_TRUNKS = 10;

const urgencyOf = ({troubles}: Condition) => Number(troubles.some(({tone}) => tone === "danger"));

function TroubleList({conditions, trunks}: {conditions: Map<string, Condition>; trunks: Trunks}) {
  // The statistics outlast a deleted trunk.
  const troubled = [...conditions].filter(([id, {troubles}]) => troubles.length > 0 && trunks.has(id));
  troubled.sort(([, one], [, other]) => urgencyOf(other) - urgencyOf(one));
  if (troubled.length === 0)
    return (
      <p class="hstack gap-2 m-0 p-3">
        <CircleCheck size={16} class="text-success-emphasis" />
        No trunk is down or worse than usual.
      </p>
    );
  return (
    <ul class="list-group list-group-flush troubles" aria-label="Trunks that need attention">
      {troubled.slice(0, SHOWN_TRUNKS).map(([id, condition]) => (
        <li key={id} class="list-group-item">
          <TrunkLink id={id} trunks={trunks} />
          <span>
            <ConditionBadge condition={condition} />
          </span>
          <div>{condition.troubles.map(({text}, index) => (index > 0 ? <small>{text}</small> : text))}</div>
          <a href={link("calls", {trunk_id: id, ...condition.troubles[0].filter})}>Show calls</a>
        </li>
      ))}
      {troubled.length > SHOWN_TRUNKS && (
        <li class="list-group-item d-block">And {count(troubled.length - SHOWN_TRUNKS, "more trunk")}.</li>
      )}
    </ul>
  );
}

export function TroubledTrunks({latest}: {latest: LatestCalls}) {
  const query = useConditions(latest);
  const trunks = useTrunks();
  return (
    <Card
      title="Trunks that need attention"
      aside={<a href={link("trunks", {period: chosenPeriod().key})}>All trunks</a>}
      flush
    >
      <Loaded query={isLoading(trunks) ? {} : query}>
        {(conditions) => <TroubleList conditions={conditions} trunks={trunks} />}
      </Loaded>
    </Card>
  );
}
