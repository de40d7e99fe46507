//! Records downloads and erasures in the history.
//!
//! ```text
//! request ─► Audit::record ─► AuditQueue, on this node's disk ─► Sender ─► the leader's AuditMethods ─► the log
//! ```
//!
//! A request needs only the queue. So it is also served without a quorum, and while an older member cannot read audit
//! entries. The entries then go to the queue of a second node too, and the log recognises the repeat.

mod budget;
mod event_ids;
mod queue;
mod replica;
mod sender;
mod service;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use budget::{AuditBudget, Grouping};
use futures::future::BoxFuture;
use tandem_catalog::{Actor, AuditEntry, AuditedAction, Envelope, Event};
use tandem_control_plane::ControlPlane;
use tandem_membership::nodes::Nodes;
use tandem_model::{EventId, Timestamp};
use tandem_replicas::{Content, ReplicatedData};
use tandem_tasks::lock;
use tokio::sync::watch;

use crate::blocking::on_blocking_thread;
use crate::forward::Forwarder;
use crate::{ApiError, Code};
use event_ids::EventIds;
pub use queue::AuditQueue;
use replica::Replica;
use sender::{Progress, Sender};
pub use service::AuditMethods;

/// How long a request waits until its entry is in the history. It allows for two round trips between continents.
const HISTORY_TIMEOUT: Duration = Duration::from_secs(2);
/// The most entries of recordings in the queue. Each is a file of about 200 bytes.
const MAX_WAITING: usize = 10_000;
/// Further entries for backups and erasures, so that downloads of recordings cannot block those.
const OPERATOR_RESERVE: usize = 10_000;

/// Records the downloads and erasures that this node serves. Clones share the queue.
#[derive(Clone)]
pub struct Audit {
    plane: ControlPlane,
    queue: Arc<AuditQueue>,
    progress: watch::Receiver<Progress>,
    replica: Replica,
    budget: Arc<Mutex<AuditBudget>>,
}

impl Audit {
    /// Also returns the task that sends the entries of `queue` to the leader. It never ends.
    pub fn new(
        queue: AuditQueue,
        nodes: Arc<Nodes>,
        forwarder: Forwarder,
    ) -> (Self, BoxFuture<'static, ()>) {
        let queue = Arc::new(queue);
        let plane = nodes.plane().clone();
        let replica = Replica::new(nodes, forwarder.clone(), Arc::clone(&queue));
        let (sender, progress) = Sender::new(
            plane.clone(),
            forwarder,
            Arc::clone(&queue),
            replica.clone(),
        );
        let task = async move { sender.run().await };
        let audit = Self {
            plane,
            queue,
            progress,
            replica,
            budget: Arc::default(),
        };
        (audit, Box::pin(task))
    }

    /// The waiting entries, for the node's tracker of replicas.
    #[must_use]
    pub fn replicated_data(&self) -> Arc<dyn ReplicatedData> {
        Arc::new(self.clone())
    }

    /// Queues the entries of another node, as its replica. They count as copied, because that node has them too.
    async fn keep(&self, envelopes: Vec<Envelope>) -> Result<(), ApiError> {
        let bound = MAX_WAITING + OPERATOR_RESERVE;
        let add = move |queue: &Arc<AuditQueue>| {
            queue.set_copied(&envelopes);
            envelopes
                .into_iter()
                .all(|envelope| queue.add(envelope, None, bound).is_some())
        };
        if on_blocking_thread(&self.queue, add).await? {
            Ok(())
        } else {
            Err(self.full(bound))
        }
    }

    /// Records an action before it is done, because a client could otherwise avoid the entry by disconnecting.
    ///
    /// Returns when the entry is in this node's history. If the cluster cannot record it within 2 s, it waits on this
    /// node's disk. A repeat for the same recording within 5 minutes makes no entry.
    ///
    /// # Errors
    /// `unavailable` if the queue is full, and `resource_exhausted` if the key or its project has caused too many entries.
    /// The action must not be done then.
    pub async fn record(&self, actor: Actor, action: AuditedAction) -> Result<(), ApiError> {
        let now = tandem_telemetry::now();
        let mut ids = EventIds::of(&actor, &action, now);
        if ids
            .all()
            .chain(&ids.of_day)
            .any(|id| self.plane.has_recorded(id))
        {
            return Ok(());
        }
        self.plane.check_audit_budget(actor.project)?;
        if let Some(of_day) = ids.of_day.take()
            && self.count_entry(&actor, now)? == Grouping::ByKey
        {
            ids.own = of_day;
        }
        let bound = bound_for(&action);
        let entry = AuditEntry {
            action,
            at: now,
            node_id: self.plane.node_id(),
        };
        let envelope = Envelope {
            event_id: ids.own.clone(),
            actor,
            recorded_at: now,
            // The request's comment is left out: that of an erasure may well have the phone number.
            comment: "".into(),
            expected_revision: None,
            events: vec![Event::Audited(entry)],
        };
        let add = move |queue: &Arc<AuditQueue>| queue.add(envelope, ids.earlier.as_ref(), bound);
        let Some(waiting) = on_blocking_thread(&self.queue, add).await? else {
            return Err(self.full(bound));
        };
        self.wait_for_history(&waiting).await;
        Ok(())
    }

    fn count_entry(&self, actor: &Actor, now: Timestamp) -> Result<Grouping, ApiError> {
        let text =
            "this key has read or deleted too many recordings in five minutes: try again later";
        lock(&self.budget)
            .take(&actor.key, event_ids::period_of(now))
            .ok_or_else(|| ApiError::new(Code::ResourceExhausted, text))
    }

    async fn wait_for_history(&self, id: &EventId) {
        let mut progress = self.progress.clone();
        let is_over =
            |progress: &Progress| *progress == Progress::Stalled || self.plane.has_recorded(id);
        // The entry is safe in the queue, whatever the outcome.
        let _ = tokio::time::timeout(HISTORY_TIMEOUT, progress.wait_for(is_over)).await;
    }

    fn full(&self, bound: usize) -> ApiError {
        let node = self.plane.node_id();
        let text = format!(
            "node {node} has {bound} audit entries that the cluster could not record yet: restore its quorum, or finish its upgrade"
        );
        ApiError::new(Code::Unavailable, text)
    }
}

impl ReplicatedData for Audit {
    fn content(&self) -> Content {
        Content::AuditEntries
    }

    fn has_last_copies(&self) -> bool {
        *self.progress.borrow() == Progress::Stalled && !self.queue.uncopied().is_empty()
    }

    fn hand_over(&self) -> BoxFuture<'_, ()> {
        self.queue.forget_copies();
        Box::pin(self.replica.update())
    }
}

fn bound_for(action: &AuditedAction) -> usize {
    match action {
        AuditedAction::RecordingDownloaded(_)
        | AuditedAction::RecordingDownloadedByLink(_)
        | AuditedAction::RecordingDeleted(_) => MAX_WAITING,
        AuditedAction::BackupDownloaded(_) | AuditedAction::CallsErased(_) => {
            MAX_WAITING + OPERATOR_RESERVE
        }
    }
}
