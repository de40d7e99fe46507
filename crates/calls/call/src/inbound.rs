//! The state machine of an inbound call: ringing, the PIN, the answer and the end.
//!
//! A call enters its room first, and rings until `AnswerPolicy` lets it be answered. Three things change this order:
//!
//! - A call that needs a PIN is answered at once, and enters its room after the PIN.
//! - A *routing callback* is an HTTP request that may refuse the call or ask for a PIN before the call enters.
//! - A rule may name *callees*: phones that are called for the caller, and whose outcome decides on the answer.
//!
//! A call that *continues* at another rule takes these steps again.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use tandem_model::{ReasonCode, WaitPolicy};

use crate::ending::RequestedEnd;
use crate::pin_entry::{Dialled, PinEntry};
use crate::wait::{Wait, WaitTimeout};
use crate::{CallStatus, Input, Output, PinCheck, PinPrompt, RingOutcome, RouteOutcome};

/// The time between two rings of a waiting caller's phones, as in Asterisk's queues. A person who has just declined the
/// call, or has hung up another, can do something else meanwhile.
const RING_PAUSE: Duration = Duration::from_secs(5);

/// An admitted inbound call. Its room is known, or the caller must dial a PIN first.
///
/// After every method call, drain [`Self::poll_output`] until it returns `None`. After [`Output::Release`] the call is
/// over and ignores all input.
pub struct InboundCall {
    config: CallConfig,
    state: State,
    outputs: VecDeque<Output>,
    /// When the call reaches its maximum duration, ringing included.
    pub(crate) ends_at: Instant,
    acked: bool,
    /// A wait policy sets the sounds, the timeout and the fallback of a caller that waits for an agent or a person.
    wait: Wait,
    callees: Callees,
    /// Whether the callees ring again and again, until the timeout of the wait.
    rings_again: bool,
    /// Whether the present ring repeats an earlier one.
    is_repeated_ring: bool,
    /// Between [`Input::Routing`] and [`Input::Routed`].
    is_routing: bool,
    /// Whether the caller has joined its room.
    has_entered: bool,
    requested_end: Option<RequestedEnd>,
}

/// The phones that are called for the caller.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Callees {
    /// The rule names none, or they have stopped ringing.
    None,
    /// They ring once the caller is in the room.
    Due,
    /// Until their outcome, other participants of the room do not answer the call.
    Ringing { is_heard: bool },
    /// None has answered, and they ring again at this instant.
    PausingUntil(Instant),
    /// They have rung at another gateway, for a caller that has waited since this instant, and is not in its room yet.
    Resumed(Instant),
}

/// Answer policy and timeouts of an inbound call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CallConfig {
    /// When to answer.
    pub answer: AnswerPolicy,
    /// Whether a PIN must be dialled first.
    pub asks_pin: bool,
    /// Interval between 180 responses; 1 second by default.
    pub ring_interval: Duration,
    /// How long to wait for another participant; 3 minutes by default.
    pub ringing_timeout: Duration,
    /// The status after that time; 480 by default.
    pub ringing_timeout_status: u16,
    /// How long the call may last, ringing included; 24 hours by default.
    pub max_duration: Duration,
    /// How long to wait for the next digit of a PIN after the prompt; 10 seconds by default.
    pub digit_timeout: Duration,
}

/// When a call is answered.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub enum AnswerPolicy {
    /// When the room has an audio track or another phone.
    #[default]
    WhenHeard,
    /// As soon as the caller has joined the room.
    AtOnce,
}

enum State {
    /// No final response was sent.
    Ringing {
        /// Whether the first 180 was sent.
        has_rung: bool,
        ring_again_at: Instant,
        gives_up_at: Instant,
    },
    /// Answered, and the caller dials a PIN.
    Dialling {
        entry: PinEntry,
        timeout: DigitTimeout,
    },
    /// A prompt is playing, and this follows it.
    PlayingPrompt(AfterPrompt),
    /// In the room.
    Active,
    /// Waits for the ACK before hanging up: RFC 3261 §15 forbids a BYE before it. The transaction layer
    /// bounds the wait.
    Closing(ReasonCode),
    /// Released.
    Over,
}

