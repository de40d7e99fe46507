// The kinds of objects in the catalog. Lists, detail pages and the editor are all driven by this table.
import type {CatalogObject, Settings} from "../api/messages";
import {link} from "../shell/location";

export interface Setting {
  /** The field in the API. */
  name: string;
  /** The message or map that contains the field, unless the object itself does. */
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
    | "recording"
    | "routes"
    | "duration";
  options?: Record<string, string>;
  /** The meaning of an empty value. */
  unset?: string;
  hint?: string;
  required?: boolean;
  /** The setting is a column of the list. */
  listed?: boolean;
}

export interface Kind {
  /** The kind in the API. */
  name: string;
  label: string;
  section: string;
  idField: string;
  deleteMethod: string;
  /** The field of that method's request, unless it is `idField`. */
  deleteField?: string;
  /** The field of ListCallsRequest that selects the object's calls. */
  callFilter?: string;
  initial?: Settings;
  /** The settings of the form. All others are edited as JSON. */
  settings: Setting[];
}

const NAME: Setting = {name: "name", label: "Name"};
const TRUNK = {
  section: "trunks",
  idField: "sip_trunk_id",
  deleteMethod: "livekit.SIP/DeleteSIPTrunk",
  callFilter: "trunk_id",
};
const SECURITY: Setting[] = [
  {name: "auth_username", label: "Username"},
  {name: "auth_password", label: "Password", type: "secret"},
  {
    name: "media_encryption",
    label: "Media encryption",
    options: {
      SIP_MEDIA_ENCRYPT_DISABLE: "Disabled",
      SIP_MEDIA_ENCRYPT_ALLOW: "Allowed",
      SIP_MEDIA_ENCRYPT_REQUIRE: "Required",
    },
  },
];

const REGIONS: Setting = {
  name: "regions",
  label: "Regions",
  type: "list",
  unset: "Any region",
  hint: "One in each line. No part of a call leaves them, and other gateways reject it.",
};

const DESTINATIONS: Setting = {
  name: "allowed_destinations",
  label: "Allowed destinations",
  type: "list",
  unset: "All but premium-rate and satellite",
  hint: "A country such as DE or a prefix such as +4930 in each line.",
};
const LIMIT = {parent: "limits", group: "Limits", type: "count"} as const;
const LIMITS: Setting[] = [
  {...LIMIT, name: "concurrent_calls", label: "Calls at once"},
  {...LIMIT, name: "calls_per_second", label: "Calls a second"},
  {...LIMIT, name: "calls_per_day", label: "Calls a day"},
  {...LIMIT, name: "minutes_per_day", label: "Minutes a day"},
  {...LIMIT, ...DESTINATIONS},
];
const RING = {parent: "attributes", group: "Phones"};
const RINGING: Setting[] = [
  {
    ...RING,
    name: "tandem.ring.accounts",
    label: "Ring accounts",
    hint: "Users or numbers, separated by commas.",
    listed: true,
  },
  {
    ...RING,
    name: "tandem.ring.strategy",
    label: "Ring order",
    options: {"": "Default", all: "All at once", "in-order": "One after the other", one: "The first free one"},
    hint: "By default, all ring at once.",
  },
  {...RING, name: "tandem.ring.timeout", label: "Ring for", hint: "30s by default."},
  {
    ...RING,
    name: "tandem.ring.fallback",
    label: "Without an answer",
    hint: "account:USER, agent:NAME, room:NAME or number:NUMBER.",
  },
  {
    ...RING,
    name: "tandem.ring.trunk",
    label: "Fallback trunk",
    hint: "The name or id of the outbound trunk for a number.",
  },
];

const WAIT = {parent: "attributes", group: "Waiting for an agent or a person"};
const WAITING: Setting[] = [
  {
    ...WAIT,
    name: "tandem.wait.announcement",
    label: "Announcement",
    hint: 'Played once: "default", or a name in [sounds].',
  },
  {
    ...WAIT,
    name: "tandem.wait.music",
    label: "Music",
    hint: '"default", or a name in [sounds]. Without it, the call rings.',
  },
  {...WAIT, name: "tandem.wait.timeout", label: "Wait for", hint: "From 1s to 24h, such as 30s or 5m."},
  {
    ...WAIT,
    name: "tandem.wait.silence",
    label: "Wait for a silent agent",
    hint: "The fallback also begins if the agent leaves two questions unanswered for so long, such as 20s.",
  },
  {
    ...WAIT,
    name: "tandem.wait.fallback",
    label: "After the wait",
    hint: "agent:NAME, account:USER, room:NAME or number:NUMBER. Without it, the call ends.",
  },
  {
    ...WAIT,
    name: "tandem.wait.trunk",
    label: "Trunk after the wait",
    hint: "The name or id of the outbound trunk for a number.",
  },
];

