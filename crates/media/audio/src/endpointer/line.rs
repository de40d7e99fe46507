//! Decides for each frame of a phone line whether the caller speaks in it.

use std::time::Duration;

use crate::classifier::{SoundClass, SpeechClassifier};
use crate::echo::{self, EchoSuppressor};
use crate::{DtmfDetector, PcmFrame, RateConverter, level_below};

/// A shorter time without a prompt is the gap between two clauses: 100 ms.
const PROMPT_GAP_FRAMES: usize = 5;
/// A voice must reach -30 dBov to be heard over a prompt. Music and talk around the caller seldom do.
const BARGE_IN_LEVEL: u8 = 30;
/// A word may be detected this long after its loudest frame: 300 ms.
const LOUD_FRAMES: u8 = 15;

/// The detectors of one line.
pub(super) struct Line {
    /// Of the frames that are returned, in hertz.
    rate: u32,
    prompt_converter: RateConverter,
    input_converter: RateConverter,
    output_converter: RateConverter,
    keys: DtmfDetector,
    suppressor: EchoSuppressor,
    /// The latest frame, which waits for the suppressor's output.
    delayed: PcmFrame,
    /// The same at 8 kHz.
    delayed_narrowband: PcmFrame,
    classifier: SpeechClassifier,
    /// The frames since one reached [`BARGE_IN_LEVEL`].
    soft_frames: u8,
}

/// A frame for the recogniser.
pub(super) struct Heard {
    pub(super) frame: PcmFrame,
    pub(super) class: SoundClass,
}

impl Line {
    pub(super) fn new(rate: u32) -> Self {
        Self {
            rate,
            prompt_converter: RateConverter::default(),
            input_converter: RateConverter::default(),
            output_converter: RateConverter::default(),
            keys: DtmfDetector::default(),
            suppressor: EchoSuppressor::new(),
            delayed: PcmFrame::silence(rate),
            delayed_narrowband: PcmFrame::silence(echo::RATE),
            classifier: SpeechClassifier::default(),
            soft_frames: u8::MAX,
        }
    }

    pub(super) fn push_prompt(&mut self, mut frame: Option<PcmFrame>) {
        if let Some(frame) = &mut frame {
            self.prompt_converter.convert(frame, echo::RATE);
        }
        self.suppressor.push_sent(frame.as_deref());
    }

    pub(super) fn is_prompting(&self) -> bool {
        self.suppressor.idle_frames() < PROMPT_GAP_FRAMES
    }

    /// Whether a sound of this class is worth recognising. A rest of the prompt's echo is speech too, but soft or distorted.
    pub(super) fn may_be_word(&self, class: SoundClass) -> bool {
        if self.is_prompting() || self.suppressor.expects_echo() {
            class >= SoundClass::Vowel && self.soft_frames <= LOUD_FRAMES
        } else {
            class >= SoundClass::Doubtful
        }
    }

    pub(super) fn onset_delay(&self) -> Duration {
        self.classifier.onset_delay()
    }

    pub(super) fn forget_prompts(&mut self) {
        self.suppressor.forget_sent();
    }

    pub(super) fn forget_received(&mut self) {
        self.delayed.fill(0);
        self.delayed_narrowband.fill(0);
        self.classifier.end_sound();
    }

    /// Takes a frame of the caller, and judges the one before it.
    pub(super) fn hear(&mut self, mut frame: PcmFrame) -> Heard {
        let mut narrowband = frame.clone();
        self.input_converter.convert(&mut narrowband, echo::RATE);
        // A key is no speech, even right after a word, and may be part of a PIN.
        self.keys.detect(&narrowband, echo::RATE);
        if self.keys.is_key_held() {
            for audio in [
                &mut frame,
                &mut narrowband,
                &mut self.delayed,
                &mut self.delayed_narrowband,
            ] {
                audio.fill(0);
            }
        }
        let original = std::mem::replace(&mut self.delayed, frame);
        let suppressed = self.suppressor.suppress(&narrowband);
        let unsuppressed = std::mem::replace(&mut self.delayed_narrowband, narrowband);
        let class = self
            .classifier
            .classify(suppressed.as_ref().unwrap_or(&unsuppressed));
        // Suppression also takes a little of the caller's voice, so a line without echo is recognised as it is.
        let mut frame = suppressed
            .filter(|_| self.suppressor.has_found_echo())
            .unwrap_or(original);
        self.soft_frames = if level_below(&frame) <= BARGE_IN_LEVEL {
            0
        } else {
            self.soft_frames.saturating_add(1)
        };
        self.output_converter.convert(&mut frame, self.rate);
        Heard { frame, class }
    }
}
