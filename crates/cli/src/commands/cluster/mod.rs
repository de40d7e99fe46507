//! Creates a cluster, shows it, and changes its members.

mod authority;
mod cert;
mod gateways;
mod token;

use std::io::Write;
use std::time::{Duration, Instant};

use clap::{Args, Subcommand};
use jiff::SignedDuration;
use serde::Serialize;
use tandem_wire::admin::{
    ClusterDemoteRequest, ClusterInitRequest, ClusterMember, ClusterPromoteRequest,
    ClusterRemoveRequest, ClusterRepairRequest, ClusterStatusRequest, ClusterStatusResponse,
    ClusterTransferLeaderRequest, DrainRequest, NodeLoad,
};

use self::authority::AuthorityCommand;
use self::cert::CertCommand;
use self::gateways::GatewaysArgs;
use self::token::JoinTokenCommand;
use crate::CliError;
use crate::age::span;
use crate::args::Common;
use crate::client::{Client, ClientError, Connection, Method, Received, field, methods};
use crate::output::table::{Cell, Column, plain, record};
use crate::output::{Output, show};
use crate::progress::Progress;
use crate::view::View;

const MEMBERS: &[Column<ClusterMember>] = &[
    ("ID", |member| Cell::text(&member.node_id)),
    ("REGION", |member| Cell::text(&member.region)),
    ("ROLES", |member| Cell::text(&member.roles)),
    ("VOTER", |member| Cell::text(&member.is_voter)),
    ("LEADER", |member| Cell::text(&member.is_leader)),
    ("REVISION", |member| load_cell(member, |load| load.revision)),
    ("LAG", |member| Cell::text(&member.lag)),
    ("RTT", |member| {
        Cell::text(&member.round_trip_ms.map(|ms| format!("{ms:.0}ms")))
    }),
    ("STATE", |member| {
        load_cell(member, |load| load.state.clone())
    }),
    // The calls in the last report of a lost node have moved to other nodes, or have ended.
    ("CALLS", |member| {
        load_cell(member, |load| (load.state != "away").then_some(load.calls))
    }),
    ("ADDRESS", |member| Cell::text(&member.address)),
    ("VERSION", |member| {
        load_cell(member, |load| load.version.clone())
    }),
];

const WIDE: &[Column<ClusterMember>] = &[
    ("SKEW", |member| {
        Cell::text(&member.clock_skew_ms.map(signed_millis))
    }),
    ("COUNTRIES", |member| Cell::text(&member.countries)),
    ("HTTP", |member| Cell::text(&member.http)),
    ("UPTIME", |member| load_cell(member, uptime)),
    ("DISK FREE", |member| load_cell(member, disk_free)),
    ("AUTHORITY", |member| {
        Cell::text(&member.certificate.as_ref().map(|one| &one.authority))
    }),
    ("CERT EXPIRES", |member| {
        Cell::text(&member.certificate.as_ref().map(|one| &one.expires_at))
    }),
    ("SCHEMA", |member| {
        load_cell(member, |load| load.schema_level)
    }),
    ("COMPACTED", |member| {
        load_cell(member, |load| load.oldest_revision)
    }),
    ("CALL LIMIT", |member| {
        load_cell(member, |load| load.most_calls)
    }),
    ("CPU ‰", |member| {
        load_cell(member, |load| load.cpu_permille)
    }),
];

/// How long a new node may take to catch up with the log.
const CATCH_UP: Duration = Duration::from_secs(600);
/// How often its lag is polled meanwhile.
const CATCH_UP_POLL: Duration = Duration::from_millis(200);
/// Maximum lag of a new voter in log entries: a quorum that needs this voter waits for them.
const CAUGHT_UP: u64 = 1_000;

