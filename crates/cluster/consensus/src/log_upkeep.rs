//! Keeps Raft's store small, and free of the history that a cut has dropped.
//!
//! The state machine asks for snapshots. This task has them written, purges the log behind them, and rewrites the log's
//! database after a cut or when its file has grown too large. Each step is derived from the state on disk, so a restart
//! continues the work.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use openraft::LogIdOptionExt as _;
use openraft::async_runtime::watch::WatchReceiver;
use tandem_catalog::Cut;
use tokio::time::sleep;

use crate::context::NodeContext;
use crate::store::{LogFiles, blocking};
use crate::types::LogId;

/// The bytes of entries that may stay behind a smaller snapshot, for members that lag. Behind a larger snapshot its own
/// size is the limit, because beyond that it is cheaper to send the snapshot.
const MIN_KEPT_BYTES: u64 = 4 << 20;

/// The database is rewritten when its file exceeds the limit of kept bytes by this factor. A start reads the whole file.
const MAX_FILE_FACTOR: u64 = 8;

/// How long Raft may take for a snapshot or a purge before it is asked again.
const RAFT_TIMEOUT: Duration = Duration::from_secs(10);

/// The pause after a round that has failed.
const RETRY_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct LogUpkeep {
    context: Arc<NodeContext>,
    files: LogFiles,
    /// See [`crate::Retention::kept`].
    kept_entries: u64,
}

impl LogUpkeep {
    pub(crate) fn new(context: Arc<NodeContext>, files: LogFiles, kept_entries: u64) -> Self {
        Self {
            context,
            files,
            kept_entries,
        }
    }

    /// Runs until it is aborted.
    pub(crate) async fn run(self) {
        let mut cuts = self.context.published.cut.subscribe();
        let mut requests = self.context.published.snapshot_wanted.subscribe();
        loop {
            // The state machine writes these in the opposite order, so the wanted snapshot includes the cut.
            let cut = *cuts.borrow_and_update();
            let wanted = *requests.borrow_and_update();
            if let Err(error) = self.round(cut, wanted).await {
                // A shutdown also fails the round. It aborts this task during the pause, without a false warning.
                sleep(RETRY_INTERVAL).await;
                tracing::warn!(%error, "old entries of the Raft log are not removed yet; trying again");
                continue;
            }
            // Neither can fail, as the context has the senders.
            tokio::select! {
                _ = cuts.changed() => {}
                _ = requests.changed() => {}
            }
        }
    }

    async fn round(&self, cut: Cut, wanted: Option<LogId>) -> io::Result<()> {
        let Some(snapshot) = self.snapshot_from(wanted).await? else {
            return Ok(());
        };
        if self.files.is_rewritten_for(cut)? {
            self.trim(snapshot, cut).await
        } else {
            self.forget(snapshot, cut).await
        }
    }

    /// Writes a snapshot unless the current one includes the entry `wanted`. Returns the snapshot's last entry.
    async fn snapshot_from(&self, wanted: Option<LogId>) -> io::Result<Option<LogId>> {
        let raft = &self.context.raft;
        loop {
            let current = raft.metrics().borrow_watched().snapshot;
            if current >= wanted {
                return Ok(current);
            }
            raft.trigger().snapshot().await.map_err(io::Error::other)?;
            // Raft ignores the request while it writes another snapshot. The loop then repeats it.
            let _ = raft
                .wait(Some(RAFT_TIMEOUT))
                .metrics(move |metrics| metrics.snapshot > current, "a snapshot")
                .await;
        }
    }

    /// Purges the entries behind a snapshot that exceed the limits.
    async fn trim(&self, snapshot: LogId, cut: Cut) -> io::Result<()> {
        let kept_bytes = MIN_KEPT_BYTES.max(self.context.snapshots.bytes());
        let surplus = self
            .files
            .last_surplus(snapshot.index, self.kept_entries, kept_bytes)
            .await?;
        let Some(upto) = surplus else {
            return Ok(());
        };
        self.request_purge(upto).await?;
        if self.files.bytes()? > kept_bytes * MAX_FILE_FACTOR && self.await_purge(upto).await {
            self.files.rewrite(cut).await?;
        }
        Ok(())
    }

    /// Removes everything that is older than a snapshot which includes the cut.
    async fn forget(&self, snapshot: LogId, cut: Cut) -> io::Result<()> {
        self.request_purge(snapshot.index).await?;
        if !self.await_purge(snapshot.index).await {
            // A member on a slow link could need the entries for hours. It gets the snapshot instead.
            self.context.network.interrupt_replication();
            if !self.await_purge(snapshot.index).await {
                // Raft forgets a postponed purge when it loses the lead, and then only accepts one that goes further.
                let applied = self.context.raft.metrics().borrow_watched().last_applied;
                self.context.published.want_snapshot(applied);
                return Err(io::Error::other("Raft has postponed the purge"));
            }
        }
        let snapshots = self.context.snapshots.clone();
        blocking(move || snapshots.remove_partials_except(None)).await?;
        self.files.rewrite(cut).await?;
        tracing::info!(
            oldest = cut.revision.0,
            "the Raft log no longer has the dropped history"
        );
        Ok(())
    }

    /// A leader postpones the purge while it sends one of the entries to a member.
    async fn request_purge(&self, upto: u64) -> io::Result<()> {
        self.context
            .raft
            .trigger()
            .purge_log(upto)
            .await
            .map_err(io::Error::other)
    }

    /// Returns false after [`RAFT_TIMEOUT`].
    async fn await_purge(&self, upto: u64) -> bool {
        self.context
            .raft
            .wait(Some(RAFT_TIMEOUT))
            .metrics(move |metrics| metrics.purged.next_index() > upto, "a purge")
            .await
            .is_ok()
    }
}
