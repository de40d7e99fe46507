import {useState} from "preact/hooks";
import {Field} from "../../shared/components";
import {readTime, writeTime, type Edge} from "./times";

interface Props {
  label: string;
  edge: Edge;
  hint?: string;
  error?: string;
  /** In UTC, so that a shared link means the same everywhere. A text that is no time is passed on as it was typed. */
  value?: string;
  onValue(value: string): void;
}

/** Shows local time. It is a text field, because the browser's picker reports a date without a time as empty. */
export function TimeField({value = "", onValue, edge, ...field}: Props) {
  const [typed, setTyped] = useState("");
  const valueOf = (text: string) => readTime(text, edge) ?? text.trim();
  const type = (text: string) => {
    setTyped(text);
    onValue(valueOf(text));
  };
  return (
    <Field
      {...field}
      placeholder="YYYY-MM-DD hh:mm"
      autocomplete="off"
      value={valueOf(typed) === value ? typed : writeTime(value, edge)}
      onValue={type}
    />
  );
}
