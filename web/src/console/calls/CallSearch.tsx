// The search for calls. Its parameters have the names of ListCallsRequest, apart from `period` and `projects`.
import {X} from "lucide-preact";
import {Button, Field} from "../../shared/components";
import {ApiError} from "../../shared/twirp";
import {admin} from "../api/client";
import type {Call} from "../api/messages";
import {useQuery} from "../api/query";
import {useTrunks} from "../catalog/objects";
import {projectScope} from "../projects/scope";
import {DAY_MS, PERIODS, ago, findPeriod} from "../statistics/period";
import {bindParameter, link, route, setParameters, type Parameters} from "../shell/location";
import {capitalized} from "../ui/format";
import {TimeField} from "../ui/TimeField";
import {periodErrors, readTime} from "../ui/times";
import {FAIR_SCORE, GOOD_SCORE} from "./Quality";

type Options = [string, string][];

/** The reasons of this time are offered. */
const REASONS_MS = 30 * DAY_MS;
/** The value of `period` with which `since` and `until` are shown. */
const RANGE = "range";
/** Filters that links on other pages set. */
const LINKED_FILTERS = {
  from: "From",
  to: "To",
  room_name: "Room",
  rule_id: "Rule",
  agent_name: "Agent",
  node_id: "Node",
};
const TIMES: Options = [
  ...PERIODS.map(({key, words}): Options[0] => [key, capitalized(words)]),
  [RANGE, "Since and until"],
];
const DIRECTIONS: Options = [
  ["inbound", "Inbound"],
  ["outbound", "Outbound"],
];
const QUALITIES: Options = [
  [`${GOOD_SCORE}`, `MOS up to ${GOOD_SCORE}`],
  [`${FAIR_SCORE}`, `Poor: up to ${FAIR_SCORE}`],
];
const STATUSES: Options = [
  ["2", "2xx Answered"],
  ["4", "4xx Rejected"],
  ["403", "403 Forbidden"],
  ["404", "404 Not Found"],
  ["408", "408 Timeout"],
  ["480", "480 Unavailable"],
  ["486", "486 Busy"],
  ["487", "487 Cancelled"],
  ["488", "488 Not Acceptable"],
  ["5", "5xx Server failure"],
  ["503", "503 Unavailable"],
  ["6", "6xx Global failure"],
];

/** People also paste Tandem's own id of a call, which logs and webhooks show. ListCalls knows only SIP's Call-ID. */
async function toSipCallId(id: string) {
  if (!id.startsWith("SCL_")) return id;
  try {
    return (await admin("GetCall", {call_id: id})).sip_call_id || id;
  } catch (error) {
    if (error instanceof ApiError && ["not_found", "invalid_argument"].includes(error.code)) return id;
    throw error;
  }
}

/** The errors of the fields for times, which the browser reads because only it knows the user's zone. */
export function timeErrors({period, since, until}: Parameters) {
  const isKnown = !period || TIMES.some(([key]) => key === period);
  return {...periodErrors(since, until), period: isKnown ? undefined : `"${period}" is not a period: choose one.`};
}

/** The fields of a ListCallsRequest. A period ends now, so each call of this function may give another start. */
export async function requestOf({period, projects: _, since = "", until = "", sip_call_id, ...others}: Parameters) {
  const lengthMs = findPeriod(period)?.lengthMs;
  return {
    ...others,
    ...projectScope(),
    since: lengthMs ? ago(lengthMs) : readTime(since, "start"),
    until: readTime(until, "end"),
    sip_call_id: sip_call_id && (await toSipCallId(sip_call_id.trim())),
  };
}

/** A selection that also shows a value of the URL that is not among its options. */
function Choice({label, name, options}: {label: string; name: string; options: Options}) {
  const binding = bindParameter(name);
  const all = new Map([["", "Any"], ...options]);
  if (!all.has(binding.value)) all.set(binding.value, binding.value);
  return <Field label={label} options={[...all]} {...binding} />;
}

const RangeField = ({label, name}: {label: string; name: "since" | "until"}) => (
  <TimeField
    label={label}
    edge={name === "since" ? "start" : "end"}
    error={timeErrors(route.value.parameters)[name]}
    value={route.value.parameters[name]}
    onValue={(time) => setParameters({period: RANGE, [name]: time})}
  />
);

function TimeFields() {
  const {period, since, until} = route.value.parameters;
  const value = period ?? (since || until ? RANGE : "");
  return (
    <>
      <Field
        label="Time"
        options={[["", "Any"], ...TIMES]}
        value={value}
        error={timeErrors(route.value.parameters).period}
        onValue={(period) => setParameters({period, since: "", until: ""})}
      />
      {(value === RANGE || since || until) && (
        <>
          <RangeField label="Since" name="since" />
          <RangeField label="Until" name="until" />
        </>
      )}
    </>
  );
}

/** The statistics lack the refused calls of strangers, so the reasons of the listed calls are added. */
function useReasons(listed: Call[]): Options {
  const scope = projectScope();
  const load = () => admin("GetCallStats", {...scope, by: "reason", since: ago(REASONS_MS)});
  const {data} = useQuery("once", load, [scope]);
  const reasons = new Set([...(data?.groups.map(({key}) => key) ?? []), ...listed.map(({reason}) => reason)]);
  return [...reasons]
    .filter(Boolean)
    .sort()
    .map((reason) => [reason, reason]);
}

export function CallSearch({listed, numberError}: {listed: Call[]; numberError?: string}) {
  const {parameters} = route.value;
  const trunks = [...useTrunks().values()].map(({id, name, kind}): Options[0] => [
    id,
    `${name} (${kind.name.replace("_trunk", "")})`,
  ]);
  const reasons = useReasons(listed);
  return (
    <div class="vstack gap-2 flex-grow-0" role="search">
      <div class="search-fields">
        <Field label="Number" placeholder="+4930… or a part" error={numberError} {...bindParameter("number")} />
        <Field label="Call-ID" placeholder="SIP's, or SCL_…" {...bindParameter("sip_call_id")} />
        <Choice label="Trunk" name="trunk_id" options={trunks} />
        <Choice label="Direction" name="direction" options={DIRECTIONS} />
        <Choice label="Status" name="final_status" options={STATUSES} />
        <Choice label="Reason" name="reason" options={reasons} />
        <Choice label="Quality" name="max_mos" options={QUALITIES} />
        <TimeFields />
      </div>
      {Object.keys(parameters).some((name) => name !== "page") && (
        <div class="actions">
          {Object.entries(LINKED_FILTERS).map(
            ([name, title]) =>
              parameters[name] && (
                <Button icon={X} title="Remove this filter" onClick={() => setParameters({[name]: ""})}>
                  <span class="text-wrap">
                    {title}: {parameters[name]}
                  </span>
                </Button>
              ),
          )}
          <a class="py-1" href={link("calls")}>
            Clear the search
          </a>
        </div>
      )}
    </div>
  );
}
