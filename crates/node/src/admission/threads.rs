//! The load of the threads that carry audio, from the statistics of Linux's scheduler.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;
use std::time::{Duration, Instant};

use tandem_limits::{ThreadLoad, ThreadTimes};
use tandem_telemetry::instruments;

/// The share of a core that a call with an agent is expected to take. It is well above the measured one, for slower machines
/// and for recordings.
const CALL_COST: f64 = 0.007;
/// The name of each kind of thread without its number, and its part of [`CALL_COST`].
const KINDS: [(&str, f64); 3] = [("rtp-", 0.65), ("rtc-", 0.35), ("rtc-port", 0.03)];

/// The media and WebRTC threads of this process.
pub(super) struct AudioThreads {
    threads: Vec<Thread>,
    cores: u32,
    /// The load of all threads together, divided by the cores. Three threads can fill two cores without any thread
    /// being fully loaded.
    total: ThreadLoad,
}

struct Thread {
    name: String,
    schedstat: File,
    load: ThreadLoad,
}

impl AudioThreads {
    /// Finds the threads that have been started. None is found on a system without `schedstat`.
    pub(super) fn find(cores: usize) -> Self {
        let tasks = fs::read_dir("/proc/self/task").into_iter().flatten();
        let threads = tasks.flatten().filter_map(|task| {
            let name = fs::read_to_string(task.path().join("comm")).ok()?;
            let name = name.trim_end();
            let is_audio = KINDS.iter().any(|(kind, _)| is_of_kind(name, kind));
            Some(Thread {
                name: is_audio.then(|| name.to_owned())?,
                schedstat: File::open(task.path().join("schedstat")).ok()?,
                load: ThreadLoad::default(),
            })
        });
        Self {
            threads: threads.collect(),
            cores: u32::try_from(cores).unwrap_or(u32::MAX),
            total: ThreadLoad::default(),
        }
    }

    pub(super) fn len(&self) -> usize {
        self.threads.len()
    }

    /// Ends an interval of all threads, and updates their metric.
    pub(super) fn measure(&mut self, now: Instant) {
        let mut total = ThreadTimes::default();
        for thread in &mut self.threads {
            let times = thread.times().unwrap_or_default();
            total.running += times.running / self.cores;
            thread.load.measure(times, now);
            instruments::thread_load(&thread.name, thread.load.get());
        }
        self.total.measure(total, now);
        instruments::thread_load("all", self.total.get());
    }

    /// The spare capacity: the number of further calls with agents that would bring any one thread, or all together, to
    /// `max_load`.
    pub(super) fn room(&self, max_load: f64) -> u64 {
        let mut room = (max_load - self.total.get()) * f64::from(self.cores) / CALL_COST;
        for (kind, part) in KINDS {
            let threads = self
                .threads
                .iter()
                .filter(|thread| is_of_kind(&thread.name, kind));
            // New rooms spread evenly, so the busiest thread gets its part of them, too.
            let cost = CALL_COST * part / threads.clone().count() as f64;
            for thread in threads {
                room = room.min((max_load - thread.load.get()) / cost);
            }
        }
        // The conversion turns a negative number into 0.
        room as u64
    }
}

impl Thread {
    /// The file begins with the nanoseconds on a processor and those in a run queue.
    fn times(&self) -> Option<ThreadTimes> {
        let mut text = [0; 64];
        let length = self.schedstat.read_at(&mut text, 0).ok()?;
        let mut fields = str::from_utf8(&text[..length]).ok()?.split(' ');
        let mut next = || fields.next()?.parse().ok().map(Duration::from_nanos);
        Some(ThreadTimes {
            running: next()?,
            waiting: next()?,
        })
    }
}

fn is_of_kind(name: &str, kind: &str) -> bool {
    name.trim_end_matches(char::is_numeric) == kind
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use tandem_test_kit::until;

    use super::*;

    #[test]
    fn busy_thread_leaves_no_room() {
        static IS_DONE: AtomicBool = AtomicBool::new(false);
        let busy = std::thread::Builder::new().name("rtc-0".to_owned());
        let busy = busy.spawn(|| {
            while !IS_DONE.load(Ordering::Relaxed) {
                std::hint::spin_loop()
            }
        });
        let mut threads = until("the thread has its name", || {
            Some(AudioThreads::find(64)).filter(|threads| threads.len() == 1)
        });
        assert!(threads.room(0.1) > 0);
        until("the load is measured", || {
            threads.measure(Instant::now());
            (threads.room(0.1) == 0).then_some(())
        });
        IS_DONE.store(true, Ordering::Relaxed);
        busy.expect("a thread").join().expect("no panic");
    }
}
