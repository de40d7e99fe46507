//! Removes the echo of a prompt from a caller's audio (echo suppression).
//!
//! The spectrum of each received frame is compared with those that were sent in the last second. The delay that fits best
//! predicts the echo, and frequencies that are not clearly louder than the prediction are removed. The others remain, and with
//! them a caller who talks over the echo.

mod path;

use std::collections::VecDeque;

use self::path::EchoPath;
use crate::PcmFrame;
use crate::conceal::dot;
use crate::spectrum::{Analyser, Magnitudes, SILENCE, Synthesiser};

/// The rate of all audio here, in hertz.
pub(crate) const RATE: u32 = 8_000;
/// The longest delay of an echo, in frames: 960 ms, of which the jitter buffers of both ends take a part.
pub(crate) const MAX_DELAY_FRAMES: usize = 48;
/// A frequency is kept if its magnitude is this many times the predicted one: 6 dB.
const MARGIN: f32 = 2.0;
/// If a smaller share of a frame's energy is kept, that rest is taken for an error of the prediction.
const MIN_KEPT_SHARE: f32 = 0.2;
/// The least share of the received energy that a real echo path explains. Two unrelated voices seldom agree so well.
const MIN_EXPLAINED_SHARE: f32 = 0.7;
/// The same where a chance match is more likely: for a single frame, and on a line that has had no echo.
const STRICT_EXPLAINED_SHARE: f32 = 0.85;
/// The frames in a row with [`MIN_EXPLAINED_SHARE`] that prove an echo.
const PROOF_FRAMES: u8 = 10;

/// Suppresses echo in frames of 20 ms at [`RATE`].
pub(crate) struct EchoSuppressor {
    sent: Analyser,
    received: Analyser,
    output: Synthesiser,
    latest_sent: Magnitudes,
    /// The sent spectra by their age in frames. Empty while no echo can arrive.
    history: VecDeque<Magnitudes>,
    /// The frames since the last one that was sent.
    idle_frames: usize,
    /// Remembers 2 s, so it holds while both sides talk.
    steady_path: EchoPath<8>,
    /// Remembers 60 ms, so it follows at once when a jitter buffer changes the delay, or a loudspeaker is switched on.
    recent_path: EchoPath<1>,
    /// Remembers nothing, so it also holds right after a gap in the packets.
    momentary_path: EchoPath<1>,
    explained_frames: u8,
}

impl EchoSuppressor {
    pub(crate) fn new() -> Self {
        Self {
            sent: Analyser::new(),
            received: Analyser::new(),
            output: Synthesiser::new(),
            latest_sent: SILENCE,
            history: VecDeque::new(),
            idle_frames: MAX_DELAY_FRAMES,
            steady_path: EchoPath::steady(),
            recent_path: EchoPath::recent(),
            momentary_path: EchoPath::momentary(),
            explained_frames: 0,
        }
    }

    /// Takes the frame that the caller is sent now, if any.
    pub(crate) fn push_sent(&mut self, frame: Option<&[i16]>) {
        self.idle_frames = frame.map_or(self.idle_frames + 1, |_| 0);
        if self.idle_frames >= MAX_DELAY_FRAMES {
            return self.forget_sent();
        }
        self.sent.push(frame.unwrap_or_default());
        let mut spectrum = self.sent.spectrum().magnitudes();
        let former = std::mem::replace(&mut self.latest_sent, spectrum);
        // The true delay lies between two frames, so each entry has the mean power of two.
        for (bin, former) in spectrum.iter_mut().zip(former) {
            *bin = f32::midpoint(bin.powi(2), former.powi(2)).sqrt();
        }
        self.history.resize(MAX_DELAY_FRAMES - 1, SILENCE);
        self.history.push_front(spectrum);
    }

    /// Frees the sent audio, and keeps the knowledge of the line.
    pub(crate) fn forget_sent(&mut self) {
        self.history = VecDeque::new();
        self.idle_frames = MAX_DELAY_FRAMES;
        self.output = Synthesiser::new();
    }

    /// The frames since the last one that was sent, at most [`MAX_DELAY_FRAMES`].
    pub(crate) fn idle_frames(&self) -> usize {
        self.idle_frames
    }

    /// Whether this line has ever clearly returned a prompt.
    pub(crate) fn has_found_echo(&self) -> bool {
        self.explained_frames == PROOF_FRAMES
    }

    /// Whether this line has an echo, and that of the last prompt may still arrive.
    pub(crate) fn expects_echo(&self) -> bool {
        self.has_found_echo() && !self.history.is_empty()
    }

    /// Takes a received frame, and returns the one before it without echo. `None` if no echo can arrive now.
    pub(crate) fn suppress(&mut self, frame: &[i16]) -> Option<PcmFrame> {
        self.received.push(frame);
        if self.history.is_empty() {
            return None;
        }
        let mut spectrum = self.received.spectrum();
        let received = spectrum.magnitudes();
        let mut kept_energy = 0.0;
        for (bin, (magnitude, echo)) in received.iter().zip(self.predict(&received)).enumerate() {
            if *magnitude > MARGIN * echo {
                kept_energy += magnitude.powi(2);
            } else {
                spectrum.remove(bin);
            }
        }
        let mut output = self.output.frame(spectrum);
        if kept_energy < MIN_KEPT_SHARE * dot(&received, &received) {
            output.fill(0);
        }
        Some(output)
    }

    /// Learns from a received spectrum, and returns the echo that is expected in it.
    fn predict(&mut self, received: &Magnitudes) -> Magnitudes {
        let steady = self.steady_path.fit(&self.history, received);
        let recent = self.recent_path.fit(&self.history, received);
        if !self.has_found_echo() {
            let is_explained = steady.explained_share() >= MIN_EXPLAINED_SHARE;
            self.explained_frames = if is_explained {
                self.explained_frames + 1
            } else {
                0
            };
        }
        let mut echo = SILENCE;
        steady.raise_to_echo(&self.history, &mut echo);
        // A chance match would remove the whole vowel of a short word.
        let min_share = if self.has_found_echo() {
            MIN_EXPLAINED_SHARE
        } else {
            STRICT_EXPLAINED_SHARE
        };
        if recent.explained_share() >= min_share {
            recent.raise_to_echo(&self.history, &mut echo);
        }
        if self.has_found_echo() {
            let momentary = self.momentary_path.fit(&self.history, received);
            if momentary.explained_share() >= STRICT_EXPLAINED_SHARE {
                momentary.raise_to_echo(&self.history, &mut echo);
            }
        }
        echo
    }
}
