//! Reads the parts of a caller's INVITE that the next carrier needs, and writes those of an emergency call.

use tandem_model::{Evidence, LocationObject};
use tandem_sip_proto::{LocationPart, Message, OptionalContent, check_header, is_emergency_urn};

use super::headers;
use super::remote_headers::RemoteHeaders;

/// The signature of a call and its earlier forwardings (RFC 8224, RFC 5806, RFC 7044).
const FORWARDED_FIELDS: &[&str] = &["Identity", "Date", "Diversion", "History-Info"];
/// RFC 6442 and RFC 7135.
const EMERGENCY_FIELDS: &[&str] = &["Geolocation", "Geolocation-Routing", "Resource-Priority"];
/// The most octets of the fields that are passed on. A signature has about 500.
const MAX_OCTETS: usize = 4096;

/// The evidence for a call that passes on the call with these fields.
pub(crate) fn of_forwarded(received: &RemoteHeaders) -> Evidence {
    Evidence {
        fields: select(received.fields(), FORWARDED_FIELDS),
        ..Evidence::default()
    }
}

/// The evidence in the INVITE of an emergency call.
pub(crate) fn of_emergency(invite: &Message) -> Evidence {
    Evidence {
        fields: select(RemoteHeaders::of(invite).fields(), EMERGENCY_FIELDS),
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
    let fields = evidence.fields.iter();
    let fields = fields.map(|(name, value)| (name.to_string(), value.as_bytes().to_vec()));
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

/// The fields with these names, as far as they can be written again and fit into [`MAX_OCTETS`].
fn select<'a>(
    fields: impl Iterator<Item = (&'a [u8], &'a [u8])>,
    names: &[&str],
) -> Vec<(Box<str>, Box<str>)> {
    let selected = fields.filter_map(|(written, value)| {
        // The compact form of RFC 8224 §4.
        let is_identity = written.eq_ignore_ascii_case(b"y");
        let written = if is_identity { b"Identity" } else { written };
        let name = names
            .iter()
            .find(|name| written.eq_ignore_ascii_case(name.as_bytes()))?;
        let value = std::str::from_utf8(value).ok()?;
        check_header(name, value).ok()?;
        Some((Box::from(*name), Box::<str>::from(value)))
    });
    let mut octets = 0;
    selected
        .take_while(|(_, value)| {
            octets += value.len();
            octets <= MAX_OCTETS
        })
        .collect()
}
