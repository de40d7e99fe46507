//! Processor time, memory and descriptors of a process, from `/proc`.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// A node has at most nine connections to its two files of SQLite at once, each with the file and its write-ahead log. Idle ones
/// stay open, and SQLite keeps the descriptor of a closed one for the next. So their number rises to this, and no further.
const DATABASE_DESCRIPTORS: usize = 18;

/// Reads the processor time of a process, thread by thread.
///
/// Uses `schedstat`, which counts nanoseconds, because `utime` and `stime` are sampled and miss short bursts.
#[derive(Clone, Debug)]
pub struct Meter {
    pid: u32,
}

/// One reading.
#[derive(Clone, Copy, Default, Debug)]
pub struct Reading {
    /// Processor time of all threads in nanoseconds.
    pub process_ns: u64,
    /// Processor time of the media threads, named `rtp-…`, in nanoseconds.
    pub media_ns: u64,
    /// Processor time of the signalling threads, named `sip-…`, in nanoseconds.
    pub sip_ns: u64,
}

/// One live thread.
#[derive(Clone, Debug)]
pub struct Thread {
    /// The kernel's id.
    pub id: u32,
    /// At most 15 characters.
    pub name: String,
    /// Processor time since the thread began, in nanoseconds.
    pub spent_ns: u64,
}

impl Meter {
    /// Makes a meter for the process with this id.
    #[must_use]
    pub fn new(pid: u32) -> Self {
        Self { pid }
    }

    /// Reads the processor time of the live threads. Ended threads are not counted.
    ///
    /// # Errors
    /// If the process has ended.
    pub fn read(&self) -> io::Result<Reading> {
        let mut reading = Reading::default();
        for thread in self.threads()? {
            reading.process_ns += thread.spent_ns;
            if thread.name.starts_with("rtp-") {
                reading.media_ns += thread.spent_ns;
            } else if thread.name.starts_with("sip-") {
                reading.sip_ns += thread.spent_ns;
            }
        }
        Ok(reading)
    }

    /// Reads the processor time of each live thread.
    ///
    /// # Errors
    /// If the process has ended.
    pub fn threads(&self) -> io::Result<Vec<Thread>> {
        let tasks = fs::read_dir(self.path("task"))?.flatten();
        Ok(tasks
            .filter_map(|task| Thread::read(&task.path()))
            .collect())
    }

    /// Resident memory in kilobytes.
    ///
    /// # Errors
    /// If the process has ended.
    pub fn resident_kb(&self) -> io::Result<u64> {
        let text = fs::read_to_string(self.path("status"))?;
        let line = text.lines().find_map(|line| line.strip_prefix("VmRSS:"));
        let number = line.and_then(|line| line.split_whitespace().next()?.parse().ok());
        number.ok_or_else(|| io::Error::other("no VmRSS in the status of the process"))
    }

    /// The number of open descriptors, without the first `DATABASE_DESCRIPTORS` of SQLite's files.
    ///
    /// # Errors
    /// If the process has ended or belongs to another user.
    pub fn descriptors(&self) -> io::Result<usize> {
        let is_database = |entry: &fs::DirEntry| {
            let target = fs::read_link(entry.path()).unwrap_or_default();
            target
                .extension()
                .is_some_and(|extension| extension == "db" || extension == "db-wal")
        };
        let all: Vec<_> = fs::read_dir(self.path("fd"))?.flatten().collect();
        let databases = all.iter().filter(|entry| is_database(entry)).count();
        Ok(all.len() - databases.min(DATABASE_DESCRIPTORS))
    }

    fn path(&self, name: &str) -> PathBuf {
        PathBuf::from(format!("/proc/{}/{name}", self.pid))
    }
}

impl Thread {
    /// `None` if the thread has just ended.
    fn read(task: &Path) -> Option<Self> {
        let times = fs::read_to_string(task.join("schedstat")).ok()?;
        let name = fs::read_to_string(task.join("comm")).ok()?;
        Some(Self {
            id: task.file_name()?.to_str()?.parse().ok()?,
            name: name.trim_end().to_owned(),
            spent_ns: times.split(' ').next()?.parse().ok()?,
        })
    }
}

impl Reading {
    /// The difference to an earlier reading.
    #[must_use]
    pub fn since(self, earlier: Self) -> Self {
        Self {
            process_ns: self.process_ns.saturating_sub(earlier.process_ns),
            media_ns: self.media_ns.saturating_sub(earlier.media_ns),
            sip_ns: self.sip_ns.saturating_sub(earlier.sip_ns),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn work_is_measured() {
        let meter = Meter::new(std::process::id());
        let before = meter.read().expect("this process lives");
        let mut sum = 0_u64;
        while meter.read().expect("alive").since(before).process_ns < 1_000_000 {
            sum = std::hint::black_box(sum + 1);
        }
        assert!(meter.resident_kb().expect("alive") > 100);
        assert!(meter.descriptors().expect("alive") >= 3);
    }
}
