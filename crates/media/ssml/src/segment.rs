//! The pieces of a text, after its nested elements have been resolved.

use std::time::Duration;

use crate::say_as::{Interpretation, SayAs};
use crate::{Language, VoiceName};

/// A voice's own speed, in percent.
pub const NORMAL_RATE: u16 = 100;

/// The properties that an element passes on to its content.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct Style {
    pub(crate) language: Option<Language>,
    pub(crate) voice: Option<VoiceName>,
    pub(crate) rate: u16,
    pub(crate) gain_db: i8,
}

/// Words with one style and one interpretation, and the pause after them.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Segment {
    pub(crate) text: String,
    pub(crate) style: Style,
    pub(crate) say_as: SayAs,
    pub(crate) pause: Duration,
}

/// Segments that a voice speaks in one go, so that a sentence keeps its melody.
#[derive(Clone, Copy)]
pub struct Phrase<'a> {
    segments: &'a [Segment],
    last: &'a Segment,
}

impl Style {
    /// The language that is written, or else that of the voice.
    pub(crate) fn language(&self) -> Option<Language> {
        self.language
            .clone()
            .or_else(|| self.voice.as_ref()?.language())
    }
}

impl Default for Style {
    fn default() -> Self {
        Self {
            language: None,
            voice: None,
            rate: NORMAL_RATE,
            gain_db: 0,
        }
    }
}

impl Segment {
    /// The words, which may repeat those of a caller. Never log them.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// The attributes of one element from which [`SsmlBuilder`](crate::SsmlBuilder) makes this segment again.
    #[must_use]
    pub fn attributes(&self) -> Vec<(&'static str, String)> {
        let Style {
            language,
            voice,
            rate,
            gain_db,
        } = &self.style;
        let millis = self.pause.as_millis();
        let attributes = [
            ("lang", language.as_ref().map(Language::to_string)),
            ("name", voice.as_ref().map(VoiceName::to_string)),
            ("rate", (*rate != NORMAL_RATE).then(|| format!("{rate}%"))),
            ("volume", (*gain_db != 0).then(|| format!("{gain_db:+}dB"))),
            (
                "interpret-as",
                self.say_as.interpretation.name().map(str::to_owned),
            ),
            ("format", self.say_as.format.clone()),
            ("time", (millis > 0).then(|| format!("{millis}ms"))),
        ];
        attributes
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect()
    }

    pub(crate) fn with_text(&self, text: &str, pause: Duration) -> Self {
        Self {
            text: text.to_owned(),
            style: self.style.clone(),
            say_as: self.say_as.clone(),
            pause,
        }
    }

    pub(crate) fn is_plain(&self) -> bool {
        self.say_as.interpretation == Interpretation::Plain
    }

    /// Whether `next` belongs to the same phrase.
    pub(crate) fn runs_into(&self, next: &Self) -> bool {
        self.pause.is_zero() && self.style == next.style && !self.is_beep() && !next.is_beep()
    }

    fn is_beep(&self) -> bool {
        self.say_as.interpretation == Interpretation::Expletive
    }
}

impl<'a> Phrase<'a> {
    pub(crate) fn new(segments: &'a [Segment]) -> Option<Self> {
        let last = segments.last()?;
        Some(Self { segments, last })
    }

    /// The speed, 25 to 200 percent.
    #[must_use]
    pub fn rate(self) -> u16 {
        self.last.style.rate
    }

    /// The change of the volume, -96 to 6 dB.
    #[must_use]
    pub fn gain_db(self) -> i8 {
        self.last.style.gain_db
    }

    /// The silence after the words, at most 10 s.
    #[must_use]
    pub fn pause(self) -> Duration {
        self.last.pause
    }

    /// Whether a beep replaces the words.
    #[must_use]
    pub fn is_beep(self) -> bool {
        self.last.is_beep()
    }

    pub(crate) fn style(self) -> &'a Style {
        &self.last.style
    }

    pub(crate) fn segments(self) -> &'a [Segment] {
        self.segments
    }
}
