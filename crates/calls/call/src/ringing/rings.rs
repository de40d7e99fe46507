//! The rings of the callers of one SIP thread.

use std::collections::VecDeque;
use std::time::Instant;

use slotmap::{Key, SparseSecondaryMap};
use tandem_model::{Fallback, ReasonCode, RoomName};

use super::failure::Failure;
use super::loop_guard::{Admission, Expired, LoopGuard, Parties, Response};
use crate::RingOutcome;

/// The callers `K` that wait for callees. Each has at most one ring, which has the steps `S`, and may be won by a branch
/// `B`. `T` is the order of a transfer.
///
/// After every input, drain [`Self::poll_output`], and only then act on a returned value. That action may lead to the
/// next input, for this caller or another one, which is why it is not among the outputs.
pub struct Rings<K: Key, S, B, T> {
    rings: SparseSecondaryMap<K, Ring<S, T>>,
    /// Transferred callers that are not yet in the room of their target. Until then, the room cannot end the target with
    /// them.
    moving: SparseSecondaryMap<K, B>,
    loop_guard: LoopGuard<K>,
    /// The sequence number of the last ring, by which the outcome of an earlier one is recognised.
    sequence: u64,
    outputs: VecDeque<RingsOutput<K, S, B>>,
}

struct Ring<S, T> {
    purpose: Purpose<T>,
    state: State<S>,
}

enum State<S> {
    /// The loop guard holds these steps back.
    Queued(S),
    /// The ring runs with this sequence number.
    Started(u64),
}

/// The reason for which callees ring.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Purpose<T> {
    /// The rule of an inbound call names them.
    Rule,
    /// They are the fallback of a wait policy.
    WaitFallback,
    /// The TwiML of the call names them.
    Dial,
    /// An API client transfers the peer.
    Transfer(T),
}

/// An action on callees.
#[derive(PartialEq, Eq, Debug)]
pub enum RingsOutput<K, S, B> {
    /// Ring these steps, and pass their outcome to [`Rings::handle_outcome`] with this sequence number.
    Start(K, u64, S),
    /// Stop the ring of this caller. Its outcome is still needed, because a branch that is being connected still wins.
    Cancel(K),
    /// Hang up a branch that has won, but will not meet its caller.
    Dismiss(B),
}

/// The consequence of a ring for its caller.
#[derive(PartialEq, Eq, Debug)]
pub enum Verdict<B, T> {
    /// A callee of the rule has answered.
    Answer,
    /// No callee of the rule has answered.
    Unanswered {
        /// The failure of the callees.
        reason: ReasonCode,
        /// The fallback that begins now.
        fallback: Option<RuleFallback>,
        /// How the call ends, unless a fallback has begun.
        rejection: RingOutcome,
    },
    /// The fallback of a wait policy has answered, so the agents that the caller has waited for are withdrawn.
    WithdrawAgents,
    /// The fallback of a wait policy has not answered. The call goes on, with this notice.
    Continue(Option<ReasonCode>),
    /// The script of the call goes on with this outcome of its `<Dial>`.
    Dialled(Result<B, ReasonCode>),
    /// Move the caller to the target of its transfer, and call [`Rings::handle_move`]. A target that has failed has a
    /// status, unless it has rung out.
    Transfer(T, Result<B, Option<u16>>),
}

/// A fallback of a rule that does not ring. An account or a number rings as the last step.
#[derive(PartialEq, Eq, Debug)]
pub enum RuleFallback {
    /// The agent with this name replaces the agents of the room.
    Agent(Box<str>),
    /// The caller moves to this room.
    Room(RoomName),
    /// The call continues at another rule.
    Rule,
}

/// How far a transferred caller has got on its way to the room of its target.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Move {
    /// It is there.
    Done,
    /// The room is at another node. [`Rings::handle_entry`] follows, unless the call ends.
    Pending,
    /// It cannot leave its room.
    Failed,
}

impl<K: Key, S, B, T> Default for Rings<K, S, B, T> {
    fn default() -> Self {
        Self {
            rings: SparseSecondaryMap::default(),
            moving: SparseSecondaryMap::default(),
            loop_guard: LoopGuard::default(),
            sequence: 0,
            outputs: VecDeque::new(),
        }
    }
}

impl<K: Key, S, B, T> Rings<K, S, B, T> {
    /// Rings callees for a caller. Its earlier ring stops.
    pub fn start(&mut self, caller: K, purpose: Purpose<T>, steps: S) {
        self.stop(caller);
        self.launch(caller, purpose, steps);
    }

