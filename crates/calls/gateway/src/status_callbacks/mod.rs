//! Twilio's status callbacks, which tell an application that a call is placed, rings, is answered or has ended.

mod form;

use std::sync::Arc;
use std::time::Duration;

use tandem_call_log::{CallRecord, Direction};
use tandem_dispatch::rule_after;
use tandem_model::{DispatchRule, MachinePolicy, StatusEvent, VoicePolicy};
use tandem_outbound::OutboundRequest;

pub(crate) use self::form::{number_fields, optional_fields};
use crate::callbacks::{CallbackQueue, Fields};
use crate::services::Services;
use crate::timeline::SpokenWords;

/// Sends the status callbacks of one call. They need the caller's words, which an error page of the application may repeat.
///
/// It is not saved, because each callback is made from the call's record, which also lists the call's rules.
#[derive(Default)]
pub(crate) struct StatusCallbacks {
    /// The policies of the rules that the call has left, if they have a status callback. The call's hops bound their number.
    former: Vec<VoicePolicy>,
    last: Option<StatusEvent>,
    queue: CallbackQueue,
    recording: Fields,
}

impl StatusCallbacks {
    /// For a call of another process.
    pub(crate) fn restore(record: &CallRecord, services: &Services) -> Self {
        Self::from_rules(record, record.details.path.len(), services)
    }

    /// With the status callbacks of the first `count` rules of an inbound call, as the catalog has them now.
    fn from_rules(record: &CallRecord, count: usize, services: &Services) -> Self {
        let mut callbacks = Self::default();
        let catalog = services.plane.catalog_of(record.id.project());
        let first = record
            .verdict
            .as_ref()
            .filter(|_| record.direction == Direction::Inbound)
            .and_then(|verdict| catalog.dispatch_rule(verdict.rule.as_ref()?));
        let Some(mut rule) = first.map(Arc::clone) else {
            return callbacks;
        };
        let mut hops = record.details.path.chunks(1);
        for _ in 0..count {
            callbacks.leave_rule(&services.plane.vault().open_rule(&rule));
            rule = rule_after(&catalog, rule, hops.next().unwrap_or_default());
        }
        callbacks
    }

    /// Adds the fields of the call's recording to the next callback.
    pub(crate) fn set_recording(&mut self, fields: Fields) {
        self.recording = fields;
    }

    /// Keeps the status callback of a rule that the call leaves, because the next rule may have its own.
    pub(crate) fn leave_rule(&mut self, rule: &DispatchRule) {
        let policy = rule.spec.attributes.voice_policy();
        self.former
            .extend(policy.filter(|policy| policy.status_url.is_some()).cloned());
    }

    /// Whether a call with this present policy has any status callback.
    pub(crate) fn has_url(&self, policy: Option<&VoicePolicy>) -> bool {
        !self.former.is_empty() || policy.is_some_and(|policy| policy.status_url.is_some())
    }

    /// Reports an event that `record` already shows, once to each URL that asks for it. A repeated event is ignored.
    pub(crate) fn report(
        &mut self,
        event: StatusEvent,
        policy: Option<&VoicePolicy>,
        record: &CallRecord,
        words: &SpokenWords,
        services: &Services,
    ) {
        if self.last.replace(event) == Some(event) {
            return;
        }
        let recording = std::mem::take(&mut self.recording);
        if event == StatusEvent::Completed
            && let Some(ended) = self.queue.close()
        {
            services.final_callbacks.hold_until(&record.id, ended);
        }
        let mut told = Vec::new();
        for policy in policy.into_iter().chain(self.former.iter().rev()) {
            if !told.contains(&&policy.status_url)
                && let Some((target, mut fields)) = form::of_event(event, policy, record)
            {
                told.push(&policy.status_url);
                fields.extend_from_slice(&recording);
                tracing::debug!(call = %record.id, ?event, "a call sends a status callback");
                if event == StatusEvent::Completed {
                    services
                        .final_callbacks
                        .queue(target, fields, record, words);
                } else {
                    let mut request = form::signed(target, fields, record, services);
                    request.timeline = request.timeline.with_words(words.clone());
                    self.queue.push(request, &services.callbacks);
                }
            }
        }
    }

    /// Sends the result of machine detection that `record` shows, if the policy has a URL. The detection has taken `duration`.
    pub(crate) fn report_detection(
        &mut self,
        policy: &MachinePolicy,
        record: &CallRecord,
        words: SpokenWords,
        duration: Duration,
        services: &Services,
    ) {
        if let Some(mut request) = form::detection(policy, record, duration, services) {
            request.timeline = request.timeline.with_words(words);
            self.queue.push(request, &services.callbacks);
        }
    }
}

/// Reports the end of a call that no process could continue. `request` is `None` for an inbound call, and for a call
/// whose data this node may not keep because it is outside the call's regions.
pub(crate) fn report_loss(
    ended: &CallRecord,
    request: Option<&OutboundRequest>,
    services: &Services,
) {
    let policy = request
        .and_then(|request| VoicePolicy::of(&request.participant.attributes).unwrap_or_default());
    StatusCallbacks::from_rules(ended, ended.details.path.len() + 1, services).report(
        StatusEvent::Completed,
        policy.as_ref(),
        ended,
        &SpokenWords::unknown(),
        services,
    );
}
