//! Finds the session description (SDP) in the body of a message: as the whole body, or as a part of a multipart body
//! (RFC 5621) next to ISUP (RFC 3204), a location (RFC 6442) or other content.

use std::borrow::Cow;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;

use crate::cursor::{split_unquoted, trim, unquoted};
use crate::{HeaderName, Message};

/// The maximum depth of nested multipart bodies.
const MAX_DEPTH: usize = 4;

/// The maximum number of parts in one multipart body.
const MAX_PARTS: usize = 32;

/// Why the body of a request is refused (RFC 3261 §8.2.3).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum BodyRefusal {
    /// The body is compressed or otherwise encoded.
    Encoding,
    /// The body, or a required part of it, has an unsupported type.
    Type,
}

/// A PIDF-LO document in a body (RFC 6442 §4.1).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LocationPart {
    /// The value of Content-ID, with its brackets; empty if there is none.
    pub content_id: String,
    /// The XML.
    pub document: Vec<u8>,
}

impl Message {
    /// The first location in the body.
    #[must_use]
    pub fn location(&self) -> Option<LocationPart> {
        Entity::of_message(self).read(0).location
    }

    /// The session description (SDP) in the body. Content of other types is ignored.
    #[must_use]
    pub fn session_description(&self) -> Option<Cow<'_, [u8]>> {
        Entity::of_message(self).read(0).description
    }

    /// Why this request must be refused by a receiver that understands session descriptions only.
    pub(crate) fn body_refusal(&self) -> Option<BodyRefusal> {
        let read = Entity::of_message(self).read(0);
        match read.unread {
            Unread::Encoded => Some(BodyRefusal::Encoding),
            Unread::Required => Some(BodyRefusal::Type),
            Unread::Unmarked if read.description.is_none() => Some(BodyRefusal::Type),
            Unread::Unmarked | Unread::Nothing => None,
        }
    }
}

/// The kinds of content that was not understood, from harmless to serious. A multipart body has the most serious kind
/// of its parts.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default, Debug)]
enum Unread {
    /// Everything was understood or is optional.
    #[default]
    Nothing,
    /// Content without a `handling` parameter. RFC 3261 §20.11 makes it required. However, senders that add such parts
    /// to a session description expect the call to succeed without them.
    Unmarked,
    /// Content with `handling=required`.
    Required,
    /// The whole body has an unsupported content encoding.
    Encoded,
}

/// The session description and the location that were found in a body or a part, and the kind of content left unread.
#[derive(Default)]
struct Reading<'a> {
    description: Option<Cow<'a, [u8]>>,
    location: Option<LocationPart>,
    unread: Unread,
}

/// A body, or a part of one, with its descriptive header fields (RFC 2045 §2.4).
struct Entity<'a> {
    content_type: Cow<'a, [u8]>,
    disposition: Cow<'a, [u8]>,
    encoding: Cow<'a, [u8]>,
    transfer_encoding: Cow<'a, [u8]>,
    id: Cow<'a, [u8]>,
    content: &'a [u8],
}

impl<'a> Entity<'a> {
    fn of_message(message: &'a Message) -> Self {
        let field = |value: Option<&'a [u8]>| Cow::Borrowed(value.unwrap_or_default());
        Self {
            // An INVITE without Content-Type traditionally contains a session description.
            content_type: Cow::Borrowed(
                message
                    .header(HeaderName::ContentType)
                    .unwrap_or(b"application/sdp"),
            ),
            disposition: field(message.header_by_text(b"Content-Disposition")),
            encoding: field(message.header(HeaderName::ContentEncoding)),
            transfer_encoding: field(message.header_by_text(b"Content-Transfer-Encoding")),
            id: Cow::default(),
            content: message.body(),
        }
    }

    /// Parses a part: header lines, an empty line and the content.
    fn of_part(part: &'a [u8]) -> Self {
        let mut entity = Self {
            // The default type of a part (RFC 2046 §5.1).
            content_type: Cow::Borrowed(b"text/plain"),
            disposition: Cow::default(),
            encoding: Cow::default(),
            transfer_encoding: Cow::default(),
            id: Cow::default(),
            content: b"",
        };
        let mut rest = part;
        while !rest.is_empty() {
            let (line, after) = unfolded_line(rest);
            rest = after;
            if line.is_empty() {
                entity.content = rest;
                break;
            }
            let Some(colon) = memchr::memchr(b':', &line) else {
                continue;
            };
            let name = trim(&line[..colon]);
            let value = trim(&line[colon + 1..]).to_vec();
            let known = HeaderName::of(name);
            let field = if known == HeaderName::ContentType {
                &mut entity.content_type
            } else if known == HeaderName::ContentEncoding {
                &mut entity.encoding
            } else if name.eq_ignore_ascii_case(b"Content-Disposition") {
                &mut entity.disposition
            } else if name.eq_ignore_ascii_case(b"Content-Transfer-Encoding") {
                &mut entity.transfer_encoding
            } else if name.eq_ignore_ascii_case(b"Content-ID") {
                &mut entity.id
            } else {
                continue;
            };
            *field = Cow::Owned(value);
        }
        entity
    }

