//! Notices that a thread or task which protects calls cannot keep up with them, so that the node rejects new ones.
//!
//! The SIP threads decide that themselves, at each new call. A periodic measurement would starve together with the work
//! that it watches.

use std::ops::Range;
use std::sync::Mutex;
use std::time::{Duration, Instant};

use tandem_health::{Check, Incident};
use tandem_tasks::lock;

/// How long changes must have been late without a break, as in CoDel (RFC 8289 §3.1). A shorter time is a stall of the
/// machine. Development builds wait longer, because they share their machine with compilers and other tests.
const MAX_STALL: Duration = Duration::from_millis(if cfg!(debug_assertions) { 2_000 } else { 500 });
/// A change that has waited this long is stuck, for example at a disk that hangs. Fewer calls would not help it.
const STUCK: Duration = Duration::from_secs(10);
const REMEDY: &str =
    "Add cores or a gateway, and check how long writes to the disk of storage.dir take.";

/// When a [`Backlog`] is too large. Both limits must be reached.
#[derive(Clone, Copy, Debug)]
pub struct BacklogLimit {
    /// A change that waits longer is late.
    pub delay: Duration,
    /// With fewer waiting changes, the number of calls is not the cause of their delay.
    pub changes: usize,
}

impl BacklogLimit {
    /// For the changes that a crash must not lose.
    pub const CRASH_WINDOW: Self = Self {
        delay: Duration::from_millis(50),
        changes: 32,
    };
}

/// Counts the changes of calls that wait for one worker, which takes them in batches.
#[derive(Debug)]
pub struct Backlog {
    /// Where the changes go, as the operator knows it.
    name: &'static str,
    limit: BacklogLimit,
    state: Mutex<State>,
}

#[derive(Default, Debug)]
struct State {
    queued: Changes,
    batch: Changes,
    /// The time in which every batch was late, up to the last one.
    late: Option<Range<Instant>>,
}

#[derive(Clone, Copy, Default, Debug)]
struct Changes {
    count: usize,
    oldest: Option<Instant>,
}

impl Backlog {
    /// An empty backlog. It rejects calls after [`Capacity::watch`](super::Capacity::watch).
    #[must_use]
    pub fn new(name: &'static str, limit: BacklogLimit) -> Self {
        Self {
            name,
            limit,
            state: Mutex::default(),
        }
    }

    /// Counts a change. Wake the worker afterwards.
    pub fn add(&self, now: Instant) {
        let queued = &mut lock(&self.state).queued;
        queued.count += 1;
        queued.oldest.get_or_insert(now);
    }

    /// Adds all queued changes to the batch that the worker is about to take.
    pub fn begin_batch(&self) {
        let mut state = lock(&self.state);
        state.batch = state.waiting();
        state.queued = Changes::default();
    }

    /// Ends the batch. Call it also if the batch has failed: rejecting calls would not repair a disk.
    pub fn end_batch(&self, now: Instant) {
        let mut state = lock(&self.state);
        let Some(oldest) = std::mem::take(&mut state.batch).oldest else {
            return;
        };
        let due = oldest + self.limit.delay;
        state.late = (now > due).then(|| state.late_since(due)..now);
        drop(state);
        if now > due {
            tracing::debug!(to = self.name, delay = ?(now - oldest), "changes of calls were late");
        }
    }

    /// Whether new calls must be rejected.
    pub(super) fn is_behind(&self, now: Instant) -> bool {
        let state = lock(&self.state);
        let waiting = state.waiting();
        waiting.count >= self.limit.changes
            && waiting.oldest.is_some_and(|oldest| {
                let due = oldest + self.limit.delay;
                (due..oldest + STUCK).contains(&now) && now > state.late_since(due) + MAX_STALL
            })
    }

    pub(super) fn report_rejection(&self) {
        Incident::new(Check::LimitReached, self.name)
            .with_remedy(REMEDY)
            .raise(format_args!(
                "new calls are rejected, because the changes of running calls reach {} too late",
                self.name
            ));
    }
}

impl State {
    fn waiting(&self) -> Changes {
        Changes {
            count: self.batch.count + self.queued.count,
            oldest: self.batch.oldest.or(self.queued.oldest),
        }
    }

    /// Since when changes have been late, given that one is from `due` on.
    fn late_since(&self, due: Instant) -> Instant {
        // Rejections cause a pause in which nothing is late. It must not give a lasting overload a new start.
        let continued = self
            .late
            .as_ref()
            .filter(|late| due <= late.end + MAX_STALL);
        continued.map_or(due, |late| late.start)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: BacklogLimit = BacklogLimit::CRASH_WINDOW;
    const SLOW: Duration = Duration::from_millis(150);
    const FAST: Duration = Duration::from_millis(5);

    struct Worker {
        backlog: Backlog,
        now: Instant,
    }

    impl Worker {
        fn new() -> Self {
            Self {
                backlog: Backlog::new("a disk", LIMIT),
                now: Instant::now(),
            }
        }

        /// Runs a batch, and returns whether a call at its last moment is rejected.
        fn run(&mut self, changes: usize, time: Duration) -> bool {
            (0..changes).for_each(|_| self.backlog.add(self.now));
            self.backlog.begin_batch();
            self.now += time;
            let is_behind = self.backlog.is_behind(self.now);
            self.backlog.end_batch(self.now);
            is_behind
        }

        fn overloaded() -> Self {
            let mut worker = Self::new();
            let began = worker.now;
            while worker.now + SLOW <= began + LIMIT.delay + MAX_STALL {
                assert!(!worker.run(100, SLOW));
            }
            assert!(worker.run(100, SLOW));
            worker
        }
    }

    #[test]
    fn lasting_delay_rejects_calls_until_the_worker_has_caught_up() {
        let mut worker = Worker::overloaded();
        assert!(!worker.backlog.is_behind(worker.now));
        assert!(worker.run(100, SLOW));
        assert!(!worker.run(100, FAST));
        assert!(!worker.run(100, SLOW));
    }

    #[test]
    fn overload_is_forgotten_in_a_quiet_time() {
        let mut worker = Worker::overloaded();
        worker.now += MAX_STALL;
        assert!(!worker.run(100, SLOW));
    }

    #[test]
    fn stalls_reject_nothing() {
        let mut worker = Worker::new();
        for _ in 0..10 {
            assert!(!worker.run(1_000, MAX_STALL));
            assert!(!worker.run(1_000, FAST));
        }
    }

    #[test]
    fn slow_disk_still_takes_few_calls() {
        let mut worker = Worker::overloaded();
        assert!(!worker.run(LIMIT.changes - 1, 2 * MAX_STALL));
        assert!(worker.run(LIMIT.changes, SLOW));
    }

    #[test]
    fn stuck_worker_rejects_calls_only_for_a_while() {
        let Worker { backlog, now } = Worker::new();
        backlog.add(now);
        backlog.begin_batch();
        (0..100).for_each(|_| backlog.add(now + MAX_STALL));
        let rejections = [MAX_STALL, MAX_STALL + SLOW, STUCK - FAST, STUCK]
            .map(|waited| backlog.is_behind(now + waited));
        assert_eq!(rejections, [false, true, true, false]);
    }
}
