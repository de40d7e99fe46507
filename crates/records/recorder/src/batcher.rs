//! Runs the file operations of several recordings on one blocking thread, because waking a thread costs more than a write.

use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use futures::future::join_all;
use tandem_tasks::lock;
use tokio::sync::oneshot;
use tokio::task::JoinSet;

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

/// Collects jobs into batches, as in a group commit.
#[derive(Default)]
pub(crate) struct Batcher {
    /// At most one job of each recording.
    waiting: Arc<Mutex<Vec<Job>>>,
    /// Each batch has a task of its own, so that it does not depend on any of its callers.
    batches: Mutex<JoinSet<()>>,
}

impl Batcher {
    /// Runs `work` outside the threads of the runtime, also if this future is dropped after its first poll.
    ///
    /// # Panics
    /// `work` has panicked. The other jobs of its batch are not affected.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> T {
        let (sender, result) = oneshot::channel();
        self.push(Box::new(move || -> Reply {
            let outcome = catch_unwind(AssertUnwindSafe(work));
            Box::new(move || drop(sender.send(outcome)))
        }));
        let outcome = result.await.expect("a batch answers all its jobs");
        outcome.unwrap_or_else(|panic| resume_unwind(panic))
    }

    fn push(&self, job: Job) {
        let mut waiting = lock(&self.waiting);
        if waiting.len().is_multiple_of(MAX_JOBS) {
            let mut batches = lock(&self.batches);
            // The set keeps a finished task until it is joined.
            while batches.try_join_next().is_some() {}
            batches.spawn(run_batch(Arc::clone(&self.waiting)));
        }
        waiting.push(job);
    }
}

async fn run_batch(waiting: Arc<Mutex<Vec<Job>>>) {
    tokio::time::sleep(LINGER).await;
    let jobs = take_batch(&mut lock(&waiting));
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

fn take_batch(waiting: &mut Vec<Job>) -> Vec<Job> {
    let count = waiting.len().min(MAX_JOBS);
    waiting.drain(..count).collect()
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
    use futures::FutureExt as _;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn batch_outlives_its_first_caller() {
        let batcher = Batcher::default();
        assert_eq!(batcher.run(|| 1).now_or_never(), None);

        let second = tokio::time::timeout(MAX_BATCH_TIME, batcher.run(|| 2)).await;

        assert_eq!(second, Ok(2));
    }

    #[tokio::test(start_paused = true)]
    async fn panic_reaches_only_its_caller() {
        let batcher = Batcher::default();
        let failing = AssertUnwindSafe(batcher.run::<u8>(|| panic!("planted"))).catch_unwind();

        let (first, second, third) =
            futures::future::join3(batcher.run(|| 1), failing, batcher.run(|| 3)).await;

        assert_eq!((first, second.ok(), third), (1, None, 3));
    }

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
