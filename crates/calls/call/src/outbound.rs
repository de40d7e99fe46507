//! The state machine of an outbound call.
//!
//! An ordinary call joins its room, sends the INVITE, sends any DTMF digits after the answer, and is then active.
//!
//! A *branch* is one of several calls that ring for one answer. The *requester* that has placed them *settles* each: it
//! connects the first that is answered, and ends the others. The *lead* branch is in the room while it rings. A
//! *standby* branch enters the room only when it is connected.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{BranchRole, ReasonCode, WaitPolicy};

use crate::ending::RequestedEnd;
use crate::wait::{Wait, WaitTimeout};
use crate::{CallStatus, Input, Output};

/// How long an answered standby branch waits to be settled. Its requester may have died.
const SETTLEMENT_TIMEOUT: Duration = Duration::from_secs(10);

/// An outbound call. The callee joins the room before the INVITE is sent, so that the room hears early media.
///
/// After every method call, drain [`Self::poll_output`] until it returns `None`. After [`Output::Release`] the call is
/// over and ignores all input.
pub struct OutboundCall {
    config: OutboundConfig,
    state: State,
    outputs: VecDeque<Output>,
    /// When the call reaches its maximum duration, ringing included.
    pub(crate) ends_at: Instant,
    role: Option<BranchRole>,
    /// The callee only waits once it is active.
    wait: Wait,
    is_heard: bool,
    requested_end: Option<RequestedEnd>,
}

/// Timeouts of an outbound call, and whether it sends DTMF.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct OutboundConfig {
    /// How long the callee may take to answer; 3 minutes by default.
    pub ringing_timeout: Duration,
    /// How long the call may last, ringing included; 24 hours by default.
    pub max_duration: Duration,
    /// Whether DTMF digits are sent after the answer, before the callee hears the room.
    pub sends_dtmf: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum State {
    /// Joining the room; the INVITE was not sent yet.
    Entering,
    /// INVITE was sent.
    Calling {
        status: CallStatus,
        gives_up_at: Instant,
    },
    /// A refused lead branch, which stays in the room for the others.
    Refused {
        reason: ReasonCode,
        gives_up_at: Instant,
    },
    /// An answered standby branch that is not settled yet.
    Unsettled { gives_up_at: Instant },
    /// A connected standby branch that joins the room.
    Connecting,
    /// Answered, and DTMF digits are being sent.
    SendingDtmf,
    /// Answered, and in the room.
    Active,
    /// Released.
    Over,
}

impl OutboundCall {
    /// Starts a call by joining its room.
    #[must_use]
    pub fn new(config: OutboundConfig, now: Instant) -> Self {
        Self {
            config,
            state: State::Entering,
            outputs: VecDeque::from([Output::Enter]),
            ..Self::resumed(now + config.max_duration)
        }
    }

    /// Makes a new call one of several that ring for one answer. `None` leaves it independent.
    #[must_use]
    pub fn with_role(mut self, role: Option<BranchRole>, now: Instant) -> Self {
        self.role = role;
        // A standby branch only enters the room once it is connected, so its INVITE is sent at once.
        if role == Some(BranchRole::Standby) {
            self.outputs.clear();
            self.on_entered(now);
        }
        self
    }

    /// An answered call that another process has placed. Its DTMF digits are not sent again.
    #[must_use]
    pub fn resumed(ends_at: Instant) -> Self {
        // The settings only matter before the answer.
        let config = OutboundConfig {
            ringing_timeout: Duration::ZERO,
            max_duration: Duration::ZERO,
            sends_dtmf: false,
        };
        Self {
            config,
            state: State::Active,
            outputs: VecDeque::new(),
            ends_at,
            role: None,
            wait: Wait::default(),
            is_heard: false,
            requested_end: None,
        }
    }

    /// Applies the wait policy of the call's request. Call it for [`Output::Enter`].
    pub fn set_wait_policy(&mut self, policy: &WaitPolicy) {
        self.wait = Wait::new(policy);
    }

