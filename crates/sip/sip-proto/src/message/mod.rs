mod headers;
mod malformed;
mod normal;
mod scan;
mod session_description;
mod validate;

use std::fmt;
use std::sync::Arc;

use bytes::Bytes;

pub use malformed::{Malformed, MalformedKind};
pub use normal::HeaderField;
pub(crate) use normal::long_form;
pub(crate) use scan::{Head, has_stray_nul, scan};
pub(crate) use session_description::BodyRefusal;
pub use session_description::LocationPart;

use crate::cursor::{HeaderError, list, number, trim};

use crate::name_addr::NameAddrParts;
use crate::span::Span;
use crate::{CSeq, HeaderName, Limits, Method, NameAddr, Via};
use headers::{Headers, Parsed};
use scan::Start;

/// A SIP message: a buffer and the positions of its parts. Cheap to clone.
///
/// Accessors return slices of the buffer. Folded lines are joined during parsing, so that no value contains line ends.
#[derive(Clone)]
pub struct Message {
    bytes: Bytes,
    start: Start,
    headers: Arc<Headers>,
    body: Span,
    /// The syntax error in the start line or line ends that was tolerated.
    repaired: Option<&'static str>,
    /// Set only if no header value contains CR, LF or NUL, so that responses can copy values unchecked.
    is_plain: bool,
}

impl Message {
    /// Parses a datagram (RFC 3261 §18.3). Octets beyond `Content-Length` are ignored. Without that field, the body
    /// extends to the end of the datagram.
    ///
    /// # Errors
    /// [`Malformed`], with the readable part of the message.
    pub fn parse(datagram: Bytes, limits: &Limits) -> Result<Self, Malformed> {
        let (mut message, fault) = scan(datagram, limits)?;
        let available = message.body.length();
        // Over UDP the field is optional (RFC 3261 §18.3).
        let declared = match message.content_length() {
            Ok(length) => length.unwrap_or(available),
            Err(error) => return Err(message.refused(MalformedKind::ContentLength, error.0)),
        };
        if let Some((kind, reason)) = fault {
            return Err(message.refused(kind, reason));
        }
        if declared > limits.body_octets {
            return Err(message.refused(MalformedKind::BodyTooLarge, "Body Too Large"));
        }
        if declared > available {
            return Err(message.refused(
                MalformedKind::ContentLength,
                "Content-Length exceeds the datagram",
            ));
        }
        message.body.truncate(declared);
        Ok(message)
    }

    /// Converts the message into an error that contains it.
    pub(crate) fn refused(self, kind: MalformedKind, reason: &'static str) -> Malformed {
        Malformed {
            kind,
            reason,
            message: Some(Box::new(self)),
        }
    }

    /// Whether header values can be copied into a response without a search for CR, LF and NUL.
    pub(crate) fn is_plain(&self) -> bool {
        self.is_plain
    }

    #[must_use]
    pub fn is_request(&self) -> bool {
        match self.start {
            Start::Request { .. } => true,
            Start::Response { .. } => false,
        }
    }

