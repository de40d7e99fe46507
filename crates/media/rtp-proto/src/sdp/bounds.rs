use std::fmt;

/// The longest description, in octets.
const MAX_OCTETS: usize = 64 << 10;
/// The most lines; a browser's offer with candidates has a few hundred.
const MAX_LINES: usize = 2_000;
/// The most media sections; a phone has one or two.
const MAX_SECTIONS: usize = 32;
/// The most attributes of the session, or of one section: four for each RTP payload type.
const MAX_ATTRIBUTES: usize = 512;
/// The most formats of one section: RTP has 128 payload types, and each format is one.
const MAX_FORMATS: usize = 128;

/// A limit on the size of session descriptions, so that a peer cannot make parsing expensive.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Bound {
    /// Octets of the whole description.
    Octets,
    /// Lines of the whole description.
    Lines,
    /// Media sections.
    Sections,
    /// Attributes of the session or of one section.
    Attributes,
    /// Formats of one section.
    Formats,
}

impl Bound {
    /// The largest accepted count.
    #[must_use]
    pub fn most(self) -> usize {
        match self {
            Self::Octets => MAX_OCTETS,
            Self::Lines => MAX_LINES,
            Self::Sections => MAX_SECTIONS,
            Self::Attributes => MAX_ATTRIBUTES,
            Self::Formats => MAX_FORMATS,
        }
    }

    /// Returns this limit as the error if `count` exceeds it.
    pub(super) fn check(self, count: usize) -> Result<(), Self> {
        if count > self.most() {
            return Err(self);
        }
        Ok(())
    }
}

impl fmt::Display for Bound {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let what = match self {
            Self::Octets => "octets",
            Self::Lines => "lines",
            Self::Sections => "media sections",
            Self::Attributes => "attributes in one section",
            Self::Formats => "formats in one section",
        };
        write!(formatter, "{} {what}", self.most())
    }
}

#[cfg(test)]
mod tests {
    use super::super::description::Description;
    use super::*;
    use crate::sdp::SdpError;

    const HEAD: &str = "v=0\r\no=- 1 1 IN IP4 192.0.2.1\r\ns=-\r\nc=IN IP4 192.0.2.1\r\nt=0 0\r\n";
    const LINES_OF_HEAD: usize = 5;

    fn refused(description: &str) -> Option<SdpError> {
        Description::parse(description).err()
    }

    #[test]
    fn limits() {
        let repeated = |what: &str, count: usize| format!("{HEAD}{}", what.repeat(count));
        let formats = |count: usize| format!("{HEAD}m=audio 1 RTP/AVP{}\r\n", " 0".repeat(count));
        let filled = |octets: usize| {
            let attribute = "x".repeat(octets - HEAD.len() - "a=\r\n".len());
            format!("{HEAD}a={attribute}\r\n")
        };
        let check = |bound: Bound, most: String, more: String| {
            assert_eq!(refused(&most), None, "{bound:?}");
            assert_eq!(refused(&more), Some(SdpError::TooLarge(bound)));
        };
        let section = "m=audio 1 RTP/AVP 0\r\n";
        let lines = MAX_LINES - LINES_OF_HEAD;
        check(Bound::Octets, filled(MAX_OCTETS), filled(MAX_OCTETS + 1));
        check(
            Bound::Lines,
            repeated("t=0 0\r\n", lines),
            repeated("t=0 0\r\n", lines + 1),
        );
        check(
            Bound::Sections,
            repeated(section, MAX_SECTIONS),
            repeated(section, MAX_SECTIONS + 1),
        );
        check(
            Bound::Attributes,
            repeated("a=x\r\n", MAX_ATTRIBUTES),
            repeated("a=x\r\n", MAX_ATTRIBUTES + 1),
        );
        check(
            Bound::Formats,
            formats(MAX_FORMATS),
            formats(MAX_FORMATS + 1),
        );
    }

    #[test]
    fn error_names_the_limit() {
        let many = format!("{HEAD}m=audio 1 RTP/AVP{}\r\n", " 0".repeat(30_000));
        let error = refused(&many).expect("refused").to_string();
        assert_eq!(
            error,
            "the session description has more than 128 formats in one section"
        );
    }
}
