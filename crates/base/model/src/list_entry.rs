//! The words that the lists of trunks, rules, accounts and keys have beside their values.
//!
//! In LiveKit's API an empty list matches everything. So a list that loses its last entry gets the entry [`NONE`]. Unlike a
//! flag beside the list, that entry survives every client that reads an object and sends it back.

use crate::{NumberBlock, PhoneNumber};

/// The only entry of a list that matches nothing.
pub const NONE: &str = "none";
/// The only entry of a list in a request that is meant to match everything. It is stored as an empty list.
pub const ANY: &str = "any";
/// The entry for all callers who withhold their number.
pub const WITHHELD: &str = "anonymous";

/// Carriers write these in place of a withheld number (RFC 3323 §4.1.1.3).
const WITHHELD_WORDS: [&str; 7] = [
    WITHHELD,
    "blocked",
    "private",
    "restricted",
    "unavailable",
    "unknown",
    "withheld",
];

/// ANONYMOUS, BLOCKED, RESTRICTED, UNAVAILABLE and UNKNOWN on a keypad, which some carriers send for a withheld number.
const KEYPAD_WORDS: [&str; 5] = [
    "266696687",
    "2562533",
    "7378742833",
    "86282452253",
    "8656696",
];

/// Whether the user in From is missing, or is a word in place of a withheld number.
#[must_use]
pub fn is_anonymous(caller: &str) -> bool {
    let caller = caller.trim();
    caller.is_empty()
        || WITHHELD_WORDS
            .iter()
            .any(|word| caller.eq_ignore_ascii_case(word))
}

/// Whether many callers share this text in place of their numbers.
#[must_use]
pub fn is_withheld(caller: &str) -> bool {
    let digits = caller.trim_start_matches('+');
    is_anonymous(digits)
        || digits.bytes().all(|digit| digit == b'0')
        || KEYPAD_WORDS.contains(&digits)
}

impl PhoneNumber {
    /// Whether this entry is [`NONE`].
    #[must_use]
    pub fn is_none(&self) -> bool {
        self.as_str() == NONE
    }

    /// Whether this entry of a list is a normalised number, or is a prefix or a range that has it.
    #[must_use]
    pub fn covers(&self, number: &str) -> bool {
        match NumberBlock::of(self) {
            Some(block) => block.contains(number),
            None => !self.is_none() && self.normalized() == number,
        }
    }
}
