import {Alert} from "../../shared/components";
import {useLatestCalls} from "../calls/latest";
import {Missing} from "../ui/feedback";
import {useConditions} from "./conditions";
import {PeriodCharts, PeriodStats, useSteps} from "./PeriodStats";

/** The troubles, statistics and charts on the page of a trunk. */
export function TrunkStats({id}: {id: string}) {
  const stats = useSteps(id);
  const troubles = useConditions(useLatestCalls()).data?.get(id)?.troubles ?? [];
  return (
    <>
      <Missing gaps={stats.data} />
      {troubles.length > 0 && (
        <Alert tone={troubles[0].tone} title={troubles[0].label}>
          {troubles.map(({text}) => text).join(" ")}
        </Alert>
      )}
      <div class="stats">
        <PeriodStats stats={stats.data?.total?.stats} />
      </div>
      <PeriodCharts query={stats} />
    </>
  );
}
