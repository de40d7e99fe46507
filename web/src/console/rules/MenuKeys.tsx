import {Plus, X} from "lucide-preact";
import {Button, Field} from "../../shared/components";
import {KEYS, MENU_KEY, menuKeys} from "./exits";
import {TargetField, type AttributesBinding} from "./TargetField";

/** A row for each key of a menu. */
export function MenuKeys(binding: AttributesBinding) {
  const {onAttributes} = binding;
  // A menu needs a key, so a new one begins with the first.
  const attributes =
    menuKeys(binding.attributes).length > 0 ? binding.attributes : {...binding.attributes, [MENU_KEY + KEYS[0]]: ""};
  const keys = menuKeys(attributes);
  const free = KEYS.filter((key) => !keys.includes(key));
  const without = (key: string) => ({...attributes, [MENU_KEY + key]: undefined});
  const row = (key: string) => {
    const choice = (
      <div class="with-button menu-key">
        <Field
          label="Key"
          options={KEYS.filter((other) => other === key || free.includes(other)).map((other) => [other, other])}
          value={key}
          onValue={(next) => onAttributes({...without(key), [MENU_KEY + next]: attributes[MENU_KEY + key]})}
        />
        <Button
          icon={X}
          label={`Remove key ${key}`}
          disabled={keys.length === 1}
          onClick={() => onAttributes(without(key))}
        />
      </div>
    );
    return <TargetField {...binding} exit={MENU_KEY + key} label={`Key ${key} leads to`} before={choice} />;
  };
  return (
    <>
      {keys.map(row)}
      <div class="whole-row">
        <Button
          icon={Plus}
          disabled={free.length === 0}
          onClick={() => onAttributes({...attributes, [MENU_KEY + free[0]]: ""})}
        >
          Add a key
        </Button>
      </div>
    </>
  );
}
