//! The meaning of SSML's elements and attributes (SSML 1.1 §3), with the ranges of Twilio's voices.

use std::time::Duration;

use crate::say_as::{Interpretation, SayAs};
use crate::segment::Style;
use crate::{Language, Segment, VoiceName};

const CLAUSE_PAUSE: Duration = Duration::from_millis(200);
const SENTENCE_PAUSE: Duration = Duration::from_millis(400);
const PARAGRAPH_PAUSE: Duration = Duration::from_millis(800);
const MAX_PAUSE: Duration = Duration::from_secs(10);
/// The lowest `speed` of OpenAI's API, in percent.
const MIN_RATE: f32 = 25.0;
const MAX_RATE: f32 = 200.0;
/// Nothing is left of samples with 16 bits.
const SILENT_DB: f32 = -96.0;
/// More would clip most voices.
const MAX_GAIN_DB: f32 = 6.0;
const MAX_FORMAT_LEN: usize = 16;

/// Takes the elements, attributes and words of a text in their order. It converts into a [`SpokenText`](crate::SpokenText).
///
/// Every supported element takes every attribute, so one element is enough to save a [`Segment`].
#[derive(Default)]
pub struct SsmlBuilder {
    segments: Vec<Segment>,
    scope: Scope,
    outer_scopes: Vec<Scope>,
}

/// The state inside one element.
#[derive(Clone, Default)]
struct Scope {
    style: Style,
    say_as: SayAs,
    /// Whether an alias has replaced the content.
    is_replaced: bool,
    end: End,
}

/// The silence at the end of an element.
#[derive(Clone, Copy, Default)]
enum End {
    #[default]
    Seamless,
    /// Adds to a pause before it.
    Break(Duration),
    /// Merges with a pause before it, as when a sentence and its paragraph end together.
    Boundary(Duration),
}

impl SsmlBuilder {
    /// Begins an element, and returns whether it is supported. The content of any other is spoken too, and it must be closed.
    pub fn open(&mut self, element: &str) -> bool {
        self.outer_scopes.push(self.scope.clone());
        self.scope.end = End::Seamless;
        match element {
            "break" => self.scope.end = End::Break(CLAUSE_PAUSE),
            "s" => self.open_block(SENTENCE_PAUSE),
            "p" => self.open_block(PARAGRAPH_PAUSE),
            "emphasis" => return self.set("level", "moderate"),
            "speak" | "voice" | "lang" | "prosody" | "say-as" | "sub" | "w" => {}
            _ => return false,
        }
        true
    }

    /// Applies an attribute, named without its prefix, to the open element, or else to the whole text. Returns whether it is honoured.
    pub fn set(&mut self, attribute: &str, value: &str) -> bool {
        self.try_set(attribute, value.trim()).is_some()
    }

    /// Adds words. Each run of white space becomes one blank.
    pub fn text(&mut self, text: &str) {
        if self.scope.is_replaced {
            return;
        }
        if text.starts_with(char::is_whitespace) {
            self.add_blank();
        }
        let segment = Segment {
            text: Vec::from_iter(text.split_whitespace()).join(" "),
            style: self.scope.style.clone(),
            say_as: self.scope.say_as.clone(),
            pause: Duration::ZERO,
        };
        if segment.text.is_empty() {
            return;
        }
        match self.segments.last_mut() {
            Some(last) if last.is_plain() && segment.is_plain() && last.runs_into(&segment) => {
                last.text.push_str(&segment.text)
            }
            _ => self.segments.push(segment),
        }
        if text.ends_with(char::is_whitespace) {
            self.add_blank();
        }
    }

    /// Ends the open element, if there is one.
    pub fn close(&mut self) {
        let Some(outer) = self.outer_scopes.pop() else {
            return;
        };
        match std::mem::replace(&mut self.scope, outer).end {
            End::Seamless => {}
            End::Break(pause) => self.add_break(pause),
            End::Boundary(pause) => self.add_boundary(pause),
        }
    }

    pub(crate) fn into_segments(mut self) -> Vec<Segment> {
        if let Some(last) = self.segments.last_mut() {
            last.text.truncate(last.text.trim_end().len());
        }
        self.segments
    }

