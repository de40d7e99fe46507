//! Submits commands to the log, which decides and records them, and turns the outcome into a receipt.

mod log;
mod unchanged;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use tandem_catalog::{
    Actor, ClusterCatalog, Command, Envelope, Facts, GuardEvent, ProjectCatalog, Refusal,
};
use tandem_consensus::{NotApplied, Recorded, SubmitError, Unknown};
use tandem_model::{EventId, ProjectId, Revision};
use tandem_tasks::lock;

use super::ControlPlane;
use crate::once;
use crate::project_writer::{ProjectWriter, Submission};
use crate::required_tests;
use crate::sealed_decision::{Undecidable, decide_sealed, resealed};

/// A command with its author and its conditions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Request {
    /// The author of the command.
    pub actor: Actor,
    /// The command.
    pub command: Command,
    /// The reason for the command; may be empty.
    pub comment: Box<str>,
    /// The command is refused unless the catalog is at this revision.
    pub expected_revision: Option<Revision>,
    /// The idempotency key. A repeated request with the same id is not recorded again and gets the first receipt.
    /// Without an id, each request is recorded.
    pub event_id: Option<EventId>,
    /// The start of a guard for the command, or the end of one. Both are recorded, or neither.
    pub guard: Option<GuardEvent>,
}

/// Confirms that a command is durable, and that this node routes calls by it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Receipt {
    /// The revision that the command made. For a command without changes, the revision at which it was decided.
    pub revision: Revision,
    /// The recorded envelope. Its events have the new state of the objects.
    pub envelope: Arc<Envelope>,
}

/// Why a command has no receipt.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum ExecuteError {
    /// The command is invalid, or conflicts with the catalog. Nothing has changed.
    #[error(transparent)]
    Refused(Refusal),
    /// Another command was recorded with the same `event_id`. Nothing has changed: use another id.
    #[error("the request's event id was already used at revision {0}")]
    NameTaken(Revision),
    /// A command with the same `event_id` was recorded, and a compaction has dropped it. It is not recorded again.
    #[error(
        "a request with this idempotency key was applied as revision {0}, and a compaction of the history has dropped \
         its answer: read the current state"
    )]
    ReceiptDropped(Revision),
    /// Nothing has changed, and the command is valid: try again.
    #[error("not applied: {0}")]
    NotApplied(NotApplied),
    /// The command may have been applied: read the catalog before trying again.
    #[error(
        "it is unknown whether the change was applied: {0}; check the current state before trying again"
    )]
    Unknown(Unknown),
}

impl ControlPlane {
    /// Decides, records and applies a command.
    ///
    /// # Errors
    /// [`ExecuteError`], which distinguishes refused commands, commands that were not applied, and commands that may
    /// have been applied.
    pub async fn execute(&self, actor: Actor, command: Command) -> Result<Receipt, ExecuteError> {
        let request = Request {
            actor,
            command,
            comment: "".into(),
            expected_revision: None,
            event_id: None,
            guard: None,
        };
        self.request(request).await
    }

    /// [`Self::execute`] with a comment, an expected revision and an idempotency key.
    ///
    /// # Errors
    /// As [`Self::execute`].
    pub async fn request(&self, request: Request) -> Result<Receipt, ExecuteError> {
        let event_id = request
            .event_id
            .clone()
            .unwrap_or_else(|| EventId::from_random(rand::random()));
        let kind = log::kind_of(&request.command);
        let outcome = self.submit(event_id.clone(), request).await;
        log::outcome(&event_id, kind, &outcome);
        outcome
    }

    /// The envelope that a command would have in this handle's project, on the catalog `cluster`. Nothing is recorded, and no
    /// key is checked. The time grows with the command, so call it on a blocking thread.
    ///
    /// # Errors
    /// [`ExecuteError::Refused`] as for the command itself, except for the project's budgets.
    pub fn dry_run(
        &self,
        cluster: &ClusterCatalog,
        command: &Command,
        expected_revision: Option<Revision>,
    ) -> Result<Envelope, ExecuteError> {
        let facts = Facts {
            event_id: EventId::from_random(0),
            random: rand::random(),
            recorded_at: tandem_telemetry::now(),
            actor: Actor {
                project: self.project,
                ..Actor::new("")
            },
            comment: "".into(),
            expected_revision,
        };
        let envelope =
            decide_sealed(self.vault(), cluster, command, facts).map_err(|error| match error {
                Undecidable::Refused(refusal) => ExecuteError::Refused(refusal),
                Undecidable::NotApplied(reason) => ExecuteError::NotApplied(reason),
            })?;
        let recent = Arc::clone(&self.cluster_routing());
        required_tests::check(&recent, cluster, &envelope).map_err(ExecuteError::Refused)?;
        Ok(envelope)
    }

