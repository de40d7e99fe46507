mod grammar;

use std::borrow::Cow;
use std::net::{IpAddr, SocketAddr};
use std::str::SplitAsciiWhitespace;

use super::{Bound, SdpError};
use grammar::Grammar;

/// The longest host name, in octets (RFC 1035 §2.3.4).
const MAX_HOST_NAME: usize = 255;

/// The parts of a peer's session description that a call needs: addresses, media sections and attributes.
///
/// Phones send many invalid variants of the other lines. They are only checked for [`Self::is_regular`].
#[derive(Clone, Default, Debug)]
pub(super) struct Description<'t> {
    /// The `c=` line of the session.
    connection: Option<Host>,
    /// The attributes of the session.
    attributes: Vec<Attribute<'t>>,
    /// The media sections, in their order.
    pub(super) sections: Vec<Media<'t>>,
    /// Whether every line follows RFC 8866.
    pub(super) is_regular: bool,
}

/// A media section.
#[derive(Clone, Debug)]
pub(super) struct Media<'t> {
    /// The kind of media, such as `audio`.
    pub(super) kind: &'t str,
    /// 0 if the section is declined, or its port is invalid.
    pub(super) port: u16,
    /// The transport profile, such as `RTP/AVP`.
    pub(super) profile: &'t str,
    /// The formats: for RTP, payload types.
    pub(super) formats: SplitAsciiWhitespace<'t>,
    /// The section's own `c=` line.
    connection: Option<Host>,
    /// The attributes of the section.
    pub(super) attributes: Vec<Attribute<'t>>,
}

/// An `a=` line.
#[derive(Clone, Debug)]
pub(super) struct Attribute<'t> {
    /// In lower case, because some peers capitalise names.
    pub(super) name: Cow<'t, str>,
    /// The text after the colon.
    pub(super) value: Option<&'t str>,
}

/// The host in a `c=` line.
#[derive(Clone, Debug)]
enum Host {
    Ip(IpAddr),
    /// Empty if the line has no address.
    Name(Box<str>),
}

impl<'t> Description<'t> {
    /// Parses a description. Lines may end with CR, LF or both; blanks around them are ignored.
    ///
    /// # Errors
    /// [`SdpError`].
    pub(super) fn parse(text: &'t str) -> Result<Self, SdpError> {
        Bound::Octets.check(text.len())?;
        let mut description = Self::default();
        let mut grammar = Grammar::new(text);
        let mut lines = 0;
        let mut unreadable = 0;
        for line in split(text, |octet| matches!(octet, b'\r' | b'\n')) {
            if line.trim_ascii().is_empty() {
                continue;
            }
            lines += 1;
            Bound::Lines.check(lines)?;
            let field = field(line);
            grammar.read(line, field);
            match field {
                Some((kind, value)) => description.take(kind, value)?,
                None => unreadable += 1,
            }
        }
        description.is_regular = grammar.is_followed();
        if description.sections.is_empty() && (unreadable > 0 || lines == 0) {
            return Err(SdpError::Broken);
        }
        Ok(description)
    }

    fn take(&mut self, kind: char, value: &'t str) -> Result<(), SdpError> {
        match kind {
            'm' => {
                Bound::Sections.check(self.sections.len() + 1)?;
                self.sections.push(Media::parse(value)?);
            }
            'c' => {
                let connection = match self.sections.last_mut() {
                    Some(media) => &mut media.connection,
                    None => &mut self.connection,
                };
                connection.get_or_insert(Host::parse(value));
            }
            'a' => {
                let attributes = match self.sections.last_mut() {
                    Some(media) => &mut media.attributes,
                    None => &mut self.attributes,
                };
                Bound::Attributes.check(attributes.len() + 1)?;
                attributes.push(Attribute::parse(value));
            }
            _ => {}
        }
        Ok(())
    }

    /// The address for a section's media: its own, or else the session's. `None` if there is no IP address.
    pub(super) fn address(&self, media: &Media<'_>) -> Option<SocketAddr> {
        match self.host(media)? {
            Host::Ip(ip) => Some(SocketAddr::new(*ip, media.port)),
            Host::Name(_) => None,
        }
    }

