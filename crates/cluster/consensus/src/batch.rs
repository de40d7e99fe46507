//! A *batch* is a series of decisions that are written as one log entry. A *decision* is the result of running one
//! submitted change against the catalog: an envelope of events, no change, or a refusal. The decider collects a
//! `Batch`, submits it to Raft, and answers the submitters when the `PendingBatch` has its result.
//!
//! A decision without events, such as a refusal, rests on the decisions before it. It is answered when those are
//! committed and a majority has confirmed the leader: by the commit of its batch, or by a round of heartbeats.

use std::sync::Arc;
use std::time::Duration;

use openraft::error::ClientWriteError;
use openraft::impls::ProgressResponder;
use openraft::raft::ClientWriteResult;
use tandem_catalog::{ClusterCatalog, Envelope};
use tandem_model::{EventId, Revision};
use tandem_telemetry::spans;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::Instant;
use tracing::Span;

use crate::lead::{Lead, not_leader};
use crate::state_machine::Raft;
use crate::submit::{Failure, NotApplied, Proposal, Recorded, Unknown};
use crate::types::{Group, LogId, Record, TypeConfig};

/// A batch's timeout grows by one second for this many bytes, because the nodes must also write and apply them.
const CONFIRMED_BYTES_A_SECOND: usize = 1 << 20;

/// The result of a batch: the revision of its last envelope, if it has any.
pub(crate) type Outcome = Result<Option<Revision>, Failure>;

/// The result of deciding one submission.
pub(crate) enum Verdict {
    Written(Arc<Envelope>),
    /// The envelope has no events, and has the revision on which it was decided.
    Unchanged(Recorded),
    /// The same event is already pending, and will get this revision if it is recorded.
    Repeated(Recorded),
    Refused,
}

struct Decision {
    /// `None` after the submitter has been told that the batch is late.
    proposal: Option<Box<dyn Proposal>>,
    verdict: Verdict,
    /// The span of the present step: the commit, then the application.
    step: Span,
}

/// Decisions that are still being collected.
#[derive(Default)]
pub(crate) struct Batch {
    decisions: Vec<Decision>,
    records: Vec<Record>,
    /// The envelope of each record, with whole objects.
    envelopes: Vec<Arc<Envelope>>,
    /// Size of all envelopes with whole objects. A delta is small, but every node builds its object in memory.
    bytes: usize,
}

/// A batch that waits for its result.
pub(crate) struct PendingBatch {
    decisions: Vec<Decision>,
    progress: Progress,
    since: Instant,
    timeout: Duration,
}

enum Progress {
    Written {
        /// Only awaited for the spans of the decisions.
        committed: Option<oneshot::Receiver<LogId>>,
        applied: oneshot::Receiver<ClientWriteResult<TypeConfig>>,
    },
    /// The batch has no entry. The confirmation is a task, so that it runs while earlier batches are pending.
    Confirming(JoinSet<Result<(), NotApplied>>),
    Done(Outcome),
}

impl Batch {
    pub(crate) fn add(&mut self, proposal: Box<dyn Proposal>, verdict: Verdict) {
        self.decisions.push(Decision {
            proposal: Some(proposal),
            verdict,
            step: Span::none(),
        });
    }

    pub(crate) fn add_written(
        &mut self,
        proposal: Box<dyn Proposal>,
        envelope: Arc<Envelope>,
        record: Record,
    ) {
        self.add(proposal, Verdict::Written(Arc::clone(&envelope)));
        self.envelopes.push(envelope);
        self.bytes += record.whole_bytes();
        self.records.push(record);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.decisions.is_empty()
    }

    pub(crate) fn bytes(&self) -> usize {
        self.bytes
    }

    /// Hands the batch to Raft. `catalog` is the result of its envelopes.
    pub(crate) async fn submit(
        mut self,
        raft: &Raft,
        lead: &Lead,
        catalog: &ClusterCatalog,
        timeout: Duration,
    ) -> PendingBatch {
        // No empty entry is written, because refused requests could then fill the disk.
        let progress = if self.records.is_empty() {
            let mut task = JoinSet::new();
            task.spawn(lead.clone().confirm());
            Progress::Confirming(task)
        } else {
            let (responder, committed, applied) =
                if begin_step(&mut self.decisions, spans::log_commit) {
                    let (responder, committed, applied) = ProgressResponder::new();
                    (responder, Some(committed), applied)
                } else {
                    let (responder, applied) = ProgressResponder::complete_only();
                    (responder, None, applied)
                };
            let group = Group::new(self.records).with_result(self.envelopes, catalog.clone());
            // In another term, the decisions could be based on an entry that was lost.
            let request = raft.write(group).with_leader(lead.term());
            match request.responder(responder).await {
                Ok(()) => Progress::Written { committed, applied },
                Err(_) => Progress::Done(Err(Failure::NotApplied(NotApplied::Stopped))),
            }
        };
        PendingBatch {
            decisions: self.decisions,
            progress,
            since: Instant::now(),
            timeout: timeout + Duration::from_secs((self.bytes / CONFIRMED_BYTES_A_SECOND) as u64),
        }
    }
}

impl PendingBatch {
    pub(crate) fn since(&self) -> Instant {
        self.since
    }

