//! The consequences of a panic in a task.
//!
//! The node cannot work without a *critical* task, such as a listener or a periodic loop, so its panic stops the node. A
//! *transient* task serves one request, connection or call, and its panic ends only that task.
//!
//! This module only records panics. The `tandem` binary acts on them, so a test that runs the parts of several nodes in
//! one process is never stopped.

use std::error::Error;
use std::fmt;
use std::panic::{self, AssertUnwindSafe};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use futures::FutureExt as _;
use tokio::sync::SetOnce;
use tokio::time::sleep;

static FIRST_CRITICAL_PANIC: SetOnce<CriticalPanic> = SetOnce::const_new();
static PANIC_COUNT: AtomicU64 = AtomicU64::new(0);

/// A critical task has panicked. Only a new process can recover.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CriticalPanic {
    /// The name with which the task was spawned.
    pub task: &'static str,
}

impl fmt::Display for CriticalPanic {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "the task \"{}\" panicked", self.task)
    }
}

impl Error for CriticalPanic {}

/// Makes a panic of `work` stop the node, for a critical task outside any group. The output is `None` after a panic.
pub fn stop_on_panic<F: Future>(
    task: &'static str,
    work: F,
) -> impl Future<Output = Option<F::Output>> {
    // An `async` block would reserve the memory of `work` twice.
    AssertUnwindSafe(work).catch_unwind().map(move |outcome| {
        if outcome.is_err() {
            tracing::error!(
                task,
                "a critical task has panicked: this node is shutting down"
            );
            // Later panics are often consequences of the first.
            let _ = FIRST_CRITICAL_PANIC.set(CriticalPanic { task });
        }
        outcome.ok()
    })
}

/// Logs a panic of `work`, and then gives `None`. A critical task wraps the work for a single peer in it, so that this
/// peer cannot stop the node.
pub fn catch_panic<F: Future>(
    task: &'static str,
    work: F,
) -> impl Future<Output = Option<F::Output>> {
    AssertUnwindSafe(work).catch_unwind().map(move |outcome| {
        if outcome.is_err() {
            tracing::error!(task, "a task has panicked: this node continues");
        }
        outcome.ok()
    })
}

/// Waits for the first panic of a critical task in this process, which may have happened already. Cancel safe.
pub async fn critical_panic() -> CriticalPanic {
    *FIRST_CRITICAL_PANIC.wait().await
}

/// Runs a node, which should shut down after [`critical_panic`]. Its start or its shutdown may be waiting for the dead
/// task, so it is dropped `grace` after the panic.
///
/// # Errors
/// If a critical task has panicked, whatever the output of `node` is.
pub async fn supervise<F: Future>(grace: Duration, node: F) -> Result<F::Output, CriticalPanic> {
    let overdue = async {
        let panic = critical_panic().await;
        sleep(grace).await;
        panic
    };
    tokio::select! {
        output = node => FIRST_CRITICAL_PANIC.get().copied().map_or(Ok(output), Err),
        panic = overdue => Err(panic),
    }
}

/// Adds a panic hook for [`panic_count`]. Call it once. Each panic is still printed to the standard error.
pub fn count_panics() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |info| {
        // The hook runs before unwinding, when the thread may still hold a lock of the logger or of the metrics.
        PANIC_COUNT.fetch_add(1, Ordering::Relaxed);
        print(info);
    }));
}

/// The panics of all tasks and threads since [`count_panics`].
pub fn panic_count() -> u64 {
    PANIC_COUNT.load(Ordering::Relaxed)
}
