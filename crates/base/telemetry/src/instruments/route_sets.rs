//! The statistics of route sets. The failures of each trunk are among those of `trunks.rs`.

use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

const FAILOVERS: &str = "tandem_route_set_failovers_total";
const FAILING: &str = "tandem_route_set_failing_trunks";

pub(super) fn describe() {
    describe_counter!(
        FAILOVERS,
        Unit::Count,
        "Calls that went on to the next trunk of their route set. The cause is `refused`, or `silent` if the caller had to wait"
    );
    describe_gauge!(
        FAILING,
        Unit::Count,
        "Trunks that the route sets of this gateway skip, because their last calls have failed"
    );
}

/// Records that a call goes on to the next trunk of its route set; `cause` is `refused` or `silent`.
pub fn route_set_failover(cause: &'static str) {
    counter!(FAILOVERS, "cause" => cause).increment(1);
}

/// Sets the number of trunks whose circuit breaker is open.
pub fn failing_trunks(count: usize) {
    gauge!(FAILING).set(count as f64);
}
