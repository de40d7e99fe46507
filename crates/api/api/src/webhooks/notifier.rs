//! The task that converts events, and hands them to the journal of webhooks.
//!
//! Rooms and calls put *inputs* into the `EventQueue`. The task moves them to the `Intake`, a buffer in which rooms
//! take turns, and converts each to one delivery for each receiver. `Webhooks` stores the deliveries in its journal on
//! disk, and sends them.
//!
//! A *subject* is a room, participant, track or call whose end must be reported in any case. While it lives, the
//! journal keeps its *final event*, such as `room_finished`. That event is sent at shutdown, or at the next start if
//! the process was killed.

use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::events::event::{Event, Format, Report};
use tandem_api_base::events::intake::Intake;
use tandem_api_base::events::queue::{EventQueue, Input, Queued};
use tandem_call_log::{CallEvent, CallRecord, CallState};
use tandem_control_plane::ControlPlane;
use tandem_failover_io::Replication;
use tandem_rooms::Rooms;
use tandem_tasks::{CancellationToken, TaskGroup};
use tandem_usage::Usage;

use tandem_health::{Check, Incident};
use tandem_model::{ACCOUNTS_TRUNK, CallId, ProjectId, ReasonCode, Timestamp};
use tandem_telemetry::instruments::{self, WebhookOutcome};
use tandem_webhooks::{Subject, Webhooks, WebhooksOwner};
use tokio::sync::mpsc;
use tokio::task::yield_now;

use super::subscribers::Subscribers;
use super::to_wire;
use crate::config::ApiConfig;
use crate::error::ServeError;

/// The most bytes of converted inputs that may wait to be written to the journal. Further inputs stay in the intake.
const MAX_UNFLUSHED: usize = 8 << 20;
/// The most bytes of inputs that are converted before other tasks, such as the writer, get this thread.
const BATCH_OCTETS: usize = 128 << 10;
/// How long the final events of a killed process wait for the catalog, which has VideoSDK's webhooks.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(5);

/// Owns the tasks that store and deliver events.
pub struct NotifierOwner {
    events: EventQueue,
    webhooks: Webhooks,
    webhooks_owner: WebhooksOwner,
    task: TaskGroup,
}

/// Converts the inputs of the queue to deliveries.
struct Notifier {
    plane: ControlPlane,
    replication: Arc<Replication>,
    events: EventQueue,
    subscribers: Arc<Subscribers>,
    webhooks: Webhooks,
}

impl NotifierOwner {
    /// Opens the journal, and observes the calls and rooms of this node.
    ///
    /// # Errors
    /// [`ServeError::Journal`].
    pub async fn start(
        config: &ApiConfig,
        plane: &ControlPlane,
        rooms: &Rooms,
        usage: &Usage,
        replication: &Arc<Replication>,
    ) -> Result<Self, ServeError> {
        let subscribers = Arc::new(Subscribers::new(config, plane.clone()));
        let opened = Webhooks::open(config.webhooks.clone(), subscribers.clone()).await;
        let path = config.webhooks.journal.clone();
        let (webhooks, webhooks_owner) =
            opened.map_err(|source| ServeError::Journal { path, source })?;
        let (events, inputs) = EventQueue::new({
            // Weak, because the plane's call log keeps this queue, and the subscribers keep the plane.
            let subscribers = Arc::downgrade(&subscribers);
            move |project| {
                subscribers
                    .upgrade()
                    .is_some_and(|subscribers| subscribers.has_any(project, Format::LiveKit))
            }
        });
        let has_urls = subscribers.has_urls();
        plane.calls().observe(Box::new(events.clone()), has_urls);
        rooms.observe(Arc::new(events.clone()));
        report_new_destinations(config, usage, events.clone());
        let notifier = Notifier {
            plane: plane.clone(),
            replication: Arc::clone(replication),
            events: events.clone(),
            subscribers,
            webhooks: webhooks.clone(),
        };
        let task = TaskGroup::current();
        task.spawn_graceful("notifier", notifier.run(inputs, task.stopping()));
        Ok(Self {
            events,
            webhooks,
            webhooks_owner,
            task,
        })
    }

