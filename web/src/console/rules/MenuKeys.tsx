import {Plus, X} from "lucide-preact";
import {useRef} from "preact/hooks";
import {Button, Field} from "../../shared/components";
import {KEYS, MENU_KEY, menuKeys} from "./exits";
import {TargetField, type AttributesBinding} from "./TargetField";

/** A row for each key of a menu. */
export function MenuKeys(binding: AttributesBinding) {
  const {onAttributes} = binding;
  // A menu needs a key, so a new one begins with the first.
  const attributes =
    menuKeys(binding.attributes).length > 0 ? binding.attributes : {...binding.attributes, [MENU_KEY + KEYS[0]]: ""};
  // A row keeps its place when its key changes, or the next arrow key would change another row.
  const order = useRef<string[]>([]);
  const present = menuKeys(attributes);
  const keys = [...new Set([...order.current.filter((key) => present.includes(key)), ...present])];
  order.current = keys;
  const free = KEYS.filter((key) => !keys.includes(key));
  const without = (key: string) => ({...attributes, [MENU_KEY + key]: undefined});
  const move = (key: string, next: string) => {
    order.current = keys.map((other) => (other === key ? next : other));
    onAttributes({...without(key), [MENU_KEY + next]: attributes[MENU_KEY + key]});
  };
  const row = (key: string) => {
    const choice = (
      <div class="with-button menu-key">
        <Field
          label="Key"
          options={KEYS.filter((other) => other === key || free.includes(other)).map((other) => [other, other])}
          value={key}
          onValue={(next) => move(key, next)}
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
