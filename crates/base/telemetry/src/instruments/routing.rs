//! Metrics of routing callbacks.

use std::time::Duration;

use metrics::{Unit, counter, describe_counter, describe_histogram, histogram};

const CALLBACKS: &str = "tandem_route_callbacks_total";
pub(super) const DURATION: &str = "tandem_route_callback_seconds";
/// A rule may wait for 10 s.
pub(super) const DURATION_BUCKETS: [f64; 9] = [0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.0, 10.0];

pub(super) fn describe() {
    describe_counter!(
        CALLBACKS,
        Unit::Count,
        "Routing callbacks, by outcome. After any but answered and refused, the call has followed its rule"
    );
    describe_histogram!(
        DURATION,
        Unit::Seconds,
        "Time for which a call has waited for its routing callback"
    );
}

/// Records the end of a routing callback.
pub fn route_callback(outcome: &'static str, duration: Duration) {
    counter!(CALLBACKS, "outcome" => outcome).increment(1);
    histogram!(DURATION).record(duration);
}
