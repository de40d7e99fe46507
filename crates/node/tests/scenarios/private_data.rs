//! Only the node's user can read data, journal and backups.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::process::Command;

use serde_json::json;

use crate::support::{Node, TANDEM};

/// Runs the node with a umask that restricts nothing.
const OPEN: [&str; 3] = ["-c", "umask 0; exec \"$0\" \"$@\"", TANDEM];

fn open_command() -> Command {
    let mut command = Command::new("sh");
    command.args(OPEN);
    command
}

/// Returns the files and directories at and below `path` that other users can access.
fn open_to_others(path: &Path) -> Vec<String> {
    // The store may remove its files at any time.
    let Ok(metadata) = fs::metadata(path) else {
        return Vec::new();
    };
    let mode = metadata.permissions().mode() & 0o777;
    let mut found = Vec::new();
    if mode & 0o077 != 0 {
        found.push(format!("{} {mode:o}", path.display()));
    }
    if metadata.is_dir() {
        for entry in fs::read_dir(path).expect("a directory") {
            found.extend(open_to_others(&entry.expect("an entry").path()));
        }
    }
    found
}

fn open_all(path: &Path) {
    let is_dir = path.is_dir();
    let mode = if is_dir { 0o755 } else { 0o644 };
    fs::set_permissions(path, Permissions::from_mode(mode)).expect("set");
    if is_dir {
        for entry in fs::read_dir(path).expect("a directory") {
            open_all(&entry.expect("an entry").path());
        }
    }
}

#[test]
fn only_the_owner_reads_data_and_backups() {
    let dir = tempfile::tempdir().expect("a folder");
    let data = dir.path().join("data");
    let none: Vec<String> = Vec::new();
    let node = Node::start_by(open_command(), &data, &[]);
    let trunk = json!({"trunk": {"name": "a", "numbers": ["+4930222"]}});
    node.sip_api("CreateSIPInboundTrunk", &trunk);
    assert_eq!(open_to_others(&data), none, "as the node made it");

    let backup = dir.path().join("kept");
    // A leftover of an interrupted backup, which others may read.
    fs::write(dir.path().join("kept.new"), "").expect("written");
    let taken = open_command()
        .arg("backup")
        .arg(&backup)
        .args(["--api-key", "devkey", "--api-secret", "secret"])
        .args(["--url", &format!("http://{}", node.http)])
        .output();
    assert!(taken.expect("it runs").status.success());
    assert_eq!(open_to_others(&backup), none, "the backup");

    drop(node);
    let key = data.join("vault.key");
    open_all(&data);
    fs::set_permissions(&key, Permissions::from_mode(0o600)).expect("set");
    let _node = Node::start_by(open_command(), &data, &[]);
    assert_eq!(open_to_others(&data), none, "as the node found it");
}
