// Times as people type them, in the browser's zone. A date alone means that whole day, and a time its whole minute.

/** The first or the last instant of the typed day or minute. With "instant", a date needs its time. */
export type Edge = "start" | "end" | "instant";

const TIME = /^(\d{4})-(\d\d?)-(\d\d?)(?:[T ]+(\d\d?):(\d\d)(?::(\d\d)(\.\d+)?)?(Z|[+-]\d\d:\d\d)?)?$/i;

/** Returns RFC 3339 in UTC, or undefined for a text that is no such time. */
export function readTime(text: string, edge: Edge) {
  const match = TIME.exec(text.trim());
  if (!match) return undefined;
  const [fraction, zone] = match.slice(7);
  const parts = match.slice(1, 7).filter(Boolean).map(Number);
  if (edge === "instant" && parts.length === 3) return undefined;
  const [year, month, day, hour = 0, minute = 0, second = 0] = parts;
  const utc = new Date(Date.UTC(year, month - 1, day, hour, minute, second));
  // Date would turn 30 February into a day of March.
  const readBack = utc.toISOString().split(/\D/).map(Number);
  if (parts.some((part, index) => part !== readBack[index])) return undefined;
  const isEnd = edge === "end" && !fraction;
  // The step is taken on the clock's face, because a day may have 23 or 25 hours.
  if (isEnd) utc.setTime(utc.getTime() + ({3: 86_400_000, 5: 60_000}[parts.length] ?? 1000) - 1);
  const face = utc.toISOString().slice(0, 19) + (fraction ?? (isEnd ? ".999" : ""));
  return new Date(face + (zone?.toUpperCase() ?? "")).toJSON() ?? undefined;
}

/** The shortest text that means this time, to the second. A text that is no time stays as it is. */
export function writeTime(value: string, edge: Edge) {
  const read = readTime(value, edge);
  if (!read) return value;
  const time = new Date(read);
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().replace("T", " ");
  return (
    [10, 16].map((length) => local.slice(0, length)).find((text) => readTime(text, edge) === read) ?? local.slice(0, 19)
  );
}

export function timeError(text: string | undefined, edge: Edge) {
  if (!text || readTime(text, edge)) return undefined;
  return `"${text}" is not a time: write ${edge === "instant" ? "" : "2026-11-30 or "}2026-11-30 17:45.`;
}

/** The errors of a period, by field. */
export function periodErrors(since = "", until = "") {
  const [first, last] = [readTime(since, "start"), readTime(until, "end")];
  const isReversed = first && last && first > last;
  return {
    since: timeError(since, "start"),
    until: isReversed ? "Until is before Since: change one of them." : timeError(until, "end"),
  };
}
