// Draws the paths of a rule's calls as nested lists, which screen readers follow as they are.
import {Badge, Card, type Parent} from "../../shared/components";
import type {CallStatsGroup, RuleDestination, RuleLink, Settings} from "../api/messages";
import {useQuery} from "../api/query";
import {isOtherProject} from "../api/session";
import {destinationOf} from "../catalog/destination";
import {DISPATCH_RULE} from "../catalog/kinds";
import {loadTargets} from "../catalog/names";
import {ObjectLink} from "../catalog/ObjectLink";
import {loadObject} from "../catalog/objects";
import {DestinationView} from "../catalog/values";
import {capitalized} from "../ui/format";
import {branchesOf, captionOf, linksFrom, type Branch} from "./links";
import {LinkCount, RuleCount, useRuleStats} from "./PathCounts";

interface Stop {
  /** Empty for a target that is not a rule. */
  id: string;
  name: string;
  destination?: RuleDestination;
  project?: string;
}

function InlineDocument({id, destination}: {id: string; destination: RuleDestination}) {
  const rule = useQuery("revision", () => loadObject(DISPATCH_RULE, id), [id]).data?.object?.dispatch_rule;
  return <DestinationView destination={rule ? destinationOf(rule) : destination} />;
}

/** A destination that the node has named. Voicemail is any TwiML to the node, so the console reads such a rule itself. */
export function RuleDestinationView({id, destination, project}: Omit<Stop, "name"> & {destination: RuleDestination}) {
  const isInline = destination.kind === "twiml" && !destination.target.startsWith("http");
  return isInline && !id.startsWith("built-in:") && !isOtherProject(project) ? (
    <InlineDocument id={id} destination={destination} />
  ) : (
    <DestinationView destination={destination} />
  );
}

function Box({id, name, destination, project, children}: Stop & Parent) {
  return (
    <div class="path-box">
      {id && <ObjectLink kind={DISPATCH_RULE.name} id={id} name={name} project={project} />}
      {destination && <RuleDestinationView id={id} destination={destination} project={project} />}
      {children}
    </div>
  );
}

function Branches({branches, project, rules}: {branches: Branch[]; project?: string; rules?: CallStatsGroup[]}) {
  if (branches.length === 0) return null;
  return (
    <ul>
      {branches.map(({link, branches, isRepeated}) => (
        <li>
          <div class="path-arrow">
            <div>
              {capitalized(captionOf(link))} {link.is_closed_now && <Badge tone="warning">Closed now</Badge>}
              <LinkCount link={link} rules={rules} />
            </div>
          </div>
          <div>
            <Box id={link.next_rule_id} name={link.next_rule_name} destination={link.destination} project={project}>
              <RuleCount id={link.next_rule_id} rules={rules} />
              {isRepeated && <small>Goes on as drawn elsewhere</small>}
            </Box>
            <Branches branches={branches} project={project} rules={rules} />
          </div>
        </li>
      ))}
    </ul>
  );
}

type Path = Stop & {links: RuleLink[]; has_more_links?: boolean};

export function PathPicture({links, has_more_links, rules, ...first}: Path & {rules?: CallStatsGroup[]}) {
  return (
    <figure class="path" aria-label={`The path of calls from ${first.name || first.id}`}>
      <Box {...first}>
        <RuleCount id={first.id} rules={rules} />
      </Box>
      <Branches branches={branchesOf(links, first.id)} project={first.project} rules={rules} />
      {has_more_links && <small>The path goes on. Open one of its last rules to see more.</small>}
    </figure>
  );
}

/** With the calls that have taken each part of the path. */
export function CountedPathPicture(path: Path) {
  return <PathPicture {...path} rules={useRuleStats()} />;
}

function RulePathCard({rule}: {rule: Settings}) {
  const rules = useQuery("revision", () => loadTargets(rule), [rule]).data;
  return (
    <Card title="Where its calls go">
      {rules && (
        <CountedPathPicture
          id={rule.sip_dispatch_rule_id}
          name={rule.name}
          destination={destinationOf(rule)}
          {...linksFrom(rule, rules)}
        />
      )}
    </Card>
  );
}

/** Loads the other rules only if this one has a target. */
export const RulePath = ({rule}: {rule: Settings}) =>
  linksFrom(rule, []).links.length > 0 && <RulePathCard rule={rule} />;
