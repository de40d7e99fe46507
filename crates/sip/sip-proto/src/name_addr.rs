use std::borrow::Cow;

use crate::Uri;
use crate::cursor::{Cursor, HeaderError, Params, is_token, trim};
use crate::span::Span;
use crate::uri::UriParts;

/// The value of From, To, Contact, Route or Record-Route (RFC 3261 §20.10).
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct NameAddr<'a> {
    pub(crate) text: &'a [u8],
    pub(crate) parts: NameAddrParts,
}

/// Positions in the value of an address.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct NameAddrParts {
    display: Span,
    uri: Span,
    uri_parts: UriParts,
    params: Span,
    /// The value of the first `tag` parameter.
    tag: Option<Span>,
    /// The number of `tag` parameters.
    pub(crate) tags: u8,
    is_repaired: bool,
}

impl<'a> NameAddr<'a> {
    /// Parses one value. Without angle brackets, parameters belong to the header field, not to the URI.
    ///
    /// Some syntax errors are tolerated: in the display name, as long as every parser finds the same URI after it (RFC
    /// 4475 §3.1.2.15), spaces around the URI (§3.1.2.14), empty parameters, and a user that is empty or has
    /// blanks, which counts as no user.
    ///
    /// # Errors
    /// [`HeaderError`] if the URI or the parameters are malformed, or another parser could find another URI.
    pub fn parse(text: &'a [u8]) -> Result<Self, HeaderError> {
        let mut cursor = Cursor::new(trim(text));
        let display = Display::read(&mut cursor)?;
        let written = match display {
            Some(_) => cursor
                .until(b'>')
                .ok_or(HeaderError("a < has no matching >"))?,
            None => {
                let uri = cursor.take_while(|octet| !matches!(octet, b';' | b' ' | b'\t'));
                // RFC 3261 §20.10: without brackets, these could belong to the URI or to the field.
                if uri.contains(&b'?') || uri.contains(&b',') {
                    return Err(HeaderError("a URI with ? or , must be enclosed in <>"));
                }
                uri
            }
        };
        let parsed = Uri::parse(trim(written));
        let has_bad_user = parsed.is_err();
        let uri = parsed.or_else(|error| {
            Uri::parse_without_user(trim(written))
                .or_else(|| Uri::parse_with_at_in_user(trim(written)))
                .ok_or(error)
        })?;
        let mut tag = None;
        let mut tags = 0_u8;
        let mut has_empty = false;
        let params = Params::parse_each(&mut cursor, |parameter| match parameter {
            Some((name, value)) if name.eq_ignore_ascii_case(b"tag") => {
                tag.get_or_insert(value);
                tags = tags.saturating_add(1);
            }
            Some(_) => {}
            None => has_empty = true,
        })?;
        let display = display.unwrap_or_default();
        let span = |part| Span::within(text, part);
        let parts = NameAddrParts {
            display: span(display.text),
            uri: span(uri.raw),
            uri_parts: uri.parts,
            params: span(params.0),
            tag: tag.flatten().map(span),
            tags,
            is_repaired: display.is_repaired
                || written.len() > uri.raw.len()
                || has_empty
                || has_bad_user,
        };
        Ok(Self { text, parts })
    }

    /// Parses the values of one line of a list field.
    pub fn list(line: &'a [u8]) -> impl Iterator<Item = Result<Self, HeaderError>> {
        crate::cursor::list(line).map(Self::parse)
    }

    /// The display name as written, with its quotes; empty if there is none.
    #[must_use]
    pub fn display(&self) -> &'a [u8] {
        self.parts.display.of(self.text)
    }

    /// The display name without quotes and escapes.
    #[must_use]
    pub fn display_text(&self) -> Cow<'a, str> {
        let inner = self
            .display()
            .strip_prefix(b"\"")
            .and_then(|rest| rest.strip_suffix(b"\""));
        match inner {
            Some(inner) if inner.contains(&b'\\') => {
                let mut octets = Vec::with_capacity(inner.len());
                let mut escaped = false;
                for octet in inner {
                    escaped = *octet == b'\\' && !escaped;
                    if !escaped {
                        octets.push(*octet);
                    }
                }
                Cow::Owned(String::from_utf8_lossy(&octets).into_owned())
            }
            Some(inner) => String::from_utf8_lossy(inner),
            None => String::from_utf8_lossy(self.display()),
        }
    }

    #[must_use]
    #[inline]
    pub fn uri(&self) -> Uri<'a> {
        Uri {
            raw: self.parts.uri.of(self.text),
            parts: self.parts.uri_parts,
        }
    }

    /// The `tag` parameter.
    #[must_use]
    #[inline]
    pub fn tag(&self) -> Option<&'a [u8]> {
        self.parts.tag.map(|tag| tag.of(self.text))
    }

    /// The `q` of a Contact in thousandths; 1,000 by default, and `None` if it is malformed.
    #[must_use]
    pub fn quality(&self) -> Option<u16> {
        self.param(b"q").flatten().map_or(Some(1000), thousandths)
    }

    /// Whether a syntax error was tolerated.
    pub(crate) fn is_repaired(&self) -> bool {
        self.parts.is_repaired
    }

    /// The parameters, starting at the first `;`.
    pub(crate) fn params(&self) -> Params<'a> {
        Params(self.parts.params.of(self.text))
    }

    /// A parameter. The outer `None` means that it is missing, the inner one that it has no value.
    #[must_use]
    pub fn param(&self, name: &[u8]) -> Option<Option<&'a [u8]>> {
        self.params().get(name)
    }
}