/// The deadline of the next digit. The timeout starts when the prompt ends, and again with each digit.
enum DigitTimeout {
    Prompting,
    Until(Instant),
}

enum AfterPrompt {
    Enter,
    Hangup(ReasonCode),
}

impl InboundCall {
    /// Joins the room, or answers to ask for a PIN. Sends 180 unless the final response follows at once.
    #[must_use]
    pub fn new(config: CallConfig, now: Instant) -> Self {
        let mut call = Self {
            state: State::Ringing {
                has_rung: false,
                ring_again_at: now + config.ring_interval,
                gives_up_at: now + config.ringing_timeout,
            },
            outputs: VecDeque::with_capacity(4),
            acked: false,
            ..Self::resumed(config, now + config.max_duration)
        };
        // The prompt and the digits need media, so the call is answered before it has a room.
        if config.asks_pin {
            call.outputs.push_back(Output::Answer);
            call.ask_pin();
        } else {
            call.outputs.push_back(Output::Enter);
        }
        call
    }

    /// A call that another process has answered. Enter its room, or call [`Self::ask_pin`].
    #[must_use]
    pub fn resumed(config: CallConfig, ends_at: Instant) -> Self {
        Self {
            config,
            state: State::Active,
            outputs: VecDeque::new(),
            ends_at,
            acked: true,
            callees: Callees::None,
            rings_again: false,
            is_repeated_ring: false,
            is_routing: false,
            wait: Wait::default(),
            has_entered: false,
            requested_end: None,
        }
    }

    /// Whether an answered call that is in no room is on its way there, and needs no PIN any more.
    #[must_use]
    pub fn has_passed_pin(&self) -> bool {
        matches!(
            self.state,
            State::PlayingPrompt(AfterPrompt::Enter) | State::Active
        )
    }

    /// Goes on with a resumed call that had passed its PIN, but had no room yet.
    pub fn continue_after_pin(&mut self) {
        self.outputs.push_back(Output::Enter);
    }

    /// Plays the prompt, and waits for the first digit. Only for an answered call that is in no room.
    pub fn ask_pin(&mut self) {
        self.outputs.push_back(Output::Play(PinPrompt::EnterPin));
        self.state = State::Dialling {
            entry: PinEntry::default(),
            timeout: DigitTimeout::Prompting,
        };
    }

    /// Applies the wait policy of the call's rule. Call it for [`Output::Enter`]: before that, a PIN may select another
    /// rule.
    pub fn set_wait_policy(&mut self, policy: &WaitPolicy) {
        if let State::Ringing { gives_up_at, .. } = &mut self.state {
            // The fallback gets the whole ringing timeout.
            *gives_up_at += policy.timeout.unwrap_or_default();
        }
        self.wait = Wait::new(policy);
    }

    /// Lets phones ring for the caller. Call it for [`Output::Enter`].
    pub fn expect_callees(&mut self) {
        self.callees = Callees::Due;
    }

    /// Like [`Self::expect_callees`], but the phones ring again after each failure, until the timeout of the wait policy.
    pub fn repeat_callees(&mut self) {
        self.expect_callees();
        self.rings_again = true;
        self.is_repeated_ring = false;
    }

    /// Whether the caller waits for the callees of its rule, which ring or will ring again.
    #[must_use]
    pub fn awaits_callees(&self) -> bool {
        !matches!(self.callees, Callees::None | Callees::Due)
    }

    /// The start of a wait whose timeout runs.
    #[must_use]
    pub fn waiting_since(&self) -> Option<Instant> {
        let Callees::Resumed(since) = self.callees else {
            return self.wait.timed_since();
        };
        Some(since)
    }

    /// Lets the callees ring again for a caller that [awaited them](Self::awaits_callees) at another process, and has
    /// waited `since` then. `repeats` as after [`Self::repeat_callees`]. Call it before the call enters its room.
    pub fn resume_callees(&mut self, since: Instant, repeats: bool) {
        self.callees = Callees::Resumed(since);
        self.rings_again = repeats;
    }

