//! The sender's side of a REFER, with which we transfer a peer.
//!
//! An API client or the TwiML of the call asks for the transfer, and waits for its outcome as a *requester*. The peer
//! accepts the REFER, calls the target itself, and reports its progress by NOTIFY.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// How long a transferred peer has to send BYE before we do.
const BYE_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a transfer lasts at least after a take-over. The peer repeats a NOTIFY every 4 s (RFC 3261 §17.1.2.2).
const RESUMED_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum number of requesters that wait for one transfer.
const MAX_REQUESTERS: usize = 8;

/// A transfer by REFER (RFC 3515), from the request to its outcome. `R` is the handle that answers a requester.
///
/// After every input and timeout, drain [`Self::poll_output`] until it returns `None`.
pub struct Transfer<R> {
    state: State,
    /// The value of `Refer-To`, as it was requested.
    target: Box<str>,
    requesters: Vec<R>,
    is_repeated: bool,
    /// Whether another process has sent the REFER, and so gets its response.
    is_inherited: bool,
    statuses: TransferStatuses,
    reported: Option<TransferProgress>,
    outputs: VecDeque<TransferOutput<R>>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    Pending {
        is_accepted: bool,
        gives_up_at: Instant,
    },
    /// The target has answered.
    Completed {
        hangs_up_at: Instant,
    },
    Over,
}

/// The statuses that the peer has sent for a transfer. A repeated REFER begins without any.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct TransferStatuses {
    /// The final status of the REFER.
    pub refer: Option<u16>,
    /// The status in the last NOTIFY.
    pub notify: Option<u16>,
}

/// An event of a transfer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TransferInput {
    /// The final response to the REFER: its status and its reason phrase.
    Response(u16, Box<str>),
    /// The REFER was not answered.
    Unanswered,
    /// A NOTIFY has reported on the call to the target (RFC 3515 §2.4.4).
    Notify {
        /// The response status of that call.
        status: u16,
        /// The reason phrase of that status.
        phrase: Box<str>,
        /// Whether the NOTIFY ends the subscription.
        is_last: bool,
    },
    /// The REFER was sent again, in place of an input for which [`Transfer::should_repeat`] is true. It has the time that
    /// is left.
    Repeated,
}

/// An action for the gateway.
#[derive(PartialEq, Eq, Debug)]
pub enum TransferOutput<R> {
    /// Report this step by webhook.
    Progress(TransferProgress),
    /// The peer no longer waits for the target.
    StopRingback,
    /// Record the outcome, and tell it to these requesters.
    Finish(TransferOutcome, Vec<R>),
    /// Send BYE: the transferred peer has not hung up.
    Hangup,
}

/// A step of a transfer that has no outcome yet.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TransferProgress {
    /// The peer has accepted the REFER.
    Accepted,
    /// The peer calls the target.
    Trying,
    /// The target rings.
    Ringing,
}

/// The result of a transfer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TransferOutcome {
    /// The target answered.
    Completed,
    /// The call ended after the peer had accepted the REFER, and the target was not ringing. Many peers report success
    /// this way.
    CallEnded,
    /// The call ended while the last NOTIFY said 18x. Such a peer would have reported an answer too.
    Abandoned,
    /// The call ended before the peer accepted the REFER.
    CallGone,
    /// The peer rejected the REFER, or its call to the target failed.
    Failed {
        /// The status of the REFER or of the last NOTIFY.
        status: u16,
        /// The reason phrase of that status.
        phrase: Box<str>,
        /// Whether the peer accepted the REFER.
        was_accepted: bool,
    },
    /// The peer ended the subscription without a final status.
    Unsubscribed,
    /// The peer did not answer the REFER, or reported no outcome in time.
    TimedOut,
}

impl<R> Transfer<R> {
    /// A transfer whose REFER was just sent.
    #[must_use]
    pub fn new(target: Box<str>, requester: R, timeout: Duration, now: Instant) -> Self {
        Self {
            state: State::Pending {
                is_accepted: false,
                gives_up_at: now + timeout,
            },
            target,
            requesters: vec![requester],
            is_repeated: false,
            is_inherited: false,
            statuses: TransferStatuses::default(),
            reported: None,
            outputs: VecDeque::new(),
        }
    }

