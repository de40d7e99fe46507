//! The beep after the greeting of an answering machine: one pure and steady tone, followed by silence.
//!
//! A *frame* is 20 ms of audio. It is *pure* if one frequency has nearly all of its power. Pure frames of one pitch
//! form a `Tone`. When enough silence has followed, the tone counts as a beep if its pitch and length fit, it was
//! steady, and it was not part of a melody.

#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;

use crate::level::level_of_power;
use crate::tone::{mean_power, power, share};

/// Ringback and busy tones have 400 or 425 Hz (ITU-T E.180), and a fax machine answers with 2,100 Hz (ITU-T T.30).
const PITCHES_HZ: RangeInclusive<f32> = 433.0..=2_050.0;
/// Whole frames of a beep: 120 ms to 2.5 s. A voice rarely holds one harmonic for that long.
const FRAMES: RangeInclusive<u16> = 6..=125;
/// The most that the pitch of a frame may differ from that of the frame in which the tone began.
const MAX_DRIFT_HZ: f32 = 12.0;
/// The least share of a frame's power that the tone has. Each of the two tones of a key or of a US ringback has half.
const MIN_TONE_SHARE: f32 = 0.85;
/// The least mean power of a tone: -50 dBov.
const MIN_POWER: f32 = 10_000.0;
/// Silence has at most this share of the power of the tone before it: -15 dB.
const SILENCE_SHARE: f32 = 0.03;
/// Noise counts as silence up to this share: -10 dB.
const NOISE_SHARE: f32 = 0.1;
/// Frames between a tone and the silence or the next note, in which it fades, or which it only partly fills.
const MAX_FADING_FRAMES: u16 = 4;
/// The fewest pure frames for each frame that interrupts them. Two close tones beat, and look pure only at each peak.
const FRAMES_PER_GAP: u16 = 5;
/// Frames of silence that end a beep: 100 ms.
const SILENT_FRAMES: u16 = 5;
/// Some machines beep at 440 Hz, but the networks of France and China ring and are busy at 440 and 450 Hz (ITU-T E.180 Supplement 2).
const NETWORK_PITCHES_HZ: RangeInclusive<f32> = 433.0..=462.0;
/// The most frames of a beep at such a pitch: 800 ms. Ringback sounds for a second or more.
const MAX_FRAMES_AT_NETWORK_PITCH: u16 = 40;
/// Frames of silence that end it: 600 ms. A busy tone repeats sooner.
const SILENT_FRAMES_AT_NETWORK_PITCH: u16 = 30;

/// Detects the beep of an answering machine.
#[derive(Default)]
pub struct BeepDetector {
    /// The tone that sounds, or has just ended.
    tone: Option<Tone>,
}

pub(crate) struct Beep {
    /// In dB below full scale.
    pub(crate) level_below: u8,
    /// Whether some networks ring at its pitch.
    pub(crate) has_network_pitch: bool,
}

struct Tone {
    hertz: f32,
    /// The mean power of its loudest frame.
    power: f32,
    frames: u16,
    /// The frames between its pure ones.
    gaps: u16,
    /// Whether it directly follows another tone, as in music or in a special information tone (ITU-T E.180 §7).
    is_in_melody: bool,
    fading_frames: u16,
    silent_frames: u16,
}

impl BeepDetector {
    /// Takes 20 ms of audio at `rate` hertz; no samples mean silence. Returns `true` 100 ms after the end of a beep,
    /// or 600 ms if a busy tone has its pitch.
    pub fn detect(&mut self, samples: &[i16], rate: u32) -> bool {
        self.find_beep(samples, rate).is_some()
    }

    /// Like [`Self::detect`], but describes the beep.
    pub(crate) fn find_beep(&mut self, samples: &[i16], rate: u32) -> Option<Beep> {
        let mean = mean_power(samples);
        let pitch = pure_pitch(samples, mean, rate);
        // A soft beep is followed by the hiss of the line, while a note that fades stays pure.
        let silent_share = pitch.map_or(NOISE_SHARE, |_| SILENCE_SHARE);
        if let Some(tone) = &mut self.tone
            && mean <= tone.power * silent_share
        {
            tone.silent_frames += 1;
            let ended = self.tone.take_if(|tone| tone.has_ended());
            return ended.filter(Tone::is_beep).map(|tone| Beep {
                level_below: level_of_power(tone.power.into()),
                has_network_pitch: NETWORK_PITCHES_HZ.contains(&tone.hertz),
            });
        }
        match pitch {
            Some(hertz) => self.hear_tone(hertz, mean),
            None => self.hear_other_sound(),
        }
        None
    }

    fn hear_tone(&mut self, hertz: f32, power: f32) {
        if let Some(tone) = &mut self.tone
            && (tone.hertz - hertz).abs() <= MAX_DRIFT_HZ
        {
            tone.frames = tone.frames.saturating_add(1);
            tone.power = tone.power.max(power);
            tone.gaps = tone
                .gaps
                .saturating_add(tone.fading_frames + tone.silent_frames);
            tone.fading_frames = 0;
            tone.silent_frames = 0;
            return;
        }
        let is_note = |tone: &Tone| tone.frames >= *FRAMES.start() || tone.is_in_melody;
        self.tone = Some(Tone {
            hertz,
            power,
            frames: 1,
            gaps: 0,
            is_in_melody: self.tone.as_ref().is_some_and(is_note),
            fading_frames: 0,
            silent_frames: 0,
        });
    }

    fn hear_other_sound(&mut self) {
        if let Some(tone) = &mut self.tone {
            tone.fading_frames += 1;
        }
        self.tone
            .take_if(|tone| tone.fading_frames > MAX_FADING_FRAMES);
    }
}

impl Tone {
    fn has_ended(&self) -> bool {
        let silence = if NETWORK_PITCHES_HZ.contains(&self.hertz) {
            SILENT_FRAMES_AT_NETWORK_PITCH
        } else {
            SILENT_FRAMES
        };
        self.silent_frames >= silence
    }

    fn is_beep(&self) -> bool {
        let is_steady = self.gaps <= self.frames / FRAMES_PER_GAP;
        let is_ringback =
            NETWORK_PITCHES_HZ.contains(&self.hertz) && self.frames > MAX_FRAMES_AT_NETWORK_PITCH;
        is_steady
            && !is_ringback
            && PITCHES_HZ.contains(&self.hertz)
            && FRAMES.contains(&self.frames)
            && !self.is_in_melody
    }
}

/// The frequency of the frame in hertz, if it has only one. `mean` is its mean power.
pub(crate) fn pure_pitch(samples: &[i16], mean: f32, rate: u32) -> Option<f32> {
    if mean < MIN_POWER {
        return None;
    }
    let hertz = crossing_rate(samples, rate)?;
    (share(power(samples, hertz, rate), mean) >= MIN_TONE_SHARE).then_some(hertz)
}

/// The rising zero crossings in a second. For a sine that is its frequency, at less cost than a spectrum.
#[expect(
    clippy::cast_precision_loss,
    reason = "counts of samples and rates are small"
)]
fn crossing_rate(samples: &[i16], rate: u32) -> Option<f32> {
    let pairs = samples.windows(2).enumerate();
    let rising = pairs.filter(|(_, pair)| pair[0] < 0 && pair[1] >= 0);
    let mut times = rising.map(|(at, pair)| {
        let before = f32::from(pair[0]);
        at as f32 + before / (before - f32::from(pair[1]))
    });
    let first = times.next()?;
    let (last, periods) = times.zip(1_u16..).last()?;
    Some(f32::from(periods) * rate as f32 / (last - first))
}
