//! Joins frames with speech into utterances.

use std::time::Duration;

use crate::speech::FRAME;

/// Frames with speech that begin an utterance. A click has fewer.
const MIN_VOICED_FRAMES: u32 = 4;
/// After this silence, a sound that has not become an utterance is forgotten.
const CLICK_PAUSE: Duration = Duration::from_millis(200);

/// Finds the beginnings and ends of utterances, in frames of 20 ms.
#[derive(Clone, Copy, Debug)]
pub struct UtteranceDetector {
    min_pause: Duration,
    voiced_frames: u32,
    /// From the first frame with speech to the end of the latest.
    length: Duration,
    silence: Duration,
}

/// The beginning or the end of an utterance, which was `age` ago.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum UtteranceEdge {
    Began { age: Duration },
    Ended { age: Duration, length: Duration },
}

impl UtteranceDetector {
    /// A silence of `min_pause` ends an utterance.
    #[must_use]
    pub fn new(min_pause: Duration) -> Self {
        Self {
            min_pause,
            voiced_frames: 0,
            length: Duration::ZERO,
            silence: Duration::ZERO,
        }
    }

    /// Takes the next frame.
    pub fn push(&mut self, has_voice: bool) -> Option<UtteranceEdge> {
        if has_voice {
            self.length += std::mem::take(&mut self.silence) + FRAME;
            self.voiced_frames = self.voiced_frames.saturating_add(1);
            let age = self.length;
            return (self.voiced_frames == MIN_VOICED_FRAMES)
                .then_some(UtteranceEdge::Began { age });
        }
        if self.voiced_frames == 0 {
            return None;
        }
        self.silence += FRAME;
        let length = self.length();
        let age = self.silence;
        if age < length.map_or(CLICK_PAUSE, |_| self.min_pause) {
            return None;
        }
        *self = Self::new(self.min_pause);
        length.map(|length| UtteranceEdge::Ended { age, length })
    }

    /// The length of the present utterance so far; `None` between two.
    #[must_use]
    pub fn length(&self) -> Option<Duration> {
        (self.voiced_frames >= MIN_VOICED_FRAMES).then_some(self.length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// `#` is a frame with speech.
    fn edges(frames: &str) -> Vec<UtteranceEdge> {
        let mut detector = UtteranceDetector::new(FRAME * 12);
        frames
            .chars()
            .filter_map(|frame| detector.push(frame == '#'))
            .collect()
    }

    #[test]
    fn short_gaps_belong_to_the_utterance() {
        let began = UtteranceEdge::Began { age: FRAME * 5 };
        let ended = UtteranceEdge::Ended {
            age: FRAME * 12,
            length: FRAME * 17,
        };

        assert_eq!(edges("..##.##...........#............."), [began, ended]);
    }

    #[test]
    fn clicks_are_no_utterance() {
        assert_eq!(edges("##..........##..........##............"), []);
    }
}
