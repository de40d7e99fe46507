// One setting of an object in the catalog: its description for the form, and access to its value.
import type {Settings} from "../api/messages";
import {greetingOf, voicemailDocument} from "../rules/voicemail";
import {afterPrefix, type DestinationKind} from "./destination";

export interface Setting {
  /** The field in the API. */
  name: string;
  /** The message or map that contains the field, unless the object itself does. "options" stands for `rule_options`. */
  parent?: string;
  /** The heading under which the form shows the setting. */
  group?: string;
  label: string;
  /** Text by default. A password is a secret that is required, and that the form can generate. A switch is a flag that may be unset. */
  type?:
    | "list"
    | "count"
    | "secret"
    | "password"
    | "flag"
    | "switch"
    | "room"
    | "trunks"
    | "agents"
    | "outbound"
    | "document"
    | "recording"
    | "routes"
    | "duration"
    | "music"
    | "prompt"
    | "greeting"
    | "accounts"
    | "rule"
    | "target"
    | "keys"
    | "hours"
    | "targetOnly";
  options?: Record<string, string>;
  /** Common values, with their meanings. Unlike with `options`, others are allowed. */
  suggestions?: Record<string, string>;
  /** Precedes the stored value. A value without it belongs to another setting. */
  prefix?: string;
  /** The meaning of an empty value. */
  unset?: string;
  hint?: string;
  required?: boolean;
  /** The setting is a column of the list. */
  listed?: boolean;
  /** The control of another setting edits this one too, so the form has no field for it. */
  isPart?: boolean;
  /** The setting selects calls, so a rule that is only a target does not have it. */
  selectsCalls?: boolean;
  /** The destination that needs the setting. A rule's form asks for it right below the choice. */
  neededBy?: DestinationKind;
  /** The destinations for which a rule's form offers the setting; all by default. A setting with a value is always shown. */
  offeredFor?: DestinationKind[];
}

export const NAME: Setting = {name: "name", label: "Name"};

export const REGIONS: Setting = {
  name: "regions",
  label: "Regions",
  type: "list",
  unset: "Any region",
  hint: "One in each line, or any for all. No part of a call leaves them, and other gateways reject it.",
};

/** Edits the attributes for which the form has no field. */
export const OTHER_ATTRIBUTES: Setting = {name: "attributes", label: "Attributes", group: "Other attributes"};

/** `media.encryption` has priority over LiveKit's older field `media_encryption`. */
const isOverridden = (settings: Settings, name: string) => name === "media_encryption" && settings.media?.encryption;

/** Whether a dotted path leads to a setting or into it. */
export function isWithin(path: string, {name, parent, type}: Setting) {
  if (type === "keys") return path.startsWith(`${parent}.${name}`);
  return `${path.replace("[", ".")}.`.startsWith(parent ? `${parent}.${name}.` : `${name}.`);
}

export function readSetting(settings: Settings, {name, parent, prefix, type}: Setting) {
  if (parent && type === "greeting") return greetingOf(settings[parent]?.[name]);
  if (parent && prefix) return afterPrefix(String(settings[parent]?.[name]), prefix);
  if (parent) return settings[parent]?.[name] ?? undefined;
  return (isOverridden(settings, name) ? settings.media.encryption : settings[name]) ?? undefined;
}

function storedValue({type, prefix}: Setting, input: unknown) {
  if (input && type === "greeting") return voicemailDocument(String(input));
  return input && prefix ? prefix + input : input;
}

export function withSetting(settings: Settings, setting: Setting, input: unknown): Settings {
  const {name, parent, type} = setting;
  const value = storedValue(setting, input);
  if (parent && type === "switch")
    return {...settings, [parent]: {...settings[parent], [name]: value ? value === "true" : undefined}};
  // JSON omits undefined, so an emptied field leaves no empty attribute behind.
  if (parent) return {...settings, [parent]: {...settings[parent], [name]: value || undefined}};
  return isOverridden(settings, name)
    ? {...settings, media: {...settings.media, encryption: value}}
    : {...settings, [name]: value};
}

export const isSet = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value));
