//! The steps that open a node's log and start Raft on it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use openraft::{Config, ReadPolicy, SnapshotPolicy};
use tandem_model::Revision;

use crate::config::{ConsensusConfig, OpenError, Retention, Timing};
use crate::decider::Raft;
use crate::member::Member;
use crate::service::NodeContext;
use crate::store::{
    Identity, Journal, Log, MAX_ENTRIES_A_SYNC, OpenGuard, SimulatedDisk, WriterHandle,
};
use crate::types::NodeId;

/// Timeout from opening the log until this node leads. Replaying the log is not included.
const LEAD_TIMEOUT: Duration = Duration::from_secs(60);

pub(crate) fn open_log(
    config: &ConsensusConfig,
    identity: Identity,
    open: OpenGuard,
    simulated_disk: Option<Arc<dyn SimulatedDisk>>,
) -> Result<(Log, WriterHandle), OpenError> {
    std::fs::create_dir_all(&config.dir).map_err(disk("the directory"))?;
    let known = identity.read().map_err(disk("the identity"))?;
    let expected = config.node_id;
    if let Some(known) = &known {
        if known.node != expected {
            let found = known.node;
            return Err(OpenError::OtherNode { found, expected });
        }
        if let Some(found) = known
            .cluster
            .clone()
            .filter(|found| *found != config.cluster)
        {
            let expected = config.cluster.clone();
            return Err(OpenError::OtherCluster { found, expected });
        }
    }
    let dir = config.dir.join("log");
    let lost = OpenError::LostLog { node: expected };
    if known.is_some() && !dir.join("db").exists() {
        return Err(lost);
    }
    let (log, writer) = Log::open(&dir, open, simulated_disk).map_err(disk("the log"))?;
    if known.is_some() && !log.has_voted() {
        return Err(lost);
    }
    let log = log.with_identity(identity).map_err(disk("the identity"))?;
    Ok((log, writer))
}

/// Checks that the journal reaches the catalog's revision. If it ends earlier, history that the log no longer has is
/// lost.
pub(crate) fn check_journal(journal: &Journal, revision: Revision) -> Result<(), OpenError> {
    let last = journal.last();
    if last >= revision {
        return Ok(());
    }
    let text = format!("it ends at revision {last}, but the catalog is at revision {revision}");
    let source = io::Error::new(io::ErrorKind::InvalidData, text);
    Err(disk("the journal")(source))
}

pub(crate) fn raft_config(
    timing: &Timing,
    retention: &Retention,
) -> Result<Arc<Config>, OpenError> {
    let millis = |time: Duration| u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
    let config = Config {
        cluster_name: "tandem".to_owned(),
        heartbeat_interval: millis(timing.heartbeat),
        election_timeout_min: millis(timing.election_min),
        election_timeout_max: millis(timing.election_max),
        max_payload_entries: MAX_ENTRIES_A_SYNC as u64,
        max_append_entries: Some(MAX_ENTRIES_A_SYNC as u64),
        snapshot_policy: SnapshotPolicy::LogsSinceLast(retention.check_interval),
        max_in_snapshot_log_to_keep: retention.kept,
        purge_batch_size: retention.kept,
        replication_lag_threshold: retention.lag,
        enable_pre_vote: Some(true),
        // A leader without a quorum must pause its heartbeats. Otherwise the followers that it still reaches refuse to
        // vote, and the others may never form a majority. The pause covers a lease, an election timeout and the vote.
        quorum_loss_probe_interval: Some(millis(3 * timing.election_max)),
        enable_leader_restore: Some(false),
        ..Config::default()
    };
    config.validate().map(Arc::new).map_err(raft_error)
}

/// Creates a cluster of one at the first start. Waits until this node leads and has applied the whole log.
pub(crate) async fn lead(raft: &Raft, node_id: NodeId) -> Result<(), OpenError> {
    if raft.is_initialized().await.map_err(raft_error)? {
        raft.trigger().elect(false).await.map_err(raft_error)?;
    } else {
        let members = BTreeMap::from([(node_id, Member::default())]);
        raft.initialize(members).await.map_err(raft_error)?;
    }
    let wait = raft.wait(Some(LEAD_TIMEOUT));
    let led = wait.current_leader(node_id, "the only voter leads").await;
    led.map_err(raft_error)?;
    let read = raft.ensure_linearizable(ReadPolicy::ReadIndex).await;
    read.map(|_| ()).map_err(raft_error)
}

/// Leaves the lead to other voters while this node's disk is full. Runs until it is aborted.
pub(crate) async fn abstain_while_full(context: Arc<NodeContext>) {
    for is_full in [true, false].into_iter().cycle() {
        context.space.until_full_is(is_full).await;
        context.raft.runtime_config().elect(!is_full);
        context.raft.runtime_config().heartbeat(!is_full);
    }
}

pub(crate) fn disk(part: &'static str) -> impl FnOnce(io::Error) -> OpenError {
    move |source| OpenError::Disk { part, source }
}

pub(crate) fn raft_error(error: impl fmt::Display) -> OpenError {
    OpenError::Raft(error.to_string())
}
