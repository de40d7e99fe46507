// A *filter* is a list that matches everything while it is empty. Emptying one in a form must not widen it, so it then gets the
// entry "none", and only the entry "any" clears it. See the model's `list_entry.rs`.
import type {CatalogObject} from "../api/messages";
import {ANY, NONE, checkRegions, markEmptied, readFilter} from "../forms/input";
import {isTargetOnly} from "../rules/exits";
import {valueOf, withValue, type Kind} from "./kinds";
import {REGIONS, type Setting} from "./setting";

const FILTERS = /^(numbers|inbound_numbers|trunk_ids|allowed_(addresses|numbers|destinations))$/;

/** The numbers of an outbound trunk select no calls, and so have no text for an empty list. */
export const isFilter = ({name, unset}: Setting) => Boolean(unset) && FILTERS.test(name);

const optionsKey = (kind: Kind) => (kind.name === "dispatch_rule" ? "rule_options" : "trunk_options");

function withNumbers(kind: Kind, object: CatalogObject, numbers: string[], idle: boolean): CatalogObject {
  const key = optionsKey(kind);
  return {...object, [kind.name]: {...object[kind.name], numbers}, [key]: {...object[key], idle}};
}

/** The node marks an object without called numbers as idle. The form shows that like any other emptied filter. */
export const toEditable = (kind: Kind, object: CatalogObject) =>
  object[optionsKey(kind)]?.idle ? withNumbers(kind, object, [NONE], false) : object;

function mapFilters(kind: Kind, object: CatalogObject, map: (entries: string[], setting: Setting) => string[]) {
  const isTarget = isTargetOnly(object[kind.name]);
  for (const setting of kind.settings.filter((one) => isFilter(one) && !(isTarget && one.selectsCalls))) {
    const entries: string[] = valueOf(kind, object, setting) ?? [];
    const next = map(entries, setting);
    if (String(next) !== String(entries)) object = withValue(kind, object, setting, next);
  }
  return object;
}

const regionsOf = (kind: Kind) => kind.settings.find(({name, unset}) => name === REGIONS.name && unset);

/** Marks the filters that the user has emptied. `base` is the object that the form began with. */
export function withEmptied(kind: Kind, object: CatalogObject, base: CatalogObject) {
  const regions = regionsOf(kind);
  if (regions) checkRegions(valueOf(kind, object, regions), valueOf(kind, base, regions));
  return mapFilters(kind, object, (entries, setting) => markEmptied(entries, valueOf(kind, base, setting)));
}

/** The object as the node takes it. */
export function withFilters(kind: Kind, edited: CatalogObject) {
  const regions = regionsOf(kind);
  if (regions && String(valueOf(kind, edited, regions)) === ANY) edited = withValue(kind, edited, regions, []);
  // The node gets the word "any" too, because it rejects a list that has merely become empty.
  const object = mapFilters(kind, edited, (entries) => {
    const listed = readFilter(entries);
    return listed.length === 0 && entries.length > 0 ? [ANY] : listed;
  });
  return String(object[kind.name].numbers) === NONE ? withNumbers(kind, object, [], true) : object;
}
