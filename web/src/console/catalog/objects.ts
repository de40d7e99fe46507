// Reads objects of the catalog.
import {useMemo} from "preact/hooks";
import {ApiError} from "../../shared/twirp";
import {admin} from "../api/client";
import type {CatalogObject, Settings} from "../api/messages";
import {useQuery} from "../api/query";
import {holder} from "../api/session";
import {INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET, type Kind} from "./kinds";
import {loadLent, type Carrier} from "./lent";
import {Replica, type Source} from "./replica";

/** The largest page that a node returns. */
const PAGE_SIZE = 1000;
/** A list of up to this many objects is loaded whole before it is shown. */
export const SHORT_LIST = 200;
/** Each changed object costs a request, so beyond this number all are loaded again. */
const MAX_CHANGES = 50;
/** Stands for all accounts among the trunks of a rule. */
export const ACCOUNTS_TRUNK = "accounts";
/** Stands for a secret that the node has. Sending it back keeps the secret. */
export const STORED = "${stored}";

/** The first values of enums, which a message has if nothing was set. */
const DEFAULTS = ["SIP_NO_HEADERS", "SIP_MEDIA_ENCRYPT_DISABLE", "SIP_STATUS_UNKNOWN", "JRP_ON_FAILURE"];

export const idOf = (kind: Kind, object: CatalogObject): string => object[kind.name][kind.idField];
export const titleOf = (kind: Kind, object: CatalogObject): string =>
  object[kind.name].name || object.account?.user || idOf(kind, object);

const sourceFor = (kind: Kind): Source<CatalogObject> => ({
  async loadAll() {
    const objects = new Map<string, CatalogObject>();
    let cursor = {at: "", page_token: ""};
    do {
      const page = await admin("GetObjects", {kind: kind.name, limit: PAGE_SIZE, ...cursor});
      for (const object of page.objects) objects.set(idOf(kind, object), object);
      cursor = {at: page.revision, page_token: page.next_page_token};
    } while (cursor.page_token);
    return {revision: cursor.at, objects};
  },
  async changesSince(from) {
    try {
      const diff = await admin("Diff", {kind: kind.name, from, limit: MAX_CHANGES});
      return diff.next_page_token ? undefined : {revision: diff.to_revision, changes: diff.changes};
    } catch (error) {
      // The revision may be compacted, or ahead of this node. Loading all objects reports any other error.
      if (error instanceof ApiError) return undefined;
      throw error;
    }
  },
  loadOne: async (id, at) => (await admin("GetObjects", {kind: kind.name, id, at})).objects[0],
});

/** By project and kind. They outlast the pages, so a return to a list loads only its changes. */
const replicas = new Map<string, Replica<CatalogObject>>();
const sorted = new WeakMap<Map<string, CatalogObject>, CatalogObject[]>();

function byName(kind: Kind, objects: Iterable<CatalogObject>) {
  const {compare} = new Intl.Collator("en", {numeric: true});
  return [...objects].sort((one, other) => compare(titleOf(kind, one), titleOf(kind, other)));
}

/** All objects by name if they are few, and otherwise the first ones in the node's order, which is by id. */
export async function loadFirstObjects(kind: Kind) {
  const {objects, next_page_token} = await admin("GetObjects", {kind: kind.name, limit: SHORT_LIST});
  return next_page_token ? {objects, hasMore: true} : {objects: byName(kind, objects), hasMore: false};
}

/** All objects of a kind at one revision, ordered by name. Callers share the array, and must not change it. */
export async function loadObjects(kind: Kind) {
  const key = `${holder.value.project} ${kind.name}`;
  const replica = replicas.get(key) ?? new Replica(sourceFor(kind));
  replicas.set(key, replica);
  const objects = await replica.read();
  const list = sorted.get(objects) ?? byName(kind, objects.values());
  sorted.set(objects, list);
  return list;
}

/** Has no `object` if the id is unknown or deleted. */
export async function loadObject(kind: Kind, id: string): Promise<{object?: CatalogObject; revision?: string}> {
  try {
    const {objects, revision} = await admin("GetObjects", {kind: kind.name, id});
    return {object: objects[0], revision};
  } catch (error) {
    if (error instanceof ApiError && error.code === "not_found") return {};
    throw error;
  }
}

/** Stands for names that are on their way, so that no page shows ids meanwhile. */
const LOADING = new Map<string, never>();
export const isLoading = (names: Map<string, unknown>) => names === LOADING;

export type TrunkNames = Map<string, string>;

/** The names of inbound trunks by id, if objects of this kind refer to trunks. */
export function useTrunkNames(kind: Kind): TrunkNames {
  const isNeeded = kind.settings.some(({type}) => type === "trunks");
  const trunks = useById(isNeeded ? [INBOUND_TRUNK] : []);
  return useMemo(() => (isLoading(trunks) && isNeeded ? LOADING : namesOf(trunks)), [trunks]);
}

export const namesOf = (trunks: Map<string, Carrier>): TrunkNames =>
  new Map([...trunks].map(([id, {name}]) => [id, name])).set(ACCOUNTS_TRUNK, "SIP accounts");

async function loadOwn(kind: Kind): Promise<Carrier[]> {
  const objects = await loadObjects(kind);
  return objects.map((object) => ({id: idOf(kind, object), kind, name: titleOf(kind, object)}));
}

/** Includes the carriers that are lent to the project. */
function useById(kinds: Kind[]): Map<string, Carrier> {
  const {data, error} = useQuery("revision", () => Promise.all([...kinds.map(loadOwn), loadLent(kinds)]));
  return useMemo(
    () => (data || error ? new Map(data?.flat().map((carrier) => [carrier.id, carrier])) : LOADING),
    [data, Boolean(error)],
  );
}

/** All trunks and route sets by id. Empty while they load. */
export const useCarriers = () => useById([INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET]);
/** The trunks of both directions by id. Empty while they load. */
export const useTrunks = () => useById([INBOUND_TRUNK, OUTBOUND_TRUNK]);
/** The outbound trunks and route sets by id. Empty while they load. */
export const useOutboundTargets = () => useById([OUTBOUND_TRUNK, ROUTE_SET]);

export type Trunks = ReturnType<typeof useTrunks>;

/** The values that are set, by their dotted path. */
export function flatten(settings: Settings, prefix = ""): [string, string][] {
  return Object.entries(settings).flatMap(([name, value]): [string, string][] => {
    if (!value || DEFAULTS.includes(value)) return [];
    return typeof value === "object" ? flatten(value, `${prefix}${name}.`) : [[prefix + name, String(value)]];
  });
}
