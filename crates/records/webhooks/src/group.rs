//! Shares a limit of memory fairly among rooms: when it is reached, the *largest* room, whose events take the most
//! bytes, loses events first. Events are known here only by their sequence numbers and sizes.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

/// Numbered events that share a size limit, counted by their room. Events without a room count as one room.
#[derive(Default)]
pub(crate) struct Group {
    all: Usage,
    by_room: HashMap<Arc<str>, Usage>,
    /// The rooms by their octets.
    ranking: BTreeSet<(usize, Arc<str>)>,
}

#[derive(Default)]
struct Usage {
    sequences: BTreeSet<u64>,
    octets: usize,
}

/// The room and the size with which an event counts in a [`Group`].
#[derive(Clone, Copy)]
pub(crate) struct Charge<'a> {
    pub(crate) room: Option<&'a str>,
    pub(crate) octets: usize,
}

/// The decision about a new event.
#[derive(PartialEq, Eq, Debug)]
pub(crate) enum Admission {
    Fits,
    /// This event of a larger room must leave. Ask again afterwards.
    Displaces(u64),
    /// The group is full, and the event's own room would be the largest.
    Refused,
}

/// A room's events are evicted first only while it has more than this part of the limit. Among small rooms, age decides.
const LARGE_ROOM_DIVISOR: usize = 64;

impl Group {
    pub(crate) fn insert(&mut self, sequence: u64, charge: Charge<'_>) {
        self.change(charge.room, |usage| {
            usage.sequences.insert(sequence);
            usage.octets += charge.octets;
        });
    }

    /// `charge` must be that of [`Self::insert`].
    pub(crate) fn remove(&mut self, sequence: u64, charge: Charge<'_>) {
        self.change(charge.room, |usage| {
            usage.sequences.remove(&sequence);
            usage.octets -= charge.octets;
        });
    }

    pub(crate) fn count(&self) -> usize {
        self.all.sequences.len()
    }

    pub(crate) fn octets(&self) -> usize {
        self.all.octets
    }

    pub(crate) fn oldest(&self) -> Option<u64> {
        self.all.sequences.first().copied()
    }

    /// For a queue: the largest room loses its newest event, so that its earlier ones stay without gaps.
    pub(crate) fn admit(&self, charge: Charge<'_>, limit: usize) -> Admission {
        if self.all.octets < limit {
            return Admission::Fits;
        }
        let own = self
            .by_room
            .get(charge.room.unwrap_or_default())
            .map_or(0, |usage| usage.octets)
            + charge.octets;
        let newest = self
            .largest_above(own)
            .and_then(|usage| usage.sequences.last());
        newest.map_or(Admission::Refused, |newest| Admission::Displaces(*newest))
    }

    /// For a history: the event to forget while the group exceeds the limit.
    pub(crate) fn evictable(&self, limit: usize) -> Option<u64> {
        if self.all.octets <= limit {
            return None;
        }
        let usage = self
            .largest_above(limit / LARGE_ROOM_DIVISOR)
            .unwrap_or(&self.all);
        usage.sequences.first().copied()
    }

    fn largest_above(&self, octets: usize) -> Option<&Usage> {
        let (_, room) = self.ranking.last()?;
        self.by_room.get(room).filter(|usage| usage.octets > octets)
    }

    fn change(&mut self, room: Option<&str>, change: impl Fn(&mut Usage)) {
        change(&mut self.all);
        let room = room.unwrap_or_default();
        let known = self.by_room.remove_entry(room);
        let (room, mut usage) = known.unwrap_or_else(|| (room.into(), Usage::default()));
        self.ranking.remove(&(usage.octets, Arc::clone(&room)));
        change(&mut usage);
        if !usage.sequences.is_empty() {
            self.ranking.insert((usage.octets, Arc::clone(&room)));
            self.by_room.insert(room, usage);
        }
    }
}
