//! Writes to all nodes of a cluster, and measures throughput, the delay until each node shows a write, and outages.

use std::io::Write as _;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use clap::Parser;
use tandem_loadtest::cluster::client::Client;
use tandem_loadtest::cluster::control::Control;
use tandem_loadtest::cluster::join::JoinPlan;
use tandem_loadtest::cluster::outage::OutagePlan;
use tandem_loadtest::cluster::partition::PartitionPlan;
use tandem_loadtest::cluster::store::Store;
use tandem_loadtest::cluster::writers::Plan;
use tandem_loadtest::cluster::{join, load, outage, partition};

/// Measures a cluster of Tandem or etcd: committed writes per second, the delay until each node shows them, and outages
/// of the leader.
///
/// Prints one figure per line: its name, a tab, its value. Fails if an acknowledged write is missing or doubled at the
/// end.
#[derive(Parser)]
struct Arguments {
    /// The store to measure.
    #[arg(long, value_enum, default_value = "tandem")]
    store: Store,
    /// HTTP addresses of the nodes, in the order of their ids.
    #[arg(long, value_delimiter = ',', required = true)]
    nodes: Vec<SocketAddr>,
    /// gRPC addresses of the nodes, in the same order. Default: the HTTP addresses.
    #[arg(long, value_delimiter = ',')]
    grpc: Vec<SocketAddr>,
    /// Concurrent writers. Several numbers are measured one after the other.
    #[arg(long, value_delimiter = ',', default_value = "32,128")]
    writers: Vec<usize>,
    /// Seconds for each number of writers; 0 skips this measurement.
    #[arg(long, default_value_t = 10)]
    seconds: u64,
    /// Write to the leader only, instead of all nodes.
    #[arg(long)]
    leader_only: bool,
    /// Kill the leader (SIGKILL) and restart it this many times, with 8 writers.
    #[arg(long, default_value_t = 0)]
    kill_leader: usize,
    /// Folder with the process ids of the nodes: 1.pid and so on.
    #[arg(long)]
    pids: Option<PathBuf>,
    /// Program that controls the nodes, called with `start N`, `join N`, `cut N` and `heal N`.
    #[arg(long)]
    control: Option<PathBuf>,
    /// SIP addresses of the nodes, which SIPp calls while leaders are killed or cut off.
    #[arg(long, value_delimiter = ',')]
    gateways: Vec<SocketAddr>,
    /// Seconds to cut the leader off from the other nodes; 0 skips this measurement.
    #[arg(long, default_value_t = 0)]
    cut_leader: u64,
    /// Let the last node join empty during writes to the others, then call this number at the last gateway.
    #[arg(long)]
    join: Option<String>,
}

impl Arguments {
    fn control(&self) -> anyhow::Result<Control> {
        self.control
            .clone()
            .map(Control)
            .context("--kill-leader, --cut-leader and --join require --control")
    }
}

/// Writers during outages.
const OUTAGE_WRITERS: usize = 8;

/// The time for which the voters are measured before a node joins.
const MEASURED_BEFORE: Duration = Duration::from_secs(15);

#[tokio::main(flavor = "current_thread")]
async fn main() -> anyhow::Result<()> {
    let mut arguments = Arguments::parse();
    if arguments.grpc.is_empty() {
        arguments.grpc.clone_from(&arguments.nodes);
    }
    ensure!(
        arguments.grpc.len() == arguments.nodes.len(),
        "--grpc must name as many nodes as --nodes"
    );
    // Different for each run, so that names do not collide in a cluster that is measured twice.
    let run = std::process::id() % 10_000;
    let mut plan = Plan {
        store: arguments.store,
        nodes: arguments.grpc.clone(),
        writers: 0,
        prefix: String::new(),
    };
    let mut out = std::io::stdout();
    if arguments.seconds > 0 {
        for (step, writers) in arguments.writers.iter().enumerate() {
            plan.writers = *writers;
            plan.prefix = format!("w{run:04}-{step}");
            plan.nodes = written_nodes(&arguments).await?;
            let time = Duration::from_secs(arguments.seconds);
            let label = format!("{writers} writers");
            let pids = arguments.pids.as_deref();
            let report = load::run(&plan, &arguments.grpc, time, &label, pids).await?;
            write!(out, "{report}")?;
        }
    }
    plan.writers = OUTAGE_WRITERS;
    plan.nodes.clone_from(&arguments.grpc);
    if arguments.kill_leader > 0 {
        plan.prefix = format!("k{run:04}-9");
        kill(&plan, &arguments).await?;
    }
    if arguments.cut_leader > 0 {
        plan.prefix = format!("c{run:04}-9");
        cut(&plan, &arguments).await?;
    }
    if let Some(number) = &arguments.join {
        plan.prefix = format!("j{run:04}-9");
        plan.nodes.pop();
        join(&plan, &arguments, number).await?;
    }
    Ok(())
}

async fn kill(plan: &Plan, arguments: &Arguments) -> anyhow::Result<()> {
    let pids = arguments.pids.clone();
    let outages = OutagePlan {
        kills: arguments.kill_leader,
        pids: pids.context("--kill-leader requires --pids")?,
        control: arguments.control()?,
        gateways: arguments.gateways.clone(),
    };
    let report = outage::run(plan, &arguments.nodes, &outages).await?;
    write!(std::io::stdout(), "{report}")?;
    ensure!(!report.is_broken(), "acknowledged writes: {report:?}");
    Ok(())
}

async fn cut(plan: &Plan, arguments: &Arguments) -> anyhow::Result<()> {
    let cut = PartitionPlan {
        control: arguments.control()?,
        gateways: arguments.gateways.clone(),
        time: Duration::from_secs(arguments.cut_leader),
    };
    let report = partition::run(plan, &arguments.nodes, &cut).await?;
    write!(std::io::stdout(), "{report}")?;
    ensure!(!report.is_broken(), "the cut-off nodes: {report:?}");
    Ok(())
}

async fn join(plan: &Plan, arguments: &Arguments, number: &str) -> anyhow::Result<()> {
    let http = arguments.nodes.last();
    let sip = arguments.gateways.last();
    let newcomer = JoinPlan {
        node: plan.nodes.len(),
        http: *http.context("--join requires --nodes")?,
        sip: *sip.context("--join requires --gateways")?,
        number: number.to_owned(),
        control: arguments.control()?,
        before: MEASURED_BEFORE,
    };
    let report = join::run(plan, &newcomer).await?;
    write!(std::io::stdout(), "{report}")?;
    ensure!(!report.is_broken(), "the newcomer: {report:?}");
    Ok(())
}

/// The nodes to write to: all, or only the leader.
async fn written_nodes(arguments: &Arguments) -> anyhow::Result<Vec<SocketAddr>> {
    if !arguments.leader_only {
        return Ok(arguments.grpc.clone());
    }
    let authorization = arguments.store.authorization();
    let mut clients: Vec<_> = arguments
        .nodes
        .iter()
        .map(|node| Client::new(*node, authorization.clone()))
        .collect();
    let leader = arguments.store.leader(&mut clients).await;
    let leader = leader.context("no node reports that it is the leader")?;
    Ok(vec![arguments.grpc[leader]])
}
