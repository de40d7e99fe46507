use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::voices::Voices;

/// Audio is complete when it is this old, because a media thread catches up on 200 ms after a stall.
pub(crate) const MEDIA_DELAY: Duration = Duration::from_millis(220);
pub(crate) const FRAME: Duration = Duration::from_millis(20);
/// Frames that may wait for a slow disk: 30 s, or 1 MB at 8 kHz and 6 MB at 48 kHz. Later ones are dropped.
const MAX_FRAMES: usize = 1_500;

/// 20 ms of the left and the right channel. Mono uses the left one.
pub(crate) type Frame = [Voices; 2];

/// Audio that waits to be written. Voices are placed by their time, so gaps and late speakers shift nothing.
pub(crate) struct Timeline {
    start: Instant,
    /// The number of frames before the first of `frames`.
    taken: usize,
    frames: VecDeque<Frame>,
    has_dropped: bool,
}

impl Timeline {
    pub(crate) fn new(start: Instant) -> Self {
        Self {
            start,
            taken: 0,
            frames: VecDeque::new(),
            has_dropped: false,
        }
    }

    /// Mixes a voice into channel 0 or 1.
    pub(crate) fn add(&mut self, channel: usize, at: Instant, samples: &[i16]) {
        let Some(index) = self.index(at) else { return };
        if index >= MAX_FRAMES {
            self.has_dropped = true;
            return;
        }
        if index >= self.frames.len() {
            self.frames.resize_with(index + 1, Frame::default);
        }
        self.frames[index][channel].add(samples);
    }

    /// Takes the next frame, if it has ended by `until`.
    pub(crate) fn pop(&mut self, until: Instant) -> Option<Frame> {
        self.index(until).filter(|ended| *ended > 0)?;
        self.taken += 1;
        Some(self.frames.pop_front().unwrap_or_default())
    }

    /// [`Self::pop`] for one track. Its frames arrive in order and nothing is mixed into them, so a queued frame is
    /// taken at once. Only silence waits for `until`.
    pub(crate) fn pop_single_voice(&mut self, until: Instant) -> Option<Frame> {
        let Some(frame) = self.frames.pop_front() else {
            return self.pop(until);
        };
        self.taken += 1;
        Some(frame)
    }

    /// The end of the latest frame.
    pub(crate) fn end(&self) -> Instant {
        let frames = u32::try_from(self.taken + self.frames.len()).unwrap_or(u32::MAX);
        self.start + FRAME * frames
    }

    /// Whether audio was lost because too much was waiting.
    pub(crate) fn has_dropped(&self) -> bool {
        self.has_dropped
    }

    /// `None` if the frame is before the start, or has been taken.
    fn index(&self, at: Instant) -> Option<usize> {
        let number = at.checked_duration_since(self.start)?.as_millis() / FRAME.as_millis();
        usize::try_from(number).ok()?.checked_sub(self.taken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::SampleRate;
    use crate::voices::Mixdown;

    fn first(voices: &Voices) -> i16 {
        Mixdown::new(SampleRate::NARROWBAND).mix(voices)[0]
    }

    #[test]
    fn voices_are_placed_by_time() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let mut timeline = Timeline::new(start);
        for (channel, ms, sample) in [
            (0, 47, 1),
            (1, 7, 30_000),
            (1, 7, 30_000),
            (0, 47, 2),
            (0, 87, 9),
        ] {
            timeline.add(channel, at(ms), &[sample; 160]);
        }
        let frames = std::iter::from_fn(|| timeline.pop(at(99)));
        let firsts: Vec<_> = frames
            .map(|[left, right]| (first(&left), first(&right)))
            .collect();
        assert_eq!(firsts, [(0, i16::MAX), (0, 0), (3, 0), (0, 0)]);
        // Too late for its frame.
        timeline.add(0, at(67), &[5; 160]);
        assert_eq!(timeline.pop(at(100)).map(|frame| first(&frame[0])), Some(9));
    }

    #[test]
    fn single_voice_does_not_wait() {
        let start = Instant::now();
        let mut timeline = Timeline::new(start);
        timeline.add(0, start + Duration::from_millis(27), &[5; 160]);
        let frames = std::iter::from_fn(|| timeline.pop_single_voice(start));
        let firsts: Vec<_> = frames.map(|[left, _]| first(&left)).collect();
        assert_eq!(firsts, [0, 5]);
    }

    #[test]
    fn waiting_audio_is_limited() {
        let start = Instant::now();
        let mut timeline = Timeline::new(start);
        timeline.add(0, start + Duration::from_secs(30), &[0; 160]);
        assert!(timeline.has_dropped() && timeline.frames.is_empty());
    }
}
