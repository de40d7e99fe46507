//! Follows how the agent of a call serves its peer: whether it comes, how it converses, and whether it falls silent.

use std::time::{Duration, Instant};

use tandem_call::{ConversationMeter, Input};
use tandem_call_log::{CallEvent, CallRecord};
use tandem_model::{AnsweredBy, CallId, ReasonCode, Speaker, SpeechEvent};
use tandem_telemetry::instruments::AgentSeries;

use super::PartContext;
use super::details::since_answer;
use super::node::LocalNode;
use super::options::CallProfile;
use super::part::Part;
use super::silence_check;
use crate::callbacks::PendingCallback;
use crate::services::Services;

/// A caller who hangs up sooner has not waited for an agent, unless it is known that none was coming.
const MIN_WAIT: Duration = Duration::from_secs(5);
/// How often a conversation alone has its call saved. A copy after each utterance would load the links between nodes.
const SAVE_INTERVAL: Duration = Duration::from_secs(30);

/// The agent of one call. It is not saved: the conversation so far is in the call's record.
#[derive(Default)]
pub(super) struct AgentMonitor {
    /// When the call has entered its first room.
    entered_at: Option<Instant>,
    /// Whether the peer has had somebody to talk to, or a script.
    is_attended: bool,
    /// Whether the agent has failed during the conversation, and nobody has taken its place.
    is_agent_lost: bool,
    /// `None` until somebody speaks.
    conversation: Option<Box<Measured>>,
}

struct Measured {
    meter: ConversationMeter,
    saved_at: Instant,
    /// Set while the rooms are asked whether the agent is placing a transfer.
    check: Option<PendingCallback>,
}

impl AgentMonitor {
    /// Takes an input of the call's state machine.
    pub(super) fn follow(&mut self, input: &Input, now: Instant) {
        self.is_attended |= matches!(
            input,
            Input::Heard | Input::Entered { heard: true } | Input::AnswerRequested
        );
        self.is_agent_lost &= !matches!(input, Input::Heard | Input::Entered { heard: true });
        // A menu that has answered does not make up for the agent of the next rule.
        if matches!(input, Input::Continued { .. }) {
            self.is_attended = false;
            self.is_agent_lost = false;
            self.entered_at = None;
        }
        if matches!(input, Input::Entered { .. }) {
            self.entered_at.get_or_insert(now);
        }
    }

    /// Records a fault that the call's room reports.
    pub(super) fn handle_fault(&mut self, reason: ReasonCode, call: &CallId, services: &Services) {
        self.is_agent_lost |= self.is_attended && reason == ReasonCode::AgentFailed;
        // The call may ring for minutes before it fails, and a guard must know sooner.
        let is_missing = matches!(reason, ReasonCode::NoAgentWorker | ReasonCode::AgentFailed);
        if is_missing {
            services.plane.calls().set_awaits_agent(call, true);
        } else if reason == ReasonCode::AgentWorkersFull {
            services.plane.calls().count_full_workers(call);
        }
        services.notice(call, reason);
    }

    /// Adds an event to the record of an answered call. Returns whether the call should be saved.
    pub(super) fn handle_speech(
        &mut self,
        event: SpeechEvent,
        call: CallProfile<'_>,
        node: LocalNode<'_>,
        now: Instant,
    ) -> bool {
        if matches!(event, SpeechEvent::Began { speaker, .. } if speaker != Speaker::Peer) {
            self.is_agent_lost = false;
        }
        node.services.plane.calls().update(call.id, |record| {
            let Some(age) = since_answer(record, tandem_telemetry::now()) else {
                return;
            };
            let details = &mut record.details;
            let conversation = details.conversation.get_or_insert_default();
            let measured = self.conversation.get_or_insert_with(|| {
                let of_policy = call.wait_policy().and_then(|policy| policy.silence);
                let timeout = of_policy.unwrap_or(node.config.silent_agent_timeout);
                let answered_at = now.checked_sub(age).unwrap_or(now);
                let meter = ConversationMeter::new(answered_at, timeout, conversation);
                Box::new(Measured {
                    meter,
                    saved_at: now,
                    check: None,
                })
            });
            if let Some(time) = measured.meter.handle_event(event, conversation, now) {
                AgentSeries::of(details.agent.as_deref()).record_reply(time);
            }
            // An agent listens to a greeting or a menu without a word.
            if details.answered_by.is_some_and(AnsweredBy::is_machine) {
                measured.meter.excuse_agent();
            }
        });
        let due = self
            .conversation
            .as_mut()
            .filter(|measured| now >= measured.saved_at + SAVE_INTERVAL);
        due.map(|measured| measured.saved_at = now).is_some()
    }

