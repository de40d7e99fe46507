import {useEffect, useRef, useState} from "preact/hooks";
import {Button} from "../shared/components";

const KEYS = [..."123456789*0#"];
const SHOWN_KEYS = 16;

/** The keypad that the keyboard means: the one in the card with the focus, or else the first. */
const activeKeypad = () =>
  document.activeElement?.closest(".card")?.querySelector(".keypad") ?? document.querySelector(".keypad");

export function Keypad({label, onKey}: {label: string; onKey(key: string): void}) {
  const [pressed, setPressed] = useState("");
  const keypad = useRef<HTMLDivElement>(null);
  const press = (key: string) => {
    setPressed((earlier) => (earlier + key).slice(-SHOWN_KEYS));
    onKey(key);
  };
  useEffect(() => {
    const type = ({key, target, repeat, ctrlKey, metaKey}: KeyboardEvent) => {
      const isForOthers = repeat || ctrlKey || metaKey || target instanceof HTMLInputElement;
      if (KEYS.includes(key) && !isForOthers && activeKeypad() === keypad.current) press(key);
    };
    addEventListener("keydown", type);
    return () => removeEventListener("keydown", type);
  }, [onKey]);
  return (
    <>
      <div class="keypad" role="group" aria-label={label} ref={keypad}>
        {KEYS.map((key) => (
          <Button onClick={() => press(key)}>{key}</Button>
        ))}
      </div>
      <small aria-live="polite">{pressed ? `Sent: ${pressed}` : "Your keyboard works too."}</small>
    </>
  );
}
