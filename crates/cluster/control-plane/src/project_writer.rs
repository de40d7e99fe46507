//! Submits the commands of a customer's project, so that they do not hold up those of other projects.
//!
//! The log decides one command at a time for the whole cluster, and a customer chooses how costly its commands are. So
//! they are *prepared* first: decided on another thread, against a copy of the catalog. The log then only checks that
//! the project has not changed meanwhile, and repeats the checks across projects (optimistic concurrency control).
//!
//! A project's commands take turns. Its backlog thus waits here, and not in the log's queue ahead of other projects.

use std::path::Path;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use tandem_catalog::{ClusterCatalog, Envelope, check_across_projects};
use tandem_consensus::{Consensus, NotApplied, Recorded, SubmitError, Unknown};
use tandem_disk::Space;
use tandem_model::{EventId, ProjectId, Revision};
use tokio::sync::{Mutex, oneshot};
use tokio::task::spawn_blocking;

use crate::log_budget::LogBudget;
use crate::object_budget::ObjectBudget;
use crate::sealed_decision::Undecidable;

/// How often a command is prepared. The second attempt is usual while the project's previous change is not committed.
/// A further one follows only a change of the project's keys, or one by the operator.
const MAX_ATTEMPTS: usize = 4;
/// A command whose preparation takes this long is also slow to apply. It keeps its turn until it is applied, so that
/// other projects never wait behind a series of them.
const SLOW_PREPARATION: Duration = Duration::from_millis(10);
/// The log's answer to a decision on an outdated catalog. The API repeats such a request.
const OUTDATED: NotApplied = NotApplied::NotLeader { leader: None };

type Decision = Result<Envelope, Undecidable>;
type Outcome = Result<Recorded, SubmitError<Undecidable>>;

/// A command on its way to the log.
pub(crate) struct Submission {
    pub(crate) event_id: EventId,
    pub(crate) expected_revision: Option<Revision>,
    /// Decides the command against a catalog, and changes nothing.
    pub(crate) decide: Box<dyn Fn(&ClusterCatalog) -> Decision + Send + Sync>,
    /// Whether the log has taken a decision. It takes none for an event id that it knows.
    pub(crate) is_decided: AtomicBool,
}

impl Submission {
    /// Decides the command on the log's own task.
    pub(crate) fn decide_in_log(&self, cluster: &ClusterCatalog) -> Decision {
        self.is_decided.store(true, Ordering::Relaxed);
        (self.decide)(cluster)
    }
}

/// Writes for one project. Clones share the turns.
#[derive(Clone)]
pub(crate) struct ProjectWriter {
    project: ProjectId,
    consensus: Consensus,
    /// The directory of the log.
    dir: Arc<Path>,
    turn: Arc<Mutex<ObjectBudget>>,
    /// A second queue, so that the revocation of a stolen key does not wait behind the thief's changes.
    unprepared_turn: Arc<Mutex<()>>,
}

impl ProjectWriter {
    pub(crate) fn new(project: ProjectId, consensus: Consensus, dir: Arc<Path>) -> Self {
        Self {
            project,
            consensus,
            dir,
            turn: Arc::default(),
            unprepared_turn: Arc::default(),
        }
    }

    /// The project's budget now, with this node's disk.
    pub(crate) fn log_budget(&self, cluster: &ClusterCatalog) -> LogBudget {
        // If the disk has failed, the write itself reports that.
        let space = Space::measure(&self.dir).ok();
        LogBudget::new(cluster, self.project, tandem_telemetry::now(), space)
    }

    /// Submits a command that reads more than its project's catalog, and whose cost the requester cannot choose.
    pub(crate) async fn submit_unprepared(&self, submission: Arc<Submission>) -> Outcome {
        let turn = Arc::clone(&self.unprepared_turn).lock_owned().await;
        let writer = self.clone();
        let event_id = submission.event_id.clone();
        let decide = move |cluster: &ClusterCatalog| -> Decision {
            let envelope = submission.decide_in_log(cluster)?;
            writer.log_budget(cluster).check(&envelope)?;
            drop(turn);
            Ok(envelope)
        };
        self.consensus.submit_once(event_id, decide).await
    }

    /// Prepares a command in the project's turn, and submits the result.
    pub(crate) async fn submit(&self, submission: Arc<Submission>) -> Outcome {
        let mut turn = Arc::clone(&self.turn).lock_owned().await;
        let mut base = self.consensus.catalog();
        for _ in 0..MAX_ATTEMPTS {
            let writer = self.clone();
            let shared = Arc::clone(&submission);
            // The thread owns the turn, so that a client cannot start a second one by disconnecting.
            let preparing = spawn_blocking(move || (writer.prepare(shared, base, &mut turn), turn));
            let (prepared, kept) = preparing
                .await
                .map_err(|_| SubmitError::Unknown(Unknown::Stopped))?;
            turn = kept;

            let is_slow = prepared.is_slow;
            let (outdated, newer) = oneshot::channel();
            let confirm = move |cluster: &ClusterCatalog| prepared.confirm(cluster, outdated);
            let mut recording = pin!(
                self.consensus
                    .submit_once(submission.event_id.clone(), confirm)
            );
            let newer = tokio::select! {
                biased;
                newer = newer => newer,
                outcome = &mut recording => return outcome,
            };
            let Ok(newer) = newer else {
                // The log has taken the decision. The next command need not wait for its commit.
                if !is_slow {
                    drop(turn);
                }
                return recording.await;
            };
            tracing::debug!(event = %submission.event_id, "command is prepared again");
            base = newer;
        }
        Err(SubmitError::NotApplied(OUTDATED))
    }

    fn prepare(
        &self,
        submission: Arc<Submission>,
        base: Arc<ClusterCatalog>,
        objects: &mut ObjectBudget,
    ) -> Prepared {
        let begun = Instant::now();
        let decision = (submission.decide)(&base).and_then(|envelope| {
            objects.check(&base, &envelope)?;
            self.log_budget(&base).check(&envelope)?;
            Ok(envelope)
        });
        Prepared {
            project: self.project,
            submission,
            base,
            decision,
            is_slow: begun.elapsed() >= SLOW_PREPARATION,
        }
    }
}

/// A decision that the log has not confirmed yet.
struct Prepared {
    project: ProjectId,
    submission: Arc<Submission>,
    /// The catalog on which it was taken.
    base: Arc<ClusterCatalog>,
    decision: Decision,
    is_slow: bool,
}

impl Prepared {
    /// Runs on the log's task. If the decision is outdated, `outdated` gets the catalog for the next attempt.
    fn confirm(
        self,
        cluster: &ClusterCatalog,
        outdated: oneshot::Sender<Arc<ClusterCatalog>>,
    ) -> Decision {
        if !self.holds_for(cluster) {
            // The requester may have disconnected.
            let _ = outdated.send(Arc::new(cluster.clone()));
            return Err(Undecidable::NotApplied(OUTDATED));
        }
        self.submission.is_decided.store(true, Ordering::Relaxed);
        let envelope = self.decision?;
        check_across_projects(cluster, &envelope)?;
        Ok(envelope)
    }

    fn holds_for(&self, cluster: &ClusterCatalog) -> bool {
        // A client may have read a revision at a node that applied it before this one did.
        let later_revisions = self.base.revision().next()..=cluster.revision();
        let was_behind = self
            .submission
            .expected_revision
            .is_some_and(|expected| later_revisions.contains(&expected));
        !was_behind
            && self
                .base
                .projects()
                .is_unchanged_in(cluster.projects(), self.project)
            && self.base.rotations().key() == cluster.rotations().key()
    }
}
