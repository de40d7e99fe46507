//! Prefixes and ranges in lists of numbers.
//!
//! A *block* is one such prefix or range. It is stored as *stems*: leading digits, with the length of the whole number
//! in the case of a range. The range `+4930100..+4930119` has the stems `493010` and `493011`, both for numbers of 7
//! digits.
//!
//! An index keeps each stem under a text key. The *form* of a stem is its two lengths, without its digits. A number
//! yields at most one key for each form, so a look-up needs to try only one key for each form in use.

use std::borrow::Cow;

use crate::number::{MAX_DIGITS, cleaned};
use crate::{InvalidBlock, PhoneNumber};

/// The numbers with one prefix, written `+1510555*`, or within a range, written `+15105550100..+15105550149`.
#[derive(Clone, PartialEq, Eq)]
pub struct NumberBlock(Vec<Stem>);

/// The numbers that begin with the same digits. A prefix is one stem, and a range is made of several, so that an index
/// finds both by hashing.
#[derive(Clone, PartialEq, Eq)]
pub struct Stem {
    digits: Box<str>,
    /// The length of the whole numbers, in digits; `None` for any.
    length: Option<usize>,
}

/// A stem without its digits. Forms sort from the widest to the narrowest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct StemForm {
    leading_digits: usize,
    length: Option<usize>,
}

impl NumberBlock {
    /// Reads an entry of a list; `None` for a single number, a short code such as `1234*`, or a SIP user.
    #[must_use]
    pub fn parse(entry: &PhoneNumber) -> Option<Result<Self, InvalidBlock>> {
        let text = entry.as_str();
        if entry.is_plain() || !text.starts_with('+') {
            return None;
        }
        if let Some((first, last)) = text.split_once("..") {
            return Some(Self::range(&cleaned(first), &cleaned(last)));
        }
        let digits = digits(text.strip_suffix('*')?)?;
        Some(Ok(Self(vec![Stem {
            digits: digits.into(),
            length: None,
        }])))
    }

    /// The block of a stored entry, which is valid; `None` for other entries.
    #[must_use]
    pub fn of(entry: &PhoneNumber) -> Option<Self> {
        Self::parse(entry)?.ok()
    }

    fn range(first: &str, last: &str) -> Result<Self, InvalidBlock> {
        let first = digits(first).ok_or(InvalidBlock::End)?;
        let last = digits(last).ok_or(InvalidBlock::End)?;
        if first.len() != last.len() {
            return Err(InvalidBlock::Length);
        }
        if first > last {
            return Err(InvalidBlock::Order);
        }
        let value = |digits: &str| digits.parse().map_err(|_| InvalidBlock::End);
        Ok(Self(stems(value(first)?, value(last)?, first.len())))
    }

    /// The stems, which do not overlap. A range has at most 18 for each digit in which its ends differ.
    #[must_use]
    pub fn stems(&self) -> &[Stem] {
        &self.0
    }

    /// Whether the block has a number, given as [`normalize`](crate::normalize) spells it.
    #[must_use]
    pub fn contains(&self, number: &str) -> bool {
        self.form_with(number).is_some()
    }

    /// The form of the stem that has a normalised number.
    #[must_use]
    pub fn form_with(&self, number: &str) -> Option<StemForm> {
        self.0
            .iter()
            .find(|stem| stem.form().leading(number) == Some(&stem.digits))
            .map(Stem::form)
    }
}

impl Stem {
    /// The leading digits, without `+`.
    #[must_use]
    pub fn digits(&self) -> &str {
        &self.digits
    }

    /// The number of digits of its numbers; `None` for any.
    #[must_use]
    pub fn length(&self) -> Option<usize> {
        self.length
    }

    /// The lengths that identify the stem among those of one number.
    #[must_use]
    pub fn form(&self) -> StemForm {
        StemForm {
            leading_digits: self.digits.len(),
            length: self.length,
        }
    }

    /// The text under which indexes keep the stem.
    #[must_use]
    pub fn key(&self) -> String {
        self.form().key(&self.digits)
    }
}

