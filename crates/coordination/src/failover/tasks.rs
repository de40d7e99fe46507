//! The start and shutdown of failover, and the recovery of the last process's calls.

use std::collections::HashSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::{JoinSet, spawn_blocking};

use super::Replication;
use super::batch::{CopyMap, epochs};
use super::journal::Journal;
use super::replicator::Replicator;
use super::watchdog::{Watchdog, resume_all};
use super::{FailoverConfig, Orphan, Resume, fence, writer};

/// Owns the tasks that copy calls and take them over.
pub struct Failover {
    replication: Arc<Replication>,
    config: FailoverConfig,
    /// Calls of the last process that wait for [`Self::start`].
    recovered: Vec<Orphan>,
    stop: watch::Sender<()>,
    /// Tasks that finish their work after `stop`.
    copying: JoinSet<()>,
    /// Tasks that are aborted.
    watching: JoinSet<()>,
}

impl Failover {
    /// Reads the calls of this node's last process, and leaves to other nodes those that they claim. Waits at most a
    /// second for these nodes. Call it before webhooks start: they read
    /// [`CallCopies::is_continued`](super::CallCopies::is_continued).
    pub async fn open(replication: Arc<Replication>, config: FailoverConfig) -> Self {
        let (mut copies, age) = read_journal(&replication, &config).await.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::error!(%error, "the calls of the last process cannot be read, and are not continued");
            }
            Default::default()
        });
        let mut continued = HashSet::new();
        if !copies.is_empty() {
            let reports = replication
                .survey(replication.own_process(), &epochs(&copies))
                .await;
            continued.extend(reports.into_iter().flat_map(|report| report.claimed));
        }
        // A node that claims a call continues it itself, as soon as it sees this node's new incarnation.
        copies.retain(|id, _| age <= config.max_outage && !continued.contains(id));
        continued.extend(copies.keys().cloned());
        replication.copies().enable(continued);
        let recovered = replication.copies().adopt(
            &mut replication.copies().standby().take_overs,
            copies,
            None,
        );
        Self {
            replication,
            config,
            recovered,
            stop: watch::Sender::new(()),
            copying: JoinSet::new(),
            watching: JoinSet::new(),
        }
    }

    /// Continues the calls of the last process, and begins to copy calls and to watch other gateways. Call it once.
    pub fn start(&mut self, gateway: Arc<dyn Resume>) {
        let replication = Arc::clone(&self.replication);
        let config = self.config.clone();
        let journal = Journal::new(config.journal.clone(), replication.plane().vault().clone());
        let writing = Arc::clone(&replication);
        let stop = self.stop.subscribe();
        self.copying
            .spawn_blocking(move || writer::run(writing.copies(), journal, &stop));
        self.watching.spawn(resume_all(
            std::mem::take(&mut self.recovered),
            Arc::clone(&gateway),
        ));
        if replication.plane().cluster().is_some() {
            self.copying
                .spawn(Replicator::new(Arc::clone(&replication)).run(self.stop.subscribe()));
            self.watching.spawn(fence::run(
                Arc::clone(&replication),
                config.silence_timeout,
                Arc::clone(&gateway),
            ));
            self.watching
                .spawn(Watchdog::new(replication, config, gateway).run());
        }
    }

    /// Sends the last changes to the disk and the standby. Call it after the calls have ended: other processes continue
    /// the remaining ones.
    pub async fn shutdown(mut self) {
        // Take-overs stop first, so that no call is adopted after the last copies were written.
        self.watching.shutdown().await;
        self.stop_copying();
        std::mem::take(&mut self.copying).join_all().await;
    }

    fn stop_copying(&self) {
        self.stop.send_replace(());
        self.replication.copies().wake();
    }
}

impl Drop for Failover {
    /// The writer cannot be aborted, and the runtime would wait for it.
    fn drop(&mut self) {
        self.stop_copying();
    }
}

async fn read_journal(
    replication: &Replication,
    config: &FailoverConfig,
) -> io::Result<(CopyMap, Duration)> {
    let path = config.journal.clone();
    let vault = replication.plane().vault().clone();
    spawn_blocking(move || Journal::read(&path, &vault)).await?
}
