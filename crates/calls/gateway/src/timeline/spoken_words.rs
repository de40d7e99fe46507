//! Keeps the recognised words of a caller out of the call's timeline.
//!
//! An application can repeat them in any form, so documents, queries and quotations are left out whole. The path of a URL and
//! the name of an element are needed to find a mistake. They stay if they are plain and have none of the words.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use tandem_model::{ApplicationStep, Digits, Transcript, WebhookUrl};
use tandem_tasks::lock;

/// The most distinct words that are kept for a call. An hour of conversation has about half as many.
const MAX_WORDS: usize = 2_048;
/// The longest text that is split into words, in bytes. Only the hand-off data of an application is longer.
const MAX_TEXT_LEN: usize = 8 << 10;
/// The most segments of a path that are shown. Each one is searched for all words.
const MAX_SEGMENTS: usize = 32;
/// The longest word that is kept, and the longest name that is shown, in bytes.
const MAX_NAME_LEN: usize = 48;
/// A shorter word is part of too many names, as "the" of "gather", so it only counts where it stands alone.
const MIN_INNER_WORD_LEN: usize = 4;
/// The marks after which an error quotes its peer, as for the name of an XML entity or the reason of a WebSocket's end.
const QUOTATION_MARKS: [&str; 4] = [" '", " \"", " `", " ("];

/// The words of one call, in memory only. Clones share them, so they also apply to a request or a bot that has begun earlier.
#[derive(Clone, Default)]
pub(crate) struct SpokenWords(Arc<Mutex<Words>>);

#[derive(Default)]
enum Words {
    /// The call has had no speech input.
    #[default]
    None,
    /// In lower case.
    Known(BTreeSet<String>),
    /// Any name may be one of them.
    Unknown,
}

impl SpokenWords {
    pub(crate) fn is_empty(&self) -> bool {
        matches!(*lock(&self.0), Words::None)
    }

    /// Stands for words that were recognised elsewhere: at a former gateway, or in the call that has dialled this one.
    pub(crate) fn unknown() -> Self {
        Self(Arc::new(Mutex::new(Words::Unknown)))
    }

    pub(super) fn add(&self, transcript: &Transcript) {
        let mut words = lock(&self.0);
        if transcript.reveal().len() > MAX_TEXT_LEN {
            *words = Words::Unknown;
        }
        let mut known = match &mut *words {
            Words::None => BTreeSet::new(),
            Words::Known(known) => std::mem::take(known),
            Words::Unknown => return,
        };
        known.extend(split(transcript.reveal()).filter(|word| word.len() <= MAX_NAME_LEN));
        *words = if known.len() <= MAX_WORDS {
            Words::Known(known)
        } else {
            Words::Unknown
        };
    }

    pub(super) fn removed_from(&self, mut step: ApplicationStep) -> ApplicationStep {
        let words = lock(&self.0);
        if matches!(*words, Words::None) {
            return step;
        }
        step.document = Box::default();
        step.url = words.shown_url(&step.url).into();
        step.detail = without_quotation(&step.detail).into();
        // Only an element with a line is named as the application has written it.
        if step.line.is_some() {
            step.element = words.shown_name(&step.element).into();
        }
        step
    }
}

impl Words {
    fn shown_url(&self, url: &str) -> String {
        let without_query = url.split(['?', '#']).next().unwrap_or_default();
        let mut parts = without_query.split('/');
        // The scheme, the gap between its slashes, and the server.
        let mut shown = Vec::from_iter(parts.by_ref().take(3));
        shown.extend(
            parts
                .by_ref()
                .take(MAX_SEGMENTS)
                .map(|segment| self.shown_name(segment)),
        );
        shown.extend(parts.next().map(|_| WebhookUrl::HIDDEN));
        shown.join("/")
    }

    fn shown_name<'a>(&self, name: &'a str) -> &'a str {
        let is_shown = match self {
            Self::None => true,
            Self::Known(words) => is_plain(name) && !has_any(name, words),
            Self::Unknown => name.is_empty(),
        };
        if is_shown { name } else { WebhookUrl::HIDDEN }
    }
}

/// Escapes could conceal a word, and digits could repeat a spoken number.
fn is_plain(name: &str) -> bool {
    name.len() <= MAX_NAME_LEN
        && name
            .chars()
            .all(|letter| letter.is_ascii_alphanumeric() || "-_.<> ".contains(letter))
        && Digits::Masked.mask(name) == name
}

fn has_any(name: &str, words: &BTreeSet<String>) -> bool {
    let name = name.to_lowercase();
    split(&name).any(|part| words.contains(&part))
        || words
            .iter()
            .any(|word| word.len() >= MIN_INNER_WORD_LEN && name.contains(word.as_str()))
}

fn split(text: &str) -> impl Iterator<Item = String> {
    text.split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
}

fn without_quotation(detail: &str) -> String {
    match QUOTATION_MARKS
        .into_iter()
        .filter_map(|mark| detail.find(mark))
        .min()
    {
        Some(start) => format!("{} {}", &detail[..start], WebhookUrl::HIDDEN),
        None => detail.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use tandem_model::StepKind;

    use super::*;

    fn spoken(text: &str) -> SpokenWords {
        let words = SpokenWords::default();
        words.add(&Transcript::new(text, None));
        words
    }

    fn request(target: &str) -> ApplicationStep {
        ApplicationStep {
            url: format!("http://a.test:81{target}").into(),
            ..ApplicationStep::new(StepKind::VoiceUrl)
        }
    }

    #[test]
    fn url_keeps_only_plain_names() {
        let words = spoken("No, the Rhubarb.");
        for (target, shown) in [
            ("/v2/gather/?rhubarb=1", "/v2/gather/"),
            ("?q=a/rhubarb", ""),
            ("/notes/said-no", "/notes/***"),
            ("/tts/youSaidRhubarb.mp3", "/tts/***"),
            ("/%72hubarb/47", "/***/***"),
        ] {
            assert_eq!(words.removed_from(request(target)), request(shown));
        }
    }

    #[test]
    fn too_many_words_hide_all_names() {
        let words = SpokenWords::default();
        for number in 0..=MAX_WORDS {
            words.add(&Transcript::new(number.to_string(), None));
        }
        words.add(&Transcript::new("more", None));

        assert_eq!(words.removed_from(request("/next")), request("/***"));
    }

    #[test]
    fn long_texts_and_paths_are_not_searched() {
        let words = spoken(&"a ".repeat(MAX_TEXT_LEN));
        assert_eq!(words.removed_from(request("/next")), request("/***"));

        let shown = spoken("no").removed_from(request(&"/a".repeat(2_000)));
        assert_eq!(shown, request(&("/a".repeat(MAX_SEGMENTS) + "/***")));
    }

    #[test]
    fn errors_do_not_quote_the_document() {
        for body in [
            "&rhubarb;",
            "<rhubarb>",
            "</rhubarb>",
            "<rhubarb:a/>",
            "<a rhubarb='' rhubarb=''/>",
        ] {
            let document = format!("<Response><Say>{body}</Say></Response>");
            let error = tandem_twiml::parse(&document, None).expect_err(body);
            let step = ApplicationStep {
                detail: error.problem.into(),
                line: error.line,
                element: error.element.unwrap_or_default().into(),
                document: document.into(),
                ..request("/")
            };

            assert_eq!(SpokenWords::default().removed_from(step.clone()), step);
            let shown = format!("{:?}", spoken("rhubarb").removed_from(step));
            assert!(!shown.contains("rhubarb"), "{shown}");
        }
    }
}