    /// The peer's speech so far needs no reply.
    pub(super) fn excuse(&mut self) {
        if let Some(measured) = &mut self.conversation {
            measured.meter.excuse_agent();
        }
    }

    /// Reports an agent that has fallen silent. Returns whether it has.
    pub(super) fn handle_check(
        &mut self,
        is_transferring: bool,
        call: &CallId,
        services: &Services,
        now: Instant,
    ) -> bool {
        let Some(measured) = &mut self.conversation else {
            return false;
        };
        measured.check = None;
        if is_transferring {
            measured.meter.excuse_agent();
        }
        let calls = services.plane.calls();
        let mut is_silent = false;
        calls.update(call, |record| {
            let conversation = record.details.conversation.get_or_insert_default();
            is_silent = measured.meter.handle_timeout(conversation, now);
        });
        if is_silent {
            services.notice(call, ReasonCode::AgentSilent);
            calls.tell(call, CallEvent::AgentSilent);
        }
        is_silent
    }

    /// Ends the conversation in the call's present room, as at a move or at the call's end.
    pub(super) fn finish(&mut self, call: &CallId, services: &Services, now: Instant) {
        if std::mem::take(&mut self.is_agent_lost) {
            services.notice(call, ReasonCode::AgentUnavailable);
        }
        if let Some(mut measured) = self.conversation.take() {
            services.plane.calls().update(call, |record| {
                measured
                    .meter
                    .finish(record.details.conversation.get_or_insert_default(), now);
            });
        }
    }

    /// The reason for the end of a call. It differs from `reason` if a caller has given up
    /// waiting for the agent of its rule.
    pub(super) fn end_reason(
        &self,
        reason: ReasonCode,
        call: CallProfile<'_>,
        services: &Services,
        now: Instant,
    ) -> ReasonCode {
        let has_given_up =
            matches!(reason, ReasonCode::Cancelled | ReasonCode::CallerHangup) && !self.is_attended;
        if !has_given_up || !call.requests_agent() {
            return reason;
        }
        let has_fault = |record: CallRecord| {
            [ReasonCode::NoAgentWorker, ReasonCode::AgentFailed]
                .iter()
                .any(|fault| record.notices.contains(fault))
        };
        let has_waited = self.entered_at.is_some_and(|at| now >= at + MIN_WAIT);
        if has_waited || services.plane.calls().get(call.id).is_some_and(has_fault) {
            ReasonCode::AgentUnavailable
        } else {
            reason
        }
    }
}

impl Part for AgentMonitor {
    fn poll_timeout(&self) -> Option<Instant> {
        self.conversation
            .as_ref()
            .filter(|measured| measured.check.is_none())?
            .meter
            .poll_timeout()
    }

    /// Asks whether an agent that seems silent is placing a transfer. [`Self::handle_check`] takes the answer.
    fn handle_timeout(&mut self, call: &mut PartContext<'_>) -> Option<Input> {
        if self.poll_timeout().is_some_and(|at| at <= call.now)
            && let Some(measured) = &mut self.conversation
        {
            measured.check = Some(silence_check::begin(call.id, call.slot, call.node));
        }
        None
    }
}
