// The merge of trunks, rules and accounts, some of whose settings only make sense together.
import type {CatalogObject, Settings} from "../api/messages";
import {Merge, isSame, type Choices, type Versions} from "../forms/merge";
import {RING_ACCOUNTS, ringAccounts} from "../rules/exits";
import {DESTINATIONS, destinationOf, withDestination} from "./destination";

const mapVersions = <T, U>({base, mine, theirs}: Versions<T>, map: (version: T) => U): Versions<U> => ({
  base: map(base),
  mine: map(mine),
  theirs: map(theirs),
});

/** A rule with the settings of two destinations would silently follow one of them. */
function withOneDestination(merge: Merge, objects: Versions<CatalogObject>) {
  const kinds = mapVersions(objects, ({dispatch_rule}) => destinationOf(dispatch_rule).kind);
  if (kinds.mine === kinds.theirs) return objects;
  const settings = mapVersions(objects, ({dispatch_rule: rule}) => ({
    ...withDestination({room_config: {}}, destinationOf(rule).kind, rule),
    rule: undefined,
  }));
  if (isSame(settings.mine, settings.base) || isSame(settings.theirs, settings.base)) return objects;
  const texts = mapVersions(objects, ({dispatch_rule}) => {
    const {kind, target} = destinationOf(dispatch_rule);
    return `${DESTINATIONS[kind].label}: ${target}`;
  });
  const side = merge.choose(texts, ["destination"]);
  return mapVersions(objects, (object) => ({
    ...object,
    dispatch_rule: withDestination(object.dispatch_rule, kinds[side], objects[side].dispatch_rule),
  }));
}

function withGroup(object: CatalogObject, convert: (attributes: Settings) => unknown): CatalogObject {
  const rule = object.dispatch_rule;
  if (!rule?.attributes?.[RING_ACCOUNTS]) return object;
  const attributes = {...rule.attributes, [RING_ACCOUNTS]: convert(rule.attributes)};
  return {...object, dispatch_rule: {...rule, attributes}};
}

/** Every stored secret reads as the same placeholder, so this marks one that the user changes as different from the colleague's. */
function withFormerSecret(base: any, mine: any, [name, ...rest]: string[]): any {
  if (name === undefined) return base === mine ? base : "former";
  return base?.[name] && mine ? {...base, [name]: withFormerSecret(base[name], mine[name], rest)} : base;
}

/** The stored object with the user's changes. `secrets` has the paths of those that a colleague has replaced. */
export function rebase(versions: Versions<CatalogObject>, choices: Choices, secrets: string[][] = []) {
  const merge = new Merge(choices);
  const objects = {...(versions.base.dispatch_rule ? withOneDestination(merge, versions) : versions)};
  for (const path of secrets) objects.base = withFormerSecret(objects.base, objects.mine, path);
  const merged = merge.value(mapVersions(objects, (object) => withGroup(object, ringAccounts)));
  const object = withGroup(merged, (attributes) => attributes[RING_ACCOUNTS].join(",") || undefined);
  return {object, conflicts: merge.conflicts};
}
