// The period that statistics describe. It is the parameter `period` of a page.
import {Segments} from "../../shared/components";
import {now} from "../api/client";
import {route, setParameters} from "../shell/location";

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
const DEFAULT_PERIOD = "24h";
const TIME = {hour: "2-digit", minute: "2-digit"} as const;
const DATE = {day: "numeric", month: "short"} as const;

export interface Period {
  key: string;
  label: string;
  /** Completes "in the …". */
  words: string;
  lengthMs: number;
  /** Whole hours for periods of more than three days, because the nodes keep no finer statistics that long. */
  stepMs: number;
  /** The form of the times below a chart. */
  ticks: Intl.DateTimeFormatOptions;
}

export const PERIODS: Period[] = [
  {key: "1h", label: "1 h", words: "last hour", lengthMs: HOUR_MS, stepMs: 60_000, ticks: TIME},
  {
    key: "24h",
    label: "24 h",
    words: "last 24 hours",
    lengthMs: DAY_MS,
    stepMs: HOUR_MS / 2,
    ticks: {weekday: "short", ...TIME},
  },
  {key: "7d", label: "7 d", words: "last 7 days", lengthMs: 7 * DAY_MS, stepMs: 2 * HOUR_MS, ticks: DATE},
  {key: "30d", label: "30 d", words: "last 30 days", lengthMs: 30 * DAY_MS, stepMs: DAY_MS, ticks: DATE},
];

export const findPeriod = (key?: string) => PERIODS.find((period) => period.key === key);
export const chosenPeriod = () => findPeriod(route.value.parameters.period) ?? findPeriod(DEFAULT_PERIOD)!;
/** A time before the node's present, in RFC 3339. */
export const ago = (milliseconds: number) => new Date(now() - milliseconds).toISOString();

export function PeriodPicker() {
  return (
    <Segments
      label="Period"
      options={Object.fromEntries(PERIODS.map(({key, label}) => [key, label]))}
      value={chosenPeriod().key}
      onValue={(period) => setParameters({period})}
    />
  );
}