    /// Like [`Self::start`], for callees that may lead straight back here. Returns `false` if the call is part of a
    /// loop. In doubt, the ring waits. The caller `may_wait` if it has a wait policy.
    #[must_use]
    pub fn start_unless_looping(
        &mut self,
        caller: K,
        purpose: Purpose<T>,
        steps: S,
        parties: Parties,
        may_wait: bool,
        now: Instant,
    ) -> bool {
        self.stop(caller);
        match self.loop_guard.admit(caller, parties, may_wait, now) {
            Admission::Ring => self.launch(caller, purpose, steps),
            Admission::Queue => {
                let state = State::Queued(steps);
                self.rings.insert(caller, Ring { purpose, state });
            }
            Admission::Refuse => return false,
        }
        true
    }

    /// Counts a waiting caller whose fallback number is called without a ring. Returns `false` if the call may be part of a
    /// loop, so that the number must go through [`Self::start_unless_looping`].
    #[must_use]
    pub fn admit_fallback(&mut self, caller: K, parties: Parties, now: Instant) -> bool {
        self.loop_guard.admit_at_once(caller, parties, now)
    }

    /// A ring is over. `fallback` is that of the caller's rule. Returns `None` if the caller has ended, or has begun
    /// another ring.
    #[must_use]
    pub fn handle_outcome(
        &mut self,
        caller: K,
        sequence: u64,
        result: Result<B, Failure>,
        fallback: Option<&Fallback>,
        now: Instant,
    ) -> Option<Verdict<B, T>> {
        let is_current =
            |state: &State<S>| matches!(state, State::Started(own) if *own == sequence);
        let Some(ring) = self.take_if(caller, is_current) else {
            self.outputs.extend(result.ok().map(RingsOutput::Dismiss));
            return None;
        };
        match result.as_ref().map_err(|failure| failure.reason()) {
            Ok(_) => self.release_queued(caller, Response::Answer, now),
            // The calls of a loop end in these ways too.
            Err(ReasonCode::NoAnswer | ReasonCode::Cancelled) => self.loop_guard.abandon(caller),
            Err(_) => self.release_queued(caller, Response::Rejection, now),
        }
        Some(verdict(ring.purpose, result, fallback))
    }

    /// The caller no longer waits for an attendant, so the phones of its wait policy's fallback stop.
    pub fn handle_wait_end(&mut self, caller: K) {
        if !matches!(self.purpose(caller), Some(Purpose::WaitFallback)) {
            return;
        }
        if self.take_queued(caller).is_some() {
            self.loop_guard.abandon(caller);
        } else {
            // The ring is not forgotten: one of these phones may have ended the wait.
            self.outputs.push_back(RingsOutput::Cancel(caller));
        }
    }

    /// The caller no longer waits for the phones of its rule.
    pub fn handle_rule_end(&mut self, caller: K) {
        if matches!(self.purpose(caller), Some(Purpose::Rule)) {
            self.stop(caller);
        }
    }

    /// The script of the caller has left its `<Dial>`, whose callees may still ring.
    pub fn handle_dial_end(&mut self, caller: K) {
        if matches!(self.purpose(caller), Some(Purpose::Dial)) {
            self.stop(caller);
        }
    }

    /// The result of [`Verdict::Transfer`].
    pub fn handle_move(&mut self, caller: K, target: B, progress: Move) {
        if progress != Move::Failed {
            // The caller will never reach the room of an earlier target, so that room cannot end it.
            let earlier = self.moving.remove(caller);
            self.outputs.extend(earlier.map(RingsOutput::Dismiss));
        }
        match progress {
            Move::Done => {}
            Move::Pending => drop(self.moving.insert(caller, target)),
            Move::Failed => self.outputs.push_back(RingsOutput::Dismiss(target)),
        }
    }

    /// A call has entered its room. There is no output.
    pub fn handle_entry(&mut self, caller: K) {
        self.moving.remove(caller);
    }

    /// A later call from the same caller has taken this one's place in its room. [`Self::handle_end`] follows. There is no
    /// output.
    pub fn handle_displacement(&mut self, caller: K) {
        self.loop_guard.note_displacement(caller);
    }

    /// A call has ended, or goes on at another gateway. Returns the order of a transfer whose target was still ringing.
    pub fn handle_end(&mut self, caller: K) -> Option<T> {
        let purpose = self.stop(caller);
        let target = self.moving.remove(caller);
        self.outputs.extend(target.map(RingsOutput::Dismiss));
        let Purpose::Transfer(order) = purpose? else {
            return None;
        };
        Some(order)
    }

    /// Starts some queued rings, to see whether they lead back here. Returns the callers whose rings have done so. Each must
    /// [`Self::take_queued`] its ring, and fail as part of a loop.
    #[must_use]
    pub fn handle_timeout(&mut self, now: Instant) -> Vec<K> {
        let Expired { released, refused } = self.loop_guard.expire(now);
        self.launch_queued(released);
        refused
    }

