//! Reads a number that a person has typed into a search, in its national or international form.

use crate::{InvalidNumber, NumberBlock, PhoneNumber, international, normalize};

/// With fewer digits after them, leading zeros belong to a part of a number, and are no dialling prefix.
const MIN_SIGNIFICANT_DIGITS: usize = 6;

/// A number, a SIP user or a part of either, in the spelling of [`PhoneNumber::as_str`] or [`normalize`].
#[derive(Clone, Copy)]
pub struct NumberSearch<'a>(pub &'a str);

impl<'a> NumberSearch<'a> {
    /// Removes the separators from a typed text.
    ///
    /// # Errors
    /// The text begins like a number, but has a character that no number has.
    pub fn read(text: &str) -> Result<PhoneNumber, InvalidNumber> {
        let number = PhoneNumber::new(text);
        let is_meant_as_number = number
            .as_str()
            .starts_with(|letter: char| letter == '+' || letter.is_ascii_digit());
        match number.check() {
            Err(error @ InvalidNumber::Character(..))
                if is_meant_as_number && NumberBlock::of(&number).is_none() =>
            {
                Err(error)
            }
            Ok(()) | Err(_) => Ok(number),
        }
    }

    /// The text that every spelling of the number contains: `305551277` for `0305551277`.
    #[must_use]
    pub fn part(self) -> &'a str {
        let digits = self.digits();
        let significant = digits.trim_start_matches('0');
        let has_prefix = significant.len() < digits.len()
            && significant.len() >= MIN_SIGNIFICANT_DIGITS
            && significant.bytes().all(|octet| octet.is_ascii_digit());
        if has_prefix { significant } else { self.0 }
    }

    /// The normalised numbers that the text may stand for. A national form has one for each country.
    #[must_use]
    pub fn whole_numbers(self) -> Vec<String> {
        let number = international(self.digits(), "00");
        if number.starts_with('+') || self.part() == self.0 {
            return vec![normalize(&number).into_owned()];
        }
        (1..1_000)
            .map(|calling_code| format!("+{calling_code}{}", self.part()))
            .filter(|number| PhoneNumber::new(number).country().is_some())
            .collect()
    }

    /// A test for the entries of a list: the numbers that contain the text, and the blocks that have its number.
    pub fn matcher(self) -> impl Fn(&PhoneNumber) -> bool + use<'a> {
        let whole_numbers = self.whole_numbers();
        let part = self.part().trim_start_matches('+');
        move |entry| {
            entry.as_str().contains(part)
                || NumberBlock::of(entry)
                    .is_some_and(|block| whole_numbers.iter().any(|number| block.contains(number)))
        }
    }

    fn digits(self) -> &'a str {
        self.0.strip_prefix('+').unwrap_or(self.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn finds(typed: &str, entry: &str) -> bool {
        let number = NumberSearch::read(typed).expect("it is valid");
        NumberSearch(number.as_str()).matcher()(&PhoneNumber::new(entry))
    }

    #[test]
    fn every_form_finds_a_number_and_its_blocks() {
        for typed in ["030 5551277", "0049305551277", "+49 (0)30 555-1277"] {
            for entry in ["+49305551277", "+49305551200..+49305551299", "+4930555*"] {
                assert!(finds(typed, entry), "{typed} in {entry}");
            }
            for entry in ["+49305551278", "+49305551300..+49305551399"] {
                assert!(!finds(typed, entry), "{typed} in {entry}");
            }
        }
    }

    #[test]
    fn zeros_of_a_short_part_count() {
        assert!(finds("0123", "+442079460123"));
        assert!(!finds("0123", "+442079461123"));
    }

    #[test]
    fn letter_in_a_number_is_an_error() {
        let error = NumberSearch::read("+4930x1").err();
        assert_eq!(error, Some(InvalidNumber::Character('x', 6)));
        for text in ["", "+", "alice", "1000-desk"] {
            assert!(NumberSearch::read(text).is_ok(), "{text}");
        }
    }
}
