// Converts between projects and the values of their form.
import type {Project} from "../api/messages";
import {splitList} from "../ui/lists";
import LIMITS from "./generated/limits.json";

export const STATES = {active: "Active", suspended: "Suspended: no new calls or requests"};
export const OWN_TRUNKS = {
  allowed: "Allowed, except to the operator's carriers",
  forbidden: "Forbidden: only lent carriers",
  "operator-carriers": "Allowed, also to the operator's carriers",
};
export const TRANSCRIPTION = {allowed: "Allowed", forbidden: "Forbidden: callers can only press digits"};
export const SPEECH_SERVER = {allowed: "Allowed", forbidden: "Forbidden: only the built-in voice"};
export {LIMITS};

const TEXT_NAMES = ["name", "state", "domain", "own_trunks", "transcription", "speech_server"] as const;
const LIST_NAMES = ["numbers", "regions"] as const;
const LIMIT_NAMES = Object.keys(LIMITS) as (keyof typeof LIMITS)[];

type FieldName = (typeof TEXT_NAMES | typeof LIST_NAMES | typeof LIMIT_NAMES)[number];
export type FormValues = Record<FieldName, string> & {carriers: string[]};

/** Without a project, the values of a new one. */
export function formValues(project?: Project): FormValues {
  const limits = LIMIT_NAMES.map((name) => [name, String(project?.limits[name] ?? "")]);
  return {
    ...Object.fromEntries(limits),
    name: project?.name ?? "",
    state: project?.state ?? "active",
    domain: project?.domain ?? "",
    own_trunks: project?.own_trunks ?? "allowed",
    transcription: project?.transcription ?? "allowed",
    speech_server: project?.speech_server ?? "allowed",
    numbers: project?.numbers.join("\n") ?? "",
    regions: project?.regions.join(", ") ?? "",
    carriers: project?.carriers ?? [],
  };
}

function parseLimit(name: keyof typeof LIMITS, text: string) {
  if (/^\d{1,9}$/.test(text.trim())) return Number(text);
  throw new Error(`${LIMITS[name]} is "${text}": write a whole number, or 0 for no limit.`);
}

/** The ProjectSettings. They have only the changed fields, so that they undo no change of another operator. */
export function changedSettings(before: FormValues, after: FormValues) {
  const isChanged = (name: keyof FormValues) => String(before[name]) !== String(after[name]);
  const texts = TEXT_NAMES.filter(isChanged).map((name) => [name, after[name]]);
  const lists = LIST_NAMES.filter(isChanged).map((name) => [name, {values: splitList(after[name])}]);
  const limits = LIMIT_NAMES.filter(isChanged).map((name) => [name, parseLimit(name, after[name])]);
  return {
    ...Object.fromEntries([...texts, ...lists]),
    ...(isChanged("carriers") && {carriers: {values: after.carriers}}),
    ...(limits.length > 0 && {limits: Object.fromEntries(limits)}),
  };
}

/**
 * The fields of ProjectNumbers, if the form has only removed numbers and appended others. Unlike the whole list, they keep the
 * numbers that a program has added since the form was opened.
 */
export function changedNumbers(before: FormValues, after: FormValues) {
  if (String(Object.keys(changedSettings(before, after))) !== "numbers") return undefined;
  const former = new Set(splitList(before.numbers));
  const next = new Set(splitList(after.numbers));
  const add = [...next].filter((number) => !former.has(number));
  const remove = [...former].filter((number) => !next.has(number));
  const result = [...[...former].filter((number) => next.has(number)), ...add];
  return add.length + remove.length > 0 && String(result) === String([...next]) ? {add, remove} : undefined;
}
