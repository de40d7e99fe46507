use std::collections::HashMap;

use crate::group::{Admission, Charge, Group};
use crate::turns::Turns;

/// A bounded queue of webhook events that wait to become deliveries. As with deliveries, the events of a room or call
/// keep their order, rooms take turns, and a full queue drops events of the room that takes the most memory. Does no
/// I/O.
pub struct Backlog<T> {
    limit: usize,
    waiting: HashMap<u64, Waiting<T>>,
    group: Group,
    turns: Turns,
    last_sequence: u64,
}

/// An event in a [`Backlog`].
pub struct Waiting<T> {
    pub event: T,
    /// Events of one room keep their order, and count for that room.
    pub room: Option<String>,
    /// Events of one call keep their order.
    pub call: Option<String>,
    /// An estimate of the event's memory.
    pub octets: usize,
}

impl<T> Waiting<T> {
    fn charge(&self) -> Charge<'_> {
        Charge {
            room: self.room.as_deref(),
            octets: self.octets,
        }
    }
}

impl<T> Backlog<T> {
    /// A backlog for `limit` octets.
    #[must_use]
    pub fn new(limit: usize) -> Self {
        Self {
            limit,
            waiting: HashMap::new(),
            group: Group::default(),
            turns: Turns::default(),
            last_sequence: 0,
        }
    }

    /// Adds an event. Returns how many events of the largest room were dropped, which may include this one.
    pub fn push(&mut self, mut new: Waiting<T>) -> u64 {
        let mut dropped = 0;
        loop {
            match self.group.admit(new.charge(), self.limit) {
                Admission::Fits => break,
                Admission::Displaces(sequence) => drop(self.remove(sequence)),
                Admission::Refused => return dropped + 1,
            }
            dropped += 1;
        }
        self.last_sequence += 1;
        self.group.insert(self.last_sequence, new.charge());
        self.turns
            .add(self.last_sequence, new.room.clone(), new.call.take());
        self.waiting.insert(self.last_sequence, new);
        dropped
    }

    /// The event whose turn it is.
    pub fn pop(&mut self) -> Option<Waiting<T>> {
        let sequence = self.turns.next()?;
        self.remove(sequence)
    }

    /// The sequence number of the last event that was added, for `Self::has_passed`.
    #[must_use]
    pub fn mark(&self) -> u64 {
        self.last_sequence
    }

    /// Whether all events up to a [`Self::mark`] have left the queue.
    #[must_use]
    pub fn has_passed(&self, mark: u64) -> bool {
        self.group.oldest().is_none_or(|oldest| oldest > mark)
    }

    fn remove(&mut self, sequence: u64) -> Option<Waiting<T>> {
        let waiting = self.waiting.remove(&sequence)?;
        self.group.remove(sequence, waiting.charge());
        self.turns.remove(sequence);
        Some(waiting)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(room: &str, event: usize) -> Waiting<usize> {
        Waiting {
            event,
            room: Some(room.to_owned()),
            call: None,
            octets: 1,
        }
    }

    #[test]
    fn flooding_room_neither_displaces_nor_delays_another() {
        let mut backlog = Backlog::new(4);
        let dropped = [1, 2, 3, 4, 5].map(|number| backlog.push(event("flood", number)));
        assert_eq!(dropped, [0, 0, 0, 0, 1]);
        let mark = backlog.mark();
        assert_eq!(backlog.push(event("other", 6)), 1);
        for expected in [1, 6, 2, 3] {
            assert!(!backlog.has_passed(mark));
            assert_eq!(backlog.pop().map(|next| next.event), Some(expected));
        }
        assert!(backlog.has_passed(mark) && backlog.pop().is_none());
    }
}
