//! A text to speak, and its division into prompts.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use tandem_model::ReasonCode;

use crate::{Phrase, Segment, SsmlBuilder, markup};

/// The longest part of a text that is spoken at once, in bytes.
const MAX_PART_LEN: usize = 400;
/// The same for the beginning of a longer passage, so that it is heard as soon as a short one.
const MAX_FIRST_PART_LEN: usize = 120;
/// The most phrases of a part. Each is one request to a speech server, and may end in a long pause.
const MAX_PART_PHRASES: usize = 4;

/// The content of a `<Say>`, or a clause of a reply. It may repeat a caller's words, so `Debug` hides it. Clones are cheap.
#[derive(Clone, PartialEq, Eq)]
pub struct SpokenText {
    segments: Arc<[Segment]>,
    notice: Option<ReasonCode>,
}

impl SpokenText {
    /// Reads a text that may have SSML tags. These need not be balanced, and any other `<` or `&` is text.
    #[must_use]
    pub fn from_markup(text: &str, language: Option<&str>, voice: Option<&str>) -> Self {
        let mut builder = SsmlBuilder::default();
        let mut is_honoured = language.is_none_or(|language| builder.set("lang", language));
        is_honoured &= voice.is_none_or(|voice| builder.set("name", voice));
        is_honoured &= markup::read(text, &mut builder);
        Self {
            notice: (!is_honoured).then_some(ReasonCode::SsmlIgnored),
            ..Self::from(builder)
        }
    }

    /// Whether it has neither words nor pauses.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.segments.is_empty()
    }

    /// The words without their markup. Never log them.
    #[must_use]
    pub fn to_plain(&self) -> String {
        self.segments.iter().map(Segment::text).collect()
    }

    /// The notice for tags that [`Self::from_markup`] has ignored.
    #[must_use]
    pub fn notice(&self) -> Option<ReasonCode> {
        self.notice
    }

    /// The pieces from which a saved text is built again.
    #[must_use]
    pub fn segments(&self) -> &[Segment] {
        &self.segments
    }

    /// The phrases, in the order in which they are heard.
    #[must_use]
    pub fn phrases(&self) -> Vec<Phrase<'_>> {
        self.segments
            .chunk_by(Segment::runs_into)
            .filter_map(Phrase::new)
            .collect()
    }

    /// At least one text, each short enough for one prompt. A long text is cut after its sentences, or else between its words.
    #[must_use]
    pub fn parts(&self) -> Vec<Self> {
        let mut parts = Vec::new();
        let mut part = Vec::new();
        for segment in self.segments.iter() {
            for (index, piece) in pieces(segment).into_iter().enumerate() {
                if index > 0 || !has_room(&part, &piece) {
                    parts.push(self.with_segments(std::mem::take(&mut part)));
                }
                part.push(piece);
            }
        }
        parts.push(self.with_segments(part));
        parts
    }

    fn with_segments(&self, segments: Vec<Segment>) -> Self {
        Self {
            segments: segments.into(),
            notice: self.notice,
        }
    }
}

impl From<SsmlBuilder> for SpokenText {
    fn from(builder: SsmlBuilder) -> Self {
        Self {
            segments: builder.into_segments().into(),
            notice: None,
        }
    }
}

impl From<&str> for SpokenText {
    /// Takes a text without markup, for the default voice.
    fn from(text: &str) -> Self {
        let mut builder = SsmlBuilder::default();
        builder.text(text);
        builder.into()
    }
}

impl fmt::Debug for SpokenText {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SpokenText").finish_non_exhaustive()
    }
}

fn has_room(part: &[Segment], next: &Segment) -> bool {
    let len: usize = part.iter().map(|segment| segment.text.len()).sum();
    let continues_phrase = part.last().is_some_and(|last| last.runs_into(next));
    len + next.text.len() <= MAX_PART_LEN
        && (continues_phrase || part.chunk_by(Segment::runs_into).count() < MAX_PART_PHRASES)
}

fn pieces(segment: &Segment) -> Vec<Segment> {
    let mut pieces = Vec::new();
    let mut rest = segment.text();
    let mut max_len = MAX_FIRST_PART_LEN;
    while rest.len() > MAX_PART_LEN {
        let head = &rest[..rest.floor_char_boundary(max_len)];
        let after = |mark: &str| Some(head.rfind(mark)? + mark.len());
        let sentence = [". ", "? ", "! ", "。"].into_iter().filter_map(after).max();
        let end = sentence.or_else(|| after(" ")).unwrap_or(head.len());
        pieces.push(segment.with_text(&rest[..end], Duration::ZERO));
        rest = &rest[end..];
        max_len = MAX_PART_LEN;
    }
    pieces.push(segment.with_text(rest, segment.pause));
    pieces
}
