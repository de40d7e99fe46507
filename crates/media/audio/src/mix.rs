use crate::frame::frame_len;
use crate::{PcmFrame, ROOM_RATE};

/// The sum of all voices in a room over 20 ms.
pub struct Mix {
    rate: u32,
    sum: Vec<i32>,
    voices: usize,
}

impl Default for Mix {
    fn default() -> Self {
        Self {
            rate: ROOM_RATE,
            sum: vec![0; frame_len(ROOM_RATE)],
            voices: 0,
        }
    }
}

impl Mix {
    /// Removes all voices, to begin 20 ms at `rate` hertz.
    pub fn begin(&mut self, rate: u32) {
        self.rate = rate;
        self.sum.clear();
        self.sum.resize(frame_len(rate), 0);
        self.voices = 0;
    }

    /// In hertz.
    #[must_use]
    pub fn rate(&self) -> u32 {
        self.rate
    }

    /// `voice` must have the rate of the mix.
    pub fn add(&mut self, voice: &[i16]) {
        debug_assert_eq!(voice.len(), self.sum.len());
        for (sum, sample) in self.sum.iter_mut().zip(voice) {
            *sum += i32::from(*sample);
        }
        self.voices += 1;
    }

    /// The number of voices added since [`begin`](Self::begin).
    #[must_use]
    pub fn voices(&self) -> usize {
        self.voices
    }

    /// The mix without the listener's own voice. Sums beyond 16 bits are clipped.
    #[must_use]
    pub fn minus(&self, own: Option<&[i16]>) -> PcmFrame {
        let mut heard = PcmFrame::silence(self.rate);
        match own {
            Some(own) => {
                for ((heard, sum), own) in heard.iter_mut().zip(&self.sum).zip(own) {
                    *heard = clipped(sum - i32::from(*own));
                }
            }
            None => {
                for (heard, sum) in heard.iter_mut().zip(&self.sum) {
                    *heard = clipped(*sum);
                }
            }
        }
        heard
    }
}

#[expect(clippy::cast_possible_truncation, reason = "the clamp makes it fit")]
fn clipped(sample: i32) -> i16 {
    sample.clamp(i32::from(i16::MIN), i32::from(i16::MAX)) as i16
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ROOM_FRAME;

    #[test]
    fn mix_excludes_own_voice_and_clips() {
        let mut mix = Mix::default();
        mix.add(&[100; ROOM_FRAME]);
        mix.add(&[i16::MAX; ROOM_FRAME]);
        mix.add(&[i16::MAX; ROOM_FRAME]);
        assert_eq!(mix.minus(Some(&[100; ROOM_FRAME]))[0], i16::MAX);
        mix.begin(8_000);
        mix.add(&[100; 160]);
        mix.add(&[-7; 160]);
        assert_eq!(*mix.minus(Some(&[100; 160])), [-7; 160]);
        assert_eq!(*mix.minus(None), [93; 160]);
    }
}
