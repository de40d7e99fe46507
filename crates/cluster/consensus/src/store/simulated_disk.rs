//! The interface for a simulated disk: delays writing and acknowledging a batch.

use std::cell::Cell;
use std::io;
use std::path::Path;

use futures::future::BoxFuture;

/// A disk with simulated timing. Without one, a thread writes the log at the disk's speed.
///
/// An error from either method stops the node, as a failed sync does.
pub trait SimulatedDisk: Send + Sync + 'static {
    /// Waits before a batch is written. If this fails, the batch is lost.
    fn begin(&self) -> BoxFuture<'_, io::Result<()>>;

    /// Waits until the batch is durable. If this fails, the batch is stored but not acknowledged.
    fn end(&self) -> BoxFuture<'_, io::Result<()>>;

    /// Called when the watermark or a file of the journal was synced. A power cut loses what is written to it later.
    fn synced(&self, _file: &Path) {}

    /// The seed of the node's random numbers, such as its election timeouts.
    fn seed(&self) -> u64 {
        0
    }
}

thread_local! {
    static IS_SIMULATING: Cell<bool> = const { Cell::new(false) };
}

/// Makes [`blocking`] use this thread from now on. Other threads would finish in a different order in each run.
pub(crate) fn run_blocking_inline() {
    IS_SIMULATING.set(true);
}

/// Runs blocking disk access outside the async tasks.
pub(crate) async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> io::Result<T> {
    if IS_SIMULATING.get() {
        return work();
    }
    let done = tokio::task::spawn_blocking(work).await;
    done.map_err(io::Error::other)?
}
