//! Finds out whether a person or a machine has answered an outbound call, if its request asks for that.
//!
//! The result is only reported. Whether to hang up is the application's decision.

use tandem_call_log::CallEvent;
use tandem_model::{AnsweredBy, attribute};

use super::LiveCall;
use super::details::since_answer;
use super::media::CallMedia;
use super::options::CallProfile;
use crate::services::Services;

/// Begins the detection of an answered call.
pub(super) fn listen(call: CallProfile<'_>, media: &CallMedia, services: &Services) {
    if let Some(policy) = call.machine_policy() {
        media.with_leg(services, |media, leg| {
            media.detect_machine(leg, policy.detection)
        });
    }
}

/// Whether the call's request asks for a detection that has no result yet.
pub(super) fn is_pending(call: CallProfile<'_>, services: &Services) -> bool {
    call.machine_policy().is_some() && result(call, services).is_none()
}

/// Whether the call's TwiML must wait for the result.
pub(super) fn delays_script(call: CallProfile<'_>, services: &Services) -> bool {
    call.machine_policy()
        .is_some_and(|policy| policy.delays_script)
        && result(call, services).is_none()
}

fn result(call: CallProfile<'_>, services: &Services) -> Option<AnsweredBy> {
    services.plane.calls().get(call.id)?.details.answered_by
}

/// Shows the result as an attribute, in the record, by webhook and by callback. [`LiveCall::drive`] must follow.
pub(super) fn report(call: &mut LiveCall, result: AnsweredBy, services: &Services) {
    let Some(policy) = call
        .profile()
        .machine_policy()
        .filter(|_| call.closing.is_none())
    else {
        return;
    };
    tracing::debug!(call = %call.id, ?result, "it is decided who has answered");
    call.participant
        .set_attributes(&[(attribute::ANSWERED_BY, result.as_str())], services);
    let calls = services.plane.calls();
    calls.update(&call.id, |record| record.details.answered_by = Some(result));
    calls.tell(&call.id, CallEvent::AnsweredBy);
    if let Some(record) = calls.get(&call.id) {
        let duration = since_answer(&record, tandem_telemetry::now()).unwrap_or_default();
        call.status_callbacks.report_detection(
            &policy,
            &record,
            call.script.words(&call.side),
            duration,
            services,
        );
    }
    if policy.delays_script {
        call.script.handle_active();
    }
}