    /// A transfer that was not over at another process, with its [`Self::statuses`] and its [`Self::poll_timeout`]. That
    /// process has reported the progress so far, and a success.
    #[must_use]
    pub fn inherited(
        target: Box<str>,
        requester: R,
        statuses: TransferStatuses,
        deadline: Instant,
    ) -> Self {
        let state = match statuses.notify {
            Some(200..=299) => State::Completed {
                hangs_up_at: deadline,
            },
            _ => State::Pending {
                is_accepted: statuses != TransferStatuses::default(),
                gives_up_at: deadline,
            },
        };
        Self {
            state,
            is_inherited: true,
            statuses,
            reported: statuses.notify.map(TransferProgress::from_status),
            ..Self::new(target, requester, Duration::ZERO, deadline)
        }
    }

    /// The peer of an inherited transfer has accepted this process. It gets time to repeat a report that the outage has lost.
    pub fn resume(&mut self, now: Instant) {
        if let State::Pending { gives_up_at, .. } = &mut self.state {
            *gives_up_at = (*gives_up_at).max(now + RESUMED_TIMEOUT);
        }
    }

    /// They stay as they are once the outcome is known.
    #[must_use]
    pub fn statuses(&self) -> TransferStatuses {
        self.statuses
    }

    /// Whether this target has answered, and only the BYE is left. Another request for it has succeeded already.
    #[must_use]
    pub fn has_reached(&self, target: &str) -> bool {
        matches!(self.state, State::Completed { .. }) && *self.target == *target
    }

    /// Lets another request for the same target share the outcome.
    ///
    /// # Errors
    /// Returns the requester if it names another target, if too many are waiting, or if the outcome has been reported.
    pub fn join(&mut self, target: &str, requester: R) -> Result<(), R> {
        let is_pending = matches!(self.state, State::Pending { .. });
        if !is_pending || *self.target != *target || self.requesters.len() >= MAX_REQUESTERS {
            return Err(requester);
        }
        self.requesters.push(requester);
        Ok(())
    }

    /// Whether this input may object to the scheme of the target, so that a `tel` URI should be tried as a SIP URI.
    #[must_use]
    pub fn should_repeat(&self, input: &TransferInput) -> bool {
        let may_object = match input {
            TransferInput::Response(status, phrase) => may_refuse_scheme(*status, phrase),
            // Some peers accept every REFER, and only then look at its target. After 416 they have called nobody.
            TransferInput::Notify {
                status, is_last, ..
            } => *status == 416 && *is_last,
            TransferInput::Unanswered | TransferInput::Repeated => false,
        };
        // Only the process that has sent the REFER knows its header fields.
        let may_repeat = !self.is_repeated && !self.is_inherited;
        may_object && may_repeat && matches!(self.state, State::Pending { .. })
    }

    /// Handles an event. Does nothing once the outcome is known.
    pub fn handle_input(&mut self, input: TransferInput, now: Instant) {
        let State::Pending { is_accepted, .. } = &mut self.state else {
            return;
        };
        match input {
            TransferInput::Response(status, _) => self.statuses.refer = Some(status),
            TransferInput::Notify { status, .. } => {
                self.statuses.notify = Some(status);
                *is_accepted |= self.is_inherited;
            }
            TransferInput::Repeated => self.statuses = TransferStatuses::default(),
            TransferInput::Unanswered => {}
        }
        match input {
            TransferInput::Response(200..=299, _) => {
                *is_accepted = true;
                self.report(TransferProgress::Accepted);
            }
            TransferInput::Repeated => {
                *is_accepted = false;
                self.is_repeated = true;
            }
            // A NOTIFY may overtake the response to the REFER (RFC 3515 §2.4.4), so none needs `is_accepted`.
            TransferInput::Notify {
                status: status @ 0..=199,
                is_last,
                ..
            } => {
                self.report(TransferProgress::from_status(status));
                if is_last {
                    self.finish(TransferOutcome::Unsubscribed, State::Over);
                }
            }
            TransferInput::Notify {
                status: 200..=299, ..
            } => {
                let hangs_up_at = now + BYE_TIMEOUT;
                self.finish(TransferOutcome::Completed, State::Completed { hangs_up_at });
            }
            TransferInput::Response(status, phrase)
            | TransferInput::Notify { status, phrase, .. } => {
                let outcome = TransferOutcome::Failed {
                    status,
                    phrase,
                    was_accepted: *is_accepted,
                };
                self.finish(outcome, State::Over);
            }
            TransferInput::Unanswered => self.finish(TransferOutcome::TimedOut, State::Over),
        }
    }

