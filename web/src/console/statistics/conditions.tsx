// The condition of each trunk, from its statistics and its probes.
import {useMemo} from "preact/hooks";
import {Badge, type Tone} from "../../shared/components";
import {admin, now} from "../api/client";
import type {Call, CallStats, StatsResponse, TrunkHealth} from "../api/messages";
import {useQuery} from "../api/query";
import type {LatestCalls} from "../calls/latest";
import {count, percent, score, seconds} from "../ui/format";
import {
  MIN_CALLS,
  findLossyTrunks,
  findWorseTrunks,
  isNews,
  reachabilityOf,
  type Finding,
  type Measure,
  type Reachability,
} from "./findings";
import {DAY_MS, HOUR_MS, PERIODS, ago, chosenPeriod, type Period} from "./period";

/** The most groups that a node returns. */
export const MAX_GROUPS = 1000;
/** The time before the period that counts as usual. A week has every weekday. */
const PAST_MS = 7 * DAY_MS;
/** An ended call is judged with the live ones for this long, so that its trouble stays until the statistics are loaded again. */
const LAST_MINUTE_MS = 60_000;
/** Has the parameter of the shortest period, whose search finds live calls too. */
const LAST_MINUTE = {key: PERIODS[0].key, words: "last minute"};

export interface Trouble {
  tone: Tone;
  label: string;
  text: string;
  measure?: Measure;
  /** The parameters of the page of calls that show the trouble. */
  filter?: Record<string, string>;
}

export interface Condition {
  stats?: CallStats;
  isUp: boolean;
  /** An outage first, then the findings of the last hour, of the period, and of the last minute. */
  troubles: Trouble[];
}

const OUTAGES: Partial<Record<Reachability, Trouble>> = {
  down: {tone: "danger", label: "Down", text: "None of its servers answers."},
  unregistered: {tone: "danger", label: "Not registered", text: "Its registration fails."},
  failing: {tone: "danger", label: "Failing", text: "Route sets skip it, because its last calls have failed."},
  "partly down": {
    tone: "warning",
    label: "Partly down",
    text: "Some of its servers do not answer, or not to every gateway.",
  },
};

const WORDING: Record<Measure, Omit<Trouble, "text"> & {name: string; format(value: number): string}> = {
  ner: {tone: "danger", label: "Failing", name: "NER", format: percent},
  asr: {tone: "warning", label: "Few answers", name: "ASR", format: percent},
  packet_loss: {tone: "warning", label: "Loses packets", name: "Packet loss", format: percent, filter: {max_mos: "4"}},
  mos: {tone: "warning", label: "Poor audio", name: "MOS", format: score, filter: {max_mos: "4"}},
  pdd_seconds: {tone: "warning", label: "Slow to ring", name: "PDD", format: seconds},
};

function troubleOf({measure, value, calls, usual}: Finding, period: Pick<Period, "key" | "words">): Trouble {
  const {tone, label, name, format, filter} = WORDING[measure];
  const comparison = usual
    ? `; ${usual.source === "past" ? "usually" : "other trunks have"} ${format(usual.value)}`
    : "";
  const text = `${name} ${format(value)} in ${count(calls, "call")} of the ${period.words}${comparison}.`;
  return {tone, label, text, measure, filter: {...filter, period: period.key}};
}

const byTrunk = (since: string, until?: string) =>
  admin("GetCallStats", {by: "trunk", limit: MAX_GROUPS, since, until});

/** The last hour is judged by itself too, because a day of good calls would hide a fault that has just begun. */
async function loadStats(period: Period) {
  const [present, past, lastHour] = await Promise.all([
    byTrunk(ago(period.lengthMs)),
    byTrunk(ago(period.lengthMs + PAST_MS), ago(period.lengthMs)),
    period.lengthMs > HOUR_MS ? byTrunk(ago(HOUR_MS)) : undefined,
  ]);
  const worse = findWorseTrunks(present.groups, past.groups);
  const worseLately = findWorseTrunks(lastHour?.groups ?? [], past.groups);
  const troublesOf = (id: string) => {
    const lasting = worse.get(id) ?? [];
    const recent = worseLately.get(id)?.filter((finding) => isNews(finding, lasting)) ?? [];
    return [
      ...recent.map((finding) => troubleOf(finding, PERIODS[0])),
      ...lasting.map((finding) => troubleOf(finding, period)),
    ];
  };
  const troubles = new Map(present.groups.map(({key}) => [key, troublesOf(key)]));
  return {present, troubles};
}

const isOfLastMinute = ({ended_at}: Call) => !ended_at || now() - Date.parse(ended_at) < LAST_MINUTE_MS;

/** Adds the loss in the latest calls to the troubles of trunks whose statistics do not show it yet. */
function withLatestLoss(troubles: Map<string, Trouble[]>, latest: Call[]) {
  const all = new Map(troubles);
  for (const [id, finding] of findLossyTrunks(latest.filter(isOfLastMinute))) {
    const known = troubles.get(id) ?? [];
    if (!known.some(({measure}) => measure === finding.measure))
      all.set(id, [...known, troubleOf(finding, LAST_MINUTE)]);
  }
  return all;
}

function combine(present: StatsResponse, troubles: Map<string, Trouble[]>, probes: TrunkHealth[]) {
  const stats = new Map(present.groups.map((group) => [group.key, group.stats]));
  const ids = new Set([...troubles.keys(), ...probes.map(({trunk_id}) => trunk_id)].filter(Boolean));
  const conditionOf = (id: string): Condition => {
    const reachability = reachabilityOf(probes.filter(({trunk_id}) => trunk_id === id));
    const outage = reachability && OUTAGES[reachability];
    return {
      stats: stats.get(id),
      isUp: reachability === "up",
      troubles: [outage ?? [], troubles.get(id) ?? []].flat(),
    };
  };
  return new Map([...ids].map((id) => [id, conditionOf(id)]));
}

/** The conditions of the trunks with calls or probes, by id, in the chosen period. `latest` is from `useLatestCalls`. */
export function useConditions(latest: LatestCalls) {
  const period = chosenPeriod();
  const stats = useQuery("slow", () => loadStats(period), [period.key]);
  const health = useQuery("live", () => admin("ListTrunkHealth", {}));
  const data = useMemo(() => {
    if (!stats.data || !health.data || !latest.data) return undefined;
    const troubles = withLatestLoss(stats.data.troubles, latest.data.calls);
    return combine(stats.data.present, troubles, health.data.items);
  }, [stats.data, health.data, latest.data]);
  return {data, error: stats.error ?? health.error ?? latest.error, gaps: stats.data?.present};
}

export function ConditionBadge({condition}: {condition?: Condition}) {
  const [trouble] = condition?.troubles ?? [];
  if (trouble) return <Badge tone={trouble.tone}>{trouble.label}</Badge>;
  if (Number(condition?.stats?.answered) >= MIN_CALLS) return <Badge tone="success">Good</Badge>;
  if (condition?.isUp) return <Badge tone="success">Up</Badge>;
  return <Badge>{condition?.stats ? "Few calls" : "No calls"}</Badge>;
}
