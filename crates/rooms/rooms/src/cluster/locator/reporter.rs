//! Decides which nodes are told about the rooms of this node, and when.
//!
//! Each room is reported to the *owners* of its name, which are the nodes that a search asks. They believe a report for
//! the time of a *lease*, so it is renewed. A room is also reported to its *rivals*, the nodes with another room of the
//! same name, until the two rooms have merged.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use tandem_model::RoomName;

use super::view::{RoomNodeState, View};

/// The most names in one report.
const MAX_REPORT_LEN: usize = 1024;
/// The pause after a report has failed.
const RETRY_PAUSE: Duration = Duration::from_secs(1);
/// How often two rooms with one name check whether they can merge.
const MERGE_INTERVAL: Duration = Duration::from_secs(2);
/// Reports in the time of one lease, so that a lost one does no harm.
const RENEWALS_PER_LEASE: u32 = 3;

/// A node without rooms has no state here, and sends nothing.
#[derive(Default)]
pub(super) struct Reporter {
    rooms: BTreeMap<RoomName, Audience>,
    receivers: BTreeMap<u64, Receiver>,
    /// `None` while no room has a rival.
    merge_at: Option<Instant>,
}

/// The nodes that are told about one room.
#[derive(Default)]
struct Audience {
    owners: Vec<u64>,
    /// Nodes that are said to have a room of the same name.
    rivals: BTreeSet<u64>,
}

#[derive(Default)]
struct Receiver {
    /// Rooms whose present state the node has yet to learn. That may be their end.
    pending: BTreeSet<RoomName>,
    /// One report at a time keeps their order, and gathers the changes of a busy node.
    is_busy: bool,
    retry_at: Option<Instant>,
    renew_at: Option<Instant>,
}

impl Reporter {
    pub(super) fn opened(&mut self, view: &View, room: &RoomName) {
        let owners = view.owners_to_tell(room);
        for owner in &owners {
            self.tell(*owner, room);
        }
        self.rooms.entry(room.clone()).or_default().owners = owners;
    }

    pub(super) fn ended(&mut self, view: &View, room: &RoomName) {
        let Some(audience) = self.rooms.remove(room) else {
            return;
        };
        let nodes = audience.owners.into_iter().chain(audience.rivals);
        for node in nodes.filter(|node| view.is_reachable(*node)) {
            self.tell(node, room);
        }
    }

    /// Tells the new owners of rooms, and those that have restarted. The entries of former owners expire.
    pub(super) fn follow_view(&mut self, old: &View, new: &View) {
        self.receivers.retain(|node, _| new.is_reachable(*node));
        let incarnation = |view: &View, id| view.node(id).map(|node| node.incarnation);
        let is_running = |id: &u64| {
            let node = new.node(*id);
            node.is_some_and(|node| node.state != RoomNodeState::Stopped)
        };
        for (room, audience) in &mut self.rooms {
            let told = std::mem::replace(&mut audience.owners, new.owners_to_tell(room));
            for owner in audience.owners.iter().copied() {
                if !told.contains(&owner) || incarnation(old, owner) != incarnation(new, owner) {
                    let receiver = self.receivers.entry(owner).or_default();
                    receiver.pending.insert(room.clone());
                }
            }
            audience.rivals.retain(is_running);
        }
    }

    pub(super) fn add_rival(&mut self, view: &View, room: &RoomName, node: u64, now: Instant) {
        let is_new = self.rooms.get_mut(room).is_some_and(|audience| {
            // An unknown node could never be asked, and so would stay for ever.
            view.node(node).is_some() && audience.rivals.insert(node)
        });
        if is_new {
            self.merge_at.get_or_insert(now + MERGE_INTERVAL);
            if view.is_reachable(node) {
                self.tell(node, room);
            }
        }
    }

    pub(super) fn remove_rival(&mut self, room: &RoomName, node: u64) {
        if let Some(audience) = self.rooms.get_mut(room) {
            audience.rivals.remove(&node);
        }
    }

    /// Takes the next report that is due: its receiver and its rooms.
    pub(super) fn poll(&mut self, view: &View, now: Instant) -> Option<(u64, Vec<RoomName>)> {
        self.handle_timeout(view, now);
        let mut receivers = self.receivers.iter_mut();
        let (node, receiver) = receivers.find(|(_, receiver)| {
            !receiver.is_busy && receiver.retry_at.is_none() && !receiver.pending.is_empty()
        })?;
        receiver.is_busy = true;
        let rooms = std::iter::from_fn(|| receiver.pending.pop_first());
        Some((*node, rooms.take(MAX_REPORT_LEN).collect()))
    }

    /// When [`Self::poll`] must be called, at the latest.
    pub(super) fn next_timeout(&self) -> Option<Instant> {
        let timeouts = self
            .receivers
            .values()
            .flat_map(|receiver| [receiver.retry_at, receiver.renew_at]);
        timeouts.chain([self.merge_at]).flatten().min()
    }

    pub(super) fn delivered(&mut self, node: u64, lease: Duration, now: Instant) {
        if let Some(receiver) = self.receivers.get_mut(&node) {
            receiver.is_busy = false;
            receiver
                .renew_at
                .get_or_insert(now + lease / RENEWALS_PER_LEASE);
        }
    }

    pub(super) fn failed(&mut self, node: u64, mut rooms: Vec<RoomName>, now: Instant) {
        // The end of a room is not repeated: its entry expires, and the list for a failing node must not grow.
        rooms.retain(|room| self.rooms.contains_key(room));
        if let Some(receiver) = self.receivers.get_mut(&node) {
            receiver.is_busy = false;
            receiver.retry_at = Some(now + RETRY_PAUSE);
            receiver.pending.extend(rooms);
        }
    }

    fn handle_timeout(&mut self, view: &View, now: Instant) {
        if self.merge_at.take_if(|at| *at <= now).is_some() {
            self.tell_rivals(view, now);
        }
        for (node, receiver) in &mut self.receivers {
            receiver.retry_at.take_if(|at| *at <= now);
            if receiver.renew_at.take_if(|at| *at <= now).is_some() {
                let owned = self
                    .rooms
                    .iter()
                    .filter(|(_, audience)| audience.owners.contains(node));
                receiver.pending.extend(owned.map(|(room, _)| room.clone()));
            }
        }
    }

    fn tell_rivals(&mut self, view: &View, now: Instant) {
        for (room, audience) in &self.rooms {
            for rival in audience.rivals.iter().copied() {
                self.merge_at = Some(now + MERGE_INTERVAL);
                if view.is_reachable(rival) {
                    let receiver = self.receivers.entry(rival).or_default();
                    receiver.pending.insert(room.clone());
                }
            }
        }
    }

    fn tell(&mut self, node: u64, room: &RoomName) {
        let receiver = self.receivers.entry(node).or_default();
        receiver.pending.insert(room.clone());
    }
}
