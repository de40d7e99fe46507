// Whom the callers of a rule reach. It follows from the attributes and agents, as in the model's `rule_destination.rs`.
import type {RuleDestination, Settings} from "../api/messages";
import {HOURS_CLOSED, parseTarget} from "../rules/exits";
import {greetingOf} from "../rules/voicemail";

export const DESTINATIONS = {
  agent: {label: "Agent", hint: "A voice agent on LiveKit's framework"},
  menu: {label: "Menu", hint: "Callers choose with their keys (IVR)"},
  phone: {label: "Phone", hint: "Rings registered SIP phones"},
  voicemail: {label: "Voicemail", hint: "Plays a greeting, and records a message"},
  number: {label: "Number", hint: "Forwards to an outside number"},
  rule: {label: "Another rule", hint: "Treats calls as that rule does"},
  bot: {label: "Bot", hint: "A WebSocket that gets the audio, such as Pipecat"},
  twiml: {label: "TwiML application", hint: "Your own code for Twilio"},
  room: {label: "Room", hint: "A conference, or a room that your own code joins"},
  rejection: {label: "Rejection", hint: "Responds with a SIP status"},
};

export type DestinationKind = keyof typeof DESTINATIONS;

/** The variants of LiveKit's SIPDispatchRule. */
export const ROOM_MODES: Record<string, string> = {
  dispatch_rule_individual: "A room for each caller",
  dispatch_rule_direct: "One room for all callers",
  dispatch_rule_callee: "A room for each called number",
};

export const ROOM_PER_CALLER = {dispatch_rule_individual: {room_prefix: "call"}};

export function roomOf(rule?: Settings) {
  const mode = Object.keys(ROOM_MODES).find((mode) => rule?.[mode]) ?? "dispatch_rule_direct";
  const room: Settings = rule?.[mode] ?? {};
  const isShared = mode !== "dispatch_rule_individual" && !room.randomize;
  return {mode, room, isShared, name: (room.room_name ?? room.room_prefix ?? "") as string};
}

/** Every rule stores a room and its PIN. For a rejection they matter only if the PIN is set, or a callback may admit the call. */
export function usesRoom(rule: Settings, kind = destinationOf(rule).kind) {
  return kind !== "rejection" || Boolean(rule.attributes?.["tandem.route.url"] || roomOf(rule.rule).room.pin);
}

/** Accepts any values, because the user may have edited the rule as JSON. */
export function destinationOf(rule: Settings): RuleDestination & {kind: DestinationKind} {
  const attribute = (name: string) => String(rule.attributes?.[`tandem.${name}`] ?? "");
  const forward = (prefix: string) => afterPrefix(attribute("route.forward"), prefix);
  const {mode, name} = roomOf(rule.rule);
  const agents = agentNames(rule).map((name) => name || "Unnamed");
  // A rule may name several parties. The first of these counts.
  const targets: [DestinationKind, string | undefined][] = [
    ["rejection", attribute("route.refuse")],
    ["bot", attribute("stream.listen") ? "" : attribute("stream.url")],
    ["menu", attribute("menu.prompt")],
    ["twiml", attribute("voice.url")],
    ["voicemail", greetingOf(attribute("voice.twiml"))],
    ["twiml", attribute("voice.twiml") && "Inline document"],
    ["phone", attribute("ring.accounts") || forward("account:")],
    ["number", forward("number:")],
    ["rule", forward("rule:")],
    ["agent", attribute("route.agents") || agents.join(", ")],
  ];
  const room = mode === "dispatch_rule_direct" ? name : `${name}*`;
  const [kind, target = room] = targets.find(([, target]) => target) ?? ["room"];
  return {kind, target, callback_url: attribute("route.url")};
}

export const afterPrefix = (text: string, prefix: string) =>
  text.startsWith(prefix) ? text.slice(prefix.length) : undefined;

/** The name of an unnamed agent is empty. */
export function agentNames({room_config, agent_split}: Settings): string[] {
  const split = [agent_split?.targets].flat().map((target) => target?.agent);
  return [room_config?.agents, split]
    .flat()
    .filter((agent) => agent && agent.agent_name !== null)
    .map((agent) => agent.agent_name ?? "");
}

/**
 * The rule without its former destination, and with the usual room of the next one. `earlier` is the rule as it was when the
 * user last had this kind selected, so that trying another kind loses no input.
 */
export function withDestination(rule: Settings, next: DestinationKind, earlier?: Settings): Settings {
  const attributes = (source?: Settings) => Object.entries(source?.attributes ?? {});
  // A rule has only one stream, so a bot replaces one that listens.
  const keepsStream = next !== "bot" && Boolean(rule.attributes?.["tandem.stream.listen"]);
  // A routing callback and a closed rule forward calls through this trunk too.
  const keepsTrunk =
    rule.attributes?.["tandem.route.url"] || parseTarget(rule.attributes?.[HOURS_CLOSED]).kind === "number";
  const isReplaced = (name: string) => {
    if (name.startsWith("tandem.stream.")) return !keepsStream;
    if (name === "tandem.route.trunk") return !keepsTrunk;
    return /^tandem\.(menu\.|ring\.|voice\.(?!status_)|route\.(refuse|forward|agents)$)/.test(name);
  };
  const {mode, room} = roomOf(earlier?.rule ?? usualRoom(rule.rule, next));
  return {
    ...rule,
    attributes: Object.fromEntries([
      ...attributes(rule).filter(([name]) => !isReplaced(name)),
      ...attributes(earlier).filter(([name]) => isReplaced(name)),
    ]),
    room_config: rule.room_config && {...rule.room_config, agents: earlier?.room_config?.agents},
    agent_split: earlier?.agent_split,
    rule: {[mode]: {...room, pin: roomOf(rule.rule).room.pin}},
  };
}

function usualRoom(present: Settings | undefined, kind: DestinationKind) {
  const {isShared} = roomOf(present);
  if (kind === "room") return isShared ? present : {dispatch_rule_direct: {}};
  return isShared ? ROOM_PER_CALLER : present;
}
