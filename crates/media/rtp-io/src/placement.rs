//! Chooses the thread for new work. A thread that carries audio wakes every 5 ms, however little it has to do, so one is
//! filled before the next is woken.
//!
//! A *cost* is the share of a core that some work is expected to take, in thousandths. Costs stand in for the load until
//! that has been measured, so that a burst of calls does not land on one thread.

use std::collections::VecDeque;

/// The load up to which a thread is filled. The rest is its reserve for rooms that grow, or get recorded.
const FILL: f64 = 0.4;
/// With a low limit for the load, a thread is filled up to this part of it.
const FILL_OF_LIMIT: f64 = 0.6;
/// Threads whose loads differ by less count as equally busy.
const TOLERANCE: f64 = 0.02;
/// New work shows in the load after this many measurements, which take 2 s while a node has calls.
const SETTLING_MEASUREMENTS: usize = 8;

/// The expected and the measured load of the threads of one kind.
#[derive(Debug)]
pub struct Placement {
    threads: Vec<Thread>,
    fill: f64,
}

#[derive(Clone, Default, Debug)]
struct Thread {
    cost: u32,
    /// The latest ones, the oldest first.
    measurements: VecDeque<Measurement>,
}

#[derive(Clone, Copy, Default, Debug)]
struct Measurement {
    load: f64,
    /// The thread's cost at that time.
    cost: u32,
}

impl Placement {
    /// Begins with idle threads, of which there is at least one.
    #[must_use]
    pub fn new(threads: usize) -> Self {
        Self {
            threads: vec![Thread::default(); threads.max(1)],
            fill: FILL,
        }
    }

    /// The first thread that is not filled. Once all are, the least busy one, or `preferred` if it is hardly busier.
    #[must_use]
    pub fn choose(&self, preferred: Option<usize>) -> usize {
        // The whole cost counts too, because silent calls may all begin to talk.
        let has_room = |thread: &Thread| thread.load().max(share(thread.cost)) < self.fill;
        if let Some(first) = self.threads.iter().position(has_room) {
            return first;
        }
        let (least_busy, least) = (0..)
            .zip(self.threads.iter().map(Thread::load))
            .min_by(|(_, one), (_, other)| one.total_cmp(other))
            .unwrap_or_default();
        preferred
            .filter(|thread| self.threads[*thread].load() < least + TOLERANCE)
            .unwrap_or(least_busy)
    }

    /// Counts work that a thread has got.
    pub fn add(&mut self, thread: usize, cost: u32) {
        self.threads[thread].cost += cost;
    }

    /// Undoes an [`Self::add`].
    pub fn remove(&mut self, thread: usize, cost: u32) {
        self.threads[thread].cost -= cost;
    }

    /// Takes the measured load of each thread, and the load at which a thread is full, all from 0 to 1.
    pub fn record_loads(&mut self, loads: &[f64], max_load: f64) {
        self.fill = FILL.min(max_load * FILL_OF_LIMIT);
        for (thread, &load) in self.threads.iter_mut().zip(loads) {
            if thread.measurements.len() == SETTLING_MEASUREMENTS {
                thread.measurements.pop_front();
            }
            let cost = thread.cost;
            thread.measurements.push_back(Measurement { load, cost });
        }
    }
}

impl Thread {
    /// The load, including the work that is too young to show in it. That work is added to an earlier measurement, because
    /// the latest one already contains a part of it.
    fn load(&self) -> f64 {
        let earlier = self.measurements.front().copied().unwrap_or_default();
        let latest = self.measurements.back().copied().unwrap_or_default();
        let expected = earlier.load + share(self.cost) - share(earlier.cost);
        let since_latest = share(self.cost.saturating_sub(latest.cost));
        expected.max(latest.load + since_latest)
    }
}

fn share(cost: u32) -> f64 {
    f64::from(cost) / 1_000.0
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIMIT: f64 = 0.7;

    /// Places rooms that cost 1 % each, and returns how many each of three threads has got.
    fn place(placement: &mut Placement, rooms: usize) -> [usize; 3] {
        let mut counts = [0; 3];
        for _ in 0..rooms {
            let thread = placement.choose(None);
            placement.add(thread, 10);
            counts[thread] += 1;
        }
        counts
    }

    fn settle(placement: &mut Placement, loads: [f64; 3]) {
        for _ in 0..SETTLING_MEASUREMENTS {
            placement.record_loads(&loads, LIMIT);
        }
    }

    #[test]
    fn burst_fills_one_thread_after_another() {
        let mut placement = Placement::new(3);
        assert_eq!(place(&mut placement, 50), [40, 10, 0]);
        assert_eq!(place(&mut placement, 100), [10, 40, 50]);
        placement.remove(0, 200);
        assert_eq!(place(&mut placement, 5), [5, 0, 0]);
    }

    #[test]
    fn young_rooms_add_to_the_measured_load() {
        let mut placement = Placement::new(3);
        settle(&mut placement, [0.305, 0.0, 0.0]);
        assert_eq!(place(&mut placement, 6), [6, 0, 0]);
        placement.record_loads(&[0.305, 0.0, 0.0], LIMIT);
        assert_eq!(place(&mut placement, 6), [4, 2, 0]);
        // The rooms turn out to be cheap.
        settle(&mut placement, [0.32, 0.0, 0.0]);
        assert_eq!(place(&mut placement, 5), [5, 0, 0]);
    }

    #[test]
    fn young_rooms_do_not_count_twice() {
        let mut placement = Placement::new(3);
        settle(&mut placement, [0.0; 3]);
        place(&mut placement, 30);
        placement.record_loads(&[0.2, 0.0, 0.0], LIMIT);
        assert_eq!(place(&mut placement, 9), [9, 0, 0]);
    }

    #[test]
    fn overloaded_thread_gets_nothing_while_others_have_silent_rooms() {
        let mut placement = Placement::new(3);
        placement.add(1, 900);
        placement.add(2, 900);
        settle(&mut placement, [0.75, 0.1, 0.1]);
        assert_eq!(place(&mut placement, 20), [0, 10, 10]);
    }

    #[test]
    fn preference_counts_only_among_equally_filled_threads() {
        let mut placement = Placement::new(3);
        assert_eq!(placement.choose(Some(2)), 0);
        settle(&mut placement, [0.5, 0.6, 0.51]);
        assert_eq!([1, 2].map(|thread| placement.choose(Some(thread))), [0, 2]);
    }

    #[test]
    fn low_limit_leaves_a_reserve() {
        let mut placement = Placement::new(3);
        placement.record_loads(&[0.15, 0.0, 0.0], 0.2);
        assert_eq!(placement.choose(None), 1);
    }
}
