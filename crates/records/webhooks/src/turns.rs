use std::collections::{BTreeMap, BTreeSet, HashMap};

/// The order of numbered events: each follows the earlier ones of its room and of its call, and rooms take turns.
///
/// An event waits in the queues of its room and of its call, and is *ready* when it is first in both. All queues are
/// sorted by sequence number, so they cannot block one another in a cycle. Ready events are served in the order in
/// which they became ready. If they were served by age, the backlogs of a few rooms would come before every new event.
#[derive(Default)]
pub(crate) struct Turns {
    entries: HashMap<u64, Entry>,
    queues: HashMap<OrderingKey, BTreeSet<u64>>,
    /// The ready events. A *turn* is a place in their line, given when an event becomes ready.
    sequence_by_turn: BTreeMap<u64, u64>,
    last_turn: u64,
}

struct Entry {
    keys: Vec<OrderingKey>,
    /// Set once the event has become ready, and kept after [`Turns::next`].
    turn: Option<u64>,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum OrderingKey {
    Room(String),
    Call(String),
}

impl Turns {
    /// Adds an event. Its sequence number must be above all earlier ones.
    pub(crate) fn add(&mut self, sequence: u64, room: Option<String>, call: Option<String>) {
        let room = room.map(OrderingKey::Room);
        let keys: Vec<_> = room
            .into_iter()
            .chain(call.map(OrderingKey::Call))
            .collect();
        for key in &keys {
            self.queues.entry(key.clone()).or_default().insert(sequence);
        }
        self.entries.insert(sequence, Entry { keys, turn: None });
        self.promote(sequence);
    }

    /// Takes a ready event, which blocks its room and call until [`Self::remove`].
    pub(crate) fn next(&mut self) -> Option<u64> {
        self.sequence_by_turn
            .pop_first()
            .map(|(_, sequence)| sequence)
    }

    /// Puts an event behind all ready ones, also again after [`Self::next`].
    pub(crate) fn make_ready(&mut self, sequence: u64) {
        if let Some(entry) = self.entries.get_mut(&sequence) {
            self.last_turn += 1;
            entry.turn = Some(self.last_turn);
            self.sequence_by_turn.insert(self.last_turn, sequence);
        }
    }

    /// Removes an event in any state.
    pub(crate) fn remove(&mut self, sequence: u64) {
        let Some(entry) = self.entries.remove(&sequence) else {
            return;
        };
        if let Some(turn) = entry.turn {
            self.sequence_by_turn.remove(&turn);
        }
        for key in entry.keys {
            let queue = self
                .queues
                .get_mut(&key)
                .expect("an event is in its queues");
            queue.remove(&sequence);
            match queue.first() {
                Some(&next) => self.promote(next),
                None => drop(self.queues.remove(&key)),
            }
        }
    }

    fn promote(&mut self, sequence: u64) {
        let entry = &self.entries[&sequence];
        let is_first = |key| self.queues[key].first() == Some(&sequence);
        if entry.turn.is_none() && entry.keys.iter().all(is_first) {
            self.make_ready(sequence);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removal_in_any_state_leaves_nothing() {
        let mut turns = Turns::default();
        for sequence in 1..=4 {
            turns.add(sequence, Some("room".into()), Some("call".into()));
        }
        assert_eq!(turns.next(), Some(1));
        turns.remove(4);
        assert_eq!(turns.next(), None);
        turns.remove(1);
        turns.remove(2);
        assert_eq!([turns.next(), turns.next()], [Some(3), None]);
        turns.remove(3);
        assert!(turns.queues.is_empty() && turns.entries.is_empty());
    }
}
