//! The handle through which a node queues webhooks.
//!
//! A *delivery* is one event for one receiver. A *subject* is a room, call or other object whose end must be reported
//! even after a crash. Both are kept in the *outbox* in memory, and in a journal on disk.

use std::io;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use tandem_model::{Erasure, ProjectId, ProjectLimits, WebhookUrl};
use tandem_tasks::{TaskGroup, lock};
use tandem_telemetry::instruments::{self, WebhookOutcome};
use tokio::task::spawn_blocking;

use crate::budget::project_budget;
use crate::dispatcher::Dispatcher;
use crate::failing::{self, FailingReceiver};
use crate::outbox::Outbox;
use crate::shared::Shared;
use crate::writer::{Writer, open_journal};
use crate::{
    CallbackSender, Delivery, DeliveryState, DeliveryStatus, Mirror, Orphans, Receivers, Subject,
    WebhooksConfig,
};

/// The webhook deliveries of a node. Clones share them.
#[derive(Clone)]
pub struct Webhooks {
    shared: Arc<Shared>,
    receivers: Arc<dyn Receivers>,
}

/// Owns the tasks that store and deliver.
#[must_use = "dropping it aborts the tasks: call shutdown"]
pub struct WebhooksOwner {
    dispatcher: TaskGroup,
    writer: TaskGroup,
}

impl Webhooks {
    /// Reads the journal, and continues its pending deliveries.
    ///
    /// # Errors
    /// The system's error if the journal cannot be opened or read.
    pub async fn open(
        config: WebhooksConfig,
        receivers: Arc<dyn Receivers>,
    ) -> io::Result<(Self, WebhooksOwner)> {
        let path = config.journal.clone();
        let (journal, outbox) = spawn_blocking(move || open_journal(path)).await??;
        let shared = Arc::new(Shared::new(config, outbox));
        let owner = WebhooksOwner {
            dispatcher: TaskGroup::current(),
            writer: TaskGroup::current(),
        };
        let dispatcher = Dispatcher::new(Arc::clone(&shared), Arc::clone(&receivers))
            .run(owner.dispatcher.stopping());
        owner
            .dispatcher
            .spawn_graceful("dispatcher of webhooks", dispatcher);
        let writer = Writer::new(Arc::clone(&shared), journal).run(owner.writer.stopping());
        owner.writer.spawn_graceful("writer of webhooks", writer);
        Ok((Self { shared, receivers }, owner))
    }

    /// Names the sender of status callbacks, which wait until then. It is weak, so that it may keep this handle.
    pub fn set_callback_sender(&self, sender: Weak<dyn CallbackSender>) {
        self.shared.callback_sender.send_replace(Some(sender));
    }

    /// Queues the deliveries of an event, and stores the new state of its subject in the same write. Does not wait for the
    /// disk; a sender that could outrun it calls [`Self::flush`] regularly.
    ///
    /// `limits` are those of the event's project; `None` for the default project. Deliveries beyond them are dropped, and
    /// listed as failed.
    pub fn send(
        &self,
        mut deliveries: Vec<Delivery>,
        subject: Option<Subject>,
        limits: Option<ProjectLimits>,
    ) {
        let budget = limits.map(|limits| project_budget(&limits, self.shared.space()));
        self.shared.change(|outbox| {
            let mut erasures = self.shared.erasures();
            // All deliveries are of one event.
            let is_missed = deliveries
                .iter()
                .any(|delivery| erasures.have_missed(delivery));
            deliveries.retain(|delivery| {
                !is_missed && !erasures.any(|erasure| delivery.has_id_of(erasure))
            });
            if let Some(subject) = subject
                && !(is_missed && subject.final_event.is_some())
                && !erasures.any(|erasure| subject.has_id_of(erasure))
                && budget.is_none_or(|budget| outbox.admit_subject(&subject, budget))
            {
                outbox.set_subject(subject);
            }
            for delivery in deliveries {
                if budget.is_some_and(|budget| !outbox.admit(&delivery, budget)) {
                    continue;
                }
                tracing::debug!(
                    event = %delivery.event_id,
                    name = %delivery.event,
                    receiver = %delivery.receiver,
                    call = delivery.call.as_deref().map(display),
                    "a webhook event is queued"
                );
                if outbox.add(delivery) == DeliveryState::Failed {
                    tracing::debug!(
                        "a webhook event was set aside: the queue of its receiver is full"
                    );
                    instruments::webhooks(WebhookOutcome::Failed, 1);
                }
            }
        });
    }

    /// Waits until the queued deliveries would survive this process, or until their write has failed. Must not be called
    /// after the shutdown.
    pub async fn flush(&self) {
        let last = self.shared.outbox().last_sequence();
        let mut released = self.shared.released.subscribe();
        // Cannot fail, because `self` keeps the sender.
        let _ = released.wait_for(|released| *released >= last).await;
    }

    /// Whether a delivery waits for its receiver, or for an operator to resend it.
    pub(crate) fn has_undelivered(&self) -> bool {
        // Searches from the newest, because the oldest are mostly delivered.
        self.shared
            .outbox()
            .entries(..)
            .rev()
            .any(|(_, _, status)| status.state() != DeliveryState::Delivered)
    }

