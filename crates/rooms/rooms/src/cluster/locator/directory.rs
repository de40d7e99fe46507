//! The hosts of rooms on other nodes, as these have reported them.
//!
//! The *host* of a room is the node that runs it. It reports the room to a few nodes, the *owners* of the room's name,
//! and each owner notes that in its directory. A *claim* reserves a name for a node that is about to open the room, so
//! that two nodes do not open it at once. Reports and claims both expire.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use tandem_model::{RoomName, Timestamp};

/// How long a report is believed. Hosts also report the end of a room, so this only clears up after lost messages.
pub(crate) const LEASE: Duration = Duration::from_secs(60);
/// How long a claim keeps other nodes from claiming the name. A claimant that has given up or failed is overridden
/// sooner, by the next node that asks it.
pub(super) const CLAIM_LEASE: Duration = Duration::from_secs(10);
/// The most names in a directory. Further rooms are only found through their other owners.
const MAX_NAMES: usize = 262_144;

/// Hints, never the truth: a search asks the named node itself before it sends a participant there.
#[derive(Default)]
pub(super) struct Directory {
    entries: BTreeMap<RoomName, Entry>,
    swept_at: Option<Instant>,
}

#[derive(Default)]
struct Entry {
    /// The oldest room first. There are several after a partition.
    hosts: Vec<Host>,
    claim: Option<Claim>,
}

struct Host {
    node: u64,
    created_at: Timestamp,
    expires_at: Instant,
}

struct Claim {
    node: u64,
    expires_at: Instant,
}

impl Directory {
    /// The nodes that have reported a room, the one with the oldest room first.
    pub(super) fn hosts(&self, room: &RoomName, now: Instant) -> impl Iterator<Item = u64> {
        let hosts = self
            .entries
            .get(room)
            .into_iter()
            .flat_map(|entry| &entry.hosts);
        hosts
            .filter(move |host| now < host.expires_at)
            .map(|host| host.node)
    }

    pub(super) fn claimant(&self, room: &RoomName, now: Instant) -> Option<u64> {
        let claim = self.entries.get(room)?.claim.as_ref()?;
        (now < claim.expires_at).then_some(claim.node)
    }

    /// Replaces any other claim.
    pub(super) fn claim(&mut self, room: &RoomName, node: u64, now: Instant) {
        if let Some(entry) = self.entry(room, now) {
            let expires_at = now + CLAIM_LEASE;
            entry.claim = Some(Claim { node, expires_at });
        }
    }

    pub(super) fn add(&mut self, room: &RoomName, node: u64, created_at: Timestamp, now: Instant) {
        self.remove(room, node);
        if let Some(entry) = self.entry(room, now) {
            entry.hosts.push(Host {
                node,
                created_at,
                expires_at: now + LEASE,
            });
            entry.hosts.sort_by_key(|host| (host.created_at, host.node));
        }
    }

    /// Forgets the room of a node, and its claim.
    pub(super) fn remove(&mut self, room: &RoomName, node: u64) {
        let Some(entry) = self.entries.get_mut(room) else {
            return;
        };
        entry.hosts.retain(|host| host.node != node);
        entry.claim.take_if(|claim| claim.node == node);
        if entry.is_empty() {
            self.entries.remove(room);
        }
    }

    /// `None` if the directory is full.
    fn entry(&mut self, room: &RoomName, now: Instant) -> Option<&mut Entry> {
        // Only additions sweep, so that an idle node needs no timer.
        if self.swept_at.is_none_or(|at| now >= at + CLAIM_LEASE) {
            self.sweep(now);
        }
        let fits = self.entries.len() < MAX_NAMES || self.entries.contains_key(room);
        fits.then(|| self.entries.entry(room.clone()).or_default())
    }

    fn sweep(&mut self, now: Instant) {
        self.swept_at = Some(now);
        self.entries.retain(|_, entry| {
            entry.hosts.retain(|host| now < host.expires_at);
            entry.claim.take_if(|claim| now >= claim.expires_at);
            !entry.is_empty()
        });
    }
}

impl Entry {
    fn is_empty(&self) -> bool {
        self.hosts.is_empty() && self.claim.is_none()
    }
}
