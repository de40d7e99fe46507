// The objects that stop working, or work differently, without another one.
import type {CatalogObject, Settings} from "../api/messages";
import {RING_ACCOUNTS, parseTarget, ringAccounts} from "../rules/exits";
import {parseSplit} from "../rules/splits";
import ATTRIBUTES from "./attributes.json";
import {toRows} from "./targets";

const TRUNK_ATTRIBUTES = ATTRIBUTES.map(({name}) => name).filter((name) => name.endsWith(".trunk"));

/** The names after "rule:" or "account:" in Tandem's attributes of a rule. */
function targets({attributes = {}}: Settings, wanted: string) {
  const redirects = String(attributes["tandem.voice.twiml"]).match(/(?<=>\s*)rule:[^<]*/g) ?? [];
  const values = Object.keys(attributes).flatMap((name) => (name.startsWith("tandem.") ? attributes[name] : []));
  return [...values, ...redirects]
    .map(parseTarget)
    .filter(({kind}) => kind === wanted)
    .flatMap(({name}) => [name.trim(), ...(parseSplit(name) ?? []).map((share) => share.name)]);
}

function trunksOf({dispatch_rule: rule, route_set, inbound_trunk, outbound_trunk}: CatalogObject): string[] {
  if (rule) return [...(rule.trunk_ids ?? []), ...TRUNK_ATTRIBUTES.map((name) => rule.attributes?.[name])];
  if (route_set) return toRows(route_set.routes).map(({trunk_id = ""}) => trunk_id);
  return [(inbound_trunk ?? outbound_trunk)?.refer_trunk_id];
}

/** Whether `user` names `object`, which has this id. */
export function dependsOn(user: CatalogObject, object: CatalogObject, id: string) {
  const rule = user.dispatch_rule ?? {};
  const hasAny = (names: string[], ...wanted: string[]) => wanted.some((name) => name && names.includes(name));
  if (object.account) {
    const group = rule.attributes?.[RING_ACCOUNTS] ? ringAccounts(rule.attributes) : [];
    return hasAny([...group, ...targets(rule, "account")], id, object.account.user, object.account.number);
  }
  if (object.dispatch_rule)
    return rule.sip_dispatch_rule_id !== id && hasAny(targets(rule, "rule"), id, object.dispatch_rule.name?.trim());
  return trunksOf(user).includes(id);
}
