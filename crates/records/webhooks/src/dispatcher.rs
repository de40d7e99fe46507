//! The task that sends webhooks. A *delivery* is one event for one receiver, and has a sequence number in the outbox.
//!
//! Each round adds the new deliveries to the `Schedule` of their receivers, starts the HTTP requests that are due, and
//! waits for a result, a retry or further deliveries. A delivery is *set aside*, for an operator to resend, when it has
//! failed for good, or when it is *displaced*: pushed out of a full queue by the event of a smaller room.

use std::collections::HashMap;
use std::ops::Bound;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tandem_health::{Check, Incident};
use tandem_http_client::HttpClient;
use tandem_model::ProjectId;
use tandem_tasks::{CancellationToken, ProcessorShare, catch_panic, coarse_interval, lock};
use tandem_telemetry::instruments::{self, WebhookOutcome};
use tokio::task::JoinSet;
use tokio::time::sleep_until;

use crate::attempt::Attempt;
use crate::outbox::Displaced;
use crate::retry::Failure;
use crate::schedule::Schedule;
use crate::shared::Shared;
use crate::{DeliveryState, DeliveryStatus, Receivers};

/// The interval of metrics, and of the checks for slow receivers and idle connections.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
/// A receiver is logged as slow once a delivery has been pending this long.
const SLOW_AFTER: Duration = Duration::from_secs(10);

/// Starts the attempts that the schedules allow, and records their results.
pub(crate) struct Dispatcher {
    shared: Arc<Shared>,
    receivers: Arc<dyn Receivers>,
    http: Arc<HttpClient>,
    state_by_receiver: HashMap<String, ReceiverState>,
    /// The running requests of each project. Those of the default project are not counted, because it has no limit.
    running_by_project: HashMap<ProjectId, usize>,
    /// Each attempt is signed, so receivers that fail at once would otherwise keep all threads busy.
    share_by_project: HashMap<ProjectId, ProcessorShare>,
    /// The last sequence number that the schedules know.
    scheduled: u64,
    attempts: JoinSet<(Attempt, Result<(), Failure>)>,
}

#[derive(Default)]
struct ReceiverState {
    project: ProjectId,
    schedule: Schedule,
    is_slow: bool,
}

impl Dispatcher {
    pub(crate) fn new(shared: Arc<Shared>, receivers: Arc<dyn Receivers>) -> Self {
        let config = &shared.config;
        let http = HttpClient::new(config.networks.clone(), Arc::clone(&config.tls));
        Self {
            http: Arc::new(http),
            shared,
            receivers,
            state_by_receiver: HashMap::new(),
            running_by_project: HashMap::new(),
            share_by_project: HashMap::new(),
            scheduled: 0,
            attempts: JoinSet::new(),
        }
    }

    /// Runs until `stopping` is cancelled and all remaining deliveries wait for a retry.
    pub(crate) async fn run(mut self, stopping: CancellationToken) {
        // The writer releases sequence numbers after it has tried to store them. Later deliveries must wait.
        let mut released = self.shared.released.subscribe();
        let mut reports = coarse_interval(REPORT_INTERVAL);
        let mut is_stopping = false;
        loop {
            let last = *released.borrow_and_update();
            let now = Instant::now();
            self.schedule_up_to(last, now);
            self.cancel_displaced();
            self.start_attempts(now);
            // Deliveries that the writer has not released yet get their first attempt, too.
            if is_stopping
                && self.attempts.is_empty()
                && last == self.shared.outbox().last_sequence()
            {
                return;
            }
            let retry = self
                .state_by_receiver
                .values()
                .filter_map(|state| state.schedule.poll_timeout())
                .min();
            tokio::select! {
                _ = released.changed() => {}
                Some(joined) = self.attempts.join_next() => {
                    let (attempt, result) = joined.expect("an attempt catches its panic");
                    self.record(attempt, result, Instant::now());
                }
                () = sleep_until(retry.unwrap_or(now).into()), if retry.is_some() => {}
                _ = reports.tick() => self.report(Instant::now()),
                () = stopping.cancelled(), if !is_stopping => is_stopping = true,
            }
        }
    }

    fn schedule_up_to(&mut self, last: u64, now: Instant) {
        let new = (Bound::Excluded(self.scheduled), Bound::Included(last));
        for (sequence, delivery, status) in self.shared.outbox().entries(new) {
            if status.state() == DeliveryState::Pending {
                let state = self
                    .state_by_receiver
                    .entry(delivery.receiver.clone())
                    .or_default();
                state.project = delivery.project_id();
                state.schedule.add(sequence, delivery, now);
            }
        }
        self.scheduled = last;
    }

    fn cancel_displaced(&mut self) {
        let displaced = self.shared.outbox().take_displaced();
        for Displaced {
            receiver,
            sequence,
            is_erased,
        } in displaced
        {
            if !is_erased {
                tracing::debug!(
                    receiver,
                    "a webhook event of the largest room was set aside for another room"
                );
                instruments::webhooks(WebhookOutcome::Failed, 1);
            }
            if let Some(state) = self.state_by_receiver.get_mut(&receiver) {
                state.schedule.cancel(sequence);
            }
        }
    }

