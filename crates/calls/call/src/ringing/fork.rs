//! The branches of one ring: which step rings, which branch wins, and which failure is reported.

use std::collections::VecDeque;

use tandem_model::ReasonCode;

/// Rings steps `S` one after the other, until a branch `B` is connected. `E` is the error of a branch.
///
/// Carry out each output, and wait until it is done, before the next input. Only one branch is then being connected at
/// a time, so two phones that answer at the same moment cannot both win.
pub struct Fork<S, B, E> {
    steps: std::vec::IntoIter<S>,
    state: State,
    /// The branches that were neither connected nor ended. Those that have failed stay, because one that represents the
    /// others in the room must stay there until its step is over.
    unsettled: Vec<B>,
    /// The position in `unsettled` of the branch that is being connected.
    connecting: Option<usize>,
    /// The most informative failure so far, with its error if a branch has reported it.
    reason: ReasonCode,
    error: Option<E>,
    /// Whether a refusal in the present step outranks all earlier failures.
    is_fallback: bool,
    outputs: VecDeque<ForkOutput<S, B, E>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Ringing,
    /// The branches of a failed step end. The next step follows, if one is left.
    EndingStep,
    /// A branch has won, and the others end.
    EndingLosers,
    Over,
}

/// An event of a [`Fork`].
#[derive(PartialEq, Eq, Debug)]
pub enum ForkInput<B, E> {
    /// The INVITE of a branch was sent.
    Placed(B),
    /// A placed branch was answered.
    Answered(B),
    /// The branch of [`ForkOutput::Connect`] is in its room. If it cannot be connected, no input follows, and the others
    /// ring on.
    Connected(B),
    /// A branch was not placed, or has ended before its answer.
    Failed(ReasonCode, E),
    /// Every branch has had its answer or its failure.
    Idle,
    /// The caller no longer waits. Only valid while [`Fork::is_ringing`], and then it must precede other waiting inputs,
    /// so that a caller that has hung up is not connected.
    Cancelled(ReasonCode),
}

/// An action of a [`Fork`].
#[derive(PartialEq, Eq, Debug)]
pub enum ForkOutput<S, B, E> {
    /// Place the branches of this step.
    Place(S),
    /// Let this branch enter the room.
    Connect(B),
    /// Report the outcome, which comes once. A failure has no error if the ring was cancelled or had no branch.
    Report(Result<B, (ReasonCode, Option<E>)>),
    /// Withdraw the branches that still wait in the queue of their trunk, and end these, answered or not.
    End(Vec<B>, ReasonCode),
}

impl<S, B: PartialEq, E> Fork<S, B, E> {
    /// Begins with the first step.
    #[must_use]
    pub fn new(steps: Vec<S>) -> Self {
        let mut fork = Self {
            steps: steps.into_iter(),
            state: State::Ringing,
            unsettled: Vec::new(),
            connecting: None,
            reason: ReasonCode::NotRegistered,
            error: None,
            is_fallback: false,
            outputs: VecDeque::new(),
        };
        fork.begin_step();
        fork
    }

    /// Handles an event. Afterwards, drain [`Self::poll_output`].
    pub fn handle(&mut self, input: ForkInput<B, E>) {
        if !self.is_ringing() {
            return self.handle_while_ending(input);
        }
        match input {
            ForkInput::Placed(branch) => self.unsettled.push(branch),
            ForkInput::Answered(branch) => {
                self.connecting = self.unsettled.iter().position(|other| *other == branch);
                self.outputs.push_back(ForkOutput::Connect(branch));
                // If the branch ends before it is connected, it reports no failure. Its own record has the cause.
                if self.reason == ReasonCode::NotRegistered {
                    self.reason = ReasonCode::OtherPartyHangup;
                    self.error = None;
                }
            }
            ForkInput::Connected(winner) => {
                if let Some(position) = self.connecting {
                    self.unsettled.remove(position);
                }
                // Reported first, so that the caller does not wait until the other branches have ended.
                self.outputs.push_back(ForkOutput::Report(Ok(winner)));
                self.reason = ReasonCode::AnsweredElsewhere;
                self.end_branches(State::EndingLosers);
            }
            ForkInput::Failed(reason, error) if stops_all(reason) => self.stop(reason, Some(error)),
            ForkInput::Failed(reason, error) => {
                if rank(reason) >= rank(self.reason) || (self.is_fallback && is_refusal(reason)) {
                    self.reason = reason;
                    self.error = Some(error);
                }
            }
            ForkInput::Idle => self.end_branches(State::EndingStep),
            ForkInput::Cancelled(reason) => self.stop(reason, None),
        }
    }

    /// Marks the step that has just been placed as the fallback of the earlier ones. The call has been forwarded there, so
    /// the caller is told its refusal, even if a phone has rung before.
    pub fn mark_fallback(&mut self) {
        self.is_fallback = true;
    }

    /// The next action.
    pub fn poll_output(&mut self) -> Option<ForkOutput<S, B, E>> {
        self.outputs.pop_front()
    }

    /// Whether an answer can win now. It cannot while the branches of a step are being ended.
    #[must_use]
    pub fn is_ringing(&self) -> bool {
        self.state == State::Ringing
    }

    /// Whether no input is expected any more.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.state == State::Over
    }

    fn handle_while_ending(&mut self, input: ForkInput<B, E>) {
        if let ForkInput::Placed(branch) = input {
            // It was too late to withdraw this branch, which would ring on.
            self.outputs
                .push_back(ForkOutput::End(vec![branch], self.reason));
        } else if let ForkInput::Idle = input
            && std::mem::replace(&mut self.state, State::Over) == State::EndingStep
        {
            self.begin_step();
        }
    }

    fn begin_step(&mut self) {
        let output = if let Some(step) = self.steps.next() {
            self.state = State::Ringing;
            ForkOutput::Place(step)
        } else {
            self.state = State::Over;
            ForkOutput::Report(Err((self.reason, self.error.take())))
        };
        self.outputs.push_back(output);
    }

    fn stop(&mut self, reason: ReasonCode, error: Option<E>) {
        self.reason = reason;
        self.error = error;
        self.steps = Vec::new().into_iter();
        self.end_branches(State::EndingStep);
    }

    fn end_branches(&mut self, state: State) {
        self.state = state;
        let branches = std::mem::take(&mut self.unsettled);
        self.outputs
            .push_back(ForkOutput::End(branches, self.reason));
    }
}

/// Whether the branch that represents all others in the room was removed from it.
fn stops_all(reason: ReasonCode) -> bool {
    matches!(
        reason,
        ReasonCode::Removed | ReasonCode::RoomDeleted | ReasonCode::OtherPartyHangup
    )
}

/// A phone that rang tells the caller more than one that refused, and a refusal tells more than a phone that was not
/// reached.
fn rank(reason: ReasonCode) -> (bool, bool, bool) {
    (
        reason == ReasonCode::NoAnswer,
        is_refusal(reason),
        reason != ReasonCode::NotRegistered,
    )
}

fn is_refusal(reason: ReasonCode) -> bool {
    matches!(reason, ReasonCode::Busy | ReasonCode::Declined)
}

#[cfg(test)]
mod tests;
