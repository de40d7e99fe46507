//! The plain text that a voice gets for a phrase.

use tandem_model::ReasonCode;

use crate::english::{self, ascii};
use crate::{Language, Phrase, spelling};

/// The input of a voice, and the notices for all that the caller will not hear as it was written.
#[derive(Default)]
pub struct Wording {
    text: String,
    notices: Vec<ReasonCode>,
}

impl Wording {
    /// Without a known language, only `<say-as>` is rewritten: the operator's voice need not be English.
    pub(crate) fn for_server(phrase: Phrase<'_>, language: Option<&Language>) -> Self {
        let assumed = language.cloned().unwrap_or_else(Language::us_english);
        let mut wording = Self::default();
        for segment in phrase.segments() {
            let text = segment.text();
            if segment.is_plain() && language.is_some_and(Language::is_english) {
                wording.push(&english::reading(text, &assumed));
            } else if segment.is_plain() {
                wording.push(&spelling::with_international_numbers(text));
            } else if let Some(reading) = segment.say_as.reading(text.trim(), &assumed) {
                wording.push(&reading);
            } else {
                wording.push(text);
                wording.add_notice(ReasonCode::SsmlIgnored);
            }
        }
        wording
    }

    /// The built-in voice reads every language as English, and knows only ASCII.
    pub(crate) fn for_built_in(phrase: Phrase<'_>, language: Option<Language>) -> Self {
        let language = language
            .filter(Language::is_english)
            .unwrap_or_else(Language::us_english);
        let mut wording = Self::for_server(phrase, Some(&language));
        let folded = ascii::fold(&wording.text, &language);
        wording.text = folded.text;
        if !folded.is_complete {
            wording.add_notice(ReasonCode::TextNotSpoken);
        }
        wording
    }

    /// The words, which may repeat those of a caller. Never log them.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The notices for the call's record.
    #[must_use]
    pub fn notices(&self) -> &[ReasonCode] {
        &self.notices
    }

    /// Whether it has only punctuation, like the full stop after an element. Servers reject such a text, or name the sign.
    pub(crate) fn is_silent(&self) -> bool {
        self.text
            .chars()
            .all(|sign| " .,;:!?-–—…\"'()。、！？".contains(sign))
    }

    pub(crate) fn add_notice(&mut self, notice: ReasonCode) {
        self.notices.push(notice);
    }

    fn push(&mut self, words: &str) {
        if !self.text.is_empty() && !words.starts_with(['.', ',', ';', ':', '!', '?']) {
            self.text.push(' ');
        }
        self.text.push_str(words.trim());
    }
}