const STREAM = {parent: "attributes", group: "Media stream to a bot"};
const STREAMING: Setting[] = [
  {
    ...STREAM,
    name: "tandem.stream.url",
    label: "Stream URL",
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

const VOICE = {parent: "attributes", group: "Application for Twilio"};
const TWILIO: Setting[] = [
  {...VOICE, name: "tandem.voice.url", label: "Voice URL", hint: "Gets Twilio's webhook, and responds with TwiML."},
  {
    ...VOICE,
    name: "tandem.voice.method",
    label: "Voice method",
    options: {"": "Default", POST: "POST", GET: "GET"},
    hint: "POST by default.",
  },
  {...VOICE, name: "tandem.voice.fallback_url", label: "Fallback URL", hint: "Is asked if the voice URL fails."},
  {...VOICE, name: "tandem.voice.trunk", label: "Trunk for Dial", hint: "The name or id of an outbound trunk."},
  {...VOICE, name: "tandem.voice.status_url", label: "Call status URL", hint: "Gets Twilio's status callbacks."},
  {
    ...VOICE,
    name: "tandem.voice.status_events",
    label: "Status events",
    hint: "Of initiated, ringing, answered and completed. By default, the last.",
  },
];

const ROUTE = {parent: "attributes", group: "Callback, rejection and weights"};
const ROUTING: Setting[] = [
  {
    ...ROUTE,
    name: "tandem.route.url",
    label: "Callback URL",
    hint: "Decides each call. Without its answer, this rule applies.",
  },
  {...ROUTE, name: "tandem.route.timeout", label: "Callback timeout", hint: "From 100ms to 10s. 2s by default."},
  {...ROUTE, name: "tandem.route.refuse", label: "Reject with", hint: "A SIP status, such as 486 or 603."},
  {
    ...ROUTE,
    name: "tandem.route.agents",
    label: "Agents by weight",
    hint: "Each call gets one of them, such as old=9,new=1.",
  },
  {...ROUTE, name: "tandem.route.forward", label: "Forward to", hint: "account:USER or number:NUMBER."},
  {
    ...ROUTE,
    name: "tandem.route.trunk",
    label: "Trunk for forwarding",
    hint: "The name or id of the outbound trunk for a number.",
  },
];

const PROFILE = {parent: "profile", group: "Profile of the carrier"};
const FORMATS = {
  "": "Default",
  unchanged: "As dialled",
  e164: "+4930123456",
  plain: "4930123456",
  international: "004930123456",
  national: "030123456",
};
const PROFILE_SETTINGS: Setting[] = [
  {
    ...PROFILE,
    name: "preset",
    label: "Preset",
    hint: "Fills the settings that have their default.",
    options: {
      "": "None",
      twilio: "Twilio",
      telnyx: "Telnyx",
      plivo: "Plivo",
      vonage: "Vonage",
      asterisk: "Asterisk",
      freeswitch: "FreeSWITCH",
      kamailio: "Kamailio",
    },
  },
  {...PROFILE, name: "number_format", label: "Called number", options: FORMATS},
  {...PROFILE, name: "caller_format", label: "Calling number", options: FORMATS, hint: "As the called one by default."},
  {...PROFILE, name: "tech_prefix", label: "Technical prefix", hint: "Digits in front of the called number."},
  {...PROFILE, name: "user_phone", label: "Add user=phone", type: "flag"},
  {...PROFILE, name: "outbound_proxy", label: "Outbound proxy", hint: "A host, with an optional port."},
  {...PROFILE, name: "from_user", label: "User in From", hint: "A fixed user, {number} or {account}."},
  {
    ...PROFILE,
    name: "identity_header",
    label: "Asserted identity",
    options: {
      "": "Default",
      auto: "If From lacks the number",
      asserted: "P-Asserted-Identity",
      preferred: "P-Preferred-Identity",
      off: "Never",
    },
  },
  {
    ...PROFILE,
    name: "privacy",
    label: "From of a withheld call",
    options: {"": "Default", anonymous: "Anonymous", header: "Keeps the number"},
  },
  {...PROFILE, name: "always_withhold", label: "Always withhold the number", type: "flag"},
  {
    ...PROFILE,
    name: "forwarding",
    label: "Caller of a forwarded call",
    options: {
      "": "Default",
      "display-name": "In the display name",
      diversion: "In From, with Diversion",
      "history-info": "In From, with History-Info",
      from: "In From, with an asserted identity",
      off: "Not shown",
    },
  },
  {
    ...PROFILE,
    name: "dtmf_method",
    label: "Send DTMF as",
    options: {"": "Default", rfc4733: "Telephone events", info: "INFO", tones: "Tones"},
  },
];

const MEDIUM = {
  parent: "media",
  group: "Media",
  type: "switch",
  options: {"": "Default", true: "On", false: "Off"},
} as const;
const DTLS: Setting = {
  ...MEDIUM,
  name: "dtls_srtp",
  label: "ICE and DTLS-SRTP",
  hint: "For WhatsApp. By default accepted where encryption is allowed, and never offered.",
};
const WIDEBAND: Setting = {
  ...MEDIUM,
  name: "prefer_wideband",
  label: "Prefer G.722",
  hint: "By default a carrier gets the codec that it lists first.",
};
const BEEP: Setting = {
  ...MEDIUM,
  name: "beep_detection",
  label: "Report the beep of answering machines",
  hint: "On by default.",
};

/** Most objects use none of these groups, so the form folds those that have no value. */
export const FOLDED_GROUPS = [MEDIUM.group, STREAM.group, VOICE.group, ROUTE.group, PROFILE.group];

export const ACCOUNT: Kind = {
  name: "account",
  label: "account",
  section: "accounts",
  idField: "sip_account_id",
  deleteMethod: "tandem.admin.v1.Admin/DeleteSIPAccount",
  settings: [
    {name: "user", label: "User", hint: "The part of the SIP address before the @.", required: true},
    {name: "password", label: "Password", type: "password"},
    {...NAME, hint: "Other phones show it."},
    {name: "number", label: "Number", hint: "An extension such as 101, or a phone number."},
    {name: "identity", label: "Identity in rooms"},
    {group: "Access", name: "allowed_addresses", label: "Allowed addresses", type: "list", unset: "Any address"},
    {group: "Access", name: "region", label: "Region", unset: "Any region"},
    {group: "Access", name: "disabled", label: "Disabled", type: "flag"},
    {group: "Outside calls", name: "outbound_trunk_id", label: "Outbound trunk", hint: "Its name or id."},
    {group: "Outside calls", ...DESTINATIONS},
    {
      group: "Outside calls",
      name: "emergency_numbers",
      label: "Emergency numbers",
      type: "list",
      unset: "Those of the trunk's country",
      hint: "Countries such as US, and short codes such as 933. They pass all rules and limits.",
    },
    {...LIMIT, group: "Outside calls", name: "concurrent_calls", label: "Calls at once", unset: "5"},
    {...LIMIT, group: "Outside calls", name: "calls_per_second", label: "Calls a second", unset: "5"},
    {...LIMIT, group: "Outside calls", name: "calls_per_day", label: "Calls a day", unset: "100"},
    {...LIMIT, group: "Outside calls", name: "minutes_per_day", label: "Minutes a day", unset: "500"},
  ],
};

export const INBOUND_TRUNK: Kind = {
  ...TRUNK,
  name: "inbound_trunk",
  label: "inbound trunk",
  settings: [
    NAME,
    {
      name: "numbers",
      label: "Numbers",
      type: "list",
      unset: "Any number",
      hint: "In each line a number, a prefix such as +1510555*, or a range such as +15105550100..+15105550149.",
      listed: true,
    },
    {name: "allowed_addresses", label: "Allowed addresses", type: "list", unset: "Any address", listed: true},
    {name: "allowed_numbers", label: "Allowed callers", type: "list", unset: "Any caller"},
    {name: "number_country", label: "National format", hint: "A country such as DE, if the carrier omits its code."},
    {name: "called_number_header", label: "Called number in", unset: "To", hint: "A header such as P-Called-Party-ID."},
    ...SECURITY,
    {
      name: "digests",
      label: "Digest algorithms",
      options: {
        "": "Default",
        md5: "MD5",
        "md5,sha-256": "MD5, then SHA-256",
        "sha-256,md5": "SHA-256, then MD5",
        "sha-256": "Only SHA-256",
      },
    },
    {
      name: "tls_name",
      label: "TLS certificate name",
      hint: "A host name in the carrier's certificate, for TLS connections that Tandem opens during a call.",
    },
    {name: "krisp_enabled", label: "Remove background noise", type: "flag"},
    REGIONS,
    ...LIMITS,
    DTLS,
    WIDEBAND,
  ],
};

export const OUTBOUND_TRUNK: Kind = {
  ...TRUNK,
  name: "outbound_trunk",
  label: "outbound trunk",
  settings: [
    NAME,
    {name: "numbers", label: "Numbers", type: "list", listed: true},
    {
      name: "address",
      label: "Address",
      hint: "The provider's host, with an optional port.",
      required: true,
      listed: true,
    },
    {
      name: "transport",
      label: "Transport",
      options: {
        SIP_TRANSPORT_AUTO: "Automatic",
        SIP_TRANSPORT_UDP: "UDP",
        SIP_TRANSPORT_TCP: "TCP",
        SIP_TRANSPORT_TLS: "TLS",
      },
    },
    {name: "destination_country", label: "Destination country", hint: "A code such as DE, which selects a route."},
    {name: "source_ip", label: "Source IP address", hint: "For a carrier that admits only one of your addresses."},
    ...SECURITY,
    ...LIMITS,
    {
      group: "Limits",
      name: "max_queue_time",
      label: "Longest wait for a turn",
      type: "duration",
      unset: "60s",
      hint: "Calls above the rate wait this long. 0s rejects them.",
    },
    {
      group: "Health checks",
      name: "health_interval",
      label: "Interval of OPTIONS",
      type: "duration",
      hint: "Servers that do not answer are tried last.",
    },
    {
      group: "Health checks",
      name: "health_user",
      label: "User in OPTIONS",
      hint: "For a server that answers only one.",
    },
    ...PROFILE_SETTINGS,
    DTLS,
    BEEP,
  ],
};

export const ROUTE_SET: Kind = {
  name: "route_set",
  label: "route set",
  section: "routes",
  idField: "id",
  deleteMethod: "tandem.admin.v1.Admin/DeleteRouteSet",
  deleteField: "route_set_id",
  initial: {routes: [{targets: [{}]}]},
  settings: [
    NAME,
    {
      name: "attempt_timeout",
      label: "Attempt timeout",
      type: "duration",
      unset: "2s",
      hint: "The silence after which the next trunk is tried, from 0.5s to 32s.",
    },
    {
      name: "failover_statuses",
      label: "Move on after",
      type: "list",
      unset: "402, 403, 408, 5xx",
      hint: "In each line a status such as 404, or a class such as 5xx.",
    },
    {name: "failover_after_early_media", label: "Move on after early media too", type: "flag"},
    {group: "Targets", name: "routes", label: "Prefixes", type: "routes", listed: true},
  ],
};

export const KINDS: Kind[] = [
  ACCOUNT,
  INBOUND_TRUNK,
  OUTBOUND_TRUNK,
  ROUTE_SET,
  {
    name: "dispatch_rule",
    label: "dispatch rule",
    section: "rules",
    idField: "sip_dispatch_rule_id",
    deleteMethod: "livekit.SIP/DeleteSIPDispatchRule",
    callFilter: "rule_id",
    initial: {rule: {dispatch_rule_direct: {}}},
    settings: [
      NAME,
      {name: "rule", label: "Room", type: "room", listed: true},
      {
        parent: "room_config",
        name: "agents",
        label: "Agent",
        type: "agents",
        hint: "The name that its workers register with.",
        listed: true,
      },
      {
        parent: "attributes",
        name: "tandem.agent.bandwidth",
        label: "Bandwidth",
        options: {"": "Default", caller: "As much as the caller hears", full: "Full band"},
        hint: "The frequencies that an agent sends. By default, as much as the caller hears.",
      },
      {name: "trunk_ids", label: "Trunks", type: "trunks", unset: "Any trunk", listed: true},
      {name: "numbers", label: "Called numbers", type: "list", unset: "Any number", listed: true},
      {name: "inbound_numbers", label: "Allowed callers", type: "list", unset: "Any caller"},
      {name: "hide_phone_number", label: "Hide the caller's number", type: "flag"},
      {parent: "attributes", name: "sip.recording", label: "Record calls", type: "recording"},
      REGIONS,
      ...WAITING,
      ...RINGING,
      ...STREAMING,
      ...TWILIO,
      ...ROUTING,
    ],
  },
  {
    name: "country_route",
    label: "country route",
    section: "routes",
    idField: "country",
    deleteMethod: "tandem.admin.v1.Admin/DeleteCountryRoute",
    settings: [
      {name: "country", label: "Country", hint: 'A code such as DE, or "default".', required: true},
      {
        name: "regions",
        label: "Regions",
        type: "list",
        hint: "One in each line, in order of preference.",
        required: true,
        listed: true,
      },
      {
        name: "policy",
        label: "Without a gateway",
        options: {fall_back: "Use the default route", never_leave: "Fail the call"},
        hint: "Failing also keeps the room, agent, recording and records of a call in these regions.",
        listed: true,
      },
    ],
  },
];

/** The variants of LiveKit's SIPDispatchRule. */
export const ROOM_MODES: Record<string, string> = {
  dispatch_rule_direct: "One room for all callers",
  dispatch_rule_individual: "A room for each caller",
  dispatch_rule_callee: "A room for each called number",
};

export function roomOf(rule?: Settings) {
  const mode = Object.keys(ROOM_MODES).find((mode) => rule?.[mode]) ?? "dispatch_rule_direct";
  const room: Settings = rule?.[mode] ?? {};
  return {mode, room, name: (room.room_name ?? room.room_prefix ?? "") as string};
}

/** `media.encryption` has priority over LiveKit's older field `media_encryption`. */
const isOverridden = (settings: Settings, name: string) => name === "media_encryption" && settings.media?.encryption;

/** Whether a dotted path leads to a setting or into it. */
export function isWithin(path: string, {name, parent}: Setting) {
  return `${path.replace("[", ".")}.`.startsWith(parent ? `${parent}.${name}.` : `${name}.`);
}

export function readSetting(settings: Settings, {name, parent}: Setting) {
  if (parent) return settings[parent]?.[name] ?? undefined;
  return (isOverridden(settings, name) ? settings.media.encryption : settings[name]) ?? undefined;
}

export function withSetting(settings: Settings, {name, parent, type}: Setting, value: unknown): Settings {
  if (parent && type === "switch")
    return {...settings, [parent]: {...settings[parent], [name]: value ? value === "true" : undefined}};
  // JSON omits undefined, so an emptied field leaves no empty attribute behind.
  if (parent) return {...settings, [parent]: {...settings[parent], [name]: value || undefined}};
  return isOverridden(settings, name)
    ? {...settings, media: {...settings.media, encryption: value}}
    : {...settings, [name]: value};
}

/** A rule records by its attribute, or by the term that VideoSDK's API sets. */
export function valueOf(kind: Kind, object: CatalogObject, setting: Setting) {
  const value = readSetting(object[kind.name], setting);
  if (setting.type === "switch") return value?.toString();
  return setting.type === "recording" ? value === "true" || object.rule_options?.recording : value;
}

export function withValue(kind: Kind, object: CatalogObject, setting: Setting, value: unknown): CatalogObject {
  const isRecording = setting.type === "recording";
  const settings = withSetting(object[kind.name], setting, isRecording ? value && "true" : value);
  const endsOption = isRecording && object.rule_options?.recording;
  return {
    ...object,
    [kind.name]: settings,
    ...(endsOption && {rule_options: {...object.rule_options, recording: false}}),
  };
}

export const objectLink = (kind: Kind, ...rest: string[]) => link([kind.section, kind.name, ...rest].join("/"));
