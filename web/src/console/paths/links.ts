// The links between rules, and the tree in which a picture shows them.
import type {RuleDestination, RuleLink, Settings} from "../api/messages";
import {destinationOf} from "../catalog/destination";
import * as exits from "../rules/exits";
import {describeShare, parseSplit} from "../rules/splits";

/** As for the node's links. */
const MAX_LINKS = 64;

const nameOf = (rule: Settings) => String(rule.name ?? "").trim();

/** The text after "rule:" for each of the rules: its name, unless it has none or shares it. */
export function targetNames(rules: Settings[]): string[] {
  const uses = new Map<string, number>();
  for (const name of rules.map(nameOf)) uses.set(name, (uses.get(name) ?? 0) + 1);
  return rules.map((rule) => (uses.get(nameOf(rule)) === 1 && nameOf(rule)) || rule.sip_dispatch_rule_id);
}

/** An id outranks a name. */
const findRule = (name: string, rules: Settings[]) =>
  rules.find((rule) => rule.sip_dispatch_rule_id === name) ?? rules.find((rule) => nameOf(rule) === name);

function closedCondition(attributes: Settings) {
  const {[exits.HOURS_OPEN]: hours, [exits.HOURS_TIME_ZONE]: zone, [exits.HOURS_OVERRIDE]: override} = attributes;
  if (override) return override === "closed" ? "always (closed by hand)" : "never (opened by hand)";
  return hours ? `outside ${hours} (${zone})` : "while closed by hand";
}

function waitCondition({[exits.WAIT_TIMEOUT]: timeout, [exits.WAIT_SILENCE]: silence}: Settings) {
  return [timeout && `after ${timeout}`, silence && `after ${silence} of silence`].filter(Boolean).join(", or ");
}

/** The targets of a rule, in the node's order and words. */
function exitsOf({attributes = {}}: Settings) {
  const forward = attributes[exits.ROUTE_FORWARD];
  const redirects = [...String(attributes["tandem.voice.twiml"]).matchAll(/<Redirect[^>]*>\s*(rule:[^<]*?)\s*</g)];
  return [
    {exit: "closed", condition: closedCondition(attributes), target: attributes[exits.HOURS_CLOSED]},
    // Any other forwarding is the rule's own destination.
    {exit: "forward", condition: "always", target: exits.parseTarget(forward).kind === "rule" && forward},
    ...exits.KEYS.map((key) => ({
      exit: `key-${key}`,
      condition: `key ${key}`,
      target: attributes[exits.MENU_KEY + key],
    })),
    {exit: "otherwise", condition: "no or wrong key", target: attributes[exits.MENU_OTHERWISE]},
    {exit: "unanswered", condition: "no answer", target: attributes[exits.RING_FALLBACK]},
    {exit: "wait", condition: waitCondition(attributes), target: attributes[exits.WAIT_FALLBACK]},
    ...redirects.map(([, target]) => ({exit: "twiml", condition: "by the TwiML", target})),
  ].filter(({target}) => target);
}

/** A split has a link for each of its rules. A rule whose name looks like a split outranks that reading. */
function sidesOf(link: {exit: string; condition: string; target: unknown}, rules: Settings[]) {
  const {kind, name} = exits.parseTarget(link.target);
  const shares = kind === "rule" && !findRule(name, rules) && parseSplit(name);
  if (!shares) return [link];
  const prefix = link.exit === "forward" ? "" : `${link.condition}: `;
  return [...new Set(shares.map(({name}) => name))].map((name) => ({
    exit: link.exit,
    condition: prefix + describeShare(shares, name),
    target: `rule:${name}`,
  }));
}

/** The links from a rule on, as the node lists those of a number: each rule once, and the nearest first. */
export function linksFrom(first: Settings, rules: Settings[]) {
  const links: RuleLink[] = [];
  // A map also iterates over the entries that are added meanwhile.
  const reached = new Map<string, Settings>([[first.sip_dispatch_rule_id, first]]);
  for (const [rule_id, rule] of reached) {
    for (const {exit, condition, target} of exitsOf(rule).flatMap((link) => sidesOf(link, rules))) {
      if (links.length === MAX_LINKS) return {links, has_more_links: true};
      const {kind, name} = exits.parseTarget(target);
      const next = kind === "rule" ? findRule(name, rules) : undefined;
      if (next) reached.set(next.sip_dispatch_rule_id, next);
      const own: RuleDestination = {kind: kind === "account" ? "phone" : kind, target: name, callback_url: ""};
      links.push({
        rule_id,
        rule_name: nameOf(rule),
        exit,
        condition,
        next_rule_id: next?.sip_dispatch_rule_id ?? "",
        next_rule_name: next ? nameOf(next) : "",
        destination: next ? destinationOf(next) : own,
        is_closed_now: false,
      });
    }
  }
  return {links, has_more_links: false};
}

/** Beside an agent, the node's "after 10s" would read as if the conversation were cut off then. */
export function captionOf({exit, condition}: RuleLink) {
  return exit === "wait" ? condition.replace(/^after (?![^,]*silen)/, "no answer in ") : condition;
}

export interface Branch {
  link: RuleLink;
  branches: Branch[];
  /** The link's rule has further links, which the tree shows at another place. */
  isRepeated: boolean;
}

/** Unfolds each rule only at the first link to it, so that a loop through menus ends. */
export function branchesOf(links: RuleLink[], root: string, from = root): Branch[] {
  return links
    .filter(({rule_id}) => rule_id === from)
    .map((link) => {
      const next = link.next_rule_id;
      const isFirst = next !== root && links.find(({next_rule_id}) => next_rule_id === next) === link;
      return {
        link,
        branches: isFirst ? branchesOf(links, root, next) : [],
        isRepeated: !isFirst && links.some(({rule_id}) => rule_id === next),
      };
    });
}
