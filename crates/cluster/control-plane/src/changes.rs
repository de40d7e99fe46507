//! A stream of recorded envelopes from any revision on.

use std::sync::Arc;

use futures::StreamExt;
use futures::stream::BoxStream;
use tandem_catalog::Envelope;
use tandem_consensus::{Consensus, JournalError};
use tandem_model::{ProjectScope, Revision};
use tokio::sync::watch;

/// The recorded envelopes of some projects from a revision on, each once and in order: first from the journal, then as this node applies
/// them. Of an envelope that spans projects, a stream of one project has only its part.
///
/// Only a few envelopes are buffered. A slow reader gets the rest from the journal.
pub struct Changes {
    stream: BoxStream<'static, Result<(Revision, Arc<Envelope>), JournalError>>,
    applied: watch::Receiver<Revision>,
    projects: ProjectScope,
    /// The revision of the next envelope.
    next: Revision,
}

impl Changes {
    pub(crate) fn new(consensus: &Consensus, projects: ProjectScope, from: Revision) -> Self {
        // Revision zero is the empty catalog, which no envelope made.
        let next = if from == Revision::ZERO {
            consensus.catalog().compaction().cut.first_envelope()
        } else {
            from
        };
        Self {
            stream: consensus.changes(next),
            applied: consensus.revisions(),
            projects,
            next,
        }
    }

    /// The revision of the next envelope, from which another stream can continue.
    #[must_use]
    pub fn next_revision(&self) -> Revision {
        self.next
    }

    /// Whether the next envelope is already applied.
    #[must_use]
    pub fn is_behind(&self) -> bool {
        *self.applied.borrow() >= self.next
    }

    /// Waits for the next envelope; `None` if the log is closed. This method is cancel safe.
    ///
    /// # Errors
    /// [`JournalError`] if the disk fails or has data of a later release, or if a compaction has dropped the
    /// envelope. The stream ends then.
    pub async fn next(&mut self) -> Option<Result<(Revision, Arc<Envelope>), JournalError>> {
        loop {
            let mut change = self.stream.next().await;
            if let Some(Ok((revision, envelope))) = &mut change {
                self.next = revision.next();
                let ProjectScope::One(project) = self.projects else {
                    return change;
                };
                let others = envelope.other_projects();
                if project != envelope.actor.project && !others.contains(&project) {
                    continue;
                }
                if !others.is_empty() {
                    *envelope = Arc::new(envelope.part(project));
                }
            }
            return change;
        }
    }
}
