// Asks the node for single objects by id or name, so that the page of one object need not load all of a kind.
import {admin, revision} from "../api/client";
import type {Settings} from "../api/messages";
import {useQuery} from "../api/query";
import {holder} from "../api/session";
import {linksFrom} from "../paths/links";
import {DISPATCH_RULE, INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET, type Kind} from "./kinds";
import type {Carrier} from "./lent";
import {ACCOUNTS_TRUNK, loadObject, namesOf, type TrunkNames, type Trunks} from "./objects";

/** The look-ups of one project at one revision, because the rows of a list often name the same trunk. */
let recent = {scope: "", carriers: new Map<string, Promise<Carrier | undefined>>()};

async function fetchCarrier(kinds: Kind[], id: string): Promise<Carrier | undefined> {
  const {matches} = await admin("ResolveName", {text: id, kinds: kinds.map(({name}) => name)});
  const match = matches.find((one) => one.id === id);
  const kind = kinds.find(({name}) => name === match?.kind);
  return kind && {id, kind, name: match?.name || id};
}

function loadCarrier(kinds: Kind[], id: string) {
  const scope = `${holder.value.project} ${revision.value}`;
  if (recent.scope !== scope) recent = {scope, carriers: new Map()};
  const {carriers} = recent;
  const key = `${kinds.map(({name}) => name)} ${id}`;
  const carrier = carriers.get(key) ?? fetchCarrier(kinds, id);
  carriers.set(key, carrier);
  carrier.catch(() => carriers.delete(key));
  return carrier;
}

/** Includes the carriers that are lent to the project. The names are "…" while they load. */
export function useCarriersWithIds(kinds: Kind[], ids: string[]): Trunks {
  const wanted = [...new Set(ids)].filter((id) => id && id !== ACCOUNTS_TRUNK);
  const {data, error} = useQuery("revision", () => Promise.all(wanted.map((id) => loadCarrier(kinds, id))), wanted);
  const carriers = data ?? (error ? [] : wanted.map((id) => ({id, kind: kinds[0], name: "…"})));
  return new Map(carriers.flatMap((carrier) => (carrier ? [[carrier.id, carrier]] : [])));
}

/** The names of the inbound trunks with these ids. */
export const useNamesOfTrunks = (ids: string[]): TrunkNames => namesOf(useCarriersWithIds([INBOUND_TRUNK], ids));

/** The outbound trunks and route sets with these ids. */
export const useOutboundTargetsWithIds = (ids: string[]) => useCarriersWithIds([OUTBOUND_TRUNK, ROUTE_SET], ids);

async function loadTarget(text: string): Promise<Settings | undefined> {
  const resolve = (text: string) => admin("ResolveName", {text, kinds: [DISPATCH_RULE.name]});
  const found = await resolve(text);
  // A target ignores the blanks around the name of a rule.
  const padded = found.similar.find((name) => name.trim() === text);
  const [match] = (padded ? await resolve(padded) : found).matches;
  return match && (await loadObject(DISPATCH_RULE, match.id)).object?.dispatch_rule;
}

/** The rules on the paths from this one, as far as a picture shows them. */
export async function loadTargets(first: Settings) {
  const rules = [first];
  const asked = new Set<string>();
  for (;;) {
    const open = linksFrom(first, rules).links.filter(
      (link) => !link.next_rule_id && link.destination?.kind === "rule",
    );
    const names = [...new Set(open.map((link) => link.destination!.target))].filter((name) => !asked.has(name));
    if (names.length === 0) return rules;
    names.forEach((name) => asked.add(name));
    rules.push(...(await Promise.all(names.map(loadTarget))).filter((rule) => rule !== undefined));
  }
}
