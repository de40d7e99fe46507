//! Copies of live calls, from which another process continues them. No step needs the log or a quorum.
//!
//! ```text
//! gateway ─► CallCopies ─┬─► writer ─────► journal on disk ─► recovery, at the next start ─┬─► Resume
//!    ▲                   └─► replicator ─► standby's memory ─► watchdog, after a failure ──┘
//!    └── fence: drops the calls that another node has taken over
//! ```
//!
//! The *owner* of a call is the process that carries it, and its *standby* is the node that has the copies. Each
//! take-over increases the *epoch* of a call. Only the gateway reads the facts in a copy.

mod batch;
mod copies;
mod fence;
mod from_wire;
mod held;
mod journal;
mod own;
mod replication;
mod replicator;
mod report;
mod service;
mod take_overs;
mod tasks;
#[cfg(test)]
mod tests;
mod to_wire;
mod watchdog;
mod writer;

use std::path::PathBuf;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tandem_consensus::NodeId;
use tandem_model::CallId;

use crate::nodes::Incarnation;

pub use copies::CallCopies;
pub use replication::Replication;
pub use service::StandbyService;
pub use tasks::Failover;

/// Settings of the copies and of take-overs.
#[derive(Clone, Debug)]
pub struct FailoverConfig {
    /// The file with the copies of this node's calls.
    pub journal: PathBuf,
    /// How long a node may be silent before it loses its calls; at least 5 s, and the same on all nodes.
    pub silence_timeout: Duration,
    /// How long after a failure calls are still continued.
    pub max_outage: Duration,
}

/// A call that has lost its owner. Not `Debug`, because its facts contain keys.
pub struct Orphan {
    /// The call's id, which it keeps.
    pub id: CallId,
    /// The last argument of [`CallCopies::save`].
    pub facts: Bytes,
    /// Take-overs since the facts were saved, this one included. Each of them may have sent requests.
    pub take_overs: u32,
}

/// The gateway of this node. No method blocks for long.
pub trait Resume: Send + Sync {
    /// Continues a call. [`CallCopies::end`] must follow when the call ends, or cannot be continued.
    fn resume(&self, orphan: Orphan);

    /// Drops calls that another node has taken over. No other call can be taken over before `lease`.
    fn fence(&self, superseded: &[CallId], lease: Instant);
}

/// One run of a node.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Process {
    node: NodeId,
    incarnation: Incarnation,
}
