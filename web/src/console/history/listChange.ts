/** The entries of a list of texts in JSON. An unset field has none, and any other value gives undefined. */
export function entriesOf(json: string): string[] | undefined {
  if (!json) return [];
  const entries = json.startsWith("[") && JSON.parse(json);
  return entries && entries.every((entry: unknown) => typeof entry === "string") ? entries : undefined;
}

/** The difference of two lists of texts, as the command line shows it. Undefined for other values. */
export function listChange(before: string, after: string) {
  const former = entriesOf(before);
  const next = entriesOf(after);
  if (!former || !next) return undefined;
  const having = (entries: string[], others: string[], isShared: boolean) => {
    const set = new Set(others);
    return entries.filter((entry) => set.has(entry) === isShared);
  };
  const kept = having(former, next, true);
  return {
    removed: having(former, next, false),
    added: having(next, former, false),
    kept: kept.length,
    // The order decides the caller ID, and the preferred region.
    newOrder: String(kept) === String(having(next, former, true)) ? undefined : next,
  };
}
