// The kinds of objects in the catalog. Lists, detail pages and the editor are all driven by this table.
import type {CatalogObject, Settings} from "../api/messages";
import {link} from "../shell/location";
import {ROOM_PER_CALLER} from "./destination";
import {FOLDED_RULE_GROUPS, RULE_SETTINGS} from "./ruleSettings";
import {NAME, OTHER_ATTRIBUTES, REGIONS, readSetting, withSetting, type Setting} from "./setting";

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
  /** Tells a newcomer, in the empty list, why to create one. */
  purpose?: string;
  initial?: Settings;
  /** The settings of the form. All others are edited as JSON. */
  settings: Setting[];
}

const TRUNK = {
  section: "trunks",
  idField: "sip_trunk_id",
  deleteMethod: "livekit.SIP/DeleteSIPTrunk",
  callFilter: "trunk_id",
};
const SECURITY: Setting[] = [
  {
    name: "auth_username",
    label: "Username",
    hint: "Only if your carrier uses SIP credentials (digest authentication).",
  },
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

const INFO_TYPES: Setting = {
  name: "info_types",
  label: "Data in SIP INFO",
  unset: "application/json",
  hint: "The content types that peers and agents may exchange, separated by commas, or none.",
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
export const FOLDED_GROUPS = [MEDIUM.group, PROFILE.group, OTHER_ATTRIBUTES.group, ...FOLDED_RULE_GROUPS];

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
    {group: "Outside calls", ...DESTINATIONS, hint: "At first, the trunk's country. * allows all countries."},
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
    OTHER_ATTRIBUTES,
  ],
};

export const INBOUND_TRUNK: Kind = {
  ...TRUNK,
  name: "inbound_trunk",
  label: "inbound trunk",
  purpose: "Create one to receive calls from your carrier.",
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
    {
      name: "allowed_addresses",
      label: "Allowed addresses",
      type: "list",
      unset: "Any address",
      hint: "The IP addresses or networks from which your carrier sends calls, one in each line.",
      listed: true,
    },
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
    {
      name: "early_media",
      label: "Early media",
      type: "switch",
      options: MEDIUM.options,
      hint: "By default, a forwarded caller hears the callee's announcements before the answer.",
    },
    {name: "krisp_enabled", label: "Remove background noise", type: "flag"},
    INFO_TYPES,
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
  purpose: "You need one only to place or forward calls.",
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
    {name: "paused", label: "Paused", type: "flag", hint: "The trunk gets no new calls. Running calls stay."},
    {name: "source_ip", label: "Source IP address", hint: "For a carrier that admits only one of your addresses."},
    INFO_TYPES,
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

export const DISPATCH_RULE: Kind = {
  name: "dispatch_rule",
  label: "dispatch rule",
  section: "rules",
  idField: "sip_dispatch_rule_id",
  deleteMethod: "livekit.SIP/DeleteSIPDispatchRule",
  callFilter: "rule_id",
  purpose: "A rule sends a number to an agent, a menu, a phone or a room.",
  initial: {rule: ROOM_PER_CALLER},
  settings: RULE_SETTINGS,
};

export const KINDS: Kind[] = [
  ACCOUNT,
  INBOUND_TRUNK,
  OUTBOUND_TRUNK,
  ROUTE_SET,
  DISPATCH_RULE,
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

/** A rule records by its attribute, or by the term that VideoSDK's API sets. */
export function valueOf(kind: Kind, object: CatalogObject, setting: Setting) {
  if (setting.parent === "options") return object.rule_options?.[setting.name];
  const value = readSetting(object[kind.name], setting);
  if (setting.type === "switch") return value?.toString();
  return setting.type === "recording" ? value === "true" || object.rule_options?.recording : value;
}

export function withValue(kind: Kind, object: CatalogObject, setting: Setting, value: unknown): CatalogObject {
  if (setting.parent === "options") return {...object, rule_options: {...object.rule_options, [setting.name]: value}};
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
