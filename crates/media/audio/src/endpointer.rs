//! Cuts a caller's audio into utterances for a speech recogniser (endpointing), and notices a voice over a prompt (barge-in).
//!
//! These are two decisions. Every sound that may be a word becomes an utterance, since a lost answer is worse than a needless
//! request. Only a clear voice that lasts long enough interrupts.

mod line;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

use self::line::Line;
use crate::classifier::{SoundClass, SpeechClassifier};
use crate::speech::FRAME;
use crate::{PcmFrame, echo};

/// The audio that is kept from before a voice, since its first consonants may be as soft as the noise.
const PRE_ROLL: Duration = Duration::from_millis(360);
/// The part of the final pause that is kept, since soft endings of words lie in it.
const POST_ROLL: Duration = Duration::from_millis(300);
/// At least this much of a word is taken to have passed when its voice is detected, since its beginning may lie in the noise.
const MIN_ONSET: Duration = Duration::from_millis(80);
/// At most this much sound before a voice counts as speech, since a longer one may be a noise.
const MAX_ONSET: Duration = Duration::from_millis(200);

/// The settings of an [`Endpointer`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Endpointing {
    /// The silence that ends an utterance; 600 ms by default.
    pub pause: Duration,
    /// An utterance ends at this length even without a pause. At most [`Self::MAX_LENGTH`], which is the default.
    pub max_length: Duration,
    /// The length of speech that interrupts a prompt; 200 ms by default. A shorter word is an utterance all the same.
    pub min_voice: Duration,
}

/// The progress of an utterance. It is `Began`, perhaps `BargeIn`, and then `Ended` or `Cancelled`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum VoiceEvent {
    /// A sound may be a word.
    Began,
    /// The sound is a voice, and has lasted long enough to stop a prompt.
    BargeIn,
    /// The caller has paused, or has reached the greatest length.
    Ended(Utterance),
    /// The audio was discarded by [`Endpointer::cancel`].
    Cancelled,
}

/// A caller's speech, with a little of the audio before and after it. `Debug` omits the samples.
#[derive(Clone, PartialEq, Eq)]
pub struct Utterance {
    samples: Vec<i16>,
    rate: u32,
    is_doubtful: bool,
}

/// Finds the utterances in frames of 20 ms. Noise, knocks, DTMF tones and the echo of prompts are none.
///
/// It learns the noise and the echo of its line, so keep one for the whole call.
pub struct Endpointer {
    settings: Endpointing,
    rate: u32,
    line: Line,
    /// The pre-roll, and all of `speech`.
    samples: VecDeque<i16>,
    speech: Option<Speech>,
}

/// The utterance in progress.
#[derive(Default)]
struct Speech {
    length: Duration,
    /// The sum of the frames with a voice.
    voice: Duration,
    /// The time since the last of them.
    silence: Duration,
    /// The highest of its frames.
    class: SoundClass,
    has_barged_in: bool,
}

impl Endpointing {
    /// Bounds an utterance to 2 MB at 16 kHz.
    pub const MAX_LENGTH: Duration = Duration::from_secs(60);
}

impl Default for Endpointing {
    fn default() -> Self {
        Self {
            pause: Duration::from_millis(600),
            max_length: Self::MAX_LENGTH,
            min_voice: Duration::from_millis(200),
        }
    }
}

impl Utterance {
    /// Mono audio at [`Self::rate`].
    #[must_use]
    pub fn samples(&self) -> &[i16] {
        &self.samples
    }

    /// In hertz.
    #[must_use]
    pub fn rate(&self) -> u32 {
        self.rate
    }

    /// Whether this may as well be a cough or a laugh, for which a recogniser invents words.
    #[must_use]
    pub fn is_doubtful(&self) -> bool {
        self.is_doubtful
    }
}

impl fmt::Debug for Utterance {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter
            .debug_struct("Utterance")
            .field("rate", &self.rate)
            .finish_non_exhaustive()
    }
}

impl Endpointer {
    /// The frames for which the echo of a prompt is expected.
    pub const ECHO_FRAMES: usize = echo::MAX_DELAY_FRAMES;

