// The statistics of the chosen period, in groups.
import type {ComponentChild} from "preact";
import {Card} from "../../shared/components";
import {admin} from "../api/client";
import type {CallStats, CallStatsGroup} from "../api/messages";
import {useQuery} from "../api/query";
import {inProject, isOtherProject} from "../api/session";
import {ScoreBadge} from "../calls/Quality";
import {projectScope, useProjectNames} from "../projects/scope";
import {link} from "../shell/location";
import {Loaded, Missing} from "../ui/feedback";
import {capitalized, count, duration, ifSet, number, percent, score, seconds} from "../ui/format";
import {Table, type Column} from "../ui/layout";
import {ago, chosenPeriod} from "./period";

/** The field of ListCallsRequest that selects the calls of a group. */
const CALL_FILTERS: Record<string, string> = {
  trunk: "trunk_id",
  rule: "rule_id",
  reason: "reason",
  agent: "agent_name",
};

const column = (
  title: string,
  cell: (stats: CallStats) => ComponentChild,
  optional = true,
): Column<CallStatsGroup> => ({
  title,
  optional,
  numeric: true,
  cell: ({stats}) => cell(stats),
});

const STATS_COLUMNS = [
  column("Calls", ({attempts}) => number(attempts), false),
  column("Minutes", ({minutes}) => number(Math.round(minutes)), false),
  column("Peak (at most)", ({peak_calls}) => peak_calls && number(peak_calls)),
  column("ASR", ({asr}) => ifSet(asr, percent)),
  column("NER", ({ner}) => ifSet(ner, percent)),
  column("App failed", ({application_failures}) => number(application_failures)),
  column("ACD", ({acd_seconds}) => ifSet(acd_seconds, duration)),
  column("First word", ({first_word_seconds}) => ifSet(first_word_seconds, seconds)),
  column("MOS", ({mos}) => <ScoreBadge mos={mos} />),
];

/** An agent is judged by its conversations, and less by its callers' lines. */
const AGENT_COLUMNS = [
  column("Calls", ({attempts}) => number(attempts), false),
  column("Failed", ({agent_failures}) => number(agent_failures), false),
  column("Minutes", ({minutes}) => number(Math.round(minutes))),
  column("ACD", ({acd_seconds}) => ifSet(acd_seconds, duration)),
  column("First word", ({first_word_seconds}) => ifSet(first_word_seconds, seconds)),
  column("Reply", ({reply_seconds}) => ifSet(reply_seconds, seconds)),
  column("Longest wait", ({longest_wait_seconds}) => ifSet(longest_wait_seconds, seconds)),
  column("Talks", ({agent_talk_share}) => ifSet(agent_talk_share, percent)),
  column("Talked over", ({ignored_interruptions}) => number(ignored_interruptions)),
  column("MOS", ({mos}) => <ScoreBadge mos={mos} />),
];

function groupCell(by: string, {key, name, project}: CallStatsGroup) {
  if (!key) return <span class="text-body-secondary">No {by}</span>;
  if (!CALL_FILTERS[by] && by !== "project") return key;
  const filter = by === "project" ? {projects: "own"} : {[CALL_FILTERS[by]]: key};
  return (
    <a class="fw-medium" href={inProject(project, link("calls", {...filter, period: chosenPeriod().key}))}>
      {name || key}
    </a>
  );
}

/** The main statistics in one line, for tables that are too narrow for their columns. */
function summaryOf({asr, first_word_seconds, mos}: CallStats) {
  const parts = [
    ifSet(asr, (value) => `ASR\u00a0${percent(value)}`),
    ifSet(mos, (value) => `MOS\u00a0${score(value)}`),
    ifSet(first_word_seconds, (value) => `First\u00a0word\u00a0${seconds(value)}`),
  ];
  return parts.filter(Boolean).join(" · ");
}

/** `by` is as in GetCallStatsRequest. */
export function GroupTable({by, aside}: {by: string; aside: ComponentChild}) {
  const {key, lengthMs, words} = chosenPeriod();
  const scope = projectScope();
  const query = useQuery("slow", () => admin("GetCallStats", {...scope, by, since: ago(lengthMs)}), [by, key, scope]);
  const projectName = useProjectNames();
  const cell = (group: CallStatsGroup) => (
    <>
      {groupCell(by, group)}
      {by !== "project" && isOtherProject(group.project) && <small>{projectName(group.project)}</small>}
      <small class="narrow-only">{summaryOf(group.stats)}</small>
    </>
  );
  const columns = [{title: capitalized(by), cell}, ...(by === "agent" ? AGENT_COLUMNS : STATS_COLUMNS)];
  const title = `Calls by ${by}`;
  const leftOut = query.data?.groups_left_out ?? 0;
  return (
    <>
      <Missing gaps={query.data} />
      <Card title={title} aside={aside} flush>
        <Loaded query={query}>
          {({groups}) => (
            <Table
              label={title}
              columns={columns}
              rows={groups}
              keyOf={({project, key}) => `${project}/${key}`}
              empty={`No call has ended in the ${words}.`}
            />
          )}
        </Loaded>
        <small class="card-footer">
          {leftOut > 0 && `Left out: ${count(leftOut, "group")} with fewer calls. `}
          Minutes add up the exact durations, while a project's bill rounds each call up to a whole minute.
          {by !== "agent" && " A peak adds up those of trunks and nodes, which need not have come at once."}
        </small>
      </Card>
    </>
  );
}
