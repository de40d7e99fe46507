//! Tells a forwarding loop from a burst of calls.
//!
//! No header field survives a loop through a carrier, not even Max-Forwards. Both a loop and a burst are then many calls
//! from one caller to one number. They differ when the node stops dialling: the callees of a burst answer, while each
//! call of a loop waits for the next one. So calls above a limit are queued, and refused only if no callee responds.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use slotmap::{Key, SparseSecondaryMap};
use tandem_model::ProjectId;

/// The most calls of a thread between the same parties that ring before one of them is answered.
pub(super) const INITIAL_LIMIT: usize = 32;
/// Each queued call extends the wait for a callee's response by this time. A loop queues one call, and a burst many.
const WAIT_PER_CALL: Duration = Duration::from_secs(3);
/// The longest wait for a callee's response. It is shorter than the usual ringing timeout.
const MAX_WAIT: Duration = Duration::from_secs(20);

/// The values that the calls of a loop have in common.
#[derive(PartialEq, Eq, Hash)]
pub struct Parties {
    /// The project of the call.
    pub project: ProjectId,
    /// The calling number.
    pub caller: Box<str>,
    /// The dialled number.
    pub called: Box<str>,
}

/// The decision on a call that wants to ring its callees.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Admission {
    Ring,
    /// The call waits until [`LoopGuard::finish`] or [`LoopGuard::expire`] returns it.
    Queue,
    Refuse,
}

/// The final response of a call's callees.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Response {
    Answer,
    Rejection,
}

/// The calls of one SIP thread that ring callees, or are queued for it. The limit on calls bounds them.
#[derive(Default)]
pub(super) struct LoopGuard<K: Key> {
    groups: HashMap<Arc<Parties>, Group<K>>,
    parties: SparseSecondaryMap<K, Arc<Parties>>,
    /// No group expires before this time.
    next_check: Option<Instant>,
}

impl<K: Key> LoopGuard<K> {
    /// Decides on a call. One above the limit is refused at once unless it `may_queue`.
    pub(super) fn admit(
        &mut self,
        slot: K,
        parties: Parties,
        may_queue: bool,
        now: Instant,
    ) -> Admission {
        let parties = Arc::new(parties);
        let group = self.groups.entry(Arc::clone(&parties)).or_default();
        let admission = group.admit(slot, may_queue, now);
        self.next_check = self.next_check.into_iter().chain(group.deadline()).min();
        if admission != Admission::Refuse {
            self.parties.insert(slot, parties);
        }
        admission
    }

    /// Forgets a call whose callees have responded, and returns the queued calls that may ring now.
    pub(super) fn finish(&mut self, slot: K, response: Response, now: Instant) -> Vec<K> {
        let released = self
            .parties
            .get(slot)
            .and_then(|parties| self.groups.get_mut(parties))
            .map(|group| group.release(response, now));
        self.abandon(slot);
        released.unwrap_or_default()
    }

    /// Forgets a call that rings or is queued. No queued call takes its place: a loop whose caller has hung up would
    /// grow at its end as fast as it is cancelled at its start.
    pub(super) fn abandon(&mut self, slot: K) {
        if let Some(parties) = self.parties.remove(slot)
            && let Some(group) = self.groups.get_mut(&parties)
        {
            group.remove(slot);
            self.next_check = self.next_check.into_iter().chain(group.deadline()).min();
            if group.is_empty() {
                self.groups.remove(&parties);
            }
        }
    }

    /// The time at which [`Self::expire`] is due.
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.next_check
    }

    /// Forgets and returns the queued calls that are taken for part of a loop.
    pub(super) fn expire(&mut self, now: Instant) -> Vec<K> {
        if self.next_check.is_none_or(|due| now < due) {
            return Vec::new();
        }
        let refused: Vec<_> = self
            .groups
            .values_mut()
            .filter(|group| group.deadline().is_some_and(|due| due <= now))
            .flat_map(Group::declare_loop)
            .collect();
        for slot in &refused {
            self.parties.remove(*slot);
        }
        self.groups.retain(|_, group| !group.is_empty());
        self.next_check = self.groups.values().filter_map(Group::deadline).min();
        refused
    }
}

/// The calls between the same parties.
#[derive(Default)]
struct Group<K> {
    ringing: HashSet<K>,
    /// The number of calls that may ring beyond [`INITIAL_LIMIT`], because callees answer.
    allowance: usize,
    queue: VecDeque<K>,
    /// The time at which the queue began, or last moved.
    stalled_since: Option<Instant>,
    /// The calls that rang when a loop was found. An answer to them proves nothing: it may be this node's own fallback.
    suspects: HashSet<K>,
}

impl<K: Key> Group<K> {
    fn admit(&mut self, slot: K, may_queue: bool, now: Instant) -> Admission {
        if self.queue.is_empty() && self.ringing.len() < INITIAL_LIMIT + self.allowance {
            self.ringing.insert(slot);
            return Admission::Ring;
        }
        if !may_queue || !self.suspects.is_empty() {
            return Admission::Refuse;
        }
        if self.queue.is_empty() {
            self.stalled_since = Some(now);
        }
        self.queue.push_back(slot);
        Admission::Queue
    }

