//! Measures and rewrites the database of a log that Raft is using.

use std::fs;
use std::io;
use std::sync::Arc;

use tandem_catalog::Cut;
use tokio::sync::{mpsc, oneshot};

use super::replacement::{Replacement, exclude_starts, remove_leftovers};
use super::writer::{Exchange, Op, catch_panic};
use super::{CUT_KEY, ENTRIES, Shared, stopped};
use crate::store::blocking;
use crate::store::durable::Durable;

/// A handle to the log's database. It does not keep the writer running.
pub(crate) struct LogFiles {
    shared: Arc<Shared>,
    ops: mpsc::WeakSender<Op>,
}

impl LogFiles {
    pub(super) fn new(shared: Arc<Shared>, ops: mpsc::WeakSender<Op>) -> Self {
        Self { shared, ops }
    }

    /// The size of the database's file.
    pub(crate) fn bytes(&self) -> io::Result<u64> {
        Ok(fs::metadata(self.shared.dir.join("db"))?.len())
    }

    /// The last index to purge so that at most this many entries and bytes remain up to the index `last`. `None` if the
    /// log is within both limits.
    pub(crate) async fn last_surplus(
        &self,
        last: u64,
        entries: u64,
        bytes: u64,
    ) -> io::Result<Option<u64>> {
        let first = self.shared.tail().first_index();
        let by_count = last.checked_sub(entries).filter(|index| *index >= first);
        let from = by_count.map_or(first, |index| index + 1);
        let by_size = self
            .read(move |_, source| Ok(ENTRIES.last_beyond(source.tree(), from, last, bytes)?))
            .await?;
        Ok(by_size.or(by_count))
    }

    /// Whether [`Self::rewrite`] was last called with this cut, or there is no cut.
    pub(crate) fn is_rewritten_for(&self, cut: Cut) -> io::Result<bool> {
        let stored = self.shared.durable()?.tree().get(CUT_KEY)?;
        Ok(cut == Cut::default() || stored.is_some_and(|stored| stored[..] == encode_cut(cut)[..]))
    }

    /// Replaces the database by one that never had the purged entries, and notes the cut in it. Writes go on meanwhile,
    /// and wait only for the last entries to be copied and for the exchange.
    pub(crate) async fn rewrite(&self, cut: Cut) -> io::Result<()> {
        let former = self.replace(cut).await;
        let shared = Arc::clone(&self.shared);
        blocking(move || {
            // Closing and deleting a large file takes too long for the writer's thread.
            let replaced = former.map(drop);
            replaced.and(remove_leftovers(&shared.dir))
        })
        .await
    }

    /// Returns the former database.
    async fn replace(&self, cut: Cut) -> io::Result<Arc<Durable>> {
        let replacement = self.copy_committed(cut).await?;
        let _starts = exclude_starts(&self.shared.dir)?;
        let (done, answer) = oneshot::channel();
        let op = Op::Exchange(Box::new(Exchange { replacement, done }));
        self.ops
            .upgrade()
            .ok_or_else(stopped)?
            .send(op)
            .await
            .map_err(|_| stopped())?;
        answer.await.map_err(|_| stopped())?
    }

    /// Copies the entries that can no longer change. Short steps let a shutdown, or a full disk, close the database.
    async fn copy_committed(&self, cut: Cut) -> io::Result<Replacement> {
        let mut replacement = self
            .read(move |shared, source| {
                Replacement::new(&shared.dir, source, &encode_cut(cut), shared.open.clone())
            })
            .await?;
        loop {
            let end = self.shared.tail().stable_end();
            let (has_more, advanced) = self
                .read(move |_, source| Ok((replacement.copy_step(source, end)?, replacement)))
                .await?;
            if !has_more {
                return Ok(advanced);
            }
            replacement = advanced;
        }
    }

    /// Reads the database outside the async tasks, once the disk has room.
    async fn read<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Shared, &Durable) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        self.shared.space.until_full_is(false).await;
        let shared = Arc::clone(&self.shared);
        blocking(move || catch_panic(|| work(&shared, &*shared.durable()?))).await
    }
}

fn encode_cut(cut: Cut) -> Vec<u8> {
    let mut bytes = cut.revision.0.to_le_bytes().to_vec();
    bytes.push(cut.keeps_envelope.into());
    bytes
}
