//! Runs the file operations of several recordings on one blocking thread, because waking a thread costs more than a write.

use std::sync::Mutex;
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_tasks::lock;
use tokio::sync::oneshot;

use crate::error::blocking;

/// The most jobs that wait for each other. Further batches run beside this one, so Opus is encoded on all cores.
const MAX_JOBS: usize = 16;
/// How long a batch waits for the other tasks whose timers have expired at the same instant.
const LINGER: Duration = Duration::from_millis(1);
/// After this time, the remaining jobs of a batch each get a thread, so that the delays of a slow disk do not add up.
const MAX_BATCH_TIME: Duration = Duration::from_millis(100);

/// Does the blocking work.
type Job = Box<dyn FnOnce() -> Reply + Send>;
/// Passes the result of a job to its task.
type Reply = Box<dyn FnOnce() + Send>;

/// Collects jobs into batches. As in a group commit, the task of a batch's first job runs all of them.
#[derive(Default)]
pub(crate) struct Batcher {
    /// At most one job of each recording.
    waiting: Mutex<Vec<Job>>,
}

impl Batcher {
    /// Runs `work` outside the threads of the runtime. Not cancel-safe: the callers may only be dropped all together.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        let (sender, result) = oneshot::channel();
        let is_first = self.push(Box::new(move || -> Reply {
            let value = work();
            Box::new(move || drop(sender.send(value)))
        }));
        if is_first {
            self.run_batch().await;
        }
        result.await.expect("a batch answers all its jobs")
    }

    /// Returns whether the job is the first of a batch.
    fn push(&self, job: Job) -> bool {
        let mut waiting = lock(&self.waiting);
        let is_first = waiting.len().is_multiple_of(MAX_JOBS);
        waiting.push(job);
        is_first
    }

    async fn run_batch(&self) {
        tokio::time::sleep(LINGER).await;
        let jobs = self.take_batch();
        let (replies, rest) = blocking(move || run_in_turn(jobs)).await;
        // Sent from the blocking thread, each reply would wake a thread of the runtime.
        for reply in replies {
            reply();
        }
        let mut running = Vec::new();
        for job in rest {
            running.push(blocking(move || job()()));
        }
        join_all(running).await;
    }

    fn take_batch(&self) -> Vec<Job> {
        let mut waiting = lock(&self.waiting);
        let count = waiting.len().min(MAX_JOBS);
        waiting.drain(..count).collect()
    }
}

/// Returns the replies, and the jobs that have not begun within [`MAX_BATCH_TIME`]. Blocks.
fn run_in_turn(jobs: Vec<Job>) -> (Vec<Reply>, Vec<Job>) {
    let began = Instant::now();
    let mut jobs = jobs.into_iter();
    let mut replies = Vec::new();
    while began.elapsed() < MAX_BATCH_TIME
        && let Some(job) = jobs.next()
    {
        replies.push(job());
    }
    (replies, jobs.collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn jobs_share_threads_and_keep_their_results() {
        let batcher = Batcher::default();
        let numbers = 0..=2 * MAX_JOBS;
        let jobs = numbers
            .clone()
            .map(|number| batcher.run(move || (number, tokio::task::id())));

        let (results, mut tasks): (Vec<_>, Vec<_>) = join_all(jobs).await.into_iter().unzip();

        assert_eq!(results, Vec::from_iter(numbers));
        tasks.dedup();
        // There are three, unless a busy machine has delayed a batch.
        assert!((3..results.len()).contains(&tasks.len()), "{tasks:?}");
    }

    #[tokio::test(start_paused = true)]
    async fn jobs_behind_a_slow_one_get_their_own_threads() {
        let batcher = Batcher::default();

        let ((), second, third) = futures::future::join3(
            batcher.run(|| std::thread::sleep(MAX_BATCH_TIME)),
            batcher.run(tokio::task::id),
            batcher.run(tokio::task::id),
        )
        .await;

        assert_ne!(second, third);
    }
}