    /// Handles an event. Does nothing once the call is over.
    #[expect(
        clippy::needless_pass_by_value,
        reason = "the state machine owns its inputs"
    )]
    pub fn handle_input(&mut self, input: Input, now: Instant) {
        if self.state == State::Over {
            return;
        }
        match input {
            Input::Entered { heard } => {
                self.is_heard = heard;
                self.on_entered(now);
            }
            Input::Heard => self.is_heard = true,
            Input::Unattended => self.is_heard = false,
            Input::EndRequested(status) => {
                self.requested_end
                    .get_or_insert(RequestedEnd::new(status, now));
            }
            Input::NotEntered(reason) | Input::HangupRequested(reason) => self.end(reason),
            Input::Ringing => self.on_ringing(),
            Input::EarlyMedia => self.on_early_media(),
            Input::Answered => self.on_answered(now),
            Input::Connect => self.on_connect(),
            Input::UnusableAnswer(reason) => self.on_unusable_answer(reason),
            Input::Refused(reason) => self.on_refused(reason),
            Input::DtmfSent => self.on_dtmf_sent(),
            Input::Bye => self.on_bye(),
            Input::MediaTimedOut => self.end(ReasonCode::MediaTimeout),
            // Our 200 to a re-INVITE was never acknowledged (RFC 3261 §14.2).
            Input::AckTimedOut => self.end(ReasonCode::NoAck),
            Input::Transferred => self.end(ReasonCode::Transferred),
            Input::SuspendWait(is_suspended) => self.wait.suspend(is_suspended, now),
            Input::AgentSilent => {
                if self.wait.take_fallback(now) {
                    self.outputs.push_back(Output::AbandonAgent);
                }
            }
            Input::BotFailed(reason) => self.on_bot_failed(reason, now),
            Input::Abandoned(reason) => self.on_abandoned(reason, now),
            Input::End { reason, .. } => self.end(reason),
            // Only inbound calls receive these.
            Input::Cancelled | Input::Acked | Input::AnswerRequested => {}
            Input::Routing | Input::Routed(_) | Input::Continued { .. } => {}
            Input::TransportFailed | Input::Digit(_) => {}
            Input::PromptPlayed(_) | Input::PinChecked(_) | Input::Rung(_) => {}
        }
        self.follow_wait(now);
    }

    /// Begins or ends the wait of an active callee for an agent or a person.
    fn follow_wait(&mut self, now: Instant) {
        if self.state != State::Active {
            return;
        }
        if self.is_heard && self.wait.end() {
            self.outputs.push_back(Output::EndWait);
        } else if !self.is_heard && self.wait.begin(now) {
            self.outputs.push_back(Output::BeginWait);
        }
    }

    /// Handles expired timers.
    pub fn handle_timeout(&mut self, now: Instant) {
        if self.state == State::Over {
            return;
        }
        if now >= self.ends_at {
            self.end(ReasonCode::MaxDuration);
        }
        if self.requested_end.is_some_and(|end| end.at <= now) {
            self.end(ReasonCode::EndRequested);
        }
        if self.state == State::Active {
            match self.wait.handle_timeout(now) {
                Some(WaitTimeout::FallBack) => self.outputs.push_back(Output::FallBack),
                Some(WaitTimeout::End) => self.end(ReasonCode::WaitTimeout),
                None => {}
            }
        }
        if self.state_deadline().is_some_and(|at| now >= at) {
            // An answered call only gets here as a standby branch that its requester has never settled.
            self.end(if self.is_answered() {
                ReasonCode::AskerGone
            } else {
                ReasonCode::NoAnswer
            });
        }
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        let of_state = self.state_deadline()?;
        let of_wait = self.wait.deadline();
        let of_request = self.requested_end.map(|end| end.at);
        [Some(of_state), of_wait, of_request]
            .into_iter()
            .flatten()
            .min()
    }

    fn state_deadline(&self) -> Option<Instant> {
        match self.state {
            State::Calling { gives_up_at, .. }
            | State::Refused { gives_up_at, .. }
            | State::Unsettled { gives_up_at } => Some(gives_up_at.min(self.ends_at)),
            State::Entering | State::Connecting | State::SendingDtmf | State::Active => {
                Some(self.ends_at)
            }
            State::Over => None,
        }
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<Output> {
        self.outputs.pop_front()
    }

    /// Whether the callee has answered. Also `true` once the call is over.
    #[must_use]
    pub fn is_answered(&self) -> bool {
        match self.state {
            State::Entering | State::Calling { .. } | State::Refused { .. } => false,
            State::Unsettled { .. } | State::Connecting => true,
            State::SendingDtmf | State::Active | State::Over => true,
        }
    }

    /// The callee has joined the room. After a move to another node, that node needs the current status.
    fn on_entered(&mut self, now: Instant) {
        let status = match self.state {
            State::Entering => {
                self.outputs.push_back(Output::Invite);
                let status = CallStatus::Dialing;
                let gives_up_at = now + self.config.ringing_timeout;
                self.state = State::Calling {
                    status,
                    gives_up_at,
                };
                return;
            }
            State::Calling { status, .. } => status,
            State::SendingDtmf => CallStatus::Automation,
            State::Active => CallStatus::Active,
            State::Connecting => return self.start(),
            State::Refused { .. } | State::Unsettled { .. } | State::Over => return,
        };
        self.outputs.push_back(Output::Status(status));
    }

    fn on_bot_failed(&mut self, reason: ReasonCode, now: Instant) {
        if self.wait.take_fallback(now) {
            self.outputs.push_back(Output::FallBack);
        } else {
            self.end(reason);
        }
    }

    /// A callee that is alone would be paid for until the call's maximum duration, if it is a machine.
    fn on_abandoned(&mut self, reason: ReasonCode, now: Instant) {
        let may_get_agent = reason == ReasonCode::NoAgentWorker;
        if self.state == State::Active && !self.wait.goes_on(may_get_agent) {
            self.on_bot_failed(reason, now);
        }
    }

    fn on_ringing(&mut self) {
        if let State::Calling { status, .. } = &mut self.state
            && *status == CallStatus::Dialing
        {
            *status = CallStatus::Ringing;
            self.outputs.push_back(Output::Status(*status));
        }
    }

    fn on_early_media(&mut self) {
        // A standby branch is not in the room, so nobody could hear its early media.
        if matches!(self.state, State::Calling { .. }) && self.role != Some(BranchRole::Standby) {
            self.outputs.push_back(Output::StartEarly);
        }
    }

    fn on_refused(&mut self, reason: ReasonCode) {
        let (State::Calling { gives_up_at, .. }, Some(BranchRole::Lead)) = (self.state, self.role)
        else {
            return self.release(reason);
        };
        self.state = State::Refused {
            reason,
            gives_up_at,
        };
        self.outputs.push_back(Output::ReportOutcome);
    }

    fn on_answered(&mut self, now: Instant) {
        if !matches!(self.state, State::Calling { .. }) {
            return;
        }
        if self.role != Some(BranchRole::Standby) {
            return self.start();
        }
        self.state = State::Unsettled {
            gives_up_at: now + SETTLEMENT_TIMEOUT,
        };
        self.outputs.push_back(Output::ReportOutcome);
    }

    fn on_connect(&mut self) {
        if matches!(self.state, State::Unsettled { .. }) {
            self.state = State::Connecting;
            self.outputs.push_back(Output::Enter);
        }
    }

    fn start(&mut self) {
        self.outputs.push_back(Output::Start);
        if !self.config.sends_dtmf {
            return self.activate();
        }
        self.state = State::SendingDtmf;
        self.outputs
            .push_back(Output::Status(CallStatus::Automation));
        self.outputs.push_back(Output::SendDtmf);
    }

    fn on_dtmf_sent(&mut self) {
        if self.state == State::SendingDtmf {
            self.activate();
        }
    }

    fn activate(&mut self) {
        self.state = State::Active;
        self.outputs.push_back(Output::Status(CallStatus::Active));
    }

    /// The 200 has created a dialog although its SDP is unusable, so the call ends with BYE.
    fn on_unusable_answer(&mut self, reason: ReasonCode) {
        if matches!(self.state, State::Calling { .. }) {
            self.state = State::Active;
            self.end(reason);
        }
    }

    /// BYE before the answer ends an early dialog, not the call (RFC 3261 §15).
    fn on_bye(&mut self) {
        if self.is_answered() {
            self.outputs.push_back(Output::Status(CallStatus::Hangup));
            self.release(ReasonCode::CalleeHangup);
        }
    }

    /// Ends the call: with CANCEL before the answer, with BYE after it.
    fn end(&mut self, reason: ReasonCode) {
        // The branch that wins enters the room with the identity of the lead, so the room removes the lead as a
        // duplicate.
        let has_lost =
            reason == ReasonCode::DuplicateIdentity && self.role.is_some() && !self.is_answered();
        let reason = if has_lost {
            ReasonCode::AnsweredElsewhere
        } else {
            reason
        };
        match self.state {
            State::Over => return,
            State::Entering => {}
            // The INVITE is over, so nothing is cancelled, and the record keeps the reason of the refusal.
            State::Refused { reason, .. } => return self.release(reason),
            State::Calling { .. } => self.outputs.push_back(Output::Cancel(reason)),
            State::Unsettled { .. } | State::Connecting | State::SendingDtmf | State::Active => {
                self.outputs.push_back(Output::Status(CallStatus::Hangup));
                self.outputs.push_back(Output::Hangup(reason));
            }
        }
        self.release(reason);
    }

    fn release(&mut self, reason: ReasonCode) {
        self.state = State::Over;
        self.outputs.push_back(Output::Release(reason));
    }
}

#[cfg(test)]
mod tests;
