//! The logs of the nodes that a test starts.

use std::cell::RefCell;
use std::fs;
use std::process::Stdio;
use std::sync::Once;

use tempfile::NamedTempFile;

/// How much of each log a failed test prints.
const MAX_LINES: usize = 40;

thread_local! {
    /// Each test has its own thread, so these files end with their test.
    static LOGS: RefCell<Vec<(String, NamedTempFile)>> = const { RefCell::new(Vec::new()) };
}

/// Returns a place for the standard error of a node. If the calling thread panics, it prints the end of that output, also
/// after the node has ended.
#[must_use]
pub fn node_log(name: &str) -> Stdio {
    static HOOK: Once = Once::new();
    HOOK.call_once(|| {
        let report = std::panic::take_hook();
        std::panic::set_hook(Box::new(move |panic| {
            print_logs();
            report(panic);
        }));
    });

    let log = NamedTempFile::new().expect("a temporary file");
    let writer = log.reopen().expect("the file exists");
    LOGS.with_borrow_mut(|logs| logs.push((name.to_owned(), log)));
    writer.into()
}

/// Opens the log of the node that this thread has started last, to read it as it grows.
#[must_use]
pub fn latest_node_log() -> fs::File {
    LOGS.with_borrow(|logs| {
        let (_, log) = logs.last().expect("a node has started");
        log.reopen().expect("the file exists")
    })
}

#[expect(
    clippy::print_stderr,
    reason = "a failed test shows the logs of its nodes"
)]
fn print_logs() {
    // A thread that is ending may have dropped its logs already.
    for (name, log) in LOGS.try_with(RefCell::take).unwrap_or_default() {
        let text = fs::read(log.path()).unwrap_or_default();
        let text = String::from_utf8_lossy(&text);
        let lines: Vec<_> = text.lines().collect();
        let last = &lines[lines.len().saturating_sub(MAX_LINES)..];
        eprintln!("-- the end of the log of {name}\n{}", last.join("\n"));
    }
}
