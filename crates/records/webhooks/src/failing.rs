//! Sums up the undelivered events of each receiver that fails. It reads the outbox, so it also holds after a restart.

use std::collections::BTreeMap;
use std::time::Duration;

use tandem_model::{ProjectId, WebhookUrl};

use crate::outbox::Outbox;
use crate::{Delivery, DeliveryState};

/// A receiver with failed events, or with an event that waits for a further attempt.
#[derive(Default)]
pub struct FailingReceiver {
    /// As in [`Delivery`].
    pub receiver: String,
    /// Without its tokens; `None` if the receiver is no longer configured.
    pub url: Option<WebhookUrl>,
    /// The events that wait, including those that have had no attempt.
    pub pending: u32,
    /// The events that were set aside.
    pub failed: u32,
    /// The error of the latest event that has one.
    pub error: String,
    /// The time until the next attempt; `None` without pending events.
    pub next_attempt: Option<Duration>,
}

/// The counts and errors of a project's failing receivers, each with one of its deliveries.
pub(crate) fn count(outbox: &Outbox, project: ProjectId) -> Vec<(FailingReceiver, Delivery)> {
    let mut by_receiver = BTreeMap::<&str, (FailingReceiver, &Delivery)>::new();
    for (_, delivery, status) in outbox.entries(..).rev() {
        if status.state() == DeliveryState::Delivered || delivery.project_id() != project {
            continue;
        }
        let (sum, _) = by_receiver
            .entry(&delivery.receiver)
            .or_insert_with(|| (FailingReceiver::default(), delivery));
        if status.state() == DeliveryState::Pending {
            sum.pending += 1;
        } else {
            sum.failed += 1;
        }
        if sum.error.is_empty() {
            sum.error.clone_from(&status.error);
        }
    }
    by_receiver
        .into_values()
        .filter(|(sum, _)| !sum.error.is_empty())
        .map(|(sum, delivery)| (sum, delivery.clone()))
        .collect()
}
