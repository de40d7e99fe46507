// The statistics of a period, as totals and as charts.
import {Card, Empty} from "../../shared/components";
import {admin} from "../api/client";
import type {CallStats, StatsResponse} from "../api/messages";
import {useQuery, type Query} from "../api/query";
import {BEST_SCORE} from "../calls/Quality";
import {projectScope} from "../projects/scope";
import {Chart, type Axis, type Series} from "../ui/Chart";
import {Loaded} from "../ui/feedback";
import {NONE, count, dayAndTime, duration, ifSet, number, percent, score, seconds} from "../ui/format";
import {Stat} from "../ui/layout";
import {ago, chosenPeriod, type Period} from "./period";

/** The statistics of the chosen period in steps, of all calls or of one trunk. */
export function useSteps(trunk_id?: string) {
  const {key, lengthMs, stepMs} = chosenPeriod();
  const load = () =>
    admin("GetCallStats", {...projectScope(), since: ago(lengthMs), step_seconds: stepMs / 1000, trunk_id});
  return useQuery("slow", load, [key, trunk_id]);
}

/** Empty in a period without a failover. */
function failoverNote(stats?: CallStats) {
  const [moved, lost] = [Number(stats?.moved_calls ?? 0), Number(stats?.lost_calls ?? 0)];
  return moved + lost > 0 ? ` · ${number(moved)}\u00a0moved · ${number(lost)}\u00a0lost` : "";
}

export function PeriodStats({stats}: {stats?: CallStats}) {
  const {attempts, minutes, asr, ner, pdd_seconds, acd_seconds, mos, packet_loss} = stats ?? {};
  return (
    <>
      <Stat
        label="Ended calls"
        value={attempts ? number(attempts) : NONE}
        note={
          ifSet(minutes, (sum) => `${count(Math.round(sum), "minute")} · without rejected calls that had no trunk`) +
          failoverNote(stats)
        }
      />
      <Stat
        label="Answered (ASR)"
        value={ifSet(asr, percent) || NONE}
        note={
          ifSet(ner, (share) => `NER ${percent(share)}`) + ifSet(acd_seconds, (mean) => ` · ACD\u00a0${duration(mean)}`)
        }
      />
      <Stat
        label="Until ringing (PDD)"
        value={ifSet(pdd_seconds, seconds) || NONE}
        note={ifSet(pdd_seconds, () => "After the INVITE")}
      />
      <Stat
        label="Audio (MOS)"
        value={ifSet(mos, score) || NONE}
        note={ifSet(packet_loss, (share) => `${percent(share)} of packets lost`)}
      />
    </>
  );
}

/** All steps of the period. A response has only those with calls. */
function axisOf({since, until}: StatsResponse, {stepMs, ticks}: Period): Axis {
  const first = Math.floor(Date.parse(since) / stepMs);
  const steps = Math.ceil(Date.parse(until) / stepMs) - first;
  const edges = Array.from({length: steps + 1}, (_, step) => (first + step) * stepMs);
  return {
    edges,
    tick: (at) => new Date(at).toLocaleString("en-GB", ticks),
    name: (step) => `From ${dayAndTime(edges[step])}`,
  };
}

function Charts({stats}: {stats: StatsResponse}) {
  const axis = axisOf(stats, chosenPeriod());
  const byStart = new Map(stats.total?.steps.map((step) => [Date.parse(step.start_time), step.stats]));
  const steps = axis.edges.slice(0, -1).map((start) => byStart.get(start));
  const series = (label: string, read: (stats: CallStats) => number | undefined, look?: Partial<Series>): Series => ({
    label,
    color: "blue",
    values: steps.map((step) => step && read(step)),
    ...look,
  });
  const calls = [
    series("Answered", ({answered}) => Number(answered)),
    series("Not answered", ({attempts, answered}) => Number(attempts) - Number(answered), {color: "grey"}),
  ];
  const ratios = [series("ASR", ({asr}) => asr), series("NER", ({ner}) => ner, {color: "orange", isDashed: true})];
  return (
    <div class="charts">
      <Chart title="Calls" axis={axis} series={calls} format={number} leastTop={4} bars />
      <Chart title="Success" axis={axis} series={ratios} format={percent} leastTop={1} />
      <Chart
        title="Audio"
        axis={axis}
        series={[series("Mean MOS", ({mos}) => mos)]}
        format={score}
        bottom={1}
        leastTop={Math.ceil(BEST_SCORE)}
      />
      <Chart
        title="Calls at once"
        axis={axis}
        series={[series("At most", ({peak_calls}) => peak_calls)]}
        format={number}
        leastTop={4}
        bars
      />
      <Chart
        title="Time until ringing"
        axis={axis}
        series={[series("Mean PDD", ({pdd_seconds}) => pdd_seconds)]}
        format={seconds}
        leastTop={2}
      />
      <Chart
        title="Packet loss"
        axis={axis}
        series={[series("From peers", ({packet_loss}) => packet_loss)]}
        format={percent}
        leastTop={0.02}
      />
    </div>
  );
}

export function PeriodCharts({query}: {query: Query<StatsResponse>}) {
  const {words} = chosenPeriod();
  return (
    <Card title={`The ${words}`}>
      <Loaded query={query}>
        {(stats) =>
          stats.total?.steps.length ? <Charts stats={stats} /> : <Empty>No call has ended in the {words}.</Empty>
        }
      </Loaded>
    </Card>
  );
}
