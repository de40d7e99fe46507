//! Writes SIP messages, so that no value from a peer or from the configuration can inject a header field.

use std::fmt;
use std::net::{IpAddr, SocketAddr};

use bytes::Bytes;

use crate::cursor::{is_token, list};
use crate::message::has_stray_nul;
use crate::{HeaderName, Message, Method, Rport, Via};

/// Why a header field cannot be written.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum UnsafeHeader {
    /// The name is not a token.
    #[error("the header name {0:?} has invalid characters")]
    Name(String),
    /// The value has a line end or another control character, which could start a new header field.
    #[error("the value of header {0:?} has control characters")]
    Value(String),
}

/// Checks that a header field from outside cannot inject other header fields.
///
/// # Errors
/// [`UnsafeHeader`].
pub fn check_header(name: &str, value: impl AsRef<[u8]>) -> Result<(), UnsafeHeader> {
    if name.is_empty() || !name.bytes().all(is_token) {
        return Err(UnsafeHeader::Name(name.to_owned()));
    }
    let value = value.as_ref();
    if value
        .iter()
        .any(|octet| *octet != b'\t' && octet.is_ascii_control())
    {
        return Err(UnsafeHeader::Value(name.to_owned()));
    }
    Ok(())
}

/// The standard reason phrase of a status code.
#[must_use]
pub fn reason_phrase(status: u16) -> &'static str {
    match status {
        100 => "Trying",
        180 => "Ringing",
        183 => "Session Progress",
        200 => "OK",
        202 => "Accepted",
        400 => "Bad Request",
        401 => "Unauthorized",
        402 => "Payment Required",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        406 => "Not Acceptable",
        407 => "Proxy Authentication Required",
        408 => "Request Timeout",
        410 => "Gone",
        413 => "Request Entity Too Large",
        415 => "Unsupported Media Type",
        416 => "Unsupported URI Scheme",
        420 => "Bad Extension",
        422 => "Session Interval Too Small",
        480 => "Temporarily Unavailable",
        481 => "Call/Transaction Does Not Exist",
        482 => "Loop Detected",
        483 => "Too Many Hops",
        484 => "Address Incomplete",
        486 => "Busy Here",
        487 => "Request Terminated",
        488 => "Not Acceptable Here",
        489 => "Bad Event",
        491 => "Request Pending",
        500 => "Server Internal Error",
        501 => "Not Implemented",
        502 => "Bad Gateway",
        503 => "Service Unavailable",
        504 => "Server Time-out",
        505 => "Version Not Supported",
        513 => "Message Too Large",
        600 => "Busy Everywhere",
        603 => "Decline",
        604 => "Does Not Exist Anywhere",
        _ => "Unknown",
    }
}

/// Builds a message as octets. Fields of the request that are not changed are copied verbatim.
pub(crate) struct Builder {
    octets: Vec<u8>,
}

/// The values of a Via line that get lines of their own. More would make a response several times larger than its request.
const MAX_SPLIT_VIAS: usize = 8;
/// Initial capacity, enough for a typical message.
const TYPICAL_OCTETS: usize = 640;

impl Builder {
    /// Begins a response in a buffer that [`Self::finish_with_buffer`] returns.
    pub(crate) fn status(mut octets: Vec<u8>, status: u16, reason: &str) -> Self {
        octets.clear();
        octets.extend_from_slice(b"SIP/2.0 ");
        push_number(&mut octets, status);
        octets.push(b' ');
        // A line end in the reason phrase would start a header field.
        octets.extend(reason.bytes().filter(|octet| !octet.is_ascii_control()));
        octets.extend_from_slice(b"\r\n");
        Self { octets }
    }

    pub(crate) fn request(method: Method<'_>, uri: &[u8]) -> Self {
        let mut octets = Vec::with_capacity(TYPICAL_OCTETS);
        for part in [method.as_bytes(), b" ", uri, b" SIP/2.0\r\n"] {
            octets.extend_from_slice(part);
        }
        Self { octets }
    }

