//! The statistics of route sets. The failures of each trunk are among those of `trunks.rs`.

use metrics::{counter, gauge};

use super::metric;

/// Records that a call goes on to the next trunk of its route set; `cause` is `refused` or `silent`.
pub fn route_set_failover(cause: &'static str) {
    counter!(metric::ROUTE_SET_FAILOVERS, "cause" => cause).increment(1);
}

/// Sets the number of trunks whose circuit breaker is open.
pub fn failing_trunks(count: usize) {
    gauge!(metric::ROUTE_SET_FAILING_TRUNKS).set(count as f64);
}
