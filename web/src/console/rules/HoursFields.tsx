import {Plus, X} from "lucide-preact";
import {useRef} from "preact/hooks";
import {Button, Checkbox, Field} from "../../shared/components";
import {HOURS_OPEN, HOURS_TIME_ZONE} from "./exits";
import {WEEKDAYS, formatWeek, parseWeek, withDay, withNewPeriod, type Period, type Week} from "./hours";
import type {AttributesBinding} from "./TargetField";

const OFFICE_HOURS = "Mo-Fr 09:00-17:00";

const browserZone = () => Intl.DateTimeFormat().resolvedOptions().timeZone;

/** Browsers list neither UTC nor the other names of a zone, which the rule may have. */
function zoneOptions(present: string) {
  const zones = new Set([present, "UTC", ...Intl.supportedValuesOf("timeZone")]);
  return [...zones].sort().map((zone): [string, string] => [zone, zone.replaceAll("_", " ")]);
}

function PeriodRow({period, onValue, onRemove}: {period: Period; onValue(period: Period): void; onRemove?(): void}) {
  return (
    <div class="actions align-items-end">
      <div class="btn-group weekdays" role="group" aria-label="Days">
        {WEEKDAYS.map((name, day) => (
          <Button
            title={name}
            aria-pressed={period.days.includes(day)}
            onClick={() => onValue(withDay(period, day, !period.days.includes(day)))}
          >
            {name.slice(0, 2)}
          </Button>
        ))}
      </div>
      <div class="hstack gap-2 align-items-end">
        <Field label="From" time required value={period.from} onValue={(from) => onValue({...period, from})} />
        <Field label="Until" time required value={period.to} onValue={(to) => onValue({...period, to})} />
      </div>
      {onRemove && <Button icon={X} label="Remove these times" onClick={onRemove} />}
    </div>
  );
}

function WeekFields({text, onText}: {text: string; onText(text: string): void}) {
  const parsed = parseWeek(text);
  // The last week stays, disabled, while the user types. Otherwise the text's field would jump up and down.
  const last = useRef(parsed);
  const week = (last.current = parsed ?? last.current);
  if (!week) return null;
  const {periods} = week;
  const onValue = (next: Week) => onText(formatWeek(next));
  return (
    <fieldset class="whole-row vstack gap-2" disabled={!parsed}>
      {periods.map((period, index) => (
        <PeriodRow
          period={period}
          onValue={(next) => onValue({...week, periods: periods.with(index, next)})}
          onRemove={periods.length > 1 ? () => onValue({...week, periods: periods.toSpliced(index, 1)}) : undefined}
        />
      ))}
      <div>
        <Button icon={Plus} onClick={() => onValue(withNewPeriod(week))}>
          Add other times
        </Button>
      </div>
    </fieldset>
  );
}

/** The days and times of a rule, and their time zone. */
export function HoursFields({attributes, errorOf, onAttributes}: AttributesBinding) {
  const hasHours = attributes[HOURS_OPEN] !== undefined;
  const text = String(attributes[HOURS_OPEN] ?? "");
  const zone = String(attributes[HOURS_TIME_ZONE] ?? "");
  const set = (hours?: string, zone?: string) =>
    onAttributes({...attributes, [HOURS_OPEN]: hours, [HOURS_TIME_ZONE]: zone});
  return (
    <>
      <div class="whole-row">
        <Checkbox
          label="Open only at certain times"
          checked={hasHours}
          onValue={(checked) => (checked ? set(OFFICE_HOURS, browserZone()) : set())}
        />
      </div>
      {hasHours && (
        <>
          <WeekFields text={text} onText={(next) => set(next, zone)} />
          <Field
            label="Hours as text"
            hint="The syntax of OpenStreetMap. Add “; Dec 25 off” for a holiday in every year, or “; 2030 May 10 off” for a single day."
            required
            error={errorOf(HOURS_OPEN)}
            value={text}
            onValue={(next) => set(next, zone)}
          />
          <Field
            label="Time zone"
            required
            options={zoneOptions(zone)}
            error={errorOf(HOURS_TIME_ZONE)}
            value={zone}
            onValue={(next) => set(text, next)}
          />
        </>
      )}
    </>
  );
}
