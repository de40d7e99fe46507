//! Finds received audio in the speech that was sent, whether or not the server has transcoded it.

use std::time::{Duration, SystemTime};

use crate::narrow::{FRAME, RATE};
use crate::tape::Sent;

/// The lowest normalised correlation of a recognised frame. Opus keeps the waveform of vowels, but not that of hisses.
const MIN_CORRELATION: f64 = 0.6;
/// The frames that a search compares. A single frame of a vowel would fit at each period of the pitch.
const SEARCH_FRAMES: usize = 10;
/// Frames in a row that are not recognised until the next search begins.
const MAX_MISSES: usize = 8;
/// A search takes milliseconds, and would fail again and again in the streams of an overloaded server.
const MAX_SEARCHES: usize = 5;
/// The longest delay that a search finds, in frames.
const MAX_DELAY_FRAMES: usize = 25;

/// All that one sender has sent, at 8 kHz.
pub struct Source {
    sent: Vec<Sent>,
    samples: Vec<i16>,
}

/// A received frame that was found in the source.
pub struct Match {
    /// The index of the frame among the received ones.
    pub index: usize,
    /// The index of its first sample in the source.
    pub position: usize,
    /// From sending to arrival, for a receiver that plays each packet at once. Includes the delay of codecs and filters.
    pub delay: Duration,
}

impl Source {
    /// `frames` has the decoded samples for each index in `sent`.
    pub fn new(sent: Vec<Sent>, frames: &[[i16; FRAME]]) -> Self {
        let samples = sent.iter().flat_map(|one| frames[one.frame]).collect();
        Self { sent, samples }
    }

    /// Follows a received stream through the source. `arrivals` has one time for each frame of `heard`.
    pub fn find(&self, heard: &[[i16; FRAME]], arrivals: &[SystemTime]) -> Vec<Match> {
        let mut matches = Vec::new();
        let mut expected = None;
        let mut misses = 0;
        let mut searches = 0;
        for (index, arrived_at) in arrivals.iter().enumerate() {
            let is_astray = index == 0 || (misses > 0 && misses % MAX_MISSES == 0);
            if is_astray && searches < MAX_SEARCHES {
                searches += 1;
                expected = self.search(&heard[index..], *arrived_at).or(expected);
            }
            let found = expected.and_then(|position| self.follow(&heard[index..], position));
            expected = found.or(expected).map(|position| position + FRAME);
            let Some(position) = found else {
                misses += 1;
                continue;
            };
            misses = 0;
            matches.push(Match {
                index,
                position,
                delay: self.delay(position, *arrived_at),
            });
        }
        matches
    }

    /// The position of the first frame if it is the expected one, or if the server has skipped or added a frame.
    fn follow(&self, heard: &[[i16; FRAME]], expected: usize) -> Option<usize> {
        let next = heard.get(..3)?.as_flattened();
        let positions = [expected.saturating_sub(FRAME), expected + FRAME, expected];
        let (position, _) = self.best(next, positions.into_iter())?;
        let correlation = self.correlation(&heard[0], position);
        // The step may come only after this frame.
        let is_better = correlation >= self.correlation(&heard[0], expected);
        (is_better && correlation >= MIN_CORRELATION).then_some(position)
    }

    fn search(&self, heard: &[[i16; FRAME]], arrived_at: SystemTime) -> Option<usize> {
        let next = heard.get(..SEARCH_FRAMES)?.as_flattened();
        let sent = self.sent.partition_point(|one| one.at <= arrived_at);
        let positions = sent.saturating_sub(MAX_DELAY_FRAMES) * FRAME..sent * FRAME;
        let (position, correlation) = self.best(next, positions)?;
        (correlation >= MIN_CORRELATION).then_some(position)
    }

    fn best(&self, heard: &[i16], positions: impl Iterator<Item = usize>) -> Option<(usize, f64)> {
        positions
            .map(|position| (position, self.correlation(heard, position)))
            .max_by(|(_, one), (_, other)| one.total_cmp(other))
    }

    fn correlation(&self, heard: &[i16], position: usize) -> f64 {
        let Some(source) = self.samples.get(position..position + heard.len()) else {
            return 0.0;
        };
        let energy = dot(heard, heard) * dot(source, source);
        dot(heard, source) / energy.sqrt().max(1.0)
    }

    fn delay(&self, position: usize, arrived_at: SystemTime) -> Duration {
        // The last sample belongs to the packet that the server had to wait for.
        let last = position + FRAME - 1;
        let shift = Duration::from_secs((FRAME - 1 - last % FRAME) as u64) / RATE;
        let delay = (arrived_at + shift).duration_since(self.sent[last / FRAME].at);
        delay.unwrap_or_default()
    }
}

fn dot(one: &[i16], other: &[i16]) -> f64 {
    // The shift keeps the sum of 2,048 products within 32 bits, which is several times as fast as 64.
    let product = |(a, b): (&i16, &i16)| i32::from(*a >> 6) * i32::from(*b >> 6);
    f64::from(one.iter().zip(other).map(product).sum::<i32>())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::speech::FRAME_TIME;

    #[test]
    fn delay_follows_a_shift_and_a_skipped_frame() {
        let noise = |_| std::array::from_fn(|_| rand::random());
        let frames: Vec<[i16; FRAME]> = (0..100).map(noise).collect();
        let time = |frame: usize| SystemTime::UNIX_EPOCH + FRAME_TIME * frame as u32;
        let sent = (0..100).map(|frame| Sent {
            at: time(frame),
            frame,
        });
        let source = Source::new(sent.collect(), &frames);
        // A filter delays by 40 samples, which are 5 ms, and the buffer shrinks from two frames to one.
        let (shifted, _) = frames.as_flattened()[FRAME - 40..].as_chunks();
        let heard = [&shifted[..40], &shifted[41..80]].concat();
        let arrivals: Vec<_> = (3..3 + heard.len()).map(time).collect();

        let matches = source.find(&heard, &arrivals);

        assert!(matches.len() >= heard.len() - 4);
        for one in matches {
            let expected_ms = if one.index < 40 { 45 } else { 25 };
            assert_eq!(one.delay, Duration::from_millis(expected_ms));
        }
    }
}
