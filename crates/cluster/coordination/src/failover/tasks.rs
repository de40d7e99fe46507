//! The start and shutdown of failover, and the recovery of the last process's calls.

use std::io;
use std::sync::Arc;
use std::time::Instant;

use tandem_failover::{Config, Protocol, Recovered};
use tokio::sync::watch;
use tokio::task::{JoinSet, spawn_blocking};

use super::driver::Driver;
use super::journal::Journal;
use super::members::members;
use super::{FailoverConfig, Replication, Resume, writer};

/// Owns the tasks that copy calls and take them over.
pub struct Failover {
    replication: Arc<Replication>,
    config: FailoverConfig,
    stop: watch::Sender<()>,
    /// The driver and the writer, which finish their work after `stop`.
    tasks: JoinSet<()>,
}

impl Failover {
    /// Reads the calls of this node's last process. Call it before webhooks start, which read
    /// [`CallCopies::is_continued`](super::CallCopies::is_continued), and before other nodes can ask for these calls.
    pub async fn open(replication: Arc<Replication>, config: FailoverConfig) -> Self {
        let recovered = read_journal(&replication, &config).await.unwrap_or_else(|error| {
            if error.kind() != io::ErrorKind::NotFound {
                tracing::error!(%error, "the calls of the last process cannot be read, and are not continued");
            }
            Recovered::default()
        });
        let settings = Config {
            silence_timeout: config.silence_timeout,
            max_outage: config.max_outage,
            is_clustered: replication.plane().cluster().is_some(),
        };
        let copies = replication.copies();
        copies.add_continued(recovered.copies().keys().cloned());
        let mut protocol = Protocol::new(replication.own_process(), settings);
        protocol.set_members(members(replication.nodes()));
        protocol.recover(recovered, Instant::now());
        copies.enable(protocol, settings);
        Self {
            replication,
            config,
            stop: watch::Sender::new(()),
            tasks: JoinSet::new(),
        }
    }

    /// Continues the calls of the last process, and begins to copy calls and to watch other gateways. Call it once.
    pub fn start(&mut self, gateway: Arc<dyn Resume>) {
        let replication = Arc::clone(&self.replication);
        let mut driver = Driver::new(Arc::clone(&replication), gateway);
        // A single node adopts its calls in this step. The writer comes later, because it replaces the journal.
        driver.step();
        self.tasks.spawn(driver.run(self.stop.subscribe()));
        let journal = Journal::new(
            self.config.journal.clone(),
            replication.plane().vault().clone(),
        );
        let stop = self.stop.subscribe();
        self.tasks
            .spawn_blocking(move || writer::run(replication.copies(), journal, &stop));
    }

    /// Sends the last changes to the disk and the standbys. Call it after the calls have ended: other processes continue
    /// the remaining ones.
    pub async fn shutdown(mut self) {
        // Take-overs stop first, so that no call is adopted after the last copies were written.
        self.replication.copies().protocol().stop_taking_over();
        self.stop_tasks();
        std::mem::take(&mut self.tasks).join_all().await;
    }

    fn stop_tasks(&self) {
        self.stop.send_replace(());
        self.replication.copies().wake_writer();
    }
}

impl Drop for Failover {
    /// The writer cannot be aborted, and the runtime would wait for it.
    fn drop(&mut self) {
        self.stop_tasks();
    }
}

async fn read_journal(replication: &Replication, config: &FailoverConfig) -> io::Result<Recovered> {
    let path = config.journal.clone();
    let vault = replication.plane().vault().clone();
    spawn_blocking(move || Journal::read(&path, &vault)).await?
}
