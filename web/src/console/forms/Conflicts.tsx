import {useEffect, useRef} from "preact/hooks";
import {Alert} from "../../shared/components";
import {FieldValues} from "../history/FieldValues";
import {isSame, type Choices, type Conflict} from "./merge";

const SIDES = [
  ["theirs", "Keep the other change"],
  ["mine", "Use my change"],
] as const;

interface Props {
  conflicts: Conflict[];
  choices: Choices;
  labelOf(path: string[]): string;
  onChoices(choices: Choices): void;
}

/** Hides the passwords and PINs that the user has typed, also inside a larger value. */
function shown(name: string, value: unknown) {
  const hide = (key: string, field: unknown) => (field && /password|^pin$/.test(key || name) ? "(secret)" : field);
  return isSame(value, undefined) ? "" : JSON.stringify(value, hide);
}

/** Asks the user to choose for each conflict. It belongs at the top of its dialog, and brings itself into view. */
export function Conflicts({conflicts, choices, labelOf, onChoices}: Props) {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    box.current?.focus();
    box.current?.closest("dialog")?.scrollTo({top: 0});
  }, [conflicts.map(({id}) => id).join()]);
  if (conflicts.length === 0) return null;
  const choice = (conflict: Conflict, index: number) => {
    const {id, path, base} = conflict;
    return (
      <fieldset key={id} class="vstack gap-1">
        <legend class="h6 mb-0">{labelOf(path)}</legend>
        {SIDES.map(([side, label]) => (
          <div class="diff">
            <label class="actions">
              <input
                class="form-check-input mt-0"
                type="radio"
                name={`conflict-${index}`}
                checked={choices[id] === side}
                onChange={() => onChoices({...choices, [id]: side})}
              />
              {label}
            </label>
            <FieldValues before={shown(path.at(-1)!, base)} after={shown(path.at(-1)!, conflict[side])} />
          </div>
        ))}
      </fieldset>
    );
  };
  return (
    <div ref={box} class="vstack gap-3" tabIndex={-1}>
      <Alert tone="danger" title="The same setting was changed while you edited it" announce>
        Nothing is saved until you choose. All other changes of both of you stay.
      </Alert>
      {conflicts.map(choice)}
    </div>
  );
}
