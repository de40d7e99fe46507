//! The settings with which a node opens its control plane.

use std::path::PathBuf;
use std::sync::Arc;

use tandem_consensus::{Member, NodeId, Timing};
use tandem_dispatch::CallsWithoutTrunk;
use tandem_trust::Trust;

use crate::Metrics;

/// The cluster name of a node without a cluster.
pub(crate) const ALONE: &str = "tandem";

/// The settings of the control plane.
#[derive(Clone)]
pub struct Config {
    /// The directory of the log. It is created if it is missing.
    pub dir: PathBuf,
    /// The id of this node, which must never change.
    pub node_id: NodeId,
    /// The number of ended calls to keep; [`tandem_call_log::ENDED_CALLS`] by default.
    pub ended_calls: usize,
    /// The number of refused calls to keep apart from them; [`tandem_call_log::REFUSED_CALLS`] by default.
    pub refused_calls: usize,
    /// Whether this node accepts calls without an inbound trunk.
    pub calls_without_trunk: CallsWithoutTrunk,
    /// Receives counts for the node's metrics.
    pub metrics: Arc<dyn Metrics>,
}

/// The cluster of a node, and the node's own entry in it.
#[derive(Clone)]
pub struct ClusterConfig {
    /// The cluster's name. Nodes with another name are refused.
    pub name: String,
    /// This node's address and roles, as other members see them.
    pub own: Member,
    /// Heartbeat and election timeouts.
    pub timing: Timing,
    /// The region that should lead; `None` for any.
    pub leader_region: Option<String>,
    /// The node's certificate and the nodes that it accepts; `None` without TLS between the nodes.
    pub trust: Option<Trust>,
}
