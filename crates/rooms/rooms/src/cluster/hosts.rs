//! Names the node of a room without a search, so that a call into that room can leave from there. A wrong or missing
//! answer only costs a relay.

use std::collections::HashMap;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use tandem_model::RoomName;
use tandem_tasks::lock;
use tokio::time::timeout;

use super::Cluster;
use super::locator::Query;

/// How long a call waits for the answer of another node. Enough for a round trip to another continent.
const HINT_TIMEOUT: Duration = Duration::from_millis(300);

/// The rooms of other nodes that callers of this node are in, each with one host for every such caller.
#[derive(Clone, Default)]
pub(super) struct VisitedRooms(Arc<Mutex<HashMap<RoomName, Vec<u64>>>>);

/// Counts a caller in [`VisitedRooms`] until it is dropped.
pub(super) struct Visit {
    rooms: VisitedRooms,
    room: RoomName,
    host: u64,
}

impl VisitedRooms {
    pub(super) fn add(&self, room: &RoomName, host: u64) -> Visit {
        lock(&self.0).entry(room.clone()).or_default().push(host);
        Visit {
            rooms: self.clone(),
            room: room.clone(),
            host,
        }
    }

    /// The callers of a room that moves follow it one by one, so the latest one knows best.
    fn host_of(&self, room: &RoomName) -> Option<u64> {
        lock(&self.0).get(room)?.last().copied()
    }
}

impl Drop for Visit {
    fn drop(&mut self) {
        let mut rooms = lock(&self.rooms.0);
        let Some(hosts) = rooms.get_mut(&self.room) else {
            return;
        };
        if let Some(at) = hosts.iter().position(|host| *host == self.host) {
            hosts.remove(at);
        }
        if hosts.is_empty() {
            rooms.remove(&self.room);
        }
    }
}

impl Cluster {
    /// The node of a room that is here, or that a caller of this node is in. `None` without a cluster.
    #[must_use]
    pub fn known_host(&self, room: &RoomName) -> Option<u64> {
        let local = self.local.as_ref()?;
        if self.rooms.has(room) {
            return Some(local.id);
        }
        local.visited.host_of(room)
    }

    /// The node that probably has a room, or is about to open it. Asks at most one other node.
    pub async fn likely_host(&self, room: &RoomName) -> Option<u64> {
        if let Some(host) = self.known_host(room) {
            return Some(host);
        }
        let local = self.local.as_ref()?;
        // Only the first node of all knows every room of this name: the others report to it, and it reports to none.
        let view = local.view();
        let owner = view
            .order(room)
            .into_iter()
            .find(|node| node.is_reachable())?
            .id;
        let query = Query {
            from: local.id,
            room: room.clone(),
            claims: false,
            ignored: Vec::new(),
        };
        let asked = timeout(HINT_TIMEOUT, local.find_at(&self.rooms, owner, &query));
        let answer = asked.await.ok()?.ok()?;
        answer.host.or(answer.claimant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn host_is_known_while_a_caller_is_there() {
        let rooms = VisitedRooms::default();
        let room = RoomName::try_new("sales").expect("a name");
        let [first, second, moved] = [2, 2, 3].map(|host| rooms.add(&room, host));
        assert_eq!(rooms.host_of(&room), Some(3));
        drop((first, moved));
        assert_eq!(rooms.host_of(&room), Some(2));
        drop(second);
        assert!(lock(&rooms.0).is_empty());
    }
}
