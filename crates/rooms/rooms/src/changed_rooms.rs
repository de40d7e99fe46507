use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard};

use tandem_model::RoomName;
use tandem_tasks::lock;
use tokio::sync::Notify;

/// Rooms that need attention: their agents or recordings may need to change, or they have opened or ended.
///
/// A set of names cannot overflow like a queue of events, and adding one only takes this short lock, so
/// a room may do it while it is locked itself.
#[derive(Default)]
pub struct ChangedRooms {
    names: Mutex<BTreeSet<RoomName>>,
    notify: Notify,
    /// Whether every change is reported, and not only those of rooms that name an agent or a recording.
    includes_all: AtomicBool,
}

impl ChangedRooms {
    /// Reports the changes of all rooms from now on. Until then, a call in a room without agents does not wake the reader.
    pub fn include_all(&self) {
        self.includes_all.store(true, Ordering::Relaxed);
    }

    /// Waits for a change, and takes the names. For one reader; safe to cancel.
    pub async fn take(&self) -> BTreeSet<RoomName> {
        self.notify.notified().await;
        std::mem::take(&mut self.names())
    }

    /// `concerns_reader` says that the room has work for the reader, such as an agent that it names.
    pub(crate) fn add(&self, name: &RoomName, concerns_reader: bool) {
        if concerns_reader || self.includes_all.load(Ordering::Relaxed) {
            self.names().insert(name.clone());
            self.notify.notify_one();
        }
    }

    fn names(&self) -> MutexGuard<'_, BTreeSet<RoomName>> {
        lock(&self.names)
    }
}
