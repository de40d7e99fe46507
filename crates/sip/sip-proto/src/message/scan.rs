//! The first pass over a message: finds its start line, header lines and body, without copying unless lines are folded.
//!
//! The *head* is everything up to and including the empty line. It is *plain* if it has no folded lines, no NUL, and
//! only CRLF as line ends. A syntax error has one of three results: the message is unreadable; it has a *fault*, and is
//! kept so that it can be refused; or it is *repaired*, which means that the error is tolerated and only noted.

use std::sync::{Arc, LazyLock};

use bytes::{Buf as _, Bytes, BytesMut};
use memchr::memmem::Finder;

use super::headers::{Header, Headers};
use crate::cursor::{is_token, number, trim};
use crate::span::Span;
use crate::{HeaderName, Limits, Malformed, MalformedKind, Message};

/// The start line.
#[derive(Clone, Copy, Debug)]
pub(super) enum Start {
    Request { method: Span, uri: Span },
    Response { status: u16, reason: Span },
}

/// The fault of a message whose header lines could still be read.
pub(crate) type Fault = Option<(MalformedKind, &'static str)>;

/// Finds the parts of a message. The body extends to the end of the octets.
///
/// Datagrams and streams share this scanner, so that they agree about where a message ends.
pub(crate) fn scan(mut octets: Bytes, limits: &Limits) -> Result<(Message, Fault), Malformed> {
    let unreadable = |kind, reason| Malformed {
        kind,
        reason,
        message: None,
    };
    // Line ends before the start line are ignored, as RFC 3261 §7.5 requires for streams.
    let begin = octets
        .iter()
        .take_while(|octet| matches!(octet, b'\r' | b'\n'))
        .count();
    octets.advance(begin);
    if octets.is_empty() {
        return Err(unreadable(MalformedKind::Empty, "Empty"));
    }
    // Nearly all messages are plain, and skip the searches for stray octets and folds.
    let plain = Head::find_plain(&octets);
    let found = plain.or_else(|| Head::find(&octets));
    let head = found.unwrap_or(Head {
        end: octets.len(),
        is_folded: true,
    });
    let stray = match plain {
        Some(_) => None,
        None => stray_octet(&octets[..head.end]),
    };
    let (octets, misfolded) = if head.is_folded {
        unfold(&octets, head.end)
    } else {
        (octets, None)
    };
    let (first, rest) = line(&octets[..head.end]);
    let first =
        StartLine::read(&octets, first).map_err(|(kind, reason)| unreadable(kind, reason))?;
    let mut headers = Headers::default();
    let mut repaired = first.repaired;
    let broken = read_lines(&octets, rest, limits, &mut headers, &mut repaired);
    headers.parse_values(&octets);
    let mut message = Message {
        start: first.start,
        headers: Arc::new(headers),
        body: Span::new(head.end, octets.len()),
        bytes: octets,
        repaired,
        is_plain: plain.is_some(),
    };
    // The message is kept despite a fault, because the refusal must copy its Via, From, To, Call-ID and CSeq.
    let mut fault = first.fault.or(misfolded).or(broken).or(stray);
    if found.is_none() {
        fault = fault.or(message.end_header());
    }
    if head.end > limits.header_octets {
        fault = Some((MalformedKind::HeaderTooLarge, "Message Too Large"));
    }
    Ok((message, fault))
}

/// Parses the header lines in `rest`, a part of `whole`.
fn read_lines(
    whole: &[u8],
    mut rest: &[u8],
    limits: &Limits,
    headers: &mut Headers,
    repaired: &mut Option<&'static str>,
) -> Fault {
    let mut fault = None;
    while !rest.is_empty() {
        let (text, after) = line(rest);
        rest = after;
        if text.is_empty() {
            continue;
        }
        match header_line(whole, text) {
            Some(header) if headers.lines().len() < limits.header_lines => {
                headers.push(header);
            }
            Some(_) => {
                fault = fault.or(Some((MalformedKind::HeaderTooLarge, "Too Many Headers")));
            }
            None if names_known_field(text) => {
                fault = fault.or(Some((
                    MalformedKind::HeaderLine,
                    "A header line is malformed",
                )));
            }
            None => *repaired = Some("a line of the header is not a header field"),
        }
    }
    fault
}

impl Message {
    /// Checks a header without an empty line after it. The end of a datagram may end the header, unless the datagram
    /// was truncated.
    fn end_header(&mut self) -> Fault {
        let is_whole = self.bytes.ends_with(b"\n") || self.content_length() == Ok(Some(0));
        if !is_whole {
            return Some((MalformedKind::HeaderLine, "The header has no end"));
        }
        self.repaired = Some("the empty line after the header is missing");
        None
    }
}

/// The extent of the header.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Head {
    /// The position after the empty line.
    pub(crate) end: usize,
    is_folded: bool,
}