    /// Forgets a ring that [`Self::handle_timeout`] has refused. `None` if its caller has ended since.
    pub fn take_queued(&mut self, caller: K) -> Option<Purpose<T>> {
        self.take_if(caller, State::is_queued)
            .map(|ring| ring.purpose)
    }

    /// The next action.
    pub fn poll_output(&mut self) -> Option<RingsOutput<K, S, B>> {
        self.outputs.pop_front()
    }

    /// The time at which [`Self::handle_timeout`] is due.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        self.loop_guard.poll_timeout()
    }

    /// The purpose of a caller's ring, also of a queued one.
    #[must_use]
    pub fn purpose(&self, caller: K) -> Option<&Purpose<T>> {
        self.rings.get(caller).map(|ring| &ring.purpose)
    }

    /// Whether a caller waits for callees, or is on its way to the room of one.
    #[must_use]
    pub fn involves(&self, caller: K) -> bool {
        self.rings.contains_key(caller) || self.moving.contains_key(caller)
    }

    fn launch(&mut self, caller: K, purpose: Purpose<T>, steps: S) {
        self.sequence += 1;
        let state = State::Started(self.sequence);
        self.rings.insert(caller, Ring { purpose, state });
        self.outputs
            .push_back(RingsOutput::Start(caller, self.sequence, steps));
    }

    /// Returns the purpose of the ring that has stopped.
    fn stop(&mut self, caller: K) -> Option<Purpose<T>> {
        self.loop_guard.abandon(caller);
        let ring = self.rings.remove(caller)?;
        if !ring.state.is_queued() {
            self.outputs.push_back(RingsOutput::Cancel(caller));
        }
        Some(ring.purpose)
    }

    /// Starts the queued rings that the response to this caller has shown to be no loop.
    fn release_queued(&mut self, caller: K, response: Response, now: Instant) {
        let released = self.loop_guard.finish(caller, response, now);
        self.launch_queued(released);
    }

    fn launch_queued(&mut self, callers: Vec<K>) {
        for released in callers {
            if let Some(ring) = self.take_if(released, State::is_queued)
                && let State::Queued(steps) = ring.state
            {
                self.launch(released, ring.purpose, steps);
            }
        }
    }

    fn take_if(&mut self, caller: K, is_due: impl Fn(&State<S>) -> bool) -> Option<Ring<S, T>> {
        self.rings.get(caller).filter(|ring| is_due(&ring.state))?;
        self.rings.remove(caller)
    }
}

impl<S> State<S> {
    fn is_queued(&self) -> bool {
        matches!(self, Self::Queued(_))
    }
}

fn verdict<B, T>(
    purpose: Purpose<T>,
    result: Result<B, Failure>,
    fallback: Option<&Fallback>,
) -> Verdict<B, T> {
    match (purpose, result) {
        (Purpose::Rule, Ok(_)) => Verdict::Answer,
        (Purpose::Rule, Err(failure)) => unanswered(failure, fallback),
        (Purpose::WaitFallback, Ok(_)) => Verdict::WithdrawAgents,
        (Purpose::WaitFallback, Err(failure)) => {
            let has_failed = failure.reason() != ReasonCode::Cancelled;
            Verdict::Continue(has_failed.then_some(ReasonCode::FallbackFailed))
        }
        (Purpose::Dial, result) => Verdict::Dialled(result.map_err(Failure::reason)),
        (Purpose::Transfer(order), Ok(target)) => Verdict::Transfer(order, Ok(target)),
        (Purpose::Transfer(order), Err(failure)) => {
            let has_status = failure.reason() != ReasonCode::NoAnswer;
            Verdict::Transfer(order, Err(has_status.then(|| failure.status_for_caller())))
        }
    }
}

fn unanswered<B, T>(failure: Failure, fallback: Option<&Fallback>) -> Verdict<B, T> {
    let reason = failure.reason();
    let mut rejection = RingOutcome::Failed(failure.status_for_caller(), reason);
    let fallback = match fallback {
        Some(Fallback::Agent(name)) => Some(RuleFallback::Agent(name.clone())),
        Some(Fallback::Room(room)) => Some(RuleFallback::Room(room.clone())),
        Some(Fallback::Rule(_)) => Some(RuleFallback::Rule),
        // Any failure of a call to the number outranks this reason, so it has had no trunk, no route or no number to show.
        Some(Fallback::Number(..) | Fallback::Dialled(_))
            if reason == ReasonCode::NotRegistered =>
        {
            rejection = RingOutcome::Failed(480, ReasonCode::NoOutboundTrunk);
            None
        }
        Some(Fallback::Account(_) | Fallback::Number(..) | Fallback::Dialled(_)) | None => None,
    };
    Verdict::Unanswered {
        reason,
        fallback,
        rejection,
    }
}

#[cfg(test)]
mod tests;
