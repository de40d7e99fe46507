//! Masks secrets in messages that people may read.

use crate::cursor::trim;

/// Replaces each octet of a secret. Valid in tokens, quoted strings and base64.
const MASK: u8 = b'x';
/// Parts of the media types that carry digits in other requests than INFO, such as the NOTIFY of KPML (RFC 4730).
const DIGIT_TYPES: [&[u8]; 3] = [b"dtmf", b"kpml", b"telephone-event"];

/// Returns a copy of a message in which secrets are masked octet by octet, so that all lengths stay correct.
///
/// Masks digest responses and other credentials, media keys (`a=crypto`, `a=key-mgmt`, `k=`), ICE passwords and the whole
/// body of an INFO, because DTMF digits have more forms than any parser knows.
/// Accepts any octets, even if they are not a valid message.
#[must_use]
pub fn masked(message: &[u8]) -> Vec<u8> {
    let mut shown = message.to_vec();
    // Empty lines before the start line do not end the header (RFC 3261 §7.5).
    let message = &mut shown[count_while(message, is_space)..];
    let mut may_have_digits = starts_with(message, b"INFO");
    let body_start = head_length(message);
    let (head, body) = message.split_at_mut(body_start);
    let mut rest = head;
    while !rest.is_empty() {
        let (field, others) = rest.split_at_mut(field_length(rest));
        rest = others;
        match Field::of(field) {
            Field::Credentials => mask_credentials(field),
            Field::AuthenticationInfo => mask_parameter(field, b"rspauth"),
            Field::ContentType => {
                may_have_digits |= DIGIT_TYPES.iter().any(|word| find(field, word).is_some());
            }
            Field::Other => {}
        }
    }
    if may_have_digits {
        mask(body);
    } else {
        lines(body).for_each(mask_sdp_line);
    }
    shown
}

/// Masks the value of each header field for whose name `is_secret` returns `true`. All lengths stay correct.
pub fn mask_fields(message: &mut [u8], mut is_secret: impl FnMut(&[u8]) -> bool) {
    let start = count_while(message, is_space);
    let message = &mut message[start..];
    let body_start = head_length(message);
    let head = &mut message[..body_start];
    let start_line = field_length(head);
    let mut rest = &mut head[start_line..];
    while !rest.is_empty() {
        let (field, others) = rest.split_at_mut(field_length(rest));
        rest = others;
        if let Some(colon) = memchr::memchr(b':', field)
            && is_secret(trim(&field[..colon]))
        {
            mask(&mut field[colon + 1..]);
        }
    }
}

/// The length of the header, including the empty line.
fn head_length(message: &[u8]) -> usize {
    line_ends(message)
        .find(|end| {
            matches!(
                message[..end - 1],
                [] | [b'\r'] | [.., b'\n'] | [.., b'\n', b'\r']
            )
        })
        .unwrap_or(message.len())
}

/// The length of the first field, including folded lines.
fn field_length(text: &[u8]) -> usize {
    line_ends(text)
        .find(|end| !matches!(text.get(*end), Some(b' ' | b'\t')))
        .unwrap_or(text.len())
}

/// The position after each line feed.
fn line_ends(text: &[u8]) -> impl Iterator<Item = usize> {
    memchr::memchr_iter(b'\n', text).map(|at| at + 1)
}

fn lines(text: &mut [u8]) -> impl Iterator<Item = &mut [u8]> {
    text.split_inclusive_mut(|octet| *octet == b'\n')
}

/// The kind of secret that a header field may contain.
#[derive(Clone, Copy)]
enum Field {
    Credentials,
    AuthenticationInfo,
    ContentType,
    Other,
}

impl Field {
    fn of(field: &[u8]) -> Self {
        let name = field.split(|octet| *octet == b':').next().map(trim);
        let is = |other: &[u8]| name.is_some_and(|name| name.eq_ignore_ascii_case(other));
        if is(b"Authorization") || is(b"Proxy-Authorization") {
            Self::Credentials
        } else if is(b"Authentication-Info") || is(b"Proxy-Authentication-Info") {
            Self::AuthenticationInfo
        } else if is(b"Content-Type") || is(b"c") {
            Self::ContentType
        } else {
            Self::Other
        }
    }
}

/// Masks the whole credentials, except for Digest, where only the response is secret.
fn mask_credentials(field: &mut [u8]) {
    let value = field.iter().position(|octet| *octet == b':');
    let scheme = value.map_or(0, |colon| colon + 1);
    let scheme = scheme + count_while(&field[scheme..], is_space);
    if starts_with(&field[scheme..], b"digest") {
        return mask_parameter(field, b"response");
    }
    let secret = scheme + count_while(&field[scheme..], |octet| !is_space(octet));
    mask(&mut field[secret..]);
}

/// Masks the value of a parameter, with or without quotes.
fn mask_parameter(field: &mut [u8], name: &[u8]) {
    let mut from = 0;
    while let Some(found) = find(&field[from..], name) {
        let mut at = from + found + name.len();
        from = at;
        at += count_while(&field[at..], is_space);
        if field.get(at) != Some(&b'=') {
            continue;
        }
        at += 1;
        at += count_while(&field[at..], is_space);
        let is_quoted = field.get(at) == Some(&b'"');
        at += usize::from(is_quoted);
        let length = count_while(&field[at..], |octet| {
            if is_quoted {
                octet != b'"'
            } else {
                octet != b',' && !is_space(octet)
            }
        });
        mask(&mut field[at..at + length]);
        from = at + length;
    }
}

