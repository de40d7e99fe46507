// The form of a dispatch rule, which begins with its destination.
import {useMemo, useState} from "preact/hooks";
import {Alert, Checkbox} from "../../shared/components";
import type {CatalogObject, Settings} from "../api/messages";
import {ROUTE_FORWARD, ROUTE_TRUNK, TARGET_ONLY, isTargetOnly, trunkUsers} from "../rules/exits";
import {HoursFields} from "../rules/HoursFields";
import {MenuKeys} from "../rules/MenuKeys";
import {ringingAdvice, type Advice} from "../rules/ringing";
import {RingAccounts, RuleList, TargetField, type AttributesBinding} from "../rules/TargetField";
import {DESTINATIONS, ROOM_MODES, destinationOf, roomOf, withDestination, type DestinationKind} from "./destination";
import type {Creation} from "./draft";
import {valueOf} from "./kinds";
import {isImplied, ruleForm} from "./ruleSettings";
import {isSet, readSetting, withSetting, type Setting} from "./setting";
import {SettingFields, type FormProps} from "./SettingFields";

function DestinationChoice({value, onValue}: {value: DestinationKind; onValue(kind: DestinationKind): void}) {
  return (
    <fieldset>
      <legend class="h6 mb-3">Destination</legend>
      <div class="destinations w-100">
        {Object.entries(DESTINATIONS).map(([kind, {label, hint}]) => (
          <label>
            <input
              class="form-check-input"
              type="radio"
              name="destination"
              value={kind}
              checked={kind === value}
              onChange={() => onValue(kind as DestinationKind)}
            />
            <span>
              <strong>{label}</strong> <small>{hint}</small>
            </span>
          </label>
        ))}
      </div>
    </fieldset>
  );
}

const SharedRoomWarning = () => (
  <div class="whole-row">
    <Alert tone="warning" title="Callers will hear each other" announce>
      They share one room while they use the application, or talk to the bot. Choose “
      {ROOM_MODES.dispatch_rule_individual}
      ”, unless you want a conference.
    </Alert>
  </div>
);

const AdviceView = ({advice: {tone, title, text}}: {advice: Advice}) => (
  <div class="whole-row">
    <Alert tone={tone} title={title} announce={tone === "warning"}>
      {text}
    </Alert>
  </div>
);

interface RuleBinding extends AttributesBinding {
  rule: Settings;
  onRule(rule: Settings): void;
}

/** Undefined for a setting whose control needs only its own value. */
function ruleControl(setting: Setting, {rule, onRule, ...binding}: RuleBinding) {
  const {name: exit, label, hint, required, unset} = setting;
  switch (setting.type) {
    case "target":
      return <TargetField {...binding} exit={exit} label={label} hint={hint} unset={required ? undefined : unset} />;
    case "keys":
      return <MenuKeys {...binding} />;
    case "hours":
      return <HoursFields {...binding} />;
    case "accounts":
      return <RingAccounts {...binding} label={label} />;
    case "rule":
      return (
        <RuleList
          label={label}
          name={exit}
          required={required}
          error={binding.errorOf(exit)}
          value={readSetting(rule, setting) ?? ""}
          onValue={(name) => onRule(withSetting(rule, setting, name))}
          onCreate={() => binding.onCreate({exit, kind: "rule"})}
        />
      );
    case "targetOnly":
      return (
        <div class="beside-field">
          <Checkbox
            label={label}
            checked={isTargetOnly(rule)}
            onValue={(isOnly) =>
              binding.onAttributes({...binding.attributes, [TARGET_ONLY]: isOnly ? "true" : undefined})
            }
          />
          <small>It gets calls from a menu or as a fallback, and has no numbers of its own.</small>
        </div>
      );
    default:
      return undefined;
  }
}

interface Props extends FormProps {
  /** The rule's present destination by default. */
  chosen?: DestinationKind;
  onChange(object: CatalogObject, destination: DestinationKind): void;
  onCreate(creation: Creation): void;
}

export function RuleFields({chosen, onChange, onCreate, ...form}: Props) {
  const rule = form.object.dispatch_rule;
  const present = destinationOf(rule).kind;
  const destination = chosen ?? present;
  const [earlier] = useState(new Map<DestinationKind, Settings>());
  const choose = (next: DestinationKind) => {
    earlier.set(destination, rule);
    onChange({...form.object, dispatch_rule: withDestination(rule, next, earlier.get(next))}, next);
  };
  // Not computed at each input, or a field would vanish while the user empties it.
  const offered = useMemo(() => ruleForm(rule, destination), [destination]);
  // Other settings can name the destination too, such as a TwiML document in place of a URL.
  const isRequired = present !== destination || destination === "number";
  const needs = (setting: Setting) =>
    setting.neededBy === destination && !setting.unset ? isRequired : isImplied(setting, rule);
  // Saving empties the lists of a target, and its priority only has to be visible.
  const isHidden = (setting: Setting) =>
    setting.selectsCalls &&
    isTargetOnly(rule) &&
    !(setting.type === "count" && isSet(valueOf(form.kind, form.object, setting)));
  const [trunkOwner = ROUTE_FORWARD] = trunkUsers(rule.attributes ?? {});
  const isElsewhere = ({name}: Setting) => name === ROUTE_TRUNK && trunkOwner !== ROUTE_FORWARD;
  const settings = offered
    .filter((setting) => !isHidden(setting))
    .map((setting) => (needs(setting) ? {...setting, required: true} : setting))
    .map((setting) => (isElsewhere(setting) ? {...setting, isPart: true} : setting));
  const onRule = (next: Settings) => onChange({...form.object, dispatch_rule: next}, destination);
  const binding: RuleBinding = {
    rule,
    attributes: rule.attributes ?? {},
    // The field of such a problem is the whole map, and only its text names the attribute.
    errorOf: (name) => form.problems.find(({text}) => text.startsWith(`attribute ${name} `))?.text,
    onRule,
    onAttributes: (attributes) => onRule({...rule, attributes}),
    onCreate,
  };
  const advice = ringingAdvice(rule, destination);
  const isOverheard = ["bot", "twiml", "voicemail"].includes(destination) && roomOf(rule.rule).isShared;
  return (
    <>
      <DestinationChoice value={destination} onValue={choose} />
      <SettingFields
        {...form}
        settings={settings}
        notes={{rule: isOverheard && <SharedRoomWarning />}}
        summary={advice && <AdviceView advice={advice} />}
        controlOf={(setting) => ruleControl(setting, binding)}
        onChange={(next) => onChange(next, destination)}
      />
    </>
  );
}
