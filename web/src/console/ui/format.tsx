import {now} from "../api/client";
import {poll} from "../api/query";

export const NONE = "–";

export const number = (value: number | string) => Number(value).toLocaleString("en");
export const count = (value: number, one: string, many = `${one}s`) => `${number(value)} ${value === 1 ? one : many}`;
export const gigabytes = (bytes = "0") => `${number((Number(bytes) / 1e9).toFixed(1))} GB`;
export const megabytes = (bytes: string) => `${number((Number(bytes) / 1e6).toFixed(1))} MB`;
export {percent} from "./percent";
export const seconds = (value: number) => `${value.toFixed(1)}\u00a0s`;
export const score = (mos: number) => mos.toFixed(1);
/** Formats a value that a message may lack. */
export const ifSet = (value: number | undefined, format: (value: number) => string) =>
  value == null ? "" : format(value);
export const millisecondsOf = (nanoseconds: string) => Number(nanoseconds) / 1e6;
export const capitalized = (text: string) => text.charAt(0).toUpperCase() + text.slice(1);
/** Capitalizes a text, unless it begins with the name of a setting such as `sip.host`. */
export const sentence = (text: string) => (/^\w+[._]\w/.test(text) ? text : capitalized(text));
/** For a text that a peer chooses, which could use control characters to reverse it. */
export const printable = (text: string) => text.replace(/[\p{Cc}\p{Cf}]/gu, "\ufffd");
export const timeOfDay = (at: string | number) => new Date(at).toLocaleTimeString("en-GB");
export const dateAndTime = (at: string | number) =>
  new Date(at).toLocaleString("en-GB", {dateStyle: "medium", timeStyle: "long"});

/** A day and a time without year and zone: "27 Dec, 09:30". */
export const dayAndTime = (at: string | number) =>
  new Date(at).toLocaleString("en-GB", {day: "numeric", month: "short", hour: "2-digit", minute: "2-digit"});

/** Minutes and seconds: "3:07". */
export function duration(seconds: number) {
  const whole = Math.max(0, Math.round(seconds));
  return `${Math.floor(whole / 60)}:${String(whole % 60).padStart(2, "0")}`;
}

/** A duration in its largest unit, as the command line prints it: "3m". */
export function age(milliseconds: number) {
  const seconds = Math.max(0, milliseconds / 1000);
  const [unit, size] = Object.entries({d: 86_400, h: 3600, m: 60}).find(([, size]) => seconds >= size) ?? ["s", 1];
  return `${Math.floor(seconds / size)}${unit}`;
}

export function Age({at}: {at: string | number}) {
  // Reading the signal renders the age again at each poll.
  void poll.value;
  const time = new Date(at);
  return (
    <time class="text-nowrap" dateTime={time.toISOString()} title={dateAndTime(at)}>
      {age(now() - time.getTime())} ago
    </time>
  );
}

/** The first values of a list, and the number of the others. */
export function abridged(values: string[], shown = 2) {
  const more = values.length - shown;
  return values.slice(0, shown).join(", ") + (more > 0 ? ` and ${number(more)} more` : "");
}

/** A text of the node, which puts commands and fields between backticks. */
export function Prose({text}: {text: string}) {
  return <>{text.split("`").map((part, index) => (index % 2 ? <code>{part}</code> : part))}</>;
}
