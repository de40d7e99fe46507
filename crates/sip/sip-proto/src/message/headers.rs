use smallvec::SmallVec;

use crate::cursor::{HeaderError, list};
use crate::name_addr::NameAddrParts;
use crate::span::Span;
use crate::via::ViaParts;
use crate::{CSeq, HeaderName, NameAddr, Via};

/// Header lines that are stored without an allocation of their own.
const INLINE_HEADERS: usize = 16;

/// The header lines of a message, as positions in its buffer. The values that every layer reads are parsed once.
pub(super) struct Headers {
    lines: SmallVec<[Header; INLINE_HEADERS]>,
    /// A bit for each [`HeaderName`] that occurs.
    present: u64,
    /// A bit for each [`HeaderName`] that occurs more than once.
    repeated: u64,
    pub(super) top_via: Parsed<ViaParts>,
    pub(super) from: Parsed<NameAddrParts>,
    pub(super) to: Parsed<NameAddrParts>,
    /// The first Contact, valid or not.
    pub(super) contact: Option<Parsed<NameAddrParts>>,
    /// The position of the method in CSeq, and the sequence number.
    pub(super) cseq: Parsed<u32>,
}

/// The position of a value in the message, and its parts.
pub(super) type Parsed<T> = Result<(Span, T), HeaderError>;

#[derive(Clone, Copy, Debug)]
pub(super) struct Header {
    pub(super) name: HeaderName,
    /// The field name as written.
    pub(super) text: Span,
    pub(super) value: Span,
}

impl Default for Headers {
    fn default() -> Self {
        Self {
            lines: SmallVec::new(),
            present: 0,
            repeated: 0,
            top_via: Err(HeaderError("Via is missing")),
            from: Err(HeaderError("From is missing")),
            to: Err(HeaderError("To is missing")),
            contact: None,
            cseq: Err(HeaderError("CSeq is missing")),
        }
    }
}

impl Headers {
    pub(super) fn push(&mut self, header: Header) {
        self.repeated |= self.present & bit(header.name);
        self.present |= bit(header.name);
        self.lines.push(header);
    }

    /// Call it after the last [`Self::push`]. `whole` is the message.
    pub(super) fn parse_values(&mut self, whole: &[u8]) {
        let span = |part| Span::within(whole, part);
        let address =
            |value| NameAddr::parse(value).map(|address| (span(address.text), address.parts));
        if let Some(value) = self
            .first(HeaderName::Via, whole)
            .and_then(|line| list(line).next())
        {
            self.top_via = Via::parse(value).map(|via| (span(via.text), via.parts));
        }
        if let Some(value) = self.first(HeaderName::From, whole) {
            self.from = address(value);
        }
        if let Some(value) = self.first(HeaderName::To, whole) {
            self.to = address(value);
        }
        if let Some(value) = self.first(HeaderName::CSeq, whole) {
            // The method ends the value.
            let method = |cseq: CSeq<'_>| &value[value.len() - cseq.method.as_bytes().len()..];
            self.cseq = CSeq::parse(value).map(|cseq| (span(method(cseq)), cseq.sequence));
        }
        let contact = self
            .values(HeaderName::Contact)
            .flat_map(|line| list(line.of(whole)))
            .find(|value| !value.is_empty());
        self.contact = contact.map(address);
    }

    #[inline]
    pub(super) fn lines(&self) -> &[Header] {
        &self.lines
    }

    /// The values of all lines of a field.
    #[inline]
    pub(super) fn values(&self, name: HeaderName) -> impl Iterator<Item = Span> {
        let lines = if self.present & bit(name) == 0 {
            &[]
        } else {
            self.lines()
        };
        lines
            .iter()
            .filter(move |line| line.name == name)
            .map(|line| line.value)
    }

    pub(super) fn is_repeated(&self, name: HeaderName) -> bool {
        self.repeated & bit(name) != 0
    }

    fn first<'a>(&self, name: HeaderName, whole: &'a [u8]) -> Option<&'a [u8]> {
        self.values(name).next().map(|value| value.of(whole))
    }
}

/// The bit of a field in `present` and `repeated`.
fn bit(name: HeaderName) -> u64 {
    1 << name as u8
}
