// Reads what a person has typed. Nothing is repaired: the node reads phone numbers, and other text is read exactly or refused.

/** The API's counts have 32 bits. */
const MAX_COUNT = 2 ** 32 - 1;
/** A spreadsheet writes "4,93E+11", so within a line only the "+" of the next number ends an entry. */
const ENTRY_END = /\n|(?:[,;]\s*|(?<=[\d*])\s+)(?=\+)/;

/** Undefined for a whole number, and for an empty field. */
export function countProblem(value: unknown) {
  const text = String(value ?? "").trim();
  if (!/^\d*$/.test(text)) return `“${text}” is not a whole number: write only digits, such as 20.`;
  return Number(text) > MAX_COUNT ? `“${text}” is too large.` : undefined;
}

/** Undefined for an empty field. */
export function readCount(value: unknown, label: string) {
  const problem = countProblem(value);
  if (problem) throw new Error(`${label}: ${problem}`);
  return String(value ?? "").trim() ? Number(value) : undefined;
}

const entries = (parts: string[]) => parts.map((part) => part.trim()).filter(Boolean);

/** The entries of a list with one in each line. */
export const readLines = (text: string) => entries(text.split(ENTRY_END));

/** The entries of a list of names or codes, which commas separate too. */
export const readNames = (text: string) => entries(text.split(",").flatMap(readLines));

/** For the fields that the API has as durations of protobuf, whose errors name no field. */
export const durationProblem = (text = "") =>
  /^(\d+(\.\d{1,9})?s)?$/.test(text) ? undefined : `“${text}” is not a time in seconds: write one such as 30s.`;

export const NONE = "none";
export const ANY = "any";
/** The placeholder of an emptied list that would otherwise match everything. */
export const EMPTIED = `None. For all, write ${ANY}`;

export const markEmptied = (entries: string[], former: string[] = []) =>
  entries.length === 0 && former.length > 0 ? [NONE] : entries;

/** Regions have no entry "none", and an empty list lets calls go anywhere. So the user must ask for that. */
export function checkRegions(entries: string[] = [], former: string[] = []) {
  if (entries.length === 0 && former.length > 0)
    throw new Error(`Regions: the list is empty. Name a region, or write ${ANY} to allow all.`);
  return entries;
}

/** The entries to send for such a list. */
export function readFilter(entries: string[]) {
  const listed = entries.filter((entry) => entry !== NONE);
  if (String(listed) === ANY) return [];
  return listed.length > 0 ? listed : entries;
}
