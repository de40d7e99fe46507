//! Programs that others wrote, such as SIPp.

use std::path::Path;
use std::process::{Child, Command, Stdio};

/// Checks that a program is installed, given by its name or its path.
///
/// A test that calls this has the attribute `ignore = "needs …"`. That leaves it out of the tests that need only Rust,
/// and `cargo xtask test peers` runs it.
///
/// # Panics
/// If the program is missing, or if the test runs among those that need only Rust.
#[track_caller]
pub fn require(program: &str) {
    assert!(
        !std::env::var("NEXTEST_PROFILE").is_ok_and(|profile| profile == "rust"),
        "this test needs {program}: mark it with ignore = \"needs …\""
    );
    let found = Command::new("sh")
        .args(["-c", "command -v \"$0\"", program])
        .output();
    assert!(
        found.is_ok_and(|found| found.status.success()),
        "{program} is missing: run cargo xtask setup"
    );
}

/// A program that ends with the test. SIGTERM lets it end its own child processes, too.
pub struct ChildProcess(Child);

impl ChildProcess {
    /// Starts `program` in `folder`, and discards its output.
    #[must_use]
    pub fn start(program: &str, arguments: &[&str], folder: &Path) -> Self {
        let child = Command::new(program)
            .args(arguments)
            .current_dir(folder)
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .spawn();
        Self(child.expect("it runs"))
    }

    /// Returns whether the program has ended.
    pub fn is_over(&mut self) -> bool {
        self.0.try_wait().expect("a child").is_some()
    }
}

impl Drop for ChildProcess {
    fn drop(&mut self) {
        // The process may have ended already.
        let _ = Command::new("kill").arg(self.0.id().to_string()).status();
        let _ = self.0.wait();
    }
}