    fn remove(&mut self, slot: K) {
        self.suspects.remove(&slot);
        if !self.ringing.remove(&slot) {
            self.queue.retain(|queued| *queued != slot);
        }
    }

    fn release(&mut self, response: Response, now: Instant) -> Vec<K> {
        if !self.suspects.is_empty() {
            return Vec::new();
        }
        let released: Vec<_> = match response {
            Response::Answer => {
                // Twice the present number, so that the calls which arrive until the next answer need not queue.
                self.allowance = 2 * (self.ringing.len() + self.queue.len());
                self.queue.drain(..).collect()
            }
            Response::Rejection => self.queue.pop_front().into_iter().collect(),
        };
        self.stalled_since = Some(now);
        self.ringing.extend(&released);
        released
    }

    /// The time at which the queued calls are refused; `None` if there are none.
    fn deadline(&self) -> Option<Instant> {
        let since = self.stalled_since.filter(|_| !self.queue.is_empty())?;
        let queued = u32::try_from(self.queue.len()).unwrap_or(u32::MAX);
        Some(since + WAIT_PER_CALL.saturating_mul(queued).min(MAX_WAIT))
    }

    /// Returns the queued calls.
    fn declare_loop(&mut self) -> VecDeque<K> {
        self.allowance = 0;
        self.suspects.clone_from(&self.ringing);
        std::mem::take(&mut self.queue)
    }

    fn is_empty(&self) -> bool {
        self.ringing.is_empty() && self.queue.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use slotmap::{DefaultKey as Slot, SlotMap};

    use super::*;

    struct Bench {
        guard: LoopGuard<Slot>,
        slots: SlotMap<Slot, ()>,
        now: Instant,
    }

    impl Bench {
        /// Also returns the calls that ring.
        fn at_limit() -> (Self, Vec<Slot>) {
            let mut bench = Self {
                guard: LoopGuard::default(),
                slots: SlotMap::with_key(),
                now: Instant::now(),
            };
            let ringing = bench.calls(INITIAL_LIMIT, Admission::Ring);
            (bench, ringing)
        }

        fn call(&mut self, caller: &str, may_queue: bool, expected: Admission) -> Slot {
            let slot = self.slots.insert(());
            let parties = Parties {
                project: ProjectId::default(),
                caller: caller.into(),
                called: "100".into(),
            };
            assert_eq!(
                self.guard.admit(slot, parties, may_queue, self.now),
                expected
            );
            slot
        }

        fn calls(&mut self, count: usize, expected: Admission) -> Vec<Slot> {
            (0..count)
                .map(|_| self.call("ann", true, expected))
                .collect()
        }

        fn finish(&mut self, slot: Slot, response: Response) -> Vec<Slot> {
            self.guard.finish(slot, response, self.now)
        }

        fn wait(&mut self, time: Duration) -> Vec<Slot> {
            self.now += time;
            self.guard.expire(self.now)
        }
    }

    #[test]
    fn burst_rings_after_a_slow_first_answer() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(1000, Admission::Queue);
        assert_eq!(bench.wait(Duration::from_secs(15)), []);
        assert_eq!(bench.finish(ringing[0], Response::Answer), queued);
        bench.calls(1000, Admission::Ring);
        assert_eq!(bench.wait(MAX_WAIT), []);
    }

    #[test]
    fn rejection_lets_the_next_call_ring() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(2, Admission::Queue);
        assert_eq!(bench.finish(ringing[0], Response::Rejection), [queued[0]]);
    }

    #[test]
    fn loop_is_refused_and_then_forgotten() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(1, Admission::Queue);
        assert_eq!(bench.guard.poll_timeout(), Some(bench.now + WAIT_PER_CALL));
        assert_eq!(bench.wait(WAIT_PER_CALL), queued);
        bench.calls(1, Admission::Refuse);
        for slot in ringing {
            bench.finish(slot, Response::Rejection);
        }
        assert!(bench.guard.groups.is_empty() && bench.guard.parties.is_empty());
        assert_eq!(bench.guard.poll_timeout(), None);
    }

    #[test]
    fn forking_loop_is_refused() {
        let (mut bench, _) = Bench::at_limit();
        let queued = bench.calls(INITIAL_LIMIT, Admission::Queue);
        assert_eq!(bench.wait(MAX_WAIT), queued);
    }

    #[test]
    fn answer_by_the_fallback_of_a_loop_keeps_the_limit() {
        let (mut bench, ringing) = Bench::at_limit();
        bench.calls(1, Admission::Queue);
        bench.wait(WAIT_PER_CALL);
        bench.finish(ringing[INITIAL_LIMIT - 1], Response::Answer);
        bench.calls(1, Admission::Ring);
        bench.calls(1, Admission::Refuse);
    }

    #[test]
    fn cancelled_loop_does_not_grow() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(2, Admission::Queue);
        for slot in ringing {
            bench.guard.abandon(slot);
        }
        bench.guard.abandon(queued[0]);
        assert_eq!(bench.wait(WAIT_PER_CALL), [queued[1]]);
        assert!(bench.guard.groups.is_empty());
    }

    #[test]
    fn limit_concerns_one_caller() {
        let (mut bench, _) = Bench::at_limit();
        bench.call("ann", false, Admission::Refuse);
        bench.call("bob", false, Admission::Ring);
    }
}
