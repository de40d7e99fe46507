//! The short-time Fourier transform and its inverse, for frames of 20 ms at 8 kHz. Each window spans two frames.

use std::f64::consts::PI;
use std::sync::LazyLock;

use rustfft::algorithm::Radix4;
use rustfft::num_complex::Complex64;
use rustfft::{Fft as _, FftDirection};

use crate::PcmFrame;

const FRAME_LEN: usize = 160;
const WINDOW_LEN: usize = 2 * FRAME_LEN;
const FFT_LEN: usize = 512;
const ZEROS: [Complex64; FFT_LEN] = [Complex64::new(0.0, 0.0); FFT_LEN];
/// Magnitudes are never smaller, so that decaying sums of them reach neither zero nor the slow subnormal numbers.
const MIN_MAGNITUDE: f32 = 1.0;

pub(crate) const BINS: usize = FFT_LEN / 2;
/// The distance between two bins.
pub(crate) const BIN_HZ: f32 = 8_000.0 / FFT_LEN as f32;
pub(crate) const SILENCE: Magnitudes = [MIN_MAGNITUDE; BINS];

// The library's planner would compile all of its algorithms into this crate. With `f32`, a development build would
// link the unoptimised code that `nnnoiseless` has instantiated, which takes 0.7 ms for each frame.
static FORWARD: LazyLock<Radix4<f64>> =
    LazyLock::new(|| Radix4::new(FFT_LEN, FftDirection::Forward));
static INVERSE: LazyLock<Radix4<f64>> =
    LazyLock::new(|| Radix4::new(FFT_LEN, FftDirection::Inverse));
/// The sine window. It is applied in both directions, and the squares of two that overlap add up to 1.
static WINDOW: LazyLock<[f64; WINDOW_LEN]> =
    LazyLock::new(|| std::array::from_fn(|at| (PI * at as f64 / WINDOW_LEN as f64).sin()));

/// From 0 to 4 kHz.
pub(crate) type Magnitudes = [f32; BINS];

pub(crate) struct Spectrum([Complex64; FFT_LEN]);

/// The latest two frames of a stream.
pub(crate) struct Analyser([i16; WINDOW_LEN]);

/// The second half of the latest window, to which the next one is added (overlap-add).
pub(crate) struct Synthesiser([f64; FRAME_LEN]);

impl Spectrum {
    pub(crate) fn magnitudes(&self) -> Magnitudes {
        std::array::from_fn(|bin| (self.0[bin].norm_sqr() as f32).sqrt().max(MIN_MAGNITUDE))
    }

    /// Removes a frequency and its mirror image.
    pub(crate) fn remove(&mut self, bin: usize) {
        self.0[bin] = Complex64::default();
        self.0[(FFT_LEN - bin) % FFT_LEN] = Complex64::default();
    }

    fn transform(&mut self, fft: &Radix4<f64>) {
        let mut scratch = ZEROS;
        fft.process_with_scratch(&mut self.0, &mut scratch);
    }
}

impl Analyser {
    pub(crate) fn new() -> Self {
        Self([0; WINDOW_LEN])
    }

    /// Missing samples are silence.
    pub(crate) fn push(&mut self, frame: &[i16]) {
        self.0.copy_within(FRAME_LEN.., 0);
        for (at, sample) in self.0[FRAME_LEN..].iter_mut().enumerate() {
            *sample = frame.get(at).copied().unwrap_or(0);
        }
    }

    pub(crate) fn spectrum(&self) -> Spectrum {
        let mut spectrum = Spectrum(ZEROS);
        for ((value, sample), weight) in spectrum.0.iter_mut().zip(self.0).zip(WINDOW.iter()) {
            value.re = f64::from(sample) * weight;
        }
        spectrum.transform(&FORWARD);
        spectrum
    }
}

impl Synthesiser {
    pub(crate) fn new() -> Self {
        Self([0.0; FRAME_LEN])
    }

    /// The earlier of the two frames of a spectrum.
    pub(crate) fn frame(&mut self, mut spectrum: Spectrum) -> PcmFrame {
        spectrum.transform(&INVERSE);
        let sample = |at: usize| spectrum.0[at].re * WINDOW[at] / FFT_LEN as f64;
        let frame: [i16; FRAME_LEN] = std::array::from_fn(|at| (self.0[at] + sample(at)) as i16);
        self.0 = std::array::from_fn(|at| sample(FRAME_LEN + at));
        PcmFrame::from(&frame[..])
    }
}
