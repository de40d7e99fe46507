import {Badge, Card} from "../../shared/components";
import type {ClusterStatus, FloatingIp, GatewayAddress, Member} from "../api/messages";
import {may} from "../api/session";
import {link} from "../shell/location";
import {Loaded} from "../ui/feedback";
import {NONE, abridged, age, count, dateAndTime, gigabytes, number} from "../ui/format";
import {Bar, Facts, Stat, Page, Table, type Column} from "../ui/layout";
import {JoinTokens} from "./JoinTokens";
import {NodeActions} from "./NodeActions";
import {VaultCard} from "./VaultCard";
import {NodeState, cluster, isLost, regionOf, stateOf} from "./status";

export const liveCalls = (members: Member[]) =>
  members.reduce((sum, member) => sum + (isLost(member) ? 0 : member.load!.calls), 0);
export const readyNodes = (members: Member[]) =>
  `${members.filter((member) => stateOf(member) === "ready").length} of ${members.length}`;

const milliseconds = (value: number) => `${number(value.toFixed(value < 10 ? 1 : 0))} ms`;

function describeSkew(skewMs: number, ownId: string) {
  if (Math.abs(skewMs) < 1) return "Less than 1 ms";
  return `${milliseconds(Math.abs(skewMs))} ${skewMs > 0 ? "ahead of" : "behind"} node ${ownId}`;
}

const describeAddress = ({transport, ip, port}: GatewayAddress) =>
  `${transport} ${ip.includes(":") ? `[${ip}]` : ip}:${port}`;

/** `ownId` is the answering node, which measures the round trips and compares the clocks with its own. */
function NodeCard({member, ownId}: {member: Member; ownId: string}) {
  const {load, lag, certificate, node_id, round_trip_ms, clock_skew_ms, sip_addresses = []} = member;
  const current = !isLost(member) && load;
  const facts = {
    Region: member.region,
    Roles: member.roles.join(", "),
    Revision: load?.revision,
    Journal: member.journal_differs && <Badge tone="danger">Differs</Badge>,
    Lag: lag == null ? "Unknown" : count(Number(lag), "log entry", "log entries"),
    "Round trip": current && round_trip_ms != null && `${milliseconds(round_trip_ms)} from node ${ownId}`,
    "Clock skew": current && clock_skew_ms != null && describeSkew(clock_skew_ms, ownId),
    Calls: current && (
      <>
        <a href={link("calls", {node_id, which: "live"})}>
          {number(current.calls)} of {number(current.most_calls)}
        </a>
        <Bar share={current.calls / (current.most_calls || 1)} />
      </>
    ),
    Processor: current && (
      <>
        {Math.round(current.cpu_permille / 10)} %<Bar share={current.cpu_permille / 1000} />
      </>
    ),
    Disk: current && current.disk_total_bytes && (
      <>
        {gigabytes(current.disk_free_bytes)} of {gigabytes(current.disk_total_bytes)} free
        <Bar share={1 - Number(current.disk_free_bytes) / Number(current.disk_total_bytes)} />
      </>
    ),
    Uptime: current && current.uptime_s && age(Number(current.uptime_s) * 1000),
    "Last report": load ? `${age(Number(load.heard_ms))} ago` : "Never",
    "Certificate expires": certificate && dateAndTime(certificate.expires_at),
    CA: certificate && (certificate.authority === "files" ? "Files of [cluster.tls]" : certificate.authority),
    Address: member.http,
    SIP:
      current &&
      sip_addresses.length > 0 &&
      sip_addresses.map(describeAddress).map((text) => <div key={text}>{text}</div>),
    Version: load?.version,
  };
  const role = member.is_leader ? (
    <Badge tone="primary">Leader</Badge>
  ) : (
    <Badge>{member.is_voter ? (current && cluster.value?.leader_id ? "Follower" : "Voter") : "Learner"}</Badge>
  );
  return (
    <Card
      title={`Node ${node_id}`}
      aside={
        <span class="actions">
          {role}
          <NodeState member={member} />
        </span>
      }
    >
      <Facts facts={facts} />
      <NodeActions member={member} />
    </Card>
  );
}

const REGION_COLUMNS: Column<Member[]>[] = [
  {title: "Region", cell: ([first]) => <strong>{first.region}</strong>},
  {title: "Ready nodes", cell: readyNodes},
  {title: "Live calls", cell: (members) => number(liveCalls(members))},
];

function describeHolders({holder_ids}: FloatingIp) {
  if (holder_ids.length === 1) return `Node ${holder_ids[0]}`;
  return (
    <Badge tone="danger">
      {holder_ids.length === 0 ? "No running node" : `Several nodes: ${holder_ids.join(", ")}`}
    </Badge>
  );
}

const FLOATING_IP_COLUMNS: Column<FloatingIp>[] = [
  {title: "Address", cell: ({ip}) => <strong>{ip}</strong>},
  {title: "Now at", cell: describeHolders},
  {title: "Possible nodes", cell: ({candidate_ids}) => candidate_ids.join(", ")},
];

function Cluster({status: {members, floating_ips = [], leader_id, term, revision, node_id}}: {status: ClusterStatus}) {
  const regions = [...new Set(members.map((member) => member.region))].sort();
  const lags = members.flatMap(({lag}) => (lag == null ? [] : [Number(lag)]));
  return (
    <>
      <div class="stats">
        <Stat label="Ready nodes" value={readyNodes(members)} note={abridged(regions, 3)} />
        <Stat
          label="Leader"
          value={leader_id ? `Node ${leader_id}` : "None"}
          note={leader_id ? `In ${regionOf(leader_id)}, term ${term}` : "Changes need a majority of the voters"}
        />
        <Stat label="Revision" value={number(revision)} note={`Applied by node ${node_id}`} />
        <Stat
          label="Largest lag"
          value={lags.length > 0 ? number(Math.max(...lags)) : NONE}
          note="Log entries behind the leader"
        />
      </div>
      <div class="tiles">
        {members.map((member) => (
          <NodeCard key={member.node_id} member={member} ownId={node_id} />
        ))}
      </div>
      {floating_ips.length > 0 && (
        <Card title="Floating addresses" flush>
          <Table
            label="Floating addresses"
            columns={FLOATING_IP_COLUMNS}
            rows={floating_ips}
            empty="No node has sip.floating_ips."
          />
        </Card>
      )}
      <Card title="Regions" flush>
        <Table
          label="Regions"
          columns={REGION_COLUMNS}
          rows={regions.map((region) => members.filter((member) => member.region === region))}
          empty='This node belongs to no cluster. Run "tandem cluster init" or "tandem cluster join".'
        />
      </Card>
      <VaultCard />
    </>
  );
}

const WriteState = ({canWrite}: {canWrite: boolean}) =>
  canWrite ? <Badge tone="success">Accepts changes</Badge> : <Badge tone="danger">Rejects changes</Badge>;

export function ClusterPage() {
  return (
    <Page
      title="Cluster"
      summary="Nodes, regions and the progress of replication."
      actions={cluster.value && <WriteState canWrite={cluster.value.can_write} />}
    >
      <Loaded query={{data: cluster.value}}>{(status) => <Cluster status={status} />}</Loaded>
      {may.value.operate && cluster.value?.cluster && <JoinTokens />}
    </Page>
  );
}
