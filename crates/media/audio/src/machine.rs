//! Tells a person from an answering machine, by the rhythm of the greeting and by tones.
//!
//! A person says a word or two, and waits. A machine talks on. Nothing here understands words, so a receptionist's long
//! greeting counts as a machine. A PBX or a forwarding service may answer first, and then ring the phone. Only the greeting
//! after its tones is judged.

mod progress;
#[cfg(test)]
mod tests;

use std::ops::RangeInclusive;
use std::time::Duration;

use tandem_model::{AnsweredBy, MachineDetection};

use self::progress::{ProgressTone, ProgressToneDetector};
use crate::beep::pure_pitch;
use crate::classifier::{SoundClass, SpeechClassifier};
use crate::speech::FRAME;
use crate::tone::mean_power;
use crate::{BeepDetector, PcmFrame, RateConverter, UtteranceDetector, UtteranceEdge};

/// All detectors work at this rate, in hertz.
const RATE: u32 = 8_000;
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
/// How much longer the silence at the end of a greeting must be. Many machines pause before their beep.
const BEEP_DELAY: Duration = Duration::from_secs(1);
/// The longest silence between two rings (ITU-T E.180 §4). The phone may be answered at its end.
const MAX_RING_PAUSE: Duration = Duration::from_secs(5);

/// Decides who has answered a call. It takes the callee's audio from the answer on.
pub struct MachineDetector {
    settings: MachineDetection,
    converter: RateConverter,
    classifier: SpeechClassifier,
    greeting: UtteranceDetector,
    /// The beginning of the greeting, which `classifier` has missed.
    onset_delay: Duration,
    beep: BeepDetector,
    tones: Tones,
    progress: ProgressToneDetector,
    elapsed: Duration,
    /// The value of `elapsed` at which the detector gives up, unless a greeting has begun.
    silence_deadline: Duration,
    /// The result at that time.
    result_in_silence: AnsweredBy,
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
            converter: RateConverter::default(),
            classifier: SpeechClassifier::default(),
            greeting: UtteranceDetector::new(settings.speech_end_threshold),
            onset_delay: Duration::ZERO,
            beep: BeepDetector::default(),
            tones: Tones::default(),
            progress: ProgressToneDetector::new(),
            elapsed: Duration::ZERO,
            silence_deadline: settings.silence_timeout,
            result_in_silence: AnsweredBy::Unknown,
            machine_silence: None,
        }
    }

    /// Takes the next frame. Discard the detector after its result.
    pub fn detect(&mut self, mut frame: PcmFrame) -> Option<AnsweredBy> {
        self.converter.convert(&mut frame, RATE);
        self.elapsed += FRAME;
        self.by_tones(&frame)
            .or_else(|| self.by_speech(&frame))
            .or_else(|| self.by_timeout())
    }

    fn by_tones(&mut self, samples: &[i16]) -> Option<AnsweredBy> {
        self.tones
            .count(pure_pitch(samples, mean_power(samples), RATE));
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
        let beep = self.beep.find_beep(samples, RATE)?;
        // Music in the background has notes that sound like a beep.
        let is_foreground = self.classifier.is_foreground(beep.level_below);
        // The answer cuts the first or the last ring short, which in France has the pitch of a beep.
        let is_ring = beep.has_network_pitch
            && self.progress.has_sounded()
            && self.greeting.length().is_none();
        (is_foreground && !is_ring).then(|| self.machine(AnsweredBy::MachineEndBeep))
    }

    fn by_speech(&mut self, samples: &[i16]) -> Option<AnsweredBy> {
        let tone = self.progress.detect(samples);
        // Whatever was said before the ringing, such as "Please hold", was not the callee's greeting.
        if tone == ProgressTone::Certain {
            self.greeting = UtteranceDetector::new(self.settings.speech_end_threshold);
            // The tone may also have been a long beep, or the machine may have hung up.
            if self.machine_silence.take().is_some() {
                self.result_in_silence = AnsweredBy::MachineEndSilence;
            }
        }
        // The classifier would learn a tone as the noise of the line.
        if tone >= ProgressTone::Burst {
            self.silence_deadline = self.elapsed + MAX_RING_PAUSE + self.settings.silence_timeout;
            self.classifier.end_sound();
            return None;
        }
        let class = self.classifier.classify(samples);
        if class == SoundClass::Speech {
            self.progress.handle_speech();
        } else if tone == ProgressTone::Possible {
            return None;
        }
        self.by_rhythm(class)
    }

    fn by_rhythm(&mut self, class: SoundClass) -> Option<AnsweredBy> {
        if let Some(silence) = &mut self.machine_silence {
            // The owner's part of a greeting may be far softer than the carrier's.
            let has_voice = class >= SoundClass::Distant;
            *silence = if has_voice {
                Duration::ZERO
            } else {
                *silence + FRAME
            };
            let has_ended = *silence >= self.settings.speech_end_threshold + BEEP_DELAY;
            return has_ended.then_some(AnsweredBy::MachineEndSilence);
        }
        match self.greeting.push(class >= SoundClass::Vowel) {
            Some(UtteranceEdge::Began { .. }) => self.onset_delay = self.classifier.onset_delay(),
            // Words with a tone after them may be "Please hold", and the first ring.
            Some(UtteranceEdge::Ended { .. }) if !self.progress.has_sounded() => {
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
        let is_mute = self.greeting.length().is_none() && self.elapsed >= self.silence_deadline;
        if is_mute {
            return Some(self.result_in_silence);
        }
        is_late.then_some(AnsweredBy::Unknown)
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
