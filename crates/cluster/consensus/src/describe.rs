//! A node's description of itself, and the leader's check whether the node may be a member.
//!
//! A description has the node's *disk id* (the random id of its data directory), the id of its vault key, and the hash
//! of its journal. The leader asks each member for it every second, and sends its own report about all members with the
//! request.

use std::sync::Arc;

use openraft::async_runtime::watch::WatchReceiver;

use crate::context::NodeContext;
use crate::generated::raft::{DescribeRequest, Description, LeaderReport};
use crate::member::Member;
use crate::network::{OPEN_TIMEOUT, within};
use crate::peers::{PeerError, Purpose};
use crate::repair::Repair;
use crate::schema::SchemaLevel;
use crate::store::blocking;
use crate::store::entry::membership_to_wire;
use crate::transfer;
use crate::types::{DiskId, NodeId, RaftId};

/// Why a node with a new disk cannot become a member.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotAdmitted {
    /// The node could not open the cluster's passwords and PINs.
    #[error("it has another vault key than the leader: give it the cluster's key, and restart it")]
    OtherKey,
    /// The node's log does not come from this cluster.
    #[error("its storage.dir holds the log of another cluster: empty it, and restart the node")]
    OtherLog,
    /// The node belongs to another cluster, has another id, or runs a release with another schema version.
    #[error("it does not accept this cluster ({0}): check its cluster.name, node.id and release")]
    Refuses(String),
    /// The log may hold changes that the node's release cannot read.
    #[error(
        "it runs an older release than all members (schema level {level}, and the cluster's log needs {needed}): upgrade it first"
    )]
    OlderRelease {
        /// The node's schema level.
        level: u32,
        /// The lowest schema level among the members.
        needed: u32,
    },
}

/// Answers a request for this node's description, and keeps the leader's report.
pub(crate) fn describe_self(context: &NodeContext, request: DescribeRequest) -> Description {
    let own = &context.own;
    let leader_journal = request.report.as_ref().and_then(|report| report.journal);
    let agrees = leader_journal.and_then(|journal| context.hashes.agrees_with(journal));
    if let Some(report) = request.report {
        accept_report(context, report);
    }
    let is_fit = !own.is_drained() && !context.space.is_full() && !context.latency.is_slow();
    let has_snapshot = !request.snapshot.is_empty();
    let received =
        has_snapshot.then(|| transfer::received_bytes(&context.snapshots, &request.snapshot));
    // The membership is large, and the leader needs it only to admit a new disk. So it is left out if the leader
    // already knows this disk.
    let is_admitted = request.known_disk == context.id.disk.0;
    let membership = (!is_admitted).then(|| membership_to_wire(context.membership().membership()));
    Description {
        disk: context.id.disk.0,
        key_check: context.key_check(),
        journal: Some(context.hashes.newest()),
        journal_differs: agrees == Some(false)
            || context.hashes.is_unreadable()
            || own.has_conflict()
            || own.has_repair(),
        membership,
        wants_lead: context.profile.prefers_lead && is_fit,
        snapshot_bytes: received.unwrap_or_default(),
        schema_level: Some(SchemaLevel::own().number()),
        write_latency_ms: u32::try_from(context.latency.estimate().as_millis()).unwrap_or(u32::MAX),
    }
}

/// Stores the leader's report. A report from an earlier term is ignored, because a deposed leader goes on reporting
/// until it hears of the new term.
fn accept_report(context: &NodeContext, report: LeaderReport) {
    let term = context.raft.metrics().borrow_watched().current_term;
    if report.term < term || context.leader() == Some(context.id) {
        return;
    }
    // The leader reports every second, and the error is logged only once.
    let is_new = context.findings.leader_key_check() != Some(report.key_check);
    if is_new && !context.shares_key(&report) {
        tracing::error!(
            "the cluster has another vault key: give this node the cluster's key, and restart it"
        );
    }
    context.findings.set(report);
}

/// Asks another node for its description.
pub(crate) async fn describe(
    context: &NodeContext,
    node: NodeId,
    member: &Member,
    request: DescribeRequest,
) -> Result<Description, PeerError> {
    let any_disk = RaftId {
        node,
        disk: DiskId::ANY,
    };
    let peer = context.network.peer(any_disk, member, Purpose::Heartbeat);
    within(OPEN_TIMEOUT, peer.describe(request)).await
}

/// Checks that a node which is not yet a member with its present disk may become one.
pub(crate) fn check_admissible(
    context: &NodeContext,
    node: NodeId,
    description: &Description,
) -> Result<(), NotAdmitted> {
    if !context.knows_key(description.key_check) {
        return Err(NotAdmitted::OtherKey);
    }
    let membership = context.membership();
    let mut others = membership
        .nodes()
        .map(|(id, _)| *id)
        .filter(|id| id.node != node);
    // Two clusters both begin with term 1, so Raft would take the entries of one for those of the other. A node that
    // already has a membership must therefore share another member, with the same disk id, with this cluster.
    let known = description
        .membership
        .as_ref()
        .map_or(&[][..], |known| &known.nodes);
    let is_known = |id: RaftId| {
        known
            .iter()
            .any(|one| one.id == id.node && one.disk == id.disk.0)
    };
    if !known.is_empty() && !others.any(is_known) {
        return Err(NotAdmitted::OtherLog);
    }
    let level = SchemaLevel::new(description.schema_level.unwrap_or_default());
    check_release(context, Some(node), level)
}

/// Checks that a node can read all that the members can, and so all that a leader may have recorded.
pub(crate) fn check_release(
    context: &NodeContext,
    node: Option<NodeId>,
    level: SchemaLevel,
) -> Result<(), NotAdmitted> {
    let membership = context.membership();
    // A node that waits for its disk to be admitted already sends heartbeats, which must not lower the bar for itself.
    let others = membership
        .nodes()
        .map(|(id, _)| id.node)
        .filter(|member| Some(*member) != node);
    let needed = context
        .levels
        .lowest_reported(others)
        .max(SchemaLevel::OLDEST_PEER);
    if level < needed {
        return Err(NotAdmitted::OlderRelease {
            level: level.number(),
            needed: needed.number(),
        });
    }
    Ok(())
}

/// Notes a repair for this node's next start, or cancels it.
pub(crate) async fn schedule_repair(
    context: &Arc<NodeContext>,
    repair: Option<Repair>,
) -> Result<(), PeerError> {
    let is_whole =
        context.journal.gaps().borrow().first().is_none() && !context.hashes.is_unreadable();
    // The new log is built from this journal alone, so it must have every revision.
    if matches!(repair, Some(Repair::Found(_))) && !is_whole {
        return Err(PeerError::Failed("its journal is incomplete".to_owned()));
    }
    let has_repair = repair.is_some();
    let dir = context.own.dir().to_owned();
    let stored = blocking(move || match repair {
        Some(repair) => repair.schedule(&dir),
        None => Repair::cancel(&dir),
    });
    stored
        .await
        .map_err(|error| PeerError::Failed(error.to_string()))?;
    context.own.set_repair(has_repair);
    if has_repair {
        tracing::warn!("a repair was ordered: restart this node");
    }
    Ok(())
}