    /// `rate` is that of the utterances: 8,000 or 16,000 Hz. Frames may have any rate.
    #[must_use]
    pub fn new(settings: Endpointing, rate: u32) -> Self {
        Self {
            settings,
            rate,
            line: Line::new(rate),
            samples: VecDeque::new(),
            speech: None,
        }
    }

    /// Discards all audio without an event, and continues with other settings.
    pub fn restart(&mut self, settings: Endpointing) {
        self.settings = settings;
        self.line.forget_prompts();
        self.cancel();
    }

    /// Discards the caller's audio so far. Returns [`VoiceEvent::Cancelled`] if an utterance had begun.
    pub fn cancel(&mut self) -> Option<VoiceEvent> {
        self.samples = VecDeque::new();
        self.line.forget_received();
        self.speech.take().map(|_| VoiceEvent::Cancelled)
    }

    /// Takes the frame of the prompt that the caller is sent now, if any. Call it every 20 ms.
    pub fn push_prompt(&mut self, frame: Option<PcmFrame>) {
        self.line.push_prompt(frame);
    }

    /// Takes the caller's next frame. While the caller sends no packets, that must be silence.
    pub fn push(&mut self, frame: PcmFrame) -> impl Iterator<Item = VoiceEvent> + use<> {
        let heard = self.line.hear(frame);
        self.samples.extend(heard.frame.iter());
        let beginning = self.begin(heard.class);
        beginning.into_iter().chain(self.follow(heard.class))
    }

    fn begin(&mut self, class: SoundClass) -> Option<VoiceEvent> {
        if self.speech.is_some() {
            return None;
        }
        if !self.line.may_be_word(class) {
            self.keep_last(PRE_ROLL + SpeechClassifier::MAX_ONSET_DELAY);
            return None;
        }
        self.keep_last(PRE_ROLL + self.line.onset_delay());
        self.speech = Some(Speech {
            voice: self.line.onset_delay().clamp(MIN_ONSET, MAX_ONSET),
            ..Speech::default()
        });
        Some(VoiceEvent::Began)
    }

    fn follow(&mut self, class: SoundClass) -> Option<VoiceEvent> {
        let speech = self.speech.as_mut()?;
        speech.push(class);
        let is_long_enough = speech.voice >= self.settings.min_voice || !self.line.is_prompting();
        let is_voice = class >= SoundClass::Vowel && self.line.may_be_word(class);
        if is_voice && is_long_enough && !speech.has_barged_in {
            speech.has_barged_in = true;
            return Some(VoiceEvent::BargeIn);
        }
        self.take_finished().map(VoiceEvent::Ended)
    }

    fn keep_last(&mut self, time: Duration) {
        let excess = self.samples.len().saturating_sub(self.samples_in(time));
        self.samples.drain(..excess);
    }

    fn take_finished(&mut self) -> Option<Utterance> {
        let pause = self.settings.pause.max(FRAME);
        let max_length = self.settings.max_length.min(Endpointing::MAX_LENGTH);
        let speech = self
            .speech
            .take_if(|speech| speech.silence >= pause || speech.length >= max_length)?;
        let end = self.samples.len() - self.samples_in(speech.silence.saturating_sub(POST_ROLL));
        // The rest of the pause is the pre-roll of the next utterance.
        let rest = self.samples.split_off(end);
        let samples = std::mem::replace(&mut self.samples, rest).into();
        Some(Utterance {
            samples,
            rate: self.rate,
            is_doubtful: speech.class < SoundClass::Speech,
        })
    }

    fn samples_in(&self, time: Duration) -> usize {
        (time * self.rate).as_secs() as usize
    }
}

impl Speech {
    fn push(&mut self, class: SoundClass) {
        self.length += FRAME;
        self.class = self.class.max(class);
        if class >= SoundClass::Doubtful {
            self.voice += FRAME;
            self.silence = Duration::ZERO;
        } else {
            self.silence += FRAME;
        }
    }
}
