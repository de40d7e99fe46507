// Converts between API keys and the values of their form.
import type {Key, Settings} from "../api/messages";
import {markEmptied, readCount, readFilter, readNames} from "../forms/input";

/** The roles of the keys that a project's first key may create and revoke. */
export const AGENT_ROLES = {viewer: "Viewer: reads", application: "Application: also rooms, calls and agents"};
export const ROLES = {
  ...AGENT_ROLES,
  editor: "Editor: also trunks and rules",
  admin: "Admin: also keys, members and backups",
};
export const FLAGS = {deny_changes: "Deny changes and backups", own_calls_only: "Change only its own calls"};
export const LISTS = {allowed_destinations: "Allowed destinations", allowed_trunks: "Allowed trunks"};
export const COUNTS = {
  calls_per_day: "Calls a day",
  minutes_per_day: "Minutes a day",
  concurrent_calls: "Calls at once",
  calls_per_second: "Calls a second",
  requests_per_second: "Requests a second at each node",
  connections: "Connections to each node",
};
const LIMITS = {...FLAGS, ...LISTS, ...COUNTS};
export const LABELS = {
  description: "Description",
  role: "Role",
  expires_at: "Expires",
  signs: "Sign callbacks, media streams and webhooks",
  all_projects: "Act in all projects with this role",
  ...LIMITS,
};

/** The value of a `datetime-local` input, which has no zone and ends with the minutes. */
function localTime(at: string) {
  const time = new Date(at);
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toISOString().slice(0, "YYYY-MM-DDThh:mm".length);
}

const each = (labels: Record<string, string>, value: (name: string) => unknown) =>
  Object.fromEntries(Object.keys(labels).map((name) => [name, value(name)]));

/** Without a key, the values of a new one. */
export function formValues(key?: Key): Settings {
  const limits: Settings = key?.limits ?? {};
  return {
    ...each(FLAGS, (name) => limits[name] ?? false),
    ...each(LISTS, (name) => limits[name]?.join(", ") ?? ""),
    ...each(COUNTS, (name) => String(limits[name] || "")),
    description: key?.description ?? "",
    role: key?.role ?? "application",
    expires_at: key?.expires_at ? localTime(key.expires_at) : "",
    signs: key?.signs ?? false,
    all_projects: key?.all_projects ?? false,
  };
}

export const readValues = (values: Settings, initial = values): Settings => ({
  ...values,
  ...each(LISTS, (name) => markEmptied(readNames(values[name]), readNames(initial[name]))),
  ...each(COUNTS, (name) => readCount(values[name], COUNTS[name as keyof typeof COUNTS]) ?? 0),
});

/** The fields of CreateKeyRequest that these values set. */
export function creationOf({description, role, signs, all_projects, expires_at, ...limits}: Settings) {
  const expiry = expires_at ? new Date(expires_at).toISOString() : undefined;
  return {description, role, signs, all_projects, limits, expires_at: expiry};
}

/** The UpdateKeyRequest for the changed values. */
export function updateOf(id: string, changed: Settings) {
  const lists = each(LISTS, (name) => changed[name] && {values: readFilter(changed[name])});
  return {id, ...creationOf({...changed, ...lists}), never_expires: changed.expires_at === ""};
}
