//! A ring buffer of the latest call events of this node, which `WatchCalls` reads.
//!
//! The events have consecutive numbers. A *position* is such a number together with `process`, an id of this ring. So a
//! reader can tell that the node has restarted, and that the numbers have begun anew.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_wire::admin::CallEventPosition;

/// How long an event is kept. Events have phone numbers, so a quiet node must not serve them for days.
const MAX_AGE: Duration = Duration::from_secs(600);

/// Drops its oldest events when it is full, and when they are too old.
pub(super) struct Ring<T> {
    process: u64,
    capacity: usize,
    /// The number of the oldest event, or of the next one while there is none.
    first: u64,
    events: VecDeque<(Instant, T)>,
}

impl<T> Ring<T> {
    /// `process` must differ from that of the node's earlier rings.
    pub(super) fn new(process: u64, capacity: usize) -> Self {
        Self {
            process,
            capacity,
            first: 0,
            events: VecDeque::new(),
        }
    }

    pub(super) fn push(&mut self, event: T, now: Instant) {
        if self.events.len() >= self.capacity {
            self.drop_oldest();
        }
        self.events.push_back((now, event));
    }

    pub(super) fn expire(&mut self, now: Instant) {
        let is_old = |(added, _): &(Instant, T)| now.duration_since(*added) > MAX_AGE;
        while self.events.front().is_some_and(is_old) {
            self.drop_oldest();
        }
    }

    pub(super) fn events(&self) -> impl Iterator<Item = &T> {
        self.events.iter().map(|(_, event)| event)
    }

    pub(super) fn events_mut(&mut self) -> impl Iterator<Item = &mut T> {
        self.events.iter_mut().map(|(_, event)| event)
    }

    fn drop_oldest(&mut self) {
        if self.events.pop_front().is_some() {
            self.first += 1;
        }
    }

    /// The position of the next event.
    pub(super) fn end(&self) -> CallEventPosition {
        CallEventPosition {
            process: self.process,
            number: self.first + self.events.len() as u64,
        }
    }

    /// The kept events from `wanted` on, and the position of the first. Without `wanted` there are none.
    pub(super) fn read(
        &self,
        wanted: Option<CallEventPosition>,
    ) -> (CallEventPosition, impl Iterator<Item = &T>) {
        let end = self.end();
        let number = match wanted {
            None => end.number,
            Some(wanted) if wanted.process != self.process => self.first,
            Some(wanted) => wanted.number.clamp(self.first, end.number),
        };
        let events = self.events.range((number - self.first) as usize..);
        let start = CallEventPosition { number, ..end };
        (start, events.map(|(_, event)| event))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(ring: &Ring<char>, process: u64, number: u64) -> (u64, String) {
        let (start, events) = ring.read(Some(CallEventPosition { process, number }));
        (start.number, events.collect())
    }

    #[test]
    fn positions_outside_the_ring() {
        let mut ring = Ring::new(7, 2);
        for event in ['a', 'b', 'c'] {
            ring.push(event, Instant::now());
        }
        assert_eq!(read(&ring, 7, 0), (1, "bc".to_owned()));
        assert_eq!(read(&ring, 7, u64::MAX), (3, String::new()));
        assert_eq!(read(&ring, 6, 2), (1, "bc".to_owned()));
    }

    #[test]
    fn old_events_expire() {
        let start = Instant::now();
        let mut ring = Ring::new(7, 10);
        ring.push('a', start);
        ring.push('b', start + MAX_AGE);
        ring.expire(start + MAX_AGE + Duration::from_secs(1));
        assert_eq!(read(&ring, 7, 0), (1, "b".to_owned()));
    }
}
