import {Badge} from "../../shared/components";
import type {CatalogObject, RuleDestination, Settings} from "../api/messages";
import {NONE} from "../forms/input";
import {isTargetOnly, parseTarget} from "../rules/exits";
import {greetingOf} from "../rules/voicemail";
import {abridged, capitalized} from "../ui/format";
import {DESTINATIONS, ROOM_MODES, roomOf, usesRoom, type DestinationKind} from "./destination";
import {isFilter} from "./filters";
import {valueOf, type Kind} from "./kinds";
import {useOutboundTargetsWithIds} from "./names";
import {TrunkLink} from "./ObjectLink";
import type {TrunkNames} from "./objects";
import type {Setting} from "./setting";

export function DestinationView({destination: {kind, target, callback_url}}: {destination: RuleDestination}) {
  return (
    <div class="text-break">
      <Badge tone={kind === "rejection" ? "secondary" : "primary"}>
        {DESTINATIONS[kind as DestinationKind]?.label ?? kind}
      </Badge>{" "}
      {target}
      {callback_url && <small>Unless {callback_url} chooses another</small>}
    </div>
  );
}

const OutboundTarget = ({id}: {id: string}) => <TrunkLink id={id} trunks={useOutboundTargetsWithIds([id])} />;

function showTarget(target: string) {
  const {kind, name} = parseTarget(target);
  return `${capitalized(kind)} ${name}`;
}

/** A setting for reading, with up to `shown` values of a list. */
export function showSetting(kind: Kind, object: CatalogObject, setting: Setting, trunks: TrunkNames, shown: number) {
  const value = valueOf(kind, object, setting);
  const options = object.trunk_options ?? object.rule_options;
  if (setting.name === "numbers" && options?.idle) return <Badge tone="warning">None: idle</Badge>;
  if (isFilter(setting) && String(value) === NONE) return <Badge tone="warning">None</Badge>;
  if (setting.selectsCalls && isTargetOnly(object.dispatch_rule))
    return setting.name === "numbers" && <Badge>Only a target</Badge>;
  if (setting.type === "target") return value && showTarget(value);
  const isCallers = setting.name === "allowed_numbers" || setting.name === "inbound_numbers";
  if (isCallers && !value?.length && options?.allowed_callers?.length) return abridged(options.allowed_callers, shown);
  if (!value || value.length === 0) return setting.unset && <span class="text-body-secondary">{setting.unset}</span>;
  switch (setting.type) {
    case "list":
      return abridged(value, shown);
    case "trunks":
      return abridged(
        value.map((id: string) => trunks.get(id) ?? id),
        shown,
      );
    case "agents":
      return abridged(
        value.map((agent: Settings) => agent.agent_name || "Unnamed"),
        shown,
      );
    case "outbound":
      return <OutboundTarget id={value} />;
    case "routes":
      return abridged(
        value.map((route: Settings) => route.prefix || "Default"),
        shown,
      );
    case "document":
      return greetingOf(value) === undefined && value;
    case "targetOnly":
      // The called numbers say so.
      return undefined;
    case "secret":
    case "password":
      return "Stored";
    case "flag":
    case "recording":
      return "Yes";
    case "room": {
      if (!usesRoom(object.dispatch_rule)) return undefined;
      const {mode, room, name} = roomOf(value);
      return (
        <>
          {name}
          {mode !== "dispatch_rule_direct" && "*"} {room.pin && <Badge tone="primary">PIN</Badge>}
          <small>{options?.outbound ? "For outbound calls" : ROOM_MODES[mode]}</small>
        </>
      );
    }
    default:
      return setting.options?.[value] ?? value;
  }
}
