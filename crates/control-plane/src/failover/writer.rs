//! The task that keeps the journal up to date.

use std::time::Duration;

use tandem_telemetry::instruments;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::sleep;

use super::journal::Journal;
use super::own::Place;
use crate::ControlPlane;

/// The least time between two batches for a place. Short, because a crash in this time loses the end of a call.
pub(super) const BATCH_PAUSE: Duration = Duration::from_millis(5);
/// The most time between two batches while calls last, and the pause after a failure.
pub(super) const REFRESH_INTERVAL: Duration = Duration::from_secs(1);

/// Runs until `stop` changes, and then writes the last changes.
pub(super) async fn run(plane: ControlPlane, mut journal: Journal, mut stop: watch::Receiver<()>) {
    let (mut has_failed, mut is_stopping) = (false, false);
    loop {
        let writing = plane.clone();
        let Ok((result, returned)) =
            spawn_blocking(move || (journal.write(writing.copies()), journal)).await
        else {
            return;
        };
        journal = returned;
        if let (Err(error), false) = (&result, has_failed) {
            tracing::error!(%error, "calls cannot be stored, and would not survive a restart: check the disk of storage.dir");
        }
        has_failed = result.is_err();
        let calls = plane.copies().own().copies().len();
        instruments::failover_copies("owner", calls);
        instruments::failover_protected("disk", !has_failed);
        if is_stopping && (has_failed || plane.copies().own().is_up_to_date(Place::Disk)) {
            return;
        }
        sleep(BATCH_PAUSE).await;
        tokio::select! {
            () = plane.copies().changed(Place::Disk), if !has_failed => {}
            () = sleep(REFRESH_INTERVAL), if has_failed || calls > 0 => {}
            _ = stop.changed() => is_stopping = true,
        }
    }
}
