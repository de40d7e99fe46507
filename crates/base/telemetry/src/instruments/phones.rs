use metrics::{counter, gauge};

use super::{as_f64, metric};

/// Sets the number of bindings whose flow this node holds.
pub fn phone_bindings(count: usize) {
    gauge!(metric::PHONE_BINDINGS).set(as_f64(count));
}

/// Counts a REGISTER: `accepted`, `challenged` or `refused`.
pub fn phone_registration(outcome: &'static str) {
    match outcome {
        "challenged" => cached!(
            Counter,
            counter!(metric::PHONE_REGISTRATIONS, "outcome" => "challenged")
        )
        .increment(1),
        "accepted" => cached!(
            Counter,
            counter!(metric::PHONE_REGISTRATIONS, "outcome" => "accepted")
        )
        .increment(1),
        _ => counter!(metric::PHONE_REGISTRATIONS, "outcome" => outcome).increment(1),
    }
}

/// Adds to the number of subscriptions.
pub fn phone_subscriptions(change: i32) {
    gauge!(metric::PHONE_SUBSCRIPTIONS).increment(change);
}
