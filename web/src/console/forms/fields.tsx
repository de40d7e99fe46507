// Fields that hold what was typed.
import {Field, type FieldProps} from "../../shared/components";
import {count} from "../ui/format";
import {countProblem, readLines} from "./input";

const MAX_ROWS = 12;

export const CountField = (field: FieldProps) => (
  <Field {...field} problem={countProblem(field.value) ?? field.problem} />
);

/** A list with one entry in each line. It grows with them, and says how many there are. */
export function ListField({value = "", hint = "One in each line.", ...field}: FieldProps) {
  const entries = readLines(value).length;
  return (
    <Field
      {...field}
      value={value}
      rows={Math.min(MAX_ROWS, value.split("\n").length + 1)}
      hint={entries > 1 ? `${count(entries, "entry", "entries")}. ${hint}` : hint}
    />
  );
}
