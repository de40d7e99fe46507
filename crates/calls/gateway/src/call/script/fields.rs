//! Describes a call in the form fields that Twilio sends with its requests for TwiML and its status callbacks.

use std::time::{Duration, Instant};

use tandem_call_log::CallRecord;
use tandem_model::{CallId, Timestamp};
use tandem_sip_proto::NameAddr;
use tandem_twiml::{DialAnswer, Trigger};

use crate::call::Side;
use crate::call::options::CallProfile;
use crate::callbacks::{Fields, field};
use crate::services::Services;
use crate::sip::header_filter::HeaderFilter;
use crate::sip::headers;
use crate::sip::remote_headers::RemoteHeaders;
use crate::status_callbacks::{number_fields, optional_fields};

/// Stands for a number that the call hides.
const HIDDEN: &str = "anonymous";

/// The calling and the called number. That of the peer is hidden if the room does not see it either.
pub(super) fn parties(call: CallProfile<'_>) -> [&str; 2] {
    let from = &*call.info.caller;
    let to = &*call.info.called;
    match call.side {
        Side::Inbound(_) if call.hides_number() || from.is_empty() => [HIDDEN, to],
        Side::Outbound(_) if call.hides_number() => [from, HIDDEN],
        Side::Inbound(_) | Side::Outbound(_) => [from, to],
    }
}

/// The fields of the voice webhook, beside `AccountSid` and `CallSid`.
pub(super) fn of_webhook(call: CallProfile<'_>, has_ended: bool, services: &Services) -> Fields {
    let status = if has_ended {
        "completed"
    } else if call.is_answered {
        "in-progress"
    } else {
        "ringing"
    };
    let mut fields = of_call(call, services);
    fields.push(field("CallStatus", status));
    fields
}

/// The same without `CallStatus`, for a request that is sent later.
pub(super) fn of_call(call: CallProfile<'_>, services: &Services) -> Fields {
    let parent = call.voice_policy().and_then(|policy| policy.parent);
    let [from, to] = parties(call);
    let direction = match call.side {
        Side::Inbound(_) => "inbound",
        Side::Outbound(_) if parent.is_some() => "outbound-dial",
        Side::Outbound(_) => "outbound-api",
    };
    let mut fields = vec![
        field("ApiVersion", "2010-04-01"),
        field("Direction", direction),
    ];
    fields.extend(number_fields(from, to));
    fields.extend(
        parent
            .as_ref()
            .map(CallId::to_sid)
            .map(|sid| field("ParentCallSid", sid)),
    );
    let record = services.plane.calls().get(call.id);
    fields.extend(record.iter().flat_map(optional_fields));
    fields.extend(of_peer(call, record.as_ref(), services));
    fields
}

/// The fields that the verb of an `action` adds. `call_time` is the present time of the call's clock, or that of its end.
pub(super) fn of_trigger(trigger: &Trigger, call_time: Timestamp, now: Instant) -> Fields {
    match trigger {
        Trigger::Redirect | Trigger::Wait => Fields::new(),
        Trigger::Gather(keys) | Trigger::Record(keys) => vec![field("Digits", keys)],
        Trigger::SavedRecord(url) => vec![
            field("Digits", "hangup"),
            field("RecordingSid", url.rsplit('/').next().unwrap_or_default()),
            field("RecordingUrl", url),
        ],
        Trigger::SavedConversation => vec![field("SessionStatus", "completed")],
        Trigger::Speech(None) => vec![field("Digits", ""), field("SpeechResult", "")],
        Trigger::Speech(Some(transcript)) => vec![
            field("SpeechResult", transcript.reveal()),
            // Applications read a missing confidence as 0, and would then reject every answer.
            field(
                "Confidence",
                format_args!("{:.2}", transcript.confidence().unwrap_or(1.0)),
            ),
        ],
        Trigger::Conversation(outcome) => outcome
            .fields(now)
            .into_iter()
            .map(|(name, value)| field(name, value))
            .collect(),
        Trigger::Refer(outcome, statuses) => {
            // A NOTIFY that has overtaken the response shows that the REFER was accepted.
            let of_refer = statuses.refer.or(statuses.notify.map(|_| 202));
            let mut fields = vec![field("ReferCallStatus", outcome.as_str())];
            fields.extend(of_refer.map(|status| field("ReferSipResponseCode", status)));
            fields.extend(
                statuses
                    .notify
                    .map(|status| field("NotifySipResponseCode", status)),
            );
            fields
        }
        Trigger::Dial(outcome, answer, _) => {
            let mut fields = vec![
                field("DialCallStatus", outcome.as_str()),
                field("DialBridged", answer.is_some()),
            ];
            fields.extend(
                answer
                    .iter()
                    .flat_map(|answer| of_answer(answer, call_time)),
            );
            fields
        }
    }
}

