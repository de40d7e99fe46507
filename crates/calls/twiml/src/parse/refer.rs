//! `<Refer>`.

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use tandem_model::PhoneNumber;

use super::{Element, InvalidTwiml};
use crate::{Refer, ReferStatuses, Verb};

/// The longest target with its escapes, in bytes, as for `TransferSIPParticipant`.
const MAX_URI_LEN: usize = 1_024;
/// The characters that a header field in a URI cannot have (RFC 3261 §25.1). `%` stays, because it begins an escape.
const RESERVED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'%')
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'!')
    .remove(b'~')
    .remove(b'*')
    .remove(b'\'')
    .remove(b'(')
    .remove(b')')
    .remove(b'[')
    .remove(b']')
    .remove(b'/')
    .remove(b':')
    .remove(b'+')
    .remove(b'$');

pub(super) fn refer(refer: Element<'_>) -> Result<Verb, InvalidTwiml> {
    let sip = refer
        .child("Sip")
        .ok_or_else(|| refer.fault("add a <Sip> with the target of the transfer"))?;
    let uri = uri(sip.text()).ok_or_else(|| {
        sip.fault(format!(
            "write an address such as sip:user@pbx.example.com or tel:+14155550122, in at most {MAX_URI_LEN} bytes and without line breaks"
        ))
    })?;
    let saved_status = |name| refer.is_saved().then(|| refer.number(name, 100..=699))?;
    Ok(Verb::Refer(Box::new(Refer {
        uri: uri.into(),
        action: refer.action()?,
        statuses: ReferStatuses {
            refer: saved_status("referStatus"),
            notify: saved_status("notifyStatus"),
        },
    })))
}

/// The target as the peer gets it. An international number becomes a `tel` URI.
fn uri(text: &str) -> Option<String> {
    let (scheme, rest) = text
        .split_once(':')
        .or_else(|| text.starts_with('+').then_some(("tel", text)))?;
    let scheme = scheme.to_ascii_lowercase();
    let rest = match &*scheme {
        "sip" | "sips" => sip_address(rest)?,
        "tel" => subscriber(rest)?,
        _ => return None,
    };
    let uri = format!("{scheme}:{rest}");
    // Any other character could end the field, or add a second target to it.
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !b"<>\"".contains(&byte);
    // The peer copies the decoded fields into its INVITE.
    let has_control = percent_decode_str(&uri).any(|byte| byte.is_ascii_control());
    (uri.len() <= MAX_URI_LEN && uri.bytes().all(is_plain) && !has_control).then_some(uri)
}

/// Escapes the header fields, because applications write `User-to-User=00a1;encoding=hex`, which peers reject.
fn sip_address(text: &str) -> Option<String> {
    let (address, query) = text.split_once('?').unwrap_or((text, ""));
    // With a second `@`, the peer could dial another number than the one that the limits have allowed.
    let host = address.split_once('@').map_or(address, |(_, host)| host);
    if host.is_empty() || host.contains('@') || address.starts_with('@') {
        return None;
    }
    let mut uri = address.to_owned();
    let mut separator = '?';
    for field in query.split('&').filter(|field| !field.is_empty()) {
        let (name, value) = field.split_once('=').unwrap_or((field, ""));
        let [name, value] = [name, value].map(|part| utf8_percent_encode(part, RESERVED));
        uri += &format!("{separator}{name}={value}");
        separator = '&';
    }
    Some(uri)
}

/// The number without separators, and its parameters. Without brackets around the URI, a comma would begin a second target.
fn subscriber(text: &str) -> Option<String> {
    let (number, parameters) = text.split_at(text.find(';').unwrap_or(text.len()));
    let number = PhoneNumber::read(number).ok()?;
    let subscriber = format!("{}{parameters}", number.as_str());
    (!subscriber.contains(['@', '?', ','])).then_some(subscriber)
}
