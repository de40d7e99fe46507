//! Chooses the voice for a phrase.

use std::collections::BTreeSet;

use tandem_model::ReasonCode;

use crate::english::ascii::has_foreign_script;
use crate::{Language, Phrase, SpokenText, VoiceName, Wording};

/// The table from languages and Twilio's voices to the voices `V` of speech servers. By default, the built-in voice speaks everything.
#[derive(Clone, Debug)]
pub struct Voices<V> {
    default: Option<V>,
    default_language: Option<Language>,
    is_multilingual: bool,
    rows: Vec<Row<V>>,
}

#[derive(Clone, Debug)]
struct Row<V> {
    language: Option<Language>,
    name: Option<VoiceName>,
    voice: V,
}

/// How well a voice suits a phrase. An earlier field outweighs all later ones.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Suitability {
    speaks_language: bool,
    name: Agreement,
    region: Agreement,
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Agreement {
    Different,
    Unspecified,
    Equal,
}

impl<V> Voices<V> {
    /// `default` speaks where no row suits better. `default_language` is its language, and that of texts which name none.
    #[must_use]
    pub fn new(default: Option<V>, default_language: Option<Language>) -> Self {
        Self {
            default,
            default_language,
            is_multilingual: false,
            rows: Vec::new(),
        }
    }

    /// Declares that the servers' voices speak every language, so that a language needs no row.
    #[must_use]
    pub fn with_multilingual(self, is_multilingual: bool) -> Self {
        Self {
            is_multilingual,
            ..self
        }
    }

    /// Adds a row. Without `language`, it has the one that `name` implies, or else the default. Of equal rows, the first applies.
    pub fn add(&mut self, language: Option<Language>, name: Option<VoiceName>, voice: V) {
        let language = language.or_else(|| name.as_ref()?.language());
        self.rows.push(Row {
            language,
            name,
            voice,
        });
    }

    /// The same table without URLs and keys, which is enough for [`Self::notices`].
    #[must_use]
    pub fn without_servers(self) -> Voices<()> {
        let mut table = Voices::new(self.default.map(drop), self.default_language)
            .with_multilingual(self.is_multilingual);
        for row in self.rows {
            table.add(row.language, row.name, ());
        }
        table
    }

    /// The voice for a phrase, with `None` for the built-in one, and its input.
    #[must_use]
    pub fn choose(&self, phrase: Phrase<'_>) -> (Option<&V>, Wording) {
        let language = self.language(phrase);
        let wording = Wording::for_server(phrase, language.as_ref());
        if wording.is_silent() {
            return (None, Wording::default());
        }
        let language = language.unwrap_or_else(Language::us_english);
        let Some((suitability, voice)) = self.best(&language, phrase.style().voice.as_ref()) else {
            return (
                None,
                noting_voice(self.built_in_wording(phrase), language.is_english()),
            );
        };
        let is_mislabelled = language.is_english() && has_foreign_script(wording.text());
        let can_speak = self.is_multilingual || (suitability.speaks_language && !is_mislabelled);
        (Some(voice), noting_voice(wording, can_speak))
    }

    /// The input of the built-in voice, for when the chosen server has failed.
    #[must_use]
    pub fn built_in_wording(&self, phrase: Phrase<'_>) -> Wording {
        Wording::for_built_in(phrase, self.language(phrase))
    }

    /// The notices that a call would get for this text while all servers work.
    #[must_use]
    pub fn notices(&self, text: &SpokenText) -> BTreeSet<ReasonCode> {
        let mut notices = BTreeSet::from_iter(text.notice());
        for phrase in text.phrases() {
            let (_, wording) = self.choose(phrase);
            notices.extend(wording.notices());
        }
        notices
    }

    fn language(&self, phrase: Phrase<'_>) -> Option<Language> {
        let style = phrase.style();
        let named_row = self
            .rows
            .iter()
            .find(|row| row.name.is_some() && row.name == style.voice);
        // Twilio's own voices speak many languages, so a row of theirs says nothing about a text.
        let is_generic = style.voice.as_ref().is_some_and(VoiceName::is_generic);
        style
            .language()
            .or_else(|| named_row.filter(|_| !is_generic)?.language.clone())
            .or_else(|| self.default_language.clone())
    }

    fn best(&self, language: &Language, name: Option<&VoiceName>) -> Option<(Suitability, &V)> {
        let suitability = |own_language: Option<&Language>, own_name: Option<&VoiceName>| {
            let spoken = own_language.or(self.default_language.as_ref());
            Suitability {
                speaks_language: spoken
                    .map_or(language.is_english(), |spoken| spoken.is_like(language)),
                name: Agreement::new(own_name, name),
                region: Agreement::new(own_language.filter(|own| own.has_region()), Some(language)),
            }
        };
        self.rows
            .iter()
            .map(|row| {
                (
                    suitability(row.language.as_ref(), row.name.as_ref()),
                    &row.voice,
                )
            })
            .filter(|(row, _)| row.speaks_language || row.name == Agreement::Equal)
            .chain(
                self.default
                    .iter()
                    .map(|voice| (suitability(None, None), voice)),
            )
            // `max_by` returns the last of equals.
            .rev()
            .max_by(|(one, _), (other, _)| one.cmp(other))
    }
}

impl<V> Default for Voices<V> {
    fn default() -> Self {
        Self::new(None, None)
    }
}

impl Agreement {
    fn new<T: PartialEq>(own: Option<&T>, wanted: Option<&T>) -> Self {
        match own {
            None => Self::Unspecified,
            Some(_) if own == wanted => Self::Equal,
            Some(_) => Self::Different,
        }
    }
}

fn noting_voice(mut wording: Wording, speaks_language: bool) -> Wording {
    if !speaks_language {
        wording.add_notice(ReasonCode::VoiceMissing);
    }
    wording
}
