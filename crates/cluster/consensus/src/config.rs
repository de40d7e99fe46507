//! Configuration of a node, and errors at its start.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use tandem_model::Revision;

use crate::pace::Distance;
use crate::types::NodeId;

/// Configuration of a node's log.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ConsensusConfig {
    /// The node's own directory; created if missing.
    pub dir: PathBuf,
    /// The id of this node. Must never change.
    pub node_id: NodeId,
    /// The cluster's name. Nodes of other clusters are refused.
    pub cluster: String,
    /// How the node joins a cluster.
    pub start: Start,
    /// Heartbeat and election timeouts.
    pub timing: Timing,
    /// When snapshots are written, and how much of the log is kept after one.
    pub retention: Retention,
    /// The properties of this node that the log depends on.
    pub profile: Profile,
}

/// The properties of a node that its log depends on.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct Profile {
    /// Whether the node routes calls. It then applies a change only after its own disk has the change marked as
    /// committed, so that a restart without a leader never brings back an older catalog.
    pub routes_calls: bool,
    /// Whether the node is in the region that should lead. A leader elsewhere hands over to such a voter.
    pub prefers_lead: bool,
}

/// How a node joins a cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Start {
    /// As the only voter of its own cluster, which the first start creates. Opening the log returns when this node
    /// leads.
    Alone,
    /// As a member. A new node waits until a cluster is initialized or it is added to one. A node that already is a
    /// member resumes its role.
    Member,
}

/// Heartbeat and election timeouts: how soon a lost leader is replaced.
///
/// A follower requests votes when it has received no heartbeat for `election_max` plus a random time between
/// `election_min` and `election_max`. Between regions, all three are five times as long.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Timing {
    /// Interval between a leader's heartbeats, and the time in which each must be answered. Default 75 ms.
    pub heartbeat: Duration,
    /// Default 150 ms. Must be longer than `heartbeat`, and longer than a vote takes to be synced to disk.
    pub election_min: Duration,
    /// Default 300 ms.
    pub election_max: Duration,
    /// When the slower timeouts apply.
    pub distance: Distance,
}

impl Default for Timing {
    fn default() -> Self {
        Self {
            heartbeat: Duration::from_millis(75),
            election_min: Duration::from_millis(150),
            election_max: Duration::from_millis(300),
            distance: Distance::Auto,
        }
    }
}

impl Timing {
    /// For a cluster of one, which needs no quick election: the node takes the lead when it is opened.
    pub const ALONE: Self = Self {
        heartbeat: Duration::from_millis(500),
        election_min: Duration::from_millis(1_500),
        election_max: Duration::from_millis(3_000),
        distance: Distance::Local,
    };
}

/// When snapshots are written, and how much of the log is kept after one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Retention {
    /// Number of envelopes after which a snapshot is due. If a quarter of the number of objects in the catalog is
    /// larger, that applies instead. Costly envelopes make it due earlier. Default 10,000.
    pub snapshot_after: u64,
    /// Entries that are kept after a snapshot, for peers that are slightly behind. Fewer stay if they exceed both 4 MiB
    /// and the size of the snapshot, and none after a cut of the history. Default 1,000.
    pub kept: u64,
}

impl Default for Retention {
    fn default() -> Self {
        Self {
            snapshot_after: 10_000,
            kept: 1_000,
        }
    }
}

/// Why the log cannot be opened. The node must not start.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The disk failed or is full, or its content was written by a later release.
    #[error("{part} cannot be opened: {source}")]
    Disk {
        /// The part of the storage.
        part: &'static str,
        /// The error of the operating system or the decoder.
        source: io::Error,
    },
    /// Data is lost or corrupt, and no other node has it. A member of a cluster starts with an empty log instead.
    #[error(
        "{part} is damaged ({cause}): set another storage.dir, keep the vault key, and run `tandem restore` with {}",
        restorable(.saved)
    )]
    Damaged {
        /// The part of the storage.
        part: &'static str,
        /// The damage that was found.
        cause: io::Error,
        /// A backup that was made from the journal, as far as that can be read.
        saved: Option<SavedJournal>,
    },
    /// The directory belongs to another node.
    #[error("storage.dir belongs to node {found}, but node.id is {expected}: change one of them")]
    OtherNode {
        /// The id in the directory.
        found: NodeId,
        /// The id in the configuration.
        expected: NodeId,
    },
    /// The directory belongs to another cluster.
    #[error(
        "storage.dir belongs to cluster {found:?}, but cluster.name is {expected:?}: change one of them"
    )]
    OtherCluster {
        /// The name in the directory.
        found: String,
        /// The name in the configuration.
        expected: String,
    },
    /// Raft could not start.
    #[error("raft cannot start: {0}")]
    Raft(String),
}

/// A backup of a journal.
#[derive(Debug)]
pub struct SavedJournal {
    /// The backup file.
    pub file: PathBuf,
    /// Its last revision.
    pub revision: Revision,
}

fn restorable(saved: &Option<SavedJournal>) -> String {
    match saved {
        Some(SavedJournal { file, revision }) => {
            format!(
                "a backup; {} has the changes up to revision {revision}",
                file.display()
            )
        }
        None => "a backup".to_owned(),
    }
}

/// Adds the part of the directory to an I/O error.
pub(crate) fn disk(part: &'static str) -> impl FnOnce(io::Error) -> OpenError {
    move |source| OpenError::Disk { part, source }
}
