//! Tells a forwarding loop from a burst of calls.
//!
//! No header field survives a loop through a carrier, not even Max-Forwards. Both a loop and a burst are then many calls
//! from one caller to one number. They differ in their cause: each call of a loop comes from one that this node has placed.
//!
//! So calls above a limit are queued, which stops a loop. If a callee responds, they were a burst. Otherwise, once no more
//! calls arrive, a few queued ones ring as a *probe*. A burst drains in this way, however long its callees ring. In a loop,
//! new calls follow each probe, as its *echo*.

use std::collections::{HashMap, HashSet, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use slotmap::{Key, SparseSecondaryMap};
use tandem_model::ProjectId;

/// The most calls of a thread between the same parties that ring before one of them is answered.
pub(super) const INITIAL_LIMIT: usize = 32;
/// A probe begins when no call has arrived for this time. Calls that keep coming by themselves would look like its echo.
pub(super) const QUIET_TIME: Duration = Duration::from_secs(2);
/// The longest wait for such a pause, which a loop that forks may never make. It is shorter than the usual ringing timeout.
const MAX_WAIT: Duration = Duration::from_secs(20);
/// The number of probes with an echo that prove a loop. One or two may be followed by a caller's next calls by chance.
pub(super) const LOOP_ECHOES: u8 = 3;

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

/// The queued calls whose wait is over.
#[derive(PartialEq, Eq, Default, Debug)]
pub(super) struct Expired<K> {
    /// They ring as a probe.
    pub(super) released: Vec<K>,
    /// They are taken for part of a loop, and forgotten.
    pub(super) refused: Vec<K>,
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

    /// Notes that a later call from the same caller has taken this one's place in its room. The call still counts after its
    /// end, or a loop through a shared room would never have two calls at once.
    pub(super) fn note_displacement(&mut self, slot: K) {
        if let Some(parties) = self.parties.get(slot)
            && let Some(group) = self.groups.get_mut(parties)
        {
            group.displaced += 1;
        }
    }

    /// The time at which [`Self::expire`] is due.
    pub(super) fn poll_timeout(&self) -> Option<Instant> {
        self.next_check
    }

    /// Lets the next probes ring, and refuses the queues of loops.
    pub(super) fn expire(&mut self, now: Instant) -> Expired<K> {
        let mut expired = Expired::default();
        if self.next_check.is_none_or(|due| now < due) {
            return expired;
        }
        for group in self.groups.values_mut() {
            if group.deadline().is_none_or(|due| now < due) {
                continue;
            }
            if group.probes.prove_loop() {
                expired.refused.extend(group.declare_loop());
            } else {
                expired.released.extend(group.probe(now));
            }
        }
        for slot in &expired.refused {
            self.parties.remove(*slot);
        }
        self.groups.retain(|_, group| !group.is_empty());
        self.next_check = self.groups.values().filter_map(Group::deadline).min();
        expired
    }
}

/// The calls between the same parties.
#[derive(Default)]
struct Group<K> {
    ringing: HashSet<K>,
    /// The number of calls that later ones have displaced since a callee has last responded.
    displaced: usize,
    /// The number of calls that may ring beyond [`INITIAL_LIMIT`], because callees answer.
    allowance: usize,
    queue: VecDeque<K>,
    /// The time at which the queue began, or last moved.
    stalled_since: Option<Instant>,
    /// The time at which the last call was queued.
    last_arrival: Option<Instant>,
    probes: Probes,
    /// The calls that rang when a loop was found. An answer to them proves nothing: it may be this node's own fallback.
    suspects: HashSet<K>,
}

/// The probes of a group since its callees have last responded.
#[derive(Default)]
struct Probes {
    /// The size of the last one; 0 before the first.
    size: usize,
    /// Whether a call was queued since the last one. It may come at any time, because a carrier may take seconds.
    has_echo: bool,
    /// The number of those that had an echo.
    echoes: u8,
}

impl Probes {
    fn note_arrival(&mut self) {
        if self.size > 0 && !std::mem::replace(&mut self.has_echo, true) {
            self.echoes += 1;
        }
    }

    fn prove_loop(&self) -> bool {
        self.echoes >= LOOP_ECHOES
    }

    /// Returns the size of a new probe. It doubles until the first echo, so that a large burst drains soon.
    fn begin(&mut self) -> usize {
        self.has_echo = false;
        self.size = if self.echoes > 0 {
            1
        } else {
            self.size.saturating_mul(2).max(1)
        };
        self.size
    }
}

impl<K: Key> Group<K> {
    fn admit(&mut self, slot: K, may_queue: bool, now: Instant) -> Admission {
        // An echo must be counted, even if cancelled calls have left room for it.
        let awaits_echo = may_queue && self.probes.size > 0;
        let has_room = self.ringing.len() + self.displaced < INITIAL_LIMIT + self.allowance;
        if self.queue.is_empty() && has_room && !awaits_echo {
            self.ringing.insert(slot);
            return Admission::Ring;
        }
        if !may_queue || !self.suspects.is_empty() {
            return Admission::Refuse;
        }
        if self.queue.is_empty() {
            self.stalled_since = Some(now);
        }
        self.last_arrival = Some(now);
        self.probes.note_arrival();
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
        self.probes = Probes::default();
        self.displaced = 0;
        self.stalled_since = Some(now);
        self.ringing.extend(&released);
        released
    }

    /// Returns the queued calls that ring now.
    fn probe(&mut self, now: Instant) -> Vec<K> {
        let size = self.probes.begin().min(self.queue.len());
        let released: Vec<_> = self.queue.drain(..size).collect();
        self.stalled_since = Some(now);
        self.ringing.extend(&released);
        released
    }

    /// The time of the next probe, or of the refusal; `None` if no call is queued.
    fn deadline(&self) -> Option<Instant> {
        let since = self.stalled_since.filter(|_| !self.queue.is_empty())?;
        if self.probes.prove_loop() {
            return self.last_arrival;
        }
        let quiet_since = since.max(self.last_arrival?);
        Some((quiet_since + QUIET_TIME).min(since + MAX_WAIT))
    }

    /// Returns the queued calls.
    fn declare_loop(&mut self) -> VecDeque<K> {
        self.allowance = 0;
        self.probes = Probes::default();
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

        fn wait(&mut self, time: Duration) -> Expired<Slot> {
            self.now += time;
            self.guard.expire(self.now)
        }

        /// Plays a loop in which each call that rings comes back as `forks` calls after `delay`. Returns the number of
        /// calls that have rung beyond the limit until the refusal.
        fn run_loop(&mut self, forks: usize, delay: Duration) -> usize {
            let end = self.now + 3 * MAX_WAIT;
            let mut arrivals = VecDeque::from([self.now]);
            let mut rung = 0;
            while self.now < end {
                while arrivals.front().is_some_and(|at| *at <= self.now) {
                    arrivals.pop_front();
                    self.calls(forks, Admission::Queue);
                }
                let expired = self.wait(Duration::from_millis(100));
                if !expired.refused.is_empty() {
                    return rung;
                }
                rung += expired.released.len();
                arrivals.extend(expired.released.iter().map(|_| self.now + delay));
            }
            panic!("the loop goes on");
        }
    }

    #[test]
    fn burst_rings_after_the_first_answer() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(1000, Admission::Queue);
        assert_eq!(bench.finish(ringing[0], Response::Answer), queued);
        bench.calls(1000, Admission::Ring);
        assert_eq!(bench.wait(MAX_WAIT), Expired::default());
    }

    #[test]
    fn burst_drains_although_no_callee_responds() {
        for size in [1, 2, 1000] {
            let (mut bench, _) = Bench::at_limit();
            let queued = bench.calls(size, Admission::Queue);
            let released = (0..10).flat_map(|_| bench.wait(QUIET_TIME).released);
            assert_eq!(Vec::from_iter(released), queued);
            assert_eq!(bench.guard.poll_timeout(), None);
        }
    }

    #[test]
    fn steady_calls_are_no_echo() {
        let (mut bench, _) = Bench::at_limit();
        for _ in 0..55 {
            bench.calls(1, Admission::Queue);
            assert_eq!(bench.wait(Duration::from_secs(1)).refused, []);
        }
    }

    #[test]
    fn response_forgets_the_echoes() {
        let (mut bench, ringing) = Bench::at_limit();
        for slot in &ringing[..5] {
            for _ in 0..LOOP_ECHOES {
                let queued = bench.calls(1, Admission::Queue);
                assert_eq!(bench.wait(QUIET_TIME).released, queued);
            }
            bench.finish(*slot, Response::Rejection);
        }
    }

    #[test]
    fn rejection_lets_the_next_call_ring() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(2, Admission::Queue);
        assert_eq!(bench.finish(ringing[0], Response::Rejection), [queued[0]]);
    }

    #[test]
    fn loop_is_refused_and_then_forgotten() {
        let (mut bench, _) = Bench::at_limit();
        assert_eq!(bench.run_loop(1, Duration::ZERO), usize::from(LOOP_ECHOES));
        bench.calls(1, Admission::Refuse);
        for slot in Vec::from_iter(bench.slots.keys()) {
            bench.finish(slot, Response::Rejection);
        }
        assert!(bench.guard.groups.is_empty() && bench.guard.parties.is_empty());
        assert_eq!(bench.guard.poll_timeout(), None);
    }

    #[test]
    fn loop_is_refused_although_its_first_calls_are_cancelled() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(1, Admission::Queue);
        assert_eq!(bench.wait(QUIET_TIME).released, queued);
        for slot in &ringing[..10] {
            bench.guard.abandon(*slot);
        }
        assert!(bench.run_loop(1, Duration::ZERO) < usize::from(LOOP_ECHOES));
    }

    #[test]
    fn slow_and_forking_loops_are_refused() {
        for forks in [1, 2, INITIAL_LIMIT] {
            for seconds in [0, 1, 3, 7] {
                let (mut bench, _) = Bench::at_limit();
                let rung = bench.run_loop(forks, Duration::from_secs(seconds));
                assert!(
                    rung <= INITIAL_LIMIT,
                    "{forks} forks after {seconds} s: {rung}"
                );
            }
        }
    }

    #[test]
    fn answer_by_the_fallback_of_a_loop_keeps_the_limit() {
        let (mut bench, ringing) = Bench::at_limit();
        bench.run_loop(1, Duration::ZERO);
        for slot in &ringing[..=usize::from(LOOP_ECHOES)] {
            bench.finish(*slot, Response::Answer);
        }
        bench.calls(1, Admission::Ring);
        bench.calls(1, Admission::Refuse);
    }

    #[test]
    fn cancelled_calls_leave_their_places_empty() {
        let (mut bench, ringing) = Bench::at_limit();
        let queued = bench.calls(3, Admission::Queue);
        for slot in ringing {
            bench.guard.abandon(slot);
        }
        bench.guard.abandon(queued[0]);
        assert_eq!(bench.wait(QUIET_TIME / 2), Expired::default());
        assert_eq!(bench.wait(QUIET_TIME / 2).released, [queued[1]]);
    }

    #[test]
    fn limit_concerns_one_caller() {
        let (mut bench, _) = Bench::at_limit();
        bench.call("ann", false, Admission::Refuse);
        bench.call("bob", false, Admission::Ring);
    }

    #[test]
    fn loop_whose_calls_displace_each_other_ends() {
        let (mut bench, mut ringing) = Bench::at_limit();
        let mut latest = ringing.pop().expect("a call");
        let displace = |bench: &mut Bench, slot| {
            bench.guard.note_displacement(slot);
            bench.guard.abandon(slot);
        };
        for slot in ringing {
            displace(&mut bench, slot);
        }
        for echoes in 0..=LOOP_ECHOES {
            let next = bench.call("ann", true, Admission::Queue);
            displace(&mut bench, std::mem::replace(&mut latest, next));
            let expired = bench.wait(QUIET_TIME);
            let expected = if echoes < LOOP_ECHOES {
                expired.released
            } else {
                expired.refused
            };
            assert_eq!(expected, [next]);
        }
    }
}
