//! Removes the data of ended calls from the journal, which otherwise only grows.
//!
//! The journal is encrypted, but a node has the key beside it. So it counts as a store of personal data, which an erasure must reach.
//! Standbys need nothing like this: they hold copies in memory, and drop each one when its call ends.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::timeout;

/// How long outdated data stays without an erasure. This also bounds the stay of the data that an erasure must leave: a call
/// whose BYE is still being repeated.
const MAX_AGE: Duration = Duration::from_secs(30);
/// The same while an erasure waits. It is not zero, because each snapshot delays the changes of live calls, and a client may send
/// erasures without pause.
const MAX_AGE_AT_ERASURE: Duration = Duration::from_millis(500);
/// How long an erasure waits for the disk.
const PURGE_TIMEOUT: Duration = Duration::from_secs(3);

/// The journal may still have calls that have ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("calls.journal cannot be rewritten: check the disk of storage.dir")]
pub struct NotPurged;

/// The requests of erasures to the writer of the journal. They are numbered from 1.
#[derive(Default)]
pub(crate) struct Purges {
    requested: AtomicU64,
    completed: watch::Sender<u64>,
}

impl Purges {
    /// Returns the number of a new request. The writer must then be woken.
    pub(crate) fn request(&self) -> u64 {
        self.requested.fetch_add(1, Ordering::AcqRel) + 1
    }

    pub(crate) async fn wait_for(&self, request: u64) -> Result<(), NotPurged> {
        let mut completed = self.completed.subscribe();
        let waiting = completed.wait_for(|completed| *completed >= request);
        let is_done = matches!(timeout(PURGE_TIMEOUT, waiting).await, Ok(Ok(_)));
        is_done.then_some(()).ok_or(NotPurged)
    }

    pub(crate) fn last_request(&self) -> u64 {
        self.requested.load(Ordering::Acquire)
    }

    /// How long the journal may keep outdated data now.
    pub(crate) fn max_age(&self) -> Duration {
        if self.last_request() > *self.completed.borrow() {
            MAX_AGE_AT_ERASURE
        } else {
            MAX_AGE
        }
    }

    /// Notes that a write which began after this request has left nothing outdated.
    pub(crate) fn complete(&self, request: u64) {
        self.completed
            .send_if_modified(|completed| std::mem::replace(completed, request) != request);
    }
}
