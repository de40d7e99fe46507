// The attributes by which a call leaves its rule for a *target*, such as "rule:night" or "agent:support". See the model's
// `rule_exit.rs`.
import type {Settings} from "../api/messages";
import {formatSplit, parseSplit, withShare} from "./splits";

export const TARGET_ONLY = "tandem.target_only";
export const HOURS_OPEN = "tandem.hours.open";
export const HOURS_TIME_ZONE = "tandem.hours.time_zone";
export const HOURS_CLOSED = "tandem.hours.closed";
export const HOURS_OVERRIDE = "tandem.hours.override";
export const MENU_KEY = "tandem.menu.key.";
export const MENU_OTHERWISE = "tandem.menu.otherwise";
export const RING_ACCOUNTS = "tandem.ring.accounts";
export const RING_FALLBACK = "tandem.ring.fallback";
export const ROUTE_FORWARD = "tandem.route.forward";
export const WAIT_MUSIC = "tandem.wait.music";
export const WAIT_TIMEOUT = "tandem.wait.timeout";
export const WAIT_SILENCE = "tandem.wait.silence";
export const WAIT_FALLBACK = "tandem.wait.fallback";

/** In the order of a keypad. */
export const KEYS = [..."1234567890*#"];

export const ROUTE_TRUNK = "tandem.route.trunk";
const OWN_TRUNKS: Record<string, string> = {[RING_FALLBACK]: "tandem.ring.trunk", [WAIT_FALLBACK]: "tandem.wait.trunk"};

/** Accepts any value, because the user may have edited the rule as JSON. */
export function parseTarget(target: unknown) {
  const [kind, ...name] = String(target ?? "").split(":");
  return {kind, name: name.join(":")};
}

/** The attribute with the trunk that calls a number in the attribute `exit`. */
export const trunkAttribute = (exit: string) => OWN_TRUNKS[exit] ?? ROUTE_TRUNK;

/** The attributes whose numbers share the routing trunk, in the order of the form. The first of them has its one field. */
export const trunkUsers = (attributes: Settings) =>
  [ROUTE_FORWARD, ...KEYS.map((key) => MENU_KEY + key), MENU_OTHERWISE, HOURS_CLOSED].filter(
    (exit) => parseTarget(attributes[exit]).kind === "number",
  );

/** The node refuses the trunk of a fallback that is gone. The routing trunk stays, because other targets share it. */
export function withTarget(attributes: Settings, exit: string, target: string | undefined): Settings {
  const unused = parseTarget(target).kind !== "number" && OWN_TRUNKS[exit];
  return {...attributes, [exit]: target, ...(unused && {[unused]: undefined})};
}

/** Includes the keys whose targets the user has yet to choose. */
export const menuKeys = (attributes: Settings) => KEYS.filter((key) => attributes[MENU_KEY + key] !== undefined);

export const isTargetOnly = (rule: Settings) => rule.attributes?.[TARGET_ONLY] === "true";

/** The node refuses a target-only rule that selects calls. */
export function withTargetOnly(rule: Settings, isOnly: boolean): Settings {
  return {
    ...rule,
    ...(isOnly && {numbers: [], trunk_ids: [], inbound_numbers: []}),
    attributes: {...rule.attributes, [TARGET_ONLY]: isOnly ? "true" : undefined},
  };
}

export function ringAccounts(attributes: Settings) {
  return String(attributes[RING_ACCOUNTS] ?? "")
    .split(",")
    .map((user) => user.trim())
    .filter(Boolean);
}

/** A new rule joins the split that an attribute has, and replaces any other target. */
function intoSplit(former: unknown, target: string) {
  const {kind, name} = parseTarget(former);
  const shares = kind === "rule" && parseSplit(name);
  return shares ? `rule:${formatSplit(withShare(shares, parseTarget(target).name))}` : target;
}

/** The rule after the user has created an account or a rule for the attribute `exit`. */
export function withCreated(rule: Settings, exit: string, target: string): Settings {
  const attributes = rule.attributes ?? {};
  const value =
    exit === RING_ACCOUNTS
      ? [...ringAccounts(attributes), parseTarget(target).name].join(",")
      : intoSplit(attributes[exit], target);
  return {...rule, attributes: withTarget(attributes, exit, value)};
}
