//! Metrics of webhooks.

use std::time::Duration;

use metrics::{Unit, counter, describe_counter, describe_gauge, gauge};

use super::as_f64;

const WEBHOOKS: &str = "tandem_webhook_deliveries_total";
const BACKLOG: &str = "tandem_webhook_backlog";
const COPIES: &str = "tandem_webhook_copies";
const DELAY: &str = "tandem_webhook_delay_seconds";
const STORAGE_FAILED: &str = "tandem_webhook_storage_failed";

pub(super) fn describe() {
    describe_counter!(WEBHOOKS, Unit::Count, "Webhook deliveries, by outcome");
    describe_gauge!(
        COPIES,
        Unit::Count,
        "Undelivered webhook events of other nodes that this node has a copy of"
    );
    describe_gauge!(BACKLOG, Unit::Count, "Undelivered webhook events, by state");
    describe_gauge!(
        DELAY,
        Unit::Seconds,
        "Waiting time of the oldest pending webhook event"
    );
    describe_gauge!(
        STORAGE_FAILED,
        "1 while webhook events cannot be written to disk"
    );
}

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
    counter!(WEBHOOKS, "outcome" => outcome).increment(count);
}

/// Sets the numbers of undelivered events, and the waiting time of the oldest pending one.
pub fn webhook_backlog(pending: usize, failed: usize, delay: Duration) {
    gauge!(BACKLOG, "state" => "pending").set(as_f64(pending));
    gauge!(BACKLOG, "state" => "failed").set(as_f64(failed));
    gauge!(DELAY).set(delay);
}

/// Sets the number of undelivered events that this node holds for other nodes.
pub fn webhook_copies(count: usize) {
    gauge!(COPIES).set(as_f64(count));
}

/// Sets whether events are only kept in memory.
pub fn webhook_storage_failed(has_failed: bool) {
    gauge!(STORAGE_FAILED).set(u8::from(has_failed));
}
