//! The load of the threads that carry audio, from the statistics of Linux's scheduler.

use std::fs::{self, File};
use std::os::unix::fs::FileExt as _;
use std::time::{Duration, Instant};

use tandem_limits::{ThreadLoad, ThreadTimes};
use tandem_telemetry::instruments;

/// The share of a core that a call with an agent is expected to take. It is well above the measured one, for slower machines
/// and for recordings.
const CALL_COST: f64 = 0.007;
/// A thread with this load begins to lose audio.
const SATURATED: f64 = 0.9;
/// The name of a media thread without its number.
pub(super) const MEDIA: &str = "rtp-";
/// The name of a WebRTC thread without its number.
pub(super) const WEBRTC: &str = "rtc-";
/// Each kind of thread, and its part of [`CALL_COST`].
const KINDS: [(&str, f64); 3] = [(MEDIA, 0.65), (WEBRTC, 0.35), ("rtc-port", 0.03)];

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
        let mut threads: Vec<_> = threads.collect();
        // The shorter name has the smaller number.
        threads.sort_by_key(|thread| (thread.name.len(), thread.name.clone()));
        Self {
            threads,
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

    /// The loads of the threads of one kind, in the order of their numbers.
    pub(super) fn loads(&self, kind: &str) -> Vec<f64> {
        self.threads
            .iter()
            .filter(|thread| is_of_kind(&thread.name, kind))
            .map(|thread| thread.load.get())
            .collect()
    }

    /// The spare capacity: the number of further calls with agents that would bring each thread of one kind, or all
    /// threads together, to `max_load`.
    pub(super) fn room(&self, max_load: f64) -> u64 {
        let mut room = (max_load - self.total.get()) * f64::from(self.cores) / CALL_COST;
        for (kind, part) in KINDS {
            if let Some(spare) = spare_load(&self.loads(kind), max_load) {
                room = room.min(spare / (CALL_COST * part));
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

/// The load that these threads can still take; `None` if there are none. A full thread gets no new rooms, and so takes
/// nothing from the others. But its rooms can still grow, so a saturated one stops all new calls.
fn spare_load(loads: &[f64], max_load: f64) -> Option<f64> {
    if loads.iter().any(|load| *load >= max_load.max(SATURATED)) {
        return Some(0.0);
    }
    loads
        .iter()
        .map(|load| (max_load - load).max(0.0))
        .reduce(|sum, spare| sum + spare)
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
    fn full_thread_leaves_the_others_their_room() {
        assert_eq!(spare_load(&[0.8, 0.5, 0.25], 0.75), Some(0.75));
        assert_eq!(spare_load(&[0.8, 0.75], 0.75), Some(0.0));
        assert_eq!(spare_load(&[], 0.75), None);
    }

    #[test]
    fn saturated_thread_stops_all_calls() {
        assert_eq!(spare_load(&[0.95, 0.0], 0.75), Some(0.0));
    }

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