    /// The host name of a section, if it has no IP address (RFC 8866 §5.7).
    pub(super) fn host_name<'a>(&'a self, media: &'a Media<'a>) -> Option<&'a str> {
        match self.host(media)? {
            Host::Name(name) if (1..=MAX_HOST_NAME).contains(&name.len()) => Some(name),
            Host::Name(_) | Host::Ip(_) => None,
        }
    }

    fn host<'a>(&'a self, media: &'a Media<'a>) -> Option<&'a Host> {
        media.connection.as_ref().or(self.connection.as_ref())
    }

    /// The first of these attributes in the section, or else in the session.
    pub(super) fn attribute<'a>(
        &'a self,
        media: &'a Media<'a>,
        names: &[&str],
    ) -> Option<&'a Attribute<'a>> {
        self.attributes(media)
            .find(|attribute| names.contains(&&*attribute.name))
    }

    /// The attributes of a section, then those of the session.
    pub(super) fn attributes<'a>(
        &'a self,
        media: &'a Media<'a>,
    ) -> impl Iterator<Item = &'a Attribute<'a>> {
        media.attributes.iter().chain(&self.attributes)
    }
}

impl<'t> Media<'t> {
    fn parse(value: &'t str) -> Result<Self, SdpError> {
        let mut words = value.split_ascii_whitespace();
        let mut word = || words.next().unwrap_or_default();
        let kind = word();
        let port = word();
        let profile = word();
        // The port may be `PORT/COUNT`, a range; only the first port is used.
        let port = port.split('/').next().and_then(|port| port.parse().ok());
        Bound::Formats.check(words.clone().count())?;
        Ok(Self {
            kind,
            port: port.unwrap_or(0),
            profile,
            formats: words,
            connection: None,
            attributes: Vec::new(),
        })
    }
}

impl<'t> Attribute<'t> {
    fn parse(text: &'t str) -> Self {
        let (name, value) = match text.split_once(':') {
            Some((name, value)) => (name, Some(value.trim_ascii())),
            None => (text, None),
        };
        let name = name.trim_ascii();
        let name = if name.bytes().any(|octet| octet.is_ascii_uppercase()) {
            Cow::Owned(name.to_ascii_lowercase())
        } else {
            Cow::Borrowed(name)
        };
        Self { name, value }
    }
}

impl Host {
    /// Parses `IN IP4 ADDRESS`. Only the address is used, as it shows its own family.
    fn parse(value: &str) -> Self {
        let is_kind = |word: &&str| {
            let kinds = ["IN", "IP4", "IP6"];
            kinds.iter().any(|kind| kind.eq_ignore_ascii_case(word))
        };
        let words = value.split_ascii_whitespace();
        let address = words
            .last()
            .filter(|word| !is_kind(word))
            .unwrap_or_default();
        // Multicast addresses may end with `/TTL`, and link-local ones with `%INTERFACE`.
        let address = address.split(['/', '%']).next().unwrap_or_default();
        match address.trim_matches(['[', ']']).parse::<IpAddr>() {
            Ok(ip) => Self::Ip(ip.to_canonical()),
            Err(_) => Self::Name(address.into()),
        }
    }
}

/// The type of a line, in lower case, and its value.
fn field(line: &str) -> Option<(char, &str)> {
    let mut letters = line.trim_ascii_start().chars();
    let kind = letters.next().filter(char::is_ascii_alphabetic)?;
    let value = letters.as_str().trim_ascii_start().strip_prefix('=')?;
    Some((kind.to_ascii_lowercase(), value.trim_ascii()))
}

/// Splits at ASCII separators. For short pieces, this takes a third of the time of [`str::split`].
pub(super) fn split(text: &str, is_separator: impl Fn(u8) -> bool) -> impl Iterator<Item = &str> {
    let mut rest = Some(text);
    std::iter::from_fn(move || {
        let text = rest?;
        let end = text.bytes().position(&is_separator).unwrap_or(text.len());
        rest = text.get(end + 1..);
        Some(&text[..end])
    })
}
