//! DTMF digits sent by INFO (RFC 6086). No RFC defines the two body formats, but phones agree on them.

use crate::cursor::{number, trim};
use crate::{HeaderName, Message};

/// The INFO bodies that are understood; the value of `Accept`.
pub const DTMF_BODIES: &str = "application/dtmf-relay, application/dtmf";

/// Why an INFO contains no digit.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum DtmfInfoError {
    /// The body has another content type: answer 415 with [`DTMF_BODIES`].
    #[error("the body of the INFO has an unsupported type")]
    OtherBody,
    /// The body contains no valid digit: answer 400.
    #[error("the body of the INFO contains no key")]
    Unreadable,
}

/// The DTMF digit that an INFO carries, one of `0-9*#A-D`. `None` for a hook flash and for an INFO without a body.
///
/// # Errors
/// [`DtmfInfoError`].
pub fn dtmf_from_info(info: &Message) -> Result<Option<char>, DtmfInfoError> {
    let body = info.body();
    if body.is_empty() {
        return Ok(None);
    }
    let kind = info.header(HeaderName::ContentType).unwrap_or_default();
    let kind = trim(
        kind.split(|octet| *octet == b';')
            .next()
            .unwrap_or_default(),
    );
    let signal = if kind.eq_ignore_ascii_case(b"application/dtmf-relay") {
        let mut lines = body.split(|octet| matches!(octet, b'\r' | b'\n'));
        lines.find_map(signal_of_line)
    } else if kind.eq_ignore_ascii_case(b"application/dtmf") {
        Some(body.trim_ascii())
    } else {
        return Err(DtmfInfoError::OtherBody);
    };
    digit(signal.unwrap_or_default()).ok_or(DtmfInfoError::Unreadable)
}

/// The value of a `Signal=5` line.
fn signal_of_line(line: &[u8]) -> Option<&[u8]> {
    let at = memchr::memchr(b'=', line)?;
    let is_signal = trim(&line[..at]).eq_ignore_ascii_case(b"Signal");
    is_signal.then(|| trim(&line[at + 1..]))
}

/// A digit, written as itself or as its RFC 4733 event code (§3.2). The inner `None` is a hook flash.
fn digit(signal: &[u8]) -> Option<Option<char>> {
    const DIGITS: &[u8; 16] = b"0123456789*#ABCD";
    const FLASH: usize = 16;
    // A single character is the key itself. The event codes 0 to 9 read the same.
    if let [letter] = signal {
        let letter = letter.to_ascii_uppercase();
        return DIGITS.contains(&letter).then(|| Some(char::from(letter)));
    }
    let number = usize::try_from(number(signal)?).ok()?;
    match DIGITS.get(number) {
        Some(digit) => Some(Some(char::from(*digit))),
        None => (number == FLASH).then_some(None),
    }
}

#[cfg(test)]
mod tests {
    use bytes::Bytes;

    use super::*;
    use crate::Limits;

    #[test]
    fn digits_in_both_body_formats() {
        use DtmfInfoError::{OtherBody, Unreadable};
        let relay = "application/dtmf-relay";
        let plain = "Application/DTMF ;x=y";
        for (kind, body, expected) in [
            (relay, "Signal=5\r\nDuration=160\r\n", Ok(Some('5'))),
            (relay, "signal = #\nDuration=160", Ok(Some('#'))),
            (relay, "Duration=9\r\nSignal=10\r\n", Ok(Some('*'))),
            (relay, "Signal=d", Ok(Some('D'))),
            (relay, "Signal=16", Ok(None)),
            (relay, "Signal=17", Err(Unreadable)),
            (relay, "Signal=", Err(Unreadable)),
            (relay, "Duration=160", Err(Unreadable)),
            (plain, "7\r\n", Ok(Some('7'))),
            (plain, "11", Ok(Some('#'))),
            (plain, "x", Err(Unreadable)),
            (plain, "\0", Err(Unreadable)),
            ("text/plain", "5", Err(OtherBody)),
            ("text/plain", "", Ok(None)),
        ] {
            let text = format!(
                "INFO sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
                 To: <sip:b@b>;tag=2\r\nCall-ID: 1\r\nCSeq: 1 INFO\r\nContent-Type: {kind}\r\n\
                 Content-Length: {}\r\n\r\n{body}",
                body.len()
            );
            let info = Message::parse(Bytes::from(text), &Limits::default()).expect("a message");
            assert_eq!(dtmf_from_info(&info), expected, "{kind} {body:?}");
        }
    }
}
