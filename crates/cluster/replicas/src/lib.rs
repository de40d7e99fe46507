//! Keeps one promise for all data that a node stores outside the log: it has a copy at a second node, it is handed on when
//! the node leaves, and its last copy is not removed by accident.
//!
//! Call records, recordings, webhook events and audit entries each implement [`ReplicatedData`], and choose their replica among the
//! [`Candidates`]. [`ReplicaTracker`] tells the Raft voters where the copies are; read it first.

mod candidates;
mod reports;
mod service;
mod tracker;

use std::collections::BTreeSet;

use futures::future::BoxFuture;

pub use candidates::{Availability, Candidate, Candidates};
pub use service::TrackerService;
pub use tracker::{LastCopy, ReplicaTracker};

/// The kinds of [`ReplicatedData`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Content {
    /// With their traces, their statistics and the index of recordings.
    CallRecords,
    /// Finished files that are not in a bucket.
    Recordings,
    /// Those that are not delivered yet.
    WebhookEvents,
    /// Those that the log does not have yet.
    AuditEntries,
}

impl Content {
    /// The words for an operator, which also name the data in the reports between nodes.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::CallRecords => "call records",
            Self::Recordings => "recordings",
            Self::WebhookEvents => "webhook events",
            Self::AuditEntries => "audit entries",
        }
    }
}

/// Data on this node's disk that must survive the node. Register it with [`ReplicaTracker::add`].
pub trait ReplicatedData: Send + Sync {
    /// The kind of this data.
    fn content(&self) -> Content;

    /// Whether some of the data has no copy at another node, and gets none in the next moment.
    fn has_last_copies(&self) -> bool;

    /// The databases that may have the only other copy of some of the data. Empty for data whose replica takes it over by
    /// itself.
    fn replicas(&self) -> BTreeSet<u64> {
        BTreeSet::new()
    }

    /// Copies the data whose other copy is at no running node, because this node is about to leave. Safe to cancel.
    fn hand_over(&self) -> BoxFuture<'_, ()>;
}
