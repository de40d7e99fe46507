use metrics::{counter, gauge};

use super::{as_f64, metric};

/// Sets the number of recordings in progress.
pub fn recordings_active(count: usize) {
    gauge!(metric::RECORDINGS_ACTIVE).set(as_f64(count));
}

/// Counts a failed step of a recording: `start`, `write`, `index`, `upload` or `delete`.
pub fn recording_fault(step: &'static str) {
    counter!(metric::RECORDING_ERRORS, "step" => step).increment(1);
}
