//! The start and shutdown of failover, and the recovery of the last process's calls.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Instant;

use tandem_failover::{Config, Protocol, Recovered};
use tandem_tasks::TaskGroup;
use tokio::task::spawn_blocking;

use crate::driver::Driver;
use crate::journal::{self, CallFile};
use crate::members::members;
use crate::{FailoverConfig, Replication, Resume, writer};

/// Owns the tasks that copy calls and take them over.
pub struct Failover {
    replication: Arc<Replication>,
    config: FailoverConfig,
    tasks: TaskGroup,
}

impl Failover {
    /// Reads the calls of this node's last process. Call it before webhooks start, which read
    /// [`CallCopies::is_continued`](crate::CallCopies::is_continued), and before other nodes can ask for these calls.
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
            address_timeout: config.address_timeout,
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
            tasks: TaskGroup::current(),
        }
    }

    /// Removes the journal of a node that no longer takes part in failover, because no erasure would reach it.
    pub async fn remove_journal(path: PathBuf) {
        if let Ok(Err(error)) = spawn_blocking(move || journal::remove(&path)).await {
            tracing::error!(%error, "calls.journal is no longer used, and cannot be removed: delete it from storage.dir");
        }
    }

    /// Continues the calls of the last process, and begins to copy calls and to watch other gateways. Call it once.
    pub fn start(&self, gateway: Arc<dyn Resume>) {
        let replication = Arc::clone(&self.replication);
        let capacity = replication.nodes().capacity();
        replication.copies().backlogs().limit(capacity);
        let mut driver = Driver::new(Arc::clone(&replication), gateway);
        // A single node adopts its calls in this step. The writer comes later, because it replaces the journal.
        driver.step();
        self.tasks
            .spawn_graceful("driver of failover", driver.run(self.tasks.stopping()));
        let journal = CallFile::new(
            self.config.journal.clone(),
            replication.plane().vault().clone(),
        );
        let writer = writer::run(replication, journal, self.tasks.stopping());
        self.tasks.spawn_graceful("writer of calls", writer);
    }

    /// Sends the last changes to the disk and the standbys. Call it after the calls have ended: other processes continue
    /// the remaining ones.
    pub async fn shutdown(self) {
        // Take-overs stop first, so that no call is adopted after the last copies were written.
        self.replication.copies().protocol().stop_taking_over();
        self.tasks.finish().await;
    }
}

async fn read_journal(replication: &Replication, config: &FailoverConfig) -> io::Result<Recovered> {
    let path = config.journal.clone();
    let vault = replication.plane().vault().clone();
    spawn_blocking(move || CallFile::read(&path, &vault)).await?
}
