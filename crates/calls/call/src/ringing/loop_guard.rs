//! Tells a forwarding loop from a burst of calls.
//!
//! No header field survives a loop through a carrier, not even Max-Forwards. Both a loop and a burst are then many calls
//! from one caller to one number. They differ in their cause: each call of a loop comes from one that this node has placed.
//!
//! So calls above a limit are queued, which stops a loop. If a callee responds, they were a burst. Otherwise, once no more
//! calls arrive, a few queued ones ring as a *probe*. A burst drains in this way, however long its callees ring. In a loop,
//! new calls follow each probe, as its *echo*.
//!
//! Two kinds of calls need more proof, and their groups are *cautious*. Withheld callers must share a group, because a loop
//! has them too, but they are many people whose calls look like echoes. And at a rule with a wait policy, this node answers
//! the calls of a loop itself, so no answer proves a burst. A cautious group stops ringing after its echoes. A loop then falls
//! silent, while people go on calling.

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

/// [`INITIAL_LIMIT`] for withheld callers, so that the usual queue of a hotline is not delayed by a test.
const WITHHELD_LIMIT: usize = 64;
/// Calls that keep arriving for this time, while no new one rings, are not echoes. No carrier takes that long.
const PROOF_TIME: Duration = Duration::from_secs(8);
/// The silence after the echoes that proves a loop in a cautious group, in mean gaps between its calls. Independent callers
/// leave such a gap once in 3,000 times.
const SILENT_GAPS: u32 = 8;
const MIN_SILENCE: Duration = Duration::from_secs(10);
const MAX_SILENCE: Duration = Duration::from_secs(120);
/// Beyond this many calls, their arrivals prove nothing. A carrier that paces the calls of a forking loop could imitate people.
const MAX_PROVED: usize = 4_096;

/// The values that the calls of a loop have in common.
#[derive(PartialEq, Eq, Hash)]
pub struct Parties {
    /// The project of the call.
    pub project: ProjectId,
    /// The calling number. `None` if it is withheld, in any spelling, because a carrier may change that.
    pub caller: Option<Box<str>>,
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
    /// The calls that have asked before. A further ring of a waiting caller is neither an echo nor a new caller.
    known: SparseSecondaryMap<K, ()>,
    /// No group expires before this time.
    next_check: Option<Instant>,
}

impl<K: Key> LoopGuard<K> {
    /// Decides on a call. It `may_wait` if it has a wait policy, by which this node may answer it without a callee.
    pub(super) fn admit(
        &mut self,
        slot: K,
        parties: Parties,
        may_wait: bool,
        now: Instant,
    ) -> Admission {
        let parties = Arc::new(parties);
        let group = self.groups.entry(Arc::clone(&parties)).or_default();
        group.is_withheld = parties.caller.is_none();
        group.answers_itself |= may_wait;
        let is_new = self.known.insert(slot, ()).is_none();
        if is_new {
            group.arrivals.note(now);
        }
        let admission = group.admit(slot, now);
        if is_new && admission == Admission::Queue {
            group.probes.note_arrival();
        }
        self.next_check = self.next_check.into_iter().chain(group.deadline()).min();
        if admission != Admission::Refuse {
            self.parties.insert(slot, parties);
        }
        admission
    }

    /// Counts a waiting call until its end, for a callee that is called without a ring. Returns `false`, and does not count
    /// it, if it would be queued.
    pub(super) fn admit_at_once(&mut self, slot: K, parties: Parties, now: Instant) -> bool {
        if let Some(group) = self.group_of(slot) {
            return !group.queue.contains(&slot);
        }
        let is_admitted = self.groups.get(&parties).is_none_or(Group::has_room);
        if is_admitted {
            self.admit(slot, parties, true, now);
            self.finish(slot, Response::Answer, now);
        }
        is_admitted
    }

    fn group_of(&mut self, slot: K) -> Option<&mut Group<K>> {
        self.groups.get_mut(self.parties.get(slot)?)
    }

