//! Decides where a room opens, how it is found, and when two rooms with one name merge.
//!
//! A room opens on the node of its first participant, its *host*. Its name gives an order of all nodes (`view.rs`), in
//! which the first nodes of each region are the name's *owners*. The host reports the room to them (`reporter.rs`), they
//! remember it (`directory.rs`), and a node with a participant asks them (`search.rs`). An owner that hears of two hosts
//! introduces them to each other, and the hosts decide (`merge.rs`).
//!
//! Before a node opens a room, it *claims* the name at its owners, so that other nodes wait for it. The node's own note
//! of that is an *intent*, which is *granted* once the search has found no other host. A *rival* is another host of a
//! room with the same name.
//!
//! This module is pure: it has no clock, socket or task. Read [`Locator`] first.

mod directory;
#[cfg(test)]
mod fixtures;
mod merge;
mod reporter;
mod search;
#[cfg(test)]
mod simulation;
mod view;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use directory::{CLAIM_LEASE, Directory, LEASE};
use reporter::Reporter;
use tandem_model::{RoomName, Timestamp};

use crate::instance::Instance;

pub(crate) use search::{Answer, Goal, Location, Purpose, Query, Search, Step};
pub(crate) use view::View;
pub use view::{RoomNode, RoomNodeState};

/// The rooms of this node. They change by themselves, so the [`Locator`] keeps no copy of their state.
pub(crate) trait OwnRooms {
    /// `None` if this node does not host the room.
    fn instance(&self, room: &RoomName) -> Option<Instance>;
}

/// A host's message about some of its rooms.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Report {
    pub(crate) from: u64,
    pub(crate) open: Vec<(RoomName, Instance)>,
    pub(crate) ended: Vec<RoomName>,
}

/// The answer to a [`Report`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) struct Receipt {
    /// Rooms that are to merge into those of the answering node.
    pub(crate) superseded: Vec<RoomName>,
    /// Other nodes that have a room with a reported name.
    pub(crate) rivals: Vec<(RoomName, u64)>,
    /// How long the answering node believes the report.
    pub(crate) lease: Duration,
}

/// The part of one node in the placement of rooms.
pub(crate) struct Locator {
    /// Searches keep the view with which they have begun.
    view: Arc<View>,
    directory: Directory,
    reporter: Reporter,
    /// Rooms that this node is about to open. Other nodes must not conclude that their claims are stale.
    intents: BTreeMap<RoomName, Intent>,
    swept_at: Option<Instant>,
}

struct Intent {
    /// Whether a search has ended with the permission to open the room.
    is_granted: bool,
    expires_at: Instant,
}

impl Locator {
    /// Knows no node until [`Self::set_nodes`].
    pub(crate) fn new(id: u64) -> Self {
        Self {
            view: Arc::new(View::new(id, Vec::new(), false)),
            directory: Directory::default(),
            reporter: Reporter::default(),
            intents: BTreeMap::new(),
            swept_at: None,
        }
    }

    pub(crate) fn view(&self) -> &Arc<View> {
        &self.view
    }

    /// Returns whether the owners of rooms may have changed.
    pub(crate) fn set_nodes(&mut self, nodes: Vec<RoomNode>) -> bool {
        let new = View::new(self.view.own_id(), nodes, self.view.is_draining());
        let old = std::mem::replace(&mut self.view, Arc::new(new));
        // Round trips change all the time, and going through all rooms is expensive.
        let has_changed = ownership(&old) != ownership(&self.view);
        if has_changed {
            self.reporter.follow_view(&old, &self.view);
        }
        has_changed
    }

    pub(crate) fn set_draining(&mut self, is_draining: bool) {
        let nodes = self.view.nodes().to_vec();
        self.view = Arc::new(View::new(self.view.own_id(), nodes, is_draining));
    }

    /// Whether this node may open a room without a search.
    pub(crate) fn may_open(&self, room: &RoomName, now: Instant) -> bool {
        let is_granted = self.intent(room, now).is_some_and(|it| it.is_granted);
        let is_alone = || self.view.room_nodes().count() == 1;
        self.view.opens_rooms() && (is_granted || is_alone())
    }

