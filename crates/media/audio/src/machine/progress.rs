//! Recognises the call progress tones that a PBX or a forwarding service plays after it has answered: ringback, busy and dial tones.
//!
//! Their cadences differ from country to country, but nearly all lie in two narrow bands (ITU-T E.180 Supplement 2).

use std::ops::RangeInclusive;

use crate::conceal::dot;
use crate::level_below;
use crate::spectrum::{Analyser, BIN_HZ, Magnitudes};

/// 350 to 480 Hz, and the 620 Hz of the North American busy tone, with the width of a line in the spectrum.
const BANDS_HZ: [RangeInclusive<f32>; 2] = [310.0..=520.0, 580.0..=660.0];
/// The least share of a frame's power in these bands. A vowel has further harmonics.
const MIN_SHARE: f32 = 0.93;
/// A tone stays within 4 dB of its loudest frame.
const MIN_STEADY_SHARE: f32 = 0.4;
/// A tone is louder than -50 dBov.
const QUIETEST: u8 = 50;
/// The frames of the shortest burst: 160 ms. That of the congestion tone lasts 200 ms or more.
const MIN_BURST_FRAMES: u16 = 8;
/// Two close frequencies beat, and the tone of Japan swells 16 times a second. Such a dip ends no burst.
const MAX_GAP_FRAMES: u8 = 2;
/// A single burst that lasts 900 ms is too long for the beep of a mailbox.
const LONG_BURST_FRAMES: u16 = 45;

/// How sure it is that a frame belongs to a call progress tone.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum ProgressTone {
    /// The frame has other frequencies, or none.
    Absent,
    /// The frame has the spectrum of a tone, as a hummed syllable may too.
    Possible,
    /// A tone sounds, which may also be a low beep.
    Burst,
    /// The tone is long, or repeats.
    Certain,
}

pub(super) struct ProgressToneDetector {
    analyser: Analyser,
    /// The length of the present burst.
    frames: u16,
    /// That of its loudest frame.
    peak_power: f32,
    /// The frames since the last one with a tone.
    gap_frames: u8,
    has_sounded: bool,
}

impl ProgressToneDetector {
    pub(super) fn new() -> Self {
        Self {
            analyser: Analyser::new(),
            frames: 0,
            peak_power: 0.0,
            gap_frames: 0,
            has_sounded: false,
        }
    }

    /// Takes 20 ms at 8 kHz.
    pub(super) fn detect(&mut self, frame: &[i16]) -> ProgressTone {
        self.analyser.push(frame);
        let magnitudes = self.analyser.spectrum().magnitudes();
        let power = dot(&magnitudes, &magnitudes);
        let is_in_bands = power_in_bands(&magnitudes) >= MIN_SHARE * power;
        let is_loud = level_below(frame) <= QUIETEST && power >= MIN_STEADY_SHARE * self.peak_power;
        if !is_in_bands || !is_loud {
            self.gap_frames = self.gap_frames.saturating_add(1);
            if self.gap_frames > MAX_GAP_FRAMES {
                // A tone stops at once, while a note of music fades within its band.
                self.has_sounded |= self.frames >= MIN_BURST_FRAMES && !is_in_bands;
                self.end_burst();
            }
            return ProgressTone::Absent;
        }
        if self.frames > 0 {
            self.frames = self.frames.saturating_add(self.gap_frames.into());
        }
        self.gap_frames = 0;
        self.peak_power = self.peak_power.max(power);
        self.frames = self.frames.saturating_add(1);
        if self.frames < MIN_BURST_FRAMES {
            ProgressTone::Possible
        } else if self.frames < LONG_BURST_FRAMES && !self.has_sounded {
            ProgressTone::Burst
        } else {
            ProgressTone::Certain
        }
    }

    /// Whether a burst has ended since the last speech.
    pub(super) fn has_sounded(&self) -> bool {
        self.has_sounded
    }

    /// The latest frame is speech. The vowel of "two" may have the spectrum of a tone, and bursts with words between them are no cadence.
    pub(super) fn handle_speech(&mut self) {
        self.end_burst();
        self.has_sounded = false;
    }

    fn end_burst(&mut self) {
        self.frames = 0;
        self.peak_power = 0.0;
    }
}

fn power_in_bands(magnitudes: &Magnitudes) -> f32 {
    (0_u16..)
        .map(|bin| f32::from(bin) * BIN_HZ)
        .zip(magnitudes)
        .filter(|(hertz, _)| BANDS_HZ.iter().any(|band| band.contains(hertz)))
        .map(|(_, magnitude)| magnitude.powi(2))
        .sum()
}
