//! The calls that wait for one trunk, and the times of their turns. No I/O and no clock.
//!
//! A *turn* is the permit to send one INVITE. It is *open* from `Queue::grant` until `Queue::end` reports whether the
//! INVITE was sent. The *rate* is the trunk's limit of calls per second.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use tandem_consensus::NodeId;
use tandem_model::CallId;

use super::waiters::{Waiter, Waiters};

/// A call counts for this time after its INVITE. The 10 ms above a second allow for jitter on the way to the carrier.
const WINDOW: Duration = Duration::from_millis(1_010);
/// A turn whose end is not reported counts as used after this time.
const TURN_TIMEOUT: Duration = Duration::from_secs(3);
/// A late timer is made up for by this much, so that high rates are reached.
const CATCH_UP: Duration = Duration::from_millis(10);
/// How many calls of a node must have been measured before their shortest delay is used to grant its turns early.
const MIN_SAMPLES: u32 = 16;

/// A turn that has been granted, and has not ended.
struct OpenPermit {
    call: CallId,
    node: NodeId,
    one_way: Duration,
    granted_at: Instant,
}

/// The shortest time from a turn to its INVITE at one node.
struct Delay {
    shortest: Duration,
    samples: u32,
}

/// Turns are evenly spaced. In addition, each takes one of `rate` places until a second after its INVITE has left. So calls
/// that are delayed after their turn, as by the search for their room, do not reach the carrier in a burst.
pub(super) struct Queue<T> {
    rate: u32,
    waiting: Waiters<T>,
    open: Vec<OpenPermit>,
    /// When the places of ended turns are free again, earliest first.
    used: VecDeque<Instant>,
    next_turn: Instant,
    delays: BTreeMap<NodeId, Delay>,
}

impl<T> Queue<T> {
    pub(super) fn new(now: Instant) -> Self {
        Self {
            rate: 1,
            waiting: Waiters::new(),
            open: Vec::new(),
            used: VecDeque::new(),
            next_turn: now,
            delays: BTreeMap::new(),
        }
    }

    /// Sets the calls in a second; 0 means no limit.
    pub(super) fn set_rate(&mut self, rate: u32) {
        self.rate = if rate == 0 { u32::MAX } else { rate };
    }

    /// Grants no turn before `until`.
    pub(super) fn pause(&mut self, until: Instant) {
        self.next_turn = self.next_turn.max(until);
    }

    /// Adds a call, unless the calls before it need more than `max_wait`.
    pub(super) fn push(&mut self, waiter: Waiter<T>, max_wait: Duration) -> Result<(), T> {
        let interval = self.interval();
        self.waiting.push(waiter, |turns| {
            interval.saturating_mul(u32::try_from(turns).unwrap_or(u32::MAX)) <= max_wait
        })
    }

    /// Removes the waiting calls that `leaves` selects.
    pub(super) fn remove(&mut self, leaves: impl Fn(&T) -> bool) {
        self.waiting.remove(leaves);
    }

    /// The next call whose turn has come.
    pub(super) fn grant(&mut self, now: Instant) -> Option<(CallId, T)> {
        self.expire(now);
        if self.next_grant()? > now {
            return None;
        }
        let project = self.next_waiter()?.call.project();
        let waiter = self.waiting.pop(project)?;
        let earliest = now.checked_sub(CATCH_UP).unwrap_or(now);
        self.next_turn = self.next_turn.max(earliest) + self.interval();
        self.open.push(OpenPermit {
            call: waiter.call.clone(),
            node: waiter.node,
            one_way: waiter.one_way,
            granted_at: now,
        });
        Some((waiter.call, waiter.reply))
    }

    /// Ends a turn. One without an INVITE goes to the next call, so that refused calls do not slow the others down.
    pub(super) fn end(&mut self, call: &CallId, is_used: bool, now: Instant) {
        let Some(at) = self.open.iter().position(|turn| turn.call == *call) else {
            return;
        };
        let turn = self.open.remove(at);
        if !is_used {
            self.next_turn = self.next_turn.checked_sub(self.interval()).unwrap_or(now);
            return;
        }
        let delay = (now - turn.granted_at).saturating_sub(turn.one_way);
        let known = self.delays.entry(turn.node).or_insert(Delay {
            shortest: delay,
            samples: 0,
        });
        known.shortest = known.shortest.min(delay);
        known.samples = known.samples.saturating_add(1);
        self.note_invite(turn.granted_at + delay);
    }

    /// When to call [`Self::grant`] next; `None` if the queue has nothing to remember.
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        let overdue = self.open.first().map(|turn| turn.granted_at + TURN_TIMEOUT);
        let times = [self.next_grant(), overdue, self.used.back().copied()];
        times.into_iter().flatten().min()
    }

    /// A repeated request must find the call of the first one, so its project waits until that turn has ended.
    fn next_waiter(&self) -> Option<&Waiter<T>> {
        self.waiting
            .heads()
            .find(|waiter| self.open.iter().all(|turn| turn.call != waiter.call))
    }

    /// `None` if no call waits, or a turn must end first.
    fn next_grant(&self) -> Option<Instant> {
        let waiter = self.next_waiter()?;
        let places = usize::try_from(self.rate).unwrap_or(usize::MAX);
        // While a place is free, only the spacing counts. Otherwise `surplus + 1` places must become free first.
        let Some(surplus) = (self.open.len() + self.used.len()).checked_sub(places) else {
            return Some(self.next_turn);
        };
        let free_at = *self.used.get(surplus)?;
        let early = free_at.checked_sub(self.lead(waiter)).unwrap_or(free_at);
        Some(early.max(self.next_turn))
    }

    /// The least time from a turn to its INVITE. The turn is given so much earlier, or far nodes would not reach the rate.
    fn lead(&self, waiter: &Waiter<T>) -> Duration {
        let delay = self.delays.get(&waiter.node);
        let measured = delay.filter(|delay| delay.samples >= MIN_SAMPLES);
        measured.map_or(waiter.one_way, |delay| delay.shortest)
    }

    fn expire(&mut self, now: Instant) {
        let is_overdue = |turn: &OpenPermit| turn.granted_at + TURN_TIMEOUT <= now;
        while self.open.first().is_some_and(is_overdue) {
            self.open.remove(0);
            self.note_invite(now);
        }
        while self.used.front().is_some_and(|free_at| *free_at <= now) {
            self.used.pop_front();
        }
    }

    fn note_invite(&mut self, sent_at: Instant) {
        let free_at = sent_at + WINDOW;
        let place = self.used.partition_point(|other| *other <= free_at);
        self.used.insert(place, free_at);
    }

    fn interval(&self) -> Duration {
        Duration::from_secs(1) / self.rate
    }
}
