//! Recognises the data of one person in stores that keep texts, such as the bodies of webhooks.

use std::collections::BTreeSet;

use crate::{MIN_SEARCHED_LEN, PhoneNumber, ProjectId};

/// One person's number and ended calls.
#[derive(Clone)]
pub struct Erasure {
    project: ProjectId,
    number: PhoneNumber,
    ids: BTreeSet<String>,
    live: BTreeSet<String>,
}

impl Erasure {
    /// `number` is complete, with or without its leading `+`.
    #[must_use]
    pub fn new(number: &str) -> Self {
        Self {
            project: ProjectId::DEFAULT,
            number: PhoneNumber::new(number),
            ids: BTreeSet::new(),
            live: BTreeSet::new(),
        }
    }

    /// Erases in this project, and not in the default one.
    #[must_use]
    pub fn in_project(self, project: ProjectId) -> Self {
        Self { project, ..self }
    }

    /// The only project whose data may be erased.
    #[must_use]
    pub fn project(&self) -> ProjectId {
        self.project
    }

    /// The number without its leading `+`.
    #[must_use]
    pub fn number(&self) -> &str {
        self.number.as_str().trim_start_matches('+')
    }

    /// Adds the id of an ended call of the person, or of a room that is named after them.
    pub fn add_id(&mut self, id: impl Into<String>) {
        self.ids.insert(id.into());
    }

    /// Spares the data of a live call, by its id or the name of its room.
    pub fn spare(&mut self, name: impl Into<String>) {
        self.live.insert(name.into());
    }

    /// Whether a text has one of the ids as a word.
    #[must_use]
    pub fn has_id_in(&self, text: &str) -> bool {
        text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_')
            .any(|word| self.ids.contains(word))
    }

    /// Whether a text has the number, in national or international spelling.
    #[must_use]
    pub fn has_number_in(&self, text: &str) -> bool {
        // A name may have the number as a peer has written it, such as `1-415-5550177`.
        self.has_digits_in(text) || self.has_digits_in(&text.replace(['-', '.', '(', ')'], ""))
    }

    fn has_digits_in(&self, text: &str) -> bool {
        let national = self.number.significant_digits();
        national.len() >= MIN_SEARCHED_LEN
            && text.contains(national)
            && text
                .split(|letter: char| !letter.is_ascii_digit())
                .any(|digits| {
                    digits.ends_with(self.number())
                        || digits.trim_start_matches('0') == national.trim_start_matches('0')
                })
    }

    /// Whether a text must go. `owners` are the room and the call that it belongs to.
    pub fn covers<'a>(&self, text: &str, mut owners: impl Iterator<Item = &'a String>) -> bool {
        self.has_id_in(text)
            || (self.has_number_in(text) && !owners.any(|owner| self.live.contains(owner)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn erasure_covers_spellings_and_ids_but_no_live_call() {
        let mut erasure = Erasure::new("49305550177");
        erasure.add_id("SCL_a");
        erasure.spare("live");
        let covers = |text, room: &str| erasure.covers(text, [room.to_owned()].iter());
        assert!(covers("sip_030-555.0177", "ended") && covers("call_+49305550177_x", "ended"));
        assert!(!covers("+493055501778 +43305550177 SCL_ab", "ended"));
        assert!(!covers("+49305550177", "live") && covers("id:SCL_a", "live"));
    }
}
