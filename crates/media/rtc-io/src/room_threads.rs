//! Keeps the WebRTC thread of each room. A client's connection is opened before it joins, and may outlive its room, so
//! an entry lasts for as long as any handle for that room exists.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, Weak};

use ahash::RandomState;
use tandem_rtp_io::Placement;
use tandem_tasks::lock;

/// The cost of a room with an agent, in thousandths of a core: about twice the measured one.
const ROOM_COST: u32 = 2;

/// Identifies a room on all nodes of its clients. Handles with the same key use the same thread.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Default, Debug)]
pub struct RoomKey(pub u64);

/// The rooms of all threads. A clone is another handle to the same table.
#[derive(Clone)]
pub(crate) struct RoomThreads(Arc<Mutex<Table>>);

struct Table {
    rooms: HashMap<RoomKey, Weak<RoomThread>, RandomState>,
    placement: Placement,
}

/// The thread of one room. It is chosen at its first use, because many rooms never get a client.
pub(crate) struct RoomThread {
    pub(crate) key: RoomKey,
    index: OnceLock<usize>,
    preferred: OnceLock<usize>,
    table: RoomThreads,
}

impl RoomThreads {
    pub(crate) fn new(threads: usize) -> Self {
        Self(Arc::new(Mutex::new(Table {
            rooms: HashMap::default(),
            placement: Placement::new(threads),
        })))
    }

    pub(crate) fn get_or_insert(&self, key: RoomKey) -> Arc<RoomThread> {
        let mut table = self.locked();
        let entry = table.rooms.entry(key).or_default();
        entry.upgrade().unwrap_or_else(|| {
            let room = Arc::new(RoomThread {
                key,
                index: OnceLock::new(),
                preferred: OnceLock::new(),
                table: self.clone(),
            });
            *entry = Arc::downgrade(&room);
            room
        })
    }

    pub(crate) fn record_loads(&self, loads: &[f64], max_load: f64) {
        self.locked().placement.record_loads(loads, max_load);
    }

    fn locked(&self) -> MutexGuard<'_, Table> {
        lock(&self.0)
    }
}

impl RoomThread {
    pub(crate) fn index(&self) -> usize {
        *self.index.get_or_init(|| {
            let placement = &mut self.table.locked().placement;
            let index = placement.choose(self.preferred.get().copied());
            placement.add(index, ROOM_COST);
            index
        })
    }

    /// Only the first preference counts, and none once the thread is chosen.
    pub(crate) fn prefer(&self, index: usize) {
        self.preferred.get_or_init(|| index);
    }
}

impl Drop for RoomThread {
    fn drop(&mut self) {
        let mut table = self.table.locked();
        if let Some(index) = self.index.get() {
            table.placement.remove(*index, ROOM_COST);
        }
        // Another thread may already have made a new entry for this key.
        let entry = table.rooms.get(&self.key);
        if entry.is_some_and(|entry| entry.strong_count() == 0) {
            table.rooms.remove(&self.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn room_keeps_its_thread_while_it_has_a_handle() {
        let threads = RoomThreads::new(2);
        let first = threads.get_or_insert(RoomKey(1));
        assert_eq!(first.index(), 0);
        threads.record_loads(&[0.5, 0.0], 0.7);
        assert_eq!(threads.get_or_insert(RoomKey(1)).index(), 0);
        drop(first);
        assert_eq!(threads.get_or_insert(RoomKey(1)).index(), 1);
        assert!(threads.locked().rooms.is_empty());
    }

    #[test]
    fn only_rooms_with_clients_fill_a_thread() {
        let threads = RoomThreads::new(2);
        let rooms: Vec<_> = (0..1_000)
            .map(|key| threads.get_or_insert(RoomKey(key)))
            .collect();
        let on_first = rooms[700..].iter().filter(|room| room.index() == 0);
        assert_eq!(on_first.count(), 200);
    }
}