impl StemForm {
    /// The [`Stem::key`] of the stem of this form that has a normalised number; `None` if no such stem can have it.
    #[must_use]
    pub fn key_of(self, number: &str) -> Option<String> {
        Some(self.key(self.leading(number)?))
    }

    fn leading(self, number: &str) -> Option<&str> {
        let digits = digits(number)?;
        let has_length = self.length.is_none_or(|length| length == digits.len());
        digits.get(..self.leading_digits).filter(|_| has_length)
    }

    /// Normalised numbers have no blank at their start, so no caller can dial a key.
    fn key(self, digits: &str) -> String {
        format!(" {digits} {}", self.length.unwrap_or_default())
    }
}

/// The texts under which indexes keep a list of numbers: each single number normalised, and the keys of
/// each block's stems.
#[must_use]
pub fn number_keys<'a>(entries: impl IntoIterator<Item = &'a PhoneNumber>) -> Vec<Cow<'a, str>> {
    let mut keys = Vec::new();
    for entry in entries {
        match NumberBlock::of(entry) {
            Some(block) => keys.extend(block.0.iter().map(|stem| Cow::Owned(stem.key()))),
            None => keys.push(entry.normalized()),
        }
    }
    keys
}

/// The digits of an international number.
fn digits(number: &str) -> Option<&str> {
    let digits = number.strip_prefix('+')?;
    let is_valid = (1..=MAX_DIGITS).contains(&digits.len())
        && digits.bytes().all(|octet| octet.is_ascii_digit());
    is_valid.then_some(digits)
}

/// Covers a range with the fewest stems, as a range of addresses is covered with networks.
fn stems(first: u64, last: u64, length: usize) -> Vec<Stem> {
    let mut stems = Vec::new();
    let mut next = first;
    while next <= last {
        let mut size = 1;
        let mut leading_digits = length;
        while leading_digits > 1 && next.is_multiple_of(size * 10) && next + size * 10 - 1 <= last {
            size *= 10;
            leading_digits -= 1;
        }
        stems.push(Stem {
            digits: format!("{:0leading_digits$}", next / size).into(),
            length: Some(length),
        });
        next += size;
    }
    stems
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(text: &str) -> Option<Result<NumberBlock, InvalidBlock>> {
        NumberBlock::parse(&PhoneNumber::new(text))
    }

    fn block(text: &str) -> NumberBlock {
        parsed(text).and_then(Result::ok).expect("a block")
    }

    #[test]
    fn range_has_exactly_its_numbers() {
        for (first, last) in [(0, 999), (7, 7), (100, 199), (95, 412), (1, 998)] {
            let range = block(&format!("+49 30 {first:03} .. +49 30 {last:03}"));
            for end in 0..1000 {
                let is_within = (first..=last).contains(&end);
                assert_eq!(range.contains(&format!("+4930{end:03}")), is_within);
            }
            assert!(!range.contains(&format!("+4930{first:03}0")));
            assert!(range.stems().len() <= 3 * 18);
        }
    }

    #[test]
    fn prefix_has_numbers_of_any_length() {
        let prefix = block("+49 (30) 123-*");
        for (number, is_within) in [
            ("+4930123", true),
            ("+4930123456789", true),
            ("+493012", false),
            ("+4930124", false),
            ("+4930123x", false),
        ] {
            assert_eq!(prefix.contains(number), is_within, "{number}");
        }
    }

    #[test]
    fn other_entries_are_no_blocks() {
        for text in ["+4930123", "1234*", "*31#", "+*", "+49*1", "a..b"] {
            assert!(parsed(text).is_none(), "{text}");
        }
    }

    #[test]
    fn malformed_ranges() {
        for (text, fault) in [
            ("+4930100..199", InvalidBlock::End),
            ("+4930100..", InvalidBlock::End),
            ("+4930100..+49301x9", InvalidBlock::End),
            ("+4930100..+49301999", InvalidBlock::Length),
            ("+4930199..+4930100", InvalidBlock::Order),
        ] {
            assert_eq!(parsed(text).and_then(Result::err), Some(fault), "{text}");
        }
    }
}