    /// Writes a field, unless it would inject other fields.
    ///
    /// [`check_header`] is stricter, and meant for text that we compose: a value from a peer may contain escaped
    /// control characters (RFC 3261 §25.1, `quoted-pair`).
    pub(crate) fn header(&mut self, name: &str, value: impl AsRef<[u8]>) {
        let value = value.as_ref();
        if name.is_empty() || !name.bytes().all(is_token) {
            return;
        }
        if memchr::memchr3(b'\r', b'\n', 0, value).is_none() {
            self.plain_header(name, value);
        } else if memchr::memchr2(b'\r', b'\n', value).is_none() {
            self.raw_header(name, value);
        }
    }

    /// Writes a value that has no CR, LF or NUL.
    fn plain_header(&mut self, name: &str, value: &[u8]) {
        self.octets.extend_from_slice(name.as_bytes());
        self.octets.extend_from_slice(b": ");
        self.octets.extend_from_slice(value);
        self.octets.extend_from_slice(b"\r\n");
    }

    /// Copies a value. Line ends, which a malformed request may contain, become spaces, so that the response is
    /// well-formed.
    pub(crate) fn raw_header(&mut self, name: &str, value: &[u8]) {
        self.joined_header(name, &[value]);
    }

    /// [`Self::raw_header`] for a value in pieces.
    pub(crate) fn joined_header(&mut self, name: &str, pieces: &[&[u8]]) {
        self.octets.extend_from_slice(name.as_bytes());
        self.octets.extend_from_slice(b": ");
        let from = self.octets.len();
        for piece in pieces {
            self.octets.extend_from_slice(piece);
        }
        self.end_value(from);
    }

    /// Ends the line whose value begins at `from`, and replaces its stray octets.
    fn end_value(&mut self, from: usize) {
        let value = &mut self.octets[from..];
        if memchr::memchr3(b'\r', b'\n', 0, value).is_some() {
            // A request with a stray NUL is refused, and the response copies its fields.
            let has_stray_nul = has_stray_nul(value);
            let is_stray =
                |octet: &u8| matches!(octet, b'\r' | b'\n') || (has_stray_nul && *octet == 0);
            value
                .iter_mut()
                .filter(|octet| is_stray(octet))
                .for_each(|octet| *octet = b' ');
        }
        self.octets.extend_from_slice(b"\r\n");
    }

    /// Copies all Vias of a request. The topmost one gets `received` and `rport` (RFC 3261 §18.2.1, RFC 3581 §4).
    pub(crate) fn vias(&mut self, request: &Message, source: SocketAddr) {
        let Ok(top) = request.top_via() else {
            // The request is refused for this Via. Its sender may still recognise a verbatim copy.
            return self.copy_all(request, HeaderName::Via);
        };
        let mut is_top = true;
        for line in request.headers(HeaderName::Via) {
            if !is_top {
                self.raw_header("Via", line);
                continue;
            }
            is_top = false;
            self.top_via(&top, source);
            // The line has no further values.
            if top.text.len() == line.len() {
                continue;
            }
            let mut others = list(line).skip(1);
            others
                .by_ref()
                .take(MAX_SPLIT_VIAS)
                .for_each(|value| self.raw_header("Via", value));
            let rest: Vec<_> = others.collect();
            if !rest.is_empty() {
                self.raw_header("Via", &rest.join(&b','));
            }
        }
    }

