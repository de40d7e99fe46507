//! The building blocks of the parsers of header values: tokens, quoted strings, lists and parameters (RFC 3261 §25).

use std::borrow::Cow;

/// A value breaks the grammar of its header field (RFC 3261 §25).
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{0}")]
pub struct HeaderError(pub &'static str);

/// Reads a header value from left to right. Line folding needs no handling: the scanner has replaced it by spaces.
#[derive(Clone, Copy)]
pub(crate) struct Cursor<'a> {
    text: &'a [u8],
    at: usize,
}

impl<'a> Cursor<'a> {
    pub(crate) fn new(text: &'a [u8]) -> Self {
        Self { text, at: 0 }
    }

    pub(crate) fn peek(&self) -> Option<u8> {
        self.text.get(self.at).copied()
    }

    pub(crate) fn rest(&self) -> &'a [u8] {
        &self.text[self.at..]
    }

    pub(crate) fn is_at_end(&self) -> bool {
        self.at == self.text.len()
    }

    pub(crate) fn skip_space(&mut self) {
        while matches!(self.peek(), Some(b' ' | b'\t')) {
            self.at += 1;
        }
    }

    /// Consumes this octet if it is next.
    pub(crate) fn take(&mut self, octet: u8) -> bool {
        let is_next = self.peek() == Some(octet);
        self.at += usize::from(is_next);
        is_next
    }

    /// Consumes this octet with the white space around it.
    pub(crate) fn take_spaced(&mut self, octet: u8) -> bool {
        let before = self.at;
        self.skip_space();
        if self.take(octet) {
            self.skip_space();
            return true;
        }
        self.at = before;
        false
    }

    #[inline]
    pub(crate) fn take_while(&mut self, fits: impl Fn(u8) -> bool) -> &'a [u8] {
        let rest = self.rest();
        let length = rest
            .iter()
            .position(|octet| !fits(*octet))
            .unwrap_or(rest.len());
        self.at += length;
        &rest[..length]
    }

    pub(crate) fn token(&mut self) -> Result<&'a [u8], HeaderError> {
        match self.take_while(is_token) {
            b"" => Err(HeaderError("a token is missing")),
            token => Ok(token),
        }
    }

    /// Consumes a quoted string and returns it with its quotes.
    pub(crate) fn quoted(&mut self) -> Result<&'a [u8], HeaderError> {
        let start = self.at;
        if !self.take(b'"') {
            return Err(HeaderError("a quoted string is missing"));
        }
        while let Some(octet) = self.peek() {
            self.at += 1;
            match octet {
                b'"' => return Ok(&self.text[start..self.at]),
                b'\\' if self.at < self.text.len() => self.at += 1,
                _ => {}
            }
        }
        Err(HeaderError("a quoted string has no end"))
    }

    /// Returns the text up to this octet, and consumes both.
    pub(crate) fn until(&mut self, octet: u8) -> Option<&'a [u8]> {
        let length = memchr::memchr(octet, self.rest())?;
        let taken = &self.text[self.at..self.at + length];
        self.at += length + 1;
        Some(taken)
    }
}

/// Whether an octet may be part of a `token` (RFC 3261 §25.1).
pub(crate) fn is_token(octet: u8) -> bool {
    TOKEN[usize::from(octet)]
}

static TOKEN: [bool; 256] = alphanumeric_and(b"-.!%*_+`'~");

/// The octets that end the value of a parameter without quotes.
static VALUE_END: [bool; 256] = class(b" \t;,\"<>");

/// A class of octets as a table. Nearly every octet of a message is checked, and a lookup takes a third of the time of
/// comparisons.
pub(crate) const fn class(members: &[u8]) -> [bool; 256] {
    let mut table = [false; 256];
    let mut index = 0;
    while index < members.len() {
        table[members[index] as usize] = true;
        index += 1;
    }
    table
}

/// A [`class`] with all letters and digits.
pub(crate) const fn alphanumeric_and(others: &[u8]) -> [bool; 256] {
    let mut table = class(others);
    let mut octet = 0;
    while octet < 256 {
        table[octet] |= (octet as u8).is_ascii_alphanumeric();
        octet += 1;
    }
    table
}

pub(crate) fn trim(text: &[u8]) -> &[u8] {
    text.trim_ascii()
}

/// Parses a decimal number; `None` if it exceeds `u32`.
pub(crate) fn number(text: &[u8]) -> Option<u32> {
    if text.is_empty() {
        return None;
    }
    text.iter().try_fold(0_u32, |sum, digit| {
        sum.checked_mul(10)?
            .checked_add(char::from(*digit).to_digit(10)?)
    })
}