    /// Whether this node is about to open or adopt any room that others may search for.
    pub(crate) fn has_intents(&self, now: Instant) -> bool {
        self.intents.values().any(|intent| now < intent.expires_at)
    }

    /// Begins a search. Pass it to [`Self::end_search`] when it is done, or given up.
    pub(crate) fn begin_search(&mut self, goal: Goal, now: Instant) -> Search {
        let search = Search::new(Arc::clone(&self.view), goal, now);
        if search.claims() && self.intent(search.room(), now).is_none() {
            self.set_intent(search.room(), false, now);
        }
        search
    }

    /// After [`Location::Here`], [`Self::may_open`] holds until the room has opened, or for [`CLAIM_LEASE`].
    pub(crate) fn end_search(&mut self, search: &Search, rooms: &impl OwnRooms, now: Instant) {
        let room = search.room();
        let opens = search.result() == Some(Location::Here) && search.claims();
        if opens && rooms.instance(room).is_none() {
            self.set_intent(room, true, now);
        } else if search.purpose() != Purpose::LookUp {
            self.remove_intent(room, false);
        }
    }

    /// Answers the search of any node, including this one.
    pub(crate) fn answer(&mut self, query: &Query, rooms: &impl OwnRooms, now: Instant) -> Answer {
        let room = &query.room;
        let own_id = self.view.own_id();
        let counts = |node: &u64| !query.ignored.contains(node);
        let intent = self.intent(room, now).filter(|_| self.view.opens_rooms());
        let is_here = intent.is_some_and(|it| it.is_granted) || rooms.instance(room).is_some();
        let is_claiming = intent.is_some();
        let own = Some(own_id).filter(|_| is_here);
        // The requester has already looked for the room at itself.
        let reported = self.directory.hosts(room, now);
        let reported = reported.filter(|host| *host != query.from);
        let host = own.into_iter().chain(reported).find(counts);
        let mut claimant = self.directory.claimant(room, now).filter(counts);
        if host.is_some() {
            claimant = None;
        } else if query.claims && claimant.is_none_or(|claimant| claimant == query.from) {
            self.directory.claim(room, query.from, now);
            claimant = Some(query.from);
        }
        Answer {
            host,
            claimant,
            is_claiming,
        }
    }

    /// Notes that a room of this node has opened or ended.
    pub(crate) fn room_changed(&mut self, room: &RoomName, rooms: &impl OwnRooms, now: Instant) {
        // The permission is used up. Otherwise a room that has merged or moved could open here again.
        self.remove_intent(room, true);
        if rooms.instance(room).is_some() {
            // An expected room has arrived.
            self.remove_intent(room, false);
            self.directory.remove(room, self.view.own_id());
            self.reporter.opened(&self.view, room);
            // This node may be an owner of the name, and sends itself no report whose receipt would name the rivals.
            for rival in self.directory.hosts(room, now) {
                self.reporter.add_rival(&self.view, room, rival, now);
            }
        } else {
            self.reporter.ended(&self.view, room);
        }
    }

    /// Notes that another node is about to hand a room to this one. Searches that it sends here then wait for the room,
    /// as they do for one that this node is about to open.
    pub(crate) fn expect_room(&mut self, room: &RoomName, now: Instant) {
        if self.intent(room, now).is_none() {
            self.set_intent(room, false, now);
        }
    }

    /// Notes that a room of this node continues on another one, so that searches which come here are sent there.
    pub(crate) fn room_moved(&mut self, room: &RoomName, host: u64, now: Instant) {
        self.remove_intent(room, true);
        // Hosts are sorted by the creation time of their rooms, so 0 puts this one before all others.
        let created_at = Timestamp { unix_nanos: 0 };
        self.directory.add(room, host, created_at, now);
    }

