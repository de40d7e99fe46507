//! Creates a cluster, shows it, and changes its members.

mod cert;

use std::io::Write;
use std::time::{Duration, Instant};

use chrono::TimeDelta;
use clap::{Args, Subcommand};
use serde_json::{Value, json};

use self::cert::CertCommand;
use crate::Fault;
use crate::age::span;
use crate::args::Common;
use crate::client::{Client, Connection};
use crate::output::table::{Column, record};
use crate::output::{Output, show};
use crate::progress::Progress;
use crate::view::View;

const MEMBERS: &[Column] = &[
    ("ID", "node_id"),
    ("REGION", "region"),
    ("ROLES", "roles"),
    ("VOTER", "is_voter"),
    ("LEADER", "is_leader"),
    ("REVISION", "load.revision"),
    ("LAG", "lag"),
    ("RTT", "round_trip"),
    ("SKEW", "clock_skew"),
    ("STATE", "load.state"),
    ("CALLS", "load.calls"),
    ("COUNTRIES", "countries"),
    ("ADDRESS", "address"),
    ("HTTP", "http"),
    ("VERSION", "load.version"),
    ("UPTIME", "uptime"),
    ("DISK FREE", "disk_free"),
];

const WIDE: &[Column] = &[
    ("SCHEMA", "load.schema_level"),
    ("CALL LIMIT", "load.most_calls"),
    ("CPU ‰", "load.cpu_permille"),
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
    /// Show the members with roles, regions, leader, lag, round trip, clock skew, version, uptime and free disk
    Status(View),
    /// Create a cluster with the node at --url as its first voter
    Init(Common),
    /// Add a running node to the cluster
    Join(JoinArgs),
    /// Remove the node at --url from its cluster
    Leave(Common),
    /// Make a learner a voter
    #[command(visible_alias = "add-voter")]
    Promote(MemberArgs),
    /// Make a voter a learner
    Demote(MemberArgs),
    /// Remove a member from the cluster, even one that is lost for good
    Remove(MemberArgs),
    /// Transfer leadership to a voter
    TransferLeader(MemberArgs),
    /// Keep one of several journals that differ; the other nodes save theirs and replace it at their next start
    Repair(RepairArgs),
    /// Make a node refuse new calls and rooms, while its current ones continue
    Drain(DrainArgs),
    /// Let a drained node take calls and rooms again
    Undrain(DrainArgs),
}

