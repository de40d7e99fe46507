//! The people whom a call concerns, by their numbers. Erasure and masking read this list, and no single field.

use std::collections::BTreeMap;
use std::fmt;

use crate::{CountryCode, PhoneNumber, ReceivedFormat};

/// The most parties of one call. A peer chooses how many header fields it sends. The 50 numbers that a call may dial
/// by default must fit, or an erasure of the last ones would miss that call and its recording.
const MAX_PARTIES: usize = 64;
/// The longest number or SIP user, in bytes.
const MAX_NUMBER_LEN: usize = 128;
/// Shorter numbers are not looked for in other texts, where they would match parts of times and ids.
pub const MIN_SEARCHED_LEN: usize = 7;

/// Phone numbers and SIP users, each with whether it is hidden. `Debug` shows only their count.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct PartyNumbers(BTreeMap<Box<str>, bool>);

impl PartyNumbers {
    /// Adds a number, which is read as one of the country `home` unless it is international. Once hidden, it stays so.
    pub fn add(&mut self, number: &str, home: Option<CountryCode>, is_hidden: bool) {
        let format = ReceivedFormat {
            international_prefix: "00",
            country: home,
        };
        let number = PhoneNumber::new(format.to_e164(number).as_deref().unwrap_or(number));
        let number = number.as_str();
        if let Some(was_hidden) = self.0.get_mut(number) {
            *was_hidden |= is_hidden;
        } else if self.0.len() < MAX_PARTIES && (1..=MAX_NUMBER_LEN).contains(&number.len()) {
            self.0.insert(number.into(), is_hidden);
        }
    }

    /// Adds the phone numbers within a text, such as the name of a room.
    pub fn add_from_text(&mut self, text: &str, home: Option<CountryCode>) {
        let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '+');
        for word in words {
            let number = &word[word.rfind('+').unwrap_or(0)..];
            if number.len() >= MIN_SEARCHED_LEN && !number.contains(char::is_alphabetic) {
                self.add(number, home, false);
            }
        }
    }

    /// Whether a whole number without its leading `+` is among them.
    #[must_use]
    pub fn contains(&self, digits: &str) -> bool {
        self.0
            .keys()
            .any(|number| number.trim_start_matches('+') == digits)
    }

    /// Each number, with whether it is hidden.
    pub fn iter(&self) -> impl Iterator<Item = (&str, bool)> {
        self.0
            .iter()
            .map(|(number, is_hidden)| (&**number, *is_hidden))
    }

    /// The form in a message.
    #[must_use]
    pub fn to_map<M: FromIterator<(String, bool)>>(&self) -> M {
        self.iter()
            .map(|(number, is_hidden)| (number.to_owned(), is_hidden))
            .collect()
    }

    /// Reads the output of [`Self::to_map`].
    pub fn from_map<'a>(map: impl IntoIterator<Item = (&'a String, &'a bool)>) -> Self {
        Self(
            map.into_iter()
                .take(MAX_PARTIES)
                .map(|(number, is_hidden)| (number.as_str().into(), *is_hidden))
                .collect(),
        )
    }
}

impl fmt::Debug for PartyNumbers {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "[{} parties]", self.0.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_dialled_numbers_are_parties() {
        let mut parties = PartyNumbers::default();
        // The caller, the called number, and 50 dialled ones.
        for number in 0..52 {
            parties.add(&format!("+49305550{number:03}"), None, false);
        }
        assert!(parties.contains("49305550051"));
    }

    #[test]
    fn spellings_are_one_party() {
        let home = CountryCode::try_new("DE").ok();
        let mut parties = PartyNumbers::default();
        parties.add("030 5550177", home, true);
        parties.add("0049305550177", None, false);
        parties.add_from_text("call_+49305550177_a1234567890", home);
        assert_eq!(Vec::from_iter(parties.iter()), [("+49305550177", true)]);
    }
}
