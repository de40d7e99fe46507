import {Card, Empty} from "../../shared/components";
import {admin} from "../api/client";
import type {Call, CallStats, HistoryEntry, Member} from "../api/messages";
import {useQuery} from "../api/query";
import {may} from "../api/session";
import {blameLabel, blameTone, hasFailed} from "../blame";
import {CallTable, failureCause} from "../calls/CallTable";
import {useLatestCalls} from "../calls/latest";
import {PeriodPicker} from "../statistics/period";
import {PeriodCharts, PeriodStats, useSteps} from "../statistics/PeriodStats";
import {TroubledApplications} from "../statistics/TroubledApplications";
import {TroubledTrunks} from "../statistics/TroubledTrunks";
import {authorOf} from "../history/Changes";
import {summarize} from "../history/summary";
import {FirstSteps} from "../numbers/FirstSteps";
import {link} from "../shell/location";
import {Loaded, Missing} from "../ui/feedback";
import {Age, NONE, Prose, count, number} from "../ui/format";
import {Bar, Stat, Page, Table, type Column} from "../ui/layout";
import {WebhookWarnings} from "../webhooks/FailingReceivers";
import {liveCalls, readyNodes} from "./ClusterPage";
import {HealthWarnings} from "./health";
import {NodeState, cluster, isLost} from "./status";

const SHOWN_CALLS = 7;
const SHOWN_REASONS = 4;
const SHOWN_CHANGES = 4;

const NODE_COLUMNS: Column<Member>[] = [
  {
    title: "Node",
    cell: ({node_id, region, is_leader}) => (
      <>
        <strong>{node_id}</strong> · {region}
        {is_leader && " · leader"}
      </>
    ),
  },
  {title: "State", cell: (member) => <NodeState member={member} />},
  {title: "Calls", cell: (member) => (isLost(member) ? NONE : number(liveCalls([member])))},
  {title: "Lag", cell: (member) => member.lag},
];

function Stats({stats}: {stats?: CallStats}) {
  if (!may.value.readCluster) {
    return (
      <div class="stats">
        <PeriodStats stats={stats} />
      </div>
    );
  }
  const members = cluster.value?.members;
  return (
    <div class="stats six">
      <Stat label="Live calls" value={members ? number(liveCalls(members)) : NONE} note="On all reachable nodes" />
      <PeriodStats stats={stats} />
      <Stat
        label="Ready nodes"
        value={members ? readyNodes(members) : NONE}
        note={members && `In ${count(new Set(members.map(({region}) => region)).size, "region")}`}
      />
    </div>
  );
}

function Reasons({failed}: {failed: Call[]}) {
  if (failed.length === 0) return <Empty>No recent call has failed.</Empty>;
  const groups = [...new Set(failed.map((call) => call.failure))].map((failure) =>
    failed.filter((call) => call.failure === failure),
  );
  return (
    <>
      {groups
        .sort((one, other) => other.length - one.length)
        .slice(0, SHOWN_REASONS)
        .map(({0: call, length}) => (
          <div key={call.failure}>
            <div class="actions justify-content-between">
              <a class="fw-medium" href={link("calls", {reason: call.failure})}>
                {call.failure}
              </a>
              <strong>{length}</strong>
            </div>
            <Bar share={length / failed.length} tone={blameTone(call)} />
            <small>
              {blameLabel(call)}
              {length > 1 && " (latest call)"}: <Prose text={failureCause(call)} />
            </small>
          </div>
        ))}
    </>
  );
}

function LatestChanges() {
  const query = useQuery("revision", () => admin("ListHistory", {limit: SHOWN_CHANGES, former_values: true}));
  const row = (entry: HistoryEntry) => (
    <li key={entry.revision} class="list-group-item">
      <a class="fw-medium" href={link("history", {until: entry.revision})}>
        {summarize(entry)}
      </a>
      <small>
        <Age at={entry.recorded_at} /> by {authorOf(entry)}
        {entry.comment && `: ${entry.comment}`}
      </small>
    </li>
  );
  return (
    <Card title="Latest changes" aside={<a href={link("history")}>All changes</a>} flush>
      <Loaded query={query}>
        {({entries}) =>
          entries.length > 0 ? (
            <ol class="list-group list-group-flush">{entries.map(row)}</ol>
          ) : (
            <Empty>No changes yet.</Empty>
          )
        }
      </Loaded>
    </Card>
  );
}

export function OverviewPage() {
  const query = useLatestCalls();
  const stats = useSteps();
  return (
    <Page title="Overview" summary="Calls, failures and changes across the cluster." actions={<PeriodPicker />}>
      {/* Users who only place calls need no rule, but a newcomer's first calls are rejected. */}
      {query.data?.calls.every((call) => !call.answered_at) && <FirstSteps />}
      <Missing gaps={stats.data?.problems?.length ? stats.data : query.data} />
      <HealthWarnings />
      <WebhookWarnings />
      <Stats stats={stats.data?.total?.stats} />
      <TroubledApplications by="rule" />
      <TroubledApplications by="agent" />
      <TroubledTrunks latest={query} />
      <PeriodCharts query={stats} />
      <div class="columns">
        <div class="vstack gap-3">
          <Card title="Latest calls" aside={<a href={link("calls")}>All calls</a>} flush>
            <Loaded query={query}>
              {({calls}) => <CallTable calls={calls.slice(0, SHOWN_CALLS)} empty="No calls yet." />}
            </Loaded>
          </Card>
          {may.value.readCluster && (
            <Card title="Nodes" aside={<a href={link("cluster")}>Details</a>} flush>
              <Loaded query={{data: cluster.value}}>
                {({members}) => (
                  <Table label="Nodes" columns={NODE_COLUMNS} rows={members} empty="This node belongs to no cluster." />
                )}
              </Loaded>
            </Card>
          )}
        </div>
        <div class="vstack gap-3">
          <Card
            title="Why calls fail"
            aside={query.data && <small>Among {count(query.data.calls.length, "recent call")}</small>}
          >
            <Loaded query={query}>{({calls}) => <Reasons failed={calls.filter(hasFailed)} />}</Loaded>
          </Card>
          <LatestChanges />
        </div>
      </div>
    </Page>
  );
}
