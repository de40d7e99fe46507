//! Admission control for calls that will get a voice agent.
//!
//! A call is *settled* once its agent's audio shows in the measured load, or once no agent is expected for it any more.
//! The calls that may still be admitted are those that the measured load allows, minus the unsettled ones. The word
//! *room* means spare capacity here, not a conference room.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// This many calls are always admitted. If fewer overload a node, the cause is elsewhere, and refusing them would not help.
const MIN_CALLS: u64 = 32;
/// A call whose agent has not come within this time is no longer expected to get one.
const JOIN_TIME: Duration = Duration::from_secs(10);
/// The time from an agent's arrival until it speaks and the measured load shows that.
const SETTLE_TIME: Duration = Duration::from_secs(2);
/// With fewer tracks, a node cannot tell whether its calls usually have agents.
const MIN_TRACKS: u64 = 8;
/// A node assumes that its calls usually have agents if it has at least one track for every so many calls. The value is
/// above 1, because agents lag behind a burst of calls.
const MAX_CALLS_PER_TRACK: u64 = 4;

/// The counts of a node at one moment.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct CallCounts {
    /// Current calls.
    pub calls: u64,
    /// Calls since the start that were expected to get an agent.
    pub agent_calls: u64,
    /// Current tracks of agents and other WebRTC clients that callers hear.
    pub tracks: u64,
    /// Such tracks since the start.
    pub opened_tracks: u64,
}

/// Decides how many more calls with agents a node can carry.
///
/// A call costs little until its agent speaks, so a burst of calls would all be admitted before any load shows. Such
/// calls are therefore subtracted from the room that the measured load leaves.
#[derive(Default, Debug)]
pub struct Headroom {
    /// The counts of the last [`JOIN_TIME`], the oldest first.
    history: VecDeque<(Instant, CallCounts)>,
    /// The counts of [`SETTLE_TIME`] ago.
    measured: CallCounts,
    /// The part of [`CallCounts::agent_calls`] that shows in the load, or is no longer expected to.
    settled_calls: u64,
}

impl CallCounts {
    /// Whether a new call will probably get an agent, even if its rule names none.
    #[must_use]
    pub fn has_mostly_agents(self) -> bool {
        self.tracks >= MIN_TRACKS && self.tracks * MAX_CALLS_PER_TRACK >= self.calls
    }
}

impl Headroom {
    /// Returns the number of calls with agents that may still be admitted. `room` is the number for which the measured load
    /// leaves room. Call it several times a second while there are calls.
    pub fn vacancy(&mut self, room: u64, counts: CallCounts, now: Instant) -> u64 {
        self.history.push_back((now, counts));
        self.settle(now);
        let fewest = self.history.iter().map(|(_, counts)| counts.calls).min();
        // Calls that only replace ended ones add no load.
        let growth = counts.calls - fewest.unwrap_or(counts.calls);
        let unsettled = counts.agent_calls.saturating_sub(self.settled_calls);
        let vacancy = room.saturating_sub(unsettled.min(growth));
        vacancy.max(MIN_CALLS.saturating_sub(counts.calls))
    }

    /// Advances `settled_calls`: by one call for each track that was opened at least [`SETTLE_TIME`] ago, and to all
    /// calls that began at least [`JOIN_TIME`] ago.
    fn settle(&mut self, now: Instant) {
        let is_old = |at: Instant, age| now.duration_since(at) >= age;
        if let Some((_, measured)) = self
            .history
            .iter()
            .rfind(|(at, _)| is_old(*at, SETTLE_TIME))
        {
            let arrived = measured
                .opened_tracks
                .saturating_sub(self.measured.opened_tracks);
            self.settled_calls = measured.agent_calls.min(self.settled_calls + arrived);
            self.measured = *measured;
        }
        while let Some(&(at, counts)) = self.history.front()
            && is_old(at, JOIN_TIME)
        {
            self.settled_calls = self.settled_calls.max(counts.agent_calls);
            self.history.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A node that is asked four times a second.
    struct Node {
        headroom: Headroom,
        counts: CallCounts,
        now: Instant,
    }

    impl Node {
        fn new() -> Self {
            let mut node = Self {
                headroom: Headroom::default(),
                counts: CallCounts::default(),
                now: Instant::now(),
            };
            node.step(0);
            node
        }

        fn admit(&mut self, calls: u64) {
            self.counts.calls += calls;
            self.counts.agent_calls += calls;
        }

        fn step(&mut self, room: u64) -> u64 {
            self.now += Duration::from_millis(250);
            self.headroom.vacancy(room, self.counts, self.now)
        }

        fn vacancy_after(&mut self, seconds: usize, room: u64) -> u64 {
            for _ in 1..4 * seconds {
                self.step(room);
            }
            self.step(room)
        }
    }

    #[test]
    fn call_counts_until_its_agent_shows_in_the_load() {
        let mut node = Node::new();
        node.admit(150);
        assert_eq!(node.vacancy_after(4, 200), 50);
        node.counts.opened_tracks = 100;
        assert_eq!(node.vacancy_after(1, 200), 50);
        assert_eq!(node.vacancy_after(2, 140), 90);
    }

    #[test]
    fn agent_that_never_comes_is_forgotten() {
        let mut node = Node::new();
        node.admit(200);
        assert_eq!(node.vacancy_after(9, 200), 0);
        assert_eq!(node.vacancy_after(2, 200), 200);
    }

    #[test]
    fn short_calls_do_not_add_up() {
        let mut node = Node::new();
        node.admit(1_000);
        node.counts.calls = 40;
        assert_eq!(node.step(200), 160);
    }

    #[test]
    fn calls_without_agents_are_only_measured() {
        let mut node = Node::new();
        node.counts.calls = 1_000;
        node.counts.tracks = 10;
        assert!(!node.counts.has_mostly_agents());
        assert_eq!(node.step(100), 100);
        assert_eq!(node.step(0), 0);
    }

    #[test]
    fn few_calls_are_always_admitted() {
        let mut node = Node::new();
        node.admit(30);
        assert_eq!(node.step(0), 2);
    }

    #[test]
    fn endless_burst_fills_the_node_and_no_more() {
        const CAPACITY: u64 = 300;
        // Agents come after 5 s, and the load shows them 1 s later.
        let mut node = Node::new();
        let mut calls = vec![0; 24];
        for _ in 0..200 {
            node.counts.opened_tracks = calls[calls.len() - 20];
            let vacancy = node.step(CAPACITY.saturating_sub(calls[calls.len() - 24]));
            node.admit(vacancy.min(25));
            calls.push(node.counts.calls);
        }
        assert_eq!(node.counts.calls, CAPACITY);
    }
}
