//! Twilio's status callbacks, which tell an application that a call is placed, rings, is answered or has ended.

mod form;

use std::time::Duration;

use tandem_call_log::{CallRecord, Direction};
use tandem_model::{MachinePolicy, StatusEvent, VoicePolicy};
use tandem_outbound::OutboundRequest;

pub(crate) use self::form::{number_fields, optional_fields};
use crate::callbacks::{CallbackQueue, Fields};
use crate::services::Services;
use crate::timeline::SpokenWords;

/// Sends the status callbacks of one call.
#[derive(Default)]
pub(crate) struct StatusCallbacks {
    last: Option<StatusEvent>,
    queue: CallbackQueue,
    recording: Fields,
    /// `None` for a call without a script.
    words: Option<SpokenWords>,
}

impl StatusCallbacks {
    /// Adds the fields of the call's recording to the next callback.
    pub(crate) fn set_recording(&mut self, fields: Fields) {
        self.recording = fields;
    }

    /// Keeps the caller's words out of the timeline, because an error page of the application may repeat them.
    pub(crate) fn set_words(&mut self, words: SpokenWords) {
        self.words = Some(words);
    }

    /// Reports an event that `record` already shows, if the policy asks for it. A repeated event is ignored.
    pub(crate) fn report(
        &mut self,
        event: StatusEvent,
        policy: &VoicePolicy,
        record: &CallRecord,
        services: &Services,
    ) {
        if self.last.replace(event) == Some(event) {
            return;
        }
        let Some(mut request) = form::request(event, policy, record, services) else {
            return;
        };
        request.fields.append(&mut self.recording);
        if let Some(words) = &self.words {
            request.timeline = request.timeline.with_words(words.clone());
        }
        tracing::debug!(call = %record.id, ?event, "a call sends a status callback");
        self.queue.push(request, &services.callbacks);
    }

    /// Sends the result of machine detection that `record` shows, if the policy has a URL. The detection has taken `duration`.
    pub(crate) fn report_detection(
        &mut self,
        policy: &MachinePolicy,
        record: &CallRecord,
        duration: Duration,
        services: &Services,
    ) {
        if let Some(request) = form::detection(policy, record, duration, services) {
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
    let policy = match request {
        Some(request) => VoicePolicy::of(&request.participant.attributes).unwrap_or_default(),
        None if ended.direction == Direction::Inbound => policy_of_rule(ended, services),
        None => None,
    };
    if let Some(policy) = policy {
        let mut callbacks = StatusCallbacks::default();
        callbacks.set_words(SpokenWords::unknown());
        callbacks.report(StatusEvent::Completed, &policy, ended, services);
    }
}

fn policy_of_rule(record: &CallRecord, services: &Services) -> Option<VoicePolicy> {
    let catalog = services.plane.catalog_of(record.id.project());
    let rule = catalog.dispatch_rule(record.verdict.as_ref()?.rule.as_ref()?)?;
    services
        .plane
        .vault()
        .open_rule(rule)
        .spec
        .attributes
        .voice_policy()
        .cloned()
}