    fn start_attempts(&mut self, now: Instant) {
        for state in self.state_by_receiver.values_mut() {
            while let Some(sequence) = state.schedule.poll_attempt(
                now,
                self.running_by_project
                    .get(&state.project)
                    .copied()
                    .unwrap_or(0),
            ) {
                let outbox = self.shared.outbox();
                let entry = outbox.entries(sequence..=sequence).next();
                let pending = entry.filter(|(.., status)| status.state() == DeliveryState::Pending);
                let Some((_, delivery, status)) = pending else {
                    // The delivery was displaced a moment ago, or during its last attempt.
                    state.schedule.finish(sequence);
                    continue;
                };
                tracing::debug!(event = %delivery.event_id, receiver = %delivery.receiver, "a webhook event is being sent");
                let attempt = Attempt {
                    sequence,
                    number: status.attempts + 1,
                    delivery: delivery.clone(),
                };
                drop(outbox);
                let project = attempt.delivery.project_id();
                if !project.is_default() {
                    *self.running_by_project.entry(project).or_default() += 1;
                }
                let share = (!project.is_default())
                    .then(|| self.share_by_project.entry(project).or_default().clone());
                let receivers = Arc::clone(&self.receivers);
                let http = Arc::clone(&self.http);
                let shared = Arc::clone(&self.shared);
                self.attempts.spawn(async move {
                    let running =
                        catch_panic("webhook request", attempt.run(receivers, &http, &shared));
                    let result = match share {
                        Some(share) => Box::pin(share.run(running)).await,
                        None => running.await,
                    };
                    let result = result.unwrap_or_else(|| {
                        Err(Failure::Temporary("the request has panicked".to_owned()))
                    });
                    (attempt, result)
                });
            }
        }
    }

    fn record(&mut self, attempt: Attempt, result: Result<(), Failure>, now: Instant) {
        let Attempt {
            sequence,
            number,
            delivery,
        } = attempt;
        if let Some(running) = self.running_by_project.get_mut(&delivery.project_id()) {
            *running -= 1;
        }
        let receiver = self
            .state_by_receiver
            .get_mut(&delivery.receiver)
            .expect("a receiver stays while it has pending deliveries");
        Incident::new(Check::WebhookFailing, &delivery.receiver)
            .in_project(delivery.project_id())
            .report(&format!("webhook {} fails", delivery.receiver), &result);
        let mut retries = self.shared.config.retries;
        // A status callback has its own limit, in the fragment of its URL.
        if delivery.callback.is_some() {
            retries.attempts = None;
        }
        let pending_for = receiver.schedule.pending_for(sequence, now);
        let delay = result
            .as_ref()
            .err()
            .and_then(|failure| retries.delay_after(number, failure, pending_for));
        let (state, error) = match (result, delay) {
            (Ok(()), _) => {
                receiver.schedule.finish(sequence);
                instruments::webhooks(WebhookOutcome::Delivered, 1);
                tracing::debug!(event = %delivery.event_id, receiver = %delivery.receiver, "a webhook event was delivered");
                (DeliveryState::Delivered, String::new())
            }
            (Err(error), Some(delay)) => {
                receiver.schedule.retry(sequence, now + delay);
                tracing::debug!(
                    event = %delivery.event_id,
                    receiver = %delivery.receiver,
                    attempt = number,
                    ?delay,
                    %error,
                    "a webhook event will be sent again"
                );
                (DeliveryState::Pending, error.to_string())
            }
            (Err(error), None) => {
                receiver.schedule.finish(sequence);
                instruments::webhooks(WebhookOutcome::Failed, 1);
                tracing::warn!(receiver = delivery.receiver, event = delivery.event_id, %error, "a webhook event was set aside: repair the receiver, and run `tandem webhook resend --failed`");
                (DeliveryState::Failed, error.to_string())
            }
        };
        let status = DeliveryStatus {
            state: state.into(),
            attempts: number,
            error,
        };
        self.shared
            .change(|outbox| outbox.set_status(sequence, status));
    }

    fn report(&mut self, now: Instant) {
        let mut pending = 0;
        let mut longest_delay = Duration::ZERO;
        self.state_by_receiver.retain(|receiver, state| {
            let count = state.schedule.pending_count();
            let delay = now - state.schedule.pending_since().unwrap_or(now);
            if delay >= SLOW_AFTER && !state.is_slow {
                tracing::warn!(receiver, pending = count, "a webhook receiver is slow or unreachable: see `tandem webhook list --state pending`");
            }
            state.is_slow = delay >= SLOW_AFTER;
            pending += count;
            longest_delay = longest_delay.max(delay);
            count > 0
        });
        *lock(&self.shared.retries) = (self.state_by_receiver.iter())
            .filter_map(|(name, state)| Some((name.clone(), state.schedule.poll_timeout()?)))
            .collect();
        self.http.close_idle(now);
        let mut outbox = self.shared.outbox();
        let failed = outbox.failed_count();
        let dropped = outbox.take_dropped();
        drop(outbox);
        instruments::webhook_backlog(pending, failed, longest_delay);
        if dropped > 0 {
            instruments::webhooks(WebhookOutcome::Dropped, dropped);
            let problem =
                "webhook events were dropped: too many are set aside, or a project is at its limit";
            let incident = Incident::new(Check::DataDropped, "webhook events").with_remedy(
                "Repair the receivers that `tandem webhook list` names, or raise the project's webhook_megabytes.",
            );
            tracing::error!(check = incident.name(), dropped, "{problem}");
            incident.raise(problem);
        }
    }
}