/// Splits a list at its commas, except those in quotes or angle brackets.
pub(crate) fn list(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let text = rest?;
        // Most lists have one value, which needs no tracking of quotes and brackets.
        if memchr::memchr(b',', text).is_none() {
            rest = None;
            return Some(trim(text));
        }
        let mut in_quotes = false;
        let mut in_brackets = false;
        let mut escaped = false;
        for (index, octet) in text.iter().enumerate() {
            match octet {
                _ if escaped => escaped = false,
                b'\\' if in_quotes => escaped = true,
                b'"' => in_quotes = !in_quotes,
                b'<' if !in_quotes => in_brackets = true,
                b'>' if !in_quotes => in_brackets = false,
                b',' if !in_quotes && !in_brackets => {
                    rest = Some(&text[index + 1..]);
                    return Some(trim(&text[..index]));
                }
                _ => {}
            }
        }
        rest = None;
        Some(trim(text))
    })
}

/// Splits a value at a separator, except inside quotes.
pub(crate) fn split_unquoted(text: &[u8], separator: u8) -> impl Iterator<Item = &[u8]> {
    let mut in_quotes = false;
    let mut is_escaped = false;
    text.split(move |octet| {
        if is_escaped {
            is_escaped = false;
            return false;
        }
        is_escaped = in_quotes && *octet == b'\\';
        in_quotes ^= *octet == b'"';
        *octet == separator && !in_quotes
    })
}

/// The content of a quoted string with its escapes resolved. Text without quotes is returned unchanged.
pub(crate) fn unquoted(text: &[u8]) -> Cow<'_, [u8]> {
    let inner = text
        .strip_prefix(b"\"")
        .and_then(|rest| rest.strip_suffix(b"\""));
    let Some(inner) = inner else {
        return text.into();
    };
    if !inner.contains(&b'\\') {
        return inner.into();
    }
    let mut octets = Vec::with_capacity(inner.len());
    let mut rest = inner.iter();
    while let Some(octet) = rest.next() {
        let octet = if *octet == b'\\' {
            rest.next()
        } else {
            Some(octet)
        };
        octets.extend(octet);
    }
    octets.into()
}

/// A parameter's name, and its value if it has one.
type Parameter<'a> = (&'a [u8], Option<&'a [u8]>);

/// Header parameters: `;name[=value]`, with optional white space around each part.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub(crate) struct Params<'a>(pub(crate) &'a [u8]);

impl<'a> Params<'a> {
    /// Parses the rest of a value as parameters. Empty parameters (`;;`) are skipped.
    pub(crate) fn parse(cursor: &mut Cursor<'a>) -> Result<Self, HeaderError> {
        Self::parse_each(cursor, |_| {})
    }

    /// Like [`Self::parse`], and passes each parameter to `visit`: `None` for an empty one.
    pub(crate) fn parse_each(
        cursor: &mut Cursor<'a>,
        mut visit: impl FnMut(Option<Parameter<'a>>),
    ) -> Result<Self, HeaderError> {
        cursor.skip_space();
        let all = cursor.rest();
        while !cursor.is_at_end() {
            visit(Self::one(cursor)?);
        }
        Ok(Self(all))
    }

    /// The first parameter with this name. The outer `None` means that it is missing, the inner one that it has no
    /// value.
    pub(crate) fn get(&self, name: &[u8]) -> Option<Option<&'a [u8]>> {
        self.iter()
            .find(|(other, _)| other.eq_ignore_ascii_case(name))
            .map(|(_, value)| value)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&'a [u8], Option<&'a [u8]>)> {
        let mut cursor = Cursor::new(self.0);
        std::iter::from_fn(move || {
            while !cursor.is_at_end() {
                if let Some(parameter) = Self::one(&mut cursor).ok()? {
                    return Some(parameter);
                }
            }
            None
        })
    }

    /// Consumes a semicolon and its parameter; `None` if the parameter is empty.
    fn one(cursor: &mut Cursor<'a>) -> Result<Option<Parameter<'a>>, HeaderError> {
        if !cursor.take_spaced(b';') {
            return Err(HeaderError("a parameter must follow a semicolon"));
        }
        if matches!(cursor.peek(), None | Some(b';')) {
            return Ok(None);
        }
        let name = cursor.token()?;
        let value = if cursor.take_spaced(b'=') {
            let value = if cursor.peek() == Some(b'"') {
                cursor.quoted()?
            } else {
                // Accept IPv6 references and other values that phones fail to quote.
                cursor.take_while(|octet| !VALUE_END[usize::from(octet)])
            };
            Some(value)
        } else {
            None
        };
        cursor.skip_space();
        Ok(Some((name, value)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_split_outside_quotes_and_brackets() {
        let text = br#""a, \"b" <sip:a,b@c>, d;x="1,2" ,e"#;
        let parts: Vec<_> = list(text).collect();
        assert_eq!(parts.len(), 3);
        assert_eq!(parts[1], br#"d;x="1,2""#);
    }

    #[test]
    fn numbers_do_not_wrap() {
        assert_eq!(number(b"4294967295"), Some(u32::MAX));
        assert_eq!(number(b"4294967296"), None);
        assert_eq!(number(b"-1"), None);
        assert_eq!(number(b""), None);
    }
}
