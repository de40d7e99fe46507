// The settings of a dispatch rule, and those of them that the form shows for each destination.
import type {Settings} from "../api/messages";
import * as exits from "../rules/exits";
import {usesRoom, type DestinationKind} from "./destination";
import {NAME, OTHER_ATTRIBUTES, REGIONS, isSet, readSetting, type Setting} from "./setting";

const ANSWERING: DestinationKind[] = ["agent", "bot", "twiml", "menu", "voicemail", "phone", "number", "rule", "room"];

const MATCH = {group: "Calls that this rule takes"};
const SELECTOR = {...MATCH, selectsCalls: true};
const MATCHING: Setting[] = [
  {...MATCH, ...NAME, hint: "The name of the rule, for lists and call records."},
  {...MATCH, parent: "attributes", name: exits.TARGET_ONLY, label: "Only a target of other rules", type: "targetOnly"},
  {
    ...SELECTOR,
    name: "numbers",
    label: "Called numbers",
    type: "list",
    unset: "Any number",
    hint: "Your numbers, one in each line.",
    listed: true,
  },
  {...SELECTOR, name: "trunk_ids", label: "Trunks", type: "trunks", unset: "Any trunk", listed: true},
  {
    ...SELECTOR,
    name: "inbound_numbers",
    label: "Calling numbers",
    type: "list",
    unset: "Any caller",
    hint: "Only these callers, one in each line.",
  },
  {
    ...SELECTOR,
    parent: "options",
    name: "priority",
    label: "Priority",
    type: "count",
    unset: "0",
    hint: "Among equally specific rules, the highest wins.",
  },
];

const HOURS = {parent: "attributes", group: "Opening hours"};
const HOURS_SETTINGS: Setting[] = [
  {...HOURS, name: exits.HOURS_OPEN, label: "Opening hours", type: "hours"},
  {...HOURS, name: exits.HOURS_TIME_ZONE, label: "Time zone", isPart: true},
  {
    ...HOURS,
    name: exits.HOURS_CLOSED,
    label: "While closed",
    type: "target",
    unset: "The rule never closes",
    hint: "With this target, you can also close the rule by hand.",
  },
  {
    ...HOURS,
    name: exits.HOURS_OVERRIDE,
    label: "Set by hand",
    // Apply keeps a state that its draft lacks, so only `HoursSwitch` can remove one.
    offeredFor: [],
    options: {open: "Open", closed: "Closed"},
    hint: "To end this, use the button under “Opening hours” on the rule's page.",
  },
];

const MENU: Partial<Setting> = {parent: "attributes", group: "Menu options", offeredFor: ["menu"]};
const MENU_SETTINGS: Setting[] = [
  {
    ...MENU,
    name: "tandem.menu.prompt",
    label: "Prompt",
    type: "prompt",
    neededBy: "menu",
    hint: "A text to speak, such as “Press 1 for sales, or 2 for support.”, or the URL of a WAV or MP3 file.",
  },
  {...MENU, name: exits.MENU_KEY, label: "Keys", type: "keys", neededBy: "menu"},
  {
    ...MENU,
    name: exits.MENU_OTHERWISE,
    label: "Silence or a wrong key",
    type: "target",
    neededBy: "menu",
    unset: "Ask three times, then hang up",
  },
  {...MENU, name: "tandem.menu.timeout", label: "Time for a key", hint: "After the prompt. 5s by default."},
  {...MENU, name: "tandem.menu.language", label: "Language", hint: "Such as de-DE. It chooses the voice."},
];

const VOICEMAIL: Setting = {
  parent: "attributes",
  name: "tandem.voice.twiml",
  label: "Greeting",
  type: "greeting",
  neededBy: "voicemail",
  offeredFor: [],
  hint: "Such as “Please leave a message after the beep.” You find the messages under Recordings.",
};

const ROOM: Partial<Setting> = {group: "Room and recording", offeredFor: ANSWERING};
const ROOM_SETTINGS: Setting[] = [
  {...ROOM, name: "rule", label: "Room", type: "room", neededBy: "room", listed: true},
  {...ROOM, ...REGIONS},
  {
    ...ROOM,
    parent: "attributes",
    name: "sip.recording",
    label: "Record calls",
    type: "recording",
    hint: "A recorded call stays recorded at its targets, so select this only at the first rule.",
  },
  {...ROOM, name: "hide_phone_number", label: "Hide the caller's number", type: "flag"},
];

const AGENT: Partial<Setting> = {parent: "attributes", group: "Agent options", offeredFor: ["agent"]};
const AGENT_SETTINGS: Setting[] = [
  {
    ...AGENT,
    parent: "room_config",
    name: "agents",
    label: "Agent name",
    type: "agents",
    neededBy: "agent",
    hint: "The agent_name that its workers register with.",
  },
  {
    ...AGENT,
    name: "tandem.route.agents",
    label: "Agents by weight",
    hint: "Each caller gets one of them, such as old=9,new=1.",
  },
  {
    ...AGENT,
    name: "tandem.agent.bandwidth",
    label: "Bandwidth",
    options: {"": "Default", caller: "As much as the caller hears", full: "Full band"},
    hint: "The frequencies that an agent sends. By default, as much as the caller hears.",
  },
  {
    ...AGENT,
    name: "tandem.info.types",
    label: "Data in SIP INFO",
    offeredFor: ["agent", "room"],
    hint: "The content types that the caller and agents may exchange, or none. By default, those of the trunk.",
  },
];