    pub(crate) fn deadline(&self) -> Instant {
        self.since + self.timeout
    }

    pub(crate) fn len(&self) -> usize {
        self.decisions.len()
    }

    /// The ids of the envelopes in the batch's entry.
    pub(crate) fn event_ids(&self) -> impl Iterator<Item = &EventId> {
        self.decisions
            .iter()
            .filter_map(|decision| match &decision.verdict {
                Verdict::Written(envelope) => Some(&envelope.event_id),
                Verdict::Unchanged(_) | Verdict::Repeated(_) | Verdict::Refused => None,
            })
    }

    /// Whether Raft has refused or dropped the entry by now. Does not wait.
    pub(crate) fn has_failed(&mut self) -> bool {
        if let Progress::Written { applied, .. } = &mut self.progress
            && let Ok(result) = applied.try_recv()
        {
            self.progress = Progress::Done(outcome_of(result));
        }
        matches!(self.progress, Progress::Done(Err(_)))
    }

    /// Waits for the result. The future may be dropped and requested again until it has resolved.
    pub(crate) async fn outcome(&mut self) -> Outcome {
        match &mut self.progress {
            Progress::Written { committed, applied } => {
                if let Some(receiver) = committed {
                    let is_committed = receiver.await.is_ok();
                    // A oneshot receiver panics if it is polled again after it has resolved.
                    *committed = None;
                    if is_committed {
                        begin_step(&mut self.decisions, spans::log_apply);
                    }
                }
                applied
                    .await
                    .map_or(Err(Failure::Unknown(Unknown::Stopped)), outcome_of)
            }
            Progress::Confirming(task) => match task.join_next().await {
                Some(Ok(confirmed)) => confirmed.map(|()| None).map_err(Failure::NotApplied),
                Some(Err(_)) | None => Err(Failure::NotApplied(NotApplied::Stopped)),
            },
            Progress::Done(outcome) => *outcome,
        }
    }

    /// Tells the submitters that the batch is late. It stays pending, as later decisions depend on it.
    pub(crate) fn give_up(&mut self, cause: Unknown) {
        for decision in &mut self.decisions {
            let failure = match decision.verdict {
                Verdict::Written(_) | Verdict::Repeated(_) => Failure::Unknown(cause),
                // These decisions have written nothing, so a late commit cannot record them.
                Verdict::Unchanged(_) | Verdict::Refused => {
                    Failure::NotApplied(NotApplied::NoQuorum)
                }
            };
            if let Some(proposal) = decision.proposal.take() {
                proposal.answer(Err(failure));
            }
        }
    }

    /// Answers the submitters. `is_sound` is false if this batch or an earlier one of its term has failed.
    pub(crate) fn answer(self, outcome: Outcome, is_sound: bool) {
        // Raft returns only the revision of the last envelope. The others are counted back from it.
        let mut later = self.event_ids().count() as u64;
        for decision in self.decisions {
            if let Verdict::Written(_) = decision.verdict {
                later -= 1;
            }
            let Some(proposal) = decision.proposal else {
                continue;
            };
            match (decision.verdict, is_sound) {
                (Verdict::Written(envelope), _) => proposal.answer(outcome.map(|last| Recorded {
                    revision: Revision(last.unwrap_or_default().0 - later),
                    envelope,
                })),
                (Verdict::Unchanged(recorded) | Verdict::Repeated(recorded), true) => {
                    proposal.answer(Ok(recorded));
                }
                (Verdict::Refused, true) => proposal.refuse(),
                // The decision may rest on a change that was lost, so the submitter must try again.
                (Verdict::Unchanged(_) | Verdict::Refused, false) => {
                    let cause = match outcome {
                        Err(Failure::NotApplied(cause)) => cause,
                        Err(Failure::Unknown(_)) | Ok(_) => NotApplied::NotLeader { leader: None },
                    };
                    proposal.answer(Err(Failure::NotApplied(cause)));
                }
                (Verdict::Repeated(_), false) => {
                    proposal.answer(Err(Failure::Unknown(Unknown::LeadLost)));
                }
            }
        }
    }
}

/// Ends the spans of the present step, and begins those of the next one. Returns whether they are exported.
fn begin_step(decisions: &mut [Decision], step: fn(&Span) -> Span) -> bool {
    let mut is_exported = false;
    for decision in decisions {
        if let (Verdict::Written(_), Some(proposal)) = (&decision.verdict, &decision.proposal) {
            decision.step = step(proposal.span());
            is_exported |= !decision.step.is_disabled();
        }
    }
    is_exported
}

fn outcome_of(result: ClientWriteResult<TypeConfig>) -> Outcome {
    match result {
        Ok(response) => Ok(Some(response.data.revision)),
        Err(ClientWriteError::ForwardToLeader(forward)) => {
            Err(Failure::NotApplied(not_leader(&forward)))
        }
        Err(ClientWriteError::LogEntryDiscarded(_)) => Err(Failure::Unknown(Unknown::LeadLost)),
        Err(
            ClientWriteError::ChangeMembershipError(_) | ClientWriteError::PreconditionFailed(_),
        ) => Err(Failure::NotApplied(NotApplied::NotLeader { leader: None })),
    }
}
