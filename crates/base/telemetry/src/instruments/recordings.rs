use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

use super::as_f64;

const ACTIVE: &str = "tandem_recordings_active";
const FAULTS: &str = "tandem_recording_errors_total";

pub(super) fn describe() {
    describe_gauge!(ACTIVE, Unit::Count, "Recordings in progress on this node");
    describe_counter!(FAULTS, Unit::Count, "Failed steps of recordings, by step");
}

/// Sets the number of recordings in progress.
pub fn recordings_active(count: usize) {
    gauge!(ACTIVE).set(as_f64(count));
}

/// Counts a failed step of a recording: `start`, `write`, `index`, `upload` or `delete`.
pub fn recording_fault(step: &'static str) {
    counter!(FAULTS, "step" => step).increment(1);
}
