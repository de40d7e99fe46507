// Decides which trunks need attention. docs/console.md lists the limits for operators.
import type {CallFigures, CallStatsGroup, TrunkHealth} from "../api/messages";

/** Fewer calls say more about their callers than about their trunk. */
export const MIN_CALLS = 3;
/** A comparison finds smaller differences than a fixed limit, so both of its sides need more calls. */
const MIN_CALLS_TO_COMPARE = 20;
/** The median of fewer trunks is no standard. */
const MIN_OTHER_TRUNKS = 2;

export type Measure = "ner" | "asr" | "packet_loss" | "mos" | "pdd_seconds";

interface Check {
  measure: Measure;
  /** The calls that the measure is based on. */
  basis: "attempts" | "answered";
  minCalls?: number;
  /** The measure depends on who is called, so other trunks are no standard. */
  onlyOwnPast?: boolean;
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
    isBad: (asr) => asr < 0.1,
    isWorse: (asr, usual) => asr <= usual - 0.25,
  },
  {
    measure: "packet_loss",
    basis: "answered",
    isBad: (loss) => loss >= 0.03,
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
function measured(check: Check, figures: CallFigures | undefined, minCalls: number) {
  return figures && Number(figures[check.basis]) >= minCalls ? (figures[check.measure] ?? undefined) : undefined;
}

/** The trunk's own past, or else the median of the other trunks. */
function standardOf(check: Check, others: CallStatsGroup[], past?: CallFigures): Standard | undefined {
  const own = measured(check, past, MIN_CALLS_TO_COMPARE);
  if (own !== undefined) return {value: own, source: "past"};
  const values = others.flatMap(({figures}) => measured(check, figures, MIN_CALLS) ?? []);
  if (check.onlyOwnPast || values.length < MIN_OTHER_TRUNKS) return undefined;
  return {value: values.sort((one, other) => one - other)[Math.floor(values.length / 2)], source: "others"};
}

function findingsOf(figures: CallFigures, others: CallStatsGroup[], past?: CallFigures) {
  return CHECKS.flatMap((check): Finding[] => {
    const value = measured(check, figures, check.minCalls ?? MIN_CALLS);
    if (value === undefined) return [];
    const calls = Number(figures[check.basis]);
    const usual = standardOf(check, others, past);
    const isWorse = usual && calls >= MIN_CALLS_TO_COMPARE && check.isWorse(value, usual.value);
    return check.isBad(value) || isWorse ? [{measure: check.measure, value, calls, usual}] : [];
  });
}

/** The findings of each trunk that has any, by its id. Both arguments are figures by trunk. */
export function findWorseTrunks(present: CallStatsGroup[], past: CallStatsGroup[]) {
  // The group without a key has the calls of accounts.
  const trunks = present.filter(({key}) => key);
  const pastOf = new Map(past.map(({key, figures}) => [key, figures]));
  const found = new Map<string, Finding[]>();
  for (const trunk of trunks) {
    const others = trunks.filter((other) => other !== trunk);
    const findings = findingsOf(trunk.figures, others, pastOf.get(trunk.key));
    if (findings.length > 0) found.set(trunk.key, findings);
  }
  return found;
}

export type Reachability = "up" | "partly down" | "down" | "unregistered";

/** Sums up the probes of one trunk at all gateways. `undefined` if none of them has a result. */
export function reachabilityOf(probes: TrunkHealth[]): Reachability | undefined {
  const states = probes.flatMap(({fault, targets}) => (fault ? ["down"] : targets.map(({state}) => state)));
  const registrations = probes.map(({registration}) => registration?.state);
  if (states.includes("down") && !states.includes("up")) return "down";
  if (registrations.includes("failed")) return "unregistered";
  if (states.includes("down")) return "partly down";
  return states.includes("up") || registrations.includes("registered") ? "up" : undefined;
}
