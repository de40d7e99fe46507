import {number} from "../ui/format";

/** Of two longer lists, only the entries that differ are shown. */
const MAX_WHOLE_ENTRIES = 10;

function differences(before: string, after: string) {
  if (!before.startsWith('["') || !after.startsWith('["')) return undefined;
  const former = new Set<string>(JSON.parse(before));
  const next = new Set<string>(JSON.parse(after));
  const removed = [...former].filter((entry) => !next.has(entry));
  const added = [...next].filter((entry) => !former.has(entry));
  const kept = former.size - removed.length;
  if (kept <= MAX_WHOLE_ENTRIES || removed.length + added.length === 0) return undefined;
  const json = (entries: string[]) => (entries.length > 0 ? JSON.stringify(entries) : "");
  return {before: json(removed), after: json(added), kept};
}

/** The values of a changed field, which are JSON. */
export function FieldValues(values: {before: string; after: string}) {
  const {before, after, kept} = differences(values.before, values.after) ?? {...values, kept: 0};
  return (
    <>
      {before && (
        <del>
          <span class="visually-hidden">Before: </span>
          {before}
        </del>
      )}
      {after && (
        <ins>
          <span class="visually-hidden">After: </span>
          {after}
        </ins>
      )}
      {kept > 0 && <small>{number(kept)} unchanged</small>}
    </>
  );
}