    fn try_set(&mut self, attribute: &str, value: &str) -> Option<()> {
        match attribute {
            // `multi` asks the voice to detect the language.
            "lang" if value == "multi" => self.scope.style.language = None,
            "lang" => self.set_language(value.parse().ok()?),
            "name" => self.scope.style.voice = Some(VoiceName::new(value)),
            "rate" => self.set_rate(rate_percent(value)?),
            "volume" => self.set_gain(gain_db(value)?),
            "level" => self.set_emphasis(value)?,
            "interpret-as" => self.scope.say_as.interpretation = Interpretation::from_name(value)?,
            "format" if value.len() <= MAX_FORMAT_LEN => {
                self.scope.say_as.format = Some(value.to_ascii_lowercase())
            }
            "alias" => {
                self.text(value);
                self.scope.is_replaced = true;
            }
            "strength" => self.set_strength(strength(value)?),
            "time" => {
                let pause = time(value)?;
                self.scope.end = End::Break(pause.min(MAX_PAUSE));
                return (pause <= MAX_PAUSE).then_some(());
            }
            "pitch" if matches!(value, "default" | "medium") => {}
            "version" | "xmlns" => {}
            _ => return None,
        }
        Some(())
    }

    fn set_language(&mut self, language: Language) {
        let style = &mut self.scope.style;
        // The voice around a foreign word would read it by the rules of its own language.
        if style
            .language()
            .is_some_and(|outer| !outer.is_like(&language))
        {
            style.voice = None;
        }
        style.language = Some(language);
    }

    fn set_rate(&mut self, percent: f32) {
        self.scope.style.rate = percent.clamp(MIN_RATE, MAX_RATE).round() as u16;
    }

    fn set_gain(&mut self, db: f32) {
        self.scope.style.gain_db = db.clamp(SILENT_DB, MAX_GAIN_DB).round() as i8;
    }

    /// As with Amazon's voices, emphasis is slower and louder.
    fn set_emphasis(&mut self, level: &str) -> Option<()> {
        let steps = match level {
            "strong" => 2.0,
            "moderate" => 1.0,
            "none" => 0.0,
            "reduced" => -1.0,
            _ => return None,
        };
        let Style { rate, gain_db, .. } = self.outer_scopes.last()?.style;
        self.set_rate(f32::from(rate) - 10.0 * steps);
        self.set_gain(f32::from(gain_db) + 2.0 * steps);
        Some(())
    }

    /// Only replaces the default, because `time` takes precedence (SSML 1.1 §3.2.3).
    fn set_strength(&mut self, pause: Duration) {
        if matches!(self.scope.end, End::Break(present) if present == CLAUSE_PAUSE) {
            self.scope.end = End::Break(pause);
        }
    }

    fn open_block(&mut self, pause: Duration) {
        self.add_boundary(pause);
        self.scope.end = End::Boundary(pause);
    }

    fn add_blank(&mut self) {
        if let Some(last) = self.segments.last_mut()
            && last.text.ends_with(|letter: char| letter != ' ')
        {
            last.text.push(' ');
        }
    }

    fn add_break(&mut self, pause: Duration) {
        self.add_blank();
        match self.segments.last_mut() {
            Some(last) if last.pause.is_zero() => last.pause = pause,
            _ if pause.is_zero() => {}
            _ => self.segments.push(Segment {
                pause,
                ..Segment::default()
            }),
        }
    }

    fn add_boundary(&mut self, pause: Duration) {
        self.add_blank();
        if let Some(last) = self.segments.last_mut() {
            last.pause = last.pause.max(pause);
        }
    }
}

fn rate_percent(value: &str) -> Option<f32> {
    Some(match value {
        "x-slow" => 60.0,
        "slow" => 80.0,
        "medium" | "default" => 100.0,
        "fast" => 125.0,
        "x-fast" => 150.0,
        _ if value.starts_with(['+', '-']) => 100.0 + quantity(value, "%")?,
        _ if value.ends_with('%') => quantity(value, "%")?,
        _ => 100.0 * quantity(value, "")?,
    })
}

fn gain_db(value: &str) -> Option<f32> {
    Some(match value {
        "silent" => SILENT_DB,
        "x-soft" => -12.0,
        "soft" => -6.0,
        "medium" | "default" => 0.0,
        "loud" => 3.0,
        "x-loud" => MAX_GAIN_DB,
        _ => quantity(value, "dB")?,
    })
}

fn strength(value: &str) -> Option<Duration> {
    match value {
        "none" | "x-weak" => Some(Duration::ZERO),
        "weak" | "medium" => Some(CLAUSE_PAUSE),
        "strong" => Some(SENTENCE_PAUSE),
        "x-strong" => Some(PARAGRAPH_PAUSE),
        _ => None,
    }
}

fn time(value: &str) -> Option<Duration> {
    let millis = quantity(value, "ms").or_else(|| Some(1_000.0 * quantity(value, "s")?))?;
    (millis >= 0.0).then(|| Duration::from_millis(millis.round() as u64))
}

fn quantity(value: &str, unit: &str) -> Option<f32> {
    let number: f32 = value.strip_suffix(unit)?.trim().parse().ok()?;
    number.is_finite().then_some(number)
}
