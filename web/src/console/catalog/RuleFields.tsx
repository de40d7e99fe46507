// The form of a dispatch rule, which begins with its destination.
import {useMemo, useState} from "preact/hooks";
import {Alert} from "../../shared/components";
import type {CatalogObject, Settings} from "../api/messages";
import {DESTINATIONS, ROOM_MODES, destinationOf, roomOf, withDestination, type DestinationKind} from "./destination";
import {ruleForm} from "./ruleSettings";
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
      They share one room while they are in the menu, or talk to the bot. Choose “{ROOM_MODES.dispatch_rule_individual}
      ”, unless you want a conference.
    </Alert>
  </div>
);

interface Props extends FormProps {
  /** The rule's present destination by default. */
  chosen?: DestinationKind;
  onChange(object: CatalogObject, destination: DestinationKind): void;
}

export function RuleFields({chosen, onChange, ...form}: Props) {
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
  const settings = offered.map((setting) =>
    setting.neededBy === destination ? {...setting, required: isRequired} : setting,
  );
  const isOverheard = ["bot", "twiml"].includes(destination) && roomOf(rule.rule).isShared;
  return (
    <>
      <DestinationChoice value={destination} onValue={choose} />
      <SettingFields
        {...form}
        settings={settings}
        notes={{rule: isOverheard && <SharedRoomWarning />}}
        onChange={(next) => onChange(next, destination)}
      />
    </>
  );
}
