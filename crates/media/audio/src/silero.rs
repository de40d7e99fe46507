//! Silero VAD, a small neural network that rates 32 ms of audio at 8 kHz as speech (<https://github.com/snakers4/silero-vad>).
//!
//! Four short spectra pass through four convolutions, an LSTM and a last linear layer. `silero/export` writes the weights.

use std::f64::consts::TAU;
use std::sync::LazyLock;

use rustfft::algorithm::Radix4;
use rustfft::num_complex::Complex64;
use rustfft::{Fft as _, FftDirection};

use crate::conceal::dot;

/// The new samples of each step.
pub(crate) const CHUNK_LEN: usize = 256;
/// The samples of the previous chunk that precede them. As many are mirrored after them.
const CONTEXT_LEN: usize = 32;
const FFT_LEN: usize = 128;
const BINS: usize = FFT_LEN / 2 + 1;
/// [`dot`] takes eight numbers at a time.
const PADDED_BINS: usize = BINS.next_multiple_of(8);
const KERNEL_LEN: usize = 3;
const HIDDEN_LEN: usize = 128;

static NETWORK: LazyLock<Network> = LazyLock::new(Network::load);

/// The memory of the network for one stream. The default is that of a stream which has not begun.
#[derive(Clone)]
pub(crate) struct SileroVad {
    context: [f32; CONTEXT_LEN],
    hidden: [f32; HIDDEN_LEN],
    cell: [f32; HIDDEN_LEN],
}

/// The weights, which all streams share.
struct Network {
    fft: Radix4<f64>,
    window: [f64; FFT_LEN],
    encoder: [Convolution; 4],
    lstm: Linear,
    output: Linear,
}

/// A convolution over time with a ReLU. Its input and its output have all channels of one step after the other.
struct Convolution {
    kernel: Linear,
    channels: usize,
    stride: usize,
}

struct Linear {
    /// One row for each output.
    weights: Vec<f32>,
    biases: Vec<f32>,
}

impl Default for SileroVad {
    fn default() -> Self {
        Self {
            context: [0.0; CONTEXT_LEN],
            hidden: [0.0; HIDDEN_LEN],
            cell: [0.0; HIDDEN_LEN],
        }
    }
}

impl SileroVad {
    /// Takes the next samples, from -1 to 1, and returns the probability that they are speech.
    pub(crate) fn speech_probability(&mut self, chunk: &[f32; CHUNK_LEN]) -> f32 {
        let mut audio = [&self.context[..], chunk].concat();
        audio.extend(chunk.iter().rev().skip(1).take(CONTEXT_LEN));
        self.context
            .copy_from_slice(&chunk[CHUNK_LEN - CONTEXT_LEN..]);
        let features = NETWORK
            .encoder
            .iter()
            .fold(NETWORK.spectra(&audio), |input, layer| layer.apply(&input));
        self.step_lstm(&features);
        let activations = self.hidden.map(|value| value.max(0.0));
        sigmoid(NETWORK.output.apply(&activations).sum())
    }

    fn step_lstm(&mut self, features: &[f32]) {
        let gates = Vec::from_iter(NETWORK.lstm.apply(&[features, &self.hidden].concat()));
        for unit in 0..HIDDEN_LEN {
            let [input, forget, candidate, output] =
                [0, 1, 2, 3].map(|gate| gates[gate * HIDDEN_LEN + unit]);
            self.cell[unit] = sigmoid(forget) * self.cell[unit] + sigmoid(input) * candidate.tanh();
            self.hidden[unit] = sigmoid(output) * self.cell[unit].tanh();
        }
    }
}

impl Network {
    fn load() -> Self {
        let (numbers, _) = include_bytes!("../silero/weights.bin").as_chunks();
        let mut numbers = numbers.iter().copied().map(f32::from_le_bytes);
        let mut linear = |inputs: usize, outputs: usize| Linear {
            weights: numbers.by_ref().take(inputs * outputs).collect(),
            biases: numbers.by_ref().take(outputs).collect(),
        };
        let mut convolution = |channels, outputs, stride| Convolution {
            kernel: linear(KERNEL_LEN * channels, outputs),
            channels,
            stride,
        };
        Self {
            fft: Radix4::new(FFT_LEN, FftDirection::Forward),
            // Hann's window.
            window: std::array::from_fn(|at| 0.5 - 0.5 * (TAU * at as f64 / FFT_LEN as f64).cos()),
            encoder: [
                convolution(PADDED_BINS, 128, 1),
                convolution(128, 64, 2),
                convolution(64, 64, 2),
                convolution(64, HIDDEN_LEN, 1),
            ],
            lstm: linear(2 * HIDDEN_LEN, 4 * HIDDEN_LEN),
            output: linear(HIDDEN_LEN, 1),
        }
    }

    /// The magnitudes of windows that overlap by half.
    fn spectra(&self, audio: &[f32]) -> Vec<f32> {
        audio
            .windows(FFT_LEN)
            .step_by(FFT_LEN / 2)
            .flat_map(|samples| self.spectrum(samples))
            .collect()
    }

    fn spectrum(&self, samples: &[f32]) -> [f32; PADDED_BINS] {
        let mut values: [Complex64; FFT_LEN] =
            std::array::from_fn(|at| (f64::from(samples[at]) * self.window[at]).into());
        let mut scratch = [Complex64::default(); FFT_LEN];
        self.fft.process_with_scratch(&mut values, &mut scratch);
        // The padding has mirror images, whose weights are zero.
        std::array::from_fn(|bin| (values[bin].norm_sqr() as f32).sqrt())
    }
}

impl Convolution {
    fn apply(&self, input: &[f32]) -> Vec<f32> {
        let margin = vec![0.0; self.channels];
        [&margin, input, &margin]
            .concat()
            .windows(KERNEL_LEN * self.channels)
            .step_by(self.stride * self.channels)
            .flat_map(|steps| self.kernel.apply(steps))
            .map(|value| value.max(0.0))
            .collect()
    }
}

impl Linear {
    fn apply(&self, input: &[f32]) -> impl Iterator<Item = f32> {
        self.weights
            .chunks_exact(input.len())
            .zip(&self.biases)
            .map(|(row, bias)| dot(row, input) + bias)
    }
}

fn sigmoid(value: f32) -> f32 {
    1.0 / (1.0 + (-value).exp())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Prompt;

    #[test]
    fn probabilities_are_those_of_onnx_runtime() {
        let expected = [
            0.2566, 0.2382, 0.9972, 0.995, 0.9673, 0.9626, 0.9924, 0.9968, 0.9985, 0.9977,
        ];
        let (chunks, _) = Prompt::Joining.samples().as_chunks::<CHUNK_LEN>();
        let mut model = SileroVad::default();

        for (chunk, expected) in chunks.iter().zip(expected) {
            let chunk = chunk.map(|sample| f32::from(sample) / 32_768.0);
            let probability = model.speech_probability(&chunk);
            assert!((probability - expected).abs() < 0.001, "{probability}");
        }
    }
}
