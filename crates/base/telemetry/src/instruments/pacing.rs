//! Metrics of pacing: outbound calls wait so that a trunk's `calls_per_second` is not exceeded. A *turn* is the
//! permission to place one call.

use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

const WAITING: &str = "tandem_pacing_waiting_calls";
const TURNS: &str = "tandem_pacing_turns_total";

pub(super) fn describe() {
    describe_gauge!(
        WAITING,
        Unit::Count,
        "Calls that were requested at this node, and wait for the rate of their trunk"
    );
    describe_counter!(
        TURNS,
        Unit::Count,
        "Calls that have asked for a turn at a trunk with a rate, by outcome"
    );
}

/// Adds to the number of calls that wait for their turn.
pub fn pacing_waiting(change: i32) {
    gauge!(WAITING).increment(change);
}

/// Counts the end of a wait for a turn: `granted` or `refused`.
pub fn pacing_turn(outcome: &'static str) {
    counter!(TURNS, "outcome" => outcome).increment(1);
}
