use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};

use tandem_model::RoomName;
use tokio::sync::Notify;

/// The rooms whose agents or recordings may need to change.
///
/// A set of names cannot overflow like a queue of events, and its reader takes no lock while a room is locked.
#[derive(Default)]
pub struct ChangedRooms {
    names: Mutex<BTreeSet<RoomName>>,
    notify: Notify,
    has_all: AtomicBool,
}

impl ChangedRooms {
    /// Includes rooms that name no agent from now on. Until then, their calls pay nothing for agents.
    pub fn include_all(&self) {
        self.has_all.store(true, Ordering::Relaxed);
    }

    /// Waits for a change, and takes the names. For one reader; safe to cancel.
    pub async fn take(&self) -> BTreeSet<RoomName> {
        self.notify.notified().await;
        std::mem::take(&mut self.names())
    }

    pub(crate) fn add(&self, name: &RoomName, is_relevant: bool) {
        if is_relevant || self.has_all.load(Ordering::Relaxed) {
            self.names().insert(name.clone());
            self.notify.notify_one();
        }
    }

    fn names(&self) -> MutexGuard<'_, BTreeSet<RoomName>> {
        self.names.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
