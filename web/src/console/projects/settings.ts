// Converts between projects and the values of their form.
import type {Project, Settings} from "../api/messages";
import {checkRegions, readCount, readFilter, readLines, readNames} from "../forms/input";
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

export const LABELS = {
  name: "Name",
  state: "State",
  numbers: "Reserved numbers",
  carriers: "Lent carriers",
  own_trunks: "Own trunks",
  transcription: "Speech recognition",
  speech_server: "Speech server",
  domain: "SIP domain of its phones",
  regions: "Regions",
  ...LIMITS,
};

const LIMIT_NAMES = Object.keys(LIMITS) as (keyof typeof LIMITS)[];

/** Without a project, the values of a new one. */
export function formValues(project?: Project): Settings {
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

export const readValues = (values: Settings, initial = values): Settings => ({
  ...values,
  ...Object.fromEntries(LIMIT_NAMES.map((name) => [name, readCount(values[name], LIMITS[name])])),
  numbers: readLines(values.numbers),
  regions: checkRegions(readNames(values.regions), readNames(initial.regions)),
});

/** The ProjectSettings for the changed values. */
export function settingsOf(changed: Settings) {
  const settings: Settings = {};
  for (const [name, value] of Object.entries(changed)) {
    if (name in LIMITS) settings.limits = {...settings.limits, [name]: value};
    else if (name === "regions") settings.regions = {values: readFilter(value)};
    else settings[name] = Array.isArray(value) ? {values: value} : value;
  }
  return settings;
}

/** The fields of ProjectNumbers, if the change only removes numbers and appends others. */
export function changedNumbers(stored: Settings, changed: Settings) {
  if (String(Object.keys(changed)) !== "numbers") return undefined;
  const former = new Set<string>(stored.numbers);
  const next = new Set<string>(changed.numbers);
  const add = [...next].filter((number) => !former.has(number));
  const remove = [...former].filter((number) => !next.has(number));
  const result = [...[...former].filter((number) => next.has(number)), ...add];
  return add.length + remove.length > 0 && String(result) === String([...next]) ? {add, remove} : undefined;
}
