//! Builds the INVITE of an outbound call and the participant of its callee.

use std::net::IpAddr;
use std::time::Duration;

use tandem_coordination::outbound::OutboundRequest;
use tandem_dispatch::Entry;
use tandem_model::{CallId, RECORDING_ATTRIBUTE, SipTransport, is_private_attribute};
use tandem_sip_proto::session_timer::{MIN_SE_S, Refresher, SessionExpires};
use tandem_sip_proto::{HostName, Invitation};

/// Octets that need no escaping in the user part of a URI, besides letters and digits (RFC 3261 §25.1).
const UNESCAPED: &[u8] = b"-_.!~*'()&=+$,";

/// The INVITE of a request. `name` and `ip` are this node's host name and address as seen by the callee.
pub(crate) fn invitation(
    request: &OutboundRequest,
    name: HostName,
    ip: IpAddr,
    call_id: String,
    local_tag: String,
    offer: String,
    session: Option<Duration>,
) -> Invitation {
    let dial = &request.dial;
    let parameter = transport_parameter(dial.trunk.transport);
    let called = escaped(dial.number.as_str());
    let own = &dial.own;
    let made = |user: &str| format!("sip:{user}@{}{parameter}", dial.trunk.address);
    let (custom_to, mut headers) = custom_headers(request);
    let to = match (&own.to, &own.to_user, custom_to) {
        (Some(to), ..) => to.as_bytes().to_vec(),
        (None, Some(user), _) => format!("<{}>", made(&escaped(user))).into_bytes(),
        (None, None, Some(to)) => to,
        (None, None, None) => format!("<{}>", made(&called)).into_bytes(),
    };
    let host = match &*dial.trunk.from_host {
        "" => name.or_ip(ip),
        host => host.to_owned(),
    };
    let number = shown_number(request);
    let display = dial.display_name.as_deref().unwrap_or(&number);
    let display = match display {
        "" => String::new(),
        name => format!("\"{}\" ", quoted(name)),
    };
    let has_own = headers
        .iter()
        .any(|(name, _)| name.eq_ignore_ascii_case("Supported"));
    // A custom Supported field replaces ours, and its session timer is up to the request.
    if !has_own {
        let supported = match session {
            Some(_) => "100rel, timer, replaces",
            None => "100rel, replaces",
        };
        headers.push(("Supported".to_owned(), supported.into()));
        let wanted = session.into_iter().flat_map(timer_request_fields);
        headers.extend(wanted.map(|(name, value)| (name, value.into_bytes())));
    }
    let from = || format!("{display}<sip:{}@{host}{parameter}>", escaped(&number));
    Invitation {
        from: own.from.as_deref().map_or_else(from, str::to_owned),
        to,
        uri: own
            .request_uri
            .as_deref()
            .map_or_else(|| made(&called), str::to_owned)
            .into_bytes(),
        call_id,
        local_tag,
        headers,
        body: Some(("application/sdp", offer.into())),
        host: name,
    }
}

/// Names and values of header fields.
type Headers = Vec<(String, Vec<u8>)>;

/// The value of a custom `To`, which replaces the usual one, and the other custom headers of request and trunk.
fn custom_headers(request: &OutboundRequest) -> (Option<Vec<u8>>, Headers) {
    let headers = request.dial.trunk.headers.literal.iter();
    let headers = headers.map(|(name, value)| (name.to_string(), value.as_bytes().to_vec()));
    let (to, others): (Headers, Headers) =
        headers.partition(|(name, _)| name.eq_ignore_ascii_case("To"));
    (to.into_iter().next().map(|(_, value)| value), others)
}

/// The `transport` parameter of a trunk's URIs; empty if DNS selects the transport.
pub(crate) fn transport_parameter(transport: SipTransport) -> String {
    let name = transport.parameter();
    name.map_or_else(String::new, |name| format!(";transport={name}"))
}

/// The participant of the callee.
pub(crate) fn entry(request: &OutboundRequest, call: &CallId) -> Entry {
    let participant = &request.participant;
    let dial = &request.dial;
    let mut attributes = participant.attributes.clone();
    attributes.retain(|name, _| !is_private_attribute(name));
    let mut set = |name: &str, value: &str| {
        attributes.insert(name.into(), value.into());
    };
    set("sip.callID", call.as_str());
    set(
        "sip.trunkID",
        dial.trunk_id.as_ref().map_or("", |id| id.as_str()),
    );
    set("sip.callStatus", "dialing");
    if dial
        .trunk
        .options
        .as_ref()
        .is_some_and(|options| options.recording)
    {
        set(RECORDING_ATTRIBUTE, "true");
    }
    if !participant.hide_phone_number {
        set("sip.phoneNumber", dial.number.as_str());
        set("sip.hostname", &dial.trunk.address);
        set("sip.trunkPhoneNumber", &shown_number(request));
    }
    Entry {
        room: participant.room.clone(),
        identity: participant.identity.clone(),
        name: participant.name.clone(),
        metadata: participant.metadata.clone(),
        attributes,
    }
}

/// The caller number. Twilio only accepts E.164, so its numbers get a plus sign.
fn shown_number(request: &OutboundRequest) -> String {
    let number = request.dial.from_number.as_str();
    let host = request.dial.trunk.address.split(':').next();
    let is_twilio = host.is_some_and(|host| host.ends_with("twilio.com"));
    if is_twilio && !number.starts_with('+') {
        return format!("+{number}");
    }
    number.to_owned()
}

pub(crate) fn escaped(user: &str) -> String {
    use std::fmt::Write as _;
    let mut text = String::with_capacity(user.len());
    for octet in user.bytes() {
        if octet.is_ascii_alphanumeric() || UNESCAPED.contains(&octet) {
            text.push(char::from(octet));
        } else {
            // Writing into a string cannot fail.
            let _ = write!(text, "%{octet:02X}");
        }
    }
    text
}

/// Escapes the inside of a quoted string.
fn quoted(name: &str) -> String {
    name.replace('\\', "\\\\").replace('"', "\\\"")
}

/// Header fields that request a session timer in our INVITE.
pub(crate) fn timer_request_fields(interval: Duration) -> [(String, String); 2] {
    let expires = SessionExpires {
        refresher: None,
        ..refreshed_by_caller(interval)
    };
    [
        ("Session-Expires".to_owned(), expires.value()),
        ("Min-SE".to_owned(), MIN_SE_S.to_string()),
    ]
}

/// A timer that the caller refreshes.
pub(crate) fn refreshed_by_caller(interval: Duration) -> SessionExpires {
    let interval_s = u32::try_from(interval.as_secs()).unwrap_or(u32::MAX);
    SessionExpires {
        interval_s: interval_s.max(MIN_SE_S),
        refresher: Some(Refresher::Uac),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_and_numbers_are_escaped() {
        assert_eq!(quoted(r#"a"b\c"#), r#"a\"b\\c"#);
        assert_eq!(escaped("+49 30>@#"), "+49%2030%3E%40%23");
    }
}