fn mask_sdp_line(line: &mut [u8]) {
    if starts_with(line, b"a=crypto") {
        let mut from = 0;
        while let Some(found) = find(&line[from..], b"inline:") {
            let key = from + found + b"inline:".len();
            let length = count_while(&line[key..], |octet| {
                !matches!(octet, b'|' | b';') && !is_space(octet)
            });
            mask(&mut line[key..key + length]);
            from = key + length;
        }
    } else if starts_with(line, b"a=key-mgmt")
        || starts_with(line, b"a=ice-pwd")
        || starts_with(line, b"k=")
    {
        let secret = count_while(line, |octet| !matches!(octet, b':' | b' '));
        mask(&mut line[secret..]);
    }
}

/// Masks everything except spaces, line ends and the separators `"`, `:` and `=`.
fn mask(secret: &mut [u8]) {
    for octet in secret {
        if !is_space(*octet) && !matches!(octet, b'"' | b':' | b'=') {
            *octet = MASK;
        }
    }
}

fn is_space(octet: u8) -> bool {
    matches!(octet, b' ' | b'\t' | b'\r' | b'\n')
}

fn count_while(text: &[u8], fits: impl Fn(u8) -> bool) -> usize {
    text.iter().take_while(|octet| fits(**octet)).count()
}

fn starts_with(text: &[u8], start: &[u8]) -> bool {
    text.get(..start.len())
        .is_some_and(|begin| begin.eq_ignore_ascii_case(start))
}

fn find(text: &[u8], word: &[u8]) -> Option<usize> {
    text.windows(word.len())
        .position(|window| window.eq_ignore_ascii_case(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_form_of_info_shows_a_digit() {
        for start in ["INFO", "\r\nINFO", "info"] {
            for kind in ["application/dtmf-relay", "text/plain", "multipart/mixed"] {
                for body in [" Signal=7", "Duration=1\rSignal=7", "Signal: 7", "<d>7</d>"] {
                    let message = format!("{start} sip:x SIP/2.0\r\nc: {kind}\r\n\r\n{body}");
                    assert!(!masked(message.as_bytes()).contains(&b'7'), "{message:?}");
                }
            }
        }
    }

    #[test]
    fn notify_shows_no_digit() {
        for kind in ["application/kpml-response+xml", "audio/telephone-event"] {
            let message = format!("NOTIFY sip:x SIP/2.0\r\nc: {kind}\r\n\r\ndigits='7'");
            assert!(!masked(message.as_bytes()).contains(&b'7'), "{kind}");
        }
    }

    #[test]
    fn only_secrets_are_masked() {
        for (message, shown) in [
            (
                "REGISTER sip:x SIP/2.0\r\nAuthorization: Digest username=\"u\", realm=\"r\", response=\"0a1b\", nc=1\r\n\r\n",
                "REGISTER sip:x SIP/2.0\r\nAuthorization: Digest username=\"u\", realm=\"r\", response=\"xxxx\", nc=1\r\n\r\n",
            ),
            (
                "INVITE sip:x SIP/2.0\r\nproxy-authorization : DIGEST response = 0a1b,\r\n\tresponse=ff\r\nX: response=1\r\n\r\n",
                "INVITE sip:x SIP/2.0\r\nproxy-authorization : DIGEST response = xxxx,\r\n\tresponse=xx\r\nX: response=1\r\n\r\n",
            ),
            (
                "INVITE sip:x SIP/2.0\r\nAuthorization:\r\n Digest response=\r\n \"0a:1b\", nc=1\r\nX: 1\r\n\r\n",
                "INVITE sip:x SIP/2.0\r\nAuthorization:\r\n Digest response=\r\n \"xx:xx\", nc=1\r\nX: 1\r\n\r\n",
            ),
            (
                "INVITE sip:x SIP/2.0\r\nAuthorization: Bearer abc.def\r\n\r\n",
                "INVITE sip:x SIP/2.0\r\nAuthorization: Bearer xxxxxxx\r\n\r\n",
            ),
            (
                "SIP/2.0 200 OK\r\nAuthentication-Info: rspauth=\"12\", nc=1\r\n\r\n",
                "SIP/2.0 200 OK\r\nAuthentication-Info: rspauth=\"xx\", nc=1\r\n\r\n",
            ),
            (
                "INVITE sip:x SIP/2.0\r\n\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:Ab+/=|2^20|1:4;inline:cd\r\nk=clear:pw\r\na=ice-pwd:pw\r\na=key-mgmt:mikey AQ==\r\na=rtpmap:0 x\r\n",
                "INVITE sip:x SIP/2.0\r\n\r\na=crypto:1 AES_CM_128_HMAC_SHA1_80 inline:xxxx=|2^20|1:4;inline:xx\r\nk=clear:xx\r\na=ice-pwd:xx\r\na=key-mgmt:xxxxx xx==\r\na=rtpmap:0 x\r\n",
            ),
            (
                "INFO sip:x SIP/2.0\r\nContent-Type: application/dtmf-relay\r\n\r\nSignal=5\r\nDuration=160\r\n",
                "INFO sip:x SIP/2.0\r\nContent-Type: application/dtmf-relay\r\n\r\nxxxxxx=x\r\nxxxxxxxx=xxx\r\n",
            ),
            (
                "INFO sip:x SIP/2.0\r\nc: application/dtmf\r\n\r\n5",
                "INFO sip:x SIP/2.0\r\nc: application/dtmf\r\n\r\nx",
            ),
            (
                "INFO sip:x SIP/2.0\r\nc: application/dtmf ;charset=utf-8\r\n\r\n5",
                "INFO sip:x SIP/2.0\r\nc: application/dtmf ;charset=utf-8\r\n\r\nx",
            ),
            ("", ""),
            ("Authorization:", "Authorization:"),
            ("\u{0}\r\n\r\na=crypto", "\u{0}\r\n\r\na=crypto"),
        ] {
            let found = masked(message.as_bytes());
            assert_eq!(String::from_utf8_lossy(&found), shown);
        }
    }
}
