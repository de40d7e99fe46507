use std::collections::HashSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::watch;
use tokio::task::{JoinSet, spawn_blocking};

use super::batch::{CopyMap, epochs};
use super::journal::Journal;
use super::replicator::Replicator;
use super::watchdog::{Watchdog, resume_all};
use super::{FailoverConfig, Orphan, Resume, fence, writer};
use crate::ControlPlane;

/// Owns the tasks that copy calls and take them over.
pub struct Failover {
    plane: ControlPlane,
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
    pub async fn open(plane: ControlPlane, config: FailoverConfig) -> Self {
        let (mut copies, age) = read_journal(&plane, &config).await.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::error!(%error, "the calls of the last process cannot be read, and are not continued");
            }
            Default::default()
        });
        let mut continued = HashSet::new();
        if !copies.is_empty() {
            let reports = plane.survey(plane.own_process(), &epochs(&copies)).await;
            continued.extend(reports.into_iter().flat_map(|report| report.claimed));
        }
        copies.retain(|id, _| age <= config.max_outage && !continued.contains(id));
        continued.extend(copies.keys().cloned());
        plane.copies().enable(continued);
        let recovered =
            plane
                .copies()
                .adopt(&mut plane.copies().standby().take_overs, copies, None);
        Self {
            plane,
            config,
            recovered,
            stop: watch::Sender::new(()),
            copying: JoinSet::new(),
            watching: JoinSet::new(),
        }
    }

    /// Continues the calls of the last process, and begins to copy calls and to watch other gateways. Call it once.
    pub fn start(&mut self, gateway: Arc<dyn Resume>) {
        let (plane, config) = (self.plane.clone(), self.config.clone());
        let journal = Journal::new(config.journal.clone(), plane.vault().clone());
        let (writing, stop) = (plane.clone(), self.stop.subscribe());
        self.copying
            .spawn_blocking(move || writer::run(&writing, journal, &stop));
        self.watching.spawn(resume_all(
            std::mem::take(&mut self.recovered),
            Arc::clone(&gateway),
        ));
        if plane.cluster().is_some() {
            self.copying
                .spawn(Replicator::new(plane.clone()).run(self.stop.subscribe()));
            self.watching.spawn(fence::run(
                plane.clone(),
                config.silence_timeout,
                Arc::clone(&gateway),
            ));
            self.watching.spawn(
                Watchdog {
                    plane,
                    config,
                    gateway,
                }
                .run(),
            );
        }
    }

    /// Sends the last changes to the disk and the standby. Call it after the calls have ended: other processes continue
    /// the remaining ones.
    pub async fn shutdown(mut self) {
        self.watching.shutdown().await;
        self.stop_copying();
        std::mem::take(&mut self.copying).join_all().await;
    }

    fn stop_copying(&self) {
        self.stop.send_replace(());
        self.plane.copies().wake();
    }
}

impl Drop for Failover {
    /// The writer cannot be aborted, and the runtime would wait for it.
    fn drop(&mut self) {
        self.stop_copying();
    }
}

async fn read_journal(
    plane: &ControlPlane,
    config: &FailoverConfig,
) -> io::Result<(CopyMap, Duration)> {
    let (path, vault) = (config.journal.clone(), plane.vault().clone());
    spawn_blocking(move || Journal::read(&path, &vault)).await?
}
