use std::collections::{BTreeMap, BTreeSet, HashMap, VecDeque};
use std::time::Instant;

use crate::Delivery;

/// The most concurrent requests to one receiver.
const MAX_CONCURRENT: usize = 32;

/// Decides when the pending deliveries of one receiver are attempted. Has no clock and does no I/O.
///
/// A delivery waits in the queues of its room and of its call, and is ready when it is first in both. All queues are
/// sorted by sequence number, so they cannot block one another in a cycle.
#[derive(Default)]
pub(crate) struct Schedule {
    pending: BTreeMap<u64, Pending>,
    queues: HashMap<OrderingKey, VecDeque<u64>>,
    ready: BTreeSet<u64>,
    retries: BTreeSet<(Instant, u64)>,
    in_flight: usize,
}

struct Pending {
    keys: Vec<OrderingKey>,
    since: Instant,
}

#[derive(Clone, PartialEq, Eq, Hash)]
enum OrderingKey {
    Room(String),
    Call(String),
}

impl Schedule {
    /// Adds a delivery. Its number must be above all earlier ones.
    pub(crate) fn add(&mut self, sequence: u64, delivery: &Delivery, now: Instant) {
        let room = delivery.room.clone().map(OrderingKey::Room);
        let call = delivery.call.clone().map(OrderingKey::Call);
        let keys: Vec<_> = room.into_iter().chain(call).collect();
        for key in &keys {
            self.queues
                .entry(key.clone())
                .or_default()
                .push_back(sequence);
        }
        self.pending.insert(sequence, Pending { keys, since: now });
        self.promote(sequence);
    }

    /// The next delivery to attempt. [`Self::retry`] or [`Self::finish`] must follow.
    pub(crate) fn poll_attempt(&mut self, now: Instant) -> Option<u64> {
        while self.poll_timeout().is_some_and(|due| due <= now) {
            self.ready
                .extend(self.retries.pop_first().map(|(_, sequence)| sequence));
        }
        if self.in_flight == MAX_CONCURRENT {
            return None;
        }
        self.ready.pop_first().inspect(|_| self.in_flight += 1)
    }

    /// The time of the next retry.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.retries.first().map(|(due, _)| *due)
    }

    /// Ends an attempt. The delivery stays first in its queues.
    pub(crate) fn retry(&mut self, sequence: u64, due: Instant) {
        self.in_flight -= 1;
        self.retries.insert((due, sequence));
    }

    /// Ends the last attempt of a delivery.
    pub(crate) fn finish(&mut self, sequence: u64) {
        self.in_flight -= 1;
        let finished = self
            .pending
            .remove(&sequence)
            .expect("only pending deliveries are attempted");
        for key in finished.keys {
            let queue = self
                .queues
                .get_mut(&key)
                .expect("a pending delivery is in its queues");
            queue.pop_front();
            match queue.front() {
                Some(&next) => self.promote(next),
                None => drop(self.queues.remove(&key)),
            }
        }
    }

    pub(crate) fn pending_count(&self) -> usize {
        self.pending.len()
    }

    /// When the oldest pending delivery was added.
    pub(crate) fn pending_since(&self) -> Option<Instant> {
        self.pending.values().next().map(|oldest| oldest.since)
    }

    fn promote(&mut self, sequence: u64) {
        let is_first = |key| self.queues[key].front() == Some(&sequence);
        if self.pending[&sequence].keys.iter().all(is_first) {
            self.ready.insert(sequence);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn attempts(schedule: &mut Schedule, now: Instant) -> Vec<u64> {
        std::iter::from_fn(|| schedule.poll_attempt(now)).collect()
    }

    #[test]
    fn retry_delays_only_its_room_and_call() {
        let (mut schedule, now) = (Schedule::default(), Instant::now());
        let keys = [
            (None, Some("call")),
            (Some("a"), Some("call")),
            (Some("a"), None),
            (Some("b"), None),
        ];
        for (sequence, (room, call)) in (1..).zip(keys) {
            let delivery = Delivery {
                room: room.map(Into::into),
                call: call.map(Into::into),
                ..Delivery::default()
            };
            schedule.add(sequence, &delivery, now);
        }
        assert_eq!(attempts(&mut schedule, now), [1, 4]);
        let later = now + Duration::from_secs(1);
        schedule.retry(1, later);
        schedule.finish(4);
        assert_eq!(schedule.poll_attempt(now), None);
        for sequence in 1..=3 {
            assert_eq!(attempts(&mut schedule, later), [sequence]);
            schedule.finish(sequence);
        }
        assert!(schedule.queues.is_empty());
    }

    #[test]
    fn concurrency_is_bounded() {
        let (mut schedule, now) = (Schedule::default(), Instant::now());
        (0..100).for_each(|sequence| schedule.add(sequence, &Delivery::default(), now));
        assert_eq!(attempts(&mut schedule, now).len(), MAX_CONCURRENT);
        schedule.finish(0);
        assert_eq!(attempts(&mut schedule, now).len(), 1);
    }
}
