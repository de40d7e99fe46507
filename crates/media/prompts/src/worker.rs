//! Computes sounds on one thread, for each owner in turn.

use std::sync::Arc;

use moka::future::Cache;
use tandem_model::PoolOwner;
use tokio::sync::Mutex;

use crate::PromptError;

/// The most owners whose queue is remembered. One that is forgotten may get a second turn.
const MAX_OWNERS: u64 = 1_024;

/// Runs one job at a time. A job waits for at most one job of each other owner, however many those have queued.
pub(crate) struct Worker {
    thread: Arc<Mutex<()>>,
    queues: Cache<PoolOwner, Arc<Mutex<()>>>,
}

impl Worker {
    pub(crate) fn new() -> Self {
        Self {
            thread: Arc::default(),
            queues: Cache::new(MAX_OWNERS),
        }
    }

    pub(crate) async fn run<T: Send + 'static>(
        &self,
        owner: &PoolOwner,
        job: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, PromptError> {
        // Tokio's mutex is first in, first out.
        let new_queue = async { Arc::default() };
        let queue = self.queues.get_with_by_ref(owner, new_queue).await;
        let first_in_queue = queue.lock_owned().await;
        let turn = Arc::clone(&self.thread).lock_owned().await;
        // The thread keeps the locks, because it goes on if the call ends meanwhile.
        let computed = tokio::task::spawn_blocking(move || {
            let _locks = (first_in_queue, turn);
            job()
        });
        computed.await.map_err(|_| PromptError::Internal)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use tandem_model::ProjectId;

    use super::*;

    #[tokio::test]
    async fn owners_take_turns() {
        let worker = Worker::new();
        let (sender, order) = mpsc::sync_channel(4);
        let busy = worker.thread.lock().await;
        let job = |owner: &'static str| {
            let sender = sender.clone();
            let worker = &worker;
            async move {
                let key = ProjectId::DEFAULT.pool_owner(owner);
                worker
                    .run(&key, move || sender.send(owner).expect("open"))
                    .await
            }
        };

        let _ = tokio::join!(biased; job("a"), job("a"), job("a"), job("b"), async { drop(busy) });

        assert_eq!(Vec::from_iter(order.try_iter()), ["a", "b", "a", "a"]);
    }
}
