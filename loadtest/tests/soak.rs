//! Runs the short soak test, which takes two minutes. `loadtest/scripts/misbehaviour` runs for an hour.

use std::path::Path;
use std::process::Command;

#[test]
fn short_soak() {
    let soak = Path::new(env!("CARGO_BIN_EXE_tandem-soak"));
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("scripts/misbehaviour");
    let mut command = Command::new(script);
    command.arg("--short");
    // Uses the node that the workspace's tests have built. If there is none, the script builds it.
    let node = soak.with_file_name("tandem");
    if node.exists() {
        command.env("TANDEM", node).env("SOAK", soak);
    }
    let status = command.status().expect("the script runs");
    assert!(status.success(), "{status}");
}
