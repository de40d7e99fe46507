// Unsaved input of the editor. A draft survives other pages, a new sign-in and a reload, until the tab is closed.
import {useState} from "preact/hooks";
import type {CatalogObject, Settings} from "../api/messages";
import {holder} from "../api/session";
import {readCount, readLines} from "../forms/input";
import {isTargetOnly, withTargetOnly} from "../rules/exits";
import type {DestinationKind} from "./destination";
import {valueOf, withValue, type Kind} from "./kinds";
import {STORED} from "./objects";
import {readSetting, withSetting, type Setting} from "./setting";
import {joinRoutes} from "./targets";

/** A target that the user creates in the middle of editing a rule. */
export interface Creation {
  /** The attribute that gets the new target. */
  exit: string;
  kind: "rule" | "account";
  /** Is selected in the form of a new rule. */
  destination?: DestinationKind;
}

export interface Draft {
  /** The object as JSON, which may be incomplete while the user types. */
  text: string;
  comment: string;
  /** The revision at which editing began. Absent for a new object. */
  revision?: string;
  /** The choice in a rule's form, which the text does not show while the destination's fields are empty. */
  destination?: DestinationKind;
  /** While it is set, the editor shows the form of that target, which has a draft of its own. */
  creating?: Creation;
}

const SECRET_FIELD =
  /("(?:pin|url|\w*(?:password|secret|credentials|(?:access|account|signing)_?key|session_?token))"\s*:\s*")((?:[^"\\\n]|\\.)+)/gi;

/** Stands for a secret that the user had typed before a reload. */
export const FORGOTTEN = "${type it again}";

const LIST_TYPES: Setting["type"][] = ["list", "trunks", "agents", "routes"];

/** Drafts with their secrets. Browsers may write session storage to disk, so the copies there have none. */
const drafts = new Map<string, Draft>();

export const toText = (object: CatalogObject) => JSON.stringify(object, null, 2);

export function useDraft(kind: Kind, id: string) {
  const key = `tandem.draft.${holder.value.project}.${kind.name}.${id}`;
  const [draft, setDraft] = useState<Draft | null>(
    () => drafts.get(key) ?? JSON.parse(sessionStorage.getItem(key) ?? "null"),
  );
  const keep = (next: Draft) => {
    setDraft(next);
    drafts.set(key, next);
    const text = next.text.replace(SECRET_FIELD, (_, name, value) => name + (value === STORED ? STORED : FORGOTTEN));
    sessionStorage.setItem(key, JSON.stringify({...next, text}));
  };
  const discard = () => {
    setDraft(null);
    drafts.delete(key);
    sessionStorage.removeItem(key);
  };
  return {draft, keep, discard};
}

/** Reads a draft's text, and checks the structure that the form relies on. The node checks the values. */
export function parseDraft(kind: Kind, text: string): CatalogObject | Error {
  let object;
  try {
    object = JSON.parse(text);
  } catch (error) {
    return error as SyntaxError;
  }
  const settings = object?.[kind.name];
  if (!(settings instanceof Object)) return new Error(`The settings are missing: put them into "${kind.name}".`);
  const wrong = kind.settings.find(
    (setting) => LIST_TYPES.includes(setting.type) && !Array.isArray(readSetting(settings, setting) ?? []),
  );
  return wrong ? new Error(`"${wrong.name}" is not a list: put its values between [ and ].`) : object;
}

/** The object to send: with the typed lists and counts as values, without emptied agents, and with its id. */
export function finish(kind: Kind, id: string, object: CatalogObject): CatalogObject {
  if (JSON.stringify(object).includes(FORGOTTEN))
    throw new Error(`The reload has removed a secret that you had typed. Under JSON, replace ${FORGOTTEN}.`);
  for (const setting of kind.settings.filter(({type}) => type === "count")) {
    const typed = valueOf(kind, object, setting);
    if (typeof typed === "string") object = withValue(kind, object, setting, readCount(typed, setting.label));
  }
  let settings: Settings = {...object[kind.name], ...(id && {[kind.idField]: id})};
  // The form keeps the numbers and trunks until now, in case the user clears the box again.
  if (object.dispatch_rule && isTargetOnly(settings)) settings = withTargetOnly(settings, true);
  for (const setting of kind.settings.filter(({type}) => type === "list")) {
    const lines = readSetting(settings, setting)?.flatMap((line: unknown) => readLines(String(line)));
    if (lines) settings = withSetting(settings, setting, lines);
  }
  for (const setting of kind.settings.filter(({type}) => type === "agents")) {
    const agents = readSetting(settings, setting)?.filter((agent?: Settings) => agent?.agent_name !== null);
    if (agents) settings = withSetting(settings, setting, agents);
  }
  for (const setting of kind.settings.filter(({type}) => type === "routes")) {
    settings = withSetting(settings, setting, joinRoutes(readSetting(settings, setting)));
  }
  return {...object, [kind.name]: settings};
}
