//! The request of a status callback.
//!
//! All its fields come from the call's record. So a process that takes a call over goes on with the right sequence number,
//! and one that cannot continue it can still report its end.

use std::sync::Arc;
use std::time::Duration;

use tandem_call_log::{CallRecord, Direction};
use tandem_model::{CountryCode, MachinePolicy, PhoneNumber, StatusEvent, VoicePolicy};
use tandem_twiml::{Target, rfc2822};

use crate::callbacks::{Fields, FormRequest, field, sids};
use crate::services::Services;

/// Stands for a number that the call hides, as in the voice webhook.
const HIDDEN: &str = "anonymous";

/// The target and the fields of an event. `None` if the policy does not ask for it.
pub(super) fn of_event(
    event: StatusEvent,
    policy: &VoicePolicy,
    record: &CallRecord,
) -> Option<(Target, Fields)> {
    let target = Target {
        url: policy
            .status_url
            .clone()
            .filter(|_| is_chosen(event, policy))?,
        method: policy.status_method,
    };
    let mut fields = vec![
        field("ApiVersion", "2010-04-01"),
        field("CallbackSource", "call-progress-events"),
        field("Timestamp", rfc2822(tandem_telemetry::now())),
        field("CallStatus", status(event, record)),
        field("SequenceNumber", sequence_number(event, policy, record)),
    ];
    fields.extend(parties(record, policy));
    fields.extend(optional_fields(record));
    // Some peers build their Call-ID from the number.
    if !record.details.is_number_hidden {
        fields.push(field("SipCallId", &record.sip_call_id));
    }
    fields.extend(
        policy
            .parent
            .as_ref()
            .map(|parent| field("ParentCallSid", parent.to_sid())),
    );
    if event == StatusEvent::Completed {
        let seconds = record
            .times
            .duration()
            .unwrap_or_default()
            .as_secs_f64()
            .ceil();
        fields.push(field("CallDuration", seconds));
        // Twilio bills whole minutes.
        fields.push(field("Duration", (seconds / 60.0).ceil()));
        let status = record.final_status.filter(|status| *status != 0);
        fields.extend(status.map(|status| field("SipResponseCode", status)));
    }
    Some((target, fields))
}

/// The request to Twilio's `AsyncAmdStatusCallback`; `None` if the policy has no URL.
pub(super) fn detection(
    policy: &MachinePolicy,
    record: &CallRecord,
    duration: Duration,
    services: &Services,
) -> Option<FormRequest> {
    let target = Target {
        url: policy.url.clone()?,
        method: policy.method,
    };
    let fields = vec![
        answered_by(record)?,
        field("MachineDetectionDuration", duration.as_millis()),
    ];
    Some(signed(target, fields, record, services))
}

/// A request in the name of the call's API key, with the fields that all requests have.
pub(super) fn signed(
    target: Target,
    mut fields: Fields,
    record: &CallRecord,
    services: &Services,
) -> FormRequest {
    let signer = services
        .callbacks
        .keys()
        .signer(record.id.project(), record.details.api_key.as_deref());
    fields.extend(sids(&record.id, &signer));
    FormRequest {
        call: record.id.clone(),
        traceparent: record.details.traceparent.clone(),
        target,
        fields,
        signer,
        cookies: Arc::default(),
        timeline: services.timeline(&record.id, record.sip_call_id.as_bytes()),
    }
}

/// `None` unless machine detection has a result.
fn answered_by(record: &CallRecord) -> Option<(String, String)> {
    Some(field("AnsweredBy", record.details.answered_by?.as_str()))
}

fn is_chosen(event: StatusEvent, policy: &VoicePolicy) -> bool {
    match &policy.status_events[..] {
        [] => event == StatusEvent::Completed,
        chosen => chosen.contains(&event),
    }
}

/// The number of callbacks that the call has had before this one.
fn sequence_number(event: StatusEvent, policy: &VoicePolicy, record: &CallRecord) -> usize {
    let steps = [
        (
            StatusEvent::Initiated,
            record.direction == Direction::Outbound,
        ),
        (StatusEvent::Ringing, record.times.ringing.is_some()),
        (StatusEvent::Answered, record.times.answered.is_some()),
    ];
    let earlier = steps.into_iter().take_while(|(step, _)| *step != event);
    earlier
        .filter(|(step, has_happened)| *has_happened && is_chosen(*step, policy))
        .count()
}

fn status(event: StatusEvent, record: &CallRecord) -> &'static str {
    let was_answered = record.times.answered.is_some();
    match event {
        StatusEvent::Initiated => "initiated",
        StatusEvent::Ringing => "ringing",
        StatusEvent::Answered => "in-progress",
        StatusEvent::Completed => {
            tandem_model::end_status(was_answered, record.final_status, record.reason)
        }
    }
}

fn parties(record: &CallRecord, policy: &VoicePolicy) -> Fields {
    let peer = record.peer_number().as_str();
    let is_hidden = record.details.is_number_hidden || peer.is_empty();
    let peer = if is_hidden { HIDDEN } else { peer };
    let (direction, from, to) = match record.direction {
        Direction::Inbound => ("inbound", peer, record.parties.to.as_str()),
        Direction::Outbound if policy.parent.is_some() => {
            ("outbound-dial", record.parties.from.as_str(), peer)
        }
        Direction::Outbound => ("outbound-api", record.parties.from.as_str(), peer),
    };
    let mut fields = number_fields(from, to);
    fields.push(field("Direction", direction));
    fields
}

/// The calling and the called number, each under both of Twilio's names and with its country. As at Twilio, an unknown
/// country is empty.
pub(crate) fn number_fields(from: &str, to: &str) -> Fields {
    let mut fields = Fields::new();
    for (name, number) in [("From", from), ("To", to), ("Caller", from), ("Called", to)] {
        let country = PhoneNumber::new(number).country();
        let code = country.as_ref().map_or("", CountryCode::as_str);
        fields.push(field(name, number));
        fields.push(field(&format!("{name}Country"), code));
    }
    fields
}

/// The fields that only some calls have: the caller ID, and the result of machine detection.
pub(crate) fn optional_fields(record: &CallRecord) -> Fields {
    let caller = record.details.caller_id.clone().unwrap_or_default();
    let values = [
        ("CallerName", &caller.name),
        ("ForwardedFrom", &caller.forwarded_from),
        // The former name, which Twilio still sends.
        ("CalledVia", &caller.forwarded_from),
        ("StirVerstat", &caller.verstat),
    ];
    values
        .into_iter()
        .filter_map(|(name, value)| Some(field(name, value.as_deref()?)))
        .chain(answered_by(record))
        .collect()
}
