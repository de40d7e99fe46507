//! The release, and the series about the process that Prometheus' client libraries agree on.

use std::fmt::Write as _;
use std::fs;

use metrics::gauge;

use super::{as_f64, metric};

/// The unit of the times in `/proc` (`USER_HZ`), on x86 and ARM.
const TICKS_PER_SECOND: f64 = 100.0;

/// Fields of `/proc/self/stat`, numbered as in proc_pid_stat(5).
const FIRST_AFTER_NAME: usize = 3;
const USER_TICKS: usize = 14;
const SYSTEM_TICKS: usize = 15;
const START_TICKS: usize = 22;

/// A value that is read for each scrape. These bypass `metrics`, whose counters have no fractions.
struct Series {
    name: &'static str,
    kind: &'static str,
    help: &'static str,
    read: fn() -> Option<f64>,
}

const SERIES: [Series; 7] = [
    Series {
        name: "process_cpu_seconds_total",
        kind: "counter",
        help: "Processor time of all threads, in user and system mode",
        read: || Some(stat_seconds(USER_TICKS)? + stat_seconds(SYSTEM_TICKS)?),
    },
    Series {
        name: "process_resident_memory_bytes",
        kind: "gauge",
        help: "Resident memory",
        read: || Some(number_after("VmRSS:", "/proc/self/status")? * 1024.0),
    },
    Series {
        name: "process_virtual_memory_bytes",
        kind: "gauge",
        help: "Virtual memory",
        read: || Some(number_after("VmSize:", "/proc/self/status")? * 1024.0),
    },
    Series {
        name: "process_threads",
        kind: "gauge",
        help: "Threads of the operating system",
        read: || number_after("Threads:", "/proc/self/status"),
    },
    Series {
        name: "process_open_fds",
        kind: "gauge",
        help: "Open file descriptors",
        read: open_descriptors,
    },
    Series {
        name: "process_max_fds",
        kind: "gauge",
        help: "Limit of open file descriptors",
        read: || number_after("Max open files", "/proc/self/limits"),
    },
    Series {
        name: "process_start_time_seconds",
        kind: "gauge",
        help: "Start of the process, in seconds since 1970",
        read: || Some(number_after("btime", "/proc/stat")? + stat_seconds(START_TICKS)?),
    },
];

pub(super) fn start_series() {
    gauge!(metric::BUILD_INFO, "version" => env!("CARGO_PKG_VERSION")).set(1.0);
}

/// Appends the series in Prometheus' text format. A value that `/proc` does not have is left out.
pub(super) fn append_to(page: &mut String) {
    for Series {
        name,
        kind,
        help,
        read,
    } in SERIES
    {
        if let Some(value) = read() {
            // Writing to a string cannot fail.
            let _ = writeln!(
                page,
                "# HELP {name} {help}\n# TYPE {name} {kind}\n{name} {value}\n"
            );
        }
    }
}

fn number_after(label: &str, file: &str) -> Option<f64> {
    let text = fs::read_to_string(file).ok()?;
    let rest = text.lines().find_map(|line| line.strip_prefix(label))?;
    rest.split_whitespace().next()?.parse().ok()
}

fn stat_seconds(field: usize) -> Option<f64> {
    let text = fs::read_to_string("/proc/self/stat").ok()?;
    // The program's name is in parentheses, and may contain spaces.
    let (_, fields) = text.rsplit_once(')')?;
    let ticks = fields.split_whitespace().nth(field - FIRST_AFTER_NAME)?;
    Some(ticks.parse::<f64>().ok()? / TICKS_PER_SECOND)
}

fn open_descriptors() -> Option<f64> {
    const FOLDER: &str = "/proc/self/fd";
    // Since Linux 6.2 the folder's size is the count, which saves listing two sockets for each call.
    let count = match fs::metadata(FOLDER).ok()?.len() {
        0 => fs::read_dir(FOLDER).ok()?.count(),
        size => usize::try_from(size).ok()?,
    };
    Some(as_f64(count))
}
