//! Metrics of call failover. The node that runs a call is its *owner*, and copies the call's state to disk or to a
//! *standby* node, which takes the call over if the owner fails.

use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

const TAKE_OVERS: &str = "tandem_failover_calls_total";
const COPIES: &str = "tandem_failover_copies";
const PROTECTED: &str = "tandem_failover_protected";
const UNPROTECTED: &str = "tandem_failover_unprotected_calls";

pub(super) fn describe() {
    describe_counter!(TAKE_OVERS, Unit::Count, "Failovers of calls, by outcome");
    // `increase` sees the first failover only if its series exists before.
    for outcome in ["resumed", "received", "failed", "lost", "unanswered"] {
        counter!(TAKE_OVERS, "outcome" => outcome).increment(0);
    }
    describe_gauge!(COPIES, Unit::Count, "Copies of calls, by holder");
    describe_gauge!(PROTECTED, "1 while calls are copied to this place");
    describe_gauge!(
        UNPROTECTED,
        Unit::Count,
        "Answered calls of this gateway that no standby at this place can continue"
    );
}

/// Counts the outcome of a take-over: `resumed`, `failed` or `lost` at the new node, `fenced` at the former one, and
/// `unanswered` for a ringing call. A planned move is `handed-over` at one node, and `received` at the other.
pub fn failover_call(outcome: &'static str) {
    counter!(TAKE_OVERS, "outcome" => outcome).increment(1);
}

/// Sets the number of copies that this node has as `owner` or as `standby` of the calls.
pub fn failover_copies(holder: &'static str, count: usize) {
    gauge!(COPIES, "holder" => holder).set(super::as_f64(count));
}

/// Sets whether this node's calls are copied to a place: `disk`, `standby` or `other-region`.
pub fn failover_protected(place: &'static str, is_protected: bool) {
    gauge!(PROTECTED, "place" => place).set(u8::from(is_protected));
}

/// Sets the number of this node's answered calls that have no usable copy at a place: `standby` or `other-region`.
pub fn failover_unprotected_calls(place: &'static str, count: usize) {
    gauge!(UNPROTECTED, "place" => place).set(super::as_f64(count));
}
