//! The sender's side of a REFER, with which we transfer a peer.

use std::time::{Duration, Instant};

/// How long a transferred peer has to send BYE before we do.
const BYE_TIMEOUT: Duration = Duration::from_secs(1);

/// A transfer by REFER (RFC 3515), from the request to its outcome.
///
/// Carry out each [`TransferStep`] as it is returned. No step follows the [`TransferStep::Outcome`] of a failure.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Transfer {
    state: State,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// REFER was sent.
    Asked {
        gives_up_at: Instant,
    },
    /// The peer calls the transfer target.
    Accepted {
        gives_up_at: Instant,
    },
    /// The target has answered.
    Completed {
        hangs_up_at: Instant,
    },
    Over,
}

/// An event of a transfer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransferInput {
    /// REFER was answered with 2xx.
    Accepted,
    /// REFER was answered with this other status.
    Refused(u16),
    /// REFER was not answered.
    Unanswered,
    /// A NOTIFY reported this status.
    Notified(u16),
    /// The subscription ended without a final status.
    Unsubscribed,
    /// The call is over.
    CallOver,
}

/// An action for the gateway.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransferStep {
    /// Report the outcome to the API clients that requested the transfer.
    Outcome(TransferOutcome),
    /// Send BYE: the transferred peer has not hung up.
    Hangup,
}

/// The result of a transfer.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransferOutcome {
    /// The target answered.
    Completed,
    /// The call ended after the peer had accepted the REFER. Many peers report success this way.
    CallEnded,
    /// The call ended before the peer accepted the REFER.
    CallGone,
    /// The peer rejected the REFER with this status.
    Refused(u16),
    /// The peer did not answer the REFER.
    Unanswered,
    /// The call to the target failed with this status.
    Failed(u16),
    /// The peer ended the subscription without a final status.
    Unsubscribed,
    /// No outcome was reported in time.
    TimedOut,
}

impl Transfer {
    /// A transfer whose REFER was just sent.
    #[must_use]
    pub fn new(timeout: Duration, now: Instant) -> Self {
        let gives_up_at = now + timeout;
        Self {
            state: State::Asked { gives_up_at },
        }
    }

    /// Handles an event.
    pub fn handle_input(&mut self, input: TransferInput, now: Instant) -> Option<TransferStep> {
        use TransferInput::{Accepted, CallOver, Notified, Refused, Unanswered, Unsubscribed};
        let outcome = match (self.state, input) {
            (State::Over | State::Completed { .. }, _) => return None,
            (State::Asked { gives_up_at }, Accepted) => {
                self.state = State::Accepted { gives_up_at };
                return None;
            }
            // A NOTIFY may overtake the response to the REFER (RFC 3515 §2.4.4).
            (_, Notified(0..=199)) | (State::Accepted { .. }, Accepted) => return None,
            (_, Notified(200..=299)) => {
                let hangs_up_at = now + BYE_TIMEOUT;
                self.state = State::Completed { hangs_up_at };
                return Some(TransferStep::Outcome(TransferOutcome::Completed));
            }
            (_, Notified(status)) => TransferOutcome::Failed(status),
            (_, Refused(status)) => TransferOutcome::Refused(status),
            (_, Unanswered) => TransferOutcome::Unanswered,
            (_, Unsubscribed) => TransferOutcome::Unsubscribed,
            (State::Asked { .. }, CallOver) => TransferOutcome::CallGone,
            (State::Accepted { .. }, CallOver) => TransferOutcome::CallEnded,
        };
        self.state = State::Over;
        Some(TransferStep::Outcome(outcome))
    }

    /// Handles an expired timer.
    pub fn handle_timeout(&mut self, now: Instant) -> Option<TransferStep> {
        self.poll_timeout().filter(|at| *at <= now)?;
        let is_complete = matches!(self.state, State::Completed { .. });
        self.state = State::Over;
        Some(if is_complete {
            TransferStep::Hangup
        } else {
            TransferStep::Outcome(TransferOutcome::TimedOut)
        })
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        match self.state {
            State::Asked { gives_up_at } | State::Accepted { gives_up_at } => Some(gives_up_at),
            State::Completed { hangs_up_at } => Some(hangs_up_at),
            State::Over => None,
        }
    }

    /// Whether the outcome is known.
    #[must_use]
    pub fn is_settled(&self) -> bool {
        matches!(self.state, State::Completed { .. } | State::Over)
    }

    /// Whether another transfer may begin.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.state == State::Over
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A transfer after these inputs, and the steps that it returned.
    fn steps(inputs: &[TransferInput]) -> (Transfer, Vec<TransferStep>) {
        let now = Instant::now();
        let mut transfer = Transfer::new(Duration::from_secs(30), now);
        let steps = inputs
            .iter()
            .filter_map(|input| transfer.handle_input(*input, now))
            .collect();
        (transfer, steps)
    }

    #[test]
    fn one_outcome_per_transfer() {
        use TransferInput::{Accepted, CallOver, Notified, Refused, Unanswered, Unsubscribed};
        use TransferOutcome as End;
        for (inputs, end) in [
            (
                &[Accepted, Notified(100), Notified(200), CallOver][..],
                End::Completed,
            ),
            (
                &[Notified(100), Accepted, Notified(486), Notified(200)],
                End::Failed(486),
            ),
            (&[Notified(200), Accepted], End::Completed),
            (&[Accepted, CallOver], End::CallEnded),
            (&[CallOver], End::CallGone),
            (&[Refused(603)], End::Refused(603)),
            (&[Unanswered], End::Unanswered),
            (&[Accepted, Notified(180), Unsubscribed], End::Unsubscribed),
        ] {
            assert_eq!(steps(inputs).1, [TransferStep::Outcome(end)], "{inputs:?}");
        }
    }

    #[test]
    fn transfer_timeouts() {
        let (mut transfer, _) = steps(&[TransferInput::Accepted, TransferInput::Notified(200)]);
        let due = transfer.poll_timeout().expect("it hangs up");
        assert_eq!(transfer.handle_timeout(due), Some(TransferStep::Hangup));
        assert!(transfer.is_over());
        let (mut transfer, _) = steps(&[TransferInput::Accepted]);
        let due = transfer.poll_timeout().expect("it gives up");
        assert_eq!(
            transfer.handle_timeout(due - Duration::from_millis(1)),
            None
        );
        let end = TransferStep::Outcome(TransferOutcome::TimedOut);
        assert_eq!(transfer.handle_timeout(due), Some(end));
    }
}
