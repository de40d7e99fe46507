//! Metrics of webhooks.

use std::time::Duration;

use metrics::{counter, gauge};

use super::{as_f64, metric};

/// Outcome of a webhook event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum WebhookOutcome {
    /// The receiver has accepted the event.
    Delivered,
    /// The event was set aside.
    Failed,
    /// The event is lost, because a limit was reached.
    Dropped,
}

/// Records webhook events with the same outcome.
pub fn webhooks(outcome: WebhookOutcome, count: u64) {
    let outcome = match outcome {
        WebhookOutcome::Delivered => "delivered",
        WebhookOutcome::Failed => "failed",
        WebhookOutcome::Dropped => "dropped",
    };
    counter!(metric::WEBHOOK_DELIVERIES, "outcome" => outcome).increment(count);
}

/// Sets the numbers of undelivered events, and the waiting time of the oldest pending one.
pub fn webhook_backlog(pending: usize, failed: usize, delay: Duration) {
    gauge!(metric::WEBHOOK_BACKLOG, "state" => "pending").set(as_f64(pending));
    gauge!(metric::WEBHOOK_BACKLOG, "state" => "failed").set(as_f64(failed));
    gauge!(metric::WEBHOOK_DELAY_SECONDS).set(delay);
}

/// Sets the number of undelivered events that this node holds for other nodes.
pub fn webhook_copies(count: usize) {
    gauge!(metric::WEBHOOK_COPIES).set(as_f64(count));
}

/// Sets whether events are only kept in memory.
pub fn webhook_storage_failed(has_failed: bool) {
    gauge!(metric::WEBHOOK_STORAGE_FAILED).set(u8::from(has_failed));
}
