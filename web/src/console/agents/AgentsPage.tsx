import {Badge, Card, Field, type Tone} from "../../shared/components";
import {admin} from "../api/client";
import type {AgentWorker, Job} from "../api/messages";
import {useQuery} from "../api/query";
import {GroupTable} from "../statistics/GroupTable";
import {PeriodPicker} from "../statistics/period";
import {RoomLink} from "../rooms/RoomLink";
import {bindParameter} from "../shell/location";
import {Loaded, Missing} from "../ui/feedback";
import {Age, millisecondsOf, number, percent} from "../ui/format";
import {Bar, Page, type Column} from "../ui/layout";
import {SearchedTable} from "../ui/SearchedTable";

const JOB_STATES: Record<string, [Tone, string]> = {
  JS_PENDING: ["warning", "Pending"],
  JS_RUNNING: ["success", "Running"],
  JS_SUCCESS: ["secondary", "Finished"],
  JS_FAILED: ["danger", "Failed"],
};

const agentCell = ({agent_name, id}: AgentWorker | Job) => (
  <>
    <strong>{agent_name || "Unnamed"}</strong>
    <small>{id}</small>
  </>
);

const jobCell = (job: Job) => (
  <>
    {agentCell(job)}
    <small class="narrow-only">{job.room && <RoomLink name={job.room.name} />}</small>
  </>
);

function jobState({state}: Job) {
  const [tone, text] = JOB_STATES[state?.status ?? "JS_PENDING"] ?? ["secondary", state?.status];
  return (
    <>
      <Badge tone={tone}>{text}</Badge>
      <small>{state?.error}</small>
    </>
  );
}

const WORKER_COLUMNS: Column<AgentWorker>[] = [
  {title: "Agent", cell: agentCell},
  {title: "State", cell: ({full}) => <Badge tone={full ? "warning" : "success"}>{full ? "Full" : "Available"}</Badge>},
  {title: "Deployment", optional: true, cell: ({deployment}) => deployment},
  {
    title: "Load",
    optional: true,
    cell: ({load_percent, full}) => (
      <>
        {percent(load_percent / 100)}
        <Bar share={load_percent / 100} tone={full ? "warning" : "primary"} />
      </>
    ),
  },
  {title: "Jobs", numeric: true, cell: ({jobs}) => number(jobs)},
];

const JOB_COLUMNS: Column<Job>[] = [
  {title: "Agent", cell: jobCell},
  {title: "State", cell: jobState},
  {title: "Room", optional: true, cell: ({room}) => room && <RoomLink name={room.name} />},
  {title: "Worker", optional: true, cell: ({state}) => state?.worker_id},
  {
    title: "Started",
    optional: true,
    cell: ({state}) => Number(state?.started_at) && <Age at={millisecondsOf(state!.started_at)} />,
  },
];

export function AgentsPage() {
  const query = useQuery("live", () => admin("ListAgents", {}));
  const keyOf = ({id}: AgentWorker | Job) => id;
  return (
    <Page title="Agents" summary="Workers connect to a node, and get a job for each room that asks for their agent.">
      <div class="filters" role="search">
        <Field label="Search" placeholder="Agent, room or id" {...bindParameter("search")} />
      </div>
      <Missing subject="jobs" gaps={query.data} />
      <Card title="Workers" flush>
        <Loaded query={query}>
          {({workers}) => (
            <SearchedTable
              label="Workers"
              columns={WORKER_COLUMNS}
              rows={workers}
              keyOf={keyOf}
              empty="No worker is connected."
            />
          )}
        </Loaded>
      </Card>
      <Card title="Jobs of open rooms" flush>
        <Loaded query={query}>
          {({jobs}) => (
            <SearchedTable
              label="Jobs"
              columns={JOB_COLUMNS}
              rows={jobs.toReversed()}
              keyOf={keyOf}
              empty="No open room has a job."
            />
          )}
        </Loaded>
      </Card>
      <GroupTable by="agent" aside={<PeriodPicker />} />
    </Page>
  );
}
