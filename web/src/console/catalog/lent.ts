// Reads the carriers that the operator lends to this project. GetObjects has only the project's own objects.
import {admin, request} from "../api/client";
import type {Settings} from "../api/messages";
import {DEFAULT_PROJECT, holder} from "../api/session";
import type {Kind} from "./kinds";

/** The kinds that can be lent, with the methods that list lent objects too. */
const LIST_METHODS: Record<string, string> = {
  inbound_trunk: "livekit.SIP/ListSIPInboundTrunk",
  outbound_trunk: "livekit.SIP/ListSIPOutboundTrunk",
  route_set: "tandem.admin.v1.Admin/ListRouteSets",
};

/** A trunk or route set. */
export interface Carrier {
  id: string;
  kind: Kind;
  name: string;
}

async function listCarriers(kind: Kind, ids: string[]): Promise<Carrier[]> {
  // Route sets are few, and their list has no filter.
  const filter = kind.name === "route_set" ? {} : {trunk_ids: ids};
  const {items} = (await request<{items: Settings[]}>(LIST_METHODS[kind.name], filter)).message;
  return items.map(({[kind.idField]: id, name}) => ({id, kind, name: name || id}));
}

/** The lent carriers of these kinds. The default project has none. */
export async function loadLent(kinds: Kind[]) {
  const lendable = kinds.filter(({name}) => name in LIST_METHODS);
  if (holder.value.project === DEFAULT_PROJECT || lendable.length === 0) return [];
  const {carriers} = await admin("GetProject", {});
  if (carriers.length === 0) return [];
  const listed = await Promise.all(lendable.map((kind) => listCarriers(kind, carriers)));
  return listed.flat().filter(({id}) => carriers.includes(id));
}