/// The pieces of From or To with a tag. Removes trailing semicolons, which some senders leave, as they would form an
/// empty parameter.
pub(crate) fn with_tag<'a>(address: &'a [u8], tag: &'a str) -> [&'a [u8]; 3] {
    let is_end = |octet: &u8| matches!(octet, b';' | b' ' | b'\t');
    let length = address.iter().rposition(|octet| !is_end(octet));
    let address = &address[..length.map_or(0, |last| last + 1)];
    [address, b";tag=", tag.as_bytes()]
}

/// The display name: the text before `<`.
#[derive(Clone, Copy, Default)]
struct Display<'a> {
    text: &'a [u8],
    is_repaired: bool,
}

impl<'a> Display<'a> {
    /// Consumes the display name and `<`. Returns `None` if the value has no angle brackets.
    fn read(cursor: &mut Cursor<'a>) -> Result<Option<Self>, HeaderError> {
        // A quoted name may contain `<`, so it is tried before the search for the bracket.
        let mut ahead = *cursor;
        if let Ok(text) = ahead.quoted() {
            ahead.skip_space();
            if ahead.take(b'<') {
                *cursor = ahead;
                let is_repaired = false;
                return Ok(Some(Self { text, is_repaired }));
            }
        }
        let Some(before) = cursor.until(b'<') else {
            return Ok(None);
        };
        let text = trim(before);
        // Octets above ASCII are not allowed in tokens, but phones send UTF-8 names without quotes.
        let is_plain = |octet: &u8| is_token(*octet) || *octet >= 0x80 || b" \t".contains(octet);
        let is_repaired = !text.iter().all(is_plain);
        if is_repaired && !has_one_reading(text, cursor.rest()) {
            return Err(HeaderError(
                "a display name must be quoted where it may hold an address",
            ));
        }
        Ok(Some(Self { text, is_repaired }))
    }
}

/// Whether a value with an unquoted display name is unambiguous: quotes are closed, there is only one pair of angle
/// brackets, and the name contains no URI. Otherwise, parsers could disagree about the caller.
fn has_one_reading(name: &[u8], behind_bracket: &[u8]) -> bool {
    let mut quotes = 0;
    let mut octets = name.iter();
    while let Some(octet) = octets.next() {
        match octet {
            b'\\' => {
                octets.next();
            }
            b'"' => quotes += 1,
            _ => {}
        }
    }
    let brackets = behind_bracket
        .iter()
        .filter(|octet| matches!(octet, b'<' | b'>'));
    let name = name.to_ascii_lowercase();
    let holds = |scheme: &[u8]| memchr::memmem::find(&name, scheme).is_some();
    quotes % 2 == 0
        && brackets.count() == 1
        && !holds(b"sip:")
        && !holds(b"sips:")
        && !holds(b"tel:")
}

