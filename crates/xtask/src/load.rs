//! How much of the machine a step has used, and how much other programs leave to the tests.

use std::process::Child;
use std::time::Duration;
use std::{fs, thread};

/// The tests with other programs need this many cores to keep their timers.
const MIN_IDLE_CORES: f64 = 1.4;
/// The last step may still be stopping its processes, so the best of these samples counts.
const SAMPLES: usize = 5;
const SAMPLE_TIME: Duration = Duration::from_secs(1);
/// `USER_HZ`, the unit of the times in `/proc`.
const TICKS_PER_SECOND: f64 = 100.0;
/// The pause between two looks at a child that has closed its output, and is about to exit.
const EXIT_PAUSE: Duration = Duration::from_millis(5);

/// Waits until `child` has exited, without reaping it. The time includes all descendants that their parents have reaped.
/// `None` on systems other than Linux.
pub(crate) fn processor_time_at_exit(child: &Child) -> Option<Duration> {
    loop {
        let stat = fs::read_to_string(format!("/proc/{}/stat", child.id())).ok()?;
        // The name of the program comes before the state, and may contain spaces (proc_pid_stat(5)).
        let (_, fields) = stat.rsplit_once(") ")?;
        if fields.starts_with('Z') {
            let utime_to_cstime = fields.split(' ').skip(11).take(4);
            let ticks = sum(utime_to_cstime)?;
            return Some(Duration::from_secs_f64(ticks / TICKS_PER_SECOND));
        }
        thread::sleep(EXIT_PAUSE);
    }
}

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
    sum(idle_and_iowait)
}

fn sum<'a>(ticks: impl Iterator<Item = &'a str>) -> Option<f64> {
    ticks.map(|ticks| ticks.parse::<f64>().ok()).sum()
}

#[cfg(target_os = "linux")]
#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[test]
    fn processor_time_counts_the_work_of_descendants_and_no_sleep() {
        let time = |script| {
            let mut child = Command::new("sh").args(["-c", script]).spawn().unwrap();
            let time = processor_time_at_exit(&child).unwrap();
            assert!(child.wait().unwrap().success());
            time
        };

        let work = time("(i=0; while [ $i -lt 300000 ]; do i=$((i + 1)); done); true");
        assert!(work > time("sleep 1"), "{work:?}");
    }
}