    fn top_via(&mut self, via: &Via<'_>, source: SocketAddr) {
        let value = via.text;
        // A socket of both families reports an IPv4 source as an IPv4-mapped IPv6 address.
        let ip = source.ip().to_canonical();
        let asked = via.rport() == Rport::Requested;
        let matches_source = via.ip().is_some_and(|sent_by| sent_by.to_canonical() == ip);
        // With `rport`, `received` is added even if it equals sent-by (RFC 3581 §4).
        if matches_source && !asked {
            return self.raw_header("Via", value);
        }
        let text = &mut self.octets;
        text.extend_from_slice(b"Via: ");
        let from = text.len();
        // The sender's own values are left out, so that neither parameter appears twice.
        if asked || via.params().get(b"received").is_some() {
            text.extend_from_slice(value[..value.len() - via.params().0.len()].trim_ascii_end());
            for (name, value) in via.params().iter() {
                let is_ours = name.eq_ignore_ascii_case(b"received")
                    || (asked && name.eq_ignore_ascii_case(b"rport"));
                if !is_ours {
                    text.push(b';');
                    text.extend_from_slice(name);
                    if let Some(value) = value {
                        text.push(b'=');
                        text.extend_from_slice(value);
                    }
                }
            }
        } else {
            text.extend_from_slice(value);
        }
        text.extend_from_slice(b";received=");
        push_ip(text, ip);
        if asked {
            text.extend_from_slice(b";rport=");
            push_number(text, source.port());
        }
        self.end_value(from);
    }

    /// Copies every occurrence of a field.
    pub(crate) fn copy_all(&mut self, request: &Message, name: HeaderName) {
        for value in request.headers(name) {
            self.raw_header(name.as_str(), value);
        }
    }

    /// Copies the first occurrence of a field that must not be repeated.
    pub(crate) fn copy(&mut self, request: &Message, name: HeaderName) {
        match request.header(name) {
            Some(value) if request.is_plain() => self.plain_header(name.as_str(), value),
            Some(value) => self.raw_header(name.as_str(), value),
            None => {}
        }
    }

    pub(crate) fn finish(self, body: Option<(&str, &[u8])>) -> Bytes {
        self.finish_with_buffer(body).0
    }

    /// Returns the message, and the buffer for the next one.
    pub(crate) fn finish_with_buffer(mut self, body: Option<(&str, &[u8])>) -> (Bytes, Vec<u8>) {
        let (content_type, body) = body.unwrap_or(("", b""));
        if !body.is_empty() {
            self.header("Content-Type", content_type);
        }
        // Written even without a body: on a stream it marks the end of the message (RFC 3261 §18.3).
        self.octets.extend_from_slice(b"Content-Length: ");
        push_number(&mut self.octets, body.len());
        self.octets.extend_from_slice(b"\r\n\r\n");
        self.octets.extend_from_slice(body);
        // The message may be kept for 32 s to be retransmitted, so it gets no spare capacity.
        (Bytes::copy_from_slice(&self.octets), self.octets)
    }
}

fn push_number(octets: &mut Vec<u8>, number: impl itoa::Integer) {
    octets.extend_from_slice(itoa::Buffer::new().format(number).as_bytes());
}

/// Writes an address without brackets. `Display` takes five times as long for IPv4.
fn push_ip(octets: &mut Vec<u8>, ip: IpAddr) {
    match ip {
        IpAddr::V4(ip) => {
            for number in ip.octets() {
                push_number(octets, number);
                octets.push(b'.');
            }
            octets.pop();
        }
        IpAddr::V6(ip) => octets.extend_from_slice(ip.to_string().as_bytes()),
    }
}

/// Formats an address for a URI or Via, with brackets around IPv6.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct HostPort(pub SocketAddr);

impl HostPort {
    /// The same as `to_string`, with one allocation.
    pub(crate) fn text(self) -> String {
        let ip = self.0.ip().to_canonical();
        let port = self.0.port();
        if ip.is_ipv6() {
            return format!("[{ip}]:{port}");
        }
        let mut octets = Vec::with_capacity("255.255.255.255:65535".len());
        push_ip(&mut octets, ip);
        octets.push(b':');
        push_number(&mut octets, port);
        String::from_utf8(octets).expect("an address is ASCII")
    }
}

impl fmt::Display for HostPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}
