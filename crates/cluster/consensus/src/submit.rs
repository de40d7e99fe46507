//! Submissions to the decider, and their results.
//!
//! A *submission* is a closure that turns the present catalog into an envelope of events, or refuses the change. The
//! *decider* (`decider.rs`) is the leader's task that runs these closures in order, and writes their envelopes to the
//! log.

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;

use tandem_catalog::{ClusterCatalog, Envelope};
use tandem_model::{EventId, Revision, VaultKeyId};
use tokio::sync::oneshot;
use tracing::Span;

use crate::types::NodeId;

/// A recorded decision: durable, applied, and passed to the observer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Recorded {
    /// The revision of the decision. Without events, the revision that it was based on.
    pub revision: Revision,
    /// The recorded envelope.
    pub envelope: Arc<Envelope>,
}

/// Why a submission was not recorded, or why its result is unknown.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum SubmitError<R: fmt::Debug + fmt::Display> {
    /// The decision was refused; nothing has changed.
    #[error("{0}")]
    Refused(R),
    /// The change was not recorded and never will be; try again.
    #[error("not applied: {0}")]
    NotApplied(NotApplied),
    /// The change may have been recorded: check before trying again.
    #[error(
        "it is unknown whether the change was applied: {0}; check the current state before trying again"
    )]
    Unknown(Unknown),
}

/// Why a decision was not recorded.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotApplied {
    /// Another node is the leader.
    #[error("this node is not the leader")]
    NotLeader {
        /// The leader, as far as this node knows.
        leader: Option<NodeId>,
    },
    /// This node is the leader, but has not been in contact with a majority for too long.
    #[error("a majority of the voters cannot be reached")]
    NoQuorum,
    /// The node is stopping or has stopped.
    #[error("this node is shutting down")]
    Stopped,
    /// This node cannot store the change.
    #[error("the disk of storage.dir is full: free some space, and changes resume")]
    DiskFull,
    /// A node's writes to its disk have been overdue for some seconds.
    #[error("the disk of node {node} has stalled: check the device or volume of its storage.dir")]
    DiskStalled {
        /// The node. Followers pass their leader's obstacle on, so the text must name it.
        node: NodeId,
    },
    /// Members disagree about the history, so a change could mean something else on each.
    #[error(
        "the journal of node {node} differs from the leader's: compare them with `tandem history`, \
         then run `tandem cluster repair --keep NODE`"
    )]
    JournalsDiffer {
        /// One of the members with another journal.
        node: NodeId,
    },
    /// A member would stop at the change, or drop a part of it.
    #[error(
        "node {node} runs an earlier release, or has not reported its release, and cannot read {field}: \
         upgrade and start that node, or remove it with `tandem cluster remove {node}`"
    )]
    UpgradeNeeded {
        /// The member with the lowest schema level.
        node: NodeId,
        /// The first part of the change that is too new, by its name in `tandem.events.v1`.
        field: &'static str,
    },
    /// The change has a secret, and the leader cannot seal it.
    #[error("this node has not received the vault key {key} yet: see `tandem vault status`")]
    VaultKeyMissing {
        /// The key in use.
        key: VaultKeyId,
    },
    /// The envelope exceeds the limit of the log; split the change.
    #[error("the change has {bytes} bytes, and the maximum is {max}: split it")]
    TooLarge {
        /// The size of the envelope.
        bytes: usize,
        /// The maximum size.
        max: usize,
    },
}

/// Why the result of a submission is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum Unknown {
    /// The node lost its leadership before the entry was committed; the next leader may keep the entry or drop it.
    #[error("this node lost its leadership in the meantime")]
    LeadLost,
    /// A majority has not confirmed the entry in time, but still may.
    #[error("a majority of the voters did not confirm it in time")]
    NoQuorum,
    /// The entry waits for room on this node's disk.
    #[error("the disk of storage.dir is full")]
    DiskFull,
    /// The entry waits for this node's disk, which is slow or has stalled.
    #[error("the disk of storage.dir did not store it in time")]
    DiskSlow,
    /// The event was recorded, but this node is still fetching its envelope from another node.
    #[error("it was recorded as revision {0}, which this node has not fetched yet")]
    Fetching(Revision),
    /// The event was recorded, but a compaction has dropped its envelope. Trying again gives the same result.
    #[error("it was recorded as revision {0}, which a compaction of the history has dropped")]
    Compacted(Revision),
    /// The node stopped before the entry was committed. After its next start, the log shows the result.
    #[error("the node stopped in the meantime")]
    Stopped,
}

