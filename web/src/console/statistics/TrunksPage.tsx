import type {CallStats} from "../api/messages";
import {useLatestCalls} from "../calls/latest";
import {ScoreBadge} from "../calls/Quality";
import {ListPage, type ListProps} from "../catalog/ListPage";
import {Missing, QueryFailure} from "../ui/feedback";
import {count, ifSet, number, percent, score, seconds} from "../ui/format";
import type {Column} from "../ui/layout";
import {ConditionBadge, useConditions, type Condition} from "./conditions";
import {PeriodPicker} from "./period";

/** The statistics in one line, for tables that are too narrow for their columns. */
function summaryOf({attempts, asr, pdd_seconds, mos}: CallStats) {
  const parts = [
    count(Number(attempts), "call"),
    ifSet(asr, (value) => `ASR\u00a0${percent(value)}`),
    ifSet(pdd_seconds, (value) => `PDD\u00a0${seconds(value)}`),
    ifSet(mos, (value) => `MOS\u00a0${score(value)}`),
  ];
  return parts.filter(Boolean).join(" · ");
}

function healthCell(condition?: Condition) {
  return (
    <>
      <ConditionBadge condition={condition} />
      {condition?.stats && <small class="narrow-only">{summaryOf(condition.stats)}</small>}
    </>
  );
}

/** The list of trunks, with their statistics. */
export function TrunksPage(list: ListProps) {
  const {data: conditions, error, gaps} = useConditions(useLatestCalls());
  const statsColumn = (title: string, cell: Column<CallStats>["cell"]): Column<string> => ({
    title,
    optional: true,
    numeric: true,
    cell: (id) => {
      const stats = conditions?.get(id)?.stats;
      return stats && cell(stats);
    },
  });
  const columns: Column<string>[] = [
    {title: "Health", cell: (id) => conditions && healthCell(conditions.get(id))},
    statsColumn("Calls", ({attempts}) => number(attempts)),
    statsColumn("ASR", ({asr}) => ifSet(asr, percent)),
    statsColumn("PDD", ({pdd_seconds}) => ifSet(pdd_seconds, seconds)),
    statsColumn("MOS", ({mos}) => <ScoreBadge mos={mos} />),
  ];
  return (
    <ListPage {...list} actions={<PeriodPicker />} more={columns}>
      <QueryFailure error={error} />
      <Missing gaps={gaps} />
    </ListPage>
  );
}
