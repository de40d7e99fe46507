//! The thread that writes the copies of this node's calls to their journal on disk.

use std::panic::resume_unwind;
use std::sync::Arc;
use std::thread::{park, park_timeout, sleep};
use std::time::{Duration, Instant};

use tandem_health::{Check, Incident};
use tandem_tasks::CancellationToken;
use tandem_telemetry::instruments;
use tokio::task::{JoinError, spawn_blocking};

use crate::journal::CallFile;
use crate::{CallCopies, Replication};

/// The least time between two batches for the disk or for a standby. Short, because a crash in this time loses the end
/// of a call.
pub(crate) const BATCH_PAUSE: Duration = Duration::from_millis(5);
/// Batches that follow each other within this time count as a steady stream of changes: see [`is_busy`].
const BUSY_INTERVAL: Duration = Duration::from_millis(7);
/// The most time between two writes while calls last, and the pause after a failure.
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// That of the SIP threads. They would otherwise answer calls, or wait for the lock of the copies, while this thread waits
/// for a processor.
const NICENESS: i32 = -15;

/// Whether the next change has come soon after the batch that began at this time. The worker then takes its next pause before it
/// waits for a change, and not afterwards. That halves its wake-ups, and the SIP threads need no system call for them.
pub(crate) fn is_busy(batch_began: Instant) -> bool {
    batch_began.elapsed() < BUSY_INTERVAL
}

/// Runs until `stopping` is cancelled, and then writes the last changes.
/// The writer has a thread of its own, because a task would wake three threads for each batch.
pub(crate) async fn run(
    replication: Arc<Replication>,
    journal: CallFile,
    stopping: CancellationToken,
) {
    // The thread cannot be aborted, and the runtime would wait for it. So it is also woken if this task is dropped.
    let waker = scopeguard::guard(Arc::clone(&replication), |replication| {
        replication.copies().wake_writer()
    });
    let token = stopping.clone();
    let mut thread = spawn_blocking(move || write_changes(replication.copies(), journal, &token));
    let ended = tokio::select! {
        ended = &mut thread => ended,
        () = stopping.cancelled() => {
            drop(waker);
            thread.await
        }
    };
    // The panic of the thread becomes that of this task, and so stops the node.
    if let Err(Ok(panic)) = ended.map_err(JoinError::try_into_panic) {
        resume_unwind(panic);
    }
}

const STORAGE: Incident<'_> = Incident::new(Check::StorageFailing, "calls.journal");

pub(crate) fn write_changes(
    copies: &CallCopies,
    mut journal: CallFile,
    stopping: &CancellationToken,
) {
    // Without the privilege, no other thread has a higher priority either.
    let _ = rustix::process::setpriority_process(None, NICENESS);
    copies.set_writer(std::thread::current());
    let backlog = &copies.backlogs().writer;
    let purges = copies.purges();
    let mut has_failed = false;
    let mut pauses_first = false;
    loop {
        let is_stopping = stopping.is_cancelled();
        let written_at = Instant::now();
        let purge = purges.last_request();
        backlog.begin_batch();
        let result = copies.while_writing(|| journal.write(copies, purges.max_age(), written_at));
        backlog.end_batch(Instant::now());
        if journal.is_purged() {
            purges.complete(purge);
        }
        STORAGE.report("calls would not survive a restart", &result);
        // Logged once, because the write is tried again every second.
        if let Err(error) = &result
            && !has_failed
        {
            tracing::error!(check = STORAGE.name(), %error, "calls cannot be stored, and would not survive a restart: check the disk of storage.dir");
        }
        has_failed = result.is_err();
        let calls = copies.protocol().own_calls();
        instruments::failover_copies("owner", calls);
        instruments::failover_protected("disk", !has_failed);
        if is_stopping && (has_failed || copies.protocol().is_disk_up_to_date()) {
            return;
        }
        let pause = || sleep(BATCH_PAUSE.saturating_sub(written_at.elapsed()));
        if pauses_first {
            pause();
        }
        while !stopping.is_cancelled() {
            backlog.begin_batch();
            if !has_failed && !copies.protocol().is_disk_up_to_date() {
                break;
            }
            // Not every change is for the disk, and a broken disk must reject no calls.
            backlog.end_batch(Instant::now());
            // Without calls, the age of the file does not matter, and it needs no refresh.
            let refresh = (has_failed || calls > 0).then_some(written_at + REFRESH_INTERVAL);
            let expiry = journal.expiry(purges.max_age()).filter(|_| !has_failed);
            match refresh.into_iter().chain(expiry).min() {
                _ if purges.last_request() != purge => break,
                None => park(),
                Some(due) if due <= Instant::now() => break,
                Some(due) => park_timeout(due.saturating_duration_since(Instant::now())),
            }
        }
        pauses_first = is_busy(written_at);
        pause();
    }
}