    fn read(self, depth: usize) -> Reading<'a> {
        let kind = without_parameters(&self.content_type);
        let is_encoded =
            !self.encoding.is_empty() && !self.encoding.eq_ignore_ascii_case(b"identity");
        let unread = |unread| Reading {
            unread,
            ..Reading::default()
        };
        if trim(self.content).is_empty() {
            Reading::default()
        } else if is_encoded && depth == 0 {
            unread(Unread::Encoded)
        } else if kind.eq_ignore_ascii_case(b"application/sdp") && !is_encoded {
            self.description()
        } else if kind.eq_ignore_ascii_case(b"application/pidf+xml") && !is_encoded && depth > 0 {
            self.location()
        } else if is_multipart(&kind) && depth < MAX_DEPTH {
            self.parts(&kind, depth)
        } else {
            unread(self.handling(&kind))
        }
    }

    fn description(&self) -> Reading<'a> {
        // An early session (RFC 3959) is separate from the session of the call.
        if without_parameters(&self.disposition).eq_ignore_ascii_case(b"early-session") {
            return Reading::default();
        }
        let description = self.decoded();
        Reading {
            unread: match description {
                Some(_) => Unread::Nothing,
                None => Unread::Required,
            },
            description,
            location: None,
        }
    }

    /// A location is never a reason to refuse a call, whatever its `handling` is: the call may be an emergency.
    fn location(&self) -> Reading<'a> {
        let location = self.decoded().map(|document| LocationPart {
            content_id: String::from_utf8_lossy(&self.id).into_owned(),
            document: document.into_owned(),
        });
        Reading {
            location,
            ..Reading::default()
        }
    }

    /// The content without its transfer encoding; `None` if that is broken.
    fn decoded(&self) -> Option<Cow<'a, [u8]>> {
        let encoding = trim(&self.transfer_encoding);
        if encoding.eq_ignore_ascii_case(b"base64") {
            let is_letter = |octet: &u8| !octet.is_ascii_whitespace();
            let letters: Vec<u8> = self.content.iter().copied().filter(is_letter).collect();
            STANDARD.decode(letters).ok().map(Cow::Owned)
        } else {
            Some(Cow::Borrowed(self.content))
        }
    }

    fn parts(&self, kind: &[u8], depth: usize) -> Reading<'a> {
        let mut whole = Reading::default();
        let Some(boundary) = parameter(&self.content_type, b"boundary") else {
            whole.unread = Unread::Required;
            return whole;
        };
        // The last alternative that is understood is the preferred one (RFC 2046 §5.1.4).
        let is_alternative = kind.eq_ignore_ascii_case(b"multipart/alternative");
        for part in parts(self.content, &boundary) {
            let part = Entity::of_part(part).read(depth + 1);
            whole.unread = whole.unread.max(part.unread);
            whole.location = whole.location.or(part.location);
            if is_alternative || whole.description.is_none() {
                whole.description = part.description.or(whole.description);
            }
        }
        if is_alternative && whole.description.is_some() {
            whole.unread = Unread::Nothing;
        }
        whole
    }

    /// Whether the sender requires this content to be understood (RFC 3261 §20.11).
    fn handling(&self, kind: &[u8]) -> Unread {
        match parameter(&self.disposition, b"handling") {
            Some(value) if value.eq_ignore_ascii_case(b"optional") => Unread::Nothing,
            Some(value) if value.eq_ignore_ascii_case(b"required") => Unread::Required,
            // RFC 3204 §3.3: ISUP and QSIG bodies are optional by default.
            _ if kind.eq_ignore_ascii_case(b"application/isup")
                || kind.eq_ignore_ascii_case(b"application/qsig") =>
            {
                Unread::Nothing
            }
            _ => Unread::Unmarked,
        }
    }
}

fn is_multipart(kind: &[u8]) -> bool {
    kind.get(..10)
        .is_some_and(|start| start.eq_ignore_ascii_case(b"multipart/"))
}

/// The value without parameters and white space: `type / subtype` is valid.
fn without_parameters(value: &[u8]) -> Cow<'_, [u8]> {
    let first = value
        .split(|octet| *octet == b';')
        .next()
        .unwrap_or_default();
    if first.iter().any(u8::is_ascii_whitespace) {
        first
            .iter()
            .copied()
            .filter(|octet| !octet.is_ascii_whitespace())
            .collect()
    } else {
        Cow::Borrowed(first)
    }
}

