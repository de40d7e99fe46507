//! Runs the background tasks of a node, so that each has a name and an owner, and ends at shutdown.
//!
//! Read [`TaskGroup`] first. [`Backoff`] spaces retries, [`coarse_sleep`] paces periodic checks, and [`lock`] takes a
//! mutex. [`supervise`] ends a node whose critical task has panicked. A [`ProcessorShare`] bounds the threads that one owner occupies.
//! The SIP and media threads are not tasks, and have owners of their own. Such a thread can run [`LocalTasks`], and
//! keeps the panic of one call away from the others with [`contain_panic`].

mod backoff;
mod coarse;
mod containment;
mod fail_point;
mod group;
mod local;
mod panics;
mod processor_share;

use std::sync::{Mutex, MutexGuard, PoisonError};

pub use backoff::Backoff;
pub use coarse::{coarse_deadline, coarse_interval, coarse_sleep};
pub use containment::{contain_panic, escalate_panic};
#[cfg(debug_assertions)]
pub use fail_point::enable_fail_points;
pub use fail_point::{fail_point, take_fail_point};
pub use group::{Spawner, TaskGroup};
pub use local::LocalTasks;
pub use panics::{
    CriticalPanic, catch_panic, count_panics, critical_panic, panic_count, stop_on_panic, supervise,
};
pub use processor_share::{ProcessorShare, run_blocking};
pub use tokio_util::sync::CancellationToken;

/// Locks a mutex even if a thread has panicked with it, because one panic must not make every later use of the mutex
/// fail.
pub fn lock<T: ?Sized>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
