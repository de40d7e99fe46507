//! Full and slow disks, and jumping clocks: the node acknowledges only stored changes, continues calls, and recovers.

use std::fs::File;
use std::io::Write;
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, require, talk_until, until};

use crate::direct;
use crate::support::{Node, TANDEM};

/// Size of the disk; sled allocates a part of it at once.
const DISK: &str = "size=32m";

/// Runs a shell script that ends by executing the node.
pub(crate) fn shell(script: &str, data: &Path) -> Command {
    let mut command = Command::new("sh");
    command.args(["-c", script]).arg(data).arg(TANDEM);
    command
}

/// Runs the node with `faults.c`. A fault lasts while a file of its name is in `dir`.
pub(crate) fn command_with_faults(dir: &Path) -> Command {
    let library = dir.join("faults.so");
    let source = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/scenarios/disk/faults.c");
    let built = Command::new("cc")
        .args(["-shared", "-fPIC", source, "-o"])
        .arg(&library)
        .status();
    assert!(built.expect("cc runs").success());
    let mut command = Command::new(TANDEM);
    command.env("LD_PRELOAD", library).current_dir(dir);
    command
}

fn create_trunk(node: &Node, number: usize) -> (u16, Value) {
    let trunk =
        json!({"trunk": {"name": format!("t{number}"), "numbers": [format!("+4930{number:06}")]}});
    node.post("/twirp/livekit.SIP/CreateSIPInboundTrunk", &trunk)
}

fn shown(node: &Node, path: &str) -> (u16, String) {
    let (status, text) = node.get_as("", path);
    (status, text.as_str().unwrap_or_default().to_owned())
}

/// Creates the trunks from this number on, and returns the number of the first that is not acknowledged.
fn write_until_refused(node: &Node, mut acknowledged: usize) -> usize {
    let refused = until("a change is not taken", || {
        let (status, answer) = create_trunk(node, acknowledged);
        acknowledged += usize::from(status == 200);
        (status != 200).then_some(answer)
    });
    assert!(
        refused.to_string().contains("disk of storage.dir is full"),
        "{refused}"
    );
    let obstacle = until("the node reports it", || {
        let (status, text) = shown(node, "/writez");
        (status == 503).then_some(text)
    });
    assert!(obstacle.contains("storage.dir is full"), "{obstacle}");
    assert!(shown(node, "/metrics").1.contains("tandem_log_stopped 1"));
    let (status, refused) = create_trunk(node, 900_000);
    let outcome = (status, &refused["code"], &refused["meta"]["applied"]);
    assert_eq!(outcome, (503, &json!("unavailable"), &json!("no")));
    // No other node could take the calls.
    assert_eq!(shown(node, "/readyz").0, 200);
    acknowledged
}

/// Keeps two callers talking while the disk fills, has room again and fills once more. Returns the number of stored trunks.
fn run_with_failing_disk(node: Node, set_full: impl Fn(&Node, bool)) -> usize {
    node.sip_api("CreateSIPDispatchRule", &direct("meeting", ""));
    let phone = |name: &str, hertz| Phone::new(node.sip, name, "100", Codec::Pcmu, hertz);
    let (mut anna, mut bert) = (phone("anna", 440.0), phone("bert", 1000.0));
    anna.call();
    bert.call();
    assert_eq!(shown(&node, "/readyz").0, 200);
    assert!(shown(&node, "/metrics").1.contains("tandem_log_stopped 0"));

    set_full(&node, true);
    let stored = write_until_refused(&node, 0) + 1;
    set_full(&node, false);
    until("changes resume", || {
        (shown(&node, "/writez").0 == 200).then_some(())
    });
    // If its outcome was unknown, this trunk exists by now.
    create_trunk(&node, stored - 1);
    assert_eq!(create_trunk(&node, stored).0, 200);
    let (_, history) = node.post("/twirp/tandem.admin.v1.Admin/ListHistory", &json!({}));
    assert!(
        history.to_string().contains(&format!("t{stored}")),
        "{history}"
    );
    set_full(&node, true);
    let acknowledged = write_until_refused(&node, stored + 1);

    talk_until("bert is heard", &mut [&mut anna, &mut bert], |phones| {
        phones[0].louder(1000.0, 440.0) >= 20.0
    });
    let mut cora = phone("cora", 600.0);
    cora.call();
    [anna, bert, cora].iter().for_each(Phone::bye);
    node.signal("TERM");
    assert_eq!(
        node.wait(),
        Some(0),
        "a waiting write does not block the shutdown"
    );
    acknowledged
}