const RING: Partial<Setting> = {parent: "attributes", group: "Phone options", offeredFor: ["phone"]};
const RINGING: Setting[] = [
  {
    ...RING,
    name: exits.RING_ACCOUNTS,
    label: "Ring accounts",
    type: "accounts",
    neededBy: "phone",
  },
  {...RING, name: "tandem.route.forward", prefix: "account:", label: "Forward to account", offeredFor: []},
  {
    ...RING,
    name: "tandem.ring.strategy",
    label: "Ring order",
    options: {"": "Default", all: "All at once", "in-order": "One after the other", one: "The first free one"},
    hint: "By default, all ring at once.",
  },
  {
    ...RING,
    name: "tandem.ring.timeout",
    label: "Ring for",
    hint: "One attempt, 30s by default. “Wait for” sets the caller's whole wait.",
  },
  {
    ...RING,
    name: exits.RING_FALLBACK,
    label: "Without an answer",
    type: "target",
    unset: "Ring again while the caller waits, or else reject",
    hint: "Ends the wait after one attempt, and at once if the phones are busy. Usually you want “After the wait” instead.",
  },
  {...RING, name: "tandem.ring.trunk", label: "Fallback trunk", type: "outbound", isPart: true},
];

const WAIT: Partial<Setting> = {
  parent: "attributes",
  group: "Waiting: music, and a fallback if nobody answers",
  offeredFor: ANSWERING.filter((kind) => kind !== "voicemail" && kind !== "rule"),
};
const WAITING: Setting[] = [
  {...WAIT, name: exits.WAIT_MUSIC, label: "Music", type: "music"},
  {
    ...WAIT,
    name: exits.WAIT_TIMEOUT,
    label: "Wait for",
    suggestions: {"10s": "10 seconds", "30s": "30 seconds", "1m": "1 minute", "5m": "5 minutes"},
    hint: "The time for an agent or a person to answer, such as 10s or 1m. Phones ring again until then.",
  },
  {
    ...WAIT,
    name: exits.WAIT_FALLBACK,
    label: "After the wait",
    type: "target",
    unset: "Hang up",
    hint: "Takes the call if nobody has answered, as when the agent is down.",
  },
  {...WAIT, name: "tandem.wait.trunk", label: "Trunk after the wait", type: "outbound", isPart: true},
  {
    ...WAIT,
    name: "tandem.wait.announcement",
    label: "Announcement",
    suggestions: {default: "Asks the caller to hold the line"},
    hint: 'Played once: "default", a name in [sounds], or a text after "say:".',
  },
  {
    ...WAIT,
    name: exits.WAIT_SILENCE,
    label: "Wait for a silent agent",
    hint: "The fallback also begins if the agent leaves two questions unanswered for so long, such as 20s.",
  },
];

const STREAM: Partial<Setting> = {parent: "attributes", group: "Media stream", offeredFor: ANSWERING};
const STREAMING: Setting[] = [
  {
    ...STREAM,
    name: "tandem.stream.url",
    label: "Stream URL",
    neededBy: "bot",
    hint: "The bot's WebSocket, such as wss://bot.example/ws.",
  },
  {
    ...STREAM,
    name: "tandem.stream.format",
    label: "Stream format",
    options: {"": "Default", twilio: "Twilio's Media Streams", pcm: "Binary PCM, as jambonz"},
    hint: "Twilio's by default.",
  },
  {
    ...STREAM,
    name: "tandem.stream.sample_rate",
    label: "Sample rate",
    hint: "8000 by default. PCM also allows 16000 and 24000.",
  },
  {
    ...STREAM,
    name: "tandem.stream.listen",
    label: "Only listen to",
    options: {"": "No, the bot talks", inbound: "The caller", outbound: "The others", both: "Both sides"},
  },
  {...STREAM, name: "tandem.stream.name", label: "Stream name", hint: "Tells the streams of a call apart."},
  {
    ...STREAM,
    name: "tandem.stream.status_url",
    label: "Stream status URL",
    hint: "Is told when the stream starts, stops or fails.",
  },
];

const VOICE: Partial<Setting> = {parent: "attributes", group: "TwiML options", offeredFor: ["twiml"]};
const TWILIO: Setting[] = [
  {
    ...VOICE,
    name: "tandem.voice.url",
    label: "Voice URL",
    neededBy: "twiml",
    hint: "Your server, such as https://ivr.example/menu. It gets Twilio's webhook, and responds with TwiML.",
  },
  {
    ...VOICE,
    name: "tandem.voice.twiml",
    label: "TwiML document",
    type: "document",
    hint: "A fixed document, in place of the voice URL.",
  },
  {
    ...VOICE,
    name: "tandem.voice.method",
    label: "Voice method",
    options: {"": "Default", POST: "POST", GET: "GET"},
    hint: "POST by default.",
  },
  {...VOICE, name: "tandem.voice.fallback_url", label: "Fallback URL", hint: "Is asked if the voice URL fails."},
  {
    ...VOICE,
    name: "tandem.voice.trunk",
    label: "Trunk for Dial",
    type: "outbound",
    hint: "Needed if the application dials a number.",
  },
];