    /// Forgets a call whose callees have responded, and returns the queued calls that may ring now. A call whose answer
    /// may be this node's own counts until it ends.
    pub(super) fn finish(&mut self, slot: K, response: Response, now: Instant) -> Vec<K> {
        if let Some(group) = self.group_of(slot)
            && group.answers_itself
            && response == Response::Answer
        {
            group.remove(slot);
            group.answered.insert(slot);
            return Vec::new();
        }
        let released = self
            .group_of(slot)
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
        if let Some(group) = self.group_of(slot) {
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
            if group.has_independent_calls() {
                expired
                    .released
                    .extend(group.release(Response::Answer, now));
            } else if group.probes.prove_loop() {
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
    is_withheld: bool,
    /// Whether one of its calls has had a wait policy.
    answers_itself: bool,
    ringing: HashSet<K>,
    /// The live calls whose callees have answered, if that proves nothing.
    answered: HashSet<K>,
    arrivals: Arrivals,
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

/// The times at which new calls have joined a group.
#[derive(Default)]
struct Arrivals {
    /// The first one since a call last began to ring.
    first: Option<Instant>,
    last: Option<Instant>,
    /// A moving average.
    mean_gap: Duration,
}

impl Arrivals {
    fn note(&mut self, now: Instant) {
        if let Some(last) = self.last.replace(now) {
            self.mean_gap = (self.mean_gap * 7 + (now - last)) / 8;
        }
        self.first.get_or_insert(now);
    }

    fn have_outlasted_echoes(&self) -> bool {
        self.first
            .zip(self.last)
            .is_some_and(|(first, last)| last - first >= PROOF_TIME)
    }

    /// A gap that independent callers hardly leave.
    fn silence(&self) -> Duration {
        (self.mean_gap * SILENT_GAPS).clamp(MIN_SILENCE, MAX_SILENCE)
    }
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
    fn is_cautious(&self) -> bool {
        self.is_withheld || self.answers_itself
    }

    fn count(&self) -> usize {
        self.ringing.len() + self.answered.len() + self.displaced
    }

    fn limit(&self) -> usize {
        self.allowance
            + if self.is_withheld {
                WITHHELD_LIMIT
            } else {
                INITIAL_LIMIT
            }
    }

    /// Whether a new call rings at once.
    fn has_room(&self) -> bool {
        // An echo must be counted, even if cancelled calls have left room for it.
        self.queue.is_empty() && self.count() < self.limit() && self.probes.size == 0
    }

    fn has_independent_calls(&self) -> bool {
        self.is_cautious()
            && self.suspects.is_empty()
            && self.count() < MAX_PROVED
            && self.arrivals.have_outlasted_echoes()
    }

    fn admit(&mut self, slot: K, now: Instant) -> Admission {
        if self.has_room() {
            self.ringing.insert(slot);
            self.arrivals.first = None;
            return Admission::Ring;
        }
        if !self.suspects.is_empty() {
            return Admission::Refuse;
        }
        if self.queue.is_empty() {
            self.stalled_since = Some(now);
        }
        self.last_arrival = Some(now);
        self.queue.push_back(slot);
        Admission::Queue
    }

    fn remove(&mut self, slot: K) {
        self.suspects.remove(&slot);
        if !self.ringing.remove(&slot) && !self.answered.remove(&slot) {
            self.queue.retain(|queued| *queued != slot);
        }
        // No response may ever end the test, and the group of a hotline is never empty.
        if self.is_cautious() && self.queue.is_empty() && self.count() < self.limit() / 2 {
            self.probes = Probes::default();
        }
    }

    fn release(&mut self, response: Response, now: Instant) -> Vec<K> {
        if !self.suspects.is_empty() {
            return Vec::new();
        }
        let released: Vec<_> = match response {
            Response::Answer => {
                // Twice the present number, so that the calls which arrive until the next answer need not queue.
                self.allowance = 2 * (self.ringing.len() + self.answered.len() + self.queue.len());
                self.queue.drain(..).collect()
            }
            Response::Rejection => self.queue.pop_front().into_iter().collect(),
        };
        self.probes = Probes::default();
        self.displaced = 0;
        self.let_ring(released, now)
    }

    /// Returns the queued calls that ring now.
    fn probe(&mut self, now: Instant) -> Vec<K> {
        let size = self.probes.begin().min(self.queue.len());
        let released: Vec<_> = self.queue.drain(..size).collect();
        self.let_ring(released, now)
    }

    fn let_ring(&mut self, released: Vec<K>, now: Instant) -> Vec<K> {
        self.stalled_since = Some(now);
        self.arrivals.first = None;
        self.ringing.extend(&released);
        released
    }

    /// The time of the next probe, or of the refusal; `None` if no call is queued.
    fn deadline(&self) -> Option<Instant> {
        let since = self.stalled_since.filter(|_| !self.queue.is_empty())?;
        if self.has_independent_calls() {
            return self.last_arrival;
        }
        if self.probes.prove_loop() {
            let silence = self.is_cautious().then(|| self.arrivals.silence());
            return Some(self.arrivals.last? + silence.unwrap_or_default());
        }
        let quiet_since = since.max(self.last_arrival?);
        Some((quiet_since + QUIET_TIME).min(since + MAX_WAIT))
    }

    /// Returns the queued calls.
    fn declare_loop(&mut self) -> VecDeque<K> {
        self.allowance = 0;
        self.arrivals.first = None;
        self.probes = Probes::default();
        self.suspects.clone_from(&self.ringing);
        std::mem::take(&mut self.queue)
    }

    fn is_empty(&self) -> bool {
        self.ringing.is_empty() && self.answered.is_empty() && self.queue.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use slotmap::{DefaultKey as Slot, SlotMap};

    use super::*;

    fn parties(caller: Option<&str>) -> Parties {
        Parties {
            project: ProjectId::default(),
            caller: caller.map(Box::from),
            called: "100".into(),
        }
    }

    /// The calls of cautious groups: the caller, and whether it has a wait policy whose music answers each call.
    const CAUTIOUS: [(Option<&str>, bool); 3] = [(None, false), (None, true), (Some("ann"), true)];

    /// Plays calls that arrive at these milliseconds. Each ring comes back as `forks` calls after `delay`. Returns the numbers
    /// of calls that have rung, and that were refused.
    fn play(
        (caller, has_music): (Option<&str>, bool),
        millis: impl Iterator<Item = u64>,
        forks: usize,
        delay: Duration,
    ) -> (usize, usize) {
        let mut guard = LoopGuard::<Slot>::default();
        let mut slots = SlotMap::new();
        let start = Instant::now();
        let mut arrivals = Vec::from_iter(millis.map(|at| start + Duration::from_millis(at)));
        let (mut rung, mut refused) = (0, 0);
        while let Some(now) = arrivals.iter().copied().chain(guard.poll_timeout()).min() {
            let mut expired = guard.expire(now);
            for _ in arrivals.extract_if(.., |at| *at <= now) {
                let slot = slots.insert(());
                match guard.admit(slot, parties(caller), has_music, now) {
                    Admission::Ring => expired.released.push(slot),
                    Admission::Refuse => refused += 1,
                    Admission::Queue => {}
                }
            }
            refused += expired.refused.len();
            rung += expired.released.len();
            assert!(rung < 2_000, "the loop goes on");
            for slot in expired.released {
                arrivals.extend(std::iter::repeat_n(now + delay, forks));
                if has_music {
                    assert_eq!(guard.finish(slot, Response::Answer, now), []);
                }
            }
        }
        (rung, refused)
    }

    #[test]
    fn loop_ends_despite_music_or_a_withheld_number() {
        for call in CAUTIOUS {
            for forks in [1, 2, 10] {
                for millis in [10, 250, 1_000, 3_000, 7_000] {
                    let delay = Duration::from_millis(millis);
                    let (rung, refused) = play(call, [0].into_iter(), forks, delay);
                    assert!(
                        rung <= 2 * WITHHELD_LIMIT && refused > 0,
                        "{call:?} {forks} {millis}: {rung}"
                    );
                }
            }
        }
    }

    #[test]
    fn steady_callers_are_no_loop_at_any_pace() {
        for call in CAUTIOUS {
            for gap in [0, 10, 250, 1_000, 2_500, 9_000, 30_000] {
                let arrivals = (0..150).map(|index| index * gap);
                assert_eq!(
                    play(call, arrivals, 0, Duration::ZERO),
                    (150, 0),
                    "{call:?} {gap}"
                );
            }
        }
    }

    #[test]
    fn calls_to_a_fallback_number_count_until_they_end() {
        let (mut bench, ringing) = Bench::at_limit();
        let [first, second] = [(); 2].map(|()| bench.slots.insert(()));
        let now = bench.now;
        let admit = |guard: &mut LoopGuard<Slot>, slot| {
            guard.admit_at_once(slot, parties(Some("ann")), now)
        };
        assert!(!admit(&mut bench.guard, first));
        bench.guard.abandon(ringing[0]);
        assert!(admit(&mut bench.guard, first) && !admit(&mut bench.guard, second));
        bench.guard.abandon(first);
        assert!(admit(&mut bench.guard, second));
    }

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

        fn call(&mut self, caller: &str, expected: Admission) -> Slot {
            let slot = self.slots.insert(());
            assert_eq!(
                self.guard
                    .admit(slot, parties(Some(caller)), false, self.now),
                expected
            );
            slot
        }

        fn calls(&mut self, count: usize, expected: Admission) -> Vec<Slot> {
            (0..count).map(|_| self.call("ann", expected)).collect()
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
        bench.call("ann", Admission::Queue);
        bench.call("bob", Admission::Ring);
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
            let next = bench.call("ann", Admission::Queue);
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
