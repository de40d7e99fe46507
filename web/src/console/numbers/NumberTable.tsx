import {Badge, Card} from "../../shared/components";
import {admin} from "../api/client";
import type {NumberRouting, NumberRule} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {DISPATCH_RULE, INBOUND_TRUNK} from "../catalog/kinds";
import {ObjectLink} from "../catalog/ObjectLink";
import {ACCOUNTS_TRUNK} from "../catalog/objects";
import {CountedPathPicture, RuleDestinationView} from "../paths/PathPicture";
import {link} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {count} from "../ui/format";
import {Table, type Column} from "../ui/layout";

/** A trunk's page shows this many, and links to the others. */
const NUMBERS_OF_TRUNK = 5;

function Rule({rule, isFirstUse}: {rule: NumberRule; isFirstUse: boolean}) {
  const {rule_id, rule_name, destination, condition, links, has_more_links} = rule;
  return (
    <div>
      <RuleDestinationView id={rule_id} destination={destination} />
      {!rule_id.startsWith("built-in:") && (
        <small>
          Rule <ObjectLink kind={DISPATCH_RULE.name} id={rule_id} name={rule_name} />
          {condition && `, for calls ${condition}`}
        </small>
      )}
      {links.length > 0 && (
        <details class="mt-1" open={isFirstUse}>
          <summary>The whole path</summary>
          <CountedPathPicture id={rule_id} name={rule_name} {...{links, has_more_links}} />
        </details>
      )}
    </div>
  );
}

/** The calls that no rule takes, and the way to route them. */
function Unrouted({routing: {number, trunk_id, rules, reason}}: {routing: NumberRouting}) {
  const remedy = trunk_id ? (
    <a class="btn btn-plain" href={link("rules/dispatch_rule/new", {number, trunk: trunk_id})}>
      Choose a destination
    </a>
  ) : (
    <a class="btn btn-plain" href={link("trunks")}>
      Add it to a trunk
    </a>
  );
  return (
    <div class="actions justify-content-between">
      <span>
        <Badge tone="warning">{reason}</Badge> {trunk_id && rules.length > 0 ? "Other calls" : "Calls"} are rejected
      </span>
      {may.value.write && remedy}
    </div>
  );
}

/** Many numbers share a rule, so only the first of them shows its picture unfolded. */
const isFirstUse = (rule: NumberRule, rows: NumberRouting[]) =>
  rows.flatMap(({rules}) => rules).find(({rule_id}) => rule_id === rule.rule_id) === rule;

const columnsFor = (rows: NumberRouting[]): Column<NumberRouting>[] => [
  {title: "Number", cell: ({number}) => <strong>{number === "*" ? "Any other number" : number}</strong>},
  {
    title: "Trunk",
    optional: true,
    cell: ({trunk_id, trunk_name, sources}) => (
      <>
        {trunk_id === ACCOUNTS_TRUNK
          ? "SIP accounts"
          : trunk_id && <ObjectLink kind={INBOUND_TRUNK.name} id={trunk_id} name={trunk_name} />}
        {sources.length > 0 && <small>From {sources.join(", ")}</small>}
      </>
    ),
  },
  {
    title: "Destination",
    cell: (routing) => (
      <div class="vstack gap-2">
        {routing.rules.map((rule) => (
          <Rule rule={rule} isFirstUse={isFirstUse(rule, rows)} />
        ))}
        {routing.omitted_rules > 0 && <small>And {count(routing.omitted_rules, "more rule")}</small>}
        {routing.is_in_other_project && "Routed by another project"}
        {routing.reason && <Unrouted routing={routing} />}
      </div>
    ),
  },
];

export function NumberTable({rows, empty}: {rows: NumberRouting[]; empty: string}) {
  return (
    <Table
      label="Destinations of numbers"
      columns={columnsFor(rows)}
      rows={rows}
      keyOf={({number, trunk_id}) => number + trunk_id}
      empty={empty}
    />
  );
}

export function TrunkNumbers({id}: {id: string}) {
  const query = useQuery("revision", () => admin("ListNumbers", {trunk_id: id, limit: NUMBERS_OF_TRUNK}));
  const more = query.data?.next_page_token && <a href={link("numbers", {trunk_id: id})}>All its numbers</a>;
  return (
    <Card title="Where its numbers go" aside={more} flush>
      <Loaded query={query}>
        {({items}) => <NumberTable rows={items} empty="You have no numbers on this trunk." />}
      </Loaded>
    </Card>
  );
}
