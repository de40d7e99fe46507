//! Tells a person from an answering machine, by the rhythm of the greeting and by tones.
//!
//! A person says a word or two, and waits. A machine talks on. Nothing here understands words, so a receptionist's long
//! greeting counts as a machine.

#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_model::{AnsweredBy, MachineDetection};

use crate::beep::pure_pitch;
use crate::speech::FRAME;
use crate::tone::mean_power;
use crate::{BeepDetector, UtteranceDetector, UtteranceEdge, VoiceDetector, level_below};

/// The tone with which a fax machine answers (CED, ITU-T T.30 §4.1.1), with the error of one frame's measurement.
const FAX_ANSWER_HZ: RangeInclusive<f32> = 2_060.0..=2_140.0;
/// The tone of a fax machine that waits to send (CNG, §4.2).
const FAX_CALL_HZ: RangeInclusive<f32> = 1_062.0..=1_138.0;
/// 400 ms. The second of these tones lasts 500 ms.
const FAX_FRAMES: u16 = 20;
/// The three rising tones before a carrier's announcement (ITU-T E.180 §7).
const INFORMATION_TONES_HZ: [RangeInclusive<f32>; 3] =
    [900.0..=1_000.0, 1_350.0..=1_450.0, 1_750.0..=1_850.0];
/// 160 ms. Each lasts 260 ms or more.
const INFORMATION_FRAMES: u16 = 8;
/// The longest click of a connection. The greeting of a person is longer.
const MAX_CLICK: Duration = Duration::from_millis(140);
/// How much longer the silence at the end of a greeting must be. Many machines pause before their beep.
const BEEP_DELAY: Duration = Duration::from_secs(1);

/// Decides who has answered a call. It takes the callee's audio from the answer on.
pub struct MachineDetector {
    settings: MachineDetection,
    voice: VoiceDetector,
    greeting: UtteranceDetector,
    /// The beginning of the greeting, which `voice` has missed.
    onset_delay: Duration,
    beep: BeepDetector,
    tones: Tones,
    elapsed: Duration,
    /// The time since the greeting of a machine has last had speech; `None` until it is known to be a machine's.
    machine_silence: Option<Duration>,
}

/// Counts the frames of the tones that say more than speech.
#[derive(Default)]
struct Tones {
    fax_answer: u16,
    fax_call: u16,
    information: [u16; 3],
}

impl MachineDetector {
    #[must_use]
    pub fn new(settings: MachineDetection) -> Self {
        Self {
            settings,
            voice: VoiceDetector::default(),
            greeting: UtteranceDetector::new(settings.speech_end_threshold),
            onset_delay: Duration::ZERO,
            beep: BeepDetector::default(),
            tones: Tones::default(),
            elapsed: Duration::ZERO,
            machine_silence: None,
        }
    }

    /// Takes 20 ms of audio at `rate` hertz; no samples mean silence. Discard the detector after its result.
    pub fn detect(&mut self, samples: &[i16], rate: u32) -> Option<AnsweredBy> {
        self.elapsed += FRAME;
        self.by_tones(samples, rate)
            .or_else(|| self.by_rhythm(samples))
            .or_else(|| self.by_timeout())
    }

    fn by_tones(&mut self, samples: &[i16], rate: u32) -> Option<AnsweredBy> {
        self.tones
            .count(pure_pitch(samples, mean_power(samples), rate));
        // After a greeting, a tone at the pitch of CNG is a beep.
        let is_first_sound = self
            .greeting
            .length()
            .is_none_or(|length| length < FRAME * 2 * FAX_FRAMES.into());
        if self.tones.fax_answer >= FAX_FRAMES
            || (self.tones.fax_call >= FAX_FRAMES
                && is_first_sound
                && self.machine_silence.is_none())
        {
            return Some(AnsweredBy::Fax);
        }
        if self.tones.information[2] >= INFORMATION_FRAMES {
            return Some(self.machine(AnsweredBy::MachineEndOther));
        }
        // Music in the background has notes that sound like a beep.
        let level = self.beep.beep_level(samples, rate)?;
        self.voice
            .is_foreground(level)
            .then(|| self.machine(AnsweredBy::MachineEndBeep))
    }

    fn by_rhythm(&mut self, samples: &[i16]) -> Option<AnsweredBy> {
        let has_voice = self.voice.hears_voice(samples, level_below(samples));
        if let Some(silence) = &mut self.machine_silence {
            *silence = if has_voice {
                Duration::ZERO
            } else {
                *silence + FRAME
            };
            let has_ended = *silence >= self.settings.speech_end_threshold + BEEP_DELAY;
            return has_ended.then_some(AnsweredBy::MachineEndSilence);
        }
        match self.greeting.push(has_voice) {
            Some(UtteranceEdge::Began { .. }) => self.onset_delay = self.voice.onset_delay(),
            Some(UtteranceEdge::Ended { length, .. }) if self.onset_delay + length > MAX_CLICK => {
                return Some(AnsweredBy::Human);
            }
            Some(UtteranceEdge::Ended { .. }) | None => {}
        }
        if self.onset_delay + self.greeting.length()? < self.settings.speech_threshold {
            return None;
        }
        self.machine_silence = Some(Duration::ZERO);
        (!self.settings.awaits_message_end).then_some(AnsweredBy::MachineStart)
    }

    fn by_timeout(&self) -> Option<AnsweredBy> {
        let is_late = self.elapsed >= self.settings.timeout;
        if self.machine_silence.is_some() {
            return is_late.then_some(AnsweredBy::MachineEndOther);
        }
        let is_mute =
            self.greeting.length().is_none() && self.elapsed >= self.settings.silence_timeout;
        (is_late || is_mute).then_some(AnsweredBy::Unknown)
    }

    /// The result for a machine whose greeting has ended in this way.
    fn machine(&self, end: AnsweredBy) -> AnsweredBy {
        if self.settings.awaits_message_end {
            end
        } else {
            AnsweredBy::MachineStart
        }
    }
}

impl Tones {
    /// Takes the pitch of a frame that has only one.
    fn count(&mut self, hertz: Option<f32>) {
        let is_in = |band: &RangeInclusive<f32>| hertz.is_some_and(|hertz| band.contains(&hertz));
        // A single odd frame, as at a reversal of the phase (ITU-T V.25), does not end a tone.
        let follow = |frames: u16, band| {
            if is_in(band) {
                frames.saturating_add(1)
            } else {
                frames.saturating_sub(2)
            }
        };
        self.fax_answer = follow(self.fax_answer, &FAX_ANSWER_HZ);
        self.fax_call = follow(self.fax_call, &FAX_CALL_HZ);
        // Each of the three counts only after the one before it.
        let next = self
            .information
            .iter_mut()
            .zip(&INFORMATION_TONES_HZ)
            .find(|(frames, _)| **frames < INFORMATION_FRAMES);
        if let Some((frames, band)) = next {
            *frames = follow(*frames, band);
        }
    }
}
