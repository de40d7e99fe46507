//! The changes of calls that wait for the writer and for the driver. A node rejects new calls while either falls behind.

use std::sync::Arc;
use std::time::Instant;

use tandem_membership::nodes::{Backlog, BacklogLimit, Capacity};

pub(crate) struct Backlogs {
    pub(crate) writer: Arc<Backlog>,
    /// A change leaves it when the driver has passed it on, and not when a standby has replied. Otherwise a far, slow or
    /// lost standby would make a healthy gateway reject calls.
    pub(crate) driver: Arc<Backlog>,
}

impl Backlogs {
    pub(crate) fn new() -> Self {
        let backlog = |name| Arc::new(Backlog::new(name, BacklogLimit::CRASH_WINDOW));
        Self {
            writer: backlog("calls.journal"),
            driver: backlog("the connections to the standbys"),
        }
    }

    /// Counts a change. The driver of a single node is not woken for it.
    pub(crate) fn add(&self, is_clustered: bool) {
        let now = Instant::now();
        self.writer.add(now);
        if is_clustered {
            self.driver.add(now);
        }
    }

    pub(crate) fn limit(&self, capacity: &Capacity) {
        capacity.watch(Arc::clone(&self.writer));
        capacity.watch(Arc::clone(&self.driver));
    }
}
