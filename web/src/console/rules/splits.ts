// A *split* shares the callers of a target between rules, as in "rule:v1=9,v2=1@eu". See the model's `split.rs`.

/** Any field may be empty while the user edits it. */
export interface Share {
  name: string;
  weight: string;
  region: string;
}

/** Reads the text after "rule:". Undefined for the name of a single rule. */
export function parseSplit(text: string): Share[] | undefined {
  const parts = text.split(",").map((part) => part.match(/^(.*)=\s*(\d*)\s*(?:@([^=@]*))?$/));
  if (!parts.every((part) => part !== null)) return undefined;
  return parts.map(([, name, weight, region = ""]) => ({name: name.trim(), weight, region: region.trim()}));
}

export const formatSplit = (shares: Share[]) =>
  shares.map(({name, weight, region}) => `${name}=${weight}${region && `@${region}`}`).join(",");

/** Gives a new rule the first share that has none, or else a further one. */
export function withShare(shares: Share[], name: string): Share[] {
  const vacant = shares.findIndex((share) => !share.name);
  if (vacant < 0) return [...shares, {name, weight: "1", region: ""}];
  return shares.map((share, index) => (index === vacant ? {...share, name} : share));
}

/** In its region, a limited share replaces the unlimited one with the same name. */
function percentOf(shares: Share[], name: string, region: string) {
  const isReplaced = ({name}: Share) => shares.some((other) => other.name === name && other.region === region);
  const local = shares.filter((share) => share.region === region || (!share.region && !isReplaced(share)));
  const sum = (some: Share[]) => some.reduce((sum, {weight}) => sum + Number(weight), 0);
  return Math.round((sum(local.filter((share) => share.name === name)) * 10_000) / (sum(local) || 1)) / 100;
}

/** The callers that a rule gets, in the node's words, such as "100% of callers, 90% in eu". */
export function describeShare(shares: Share[], name: string) {
  const general = percentOf(shares, name, "");
  const parts = [...new Set(shares.map(({region}) => region))]
    .map((region) => ({percent: percentOf(shares, name, region), place: ` in ${region}`}))
    .filter(({percent}) => percent !== general);
  if (general > 0 || parts.length === 0) parts.unshift({percent: general, place: ""});
  return parts.map(({percent, place}, index) => `${percent}%${index === 0 ? " of callers" : ""}${place}`).join(", ");
}
