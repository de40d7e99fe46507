// Weekly opening hours, and their text in the syntax of OpenStreetMap.

export const WEEKDAYS = ["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"];
const CODES = WEEKDAYS.map((day) => day.slice(0, 2));

export interface Period {
  /** Ascending indexes into WEEKDAYS, and never empty. */
  days: number[];
  /** Such as "09:00". Empty while the user types it. */
  from: string;
  to: string;
}

export interface Week {
  periods: Period[];
  /** The closed days after the periods, such as "; Dec 25 off". */
  exceptions: string;
}

const TIME = "((?:[01]\\d|2[0-3]):[0-5]\\d|)";
const PERIOD = new RegExp(`^(\\S+) ${TIME}-${TIME}$`);
const EXCEPTIONS = /(; [^;:]+ off)*$/;

/** Such as "Mo-We,Fr". */
function formatDays(days: number[]) {
  const lasts = days.filter((day) => !days.includes(day + 1));
  return days
    .filter((day) => !days.includes(day - 1))
    .map((first, index) => (first === lasts[index] ? CODES[first] : `${CODES[first]}-${CODES[lasts[index]]}`))
    .join(",");
}

function parseDays(text: string) {
  const ranges = text.split(",").map((range) => range.split("-").map((code) => CODES.indexOf(code)));
  return [...CODES.keys()].filter((day) => ranges.some(([first, last = first]) => first <= day && day <= last));
}

export function formatWeek({periods, exceptions}: Week) {
  const days = periods.flatMap((period) => period.days);
  const mayShareDay = new Set(days).size < days.length || periods.some(({from, to}) => to <= from);
  // After ";" a period replaces the earlier times of its days, even those that began the day before. After "," it adds to them.
  const separator = mayShareDay ? ", " : "; ";
  return periods.map(({days, from, to}) => `${formatDays(days)} ${from}-${to}`).join(separator) + exceptions;
}

/** Undefined unless `formatWeek` gives exactly this text, so that the controls never change the meaning of other hours. */
export function parseWeek(text: string): Week | undefined {
  const periods = text
    .replace(EXCEPTIONS, "")
    .split(/[;,] /)
    .map((part) => {
      const [, days = "", from, to] = PERIOD.exec(part) ?? [];
      return {days: parseDays(days), from, to};
    });
  const week = {periods, exceptions: EXCEPTIONS.exec(text)?.[0] ?? ""};
  return periods.every(({days}) => days.length > 0) && formatWeek(week) === text ? week : undefined;
}

/** A period keeps its last day, because times without a day apply to all days. */
export function withDay(period: Period, day: number, isOpen: boolean): Period {
  const days = [...CODES.keys()].filter((other) => (other === day ? isOpen : period.days.includes(other)));
  return days.length > 0 ? {...period, days} : period;
}

/** Adds times on the first day that has none, or else on Monday. */
export function withNewPeriod(week: Week): Week {
  const day = [...CODES.keys()].find((day) => !week.periods.some(({days}) => days.includes(day))) ?? 0;
  return {...week, periods: [...week.periods, {days: [day], from: "09:00", to: "12:00"}]};
}

const MONTHS = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];
const CLOSED_DATE = new RegExp(`; (\\d{4}) (${MONTHS.join("|")}) (\\d\\d) off(?=;|$)`, "g");

/** The date in a time zone, such as "2027-01-04". Swedish has the format of ISO 8601. */
export const dateIn = (timeZone: string, time = new Date()) => time.toLocaleDateString("sv", {timeZone});

/** The node may know newer zones than the browser. */
export function isKnownZone(zone: string) {
  try {
    return Boolean(dateIn(zone));
  } catch {
    return false;
  }
}

function closingOf(date: string) {
  const [year, month, day] = date.split("-");
  return `; ${year} ${MONTHS[Number(month) - 1]} ${day} off`;
}

export const isClosedOn = (text: string, date: string) => text.endsWith(closingOf(date));

/** Also drops the closed dates before `today`, because the node limits the length of the text. */
export function withToday(text: string, today: string, isClosed: boolean) {
  const rest = text.trim().replace(CLOSED_DATE, (closing, year, month, day) => {
    const date = `${year}-${String(MONTHS.indexOf(month) + 1).padStart(2, "0")}-${day}`;
    return date > today ? closing : "";
  });
  return isClosed ? rest + closingOf(today) : rest;
}
