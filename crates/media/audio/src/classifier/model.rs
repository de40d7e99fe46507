//! Runs Silero's model over frames of 20 ms, and turns its probabilities into classes.

use super::SoundClass;
use crate::silero::{CHUNK_LEN, SileroVad};

/// Three chunks in a row with this probability may be a word.
const DOUBTFUL: f32 = 0.5;
/// Two chunks in a row with this probability are speech.
const CERTAIN: f32 = 0.9;
/// A lower probability ends either. It is the default of Silero's own segmentation.
const ENDED: f32 = 0.35;
/// The chunks without speech after which the model forgets the last words: 480 ms.
const FORGET_CHUNKS: u8 = 15;
/// Brings random 16-bit numbers to -67 dBov.
const DITHER_SCALE: f32 = 1.0 / 1_260.0;

#[derive(Default)]
pub(super) struct ModelClassifier {
    model: SileroVad,
    /// The model as it was before the latest sound.
    at_rest: SileroVad,
    /// Less than a chunk.
    samples: Vec<f32>,
    dither: u32,
    /// Those of the latest chunks, the latest first.
    probabilities: [f32; 3],
    quiet_chunks: u8,
    class: SoundClass,
}

impl ModelClassifier {
    /// Takes a frame at 8 kHz, and returns the class of the latest whole chunk.
    pub(super) fn classify(&mut self, frame: &[i16]) -> SoundClass {
        for sample in frame {
            // In digital silence, the model misses short words that it finds over the faintest hiss.
            let sample = f32::from(*sample) + self.next_dither();
            self.samples.push(sample / 32_768.0);
        }
        if let Some(chunk) = self.samples.first_chunk() {
            let probability = self.model.speech_probability(chunk);
            self.samples.drain(..CHUNK_LEN);
            self.follow(probability);
        }
        self.class
    }

    /// Forgets the present sound, and keeps the knowledge of the line's noise.
    pub(super) fn end_sound(&mut self) {
        *self = Self {
            model: self.at_rest.clone(),
            at_rest: self.at_rest.clone(),
            ..Self::default()
        };
    }

    fn follow(&mut self, probability: f32) {
        self.probabilities.rotate_right(1);
        self.probabilities[0] = probability;
        if probability < ENDED {
            self.class = SoundClass::Noise;
            return self.rest();
        }
        self.quiet_chunks = 0;
        if self.probabilities[..2]
            .iter()
            .all(|value| *value >= CERTAIN)
        {
            self.class = SoundClass::Speech;
        } else if self.probabilities.iter().all(|value| *value >= DOUBTFUL) {
            self.class = self.class.max(SoundClass::Doubtful);
        }
    }

    /// For seconds after speech, the model expects more, and takes twice as many noises for words.
    fn rest(&mut self) {
        self.quiet_chunks = self.quiet_chunks.saturating_add(1);
        if self.quiet_chunks == FORGET_CHUNKS {
            self.model = self.at_rest.clone();
        } else if self.quiet_chunks > FORGET_CHUNKS {
            self.at_rest = self.model.clone();
        }
    }

    fn next_dither(&mut self) -> f32 {
        self.dither = self
            .dither
            .wrapping_mul(1_664_525)
            .wrapping_add(1_013_904_223);
        f32::from((self.dither >> 16) as i16) * DITHER_SCALE
    }
}
