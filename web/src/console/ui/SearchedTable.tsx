import {useMemo, useState} from "preact/hooks";
import {Button} from "../../shared/components";
import {route} from "../shell/location";
import {number} from "./format";
import {Table} from "./layout";

export const ROWS_PER_STEP = 50;

function contains(value: unknown, text: string): boolean {
  if (typeof value === "string") return value.toLowerCase().includes(text);
  return Object.values(value ?? {}).some((inner) => contains(inner, text));
}

/** Shows the first rows that contain the parameter `search` in any field, unless the node has searched them. */
export function SearchedTable<T>({
  rows,
  empty,
  isSearched,
  ...table
}: Parameters<typeof Table<T>>[0] & {isSearched?: boolean}) {
  const search = isSearched ? "" : (route.value.parameters.search?.trim().toLowerCase() ?? "");
  const [limit, setLimit] = useState(ROWS_PER_STEP);
  const found = useMemo(() => rows.filter((row) => contains(row, search)), [rows, search]);
  return (
    <>
      <Table {...table} rows={found.slice(0, limit)} empty={rows.length > 0 ? "Nothing matches the search." : empty} />
      {found.length > limit && (
        <div class="card-footer actions justify-content-between">
          <small>
            {number(limit)} of {number(found.length)}
          </small>
          <Button onClick={() => setLimit(limit + ROWS_PER_STEP)}>Show more</Button>
        </div>
      )}
    </>
  );
}