/// The value of a parameter, without its quotes. Unquoted values may contain any character, as many senders do not
/// quote boundaries.
fn parameter(value: &[u8], name: &[u8]) -> Option<Vec<u8>> {
    split_unquoted(value, b';').skip(1).find_map(|parameter| {
        let at = memchr::memchr(b'=', parameter)?;
        let is_named = trim(&parameter[..at]).eq_ignore_ascii_case(name);
        is_named.then(|| unquoted(trim(&parameter[at + 1..])).into_owned())
    })
}

/// Splits off the first line, joined with its folded continuation and without line ends. Lines of a part may end in LF
/// alone.
fn unfolded_line(octets: &[u8]) -> (Vec<u8>, &[u8]) {
    let mut line = Vec::new();
    let mut rest = octets;
    loop {
        let end = memchr::memchr(b'\n', rest).map_or(rest.len(), |newline| newline + 1);
        line.extend_from_slice(rest[..end].trim_ascii_end());
        rest = &rest[end..];
        if line.is_empty() || !matches!(rest.first(), Some(b' ' | b'\t')) {
            return (line, rest);
        }
        line.push(b' ');
    }
}

/// Splits a multipart body at its delimiters (RFC 2046 §5.1.1). Text before the first and after the last delimiter is
/// ignored. If the last delimiter is missing, the last part extends to the end of the body.
fn parts<'a>(body: &'a [u8], boundary: &[u8]) -> Vec<&'a [u8]> {
    let mut parts = Vec::new();
    let mut begin = None;
    let mut at = 0;
    while at < body.len() && parts.len() < MAX_PARTS {
        let end = memchr::memchr(b'\n', &body[at..]).map_or(body.len(), |newline| at + newline + 1);
        if let Some(delimiter) = Delimiter::of(&body[at..end], boundary) {
            parts.extend(begin.map(|begin| without_line_end(&body[begin..at])));
            begin = Some(end);
            if delimiter == Delimiter::Last {
                return parts;
            }
        }
        at = end;
    }
    parts.extend(begin.and_then(|begin| body.get(begin..)));
    parts.truncate(MAX_PARTS);
    parts
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Delimiter {
    Next,
    Last,
}

impl Delimiter {
    fn of(line: &[u8], boundary: &[u8]) -> Option<Self> {
        let rest = line.strip_prefix(b"--")?.strip_prefix(boundary)?;
        match rest.trim_ascii_end() {
            b"" => Some(Self::Next),
            b"--" => Some(Self::Last),
            // A different boundary with the same prefix.
            _ => None,
        }
    }
}

