// Converts between API keys and the values of their form.
import type {Key} from "../api/messages";
import {splitList} from "../ui/lists";

/** The roles of the keys that a project's first key may create and revoke. */
export const AGENT_ROLES = {viewer: "Viewer: reads", application: "Application: also rooms, calls and agents"};
export const ROLES = {
  ...AGENT_ROLES,
  editor: "Editor: also trunks and rules",
  admin: "Admin: also keys, members and backups",
};
export const LISTS = {allowed_destinations: "Allowed destinations", allowed_trunks: "Allowed trunks"};
export const COUNTS = {
  calls_per_day: "Calls a day",
  minutes_per_day: "Minutes a day",
  concurrent_calls: "Calls at once",
  calls_per_second: "Calls a second",
  requests_per_second: "Requests a second at each node",
  connections: "Connections to each node",
};

type Limit = keyof typeof LISTS | keyof typeof COUNTS;
export type Settings = Record<Limit | "description" | "role" | "expires", string> & {
  signs: boolean;
  all_projects: boolean;
  deny_changes: boolean;
  own_calls_only: boolean;
};

const LIST_NAMES = Object.keys(LISTS) as (keyof typeof LISTS)[];
const COUNT_NAMES = Object.keys(COUNTS) as (keyof typeof COUNTS)[];

/** The value of a `datetime-local` input, which has no zone and ends with the minutes. */
function localTime(at: string) {
  const time = new Date(at);
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, "YYYY-MM-DDThh:mm".length);
}

/** Without a key, the settings of a new one. */
export function settingsOf(key?: Key): Settings {
  const lists = LIST_NAMES.map((name) => [name, key?.limits[name].join(", ") ?? ""]);
  const counts = COUNT_NAMES.map((name) => [name, String(key?.limits[name] || "")]);
  return {
    ...Object.fromEntries([...lists, ...counts]),
    description: key?.description ?? "",
    role: key?.role ?? "application",
    expires: key?.expires_at ? localTime(key.expires_at) : "",
    signs: key?.signs ?? false,
    all_projects: key?.all_projects ?? false,
    deny_changes: key?.limits.deny_changes ?? false,
    own_calls_only: key?.limits.own_calls_only ?? false,
  };
}

const timeOf = (text: string) => (text ? new Date(text).toISOString() : undefined);

function countOf(name: keyof typeof COUNTS, text: string) {
  if (/^\d{0,9}$/.test(text.trim())) return Number(text);
  throw new Error(`${COUNTS[name]} is "${text}": write a whole number, or nothing for no limit.`);
}

/** The CreateKeyRequest. */
export function creationOf(settings: Settings) {
  const {description, role, expires, signs, all_projects, deny_changes, own_calls_only} = settings;
  const lists = LIST_NAMES.map((name) => [name, splitList(settings[name])]);
  const counts = COUNT_NAMES.map((name) => [name, countOf(name, settings[name])]);
  const limits = {...Object.fromEntries([...lists, ...counts]), deny_changes, own_calls_only};
  return {description, role, signs, all_projects, limits, expires_at: timeOf(expires)};
}

/** The UpdateKeyRequest. It has only the changed fields, so that it undoes no change of another admin. */
export function updateOf(id: string, before: Settings, after: Settings) {
  const isChanged = (name: keyof Settings) => before[name] !== after[name];
  const ifChanged = (name: keyof Settings) => (isChanged(name) ? after[name] : undefined);
  const lists = LIST_NAMES.filter(isChanged).map((name) => [name, {values: splitList(after[name])}]);
  const counts = COUNT_NAMES.filter(isChanged).map((name) => [name, countOf(name, after[name])]);
  return {
    id,
    description: ifChanged("description"),
    role: ifChanged("role"),
    signs: ifChanged("signs"),
    all_projects: ifChanged("all_projects"),
    limits: {
      ...Object.fromEntries([...lists, ...counts]),
      deny_changes: ifChanged("deny_changes"),
      own_calls_only: ifChanged("own_calls_only"),
    },
    expires_at: isChanged("expires") ? timeOf(after.expires) : undefined,
    never_expires: isChanged("expires") && !after.expires,
  };
}
