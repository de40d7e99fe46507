//! Describes a call in the form fields that Twilio sends with its requests for TwiML and its status callbacks.

use tandem_model::CallId;
use tandem_twiml::DialOutcome;

use crate::call::Side;
use crate::call::options::CallProfile;
use crate::services::Services;

/// Stands for a number that the call hides.
const HIDDEN: &str = "anonymous";

/// The fields of a form, in any order.
pub(super) type Fields = Vec<(String, String)>;

/// The calling and the called number. That of the peer is hidden if the room does not see it either.
pub(super) fn parties(call: CallProfile<'_>) -> [&str; 2] {
    let from = &*call.facts.caller;
    let to = &*call.facts.called;
    match call.side {
        Side::Inbound(_) if call.hides_number() || from.is_empty() => [HIDDEN, to],
        Side::Outbound(_) if call.hides_number() => [from, HIDDEN],
        Side::Inbound(_) | Side::Outbound(_) => [from, to],
    }
}

/// The fields of every request. `key` is the API key that has requested the call, or empty.
pub(super) fn of_call(call: &CallId, key: &str, services: &Services) -> Fields {
    let account = services.callbacks.keys().signer(Some(key));
    vec![
        field("AccountSid", account.name()),
        field("CallSid", call.as_str()),
    ]
}

/// The fields of the voice webhook.
pub(super) fn of_webhook(
    call: CallProfile<'_>,
    key: &str,
    dialled: Option<DialOutcome>,
    services: &Services,
) -> Fields {
    let [from, to] = parties(call);
    let direction = match call.side {
        Side::Inbound(_) => "inbound",
        Side::Outbound(_) => "outbound-api",
    };
    let status = if call.is_answered {
        "in-progress"
    } else {
        "ringing"
    };
    let mut fields = of_call(call.id, key, services);
    fields.extend([
        field("ApiVersion", "2010-04-01"),
        field("CallStatus", status),
        field("Direction", direction),
        field("From", from),
        field("To", to),
        field("Caller", from),
        field("Called", to),
    ]);
    fields.extend(dialled.map(|outcome| field("DialCallStatus", outcome.as_str())));
    fields.extend(custom_headers(call, services));
    fields
}

pub(super) fn field(name: &str, value: &str) -> (String, String) {
    (name.to_owned(), value.to_owned())
}

/// The peer's `X-` header fields, as far as its room may see them.
fn custom_headers(call: CallProfile<'_>, services: &Services) -> Fields {
    let filter = call.header_filter(services);
    let headers = call.facts.remote_headers.to_map(false).into_iter();
    headers
        .filter(|(name, _)| name.starts_with("X-") || name.starts_with("x-"))
        .filter_map(|(name, value)| {
            Some((format!("SipHeader_{name}"), filter.shown(&name, &value)?))
        })
        .collect()
}
