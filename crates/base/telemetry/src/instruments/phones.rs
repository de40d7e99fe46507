use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

use super::as_f64;

const BINDINGS: &str = "tandem_phone_bindings";
const REGISTRATIONS: &str = "tandem_phone_registrations_total";
const SUBSCRIPTIONS: &str = "tandem_phone_subscriptions";

pub(super) fn describe() {
    describe_gauge!(BINDINGS, Unit::Count, "Contacts registered at this node");
    describe_counter!(REGISTRATIONS, Unit::Count, "REGISTER requests, by outcome");
    describe_gauge!(SUBSCRIPTIONS, Unit::Count, "Subscriptions at this node");
}

/// Sets the number of bindings whose flow this node holds.
pub fn phone_bindings(count: usize) {
    gauge!(BINDINGS).set(as_f64(count));
}

/// Counts a REGISTER: `accepted`, `challenged` or `refused`.
pub fn phone_registration(outcome: &'static str) {
    match outcome {
        "challenged" => {
            cached!(Counter, counter!(REGISTRATIONS, "outcome" => "challenged")).increment(1)
        }
        "accepted" => {
            cached!(Counter, counter!(REGISTRATIONS, "outcome" => "accepted")).increment(1)
        }
        _ => counter!(REGISTRATIONS, "outcome" => outcome).increment(1),
    }
}

/// Adds to the number of subscriptions.
pub fn phone_subscriptions(change: i32) {
    gauge!(SUBSCRIPTIONS).increment(change);
}