/// Parses a `qvalue`, 0 to 1 with up to three decimal places, into thousandths.
fn thousandths(text: &[u8]) -> Option<u16> {
    let text = std::str::from_utf8(text).ok()?;
    let (whole, part) = text.split_once('.').unwrap_or((text, ""));
    if part.len() > 3 || !part.bytes().all(|octet| octet.is_ascii_digit()) {
        return None;
    }
    let whole = match whole {
        "0" | "" => 0,
        "1" => 1000,
        _ => return None,
    };
    // Padded on the right, because `.5` is 500 thousandths.
    let part: u16 = format!("{part:0<3}").parse().ok()?;
    Some(whole + part).filter(|sum| *sum <= 1000)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn user_may_be_an_email_address() {
        let address = NameAddr::parse(b"<sip:desk@example.com@h:5070;a>;tag=1").expect("valid");
        let uri = address.uri();
        assert_eq!(
            (uri.user(), uri.host()),
            (&b"desk@example.com"[..], &b"h"[..])
        );
        assert_eq!(*uri.as_target(), *b"sip:desk%40example.com@h:5070;a");
        assert!(address.is_repaired());
        for value in ["<sip:a@b@c@d>", "<sip:a@b:1@h>", "<sip:a@@h>", "<sip:a@b@>"] {
            assert!(NameAddr::parse(value.as_bytes()).is_err(), "{value}");
        }
    }

    #[test]
    fn empty_or_blank_user_is_no_user() {
        for value in [
            "<sip:@h;a>",
            "sip:@h",
            "\"A\" <sip: @h;a>;tag=1",
            "<sip:no number@h;a>",
        ] {
            let address = NameAddr::parse(value.as_bytes()).expect(value);
            assert_eq!(
                (address.uri().user(), address.uri().host()),
                (&b""[..], &b"h"[..])
            );
            assert!(address.uri().as_target().starts_with(b"sip:h"), "{value}");
            assert!(address.is_repaired());
        }
        for value in ["<sip:@>", "<sip: @h h>", "<sip:a <b@h>", "<tel: @h>"] {
            assert!(NameAddr::parse(value.as_bytes()).is_err(), "{value}");
        }
    }

    #[test]
    fn every_accepted_uri_has_a_valid_target_at_its_host() {
        let mut texts = vec![String::new()];
        for _ in 0..6 {
            texts = texts
                .iter()
                .flat_map(|text| "1 :@;?".chars().map(move |next| format!("{text}{next}")))
                .collect();
            for value in texts.iter().map(|text| format!("<sip:{text}>")) {
                let Ok(address) = NameAddr::parse(value.as_bytes()) else {
                    continue;
                };
                let uri = address.uri();
                let written = uri.as_target();
                let target = Uri::parse(&written).expect(&value);
                assert_eq!(target.host(), uri.host(), "{value}");
                assert_eq!(target.port(), uri.port(), "{value}");
                assert_eq!(target.user().is_empty(), uri.user().is_empty(), "{value}");
            }
        }
    }

    fn tag(text: &str) -> Result<Option<Vec<u8>>, HeaderError> {
        NameAddr::parse(text.as_bytes()).map(|value| value.tag().map(<[u8]>::to_vec))
    }

    #[test]
    fn tags_in_all_forms() {
        for text in [
            "\"A <b>\" <sip:a@b;tag=no> ; TAG = x",
            "sip:a@b;tag=x",
            "A B <sip:a@b>;q=0.5;tag=x",
            "<sip:a@b>;tag=x",
            "caller<sip:a@b>;tag=x",
        ] {
            assert_eq!(tag(text), Ok(Some(b"x".to_vec())), "{text}");
            let is_repaired = NameAddr::parse(text.as_bytes()).map(|value| value.is_repaired());
            assert_eq!(is_repaired, Ok(false), "{text}");
        }
        assert_eq!(tag("<sip:a@b;tag=uri>"), Ok(None));
    }

    #[test]
    fn malformed_values() {
        for text in [
            "\"Mr. Watson <sip:a@b>",
            "\"Mr. Watson <sip:a@b> <sip:c@d>",
            "sip:c@d <sip:a@b>",
            "Tel:+49, x <sip:a@b>",
            "\"A\" <sip:a@b>, \"C\" <sip:c@d>",
            "A \"<sip:c@d>\" <sip:a@b>",
            "A & B <sip:a@b> <sip:c@d>",
            "\"A\\\" <sip:a@b>",
            "<sip:a@ b>",
            "sip:a@b?Route=%3Csip:x%3E",
            "<sip:a@b>;;,;,,",
            "<sip:a@b",
            "",
        ] {
            assert!(tag(text).is_err(), "{text}");
        }
    }

    #[test]
    fn tolerated_syntax_errors() {
        for (text, display) in [
            ("Bell, Alexander <sip:a@b>;tag=x", "Bell, Alexander"),
            (
                "Sales (EU) & Service <sip:a@b>;tag=x",
                "Sales (EU) & Service",
            ),
            ("\"\"unknown\"\" <sip:a@b>;tag=x", "\"unknown\""),
            ("Ann \"Nan\" O'Hara: <sip:a@b>;tag=x", "Ann \"Nan\" O'Hara:"),
            ("ann@home <sip:a@b>;tag=x", "ann@home"),
            ("\"Watson\" < sip:a@b >;tag=x", "Watson"),
            ("<sip:a@b>;tag=x;", ""),
            ("<sip:a@b>;; ;tag=x", ""),
            ("sip:a@b;tag=x;", ""),
        ] {
            let value = NameAddr::parse(text.as_bytes()).expect(text);
            assert!(value.is_repaired(), "{text}");
            assert_eq!(value.uri().raw(), b"sip:a@b", "{text}");
            assert_eq!(value.tag(), Some(&b"x"[..]), "{text}");
            assert_eq!(value.display_text(), display, "{text}");
        }
    }

    #[test]
    fn display_names_lose_quotes_and_escapes() {
        let shown = |text: &'static str| {
            NameAddr::parse(text.as_bytes())
                .expect("a value")
                .display_text()
                .into_owned()
        };
        assert_eq!(shown(r#""J \"R\" D" <sip:a@b>"#), r#"J "R" D"#);
        assert_eq!(shown("Alice B <sip:a@b>"), "Alice B");
        assert_eq!(shown("<sip:a@b>"), "");
    }
}
