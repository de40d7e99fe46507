//! Responses that tests write by hand.

use tandem_sip_proto::{HeaderName, Message};

/// Returns a response without a body; `tag` is appended to To, and `lines` are further header lines.
#[must_use]
pub fn response(request: &Message, status: &str, tag: &str, lines: &str) -> String {
    let kept = [
        HeaderName::Via,
        HeaderName::From,
        HeaderName::To,
        HeaderName::CallId,
        HeaderName::CSeq,
    ];
    let kept = kept.map(|name| {
        let value = String::from_utf8_lossy(request.header(name).unwrap_or_default());
        let tag = if name == HeaderName::To { tag } else { "" };
        format!("{}: {value}{tag}\r\n", name.as_str())
    });
    let kept = kept.concat();
    format!("SIP/2.0 {status}\r\n{kept}{lines}Content-Length: 0\r\n\r\n")
}