/// Checks that a restarted node has all acknowledged trunks, and at most the one whose outcome was unknown.
fn check_restart(data: &Path, acknowledged: usize) {
    let node = Node::start(data, &[]);
    let trunks = node.sip_api("ListSIPInboundTrunk", &json!({}));
    let trunks = trunks["items"].as_array().expect("a list");
    let names: Vec<_> = trunks.iter().map(|trunk| trunk["name"].clone()).collect();
    let expected = |count| (0..count).map(|number| json!(format!("t{number}")));
    for name in expected(acknowledged) {
        assert!(names.contains(&name), "{name} of {acknowledged} is lost");
    }
    let known: Vec<_> = expected(acknowledged + 1).collect();
    assert!(names.iter().all(|name| known.contains(name)), "{names:?}");
    assert_eq!(create_trunk(&node, 900_001).0, 200);
}

#[test]
#[ignore = "needs root"]
fn full_disk_keeps_calls() {
    require("unshare");
    let dir = tempfile::tempdir().expect("a folder");
    let script = format!(
        "exec unshare -m sh -c 'mount -t tmpfs -o {DISK} tmpfs \"$0\" && exec \"$@\"' \"$0\" \"$@\""
    );
    let command = shell(&script, dir.path());
    let node = Node::start_by(command, dir.path(), &["--answer", "at-once"]);
    // Only the node sees this mount, which lasts as long as a file on it is open.
    let inside = PathBuf::from(format!("/proc/{}/root", node.pid()));
    let inside = inside.join(dir.path().strip_prefix("/").expect("absolute"));
    let disk = File::open(&inside).expect("the node's disk");
    let acknowledged = run_with_failing_disk(node, |_, is_full| {
        if !is_full {
            return std::fs::remove_file(inside.join("filler")).expect("removed");
        }
        let mut filler = File::create(inside.join("filler")).expect("a file");
        while filler.write_all(&[0; 4096]).is_ok() {}
    });
    let kept = dir.path().join("kept");
    let from = format!("/proc/{}/fd/{}/.", std::process::id(), disk.as_raw_fd());
    let copied = Command::new("cp").args(["-r", &from]).arg(&kept).status();
    assert!(copied.expect("cp runs").success());
    check_restart(&kept, acknowledged);
}

#[test]
#[ignore = "needs prlimit"]
fn failing_writes_keep_calls() {
    require("prlimit");
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(dir.path(), &["--answer", "at-once"]);
    let acknowledged = run_with_failing_disk(node, |node, is_full| {
        let limit = if is_full {
            "--fsize=1:"
        } else {
            "--fsize=unlimited:"
        };
        let pid = node.pid().to_string();
        let limited = Command::new("prlimit")
            .args(["--pid", &pid, limit])
            .status();
        assert!(limited.expect("prlimit runs").success());
    });
    assert_eq!(acknowledged, 2, "no file grows under the limit");
    check_restart(dir.path(), acknowledged);
}

#[test]
fn slow_disk_and_clock_jumps_keep_calls() {
    let dir = tempfile::tempdir().expect("a folder");
    let command = command_with_faults(dir.path());
    let node = Node::start_by(command, &dir.path().join("data"), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    let mut created = Vec::new();
    for (number, fault) in ["hour-ahead", "hour-behind", "stalled-sync"]
        .into_iter()
        .enumerate()
    {
        File::create(dir.path().join(fault)).expect("a file");
        created.push(create_trunk(&node, number).1);
        crate::agents::expect_echo(&mut phone);
        std::fs::remove_file(dir.path().join(fault)).expect("removed");
    }
    let [ahead, behind] =
        [0, 1].map(|number| created[number]["created_at"].as_str().expect("recorded"));
    assert!(behind < ahead, "the clock has jumped back");
    assert_eq!(created[2]["meta"]["applied"], "unknown", "{created:?}");
    assert_eq!(create_trunk(&node, 3).0, 200);
    phone.bye();
}