    async fn submit(&self, event_id: EventId, request: Request) -> Result<Receipt, ExecuteError> {
        let command = Arc::new(request.command);
        let project = request.actor.project;
        let expected_revision = request.expected_revision;
        let needs_guard = request.guard.is_some();
        let decide = {
            let command = Arc::clone(&command);
            let event_id = event_id.clone();
            let view = Arc::clone(&self.inner.view);
            let vault = self.vault().clone();
            let consensus = self.consensus().clone();
            move |catalog: &ClusterCatalog| -> Result<Envelope, Undecidable> {
                // Randomness and time are fixed here, on the deciding node. Replicas only apply the resulting events.
                let facts = Facts {
                    event_id: event_id.clone(),
                    random: rand::random(),
                    recorded_at: tandem_telemetry::now(),
                    actor: request.actor.clone(),
                    comment: request.comment.clone(),
                    expected_revision,
                };
                if consensus.unchanged_request(&event_id).is_some() {
                    // The first attempt has changed nothing, so its repeat must not undo a later change.
                    let facts = Facts {
                        expected_revision: None,
                        ..facts
                    };
                    return decide_sealed(&vault, catalog, &Command::All(Vec::new()), facts);
                }
                let mut envelope = decide_sealed(&vault, catalog, &command, facts)?;
                // Inside the decision, so that two changes that pass alone cannot break a test together.
                let recent = Arc::clone(&view.routing());
                required_tests::check(&recent, catalog, &envelope)?;
                if let Some(event) = &request.guard {
                    catalog.guards().add_to(&mut envelope, event)?;
                }
                Ok(envelope)
            }
        };
        // The repeat of a recorded request skips this check: this node can answer it from its own log.
        if let Some(leader) = self
            .older_leader()
            .filter(|_| !self.has_recorded(&event_id))
        {
            // A leader with an older release would silently drop the settings that it does not know. So the command is
            // decided here as a trial, which records nothing, to see whether that leader can read the result.
            let envelope = decide(&self.consensus().catalog()).ok();
            let too_new = envelope
                .and_then(|envelope| self.consensus().check_readable(leader, &envelope).err());
            let not_leader = NotApplied::NotLeader {
                leader: Some(leader),
            };
            return Err(ExecuteError::NotApplied(too_new.unwrap_or(not_leader)));
        }
        let submission = Arc::new(Submission {
            event_id,
            expected_revision,
            decide: Box::new(decide),
            is_decided: AtomicBool::new(false),
        });
        let recorded = self
            .record(project, &command, Arc::clone(&submission))
            .await
            .map_err(|error| match error {
                SubmitError::Refused(Undecidable::Refused(refusal)) => {
                    ExecuteError::Refused(refusal)
                }
                SubmitError::Refused(Undecidable::NotApplied(reason))
                | SubmitError::NotApplied(reason) => ExecuteError::NotApplied(reason),
                SubmitError::Unknown(Unknown::Compacted(revision)) => {
                    ExecuteError::ReceiptDropped(revision)
                }
                SubmitError::Unknown(reason) => ExecuteError::Unknown(reason),
            })?;
        // The log skips `decide` if it knows the event id, and returns the earlier envelope. That envelope may belong
        // to another command with the same id.
        let is_repeat = !submission.is_decided.load(Ordering::Relaxed);
        let lacks_guard = needs_guard && recorded.envelope.guard_event().is_none();
        if is_repeat && (lacks_guard || !self.may_have_led_to(&command, &recorded.envelope)) {
            return Err(ExecuteError::NameTaken(recorded.revision));
        }
        Ok(Receipt {
            revision: recorded.revision,
            envelope: recorded.envelope,
        })
    }

    /// Hands a command to the log. The operator's commands go there directly, and have no budget.
    async fn record(
        &self,
        project: ProjectId,
        command: &Command,
        submission: Arc<Submission>,
    ) -> Result<Recorded, SubmitError<Undecidable>> {
        if project.is_default() {
            let event_id = submission.event_id.clone();
            let decide = move |cluster: &ClusterCatalog| submission.decide_in_log(cluster);
            return self.consensus().submit_once(event_id, decide).await;
        }
        let writer = self.writer(project);
        // The futures are boxed, because every method that writes contains them.
        if matches!(
            command,
            Command::ApiKey(_) | Command::Audit(_) | Command::RevokeTokens(..)
        ) {
            return Box::pin(writer.submit_unprepared(submission)).await;
        }
        Box::pin(writer.submit(submission)).await
    }

    fn writer(&self, project: ProjectId) -> ProjectWriter {
        let new = || {
            ProjectWriter::new(
                project,
                self.consensus().clone(),
                Arc::clone(&self.inner.dir),
            )
        };
        lock(&self.inner.writers)
            .entry(project)
            .or_insert_with(new)
            .clone()
    }

    /// Checks that a project may cause another audit entry. Call it before the audited action, because the log accepts
    /// every entry.
    ///
    /// # Errors
    /// [`Refusal::LogBudget`] until the next day.
    pub fn check_audit_budget(&self, project: ProjectId) -> Result<(), Refusal> {
        if project.is_default() {
            return Ok(());
        }
        self.writer(project)
            .log_budget(&self.consensus().catalog())
            .check_bookkeeping()
    }

    /// Whether the command may be the one that made the recorded envelope. The vault key may have been rotated between
    /// a request and its repeat, so the secrets of both are first encrypted with the key in use.
    fn may_have_led_to(&self, command: &Command, recorded: &Envelope) -> bool {
        let vault = self.vault();
        // A catalog without objects, so that resealing does not replace the secrets of either side by stored ones.
        let catalog = ProjectCatalog::default();
        let cluster = self.cluster_catalog();
        let rotations = cluster.rotations();
        let mut recorded = recorded.clone();
        vault.resealing(rotations, &catalog, |resealing| {
            resealing.events(&ClusterCatalog::default(), &mut recorded.events)
        });
        once::may_have_led_to(
            vault,
            &resealed(vault, rotations, &catalog, command),
            &recorded,
        )
    }

    /// Whether this node has applied the event, so that a repeat of its request needs no leader. Only the newest events
    /// are known.
    #[must_use]
    pub fn has_recorded(&self, event_id: &EventId) -> bool {
        self.inner.consensus.recorded_at(event_id).is_some()
    }
}
