//! Follows the log: returns each envelope once and in order, from any revision on.
//!
//! An envelope has the events of one revision. The newest envelopes come from memory, and older ones from the journal
//! on disk.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use futures::stream::BoxStream;
use futures::{StreamExt, stream};
use tandem_catalog::Envelope;
use tandem_model::Revision;
use tokio::sync::watch;

use crate::context::NodeContext;
use crate::history::{EnvelopeReader, Index};
use crate::journal_error::{JournalError, check_envelope_is_kept};
use crate::state_machine::Published;
use crate::store::{Gaps, Journal, blocking};

/// Envelopes that are read ahead of the consumer.
const READ_AHEAD: usize = 256;

/// Bytes of whole objects that are read ahead from the journal; the last envelope may exceed the limit.
const READ_AHEAD_BYTES: usize = 1 << 20;

/// Follows the log. Its references are weak, so that it does not delay the log's shutdown.
pub(crate) struct ChangeReader {
    next: Revision,
    /// The applied revision when the reader was made.
    opened_at: Revision,
    ahead: VecDeque<Arc<Envelope>>,
    /// Position in the journal; `None` once the newest envelopes in memory are reached.
    reader: Option<EnvelopeReader>,
    published: Weak<Published>,
    journal: Weak<Journal>,
    index: Weak<Index>,
    revision: watch::Receiver<Revision>,
    gaps: watch::Receiver<Gaps>,
}

/// Envelopes in the order in which they are applied.
pub(crate) type Changes = BoxStream<'static, Result<(Revision, Arc<Envelope>), JournalError>>;

impl ChangeReader {
    pub(crate) fn new(from: Revision, context: &NodeContext) -> Self {
        let NodeContext {
            published,
            journal,
            index,
            ..
        } = context;
        Self {
            // Revision 0 is the empty catalog, and has no envelope.
            next: from.max(Revision(1)),
            opened_at: published.catalog.load().revision(),
            ahead: VecDeque::new(),
            reader: None,
            published: Arc::downgrade(published),
            journal: Arc::downgrade(journal),
            index: Arc::downgrade(index),
            revision: published.revision.subscribe(),
            gaps: journal.gaps(),
        }
    }

    /// The stream ends when the log is shut down, and after an error.
    pub(crate) fn into_stream(self) -> Changes {
        let changes = stream::unfold(Some(self), |reader| async {
            let mut reader = reader?;
            match reader.next().await {
                Ok(Some(change)) => Some((Ok(change), Some(reader))),
                Ok(None) => None,
                Err(error) => Some((Err(error), None)),
            }
        });
        changes.boxed()
    }

    async fn next(&mut self) -> Result<Option<(Revision, Arc<Envelope>)>, JournalError> {
        while self.ahead.is_empty() {
            let next = self.next;
            if self
                .revision
                .wait_for(|revision| *revision >= next)
                .await
                .is_err()
            {
                return Ok(None);
            }
            if !self.read().await? {
                return Ok(None);
            }
        }
        let change = self.ahead.pop_front().map(|envelope| (self.next, envelope));
        self.next = self.next.next();
        Ok(change)
    }

    /// Reads ahead, from memory or from the journal. Returns false when the log was shut down.
    async fn read(&mut self) -> Result<bool, JournalError> {
        let (Some(published), Some(journal), Some(index)) = (
            self.published.upgrade(),
            self.journal.upgrade(),
            self.index.upgrade(),
        ) else {
            return Ok(false);
        };
        // Memory and journal may already hold envelopes that are not yet in the catalog.
        let applied = (self.revision.borrow().0 + 1).saturating_sub(self.next.0);
        let limit = usize::try_from(applied).map_or(READ_AHEAD, |applied| applied.min(READ_AHEAD));
        let from = self.next;
        let kept = check_envelope_is_kept(published.catalog.load().compaction().cut, from);
        // A cut at the latest revision must not end the streams that follow the log a moment behind.
        if (kept.is_ok() || from > self.opened_at)
            && let Some(envelopes) = published.envelopes(from, limit)
        {
            self.ahead = envelopes.into();
            self.reader = None;
            return Ok(true);
        }
        kept?;
        // The wait for missing revisions may be long, and must not keep the node's state alive.
        drop(published);
        let mut reader = self
            .reader
            .take()
            .unwrap_or_else(|| EnvelopeReader::new(from));
        let read = move || {
            let envelopes = reader.read(&journal, &index, limit, READ_AHEAD_BYTES);
            Ok((reader, envelopes))
        };
        self.gaps.mark_unchanged();
        let (reader, envelopes) = blocking(read).await?;
        if matches!(envelopes, Err(JournalError::Missing { .. })) {
            // Revisions are still being fetched from another node.
            return Ok(self.gaps.changed().await.is_ok());
        }
        self.ahead = envelopes?.into();
        // The reader finds nothing at the end of a file that a compaction has replaced.
        self.reader = (!self.ahead.is_empty()).then_some(reader);
        Ok(true)
    }
}