    /// The queue to which all parts of the node send their events.
    #[must_use]
    pub fn events(&self) -> &EventQueue {
        &self.events
    }

    /// The journal of events, and their delivery.
    #[must_use]
    pub fn webhooks(&self) -> &Webhooks {
        &self.webhooks
    }

    /// Stores the waiting events and the ends of the remaining rooms, then delivers for at most `timeout`.
    pub async fn shutdown(self, timeout: Duration) {
        self.task.finish().await;
        self.webhooks_owner.shutdown(timeout).await;
    }
}

impl Notifier {
    async fn run(self, mut inputs: mpsc::Receiver<Queued>, stopping: CancellationToken) {
        // Before all new events, because a new room may have the name of a lost one.
        if !self.webhooks.unfinished().is_empty() {
            self.plane.recovered(RECOVERY_TIMEOUT).await;
            self.find_continued_calls().await;
            self.send_final_events();
        }
        let mut intake = Intake::default();
        let mut unflushed = 0;
        loop {
            // Also checked here, because the queue may never be empty.
            if stopping.is_cancelled() {
                // A closed queue still yields the inputs that it has, so those are stored before the loop ends.
                inputs.close();
            }
            let converted = self.convert_batch(&mut inputs, &mut intake);
            unflushed += converted;
            report_dropped(self.events.take_dropped() + intake.take_dropped());
            if unflushed >= MAX_UNFLUSHED {
                self.flush(&mut inputs, &mut intake).await;
                unflushed = 0;
            } else if converted > 0 {
                yield_now().await;
            } else {
                tokio::select! {
                    queued = inputs.recv() => match queued {
                        Some(queued) => intake.push(queued),
                        None => break,
                    },
                    () = stopping.cancelled(), if !inputs.is_closed() => inputs.close(),
                }
            }
        }
        self.send_final_events();
    }

    /// Returns the bytes of the converted inputs; 0 if none were waiting.
    fn convert_batch(&self, inputs: &mut mpsc::Receiver<Queued>, intake: &mut Intake) -> usize {
        // The queue is emptied first: only the intake gives each room a fair share, and a full queue drops the events
        // of all.
        for _ in 0..inputs.len() {
            if let Ok(queued) = inputs.try_recv() {
                intake.push(queued);
            }
        }
        let mut octets = 0;
        while octets < BATCH_OCTETS
            && let Some(next) = intake.pop()
        {
            octets += next.octets;
            let (input, at) = next.event;
            self.handle(input, at);
        }
        intake.answer_flushes(&self.webhooks);
        octets
    }

    /// Waits for the disk, and keeps the queue empty meanwhile.
    async fn flush(&self, inputs: &mut mpsc::Receiver<Queued>, intake: &mut Intake) {
        let flushed = self.webhooks.flush();
        tokio::pin!(flushed);
        loop {
            tokio::select! {
                () = &mut flushed => return,
                Some(queued) = inputs.recv() => intake.push(queued),
            }
        }
    }

    fn handle(&self, input: Input, at: Timestamp) {
        match input {
            Input::Room(event) => self.report(to_wire::room_report(&event), at),
            Input::Call(event, call) => self.report_call(event, &call, at),
            Input::Event(event) => self.send(Some(*event), None, at),
            Input::Report(report) => self.report(*report, at),
        }
    }

    fn report_call(&self, event: CallEvent, call: &CallRecord, at: Timestamp) {
        // The call as it is reported if this node stops or is killed before the call ends.
        let is_live = !matches!(event, CallEvent::Ended | CallEvent::HandedOver);
        let lost = is_live.then(|| CallRecord {
            state: CallState::Ended,
            reason: Some(ReasonCode::NodeLost),
            ..call.clone()
        });
        for format in [Format::LiveKit, Format::VideoSdk] {
            let convert = |event, call| self.convert_call_event(format, event, call);
            let report = Report {
                event: convert(event, call),
                // Each format has its own final event, and so its own subject. `send_final_events` splits this id.
                subject: format!("{format:?}/{}", call.id),
                final_event: lost
                    .as_ref()
                    .and_then(|lost| convert(CallEvent::Ended, lost)),
            };
            self.report(report, at);
        }
    }

