import {useState} from "preact/hooks";
import {Button} from "../../shared/components";
import {useCarriersWithIds} from "../catalog/names";
import {INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET} from "../catalog/kinds";
import {abridged, number} from "../ui/format";
import {listChange} from "./listChange";

/** Of the removed entries of a list, and of the added ones, until the user asks for all. */
const MAX_SHOWN = 20;
const NAMES_TRUNKS = /(trunk(_ids?|s)?|carriers)$/;

/** The values of a changed field, which are JSON. A list shows the entries that differ. */
export function FieldValues({path = "", before, after}: {path?: string; before: string; after: string}) {
  const [showsAll, setShowsAll] = useState(false);
  const whole = {removed: before ? [before] : [], added: after ? [after] : [], kept: 0, newOrder: undefined};
  const {removed, added, kept, newOrder} = listChange(before, after) ?? whole;
  const unquoted = (value: string) => value.replaceAll('"', "");
  const ids = NAMES_TRUNKS.test(path) ? [...removed, ...added].slice(0, 2 * MAX_SHOWN).map(unquoted) : [];
  const trunks = useCarriersWithIds([INBOUND_TRUNK, OUTBOUND_TRUNK, ROUTE_SET], ids);
  const lines = (Tag: "del" | "ins", label: string, values: string[]) =>
    values.slice(0, showsAll ? undefined : MAX_SHOWN).map((value) => (
      <Tag>
        <span class="visually-hidden">{label}: </span>
        {trunks.get(unquoted(value))?.name ?? value}
      </Tag>
    ));
  const isCut = !showsAll && Math.max(removed.length, added.length) > MAX_SHOWN;
  return (
    <>
      {lines("del", "Removed", removed)}
      {lines("ins", "Added", added)}
      {newOrder && lines("ins", "Changed", [`New order: ${abridged(newOrder, MAX_SHOWN)}`])}
      {(kept > 0 || isCut) && (
        <div class="actions">
          <small>
            {number(removed.length)} removed, {number(added.length)} added, {number(kept)} unchanged
          </small>
          {isCut && <Button onClick={() => setShowsAll(true)}>Show all</Button>}
        </div>
      )}
    </>
  );
}