    /// The method of a request, or the method in CSeq of a response.
    #[must_use]
    pub fn method(&self) -> Method<'_> {
        match self.start {
            Start::Request { method, .. } => Method::of(method.of(&self.bytes)),
            Start::Response { .. } => self.cseq().map_or(Method::Unknown(b""), |cseq| cseq.method),
        }
    }

    /// The Request-URI; empty for a response.
    #[must_use]
    pub fn request_uri(&self) -> &[u8] {
        match self.start {
            Start::Request { uri, .. } => uri.of(&self.bytes),
            Start::Response { .. } => b"",
        }
    }

    /// The status code; 0 for a request.
    #[must_use]
    pub fn status(&self) -> u16 {
        match self.start {
            Start::Request { .. } => 0,
            Start::Response { status, .. } => status,
        }
    }

    /// The reason phrase; empty for a request.
    #[must_use]
    pub fn reason(&self) -> &[u8] {
        match self.start {
            Start::Request { .. } => b"",
            Start::Response { reason, .. } => reason.of(&self.bytes),
        }
    }

    /// The first value of a field, as written.
    #[must_use]
    pub fn header(&self, name: HeaderName) -> Option<&[u8]> {
        self.headers(name).next()
    }

    /// The values of all lines of a field, as written and in order.
    pub fn headers(&self, name: HeaderName) -> impl Iterator<Item = &[u8]> {
        self.headers.values(name).map(|value| value.of(&self.bytes))
    }

    /// The names and values of all header lines, as written.
    pub fn all_headers(&self) -> impl Iterator<Item = (&[u8], &[u8])> {
        self.headers
            .lines()
            .iter()
            .map(|header| (header.text.of(&self.bytes), header.value.of(&self.bytes)))
    }

    /// The first value of the field with this name, ignoring case.
    #[must_use]
    pub fn header_by_text(&self, name: &[u8]) -> Option<&[u8]> {
        let mut lines = self
            .headers
            .lines()
            .iter()
            .filter(|line| line.text.length() == name.len());
        let found = lines.find(|line| line.text.of(&self.bytes).eq_ignore_ascii_case(name))?;
        Some(found.value.of(&self.bytes))
    }

    /// The elements of a list field, across all its lines.
    pub fn list(&self, name: HeaderName) -> impl Iterator<Item = &[u8]> {
        self.headers(name)
            .flat_map(list)
            .filter(|value| !value.is_empty())
    }

    #[must_use]
    pub fn body(&self) -> &[u8] {
        self.body.of(&self.bytes)
    }

    /// The whole message, with folded lines joined.
    #[must_use]
    pub fn bytes(&self) -> &Bytes {
        &self.bytes
    }

    /// The topmost Via.
    ///
    /// # Errors
    /// [`HeaderError`] if the field is missing or malformed. The same applies to the accessors below.
    #[inline]
    pub fn top_via(&self) -> Result<Via<'_>, HeaderError> {
        let (span, parts) = self.headers.top_via?;
        let text = span.of(&self.bytes);
        Ok(Via { text, parts })
    }

    /// From.
    ///
    /// # Errors
    /// See [`Self::top_via`].
    #[inline]
    pub fn from(&self) -> Result<NameAddr<'_>, HeaderError> {
        self.address(&self.headers.from)
    }

    /// To.
    ///
    /// # Errors
    /// See [`Self::top_via`].
    #[inline]
    pub fn to(&self) -> Result<NameAddr<'_>, HeaderError> {
        self.address(&self.headers.to)
    }

    #[inline]
    fn address(&self, parsed: &Parsed<NameAddrParts>) -> Result<NameAddr<'_>, HeaderError> {
        let (span, parts) = (*parsed)?;
        let text = span.of(&self.bytes);
        Ok(NameAddr { text, parts })
    }

    /// Call-ID.
    ///
    /// # Errors
    /// See [`Self::top_via`].
    pub fn call_id(&self) -> Result<&[u8], HeaderError> {
        let value = self.header(HeaderName::CallId).unwrap_or_default();
        if value.is_empty() {
            return Err(HeaderError("Call-ID is missing"));
        }
        Ok(value)
    }

    /// CSeq.
    ///
    /// # Errors
    /// See [`Self::top_via`].
    pub fn cseq(&self) -> Result<CSeq<'_>, HeaderError> {
        let (method, sequence) = self.headers.cseq?;
        let method = Method::of(method.of(&self.bytes));
        Ok(CSeq { sequence, method })
    }

    /// The first valid Contact, or the error of the first one if all are malformed. `None` without Contact.
    #[must_use]
    pub fn contact(&self) -> Option<Result<NameAddr<'_>, HeaderError>> {
        let first = self.address(self.headers.contact.as_ref()?);
        let valid = || {
            self.list(HeaderName::Contact)
                .find_map(|value| NameAddr::parse(value).ok())
        };
        Some(first.or_else(|error| valid().ok_or(error)))
    }

    /// Max-Forwards; the lowest value if the field is repeated. `None` if it is missing.
    #[must_use]
    pub fn max_forwards(&self) -> Option<Result<u8, HeaderError>> {
        let hops = |value| number(trim(value)).and_then(|hops| u8::try_from(hops).ok());
        let mut values = self.headers(HeaderName::MaxForwards).peekable();
        values.peek()?;
        let lowest = values.filter_map(hops).min();
        Some(lowest.ok_or(HeaderError("Max-Forwards is not 0 to 255")))
    }

    /// Content-Length; `None` if it is missing.
    ///
    /// # Errors
    /// [`HeaderError`] if the value is not a number or the field is repeated: parsers could disagree about where the
    /// message ends.
    pub fn content_length(&self) -> Result<Option<usize>, HeaderError> {
        let mut values = self.headers(HeaderName::ContentLength);
        let Some(value) = values.next() else {
            return Ok(None);
        };
        if values.next().is_some() {
            return Err(HeaderError("Content-Length is repeated"));
        }
        let length = number(trim(value)).and_then(|length| usize::try_from(length).ok());
        length
            .map(Some)
            .ok_or(HeaderError("Content-Length is not a number"))
    }
}

impl fmt::Debug for Message {
    /// Prints the method or status only. Header values contain phone numbers and credentials.
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.start {
            Start::Request { .. } => write!(formatter, "{:?} request", self.method()),
            Start::Response { status, .. } => write!(formatter, "{status} response"),
        }
    }
}