    /// Handles an event. Does nothing once the call is over.
    #[expect(
        clippy::needless_pass_by_value,
        reason = "the state machine owns its inputs"
    )]
    pub fn handle_input(&mut self, input: Input, now: Instant) {
        if matches!(self.state, State::Over) {
            return;
        }
        match input {
            Input::Entered { heard } => self.on_entered(heard, now),
            Input::Unattended => self.on_unattended(now),
            Input::Heard => self.on_heard(),
            Input::NotEntered(reason) => self.end(480, reason),
            Input::Routing => self.is_routing = true,
            Input::Routed(outcome) => self.on_routed(outcome),
            Input::Continued { asks_pin } => self.on_continued(asks_pin),
            Input::Cancelled => self.on_cancelled(),
            Input::Acked => self.on_acked(),
            Input::AckTimedOut => self.on_ack_timed_out(),
            Input::Bye => self.on_bye(),
            Input::TransportFailed => self.release(ReasonCode::ProtocolError),
            Input::Digit(symbol) => self.on_digit(symbol, now),
            Input::PromptPlayed(prompt) => self.on_prompt_played(prompt, now),
            Input::PinChecked(check) => self.on_pin_checked(check),
            Input::MediaTimedOut => self.end(480, ReasonCode::MediaTimeout),
            // After a 503 the caller tries another gateway (RFC 3263 §4.3).
            Input::HangupRequested(reason @ (ReasonCode::Draining | ReasonCode::Overloaded)) => {
                self.end(503, reason)
            }
            Input::HangupRequested(reason) => self.end(486, reason),
            Input::EndRequested(status) => {
                self.requested_end
                    .get_or_insert(RequestedEnd::new(status, now));
            }
            Input::Transferred => self.end(480, ReasonCode::Transferred),
            Input::Rung(outcome) => self.on_rung(outcome, now),
            Input::SuspendWait(is_suspended) => self.wait.suspend(is_suspended, now),
            Input::AgentSilent => {
                if self.wait.take_fallback(now) {
                    self.outputs.push_back(Output::AbandonAgent);
                }
            }
            Input::BotFailed(reason) => self.on_bot_failed(reason, now),
            Input::End { status, reason } => self.end(status, reason),
            Input::AnswerRequested if self.is_answered() => {}
            Input::AnswerRequested => self.answer(),
            // Only outbound calls receive these.
            Input::Ringing | Input::EarlyMedia | Input::Answered | Input::UnusableAnswer(_) => {}
            Input::Refused(_) | Input::DtmfSent | Input::Connect => {}
            // A caller has chosen to call, and decides how long to wait.
            Input::Abandoned(_) => {}
        }
    }

    /// Handles expired timers.
    pub fn handle_timeout(&mut self, now: Instant) {
        if now >= self.ends_at && !matches!(self.state, State::Closing(_) | State::Over) {
            self.end(480, ReasonCode::MaxDuration);
        }
        if let Some(end) = self.requested_end.take_if(|end| end.at <= now) {
            self.end(end.status, ReasonCode::EndRequested);
        }
        self.handle_wait_timeout(now);
        self.ring_again(now);
        match &mut self.state {
            State::Ringing { gives_up_at, .. } if now >= *gives_up_at => {
                self.end(
                    self.config.ringing_timeout_status,
                    ReasonCode::RingingTimeout,
                );
            }
            State::Ringing { ring_again_at, .. } if now >= *ring_again_at => {
                *ring_again_at = now + self.config.ring_interval;
                self.outputs
                    .extend((!self.is_routing).then_some(Output::Ring));
            }
            State::Dialling {
                timeout: DigitTimeout::Until(at),
                ..
            } if now >= *at => {
                self.end(480, ReasonCode::PinTimeout);
            }
            State::Ringing { .. } | State::Dialling { .. } => {}
            State::PlayingPrompt(_) | State::Active | State::Closing(_) | State::Over => {}
        }
    }

    /// The next instant at which [`Self::handle_timeout`] must run.
    #[must_use]
    pub fn poll_timeout(&self) -> Option<Instant> {
        let next = match &self.state {
            State::Ringing {
                ring_again_at,
                gives_up_at,
                ..
            } => (*ring_again_at).min(*gives_up_at),
            State::Dialling {
                timeout: DigitTimeout::Until(at),
                ..
            } => *at,
            State::Dialling { .. } | State::PlayingPrompt(_) | State::Active => self.ends_at,
            State::Closing(_) | State::Over => return None,
        };
        let of_wait = self.wait.deadline();
        let of_request = self.requested_end.map(|end| end.at);
        [
            Some(next),
            Some(self.ends_at),
            of_wait,
            of_request,
            self.next_ring(),
        ]
        .into_iter()
        .flatten()
        .min()
    }

    /// The next action to carry out.
    pub fn poll_output(&mut self) -> Option<Output> {
        // The first 180 waits for all other outputs, so that a call which is answered or refused at once sends none.
        if self.outputs.is_empty()
            && !self.is_routing
            && let State::Ringing { has_rung, .. } = &mut self.state
            && !std::mem::replace(has_rung, true)
        {
            return Some(Output::Ring);
        }
        self.outputs.pop_front()
    }

    /// Whether the call was answered. Also `true` once it is over.
    #[must_use]
    pub fn is_answered(&self) -> bool {
        match self.state {
            State::Ringing { .. } => false,
            State::Dialling { .. } | State::PlayingPrompt(_) | State::Active => true,
            State::Closing(_) | State::Over => true,
        }
    }

    /// Whether the call is to end, and only waits for the ACK before its BYE.
    #[must_use]
    pub fn is_closing(&self) -> bool {
        matches!(self.state, State::Closing(_))
    }

    fn on_routed(&mut self, outcome: RouteOutcome) {
        self.is_routing = false;
        // An active call has been answered for the PIN of its rule.
        if !matches!(self.state, State::Ringing { .. } | State::Active) {
            return;
        }
        match outcome {
            RouteOutcome::Enter => self.outputs.push_back(Output::Enter),
            RouteOutcome::AskPin => {
                if !self.is_answered() {
                    self.outputs.push_back(Output::Answer);
                }
                self.ask_pin();
            }
            RouteOutcome::Refuse(status, reason) => self.end(status, reason),
        }
    }

    fn on_continued(&mut self, asks_pin: bool) {
        self.end_wait();
        self.wait = Wait::default();
        self.callees = Callees::None;
        self.rings_again = false;
        self.has_entered = false;
        self.on_routed(if asks_pin {
            RouteOutcome::AskPin
        } else {
            RouteOutcome::Enter
        });
    }

    fn on_entered(&mut self, heard: bool, now: Instant) {
        self.has_entered = true;
        let mut waits_since = now;
        if let Callees::Resumed(since) = self.callees {
            waits_since = since;
            // The pause lets the former gateway's rings end, and a callee that has just answered there enter again.
            self.callees = Callees::PausingUntil(now + RING_PAUSE);
        }
        if heard {
            self.end_wait();
        } else if self.wait.begin(waits_since) {
            self.outputs.push_back(Output::BeginWait);
        }
        if self.callees == Callees::Due {
            self.callees = Callees::Ringing { is_heard: heard };
            self.outputs.push_back(Output::RingCallees);
        }
        match self.state {
            // The caller can only hear the sounds of a wait policy in an answered call.
            State::Ringing { .. } if self.wait.has_sound || self.may_answer(heard) => self.answer(),
            State::Ringing { .. } => self.outputs.push_back(Output::Status(CallStatus::Ringing)),
            // The call was answered earlier, as for a PIN or before a take-over.
            State::Active => self.activate(),
            State::Dialling { .. } | State::PlayingPrompt(_) | State::Closing(_) | State::Over => {}
        }
    }

    fn may_answer(&self, is_heard: bool) -> bool {
        self.callees == Callees::None && (is_heard || self.config.answer == AnswerPolicy::AtOnce)
    }

    fn on_rung(&mut self, outcome: RingOutcome, now: Instant) {
        let callees = std::mem::replace(&mut self.callees, Callees::None);
        let is_heard = callees == Callees::Ringing { is_heard: true };
        match outcome {
            RingOutcome::Answered => self.on_heard(),
            RingOutcome::FellBack if !self.is_answered() && self.may_answer(is_heard) => {
                self.answer()
            }
            RingOutcome::FellBack => {}
            // A loop grows by new calls, and ends when their first ring is refused. A caller that has rung before is only
            // one of many that wait, and tries again.
            RingOutcome::Failed(_, reason)
                if self.rings_again
                    && self.wait.deadline().is_some()
                    && (reason != ReasonCode::LoopDetected || self.is_repeated_ring) =>
            {
                self.callees = Callees::PausingUntil(now + RING_PAUSE);
            }
            // The caller has waited with music, and talks to an agent or a person by now. Or the callee that a former
            // gateway has called has answered after all.
            RingOutcome::Failed(..)
                if is_heard
                    && self.is_answered()
                    && (self.wait.has_policy() || self.is_repeated_ring) => {}
            RingOutcome::Failed(status, reason) => self.end(status, reason),
        }
    }

    fn next_ring(&self) -> Option<Instant> {
        let Callees::PausingUntil(at) = self.callees else {
            return None;
        };
        Some(at)
    }

    fn ring_again(&mut self, now: Instant) {
        let is_waiting = matches!(self.state, State::Ringing { .. } | State::Active);
        if is_waiting && self.next_ring().is_some_and(|at| at <= now) {
            self.callees = Callees::Ringing { is_heard: false };
            self.is_repeated_ring = true;
            self.outputs.push_back(Output::RingCallees);
        }
    }

    /// Phones that have rung again and again make way for the fallback. Others ring on until their own timeout.
    fn fall_back(&mut self, now: Instant) {
        if std::mem::take(&mut self.rings_again) {
            self.callees = Callees::None;
            self.outputs.push_back(Output::StopCallees);
            // If the fallback fails too, nothing is left that could take the call.
            self.wait.limit(self.config.ringing_timeout, now);
        }
        self.outputs.push_back(Output::FallBack);
    }

    fn on_bot_failed(&mut self, reason: ReasonCode, now: Instant) {
        if self.wait.take_fallback(now) {
            self.fall_back(now);
        } else {
            self.end(480, reason);
        }
    }

    fn on_unattended(&mut self, now: Instant) {
        if self.wait.resume(now) {
            self.outputs.push_back(Output::BeginWait);
        }
    }

    fn end_wait(&mut self) {
        if self.next_ring().is_some() {
            self.callees = Callees::None;
        }
        if self.wait.end() {
            self.outputs.push_back(Output::EndWait);
        }
    }

    fn handle_wait_timeout(&mut self, now: Instant) {
        if matches!(self.state, State::Closing(_) | State::Over) {
            return;
        }
        match self.wait.handle_timeout(now) {
            Some(WaitTimeout::FallBack) => self.fall_back(now),
            Some(WaitTimeout::End) => self.end(480, ReasonCode::WaitTimeout),
            None => {}
        }
    }

    fn on_heard(&mut self) {
        self.end_wait();
        // While phones ring, only their outcome answers the call. `on_rung` then needs to know that the room has audio.
        if let Callees::Ringing { is_heard } = &mut self.callees {
            *is_heard = true;
        } else if matches!(self.state, State::Ringing { .. }) {
            self.answer();
        }
    }

    fn answer(&mut self) {
        // A call that has been refused must not be answered, and billed, in its last moment.
        if self.requested_end.is_none() {
            self.state = State::Active;
            self.outputs.push_back(Output::Answer);
        }
    }

    /// Shows the call as active once the ACK proves that the caller has the answer. Agents greet on this status.
    fn activate(&mut self) {
        if self.acked && self.has_entered && matches!(self.state, State::Active) {
            self.outputs.push_back(Output::Status(CallStatus::Active));
        }
    }

    fn on_cancelled(&mut self) {
        // A CANCEL that has crossed the 200 has no effect (RFC 3261 §9.2).
        if !self.is_answered() {
            self.end(487, ReasonCode::Cancelled);
        }
    }

    fn on_acked(&mut self) {
        if !std::mem::replace(&mut self.acked, true) {
            self.activate();
        }
        if let State::Closing(reason) = self.state {
            self.hang_up(reason);
        }
    }

    fn on_ack_timed_out(&mut self) {
        if !self.is_answered() {
            // A reliable provisional response was never acknowledged (RFC 3262 §3).
            return self.end(504, ReasonCode::NoAck);
        }
        // The wait for the ACK is over, so the BYE may be sent now (RFC 3261 §15).
        self.acked = true;
        let reason = match self.state {
            // A peer that sends neither ACK nor media is unreachable, so the missing ACK is the cause.
            State::Closing(ReasonCode::MediaTimeout) => ReasonCode::NoAck,
            State::Closing(reason) => reason,
            State::Ringing { .. } | State::Dialling { .. } | State::PlayingPrompt(_) => {
                ReasonCode::NoAck
            }
            State::Active | State::Over => ReasonCode::NoAck,
        };
        self.hang_up(reason);
    }

    fn on_bye(&mut self) {
        // A BYE in an early dialog leaves the INVITE pending, which still needs its response (RFC 3261 §15.1.2).
        if !self.is_answered() {
            self.outputs.push_back(Output::Refuse {
                status: 487,
                reason: ReasonCode::CallerHangup,
            });
        }
        self.outputs.push_back(Output::Status(CallStatus::Hangup));
        self.release(ReasonCode::CallerHangup);
    }

    fn on_digit(&mut self, symbol: char, now: Instant) {
        let State::Dialling { entry, timeout } = &mut self.state else {
            return;
        };
        match entry.dial(symbol) {
            Dialled::More => {
                // A digit during the prompt starts no timeout: the end of the prompt does.
                if let DigitTimeout::Until(at) = timeout {
                    *at = now + self.config.digit_timeout;
                }
            }
            Dialled::Entry(pin) => {
                let pin = (!pin.is_empty()).then_some(pin);
                self.outputs.push_back(Output::CheckPin(pin));
            }
            Dialled::TooLong => self.on_pin_checked(PinCheck::Wrong),
        }
    }

    fn on_prompt_played(&mut self, prompt: PinPrompt, now: Instant) {
        match (&mut self.state, prompt) {
            (State::Dialling { timeout, .. }, PinPrompt::EnterPin) => {
                *timeout = DigitTimeout::Until(now + self.config.digit_timeout);
            }
            (State::PlayingPrompt(AfterPrompt::Enter), PinPrompt::Joining) => {
                self.state = State::Active;
                self.outputs.push_back(Output::Enter);
            }
            (State::PlayingPrompt(AfterPrompt::Hangup(reason)), PinPrompt::WrongPin) => {
                let reason = *reason;
                self.end(480, reason);
            }
            // The caller's digits changed the state before this prompt ended.
            (State::Ringing { .. } | State::Dialling { .. } | State::PlayingPrompt(_), _)
            | (State::Active | State::Closing(_) | State::Over, _) => {}
        }
    }

    fn on_pin_checked(&mut self, check: PinCheck) {
        if !matches!(self.state, State::Dialling { .. }) {
            return;
        }
        match check {
            PinCheck::Opens => self.play_prompt(PinPrompt::Joining, AfterPrompt::Enter),
            PinCheck::Wrong => self.play_prompt(
                PinPrompt::WrongPin,
                AfterPrompt::Hangup(ReasonCode::WrongPin),
            ),
            PinCheck::Failed(reason) => self.end(480, reason),
        }
    }

    fn play_prompt(&mut self, prompt: PinPrompt, after: AfterPrompt) {
        self.outputs.push_back(Output::Play(prompt));
        self.state = State::PlayingPrompt(after);
    }

    /// Ends the call: with a final response before the answer, with BYE after it.
    fn end(&mut self, status: u16, reason: ReasonCode) {
        if self.is_answered() {
            self.hang_up(reason);
            return;
        }
        self.outputs.push_back(Output::Refuse { status, reason });
        self.release(reason);
    }

    fn hang_up(&mut self, reason: ReasonCode) {
        if matches!(self.state, State::Over) {
            return;
        }
        if !self.acked {
            // The first reason is the one that is recorded.
            if !matches!(self.state, State::Closing(_)) {
                self.state = State::Closing(reason);
            }
            return;
        }
        self.outputs.push_back(Output::Status(CallStatus::Hangup));
        self.outputs.push_back(Output::Hangup(reason));
        self.release(reason);
    }

    fn release(&mut self, reason: ReasonCode) {
        if !matches!(self.state, State::Over) {
            self.state = State::Over;
            self.outputs.push_back(Output::Release(reason));
        }
    }
}

#[cfg(test)]
mod tests;