impl Head {
    /// Finds the empty line of a header without folded lines and stray octets, which needs no further passes.
    fn find_plain(octets: &[u8]) -> Option<Self> {
        static END: LazyLock<Finder<'_>> = LazyLock::new(|| Finder::new(b"\r\n\r\n"));
        let end = END.find(octets)? + END.needle().len();
        is_plain(&octets[..end]).then_some(Self {
            end,
            is_folded: false,
        })
    }

    /// Finds the empty line. Lines may end in LF alone, as some phones send them.
    pub(crate) fn find(octets: &[u8]) -> Option<Self> {
        let mut is_folded = false;
        for newline in memchr::memchr_iter(b'\n', octets) {
            match &octets[newline + 1..] {
                [b'\n', ..] => {
                    return Some(Self {
                        end: newline + 2,
                        is_folded,
                    });
                }
                [b'\r', b'\n', ..] => {
                    return Some(Self {
                        end: newline + 3,
                        is_folded,
                    });
                }
                [b' ' | b'\t', ..] => is_folded = true,
                _ => {}
            }
        }
        None
    }
}

/// Joins folded lines by replacing their line ends with spaces, which keeps all positions.
///
/// Only values may be folded, not the start line or a field name (RFC 3261 §25.1, `HCOLON`): other parsers would treat
/// the folded part as a separate line.
fn unfold(octets: &[u8], head_end: usize) -> (Bytes, Fault) {
    let mut unfolded = BytesMut::from(octets);
    let mut line_start = 0;
    let mut is_first = true;
    let mut fault = None;
    for newline in memchr::memchr_iter(b'\n', &octets[..head_end]) {
        let is_fold =
            matches!(octets.get(newline + 1), Some(b' ' | b'\t')) && newline + 1 < head_end;
        if !is_fold {
            line_start = newline + 1;
            is_first = false;
            continue;
        }
        unfolded[newline] = b' ';
        if newline > 0 && octets[newline - 1] == b'\r' {
            unfolded[newline - 1] = b' ';
        }
        if fault.is_none()
            && (is_first || memchr::memchr(b':', &octets[line_start..newline]).is_none())
        {
            fault = Some((
                MalformedKind::HeaderLine,
                "A line is folded before its value",
            ));
        }
    }
    (unfolded.freeze(), fault)
}

/// Finds octets that other parsers may treat as the end of a line or of the text. They would be copied into our
/// responses.
fn stray_octet(head: &[u8]) -> Fault {
    let reason = if has_stray_return(head) {
        "A CR has no LF"
    } else if has_stray_newline(head) {
        "An LF has no CR"
    } else if has_stray_nul(head) {
        "The header contains a NUL"
    } else {
        return None;
    };
    Some((MalformedKind::HeaderLine, reason))
}

/// Whether there is no NUL and no fold, and CR and LF occur only as CRLF. Has no early exit, so that the compiler
/// vectorises it.
fn is_plain(head: &[u8]) -> bool {
    let pairs = head.iter().zip(head.get(1..).unwrap_or_default());
    !pairs.fold(false, |found, (&octet, &next)| {
        let is_fold = (octet == b'\n') & ((next == b' ') | (next == b'\t'));
        found | is_fold | (octet == 0) | ((octet == b'\r') != (next == b'\n'))
    })
}

fn has_stray_return(head: &[u8]) -> bool {
    memchr::memchr_iter(b'\r', head).any(|at| head.get(at + 1) != Some(&b'\n'))
}

/// Whether some lines end in LF and others in CRLF. A header with LF only, as some phones send it, is unambiguous.
fn has_stray_newline(head: &[u8]) -> bool {
    let mut ends = memchr::memchr_iter(b'\n', head).map(|at| at > 0 && head[at - 1] == b'\r');
    let first = ends.next();
    ends.any(|has_return| Some(has_return) != first)
}

/// Whether there is a NUL other than an escaped one in quotes (RFC 3261 §25.1, `quoted-pair`).
pub(crate) fn has_stray_nul(head: &[u8]) -> bool {
    let has_nul = |line: &[u8]| {
        let mut in_quotes = false;
        let mut is_escaped = false;
        line.iter().any(|octet| {
            let was_escaped = std::mem::replace(&mut is_escaped, false);
            if !was_escaped {
                is_escaped = in_quotes && *octet == b'\\';
                in_quotes ^= *octet == b'"';
            }
            *octet == 0 && !was_escaped
        })
    };
    memchr::memchr(0, head).is_some() && head.split(|octet| *octet == b'\n').any(has_nul)
}

