use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The load is the median of this many intervals, so that a stall and the work after it do not count.
const INTERVALS: usize = 5;
/// Waiting for a processor multiplies a load by this much at most. Without this bound, a thread that has little work
/// and waits long would seem overloaded.
const MAX_STARVATION: f64 = 3.0;

/// The times of a thread since its start.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
pub struct ThreadTimes {
    /// On a processor.
    pub running: Duration,
    /// Ready to run, while other threads had the processors or the quota of the container was used up.
    pub waiting: Duration,
}

/// The share of its available time that a thread works. Time in which it waits for a processor is not available.
#[derive(Default, Debug)]
pub struct ThreadLoad {
    last: Option<(Instant, ThreadTimes)>,
    /// The loads of the last intervals, the oldest first. Intervals before the first measurement count as idle.
    loads: VecDeque<f64>,
}

impl ThreadLoad {
    /// Records the load of the interval since the previous measurement. The first measurement only begins an interval.
    pub fn measure(&mut self, times: ThreadTimes, now: Instant) {
        let Some((began, before)) = self.last.replace((now, times)) else {
            return;
        };
        let elapsed = now.duration_since(began);
        if elapsed.is_zero() {
            return;
        }
        let running = times.running.saturating_sub(before.running);
        let waiting = times.waiting.saturating_sub(before.waiting);
        let available = elapsed.saturating_sub(waiting);
        let available = available.max(elapsed.div_f64(MAX_STARVATION));
        if self.loads.len() == INTERVALS {
            self.loads.pop_front();
        }
        self.loads
            .push_back(running.div_duration_f64(available).min(1.0));
    }

    /// From 0 to 1. At 1 the thread falls behind.
    #[must_use]
    pub fn get(&self) -> f64 {
        let mut highest_first = Vec::from(self.loads.clone());
        highest_first.sort_by(|one, other| other.total_cmp(one));
        highest_first.get(INTERVALS / 2).copied().unwrap_or(0.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The load in percent after intervals of 100 ms, each with its milliseconds of running and of waiting.
    fn percent(intervals: &[[u64; 2]]) -> f64 {
        let mut load = ThreadLoad::default();
        let mut times = ThreadTimes::default();
        let mut now = Instant::now();
        load.measure(times, now);
        for [running, waiting] in intervals {
            now += Duration::from_millis(100);
            times.running += Duration::from_millis(*running);
            times.waiting += Duration::from_millis(*waiting);
            load.measure(times, now);
        }
        (load.get() * 100.0).round()
    }

    #[test]
    fn starved_thread_has_a_higher_load() {
        assert_eq!(percent(&[[40, 0]; 5]), 40.0);
        assert_eq!(percent(&[[40, 50]; 5]), 80.0);
    }

    #[test]
    fn busy_machine_does_not_overload_an_idle_thread() {
        assert_eq!(percent(&[[5, 95]; 5]), 15.0);
    }

    #[test]
    fn stall_does_not_count() {
        assert_eq!(percent(&[[100, 0]]), 0.0);
        assert_eq!(
            percent(&[[20, 0], [20, 0], [20, 0], [30, 70], [100, 0]]),
            20.0
        );
    }

    #[test]
    fn load_follows_the_latest_intervals() {
        let intervals = [[[90, 0]; 9].as_slice(), &[[10, 0]; 3]].concat();
        assert_eq!(percent(&intervals), 10.0);
    }
}
