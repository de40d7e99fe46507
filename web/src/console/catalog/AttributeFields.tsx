import {X} from "lucide-preact";
import {useState} from "preact/hooks";
import {Button, Field} from "../../shared/components";
import type {Settings} from "../api/messages";
import ATTRIBUTES from "./attributes.json";
import type {Setting} from "./setting";

interface Props {
  /** The kind of object, as the table of attributes names it. */
  place: string;
  /** The attributes that have a field elsewhere in the form. */
  omitted: string[];
  value?: Settings;
  errorOf(setting: Setting): string | undefined;
  onValue(attributes: Settings): void;
}

const withoutBackticks = (text: string) => text.replaceAll("`", "");

/** Edits any attributes, and suggests the names and values that Tandem reads. */
export function AttributeFields({place, omitted, value = {}, errorOf, onValue}: Props) {
  const [typed, setTyped] = useState("");
  const names = Object.keys(value).filter((name) => !omitted.includes(name));
  const hasField = (name: string) => omitted.includes(name) || names.includes(name);
  const unused = ATTRIBUTES.filter(({name, places}) => places.includes(place) && !hasField(name));
  const newName = typed.trim();
  const add = () => {
    onValue({...value, [newName]: ""});
    setTyped("");
  };
  const row = (name: string) => {
    const known = ATTRIBUTES.find((attribute) => attribute.name === name);
    return (
      <div key={name} class="with-button">
        <Field
          label={name}
          hint={known && withoutBackticks(known.meaning)}
          placeholder={known && withoutBackticks(known.value)}
          suggestions={Object.fromEntries(known?.values.map((choice) => [choice, choice]) ?? [])}
          error={errorOf({parent: "attributes", name, label: name})}
          value={value[name]}
          onValue={(text) => onValue({...value, [name]: text})}
        />
        <Button icon={X} label={`Remove ${name}`} onClick={() => onValue({...value, [name]: undefined})} />
      </div>
    );
  };
  return (
    <>
      {names.map(row)}
      <div class="with-button">
        <Field
          label="New attribute"
          hint="A name of your own, which your agent can read, or one of Tandem's."
          autocomplete="off"
          suggestions={Object.fromEntries(unused.map(({name, meaning}) => [name, withoutBackticks(meaning)]))}
          error={hasField(newName) ? "The form already has a field for this attribute." : undefined}
          value={typed}
          onValue={setTyped}
        />
        <Button disabled={!newName || hasField(newName)} onClick={add}>
          Add
        </Button>
      </div>
    </>
  );
}
