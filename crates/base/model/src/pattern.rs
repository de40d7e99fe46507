use std::fmt;

use crate::list_entry::NONE;
use crate::number::cleaned;
use crate::{PhoneNumber, normalize};

/// A calling number in an allow-list, or a pattern in which each `*` matches any characters.
///
/// `Debug` hides the text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct CallerPattern {
    text: Box<str>,
    /// The text as [`normalize`] spells numbers.
    normalized: Box<str>,
}

/// The text is empty or too long for a pattern.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("a caller pattern has 1 to {max} bytes, such as +4930123 or +49*; this one has {actual}")]
pub struct InvalidPattern {
    /// The longest allowed length, in bytes.
    pub max: usize,
    /// The length of the text, in bytes.
    pub actual: usize,
}

impl CallerPattern {
    /// The longest pattern, in bytes. The limit bounds the steps that a match takes for each character of the caller.
    pub const MAX_BYTES: usize = 64;

    /// Parses a number or a pattern such as `+91*`.
    ///
    /// # Errors
    /// [`InvalidPattern`] when the text is empty or longer than [`Self::MAX_BYTES`].
    pub fn try_new(text: &str) -> Result<Self, InvalidPattern> {
        if !(1..=Self::MAX_BYTES).contains(&text.len()) {
            return Err(InvalidPattern {
                max: Self::MAX_BYTES,
                actual: text.len(),
            });
        }
        let text = &*cleaned(text);
        // `normalize` leaves texts with `*` unchanged, so only the digits in front of it are passed to it.
        let (head, rest) = match text.find('*') {
            Some(at) => text.split_at(at),
            None => (text, ""),
        };
        Ok(Self {
            text: text.into(),
            normalized: [&normalize(head), rest].concat().into(),
        })
    }

    /// The text, without separators and invisible characters.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Whether the pattern can match more than one number.
    #[must_use]
    pub fn is_wild(&self) -> bool {
        self.normalized.contains('*')
    }

    /// Whether the pattern matches a caller, given as [`normalize`] spells numbers.
    #[must_use]
    pub fn takes(&self, caller: &str) -> bool {
        if self.text.contains("..") {
            return PhoneNumber::new(&self.text).covers(caller);
        }
        &*self.text != NONE && matches_pattern(&self.normalized, caller)
    }
}

/// Whether a text matches a pattern, in which `*` stands for any text.
#[must_use]
pub fn matches_pattern(pattern: &str, text: &str) -> bool {
    let mut parts = pattern.split('*');
    let first = parts.next().unwrap_or_default();
    let Some(mut rest) = text.strip_prefix(first) else {
        return false;
    };
    let Some(last) = parts.next_back() else {
        return rest.is_empty();
    };
    // The first occurrence of each part is enough: a later one leaves less text for the parts after it.
    for part in parts {
        let Some(at) = rest.find(part) else {
            return false;
        };
        rest = &rest[at + part.len()..];
    }
    rest.ends_with(last)
}

impl fmt::Debug for CallerPattern {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("[callers]")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn star_matches_any_characters() {
        let cases = [
            ("+91*", "+9198", true),
            ("91*", "+9198", true),
            ("+91*", "+91", true),
            ("+91*", "+4991", false),
            ("*", "", true),
            ("*99", "+1599", true),
            ("+1*5*9", "+1234569", true),
            ("+1*5*9", "+1234569 0", false),
            ("+1*1", "+1", false),
            ("(415) 555-0100", "+4155550100", true),
            ("\u{202a}+1 (415)\u{a0}*", "+14155550100", true),
            ("tel:+1-415-*", "+14155550100", true),
            ("+4155550100", "+41555501001", false),
            ("anna", "anna", true),
        ];
        for (pattern, caller, expected) in cases {
            let taken = CallerPattern::try_new(pattern).map(|pattern| pattern.takes(caller));
            assert_eq!(taken, Ok(expected), "{pattern} {caller}");
        }
    }

    #[test]
    fn pattern_length_limits() {
        assert!(CallerPattern::try_new("").is_err());
        assert!(CallerPattern::try_new(&"1".repeat(65)).is_err());
    }
}
