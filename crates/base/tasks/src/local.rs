//! Tasks that run on the thread of an event loop.

use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};

use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use futures::{FutureExt as _, StreamExt as _};
use tokio::runtime::Handle;

use crate::catch_panic;

/// Owns tasks that a thread runs between its other events. Dropping it aborts them.
///
/// It suits a task that mostly exchanges messages with that thread: on a runtime, each exchange would wake two threads.
/// The tasks must not block or compute for long.
pub struct LocalTasks {
    tasks: FuturesUnordered<BoxFuture<'static, ()>>,
    waker: Waker,
    runtime: Handle,
}

impl LocalTasks {
    /// The tasks use the timers and sockets of `runtime`. `on_ready` is called, from any thread, whenever
    /// [`Self::run_ready`] is due.
    pub fn new(runtime: Handle, on_ready: impl Fn() + Send + Sync + 'static) -> Self {
        Self {
            tasks: FuturesUnordered::new(),
            waker: Arc::new(Callback(on_ready)).into(),
            runtime,
        }
    }

    /// Adds a task, which begins in the next [`Self::run_ready`]. A panic ends only this task.
    pub fn spawn(&self, name: &'static str, task: impl Future<Output = ()> + Send + 'static) {
        self.tasks.push(catch_panic(name, task).map(drop).boxed());
        self.waker.wake_by_ref();
    }

    /// Runs the tasks that can make progress. Never waits.
    pub fn run_ready(&mut self) {
        let _runtime = self.runtime.enter();
        let mut context = Context::from_waker(&self.waker);
        while self.tasks.poll_next_unpin(&mut context) == Poll::Ready(Some(())) {}
    }
}

struct Callback<F>(F);

impl<F: Fn()> Wake for Callback<F> {
    fn wake(self: Arc<Self>) {
        (self.0)();
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;
    use std::thread;
    use std::time::Duration;

    use tokio::runtime::Runtime;

    use super::*;

    #[test]
    fn task_survives_a_timer_and_the_panic_of_another() {
        let runtime = Runtime::new().expect("a runtime");
        let (wake, woken) = mpsc::sync_channel(1);
        let mut tasks = LocalTasks::new(runtime.handle().clone(), move || {
            // One pending wake-up is enough.
            let _ = wake.try_send(());
        });
        let (report, reports) = mpsc::sync_channel(1);
        tasks.spawn("faulty", async { panic!("on purpose") });
        tasks.spawn("sleeper", async move {
            tokio::time::sleep(Duration::from_millis(5)).await;
            report.send(thread::current().id()).expect("the test waits");
        });
        let ran_on = loop {
            woken.recv_timeout(Duration::from_secs(30)).expect("woken");
            tasks.run_ready();
            if let Ok(thread) = reports.try_recv() {
                break thread;
            }
        };
        assert_eq!(ran_on, thread::current().id());
    }
}