    /// Begins a copy of the undelivered events for another node.
    #[must_use]
    pub fn mirror(&self) -> Mirror {
        Mirror::new(Arc::clone(&self.shared))
    }

    /// Queues the undelivered events of a lost node, in their order and behind all others.
    pub fn adopt(&self, orphans: Orphans) {
        tracing::warn!(
            node = orphans.lease.owner,
            events = orphans.entries.len(),
            "a node does not answer: this node takes over its undelivered webhook events"
        );
        self.shared.change(|outbox| {
            // The lost node may have adopted this node's own events.
            let known = outbox.undelivered();
            let last_own = outbox.last_sequence();
            for (delivery, status) in orphans.entries {
                if !known.covers(&delivery, status.state())
                    && !self
                        .shared
                        .erasures()
                        .any(|erasure| delivery.has_id_of(erasure))
                {
                    outbox.adopt(delivery, status);
                }
            }
            outbox.note_adoption(orphans.lease.owner, last_own);
        });
    }

    pub(crate) fn give_back(&self, owner: u64, copies: &Outbox) {
        self.shared.change(|outbox| outbox.give_back(owner, copies));
    }

    /// The subjects that have not ended, including those of earlier processes. The latest comes first, so that a track
    /// precedes its participant, and a participant its room.
    #[must_use]
    pub fn unfinished(&self) -> Vec<Subject> {
        self.shared.outbox().subjects()
    }

    /// The latest `limit` selected deliveries by the time of their events, and all others with the same time as the last.
    /// So the caller can order events of one time as it likes, and cut the list between them.
    #[must_use]
    pub fn list(
        &self,
        selects: impl Fn(&Delivery, &DeliveryStatus) -> bool,
        limit: usize,
    ) -> Vec<(Delivery, DeliveryStatus)> {
        let outbox = self.shared.outbox();
        let selected = outbox
            .entries(..)
            .rev()
            .filter(|(_, delivery, status)| selects(delivery, status));
        let mut selected: Vec<_> = selected.collect();
        // A delivery that is sent again has moved to the end of the outbox.
        selected.sort_by_key(|(_, delivery, _)| std::cmp::Reverse(delivery.created_at));
        let last = selected.iter().take(limit).next_back();
        let oldest = last.map_or(u64::MAX, |(_, delivery, _)| delivery.created_at);
        selected
            .into_iter()
            .take_while(|(_, delivery, _)| delivery.created_at >= oldest)
            .map(|(_, delivery, status)| (delivery.clone(), status.clone()))
            .collect()
    }

    /// The receivers of a project that have failed events, or an event that waits for a further attempt.
    #[must_use]
    pub fn failing_receivers(&self, project: ProjectId) -> Vec<FailingReceiver> {
        let counted = failing::count(&self.shared.outbox(), project);
        let now = Instant::now();
        let complete = |(sum, delivery): (FailingReceiver, Delivery)| {
            // Without a time, an attempt is under way.
            let retry = lock(&self.shared.retries).get(&delivery.receiver).copied();
            FailingReceiver {
                url: self.shown_url(&delivery),
                next_attempt: (sum.pending > 0)
                    .then(|| retry.unwrap_or(now).saturating_duration_since(now)),
                receiver: delivery.receiver,
                ..sum
            }
        };
        counted.into_iter().map(complete).collect()
    }

    /// Whether the receiver of a delivery still exists.
    #[must_use]
    pub fn has_receiver(&self, delivery: &Delivery) -> bool {
        self.shown_url(delivery).is_some()
    }

    /// The receiver of a status callback is not configured, and is named by the origin of its URL.
    fn shown_url(&self, delivery: &Delivery) -> Option<WebhookUrl> {
        if delivery.event == Delivery::STATUS_CALLBACK {
            return WebhookUrl::try_new(ProjectId::split(&delivery.receiver).1).ok();
        }
        self.receivers.shown_url(delivery)
    }

    /// Queues the selected deliveries again, in their order and behind all others, and returns their number. Skips pending
    /// ones, and those for which their receiver's queue has no space.
    pub async fn resend(&self, selects: impl Fn(&Delivery, &DeliveryStatus) -> bool) -> usize {
        let count = self.shared.change(|outbox| outbox.resend(selects));
        tracing::debug!(count, "webhook events are queued again");
        self.flush().await;
        count
    }

    /// Removes a person's deliveries from memory and from the journal, and returns their number. Pending ones are not sent.
    ///
    /// # Errors
    /// The journal cannot be written. The writer goes on trying.
    pub async fn erase(&self, erasure: &Erasure) -> io::Result<usize> {
        let (count, rewritten) = self.shared.change(|outbox| {
            (
                outbox.erase(erasure),
                self.shared.erasures().add(erasure.clone()),
            )
        });
        rewritten
            .await
            .map_err(|_| io::Error::other("the journal cannot be written: check storage.dir"))?;
        Ok(count)
    }
}

impl WebhooksOwner {
    /// Delivers for at most `timeout`, without waiting for retries. The remaining deliveries stay in the journal.
    pub async fn shutdown(self, timeout: Duration) {
        // The dispatcher stops before the writer, which must still store the results of the last attempts.
        self.dispatcher.shutdown(timeout).await;
        self.writer.finish().await;
    }
}
