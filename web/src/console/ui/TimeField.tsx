import {Field} from "../../shared/components";

interface Props {
  label: string;
  hint?: string;
  /** In UTC, or empty. */
  value?: string;
  onValue(value: string): void;
}

/** Shows local time. Its value is UTC, so that a shared link means the same everywhere. */
export function TimeField({value = "", onValue, ...field}: Props) {
  const time = new Date(value);
  const local = new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 16);
  // Without `value`, a render does not wipe a date that is only half typed.
  return <Field {...field} dateTime defaultValue={local} onValue={(text) => onValue(new Date(text).toJSON() ?? "")} />;
}