/// Splits off the first line, and removes its line end.
fn line(octets: &[u8]) -> (&[u8], &[u8]) {
    match memchr::memchr(b'\n', octets) {
        Some(newline) => {
            let text = &octets[..newline];
            (
                text.strip_suffix(b"\r").unwrap_or(text),
                &octets[newline + 1..],
            )
        }
        None => (octets, &[]),
    }
}

fn header_line(whole: &[u8], text: &[u8]) -> Option<Header> {
    let length = text.iter().position(|octet| !is_token(*octet));
    let (name, rest) = text.split_at(length.filter(|length| *length > 0)?);
    let value = trim(rest.trim_ascii_start().strip_prefix(b":")?);
    Some(Header {
        name: HeaderName::of(name),
        text: Span::within(whole, name),
        value: Span::within(whole, value),
    })
}

/// Whether other parsers might read a malformed line as a known field. Such a line must not be skipped.
fn names_known_field(text: &[u8]) -> bool {
    let name = text
        .split(|octet| *octet == b':')
        .next()
        .unwrap_or_default();
    let is_known = |name: &[u8]| HeaderName::of(name) != HeaderName::Other;
    let tokens: Vec<u8> = name
        .iter()
        .copied()
        .filter(|octet| is_token(*octet))
        .collect();
    let mut words = name.split(|octet| !is_token(*octet));
    is_known(&tokens) || words.find(|word| !word.is_empty()).is_some_and(is_known)
}

type StartError = (MalformedKind, &'static str);

/// The parsed start line.
struct StartLine {
    start: Start,
    /// A fault in a request that can still be answered.
    fault: Fault,
    repaired: Option<&'static str>,
}

impl StartLine {
    /// Parses the start line. Fails if the message is not SIP.
    fn read(whole: &[u8], text: &[u8]) -> Result<Self, StartError> {
        if text.len() >= 4 && text[..4].eq_ignore_ascii_case(b"SIP/") {
            return status_line(whole, text).map(|start| Self {
                start,
                fault: None,
                repaired: None,
            });
        }
        let broken = |reason| (MalformedKind::StartLine, reason);
        let line = text.trim_ascii_end();
        let first = memchr::memchr(b' ', line).ok_or(broken("No request line"))?;
        let last = memchr::memrchr(b' ', line).ok_or(broken("No request line"))?;
        let method = &line[..first];
        if method.is_empty() || !method.iter().all(|octet| is_token(*octet)) {
            return Err(broken("The method is not a token"));
        }
        let version = &line[last + 1..];
        let written = line.get(first + 1..last).unwrap_or_default();
        let uri = target(written);
        let is_sip =
            |version: &[u8]| version.len() > 4 && version[..4].eq_ignore_ascii_case(b"SIP/");
        let fault = if uri.is_empty() || uri.iter().any(u8::is_ascii_whitespace) {
            Some(broken("The request line is malformed"))
        } else if version.eq_ignore_ascii_case(b"SIP/2.0") {
            None
        } else if is_sip(version) {
            Some((MalformedKind::Version, "Version Not Supported"))
        } else {
            return Err(broken("The request line is not SIP"));
        };
        let is_repaired = line.len() < text.len() || uri.len() < written.len();
        Ok(Self {
            start: Start::Request {
                method: Span::within(whole, method),
                uri: Span::within(whole, uri),
            },
            fault,
            repaired: is_repaired.then_some("the request line has extra spaces or brackets"),
        })
    }
}

/// Removes the spaces and angle brackets that some senders put around the Request-URI (RFC 4475 §3.1.2.7, §3.1.2.9).
fn target(written: &[u8]) -> &[u8] {
    let uri = trim(written);
    let inner = uri
        .strip_prefix(b"<")
        .and_then(|rest| rest.strip_suffix(b">"));
    inner.unwrap_or(uri)
}

fn status_line(whole: &[u8], text: &[u8]) -> Result<Start, StartError> {
    let broken = (MalformedKind::StartLine, "The status line is malformed");
    let rest = text
        .get(8..)
        .filter(|_| text[..7].eq_ignore_ascii_case(b"SIP/2.0") && text[7] == b' ');
    let rest = rest.ok_or(broken)?;
    let end = memchr::memchr(b' ', rest).unwrap_or(rest.len());
    let status = number(&rest[..end])
        .filter(|_| end == 3)
        .and_then(|code| u16::try_from(code).ok());
    let status = status
        .filter(|code| (100..700).contains(code))
        .ok_or(broken)?;
    let reason = Span::within(whole, rest.get(end + 1..).unwrap_or_default());
    Ok(Start::Response { status, reason })
}
