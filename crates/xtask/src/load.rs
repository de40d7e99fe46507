//! How much of the machine other programs leave to the tests.

use std::time::Duration;
use std::{fs, thread};

/// Three tests with other programs need this many cores to keep their timers.
const MIN_IDLE_CORES: f64 = 1.4;
/// The last step may still be stopping its processes, so the best of these samples counts.
const SAMPLES: usize = 5;
const SAMPLE_TIME: Duration = Duration::from_secs(1);
/// `USER_HZ`, the unit of `/proc/stat`.
const TICKS_PER_SECOND: f64 = 100.0;

/// Whether less than a core and a half is idle. Takes 1 to 5 s, and is `false` on systems other than Linux.
pub(crate) fn is_busy() -> bool {
    (0..SAMPLES).all(|_| idle_cores().is_some_and(|cores| cores < MIN_IDLE_CORES))
}

fn idle_cores() -> Option<f64> {
    let before = idle_ticks()?;
    thread::sleep(SAMPLE_TIME);
    Some((idle_ticks()? - before) / TICKS_PER_SECOND / SAMPLE_TIME.as_secs_f64())
}

/// The sum for all cores, with the time in which they have waited for a disk.
fn idle_ticks() -> Option<f64> {
    let stat = fs::read_to_string("/proc/stat").ok()?;
    let idle_and_iowait = stat.split_whitespace().skip(4).take(2);
    idle_and_iowait.map(|ticks| ticks.parse::<f64>().ok()).sum()
}
