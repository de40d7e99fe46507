//! Metrics of call failover. The node that runs a call is its *owner*, and copies the call's state to disk or to a
//! *standby* node, which takes the call over if the owner fails.

use metrics::{counter, gauge};

use super::metric;

pub(super) fn start_series() {
    // `increase` sees the first failover only if its series exists before.
    for outcome in ["resumed", "received", "failed", "lost", "unanswered"] {
        counter!(metric::FAILOVER_CALLS, "outcome" => outcome).increment(0);
    }
}

/// Counts the outcome of a take-over: `resumed`, `failed` or `lost` at the new node, `fenced` at the former one, and
/// `unanswered` for a ringing call. A planned move is `handed-over` at one node, and `received` at the other.
pub fn failover_call(outcome: &'static str) {
    counter!(metric::FAILOVER_CALLS, "outcome" => outcome).increment(1);
}

/// Sets the number of copies that this node has as `owner` or as `standby` of the calls.
pub fn failover_copies(holder: &'static str, count: usize) {
    gauge!(metric::FAILOVER_COPIES, "holder" => holder).set(super::as_f64(count));
}

/// Sets whether this node's calls are copied to a place: `disk`, `standby` or `other-region`.
pub fn failover_protected(place: &'static str, is_protected: bool) {
    gauge!(metric::FAILOVER_PROTECTED, "place" => place).set(u8::from(is_protected));
}

/// Sets the number of this node's answered calls that have no usable copy at a place: `standby` or `other-region`.
pub fn failover_unprotected_calls(place: &'static str, count: usize) {
    gauge!(metric::FAILOVER_UNPROTECTED_CALLS, "place" => place).set(super::as_f64(count));
}