/// Arguments of `cluster drain` and `cluster undrain`.
#[derive(Clone, Debug, Args)]
pub struct DrainArgs {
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

pub(crate) fn run(command: ClusterCommand, out: &mut dyn Write) -> Result<(), Fault> {
    match command {
        ClusterCommand::Cert(command) => cert::run(&command, out),
        ClusterCommand::Status(view) => view.show(
            "tandem.admin.v1.Admin/ClusterStatus",
            &json!({}),
            out,
            render,
        ),
        ClusterCommand::Init(common) => {
            let status = call_admin(&common.connection, "ClusterInit", &json!({}))?;
            show(&common.output, &status, out, |_| {
                "the cluster is created, with this node as its first voter\n".to_owned()
            })
        }
        ClusterCommand::Drain(args) => drain(&args, "Drain", "takes no new calls and rooms", out),
        ClusterCommand::Undrain(args) => {
            drain(&args, "Undrain", "takes calls and rooms again", out)
        }
        ClusterCommand::Join(args) => join(&args, out),
        ClusterCommand::Repair(args) => repair(&args, out),
        ClusterCommand::Leave(common) => leave(&common, out),
        ClusterCommand::Promote(args) => change_member(&args, "ClusterPromote", "is a voter", out),
        ClusterCommand::Demote(args) => {
            change_member(&args, "ClusterDemote", "is no longer a voter", out)
        }
        ClusterCommand::Remove(args) => {
            change_member(&args, "ClusterRemove", "has been removed", out)
        }
        ClusterCommand::TransferLeader(args) => {
            change_member(&args, "ClusterTransferLeader", "is the leader", out)
        }
    }
}

fn call_admin(connection: &Connection, method: &str, request: &Value) -> Result<Value, Fault> {
    let client = Client::new(connection)?;
    Ok(client.admin(method, request)?)
}

fn change_member(
    args: &MemberArgs,
    method: &str,
    done: &str,
    out: &mut dyn Write,
) -> Result<(), Fault> {
    let request = json!({ "node_id": args.id });
    let status = Progress::during("changing the cluster", || {
        call_admin(&args.common.connection, method, &request)
    })?;
    show(&args.common.output, &status, out, |_| {
        format!("node {} {done}\n", args.id)
    })
}

fn drain(args: &DrainArgs, method: &str, done: &str, out: &mut dyn Write) -> Result<(), Fault> {
    let request = json!({ "node_id": args.id.unwrap_or(0) });
    let status = call_admin(&args.common.connection, method, &request)?;
    let id = args.id.unwrap_or_else(|| number(&status["node_id"]));
    show(&args.common.output, &status, out, |_| {
        format!("node {id} {done}\n")
    })
}

/// Adds a running node that belongs to no cluster yet. With the voter role, it becomes a voter once it has the log.
fn join(args: &JoinArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let cluster = &args.common.connection;
    let newcomer = cluster.at(&args.node);
    let status = call_admin(&newcomer, "ClusterStatus", &json!({}))?;
    let own = status.get("own").cloned().unwrap_or_default();
    let id = number(&own["node_id"]);
    let mut status = call_admin(cluster, "ClusterAddLearner", &own)?;
    let mut text = format!("node {id} has joined as a learner\n");
    let votes = own["roles"]
        .as_array()
        .is_some_and(|roles| roles.contains(&json!("voter")));
    if votes {
        let _progress = Progress::start(format!("copying the log to node {id}"));
        wait_until_caught_up(cluster, id)?;
        status = call_admin(cluster, "ClusterPromote", &json!({ "node_id": id }))?;
        text += &format!("node {id} is a voter\n");
    }
    show(&args.common.output, &status, out, |_| text)
}

/// Waits until a member lags at most [`CAUGHT_UP`] entries behind the leader.
fn wait_until_caught_up(cluster: &Connection, id: u64) -> Result<(), Fault> {
    let deadline = Instant::now() + CATCH_UP;
    loop {
        let status = call_admin(cluster, "ClusterStatus", &json!({}))?;
        let members = status["members"].as_array().into_iter().flatten();
        let member = members
            .into_iter()
            .find(|member| number(&member["node_id"]) == id);
        if let Some(finding) = member.and_then(finding) {
            return Err(Fault::Input(finding.trim_end().to_owned()));
        }
        let lag = member.and_then(|member| member.get("lag")).map(number);
        if lag.is_some_and(|lag| lag <= CAUGHT_UP) {
            return Ok(());
        }
        if Instant::now() > deadline {
            let text = format!(
                "node {id} has not received the whole log within {} s, and stays a learner: check its messages, then run \
                 `tandem cluster promote {id}`",
                CATCH_UP.as_secs()
            );
            return Err(Fault::Input(text));
        }
        std::thread::sleep(CATCH_UP_POLL);
    }
}

fn repair(args: &RepairArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let ordered = call_admin(
        &args.common.connection,
        "ClusterRepair",
        &json!({ "keep": args.keep }),
    )?;
    let ids = |name: &str| {
        let ids = ordered[name].as_array().into_iter().flatten();
        ids.map(|id| number(id).to_string())
            .collect::<Vec<_>>()
            .join(", ")
    };
    let mut text = format!("the journal of node {} is kept\n", args.keep);
    if !ids("restart").is_empty() {
        text += &format!(
            "restart these nodes, in this order: {}\neach saves its former journal in storage.dir/log/set-aside-N; \
             then give the voters their votes again with `tandem cluster promote`\n",
            ids("restart")
        );
    }
    if !ids("unreached").is_empty() {
        text += &format!(
            "repeat this command when these nodes run: {}\n",
            ids("unreached")
        );
    }
    show(&args.common.output, &ordered, out, |_| text)
}

/// Removes the connected node from its cluster.
fn leave(common: &Common, out: &mut dyn Write) -> Result<(), Fault> {
    let status = call_admin(&common.connection, "ClusterStatus", &json!({}))?;
    let id = number(&status["node_id"]);
    let status = call_admin(
        &common.connection,
        "ClusterRemove",
        &json!({ "node_id": id }),
    )?;
    show(&common.output, &status, out, |_| {
        format!("node {id} has left the cluster: stop it, and delete its data directory\n")
    })
}

/// Reads a number; JSON has 64-bit numbers as strings.
fn number(value: &Value) -> u64 {
    let text = value.as_str().and_then(|text| text.parse().ok());
    value.as_u64().or(text).unwrap_or(0)
}

/// Renders the status of the connected node, then a table of the members.
fn render(output: &Output, status: &Value) -> String {
    let mut own = status.clone();
    let members = own.as_object_mut().and_then(|own| {
        own.remove("own");
        own.remove("members")
    });
    let mut text = record(&own);
    if let Some(Value::Array(mut members)) = members {
        members.iter_mut().for_each(add_readable_figures);
        text.push('\n');
        text.push_str(&output.table(MEMBERS, WIDE, &members));
        text.extend(members.iter().filter_map(finding));
    }
    text
}

/// A line about a member that needs the operator.
fn finding(member: &Value) -> Option<String> {
    let id = number(&member["node_id"]);
    if member["journal_differs"] == true {
        return Some(format!(
            "node {id}: its journal differs from the leader's\n"
        ));
    }
    let notice = member["notice"]
        .as_str()
        .filter(|notice| !notice.is_empty())?;
    Some(format!("node {id}: {notice}\n"))
}

/// Adds the cells for the link, the uptime and the disk, if they are known.
fn add_readable_figures(member: &mut Value) {
    if let Some(round_trip) = member["round_trip_ms"].as_f64() {
        member["round_trip"] = format!("{round_trip:.0}ms").into();
    }
    if let Some(skew) = member["clock_skew_ms"].as_f64() {
        member["clock_skew"] = format!("{:+}ms", skew.round() as i64).into();
    }
    let [uptime, free, total] = ["uptime_s", "disk_free_bytes", "disk_total_bytes"]
        .map(|name| member["load"].get(name).map(number));
    if let Some(uptime) = uptime.and_then(|seconds| TimeDelta::try_seconds(seconds.cast_signed())) {
        member["uptime"] = span(uptime).into();
    }
    if let (Some(free), Some(total @ 1..)) = (free, total) {
        let percent = free.saturating_mul(100) / total;
        member["disk_free"] = match free >> 30 {
            gibibytes @ 10.. => format!("{gibibytes}GiB ({percent}%)"),
            _ => format!("{}MiB ({percent}%)", free >> 20),
        }
        .into();
    }
}
