use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::time::{Duration, Instant};

use crate::Delivery;
use crate::turns::Turns;

/// The most concurrent requests to one receiver.
const MAX_CONCURRENT: usize = 32;
/// Beyond this many concurrent requests of a project, each of its receivers gets only one. So slow receivers cannot stop a
/// healthy one.
const MAX_CONCURRENT_OF_PROJECT: usize = 64;

/// Decides when the pending deliveries of one receiver are attempted. Has no clock and does no I/O.
#[derive(Default)]
pub(crate) struct Schedule {
    added_at: BTreeMap<u64, Instant>,
    turns: Turns,
    /// May contain cancelled deliveries until their time.
    retries: BTreeSet<(Instant, u64)>,
    in_flight: HashSet<u64>,
}

impl Schedule {
    /// Adds a delivery. Its sequence number must be above all earlier ones.
    pub(crate) fn add(&mut self, sequence: u64, delivery: &Delivery, now: Instant) {
        self.added_at.insert(sequence, now);
        self.turns
            .add(sequence, delivery.room.clone(), delivery.call.clone());
    }

    /// The next delivery to attempt. [`Self::retry`] or [`Self::finish`] must follow.
    ///
    /// `of_project` is the number of running requests of the receiver's project.
    pub(crate) fn poll_attempt(&mut self, now: Instant, of_project: usize) -> Option<u64> {
        while let Some(&(due, sequence)) = self.retries.first()
            && due <= now
        {
            self.retries.pop_first();
            self.turns.make_ready(sequence);
        }
        let has_share = of_project >= MAX_CONCURRENT_OF_PROJECT && !self.in_flight.is_empty();
        if has_share || self.in_flight.len() == MAX_CONCURRENT {
            return None;
        }
        let sequence = self.turns.next()?;
        self.in_flight.insert(sequence);
        Some(sequence)
    }

    /// The time of the next retry.
    pub(crate) fn poll_timeout(&self) -> Option<Instant> {
        self.retries.first().map(|(due, _)| *due)
    }

    /// Ends an attempt. The delivery stays first in the queues of its room and call.
    pub(crate) fn retry(&mut self, sequence: u64, due: Instant) {
        self.in_flight.remove(&sequence);
        self.retries.insert((due, sequence));
    }

    /// Ends the last attempt of a delivery.
    pub(crate) fn finish(&mut self, sequence: u64) {
        self.in_flight.remove(&sequence);
        self.cancel(sequence);
    }

    /// Removes a delivery. One that is in flight stays, because the next of its room must not overtake it.
    pub(crate) fn cancel(&mut self, sequence: u64) {
        if !self.in_flight.contains(&sequence) {
            self.added_at.remove(&sequence);
            self.turns.remove(sequence);
        }
    }

    pub(crate) fn pending_count(&self) -> usize {
        self.added_at.len()
    }

    /// The time since a delivery was added, including its wait behind the earlier ones of its room and call.
    pub(crate) fn pending_for(&self, sequence: u64, now: Instant) -> Duration {
        self.added_at
            .get(&sequence)
            .map_or(Duration::ZERO, |added_at| now - *added_at)
    }

    /// When the oldest pending delivery was added.
    pub(crate) fn pending_since(&self) -> Option<Instant> {
        self.added_at.values().next().copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn attempts(schedule: &mut Schedule, now: Instant) -> Vec<u64> {
        std::iter::from_fn(|| schedule.poll_attempt(now, 0)).collect()
    }

    #[test]
    fn retry_delays_only_its_room_and_call() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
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
        assert_eq!(schedule.poll_attempt(now, 0), None);
        for sequence in 1..=3 {
            assert_eq!(attempts(&mut schedule, later), [sequence]);
            schedule.finish(sequence);
        }
        assert_eq!(schedule.pending_count(), 0);
    }

    #[test]
    fn new_room_does_not_wait_for_backlogs() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        let in_room = |room: u64| Delivery {
            room: Some(room.to_string()),
            ..Delivery::default()
        };
        for sequence in 0..1_000 {
            schedule.add(sequence, &in_room(sequence % MAX_CONCURRENT as u64), now);
        }
        attempts(&mut schedule, now);
        schedule.add(1_000, &in_room(1_000), now);
        schedule.finish(0);
        assert_eq!(attempts(&mut schedule, now), [1_000]);
    }

    #[test]
    fn receiver_of_a_busy_project_gets_one_request() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        (0..2).for_each(|sequence| schedule.add(sequence, &Delivery::default(), now));
        let polled = [(); 2].map(|()| schedule.poll_attempt(now, MAX_CONCURRENT_OF_PROJECT));
        assert_eq!(polled, [Some(0), None]);
    }

    #[test]
    fn concurrency_is_bounded() {
        let mut schedule = Schedule::default();
        let now = Instant::now();
        (0..100).for_each(|sequence| schedule.add(sequence, &Delivery::default(), now));
        assert_eq!(attempts(&mut schedule, now).len(), MAX_CONCURRENT);
        schedule.finish(0);
        assert_eq!(attempts(&mut schedule, now).len(), 1);
    }
}