/// Commands for a cluster and its nodes.
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Create the certificates that nodes need to trust each other
    #[command(subcommand)]
    Cert(CertCommand),
    /// Replace the CA that signs the certificates of nodes
    #[command(subcommand)]
    Authority(AuthorityCommand),
    /// Show the members with roles, regions, leader, lag, round trip, clock skew, version, uptime and free disk
    Status(View),
    /// List the ready gateways with their SIP addresses, as a table or as DNS records
    Gateways(GatewaysArgs),
    /// Create a cluster with the node at --url as its first voter
    Init(Common),
    /// Create, list and revoke the tokens with which nodes join
    #[command(subcommand)]
    Token(JoinTokenCommand),
    /// Add a running node to the cluster
    Join(JoinArgs),
    /// Remove the node at --url from its cluster
    Leave(LeaveArgs),
    /// Make a learner a voter
    #[command(visible_alias = "add-voter")]
    Promote(MemberArgs),
    /// Make a voter a learner
    Demote(MemberArgs),
    /// Remove a member from the cluster, even one that is lost for good
    Remove(RemoveArgs),
    /// Transfer leadership to a voter
    TransferLeader(MemberArgs),
    /// Keep one of several journals that differ; the other nodes save theirs and replace it at their next start
    Repair(RepairArgs),
    /// Make a node reject new calls and rooms, while its current ones continue or move to other nodes
    Drain(DrainArgs),
    /// Let a drained node take calls and rooms again
    Undrain(NodeArgs),
}

/// Arguments of `cluster drain`.
#[derive(Clone, Debug, Args)]
pub struct DrainArgs {
    /// Also move the node's current calls and rooms to other nodes
    #[arg(long)]
    pub hand_over: bool,
    /// Stay drained after a restart too, until `tandem cluster undrain`
    #[arg(long)]
    pub keep: bool,
    /// The node to drain.
    #[command(flatten)]
    pub node: NodeArgs,
}

