//! Kills the leader repeatedly, and then checks that each acknowledged write exists exactly once.

use std::collections::BTreeMap;
use std::fmt;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::Context as _;
use nix::sys::signal::{Signal, kill as send_signal};
use nix::unistd::Pid;

use super::client::Client;
use super::control::{Control, TIMEOUT, clients, leader, ready};
use super::sipp::{CALLED_NUMBER, CallCounts, SippCallers};
use super::writers::{Plan, Writers, Written};

/// The pause with all nodes running before the next kill.
const CALM: Duration = Duration::from_secs(1);

/// The time for which each gateway is called around a kill.
const CALLED: Duration = Duration::from_secs(4);

/// The plan of the outages.
#[derive(Clone, Debug)]
pub struct OutagePlan {
    /// The number of kills.
    pub kills: usize,
    /// The folder with a file `N.pid` for each node, from 1.
    pub pids: PathBuf,
    /// Restarts a node with the verb `start`.
    pub control: Control,
    /// Gateways to call at [`super::sipp::RATE`] in the meantime, in the order of the nodes; may be empty.
    pub gateways: Vec<SocketAddr>,
}

/// The results. Prints one figure per line: its name, a tab, its value.
#[derive(Debug)]
pub struct OutageReport {
    /// The times from each kill to the acknowledgement of the next write that was sent after it.
    pub recoveries: Vec<Duration>,
    /// The number of acknowledged writes.
    pub acknowledged: usize,
    /// The number of failed attempts.
    pub errors: u64,
    /// For each node, the number of acknowledged objects that it does not list.
    pub lost: Vec<usize>,
    /// For each node, the number of objects that it lists more than once.
    pub doubled: Vec<usize>,
    /// Calls at gateways that were not killed.
    pub called: CallCounts,
}

/// Kills the leader during writes. `http` has the nodes' HTTP addresses, in the order of the plan.
///
/// # Errors
///
/// If there is no leader, no write is acknowledged within a minute after a kill, or a node does not restart.
pub async fn run(
    plan: &Plan,
    http: &[SocketAddr],
    outages: &OutagePlan,
) -> anyhow::Result<OutageReport> {
    let mut clients = clients(plan, http);
    let mut called = CallCounts::default();
    let mut writers = Writers::start(plan)?;
    let mut recoveries = Vec::new();
    for _ in 0..outages.kills {
        let mut callers = Vec::new();
        for gateway in &outages.gateways {
            callers.push(SippCallers::start(*gateway, CALLED_NUMBER, CALLED)?);
        }
        tokio::time::sleep(CALM).await;
        let leader = leader(plan, &mut clients).await?;
        kill(&outages.pids, leader)?;
        let killed = Instant::now();
        let again = tokio::time::timeout(TIMEOUT, writers.acknowledged_after(killed)).await;
        let again = again.ok().flatten();
        recoveries.push(again.context("no write after a kill")? - killed);
        outages.control.call("start", leader).await?;
        ready(plan, &mut clients[leader]).await?;
        for (gateway, callers) in callers.into_iter().enumerate() {
            // Callers of the killed node are dropped here.
            if gateway != leader {
                called += callers.finish().await?;
            }
        }
    }
    tokio::time::sleep(CALM).await;
    let written = writers.finish().await;
    let mut report = judge(plan, &mut clients, &written, recoveries).await?;
    report.called = called;
    Ok(report)
}

fn kill(pids: &Path, node: usize) -> anyhow::Result<()> {
    let file = pids.join(format!("{}.pid", node + 1));
    let text = std::fs::read_to_string(&file).with_context(|| file.display().to_string())?;
    let pid: i32 = text.trim().parse()?;
    // Other numbers stand for groups of processes.
    anyhow::ensure!(pid > 0, "{} has no process number", file.display());
    send_signal(Pid::from_raw(pid), Signal::SIGKILL).context("to kill the leader")
}

/// Lists the objects of each node until all acknowledged ones are there, or until a timeout.
async fn judge(
    plan: &Plan,
    clients: &mut [Client],
    written: &Written,
    recoveries: Vec<Duration>,
) -> anyhow::Result<OutageReport> {
    let mut lost = Vec::new();
    let mut doubled = Vec::new();
    for client in clients {
        let deadline = Instant::now() + TIMEOUT;
        let (missing, twice) = loop {
            let names = plan.store.names(client, &plan.prefix).await?;
            let (missing, twice) = compare(written, &names);
            if missing == 0 || Instant::now() > deadline {
                break (missing, twice);
            }
            tokio::time::sleep(Duration::from_millis(200)).await;
        };
        lost.push(missing);
        doubled.push(twice);
    }
    Ok(OutageReport {
        recoveries,
        acknowledged: written.acks.len(),
        errors: written.errors,
        lost,
        doubled,
        called: CallCounts::default(),
    })
}

/// Counts the acknowledged names that are missing in a list, and the names that it has more than once.
fn compare(written: &Written, names: &[String]) -> (usize, usize) {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    for name in names {
        *counts.entry(name).or_default() += 1;
    }
    let acks = written.acks.iter();
    let missing = acks.filter(|ack| !counts.contains_key(ack.name.as_str()));
    let missing = missing.count();
    (missing, counts.values().filter(|count| **count > 1).count())
}

impl OutageReport {
    /// Whether any node has lost or doubled an acknowledged object.
    #[must_use]
    pub fn is_broken(&self) -> bool {
        self.lost
            .iter()
            .chain(&self.doubled)
            .any(|count| *count > 0)
    }
}

impl fmt::Display for OutageReport {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut times = self.recoveries.clone();
        times.sort_unstable();
        let ms = |time: Option<&Duration>| time.map_or(f64::NAN, |time| time.as_secs_f64() * 1e3);
        let label = format!("leader killed {} times", times.len());
        let median = ms(times.get(times.len() / 2));
        writeln!(f, "{label}: writes again, median (ms)\t{median:.0}")?;
        writeln!(
            f,
            "{label}: writes again, longest (ms)\t{:.0}",
            ms(times.last())
        )?;
        writeln!(f, "{label}: acknowledged\t{}", self.acknowledged)?;
        writeln!(f, "{label}: errors\t{}", self.errors)?;
        let all = |counts: &[usize]| counts.iter().sum::<usize>();
        writeln!(f, "{label}: lost, all nodes\t{}", all(&self.lost))?;
        writeln!(f, "{label}: doubled, all nodes\t{}", all(&self.doubled))?;
        writeln!(f, "{label}: calls at survivors\t{}", self.called.calls)?;
        writeln!(f, "{label}: of these failed\t{}", self.called.failed)
    }
}

#[cfg(test)]
mod tests {
    use super::super::writers::Ack;
    use super::*;

    #[test]
    fn lost_and_doubled_names() {
        let now = Instant::now();
        let ack = |name: &str| Ack {
            name: name.to_owned(),
            revision: 1,
            sent: now,
            answered: now,
        };
        let written = Written {
            acks: vec![ack("a"), ack("b"), ack("c")],
            ..Written::default()
        };
        let names = ["a", "b", "b", "unknown"].map(str::to_owned);
        assert_eq!(compare(&written, &names), (1, 1));
    }
}
