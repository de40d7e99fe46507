//! A sign of life during long work.

use std::io::{self, Write};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, SyncSender};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use crate::style::is_interactive;
use crate::terminal::{Terminal, clear_line};

/// Work that ends sooner shows nothing.
const DELAY: Duration = Duration::from_millis(400);
const FRAME_INTERVAL: Duration = Duration::from_millis(100);
const FRAMES: &str = "⠋⠙⠹⠸⠼⠴⠦⠧⠇⠏";

/// A spinner with the elapsed time on standard error, if that is a terminal. Dropping the spinner erases it.
pub struct Progress {
    spinner: Option<(SyncSender<()>, JoinHandle<io::Result<()>>)>,
}

impl Progress {
    /// Shows a spinner until the result is dropped.
    pub fn start(label: impl Into<String>) -> Self {
        let spinner = is_interactive(&io::stderr()).then(|| {
            let label = label.into();
            let (stop, stopped) = mpsc::sync_channel(0);
            (stop, thread::spawn(move || spin(&label, &stopped)))
        });
        Self { spinner }
    }

    /// Shows a spinner while `work` runs.
    pub fn during<T>(label: impl Into<String>, work: impl FnOnce() -> T) -> T {
        let _progress = Self::start(label);
        work()
    }
}

impl Drop for Progress {
    fn drop(&mut self) {
        if let Some((stop, thread)) = self.spinner.take() {
            // Closing the channel wakes the spinner, which then erases its line.
            drop(stop);
            // The work does not depend on its spinner.
            let _ = thread.join();
        }
    }
}

fn spin(label: &str, stopped: &Receiver<()>) -> io::Result<()> {
    let started = Instant::now();
    let stops_within = |wait| stopped.recv_timeout(wait) != Err(RecvTimeoutError::Timeout);
    if stops_within(DELAY) {
        return Ok(());
    }
    for frame in FRAMES.chars().cycle() {
        write!(
            Terminal::stderr(),
            "{}{frame} {label} {}s ",
            clear_line(),
            started.elapsed().as_secs()
        )?;
        if stops_within(FRAME_INTERVAL) {
            break;
        }
    }
    write!(Terminal::stderr(), "{}", clear_line())
}