    /// Takes the next report that is due, with its receiver. Pass the result to [`Self::report_done`].
    pub(crate) fn poll_report(
        &mut self,
        rooms: &impl OwnRooms,
        now: Instant,
    ) -> Option<(u64, Report)> {
        let (node, names) = self.reporter.poll(&self.view, now)?;
        let mut report = Report {
            from: self.view.own_id(),
            open: Vec::new(),
            ended: Vec::new(),
        };
        for room in names {
            match rooms.instance(&room) {
                Some(instance) => report.open.push((room, instance)),
                None => report.ended.push(room),
            }
        }
        Some((node, report))
    }

    /// When [`Self::poll_report`] must be called, if no other method is called before.
    pub(crate) fn next_timeout(&self) -> Option<Instant> {
        self.reporter.next_timeout()
    }

    /// Takes the report of another node.
    pub(crate) fn accept_report(
        &mut self,
        report: &Report,
        rooms: &impl OwnRooms,
        now: Instant,
    ) -> Receipt {
        let mut receipt = Receipt {
            superseded: Vec::new(),
            rivals: Vec::new(),
            lease: LEASE,
        };
        for room in &report.ended {
            self.directory.remove(room, report.from);
            self.reporter.remove_rival(room, report.from);
        }
        for (room, other) in &report.open {
            self.directory.add(room, report.from, other.created_at, now);
            let hosts = self.directory.hosts(room, now);
            let rivals = hosts.filter(|host| *host != report.from);
            receipt
                .rivals
                .extend(rivals.map(|host| (room.clone(), host)));
            let Some(own) = rooms.instance(room) else {
                continue;
            };
            if merge::absorbs(&self.view, &own, report.from, other) {
                receipt.superseded.push(room.clone());
            } else {
                // Only the node that keeps its room can tell whether it reaches everybody. So the other one is asked in turn.
                self.reporter.add_rival(&self.view, room, report.from, now);
            }
            receipt.rivals.push((room.clone(), self.view.own_id()));
        }
        receipt
    }

    /// Takes the result of a report; `None` if it has failed. Returns the rooms whose participants must enter again,
    /// and will then be sent to `node`.
    pub(crate) fn report_done(
        &mut self,
        node: u64,
        report: Report,
        receipt: Option<Receipt>,
        now: Instant,
    ) -> Vec<RoomName> {
        let reported = report.open.into_iter().map(|(room, _)| room);
        let Some(receipt) = receipt else {
            self.reporter.failed(node, reported.collect(), now);
            return Vec::new();
        };
        self.reporter.delivered(node, receipt.lease, now);
        for room in reported {
            let is_rival = |(name, rival): &(RoomName, u64)| *rival == node && *name == room;
            if !receipt.rivals.iter().any(is_rival) {
                self.reporter.remove_rival(&room, node);
            }
        }
        for (room, rival) in &receipt.rivals {
            self.reporter.add_rival(&self.view, room, *rival, now);
        }
        for room in &receipt.superseded {
            self.room_moved(room, node, now);
        }
        receipt.superseded
    }

    fn intent(&self, room: &RoomName, now: Instant) -> Option<&Intent> {
        let intent = self.intents.get(room)?;
        (now < intent.expires_at).then_some(intent)
    }

    fn set_intent(&mut self, room: &RoomName, is_granted: bool, now: Instant) {
        // A permission stays unused if its participant gives up.
        if self.swept_at.is_none_or(|at| now >= at + CLAIM_LEASE) {
            self.swept_at = Some(now);
            self.intents.retain(|_, intent| now < intent.expires_at);
        }
        let intent = Intent {
            is_granted,
            expires_at: now + CLAIM_LEASE,
        };
        self.intents.insert(room.clone(), intent);
    }

    /// Removes the intent for a room, but only if its `is_granted` has this value.
    fn remove_intent(&mut self, room: &RoomName, is_granted: bool) {
        let intent = self.intents.get(room);
        if intent.is_some_and(|intent| intent.is_granted == is_granted) {
            self.intents.remove(room);
        }
    }
}

/// The facts about the nodes on which the receivers of reports depend.
fn ownership(view: &View) -> Vec<impl PartialEq + use<>> {
    let facts = |node: &RoomNode| {
        let state = (node.is_reachable(), node.hides_rooms(), node.incarnation);
        (node.id, node.region.clone(), state)
    };
    view.room_nodes().map(facts).collect()
}
