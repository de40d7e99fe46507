import {useRef, useState} from "preact/hooks";
import {Checkbox, Field} from "../../shared/components";

/** More options than these are found by a search. */
const MAX_SHOWN = 12;

interface Props {
  label: string;
  searchLabel: string;
  hint: string;
  /** Labels by id. */
  options: Map<string, string>;
  value?: string[];
  onValue(ids: string[]): void;
  /** For options that the node searches. */
  onSearch?(text: string): void;
}

/** Selects any number of objects by their names. The selected ones are always shown. */
export function Choices({label, searchLabel, hint, options, value = [], onValue, onSearch}: Props) {
  const [search, setSearch] = useState("");
  const found = [...options].filter((option) => option.join(" ").toLowerCase().includes(search.toLowerCase()));
  const ids = new Set([...found.slice(0, MAX_SHOWN).map(([id]) => id), ...value]);
  const find = (text: string) => {
    setSearch(text);
    onSearch?.(text);
  };
  const isSearched = useRef(false);
  // The node returns fewer options for a search, and the field must not vanish then.
  isSearched.current ||= options.size > MAX_SHOWN;
  return (
    <fieldset class="vstack gap-1">
      <legend class="form-label">{label}</legend>
      {isSearched.current && <Field label={searchLabel} value={search} onValue={find} />}
      {[...ids].map((id) => (
        <Checkbox
          key={id}
          label={options.get(id) ?? id}
          checked={value.includes(id)}
          onValue={(checked) => onValue(checked ? [...value, id] : value.filter((other) => other !== id))}
        />
      ))}
      <small>{hint}</small>
    </fieldset>
  );
}
