//! The task that runs a [`Fork`], with the phones that it rings.

use rand::Rng as _;
use rand::rngs::StdRng;
use tandem_call::ringing::{Failure, Fork, ForkInput, ForkOutput};
use tandem_model::ReasonCode;

use crate::legs::{Leg, Legs};

/// The number of branches in each step.
pub(crate) type Steps = Vec<usize>;

const FAILURES: [Failure; 6] = [
    Failure::Ended(ReasonCode::Busy, Some(486)),
    Failure::Ended(ReasonCode::Declined, Some(603)),
    Failure::Ended(ReasonCode::NoAnswer, None),
    Failure::Ended(ReasonCode::NoAnswer, Some(487)),
    Failure::Ended(ReasonCode::Removed, None),
    Failure::Unplaced(ReasonCode::GatewaysAway),
];

pub(crate) struct Task {
    fork: Fork<usize, Leg, Failure>,
    /// The branches that have an event to come.
    pending: Vec<Branch>,
    placed: Vec<Leg>,
    pub(crate) is_cancelled: bool,
    has_reported: bool,
}

enum Branch {
    Placing,
    Ringing(Leg),
}

impl Task {
    pub(crate) fn new(steps: Steps) -> Self {
        Self {
            fork: Fork::new(steps),
            pending: Vec::new(),
            placed: Vec::new(),
            is_cancelled: false,
            has_reported: false,
        }
    }

    pub(crate) fn is_over(&self) -> bool {
        self.fork.is_over() && self.has_reported
    }

    pub(crate) fn has_reported(&self) -> bool {
        self.has_reported
    }

    /// Carries out one output, or else handles one event, so that the caller can act between any two. Returns the outcome.
    pub(crate) fn step(
        &mut self,
        legs: &mut Legs,
        rng: &mut StdRng,
    ) -> Option<Result<Leg, Failure>> {
        match self.fork.poll_output() {
            Some(ForkOutput::Place(branches)) => {
                let has_ended = |leg: &Leg| legs.has_ended(*leg);
                assert!(self.placed.iter().all(has_ended), "two steps ring at once");
                self.pending.extend((0..branches).map(|_| Branch::Placing));
            }
            Some(ForkOutput::Connect(leg)) => {
                assert!(!legs.has_ended(leg), "an ended branch is connected");
                // Otherwise the phone has hung up again, or its gateway is lost.
                if rng.random_bool(0.8) {
                    self.fork.handle(ForkInput::Connected(leg));
                }
            }
            Some(ForkOutput::Report(result)) => {
                assert!(
                    !std::mem::replace(&mut self.has_reported, true),
                    "a ring has two outcomes"
                );
                return Some(result.map_err(|(reason, error)| {
                    error.unwrap_or(Failure::Ended(reason, Some(480)))
                }));
            }
            Some(ForkOutput::End(branches, _)) => {
                for leg in branches {
                    legs.end(leg, "its fork");
                }
            }
            None => {
                assert!(!self.fork.is_over(), "a ring has no outcome");
                let input = self.next_input(legs, rng);
                self.fork.handle(input);
            }
        }
        None
    }

    /// A branch that is being ended behaves like any other, because its event may be on its way already.
    fn next_input(&mut self, legs: &mut Legs, rng: &mut StdRng) -> ForkInput<Leg, Failure> {
        if self.is_cancelled && self.fork.is_ringing() {
            return ForkInput::Cancelled(ReasonCode::Cancelled);
        }
        if self.pending.is_empty() {
            return ForkInput::Idle;
        }
        match self
            .pending
            .swap_remove(rng.random_range(0..self.pending.len()))
        {
            Branch::Placing if rng.random_bool(0.9) => {
                let leg = legs.begin();
                self.placed.push(leg);
                self.pending.push(Branch::Ringing(leg));
                ForkInput::Placed(leg)
            }
            Branch::Ringing(leg) if rng.random_bool(0.5) => ForkInput::Answered(leg),
            // The phone forwards its call.
            Branch::Ringing(_) if self.fork.is_ringing() && rng.random_bool(0.2) => {
                self.pending.push(Branch::Placing);
                self.next_input(legs, rng)
            }
            Branch::Placing | Branch::Ringing(_) => {
                let failure = FAILURES[rng.random_range(0..FAILURES.len())];
                ForkInput::Failed(failure.reason(), failure)
            }
        }
    }
}
