//! Keeps the counts of calls against quotas, and the destinations that each API key or account has called, over a
//! restart.

use std::io::{self, ErrorKind};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use prost::Message as _;
use tandem_health::{Check, Incident};
use tandem_membership::nodes::Nodes;
use tandem_tasks::{CancellationToken, coarse_sleep};
use tandem_wire::internal::UsageReport;
use tokio::sync::{Notify, watch};
use tokio::task::spawn_blocking;
use tokio::time::timeout;

use crate::ledger::Ledger;
use crate::{Usage, from_wire, now_ms, to_wire};

/// The longest time until a change is written.
const SAVE_INTERVAL: Duration = Duration::from_millis(500);
/// How long a call waits for its count to be written. A disk that hangs must not stop calls.
const SAVE_TIMEOUT: Duration = Duration::from_millis(250);

pub(crate) struct UsageFile {
    path: PathBuf,
    hurried: Notify,
    /// The ledger's number of changes at the last attempt to write it.
    attempted: watch::Sender<u64>,
}

impl UsageFile {
    /// Has the file written without waiting for the interval.
    pub(crate) fn hurry(&self) {
        self.hurried.notify_one();
    }
}

impl Usage {
    /// Reads the file, if it exists. A damaged one is reported and replaced, because it must not keep the node down.
    pub(crate) async fn open(nodes: Arc<Nodes>, path: PathBuf) -> Self {
        let node = nodes.plane().node_id();
        let octets = tokio::fs::read(&path).await;
        let saved =
            octets.and_then(|octets| UsageReport::decode(&*octets).map_err(io::Error::other));
        if let Err(error) = &saved
            && error.kind() != ErrorKind::NotFound
        {
            tracing::error!(%error, "the saved usage cannot be read: today's calls are counted from 0");
        }
        let now = now_ms();
        let saved = from_wire::report(saved.unwrap_or_default(), now);
        Self {
            nodes,
            ledger: Ledger::restored(node, saved, now).into(),
            fetcher: tokio::sync::Mutex::default(),
            has_calls: false.into(),
            changed: Notify::new(),
            file: UsageFile {
                path,
                hurried: Notify::new(),
                attempted: watch::Sender::new(0),
            },
            observer: std::sync::OnceLock::new(),
        }
    }

    /// Waits until the changes so far are written, at most for [`SAVE_TIMEOUT`].
    pub(crate) async fn saved(&self) {
        let changes = self.ledger().changes();
        let mut attempted = self.file.attempted.subscribe();
        self.file.hurry();
        let _ = timeout(SAVE_TIMEOUT, attempted.wait_for(|at| *at >= changes)).await;
    }

    /// Writes changes until `stopping` is cancelled, and once more then.
    pub(crate) async fn keep_saved(self: Arc<Self>, stopping: CancellationToken) {
        let mut saved = 0;
        let mut has_failed = false;
        let mut is_last = false;
        while !is_last {
            tokio::select! {
                () = coarse_sleep(SAVE_INTERVAL) => {}
                () = self.file.hurried.notified() => {}
                () = stopping.cancelled() => is_last = true,
            }
            let changes = self.ledger().changes();
            if changes == saved {
                continue;
            }
            let path = self.file.path.clone();
            let now = now_ms();
            let report = self.ledger().full_report(now);
            let written = spawn_blocking(move || {
                tandem_disk::replace(&path, &to_wire::report(report, now).encode_to_vec())
            })
            .await;
            let written = written.unwrap_or_else(|error| Err(error.into()));
            let storage = Incident::new(Check::StorageFailing, "usage");
            storage.report("the usage of quotas would not survive a restart", &written);
            match written {
                Ok(()) => {
                    saved = changes;
                    has_failed = false;
                }
                // Logged once, because the write is tried again twice a second.
                Err(_) if has_failed => {}
                Err(error) => {
                    tracing::error!(check = storage.name(), %error, "the usage cannot be saved: a restart would forget recent calls");
                    has_failed = true;
                }
            }
            // Also after a failure, so that calls do not wait for a disk that is broken.
            self.file.attempted.send_replace(changes);
        }
    }
}
