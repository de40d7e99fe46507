//! Estimates the delay and the gain of an echo, by least squares over the magnitudes of spectra.

use std::collections::VecDeque;

use crate::conceal::dot;
use crate::spectrum::{BINS, Magnitudes};

/// The share of a magnitude that still reverberates in the caller's room after 0, 1, 2… frames.
const REVERBERATION: [f32; 7] = [1.0, 0.6, 0.36, 0.22, 0.13, 0.08, 0.05];
/// Keeps silence on both sides from counting as a perfect fit. It is the energy of a spectrum at about -60 dBov.
const NOISE_ENERGY: f32 = 4e7;

/// Fits a gain for each possible delay, in each of `BANDS` equal frequency bands.
pub(super) struct EchoPath<const BANDS: usize> {
    /// The weight that earlier frames keep with each new one.
    forgetting_factor: f32,
    max_gain: f32,
    sums_by_delay: Vec<[Sums; BANDS]>,
    received_energy: f32,
}

#[derive(Clone, Copy, Default)]
struct Sums {
    /// Of the sent times the received magnitudes.
    product: f32,
    sent_energy: f32,
}

/// The delay that explains the received audio best, with its gains.
pub(super) struct Fit<const BANDS: usize> {
    /// In frames.
    delay: usize,
    gains: [f32; BANDS],
    explained_share: f32,
}

impl<const BANDS: usize> EchoPath<BANDS> {
    /// An echo is no louder than its source, but one band may be, where a loudspeaker resonates.
    pub(super) fn steady() -> Self {
        Self::new(0.99, 3.0)
    }

    pub(super) fn recent() -> Self {
        Self::new(0.7, 1.5)
    }

    pub(super) fn momentary() -> Self {
        Self::new(0.0, 1.5)
    }

    fn new(forgetting_factor: f32, max_gain: f32) -> Self {
        Self {
            forgetting_factor,
            max_gain,
            sums_by_delay: Vec::new(),
            received_energy: 0.0,
        }
    }

    /// Adds a received spectrum. `history` has the sent ones, the latest first.
    pub(super) fn fit(
        &mut self,
        history: &VecDeque<Magnitudes>,
        received: &Magnitudes,
    ) -> Fit<BANDS> {
        let weight = self.forgetting_factor;
        self.received_energy =
            weight * self.received_energy + dot(received, received) + NOISE_ENERGY;
        self.sums_by_delay
            .resize(history.len(), [Sums::default(); BANDS]);
        for (sums, sent) in self.sums_by_delay.iter_mut().zip(history) {
            let bands = sent.chunks(BINS / BANDS).zip(received.chunks(BINS / BANDS));
            for (sums, (sent, received)) in sums.iter_mut().zip(bands) {
                sums.product = weight * sums.product + dot(sent, received);
                sums.sent_energy = weight * sums.sent_energy + dot(sent, sent);
            }
        }
        (0..history.len())
            .map(|delay| self.fit_at(delay))
            .max_by(|one, other| one.explained_share.total_cmp(&other.explained_share))
            .expect("the history is not empty")
    }

    fn fit_at(&self, delay: usize) -> Fit<BANDS> {
        let sums = self.sums_by_delay[delay];
        let gains = sums.map(|sums| (sums.product / sums.sent_energy).min(self.max_gain));
        let explained: f32 = sums
            .iter()
            .zip(gains)
            .map(|(sums, gain)| gain * (2.0 * sums.product - gain * sums.sent_energy))
            .sum();
        Fit {
            delay,
            gains,
            explained_share: explained / self.received_energy,
        }
    }
}

impl<const BANDS: usize> Fit<BANDS> {
    /// The share of the received energy that this echo accounts for, 0 to 1.
    pub(super) fn explained_share(&self) -> f32 {
        self.explained_share
    }

    /// Raises each magnitude to that of the echo which arrives now.
    pub(super) fn raise_to_echo(
        &self,
        history: &VecDeque<Magnitudes>,
        magnitudes: &mut Magnitudes,
    ) {
        for (sent, share) in history.iter().skip(self.delay).zip(REVERBERATION) {
            for (bin, magnitude) in magnitudes.iter_mut().enumerate() {
                *magnitude = magnitude.max(sent[bin] * share * self.gains[bin * BANDS / BINS]);
            }
        }
    }
}
