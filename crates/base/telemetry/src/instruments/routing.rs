//! Metrics of routing callbacks.

use std::time::Duration;

use metrics::{counter, histogram};

use super::metric;

/// Records the end of a routing callback.
pub fn route_callback(outcome: &'static str, duration: Duration) {
    counter!(metric::ROUTE_CALLBACKS, "outcome" => outcome).increment(1);
    histogram!(metric::ROUTE_CALLBACK_SECONDS).record(duration);
}