const HEADERS: Partial<Setting> = {parent: "attributes", group: "SIP headers", offeredFor: ANSWERING};
const HEADER_SETTINGS: Setting[] = [
  {
    ...HEADERS,
    name: "tandem.headers.pass",
    label: "Pass headers on",
    hint: "The caller's headers that a forwarded or transferred call keeps, such as User-to-User,X-*. None by default.",
  },
];

const STATUS: Partial<Setting> = {parent: "attributes", group: "Status callbacks", offeredFor: ANSWERING};
const STATUS_SETTINGS: Setting[] = [
  {...STATUS, name: "tandem.voice.status_url", label: "Call status URL", hint: "Gets Twilio's status callbacks."},
  {
    ...STATUS,
    name: "tandem.voice.status_events",
    label: "Status events",
    hint: "Of initiated, ringing, answered and completed. By default, the last.",
  },
];

const ROUTE = {parent: "attributes", group: "Routing callback"};
const ROUTING: Setting[] = [
  {
    ...ROUTE,
    name: "tandem.route.url",
    label: "Callback URL",
    hint: "Decides each call. Without its answer, this rule applies.",
  },
  {...ROUTE, name: "tandem.route.timeout", label: "Callback timeout", hint: "From 100ms to 10s. 2s by default."},
  {
    ...ROUTE,
    name: "tandem.route.refuse",
    label: "Reject with",
    neededBy: "rejection",
    offeredFor: [],
    hint: "A SIP status, such as 486 (busy) or 603 (declined).",
    suggestions: {403: "Forbidden", 404: "Not Found", 480: "Temporarily Unavailable", 486: "Busy Here", 603: "Decline"},
  },
  {
    ...ROUTE,
    name: "tandem.route.forward",
    prefix: "number:",
    label: "Forward to",
    neededBy: "number",
    offeredFor: [],
    hint: "A phone number such as +15105550123, or dialled to let the PBX of the chosen trunks dial out.",
  },
  {
    ...ROUTE,
    name: exits.ROUTE_FORWARD,
    prefix: "rule:",
    label: "Continue at",
    type: "rule",
    neededBy: "rule",
    offeredFor: [],
  },
  {
    ...ROUTE,
    name: "tandem.route.trunk",
    label: "Trunk for forwarding",
    type: "outbound",
    neededBy: "number",
    hint: "The outbound trunk or route set that calls the number.",
  },
];

export const FOLDED_RULE_GROUPS = [HOURS, MENU, AGENT, RING, VOICE, STREAM, WAIT, HEADERS, STATUS, ROUTE].map(
  ({group}) => group,
);

export const RULE_SETTINGS = [
  ...MATCHING,
  ...HOURS_SETTINGS,
  ...ROOM_SETTINGS,
  ...MENU_SETTINGS,
  VOICEMAIL,
  ...AGENT_SETTINGS,
  ...RINGING,
  ...TWILIO,
  ...STREAMING,
  ...WAITING,
  ...HEADER_SETTINGS,
  ...STATUS_SETTINGS,
  ...ROUTING,
  OTHER_ATTRIBUTES,
];

/** The fields of a rule's form. Those that the destination needs come first, and have no group. */
export function ruleForm(rule: Settings, destination: DestinationKind): Setting[] {
  const isRoomNeeded = usesRoom(rule, destination);
  const isOffered = (setting: Setting) => {
    const hasValue = setting.type === "room" ? isRoomNeeded : isSet(readSetting(rule, setting));
    return hasValue || (setting.offeredFor?.includes(destination) ?? true);
  };
  const needed = RULE_SETTINGS.filter(({neededBy}) => neededBy === destination);
  // The greeting and the TwiML document are two views of one attribute.
  const otherView = destination === "voicemail" ? "document" : "greeting";
  const others = RULE_SETTINGS.filter(
    (setting) => !needed.includes(setting) && setting.type !== otherView && isOffered(setting),
  );
  // Music and the fallback are the next questions about an agent or a phone.
  const next = ["agent", "phone"].includes(destination) ? WAITING : [];
  return [
    ...needed.map((setting) => ({...setting, group: undefined})),
    ...next,
    ...others.filter((setting) => !next.includes(setting)),
  ];
}

/** Whether the node refuses the rule without this setting, because of the rule's other settings. */
export function isImplied({name}: Setting, {attributes = {}}: Settings) {
  if (name === exits.HOURS_CLOSED) return Boolean(attributes[exits.HOURS_OPEN] || attributes[exits.HOURS_OVERRIDE]);
  return name === exits.WAIT_TIMEOUT && Boolean(attributes[exits.WAIT_FALLBACK]) && !attributes[exits.WAIT_SILENCE];
}
