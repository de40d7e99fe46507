//! Metrics of pacing: outbound calls wait so that a trunk's `calls_per_second` is not exceeded. A *turn* is the
//! permission to place one call.

use metrics::{counter, gauge};

use super::metric;

/// Adds to the number of calls that wait for their turn.
pub fn pacing_waiting(change: i32) {
    gauge!(metric::PACING_WAITING_CALLS).increment(change);
}

/// Counts the end of a wait for a turn: `granted` or `refused`.
pub fn pacing_turn(outcome: &'static str) {
    counter!(metric::PACING_TURNS, "outcome" => outcome).increment(1);
}
