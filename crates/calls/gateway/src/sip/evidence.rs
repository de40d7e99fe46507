//! Reads the *evidence* in a caller's INVITE: the parts with which the next carrier verifies, traces or locates the
//! call. These are its signature and earlier forwardings, or the service and location of an emergency call. Also writes
//! the evidence of an emergency call into the outbound INVITE.

use tandem_dispatch::HiddenParty;
use tandem_model::{Evidence, LocationObject};
use tandem_sip_proto::{
    LocationPart, Message, NameAddr, OptionalContent, check_header, is_emergency_urn,
};

use super::headers;
use super::remote_headers::RemoteHeaders;

/// The signature of a call and its earlier forwardings (RFC 8224, RFC 5806, RFC 7044).
const FORWARDED_FIELDS: &[&str] = &["Identity", "Date", "Diversion", "History-Info"];
/// RFC 6442 and RFC 7135.
const EMERGENCY_FIELDS: &[&str] = &["Geolocation", "Geolocation-Routing", "Resource-Priority"];
/// The most octets of the fields that are passed on. A signature has about 500.
const MAX_OCTETS: usize = 4096;

/// The evidence for a call that passes on the call with these fields. It does not show a `hidden` caller.
pub(crate) fn of_forwarded(received: &RemoteHeaders, hidden: Option<&HiddenParty>) -> Evidence {
    // RFC 7044 §10.1.
    let hides_history = received.fields().any(|(name, value)| {
        name.eq_ignore_ascii_case(b"Privacy")
            && headers::text(value)
                .to_ascii_lowercase()
                .contains("history")
    });
    let mut fields = select(received, FORWARDED_FIELDS);
    fields.retain(|(name, value)| {
        let is_chain = || NameAddr::list(value.as_bytes()).all(|entry| entry.is_ok());
        let is_passed = match &**name {
            "Diversion" => is_chain(),
            "History-Info" => is_chain() && !hides_history,
            _ => true,
        };
        is_passed
            && !hidden.is_some_and(|party| party.is_shown_by(name.as_bytes(), value.as_bytes()))
    });
    Evidence {
        fields,
        ..Evidence::default()
    }
}

/// The evidence in the INVITE of an emergency call.
pub(crate) fn of_emergency(invite: &Message) -> Evidence {
    Evidence {
        fields: select(&RemoteHeaders::of(invite), EMERGENCY_FIELDS),
        service: service_urn(invite).map(headers::text),
        location: invite.location().map(|part| LocationObject {
            content_id: part.content_id.into(),
            document: part.document.into(),
        }),
    }
}

/// The emergency URN in the Request-URI, or else in To, where a proxy that has found the service leaves it (RFC 6881 §9.3).
pub(crate) fn service_urn(invite: &Message) -> Option<&[u8]> {
    let to = invite.to().ok().map(|to| to.uri().raw());
    let mut uris = [invite.request_uri()].into_iter().chain(to);
    uris.find(|uri| is_emergency_urn(uri))
}

/// The content for the INVITE of an emergency call; `None` if the phone has sent none. The Request-URI keeps the number,
/// because few carriers route by a URN.
pub(crate) fn emergency_content(evidence: &Evidence) -> Option<OptionalContent> {
    let fields = evidence
        .fields
        .iter()
        .map(|(name, value)| (name.to_string(), value.as_bytes().to_vec()));
    let content = OptionalContent {
        to: evidence
            .service
            .as_ref()
            .map(|urn| format!("<{urn}>").into()),
        headers: fields.collect(),
        location: evidence.location.as_ref().map(|location| LocationPart {
            content_id: location.content_id.to_string(),
            document: location.document.to_vec(),
        }),
    };
    (content != OptionalContent::default()).then_some(content)
}

/// The fields with these names, as far as they can be written again and fit into [`MAX_OCTETS`]. Earlier names come first.
fn select(received: &RemoteHeaders, names: &[&str]) -> Vec<(Box<str>, Box<str>)> {
    let mut selected = Vec::new();
    let mut room = MAX_OCTETS;
    for name in names {
        for (_, value) in received
            .fields()
            .filter(|(written, _)| is_named(written, name))
        {
            if let Ok(value) = std::str::from_utf8(value)
                && (1..=room).contains(&value.len())
                && check_header(name, value).is_ok()
            {
                room -= value.len();
                selected.push((Box::from(*name), Box::from(value)));
            }
        }
    }
    selected
}

/// Identity has the compact form `y` (RFC 8224 §4).
fn is_named(written: &[u8], name: &str) -> bool {
    written.eq_ignore_ascii_case(name.as_bytes())
        || (name == "Identity" && written.eq_ignore_ascii_case(b"y"))
}
