//! When this node last knew of a leader that a majority of the voters had answered.
//!
//! Hearing a leader is not enough: one that is cut off still sends heartbeats to the nodes on its side, while the
//! majority records changes under another leader.

use std::sync::Mutex;
use std::time::Duration;

use tandem_tasks::lock;
use tokio::time::Instant;

/// The time of the last contact. It begins with the start of the node, which may find an election in progress.
pub(crate) struct QuorumContact(Mutex<Instant>);

impl Default for QuorumContact {
    fn default() -> Self {
        Self(Mutex::new(Instant::now()))
    }
}

impl QuorumContact {
    /// Notes that a majority has answered its leader this long ago.
    pub(crate) fn note(&self, age: Duration) {
        if let Some(at) = Instant::now().checked_sub(age) {
            let mut last = lock(&self.0);
            *last = at.max(*last);
        }
    }

    /// The time since the last contact.
    pub(crate) fn silence(&self) -> Duration {
        lock(&self.0).elapsed()
    }
}