    /// `None` if no receiver gets the event in this format.
    fn convert_call_event(
        &self,
        format: Format,
        event: CallEvent,
        call: &CallRecord,
    ) -> Option<Event> {
        let converted = match format {
            _ if !self.subscribers.has_any(call.id.project(), format) => None,
            Format::LiveKit => to_wire::call_event(event, call),
            Format::VideoSdk => tandem_api_videosdk::call_event(event, call, &self.plane),
        }?;
        if event == CallEvent::Ended {
            return Some(converted.with_id_of_end(&call.id, call.times.started));
        }
        Some(converted)
    }

    /// After a power failure, the journal of calls may lack calls that other nodes have continued.
    async fn find_continued_calls(&self) {
        let subjects = self.webhooks.unfinished().into_iter();
        let calls =
            subjects.filter_map(|subject| CallId::try_new(subject.id.split_once('/')?.1).ok());
        let replication = &self.replication;
        replication.find_continued(calls.collect()).await;
    }

    fn report(&self, report: Report, at: Timestamp) {
        let encode = |event| serde_json::to_vec(&event).expect("an event is JSON").into();
        let subject = Subject {
            project: report
                .final_event
                .as_ref()
                .map(Event::project)
                .unwrap_or_default()
                .to_field(),
            id: report.subject,
            final_event: report.final_event.map(encode),
        };
        self.send(report.event, Some(subject), at);
    }

    /// Ends the subjects of a killed process, or those that remain at shutdown.
    fn send_final_events(&self) {
        let now = tandem_telemetry::now();
        for mut subject in self.webhooks.unfinished() {
            let call = subject.id.split_once('/').map(|(_format, call)| call);
            // A call that is left to another process keeps its final event, as after a crash.
            if let Some(Ok(id)) = call.map(CallId::try_new)
                && self.replication.copies().is_copied(&id)
            {
                continue;
            }
            let event = serde_json::from_slice(&subject.final_event.take().unwrap_or_default());
            if event.is_err() {
                tracing::error!(
                    subject = subject.id,
                    "a stored webhook event cannot be read"
                );
            }
            // The process that continues a call reports its end.
            let is_continued =
                call.is_some_and(|call| self.replication.copies().is_continued(call));
            self.send(event.ok().filter(|_| !is_continued), Some(subject), now);
        }
    }

    fn send(&self, event: Option<Event>, subject: Option<Subject>, at: Timestamp) {
        let project = event
            .as_ref()
            .map(Event::project)
            .or_else(|| ProjectId::from_field(&subject.as_ref()?.project));
        let limits = project.and_then(|project| self.plane.limits_of(project));
        let deliveries = event.map(|event| {
            let receivers = self.subscribers.receivers_of(&event);
            event.into_deliveries(receivers, at)
        });
        self.webhooks
            .send(deliveries.unwrap_or_default(), subject, limits);
    }
}

fn report_dropped(dropped: u64) {
    if dropped > 0 {
        instruments::webhooks(WebhookOutcome::Dropped, dropped);
        let problem = "webhook events were dropped: the disk or the processor is too slow";
        let incident = Incident::new(Check::DataDropped, "webhook events")
            .with_remedy("Give the node a faster disk or more cores.");
        tracing::error!(check = incident.name(), dropped, "{problem}");
        incident.raise(problem);
    }
}

/// Sends the webhook `new_destination` from now on.
fn report_new_destinations(config: &ApiConfig, usage: &Usage, events: EventQueue) {
    // The counters start at 0, so that monitoring sees the first new destination as an increase.
    for key in config.limits_by_key().keys() {
        instruments::new_destination(key, 0);
    }
    instruments::new_destination(ACCOUNTS_TRUNK, 0);
    usage.observe(move |new| {
        events.send(to_wire::new_destination(
            new.owner,
            new.destination,
            new.call,
        ))
    });
}