/// The node of `cluster drain` and `cluster undrain`.
#[derive(Clone, Debug, Args)]
pub struct NodeArgs {
    /// Id of the node [default: the node at --url]
    #[arg(value_name = "ID")]
    pub id: Option<u64>,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of `cluster repair`.
#[derive(Clone, Debug, Args)]
pub struct RepairArgs {
    /// Id of the node whose journal is kept
    #[arg(long, value_name = "ID")]
    pub keep: u64,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of `cluster join`.
#[derive(Clone, Debug, Args)]
pub struct JoinArgs {
    /// HTTP address of the new node, such as http://10.0.0.2:7880
    #[arg(value_name = "URL")]
    pub node: String,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Arguments of the commands that change one member.
#[derive(Clone, Debug, Args)]
pub struct MemberArgs {
    /// Id of the node
    #[arg(value_name = "ID")]
    pub id: u64,
    /// Connection to any node of the cluster, and output options.
    #[command(flatten)]
    pub common: Common,
}

/// Options of `tandem cluster remove`.
#[derive(Clone, Debug, Args)]
pub struct RemoveArgs {
    #[command(flatten)]
    member: MemberArgs,
    #[command(flatten)]
    force: Force,
}

/// Options of `tandem cluster leave`.
#[derive(Clone, Debug, Args)]
pub struct LeaveArgs {
    #[command(flatten)]
    force: Force,
    #[command(flatten)]
    common: Common,
}

#[derive(Clone, Debug, Args)]
struct Force {
    /// Remove the node even if it has the last copy of call records, webhook events or audit entries
    #[arg(long)]
    force: bool,
}

pub(crate) fn run(command: ClusterCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        ClusterCommand::Cert(command) => cert::run(&command, out),
        ClusterCommand::Authority(command) => authority::run(&command, out),
        ClusterCommand::Status(view) => view.show(
            &methods::CLUSTER_STATUS,
            &ClusterStatusRequest {},
            out,
            render,
        ),
        ClusterCommand::Gateways(args) => gateways::run(&args, out),
        ClusterCommand::Init(common) => {
            let status = Client::new(&common.connection)?
                .call(&methods::CLUSTER_INIT, &ClusterInitRequest {})?;
            show(&common.output, status.json(), out, |_| {
                "the cluster is created, with this node as its first voter\n".to_owned()
            })
        }
        ClusterCommand::Drain(args) => drain(&args, out),
        ClusterCommand::Undrain(args) => undrain(&args, out),
        ClusterCommand::Token(command) => token::run(&command, out),
        ClusterCommand::Join(args) => join(&args, out),
        ClusterCommand::Repair(args) => repair(&args, out),
        ClusterCommand::Leave(args) => leave(&args, out),
        ClusterCommand::Promote(args) => {
            let request = ClusterPromoteRequest { node_id: args.id };
            change_member(
                &args,
                &methods::CLUSTER_PROMOTE,
                &request,
                "is a voter",
                out,
            )
        }
        ClusterCommand::Demote(args) => {
            let request = ClusterDemoteRequest { node_id: args.id };
            change_member(
                &args,
                &methods::CLUSTER_DEMOTE,
                &request,
                "is no longer a voter",
                out,
            )
        }
        ClusterCommand::Remove(args) => {
            let request = ClusterRemoveRequest {
                node_id: args.member.id,
                force: args.force.force,
            };
            change_member(
                &args.member,
                &methods::CLUSTER_REMOVE,
                &request,
                "has been removed",
                out,
            )
        }
        ClusterCommand::TransferLeader(args) => {
            let request = ClusterTransferLeaderRequest { node_id: args.id };
            change_member(
                &args,
                &methods::CLUSTER_TRANSFER_LEADER,
                &request,
                "is the leader",
                out,
            )
        }
    }
}

/// Each request has a new client, because a token expires while a node catches up.
fn status_of(node: &Connection) -> Result<Received<ClusterStatusResponse>, ClientError> {
    Client::new(node)?.call(&methods::CLUSTER_STATUS, &ClusterStatusRequest {})
}

fn change_member<Req: Serialize>(
    args: &MemberArgs,
    method: &Method<Req, ClusterStatusResponse>,
    request: &Req,
    done: &str,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let status = Progress::during("changing the cluster", || {
        Client::new(&args.common.connection)?.call(method, request)
    })?;
    show(&args.common.output, status.json(), out, |_| {
        format!("node {} {done}\n", args.id)
    })
}

fn drain(args: &DrainArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let node = &args.node;
    let request = DrainRequest {
        hand_over: args.hand_over,
        keep: args.keep,
        ..drain_request(node)
    };
    let status = Client::new(&node.common.connection)?.call(&methods::DRAIN, &request)?;
    let id = node.id.unwrap_or(status.node_id);
    // A node of the former release ignores the field. For another node, the asked one has checked this.
    if args.keep && id == status.node_id && !status.is_drain_kept {
        let text = format!("node {id} is drained only until its restart: upgrade it first");
        return Err(CliError::Input(text));
    }
    let more = if args.hand_over {
        ", and hands its current ones to other nodes"
    } else {
        ""
    };
    show(&node.common.output, status.json(), out, |_| {
        format!("node {id} takes no new calls and rooms{more}\n")
    })
}

fn undrain(node: &NodeArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = drain_request(node);
    let status = Client::new(&node.common.connection)?.call(&methods::UNDRAIN, &request)?;
    let id = node.id.unwrap_or(status.node_id);
    show(&node.common.output, status.json(), out, |_| {
        format!("node {id} takes calls and rooms again\n")
    })
}

fn drain_request(node: &NodeArgs) -> DrainRequest {
    DrainRequest {
        // The id 0 stands for the node that gets the request.
        node_id: node.id.unwrap_or(0),
        ..DrainRequest::default()
    }
}

/// Adds a running node that belongs to no cluster yet. With the voter role, it becomes a voter once it has the log.
fn join(args: &JoinArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let cluster = &args.common.connection;
    let status = status_of(&cluster.at(&args.node))?;
    let newcomer = field!(status.own).or_default();
    let id = newcomer.node_id;
    // The request has the fields of this description. As JSON, it also passes on those of a newer release.
    let mut status =
        Client::new(cluster)?.call_with_json(&methods::CLUSTER_ADD_LEARNER, newcomer.json())?;
    let mut text = format!("node {id} has joined as a learner\n");
    if newcomer.roles.iter().any(|role| role == "voter") {
        let _progress = Progress::start(format!("copying the log to node {id}"));
        wait_until_caught_up(cluster, id)?;
        status = Client::new(cluster)?.call(
            &methods::CLUSTER_PROMOTE,
            &ClusterPromoteRequest { node_id: id },
        )?;
        text += &format!("node {id} is a voter\n");
    }
    show(&args.common.output, status.json(), out, |_| text)
}

/// Waits until a member lags at most [`CAUGHT_UP`] entries behind the leader, and has reported its release.
fn wait_until_caught_up(cluster: &Connection, id: u64) -> Result<(), CliError> {
    let deadline = Instant::now() + CATCH_UP;
    loop {
        let status = status_of(cluster)?;
        let member = status.members.iter().find(|member| member.node_id == id);
        // Such a member needs the operator, so waiting longer would not help.
        if let Some(finding) = member.and_then(finding) {
            return Err(CliError::Input(finding.trim_end().to_owned()));
        }
        // Until its first heartbeat a member counts as an old release, and the leader refuses changes with newer fields.
        let has_reported = member.is_some_and(|member| member.load.is_some());
        let lag = member.and_then(|member| member.lag);
        if has_reported && lag.is_some_and(|lag| lag <= CAUGHT_UP) {
            return Ok(());
        }
        if Instant::now() > deadline {
            let text = format!(
                "node {id} has not received the whole log within {} s, and stays a learner: check its messages, then run \
                 `tandem cluster promote {id}`",
                CATCH_UP.as_secs()
            );
            return Err(CliError::Input(text));
        }
        std::thread::sleep(CATCH_UP_POLL);
    }
}

fn repair(args: &RepairArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let request = ClusterRepairRequest { keep: args.keep };
    let ordered = Client::new(&args.common.connection)?.call(&methods::CLUSTER_REPAIR, &request)?;
    let mut text = format!("the journal of node {} is kept\n", args.keep);
    if !ordered.restart.is_empty() {
        text += &format!(
            "restart these nodes, in this order: {}\neach saves its former journal in storage.dir/log/set-aside-N; \
             then give the voters their votes again with `tandem cluster promote`\n",
            plain(&ordered.restart)
        );
    }
    if !ordered.unreached.is_empty() {
        text += &format!(
            "repeat this command when these nodes run: {}\n",
            plain(&ordered.unreached)
        );
    }
    show(&args.common.output, ordered.json(), out, |_| text)
}

/// Removes the connected node from its cluster.
fn leave(args: &LeaveArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let common = &args.common;
    let id = status_of(&common.connection)?.node_id;
    let status = Client::new(&common.connection)?.call(
        &methods::CLUSTER_REMOVE,
        &ClusterRemoveRequest {
            node_id: id,
            force: args.force.force,
        },
    )?;
    show(&common.output, status.json(), out, |_| {
        format!("node {id} has left the cluster: stop it, and delete its data directory\n")
    })
}

/// Renders the status of the connected node, then a table of the members.
fn render(output: &Output, status: &Received<ClusterStatusResponse>) -> String {
    let mut text = record(&status.json_without(&["own", "members", "floating_ips"]));
    text.push('\n');
    text.push_str(&output.table(MEMBERS, WIDE, &status.members));
    text.extend(status.members.iter().filter_map(finding));
    text
}

/// A line about a member that needs the operator.
fn finding(member: &ClusterMember) -> Option<String> {
    let id = member.node_id;
    if member.journal_differs {
        Some(format!(
            "node {id}: its journal differs from the leader's\n"
        ))
    } else if member.notice.is_empty() {
        None
    } else {
        Some(format!("node {id}: {}\n", member.notice))
    }
}

/// The cell is empty if the member's load is unknown.
fn load_cell<T: Serialize>(member: &ClusterMember, read: fn(&NodeLoad) -> T) -> Cell {
    Cell::text(&member.load.as_ref().map(read))
}

fn signed_millis(millis: f32) -> String {
    // As an integer, because a float would show a small negative skew as `-0`.
    format!("{:+}ms", millis.round() as i64)
}

fn uptime(load: &NodeLoad) -> Option<String> {
    Some(span(SignedDuration::from_secs(
        load.uptime_s?.cast_signed(),
    )))
}

fn disk_free(load: &NodeLoad) -> Option<String> {
    let free = load.disk_free_bytes?;
    let percent = free
        .saturating_mul(100)
        .checked_div(load.disk_total_bytes?)?;
    Some(match free >> 30 {
        gibibytes @ 10.. => format!("{gibibytes}GiB ({percent}%)"),
        _ => format!("{}MiB ({percent}%)", free >> 20),
    })
}
