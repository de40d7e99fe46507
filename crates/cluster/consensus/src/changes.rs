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

use crate::journal_error::{JournalError, decode};
use crate::state_machine::Published;
use crate::store::blocking;
use crate::store::{Cursor, Gaps, Journal};

/// Envelopes that are read ahead of the consumer.
const READ_AHEAD: usize = 256;

/// Bytes that are read ahead from the journal; the last envelope may exceed the limit.
const READ_AHEAD_BYTES: usize = 1 << 20;

/// Follows the log. Its references are weak, so that it does not delay the log's shutdown.
pub(crate) struct ChangeReader {
    next: Revision,
    ahead: VecDeque<Arc<Envelope>>,
    /// Position in the journal; `None` once the newest envelopes in memory are reached.
    cursor: Option<Cursor>,
    published: Weak<Published>,
    journal: Weak<Journal>,
    revision: watch::Receiver<Revision>,
    gaps: watch::Receiver<Gaps>,
}

/// Envelopes in the order in which they are applied.
pub(crate) type Changes = BoxStream<'static, Result<(Revision, Arc<Envelope>), JournalError>>;

impl ChangeReader {
    pub(crate) fn new(from: Revision, published: &Arc<Published>, journal: &Arc<Journal>) -> Self {
        Self {
            // Revision 0 is the empty catalog, and has no envelope.
            next: from.max(Revision(1)),
            ahead: VecDeque::new(),
            cursor: None,
            published: Arc::downgrade(published),
            journal: Arc::downgrade(journal),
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
        let (Some(published), Some(journal)) = (self.published.upgrade(), self.journal.upgrade())
        else {
            return Ok(false);
        };
        // Memory and journal may already hold envelopes that are not yet in the catalog.
        let applied = (self.revision.borrow().0 + 1).saturating_sub(self.next.0);
        let limit = usize::try_from(applied).map_or(READ_AHEAD, |applied| applied.min(READ_AHEAD));
        if let Some(envelopes) = published.envelopes(self.next, limit) {
            self.ahead = envelopes.into();
            self.cursor = None;
            return Ok(true);
        }
        let from = self.next;
        let mut cursor = self.cursor.take().unwrap_or_else(|| Cursor::at(from));
        let read = move || {
            let envelopes = cursor.read(&journal, limit, READ_AHEAD_BYTES)?;
            Ok((cursor, envelopes))
        };
        let (cursor, envelopes) = blocking(read).await?;
        if envelopes.is_empty() {
            // The wait may be long, and must not keep the node's state alive.
            drop(published);
            // The revision is still being fetched from another node.
            let there = self.gaps.wait_for(|gaps| gaps.at(from.0).is_none());
            return Ok(there.await.is_ok());
        }
        self.cursor = Some(cursor);
        let envelopes = envelopes
            .into_iter()
            .map(|(revision, bytes)| decode(revision, bytes))
            .map(|read| read.map(|(_, envelope)| Arc::new(envelope)));
        self.ahead = envelopes.collect::<Result<_, _>>()?;
        Ok(true)
    }
}
