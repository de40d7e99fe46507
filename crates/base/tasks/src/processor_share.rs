//! Keeps the work of one owner, such as a project, from occupying all threads of the runtime.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;

use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::Mutex;
use tokio::task::{JoinError, block_in_place, spawn_blocking};

tokio::task_local! {
    /// The share of the future that is being polled.
    static CURRENT: ProcessorShare;
}

/// Two threads for all futures of one owner: one polls them in turn, and one runs their [blocking work](run_blocking).
/// A future that waits uses neither. Clones are the same share.
#[derive(Clone, Default)]
pub struct ProcessorShare {
    polling: Arc<Mutex<()>>,
    blocking: Arc<Mutex<()>>,
}

impl ProcessorShare {
    /// Runs a future within this share. However long a poll of it takes, the tasks of other owners go on.
    pub async fn run<T>(&self, future: impl Future<Output = T>) -> T {
        // A nested future would wait for the turn that its parent has.
        if CURRENT.try_with(|_| ()).is_ok() {
            return future.await;
        }
        let mut future = pin!(CURRENT.scope(self.clone(), future));
        loop {
            let turn = self.polling.lock().await;
            let polled =
                poll_fn(|context| Poll::Ready(beside_runtime(|| future.as_mut().poll(context))));
            if let Poll::Ready(output) = polled.await {
                return output;
            }
            drop(turn);
            // The future has this task's waker, and ends the wait.
            futures::pending!();
        }
    }
}

/// Runs long work on a thread for blocking. Within [`ProcessorShare::run`], it first waits for the owner's earlier work.
///
/// # Errors
/// If the work panics, or the runtime shuts down.
pub async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, JoinError> {
    let turn = match CURRENT.try_with(|share| Arc::clone(&share.blocking)) {
        Ok(blocking) => Some(blocking.lock_owned().await),
        Err(_) => None,
    };
    spawn_blocking(move || {
        // The thread owns the turn, because it goes on when its requester disconnects.
        let _turn = turn;
        work()
    })
    .await
}

/// Hands the other tasks of this thread to another one while `work` runs, if the runtime can do that.
fn beside_runtime<T>(work: impl FnOnce() -> T) -> T {
    if Handle::current().runtime_flavor() == RuntimeFlavor::MultiThread {
        block_in_place(work)
    } else {
        work()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::sync_channel;

    use futures::FutureExt as _;
    use tokio::sync::oneshot;

    use super::*;

    #[tokio::test(flavor = "multi_thread", worker_threads = 1)]
    async fn endless_request_delays_only_its_owner() {
        let greedy = ProcessorShare::default();
        let (release, released) = sync_channel::<()>(1);
        let (begin, begun) = oneshot::channel();
        let endless = async move {
            begin.send(()).unwrap();
            released.recv().unwrap();
        };
        let share = greedy.clone();
        tokio::spawn(async move { share.run(endless).await });
        begun.await.unwrap();

        let other = tokio::spawn(async { ProcessorShare::default().run(async { 1 }).await });
        assert_eq!(other.await.unwrap(), 1);
        assert_eq!(greedy.run(async { 2 }).now_or_never(), None);

        release.send(()).unwrap();
        assert_eq!(greedy.run(async { 2 }).await, 2);
    }

    #[tokio::test]
    async fn abandoned_blocking_work_keeps_its_turn() {
        let share = ProcessorShare::default();
        let (release, released) = sync_channel::<()>(1);
        let abandoned = share.run(run_blocking(move || released.recv()));
        assert!(abandoned.now_or_never().is_none());
        assert!(share.blocking.try_lock().is_err());

        release.send(()).unwrap();
        assert_eq!(share.run(run_blocking(|| 1)).await.unwrap(), 1);
    }
}
