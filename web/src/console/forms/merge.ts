// Carries the user's changes over to the present state of an object, which a colleague may have changed meanwhile.
import type {Settings} from "../api/messages";
import {ANY, NONE} from "./input";

export type Side = "mine" | "theirs";
/** By the id of their conflicts. */
export type Choices = Record<string, Side>;

/** A setting that both have changed in different ways. */
export interface Conflict {
  /** Includes the colleague's value, so that a choice does not also overwrite a later one. */
  id: string;
  path: string[];
  base: unknown;
  mine: unknown;
  theirs: unknown;
}

/** The state when editing began, the user's form, and the stored state. */
export type Versions<T = any> = {base: T; mine: T; theirs: T};

const isMap = (value: unknown): value is Settings => value instanceof Object && !Array.isArray(value);

/** A form leaves out or empties a value that a node sends as null. */
function canonical(value: unknown): unknown {
  if (Array.isArray(value)) return value.length > 0 ? value.map(canonical) : undefined;
  if (!isMap(value)) return value === "" || value === null ? undefined : value;
  const entries = Object.keys(value)
    .sort()
    .map((key) => [key, canonical(value[key])])
    .filter(([, field]) => field !== undefined);
  return entries.length > 0 ? Object.fromEntries(entries) : undefined;
}

const textOf = (value: unknown) => JSON.stringify(canonical(value));
export const isSame = (one: unknown, other: unknown) => textOf(one) === textOf(other);

/** A route is known by its prefix, a target by its trunk, and an agent by its name. */
const keyOf = (entry: any) => String(isMap(entry) ? (entry.prefix ?? entry.trunk_id ?? entry.agent_name) : entry);

/** The lists whose order is a preference. Two new orders have no right merge. */
const RANKED = ["regions"];

/** The keys of the merged list. Undefined if the two changes exclude each other. */
function mergeKeys({base, mine, theirs}: Versions<Map<string, unknown>>, isRanked: boolean) {
  const added = (side: typeof base) => [...side.keys()].filter((key) => !base.has(key) && key !== NONE);
  const kept = [...base.keys()].filter((key) => mine.has(key) && theirs.has(key));
  const isReplacedTwice =
    [...base.keys()].some((key) => key !== NONE && !mine.has(key) && !theirs.has(key)) &&
    added(mine).some((key) => !theirs.has(key)) &&
    added(theirs).some((key) => !mine.has(key));
  const isEditedAndRemoved = [...base].some(
    ([key, entry]) => mine.has(key) !== theirs.has(key) && !isSame(entry, mine.get(key) ?? theirs.get(key)),
  );
  const stays = (key: string) => !base.has(key) || (mine.has(key) && theirs.has(key));
  const isReordered = (side: typeof base) =>
    String([...side.keys()].filter(stays)) !== String([...kept, ...added(side)]);
  if (isRanked && isReordered(mine) && isReordered(theirs)) return undefined;
  const [first, second] = isReordered(mine) ? [mine, theirs] : [theirs, mine];
  const keys = [...new Set([...first.keys(), ...second.keys()])].filter(stays);
  // An empty list means "any" or "none", which neither of them has asked for.
  const isEmptied = keys.length === 0 && mine.size > 0 && theirs.size > 0;
  // A list that is open to all has no entries, so it cannot keep the other one's addition or removal.
  const isOpenedByOne = added(mine).includes(ANY) !== (theirs.size === 0 && base.size > 0);
  return isReplacedTwice || isEditedAndRemoved || isEmptied || isOpenedByOne ? undefined : keys;
}

/** The texts of attributes by name, or the trunks of a route set by prefix. */
function byPlace(value: any, name?: string): Map<string, unknown> {
  if (name === "attributes") return new Map(Object.entries(canonical(value) ?? {}));
  const targetsOf = ({prefix, targets}: Settings) =>
    (targets ?? []).map(({trunk_id}: Settings) => [`${prefix} ${trunk_id}`, trunk_id]);
  return new Map(name === "routes" ? value?.flatMap(targetsOf) : []);
}

/** Whether both have taken a menu's key or a route's target from its place, but not to the same new one. */
function isMovedApart(versions: Versions, path: string[]) {
  const [base, mine, theirs] = [versions.base, versions.mine, versions.theirs].map((one) => byPlace(one, path.at(-1)));
  const newPlaces = (side: typeof base, moved: unknown) =>
    String([...side.keys()].filter((place) => !base.has(place) && isSame(side.get(place), moved)).sort());
  return [...base].some(
    ([place, moved]) => !mine.has(place) && !theirs.has(place) && newPlaces(mine, moved) !== newPlaces(theirs, moved),
  );
}

export class Merge {
  readonly conflicts: Conflict[] = [];

  constructor(private readonly choices: Choices) {}

  /** Notes a conflict. The user's side stands in for a missing choice. */
  choose(versions: Versions, path: string[]): Side {
    const id = `${path.join(".")} ${textOf(versions.theirs)}`;
    this.conflicts.push({id, path, ...versions});
    return this.choices[id] ?? "mine";
  }

  value(versions: Versions, path: string[] = []): any {
    const {base, mine, theirs} = versions;
    if (isSame(mine, base)) return theirs;
    if (isSame(theirs, base) || isSame(theirs, mine)) return mine;
    if (isMovedApart(versions, path)) return versions[this.choose(versions, path)];
    return this.fields(versions, path) ?? this.entries(versions, path) ?? versions[this.choose(versions, path)];
  }

  private fields({base, mine, theirs}: Versions, path: string[]) {
    if (!isMap(mine) || !isMap(theirs)) return undefined;
    // A rule has only one kind of room.
    if (path.at(-1) === "rule" && !isSame(Object.keys(mine), Object.keys(theirs))) return undefined;
    const field = (key: string) =>
      this.value({base: base?.[key], mine: mine[key], theirs: theirs[key]}, [...path, key]);
    return Object.fromEntries(Object.keys({...theirs, ...mine}).map((key) => [key, field(key)]));
  }

  private entries(versions: Versions, path: string[]) {
    const lists = [versions.base, versions.mine, versions.theirs].map((list) => list ?? []);
    if (!lists.every(Array.isArray)) return undefined;
    const maps = lists.map((list) => new Map(list.map((entry) => [keyOf(entry), entry])));
    if (lists.some((list, index) => isMap(list[0]) && list.length > maps[index].size)) return undefined;
    const [base, mine, theirs] = maps;
    return mergeKeys({base, mine, theirs}, RANKED.includes(path.at(-1) ?? ""))?.map((key) =>
      this.value({base: base.get(key), mine: mine.get(key), theirs: theirs.get(key)}, [...path, key]),
    );
  }
}

export const areResolved = (conflicts: Conflict[], choices: Choices) => conflicts.every(({id}) => choices[id]);