/// Why an accepted decision was not recorded, or why its result is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Failure {
    NotApplied(NotApplied),
    Unknown(Unknown),
}

impl<R: fmt::Debug + fmt::Display> From<Failure> for SubmitError<R> {
    fn from(failure: Failure) -> Self {
        match failure {
            Failure::NotApplied(reason) => Self::NotApplied(reason),
            Failure::Unknown(reason) => Self::Unknown(reason),
        }
    }
}

/// A submission, independent of the caller's type of refusal.
pub(crate) trait Proposal: Send {
    /// The id of an event that must be recorded only once; `None` for any other.
    fn event_id(&self) -> Option<&EventId>;

    /// The span of the command; disabled without an exporter.
    fn span(&self) -> &Span;

    /// Whether the caller no longer waits.
    fn is_abandoned(&self) -> bool;

    /// Decides against the catalog, once. `None` if the change is refused; the caller learns that from [`Self::refuse`].
    fn decide(&mut self, catalog: &ClusterCatalog) -> Option<Envelope>;

    /// Sends the refusal of [`Self::decide`] to the caller.
    fn refuse(self: Box<Self>);

    /// Sends any other result to the caller.
    fn answer(self: Box<Self>, outcome: Result<Recorded, Failure>);
}

/// Receives the result of a submission.
pub(crate) type Answer<R> = oneshot::Receiver<Result<Recorded, SubmitError<R>>>;

/// Wraps a decision, and returns the receiver for its result.
pub(crate) fn proposal<F, R>(
    event_id: Option<EventId>,
    span: Span,
    decide: F,
) -> (Box<dyn Proposal>, Answer<R>)
where
    F: FnOnce(&ClusterCatalog) -> Result<Envelope, R> + Send + 'static,
    R: fmt::Debug + fmt::Display + Send + 'static,
{
    let (answer, receiver) = oneshot::channel();
    let proposal = Submission {
        event_id,
        span,
        decide: Some(decide),
        refusal: None,
        answer,
    };
    (Box::new(proposal), receiver)
}

struct Submission<F, R: fmt::Debug + fmt::Display> {
    event_id: Option<EventId>,
    span: Span,
    decide: Option<F>,
    refusal: Option<R>,
    answer: oneshot::Sender<Result<Recorded, SubmitError<R>>>,
}

impl<F, R> Proposal for Submission<F, R>
where
    F: FnOnce(&ClusterCatalog) -> Result<Envelope, R> + Send,
    R: fmt::Debug + fmt::Display + Send,
{
    fn event_id(&self) -> Option<&EventId> {
        self.event_id.as_ref()
    }

    fn span(&self) -> &Span {
        &self.span
    }

    fn is_abandoned(&self) -> bool {
        self.answer.is_closed()
    }

    fn decide(&mut self, catalog: &ClusterCatalog) -> Option<Envelope> {
        let decide = self.decide.take()?;
        // A request that stopped the leader would be repeated at the next one. The closure only reads the catalog, so
        // the decider can go on. The caller gets `Unknown::Stopped`, because its channel closes.
        let Ok(decision) = catch_unwind(AssertUnwindSafe(|| decide(catalog))) else {
            tracing::error!("the decision of a change has panicked: nothing was changed");
            return None;
        };
        match decision {
            Ok(mut envelope) => {
                if let Some(event_id) = &self.event_id {
                    envelope.event_id = event_id.clone();
                }
                Some(envelope)
            }
            Err(refusal) => {
                self.refusal = Some(refusal);
                None
            }
        }
    }

    fn refuse(self: Box<Self>) {
        if let Some(refusal) = self.refusal {
            // The caller may no longer wait.
            let _ = self.answer.send(Err(SubmitError::Refused(refusal)));
        }
    }

    fn answer(self: Box<Self>, outcome: Result<Recorded, Failure>) {
        // The caller may no longer wait. The journal still shows the result.
        let _ = self.answer.send(outcome.map_err(SubmitError::from));
    }
}
