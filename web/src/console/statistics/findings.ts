// Decides which trunks and applications need attention. docs/reference/console.md lists the limits for operators.
import type {Call, CallStats, CallStatsGroup, TrunkHealth} from "../api/messages";

/** Fewer calls say more about their callers than about their trunk. */
export const MIN_CALLS = 3;
/** A comparison finds smaller differences than a fixed limit, so both of its sides need more calls. */
const MIN_CALLS_TO_COMPARE = 20;
/** The median of fewer trunks is no standard. */
const MIN_OTHER_TRUNKS = 2;
/** Loss is measured in packets, so even one call can show it. A few lost ones in a short call may be chance, though. */
const MIN_LOST_PACKETS = 5;
/** The statistics do not count packets. Nearly all calls have one every 20 ms. */
const PACKETS_PER_MINUTE = 3000;
const BAD_LOSS = 0.03;
/** As in the alerts TandemAgentFails and TandemApplicationFails. */
const BAD_FAILURE_SHARE = 0.05;

export type Measure = "ner" | "asr" | "packet_loss" | "mos" | "pdd_seconds";

interface Check {
  measure: Measure;
  /** The calls that the measure is based on. */
  basis: "attempts" | "answered";
  minCalls?: number;
  /** Whether the statistics are enough for the fixed limit even with fewer calls. */
  isEvident?(stats: CallStats): boolean;
  /** The measure depends on who is called, so other trunks are no standard. */
  onlyOwnPast?: boolean;
  /** The share that a trunk would have gained if no application had failed. */
  excused?(stats: CallStats): number;
  isBad(value: number): boolean;
  isWorse(value: number, usual: number): boolean;
}

/** The most serious first. */
const CHECKS: Check[] = [
  {measure: "ner", basis: "attempts", isBad: (ner) => ner < 0.5, isWorse: (ner, usual) => ner <= usual - 0.15},
  {
    measure: "asr",
    basis: "attempts",
    minCalls: 10,
    onlyOwnPast: true,
    excused: ({application_failures, attempts}) => Number(application_failures ?? 0) / Number(attempts),
    isBad: (asr) => asr < 0.1,
    isWorse: (asr, usual) => asr <= usual - 0.25,
  },
  {
    measure: "packet_loss",
    basis: "answered",
    isEvident: ({packet_loss, minutes}) => (packet_loss ?? 0) * minutes * PACKETS_PER_MINUTE >= MIN_LOST_PACKETS,
    isBad: (loss) => loss >= BAD_LOSS,
    isWorse: (loss, usual) => loss >= usual + 0.01,
  },
  {measure: "mos", basis: "answered", isBad: (mos) => mos < 3.6, isWorse: (mos, usual) => mos <= usual - 0.3},
  {
    measure: "pdd_seconds",
    basis: "attempts",
    isBad: (pdd) => pdd >= 8,
    isWorse: (pdd, usual) => pdd >= usual + 2 && pdd >= 2 * usual,
  },
];

interface Standard {
  value: number;
  source: "past" | "others";
}

export interface Finding {
  measure: Measure;
  value: number;
  calls: number;
  usual?: Standard;
}

/** The measure, if enough calls stand behind it. */
function measured(check: Check, stats: CallStats | undefined, minCalls: number) {
  return stats && Number(stats[check.basis]) >= minCalls ? (stats[check.measure] ?? undefined) : undefined;
}

/** The trunk's own past, or else the median of the other trunks. */
function standardOf(check: Check, others: CallStatsGroup[], past?: CallStats): Standard | undefined {
  const own = measured(check, past, MIN_CALLS_TO_COMPARE);
  if (own !== undefined) return {value: own, source: "past"};
  const values = others.flatMap(({stats}) => measured(check, stats, MIN_CALLS) ?? []);
  if (check.onlyOwnPast || values.length < MIN_OTHER_TRUNKS) return undefined;
  return {value: values.sort((one, other) => one - other)[Math.floor(values.length / 2)], source: "others"};
}

function findingsOf(stats: CallStats, others: CallStatsGroup[], past?: CallStats) {
  return CHECKS.flatMap((check): Finding[] => {
    const minCalls = check.isEvident?.(stats) ? 1 : (check.minCalls ?? MIN_CALLS);
    const value = measured(check, stats, minCalls);
    if (value === undefined) return [];
    const calls = Number(stats[check.basis]);
    const usual = standardOf(check, others, past);
    const judged = value + (check.excused?.(stats) ?? 0);
    const isWorse = usual && calls >= MIN_CALLS_TO_COMPARE && check.isWorse(judged, usual.value);
    return check.isBad(judged) || isWorse ? [{measure: check.measure, value, calls, usual}] : [];
  });
}

/** The findings of each trunk that has any, by its id. Both arguments are statistics by trunk. */
export function findWorseTrunks(present: CallStatsGroup[], past: CallStatsGroup[]) {
  // The group without a key has the calls of accounts.
  const trunks = present.filter(({key}) => key);
  const pastOf = new Map(past.map(({key, stats}) => [key, stats]));
  const found = new Map<string, Finding[]>();
  for (const trunk of trunks) {
    const others = trunks.filter((other) => other !== trunk);
    const findings = findingsOf(trunk.stats, others, pastOf.get(trunk.key));
    if (findings.length > 0) found.set(trunk.key, findings);
  }
  return found;
}

/** Whether a finding of a shorter time says more than those of a longer one, whose good calls may dilute it. */
export function isNews({measure, value}: Finding, lasting: Finding[]) {
  const known = lasting.find((other) => other.measure === measure);
  return !known || CHECKS.some((check) => check.measure === measure && check.isWorse(value, known.value));
}

/** The trunks that lose packets in these calls, by id. Statistics lack live calls, which may last for hours. */
export function findLossyTrunks(calls: Call[]) {
  const sums = new Map<string, {calls: number; lost: number; received: number}>();
  for (const {trunk_id, media} of calls) {
    if (!trunk_id || !Number(media?.packets_received)) continue;
    const sum = sums.get(trunk_id) ?? {calls: 0, lost: 0, received: 0};
    sum.calls++;
    sum.lost += Number(media?.packets_lost);
    sum.received += Number(media?.packets_received);
    sums.set(trunk_id, sum);
  }
  const found = new Map<string, Finding>();
  for (const [id, {calls, lost, received}] of sums) {
    const value = lost / (lost + received);
    if (lost >= MIN_LOST_PACKETS && value >= BAD_LOSS) found.set(id, {measure: "packet_loss", value, calls});
  }
  return found;
}

/** The agents, or the rules whose applications, fail too many of their callers. */
export function findFailing(groups: CallStatsGroup[], failures: "agent_failures" | "application_failures") {
  return groups.filter(({stats}) => Number(stats[failures]) > BAD_FAILURE_SHARE * Number(stats.attempts));
}

export type Reachability = "up" | "partly down" | "down" | "unregistered" | "failing";

/** Sums up the probes of one trunk at all gateways. `undefined` if none of them has a result. */
export function reachabilityOf(probes: TrunkHealth[]): Reachability | undefined {
  const states = probes.flatMap(({fault, targets}) => (fault ? ["down"] : targets.map(({state}) => state)));
  const registrations = probes.map(({registration}) => registration?.state);
  if (states.includes("down") && !states.includes("up")) return "down";
  if (registrations.includes("failed")) return "unregistered";
  if (probes.some(({failure}) => failure)) return "failing";
  if (states.includes("down")) return "partly down";
  return states.includes("up") || registrations.includes("registered") ? "up" : undefined;
}
