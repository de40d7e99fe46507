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

/// Sends the status callbacks of one call. They need the caller's words, which an error page of the application may repeat.
///
/// It is not saved, because each callback is made from the call's record.
#[derive(Default)]
pub(crate) struct StatusCallbacks {
    last: Option<StatusEvent>,
    queue: CallbackQueue,
    recording: Fields,
}

impl StatusCallbacks {
    /// Adds the fields of the call's recording to the next callback.
    pub(crate) fn set_recording(&mut self, fields: Fields) {
        self.recording = fields;
    }

    /// Reports an event that `record` already shows, if the policy asks for it. A repeated event is ignored.
    pub(crate) fn report(
        &mut self,
        event: StatusEvent,
        policy: &VoicePolicy,
        record: &CallRecord,
        words: SpokenWords,
        services: &Services,
    ) {
        if self.last.replace(event) == Some(event) {
            return;
        }
        let Some(mut request) = form::request(event, policy, record, services) else {
            return;
        };
        request.fields.append(&mut self.recording);
        request.timeline = request.timeline.with_words(words);
        tracing::debug!(call = %record.id, ?event, "a call sends a status callback");
        self.queue.push(request, &services.callbacks);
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
    let policy = match request {
        Some(request) => VoicePolicy::of(&request.participant.attributes).unwrap_or_default(),
        None if ended.direction == Direction::Inbound => policy_of_rule(ended, services),
        None => None,
    };
    if let Some(policy) = policy {
        StatusCallbacks::default().report(
            StatusEvent::Completed,
            &policy,
            ended,
            SpokenWords::unknown(),
            services,
        );
    }
}

fn policy_of_rule(record: &CallRecord, services: &Services) -> Option<VoicePolicy> {
    let catalog = services.plane.catalog_of(record.id.project());
    let first = catalog.dispatch_rule(record.verdict.as_ref()?.rule.as_ref()?)?;
    let rule = tandem_dispatch::rule_after(&catalog, first.clone(), &record.details.path);
    services
        .plane
        .vault()
        .open_rule(&rule)
        .spec
        .attributes
        .voice_policy()
        .cloned()
}