    /// Handles an expired timer.
    pub fn handle_timeout(&mut self, now: Instant) {
        match self.state {
            State::Pending { gives_up_at, .. } if gives_up_at <= now => {
                self.finish(TransferOutcome::TimedOut, State::Over);
            }
            State::Completed { hangs_up_at } if hangs_up_at <= now => {
                self.state = State::Over;
                self.outputs
                    .extend([TransferOutput::StopRingback, TransferOutput::Hangup]);
            }
            State::Pending { .. } | State::Completed { .. } | State::Over => {}
        }
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        match self.state {
            State::Pending { gives_up_at, .. } => Some(gives_up_at),
            State::Completed { hangs_up_at } => Some(hangs_up_at),
            State::Over => None,
        }
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<TransferOutput<R>> {
        self.outputs.pop_front()
    }

    /// Whether another transfer may begin.
    #[must_use]
    pub fn is_over(&self) -> bool {
        self.state == State::Over
    }

    /// The requesters of a transfer that another process goes on with, or whose outcome nobody will learn.
    #[must_use]
    pub fn into_requesters(self) -> Vec<R> {
        self.requesters
    }

    /// Ends the transfer of a call that has ended or has a new peer. Returns the outcome and its requesters, if there was
    /// none before.
    #[must_use]
    pub fn end(self) -> Option<(TransferOutcome, Vec<R>)> {
        let outcome = match self.state {
            State::Pending { .. } if matches!(self.statuses.notify, Some(180..=189)) => {
                TransferOutcome::Abandoned
            }
            State::Pending { is_accepted, .. } if is_accepted => TransferOutcome::CallEnded,
            State::Pending { .. } => TransferOutcome::CallGone,
            State::Completed { .. } | State::Over => return None,
        };
        Some((outcome, self.requesters))
    }

    fn report(&mut self, progress: TransferProgress) {
        // Peers repeat their NOTIFYs.
        if self.reported.replace(progress) != Some(progress) {
            self.outputs.push_back(TransferOutput::Progress(progress));
        }
    }

    fn finish(&mut self, outcome: TransferOutcome, next: State) {
        self.state = next;
        let finish = TransferOutput::Finish(outcome, std::mem::take(&mut self.requesters));
        self.outputs.extend([TransferOutput::StopRingback, finish]);
    }
}

impl TransferProgress {
    /// The step that a NOTIFY with this provisional status reports.
    fn from_status(status: u16) -> Self {
        match status {
            180 | 183 => Self::Ringing,
            _ => Self::Trying,
        }
    }
}

/// Whether a response to REFER may object to the scheme in Refer-To. RFC 3261 §8.2.2.1 has 416 for that, but Asterisk's
/// PJSIP answers 400, and others treat the target as unknown or unsupported. A peer that forbids transfers is not asked again.
fn may_refuse_scheme(status: u16, phrase: &str) -> bool {
    // Asterisk's chan_sip answers "603 Declined (Non sip: uri)".
    matches!(status, 400 | 404 | 416 | 484 | 488 | 501)
        || (status == 603 && phrase.to_ascii_lowercase().contains("sip: uri"))
}

#[cfg(test)]
mod tests;
