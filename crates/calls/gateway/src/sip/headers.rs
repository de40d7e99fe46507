//! Converts header fields to attributes, and attributes to header fields.

use tandem_model::{Attributes, HeaderRules, Q850Cause};
use tandem_sip_proto::{Message, check_header};

/// Maximum recorded length of a peer's `Reason`, in characters.
const MAX_PEER_REASON: usize = 200;
/// Some phones compare the text, and not the cause.
const COMPLETED_ELSEWHERE: &str = "SIP;cause=200;text=\"Call completed elsewhere\"";

/// Whether the caller requests privacy (RFC 3323 §4.2, RFC 3325 §9.3).
pub(crate) fn asks_for_privacy(invite: &Message) -> bool {
    tandem_dispatch::asks_for_privacy(invite.all_headers())
}

/// An attribute with the current time, in milliseconds since 1970.
pub(crate) fn time_attribute(name: &str) -> (Box<str>, Box<str>) {
    let milliseconds = tandem_telemetry::now().unix_nanos / 1_000_000;
    (name.into(), milliseconds.to_string().into())
}

/// The custom header fields of a trunk: those made from attributes, and with `literal` also those with a fixed value. A
/// field made from an attribute replaces a fixed one of the same name.
pub(crate) fn fields(
    rules: &HeaderRules,
    literal: bool,
    attributes: &Attributes,
) -> Vec<(String, String)> {
    let mut fields: Vec<(String, String)> = Vec::new();
    if literal {
        fields.extend(
            rules
                .literal
                .iter()
                .map(|(name, value)| (name.to_string(), value.to_string())),
        );
    }
    for (attribute, name) in &rules.from_attributes {
        let Some(value) = attributes.get(attribute) else {
            continue;
        };
        // Attributes may contain line ends, which would start another header field.
        if check_header(name, &**value).is_err() {
            tracing::warn!(
                %attribute,
                "an attribute with control characters cannot become a header field"
            );
            continue;
        }
        fields.retain(|(other, _)| !other.eq_ignore_ascii_case(name));
        fields.push((name.to_string(), value.to_string()));
    }
    fields
}

/// The `Reason` field (RFC 3326) with the stable code.
pub(crate) fn reason(status: u16, reason: tandem_model::ReasonCode) -> String {
    format!("SIP;cause={status};text=\"{reason}\"")
}

/// Puts our `Reason` before the fields of a message that ends a call, unless the application has set its own: a message
/// may have only one for the protocol SIP (RFC 3326 §2).
pub(crate) fn with_reason(mut fields: Vec<(String, String)>, own: String) -> Vec<(String, String)> {
    if !has_reason(&fields, "SIP") {
        fields.insert(0, ("Reason".to_owned(), own));
    }
    fields
}

/// Adds the cause of the call's other leg to the fields of a message that ends a call, unless the application has set one.
pub(crate) fn add_cause(fields: &mut Vec<(String, String)>, cause: Q850Cause) {
    if !has_reason(fields, "Q.850") {
        fields.push(("Reason".to_owned(), format!("Q.850;cause={cause}")));
    }
}

/// The fields of a CANCEL, which has one field of each name. With "completed elsewhere", the phone does not list a missed
/// call (RFC 3326 §3.1).
pub(crate) fn for_cancel(
    mut fields: Vec<(String, String)>,
    is_completed_elsewhere: bool,
) -> Vec<(String, String)> {
    if is_completed_elsewhere {
        fields = with_reason(fields, COMPLETED_ELSEWHERE.to_owned());
    }
    let reasons: Vec<_> = fields
        .extract_if(.., |(name, _)| name.eq_ignore_ascii_case("Reason"))
        .map(|(_, value)| value)
        .collect();
    if !reasons.is_empty() {
        fields.push(("Reason".to_owned(), reasons.join(", ")));
    }
    fields
}

fn has_reason(fields: &[(String, String)], protocol: &str) -> bool {
    fields.iter().any(|(name, value)| {
        name.eq_ignore_ascii_case("Reason")
            && value
                .get(..protocol.len())
                .is_some_and(|own| own.eq_ignore_ascii_case(protocol))
    })
}

/// All `Reason` fields of a peer's message, as one line.
pub(crate) fn peer_reason(message: &Message) -> Option<Box<str>> {
    let lines = message.all_headers();
    let reasons = lines.filter(|(name, _)| name.eq_ignore_ascii_case(b"Reason"));
    let reasons: Vec<_> = reasons
        .map(|(_, value)| String::from_utf8_lossy(value))
        .collect();
    let is_shown = |letter: &char| !letter.is_control();
    let joined = reasons.join(", ");
    let shown: String = joined
        .chars()
        .filter(is_shown)
        .take(MAX_PEER_REASON)
        .collect();
    (!shown.is_empty()).then(|| shown.into())
}

/// A peer's octets as text for people, with invalid UTF-8 replaced. Never send it back to a peer.
pub(crate) fn text(octets: &[u8]) -> Box<str> {
    String::from_utf8_lossy(octets).into()
}

/// Whether a request has a `Replaces` field.
pub(crate) fn has_replaces(request: &Message) -> bool {
    request.header_by_text(b"Replaces").is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_with_line_ends_are_left_out() {
        let pair = |name: &str, value: &str| (name.into(), value.into());
        let rules = HeaderRules {
            from_attributes: [pair("good", "X-Good"), pair("bad", "X-Bad")].into(),
            ..HeaderRules::default()
        };
        for end in ["\r", "\n", "\0", "\r\nX-Evil: 1"] {
            let bad = format!("b{end}");
            let attributes: Attributes = [pair("good", "g"), pair("bad", &bad)].into();
            let made = fields(&rules, false, &attributes);
            assert_eq!(made, [("X-Good".to_owned(), "g".to_owned())], "{end:?}");
        }
    }
}