fn of_answer(answer: &DialAnswer, call_time: Timestamp) -> [(String, String); 2] {
    let nanos = call_time.unix_nanos.saturating_sub(answer.at.unix_nanos);
    [
        field("DialCallSid", answer.call.to_sid()),
        field("DialCallDuration", seconds(Duration::from_nanos(nanos))),
    ]
}

/// Twilio rounds the durations of calls up.
fn seconds(duration: Duration) -> u64 {
    duration.as_secs() + u64::from(duration.subsec_nanos() > 0)
}

/// Twilio's fields `Sip…`, as far as the call's room may see them.
fn of_peer(call: CallProfile<'_>, record: Option<&CallRecord>, services: &Services) -> Fields {
    let filter = call.header_filter(services);
    let headers = &call.info.remote_headers;
    let mut values = vec![("SipCallId", headers::text(call.side.sip_call_id()))];
    if let Side::Inbound(inbound) = call.side {
        values.extend(domain(headers).map(|domain| ("SipDomain", domain)));
        // The address and the login of a phone identify it as well as its number does.
        if !call.hides_number() {
            let source = record.map(|record| record.parties.source.ip().to_canonical());
            values.extend(source.map(|ip| ("SipSourceIp", ip.to_string().into())));
            let of_account = call
                .info
                .account
                .as_ref()
                .map(|account| account.spec.user.as_str());
            let of_trunk = inbound
                .trunk
                .as_ref()
                .map(|trunk| &*trunk.spec.auth.username);
            let user = of_account.or(of_trunk).filter(|user| !user.is_empty());
            values.extend(user.map(|user| ("SipUsername", user.into())));
        }
    }
    values
        .into_iter()
        .filter_map(|(name, value)| Some(field(name, filter.shown("", &value)?)))
        .chain(prefixed("SipHeader_", headers, &filter))
        .collect()
}

/// The host that the caller has dialled, from To.
fn domain(headers: &RemoteHeaders) -> Option<Box<str>> {
    let (_, to) = headers.fields().find(|(name, _)| *name == b"To")?;
    let uri = NameAddr::parse(to).ok()?.uri();
    uri.is_sip().then(|| headers::text(uri.host()))
}

/// Twilio's fields `DialSip…`. The callee's gateway has removed its own secrets, but the callee may repeat those of the caller.
pub(super) fn of_callee(trigger: &Trigger, call: CallProfile<'_>, services: &Services) -> Fields {
    let Trigger::Dial(.., Some(response)) = trigger else {
        return Fields::new();
    };
    let filter = call.header_filter(services);
    let headers = RemoteHeaders::from_octets(response.custom_fields.to_string().into());
    let mut fields = vec![field("DialSipCallId", &response.sip_call_id)];
    fields.extend(
        response
            .status
            .map(|status| field("DialSipResponseCode", status)),
    );
    fields.extend(prefixed("DialSipHeader_", &headers, &filter));
    fields
}

fn prefixed(prefix: &str, headers: &RemoteHeaders, filter: &HeaderFilter<'_>) -> Fields {
    filter
        .custom_fields(headers)
        .map(|(name, value)| (format!("{prefix}{name}"), value))
        .collect()
}
