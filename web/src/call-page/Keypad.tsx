import {Button} from "../shared/components";

export function Keypad({label, onKey}: {label: string; onKey(key: string): void}) {
  return (
    <div class="keypad" role="group" aria-label={label}>
      {[..."123456789*0#"].map((key) => (
        <Button onClick={() => onKey(key)}>{key}</Button>
      ))}
    </div>
  );
}
