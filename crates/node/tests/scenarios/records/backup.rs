//! The backup of a single node has its call records.

use std::fs;
use std::path::Path;

use serde_json::Value;
use tandem_test_kit::until;

use super::{ANNA, BERT, answered_call, operator, refused_call};
use crate::commands::User;
use crate::support::{Node, write_node_config};

/// A new node with the vault key of the lost one.
fn restore(lost: &User, backup: &Path, sections: &str) -> (Value, User) {
    let folder = tempfile::tempdir().expect("a folder");
    let config = write_node_config(folder.path(), "", sections);
    let command = format!("restore {} --config {}", backup.display(), config.display());
    let restored = lost.run_json(&command);
    let key = "data/vault.key";
    fs::copy(lost.folder.path().join(key), folder.path().join(key)).expect("copied");
    let node = Node::serve(&config);
    (restored, User { folder, node })
}

#[test]
fn restore_brings_back_records_and_statistics() {
    let lost = operator();
    for caller in [ANNA, BERT] {
        answered_call(lost.node.sip, caller, "");
    }
    refused_call(lost.node.sip, ANNA);
    until("all calls have ended", || {
        let ended = lost.run("call list --state ended -o jsonl");
        (ended.lines().count() == 3).then_some(())
    });
    lost.run(&format!("call erase --number {BERT}"));

    assert_eq!(lost.run_json("backup kept")["call_records"], 2);
    assert_eq!(
        lost.run_json("backup disk --data-dir data")["call_records"],
        2
    );
    assert_eq!(lost.run_json("backup bare --no-records")["call_records"], 0);
    let (summary, restored) = restore(&lost, &lost.folder.path().join("kept"), "");

    assert_eq!(summary["call_records"], 2);
    assert_eq!(
        restored.run("call list -o csv"),
        lost.run("call list -o csv")
    );
    let attempts = restored.run_json("stats")["total"]["stats"]["attempts"].take();
    assert_eq!(attempts, "3");
    assert_eq!(restored.run_json("backup again")["call_records"], 2);
}

#[test]
fn bound_record_is_not_restored_in_another_region() {
    let lost = operator();
    lost.run("rule update desk --regions local");
    answered_call(lost.node.sip, ANNA, "");
    until("the backup has the call", || {
        (lost.run_json("backup kept")["call_records"] == 1).then_some(())
    });

    let backup = lost.folder.path().join("kept");
    let (summary, restored) = restore(&lost, &backup, "[node]\nregion = \"us\"\n");

    assert_eq!(summary["call_records_left_out"], 1);
    assert_eq!(restored.run("call list -o jsonl"), "");
}