/// Removes the line end that belongs to the following delimiter. Some senders omit it: then the line end is part of the
/// content, and stays.
fn without_line_end(part: &[u8]) -> &[u8] {
    let shorter = part.strip_suffix(b"\n").unwrap_or(part);
    let shorter = shorter.strip_suffix(b"\r").unwrap_or(shorter);
    match shorter.last() {
        Some(b'\n') => shorter,
        _ => part,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;

    const SDP: &str = "v=0\r\ns=-\r\n";
    const ISUP: &str = "Content-Type: application/isup;version=itu-t92+\r\n\r\n\u{1}\n\0--x";

    fn message(lines: &str, body: &str) -> Message {
        let text = format!(
            "INVITE sip:a@b SIP/2.0\r\nVia: SIP/2.0/UDP a;branch=z9hG4bK1\r\nFrom: <sip:a@b>;tag=1\r\n\
             To: <sip:b@b>\r\nCall-ID: 1\r\nCSeq: 1 INVITE\r\n{lines}Content-Length: {}\r\n\r\n{body}",
            body.len()
        );
        Message::parse(text.into(), &Limits::default()).expect("a message")
    }

    /// A multipart body with these parts.
    fn joined(boundary: &str, parts: &[&str]) -> String {
        let part = |part: &&str| format!("--{boundary}\r\n{part}\r\n");
        let parts: String = parts.iter().map(part).collect();
        format!("{parts}--{boundary}--\r\n")
    }

    fn sdp_part(lines: &str) -> String {
        format!("Content-Type: application/sdp\r\n{lines}\r\n{SDP}")
    }

    fn described(kind: &str, body: &str) -> Option<String> {
        let message = message(&format!("Content-Type: {kind}\r\n"), body);
        let found = message.session_description()?;
        Some(String::from_utf8_lossy(&found).into_owned())
    }

    #[test]
    fn descriptions_in_all_forms() {
        let sdp = sdp_part("");
        let inner = joined("in ner:1", &[&sdp, ISUP]);
        let nested =
            format!("Content-Type: multipart/mixed;\r\n boundary=\"in ner:1\"\r\n\r\n{inner}");
        let base64 = "Content-Type: application/sdp\r\nContent-Transfer-Encoding: base64\r\n\r\ndj0wDQpz\r\nPS0NCg==";
        for (kind, body) in [
            ("application/sdp", SDP.to_owned()),
            ("Application/SDP ; charset=utf-8", SDP.to_owned()),
            ("multipart/mixed;boundary=x", joined("x", &[ISUP, &sdp])),
            (
                "Multipart / Mixed; a=b; Boundary = \"x y;z\"",
                joined("x y;z", &[&sdp, ISUP]),
            ),
            (
                "multipart/mixed;boundary=\"x\\\"y\"",
                joined("x\"y", &[&sdp]),
            ),
            (
                "multipart/related;boundary=a/b=c",
                joined("a/b=c", &["\r\ntext", &sdp]),
            ),
            ("multipart/mixed;boundary=x", joined("x", &[&nested, ISUP])),
            (
                "multipart/mixed;boundary=x",
                joined("x", &["c:application/sdp\n\nv=0\r\ns=-\r\n"]),
            ),
            ("multipart/mixed;boundary=x", joined("x", &[base64])),
            (
                "multipart/mixed;boundary=x",
                format!("ignored\r\n{}ignored", joined("x", &[&sdp])),
            ),
            // Missing line end before the delimiter; missing last delimiter.
            ("multipart/mixed;boundary=x", format!("--x\r\n{sdp}--x--")),
            ("multipart/mixed;boundary=x", format!("--x\r\n{sdp}")),
        ] {
            assert_eq!(
                described(kind, &body).as_deref(),
                Some(SDP),
                "{kind} {body}"
            );
        }
    }

    #[test]
    fn bodies_without_description() {
        let early = sdp_part("Content-Disposition: early-session;handling=optional\r\n");
        for (kind, body) in [
            ("text/plain", SDP.to_owned()),
            ("multipart/mixed", joined("x", &[&sdp_part("")])),
            ("multipart/mixed;boundary=y", joined("x", &[&sdp_part("")])),
            ("multipart/mixed;boundary=x", joined("x1", &[&sdp_part("")])),
            ("multipart/mixed;boundary=x", joined("x", &[ISUP, &early])),
            ("application/sdp", String::new()),
        ] {
            assert_eq!(described(kind, &body), None, "{kind} {body}");
        }
    }

    #[test]
    fn last_alternative_preferred() {
        let better = "Content-Type: application/sdp\r\n\r\nv=0\r\ns=2\r\n";
        let body = joined(
            "x",
            &[&sdp_part(""), better, "Content-Type: a/b\r\n\r\nnew"],
        );
        let found = described("multipart/alternative;boundary=x", &body);
        assert_eq!(found.as_deref(), Some("v=0\r\ns=2\r\n"));
        let found = described("multipart/mixed;boundary=x", &body);
        assert_eq!(found.as_deref(), Some(SDP));
    }

    #[test]
    fn depth_is_bounded() {
        let mut part = sdp_part("");
        for depth in 1..=MAX_DEPTH + 1 {
            let whole = joined(&format!("x{depth}"), &[&part]);
            let kind = format!("multipart/mixed;boundary=x{depth}");
            let expected = (depth <= MAX_DEPTH).then_some(SDP);
            assert_eq!(described(&kind, &whole).as_deref(), expected, "{depth}");
            part = format!("Content-Type: {kind}\r\n\r\n{whole}");
        }
    }

    #[test]
    fn refused_bodies() {
        let place = "Content-Type: application/vnd.place+xml\r\n\r\n<place/>";
        let marked = |handling: &str| {
            format!("Content-Type: a/b\r\nContent-Disposition: signal;handling={handling}\r\n\r\nx")
        };
        let optional = marked("optional");
        let required = marked("REQUIRED");
        let sdp = sdp_part("");
        let mixed = "Content-Type: multipart/mixed;boundary=x\r\n";
        let refused = Some(BodyRefusal::Type);
        for (lines, body, refusal) in [
            (mixed, joined("x", &[&sdp, place, &optional, ISUP]), None),
            (mixed, joined("x", &[&optional, ISUP]), None),
            (mixed, joined("x", &[place]), refused),
            (mixed, joined("x", &[&sdp, &required]), refused),
            ("Content-Type: a/b\r\n", "x".to_owned(), refused),
            (
                "Content-Type: a/b\r\nContent-Disposition: x;handling=optional\r\n",
                "x".to_owned(),
                None,
            ),
            (
                "Content-Encoding: gzip\r\n",
                "x".to_owned(),
                Some(BodyRefusal::Encoding),
            ),
            ("Content-Encoding: Identity\r\n", SDP.to_owned(), None),
            ("Content-Type: a/b\r\n", String::new(), None),
        ] {
            assert_eq!(
                message(lines, &body).body_refusal(),
                refusal,
                "{lines} {body}"
            );
        }
    }
}
