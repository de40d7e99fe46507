//! A recording without a bucket has a second copy, and an answer says when a node with a last copy is absent.

use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, until, wait_until};

use super::hosts::Hosts;

/// The voter 1 in `us` and these gateways in `eu`, which record all calls. `trunk` are further options of the trunk.
fn cluster(gateways: &[u8], settings: &str, trunk: &str) -> Hosts {
    let mut hosts = Hosts::new();
    hosts.serve(1, &["--init", "--region", "us"]);
    hosts.wait_until_ready(1);
    hosts.tandem(&format!("trunk in create --name main --numbers 100{trunk}"));
    hosts.tandem("rule create --name all --direct echo --record");
    hosts.file("gateway.toml", settings);
    for host in gateways {
        start_gateway(&mut hosts, *host);
    }
    hosts
}

fn start_gateway(hosts: &mut Hosts, host: u8) {
    let token = hosts.tandem("cluster token create");
    let file = hosts.data(host).with_file_name("gateway.toml");
    let file = file.display().to_string();
    hosts.start_joining(host, &token, &["--region", "eu", "--config", &file]);
    hosts.wait_until_ready(host);
}

/// Returns the id of the finished recording.
fn record(hosts: &Hosts, host: u8, caller: &str) -> String {
    let gateway = SocketAddr::new(hosts.ip(host), 5060);
    let mut phone = Phone::new(gateway, caller, "100", Codec::Pcmu, 440.0);
    phone.call();
    let id = until("the call is recorded", || {
        let list = hosts.json("recording list --active");
        Some(list["items"][0]["egress_id"].as_str()?.to_owned())
    });
    phone.bye();
    wait_until("the recording is finished", || {
        !hosts.tandem("recording list --active").contains(&id)
    });
    id
}

fn files_below(dir: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        if entry.path().is_dir() {
            files.extend(files_below(&entry.path()));
        } else {
            files.push(entry.path());
        }
    }
    files
}

fn audio_files(hosts: &Hosts, host: u8) -> Vec<PathBuf> {
    files_below(&hosts.data(host).join("recordings"))
}

#[track_caller]
fn wait_for_files(hosts: &Hosts, host: u8, count: usize) {
    wait_until(&format!("host {host} has {count} files"), || {
        let files = audio_files(hosts, host);
        // A file on its way has no extension.
        files.len() == count && files.iter().all(|file| file.extension().is_some())
    });
}

fn download(hosts: &Hosts, id: &str) -> Vec<u8> {
    let file = hosts.data(1).with_file_name("download.wav");
    hosts.tandem(&format!("recording download {id} {}", file.display()));
    let audio = fs::read(&file).expect("a file");
    fs::remove_file(file).expect("removed");
    audio
}

fn exit_code(hosts: &Hosts, command: &str) -> Option<i32> {
    hosts.try_tandem(command).status.code()
}

#[test]
fn recording_survives_two_wiped_disks_in_turn() {
    let mut hosts = cluster(&[2, 3], "", "");
    let id = record(&hosts, 2, "anna");
    wait_for_files(&hosts, 3, 1);
    let audio = download(&hosts, &id);

    for lost in [2, 3] {
        hosts.kill(lost);
        fs::remove_dir_all(hosts.data(lost)).expect("removed");
        assert_eq!(download(&hosts, &id), audio);
        hosts.tandem(&format!("cluster remove {lost} --force"));
        wait_for_files(&hosts, 1, 1);
    }

    let list = hosts.json("recording list --allow-incomplete");
    assert_eq!(list["items"].as_array().map(Vec::len), Some(1), "{list}");
    assert!(hosts.tandem("call erase --number anna").contains(&id));
    assert_eq!(audio_files(&hosts, 1), [] as [PathBuf; 0]);
}

#[test]
fn gateways_that_leave_together_hand_their_recordings_on() {
    let mut hosts = cluster(&[2, 3], "cluster.leave_on_stop = true\n", "");
    let id = record(&hosts, 2, "anna");
    let audio = download(&hosts, &id);

    hosts.signal(2, "TERM");
    assert_eq!(hosts.terminate(3), 0);
    hosts.wait_for_output(2, "this node has left its cluster");

    hosts.wait_for_members(&[1]);
    assert_eq!(download(&hosts, &id), audio);
    assert!(hosts.tandem("recording list").contains(&id));
    // No erasure would reach these disks.
    assert!(audio_files(&hosts, 2).is_empty() && audio_files(&hosts, 3).is_empty());
}

#[test]
fn deletion_reaches_a_copy_whose_node_was_down() {
    let mut hosts = cluster(&[2, 3], "", "");
    let [first, second, third] = ["anna", "bert", "carl"].map(|name| record(&hosts, 2, name));
    wait_for_files(&hosts, 3, 3);
    hosts.tandem(&format!("recording delete {first}"));
    assert_eq!([2, 3].map(|host| audio_files(&hosts, host).len()), [2, 2]);

    // A node that is killed in its first second has no report yet, and so is a gap.
    assert_eq!(hosts.terminate(3), 0);
    wait_until("the others have all records of the absent node", || {
        [
            "recording list",
            "call list -o csv",
            "project usage default",
        ]
        .iter()
        .all(|command| exit_code(&hosts, command) == Some(0))
    });
    hosts.tandem(&format!("recording delete {second}"));
    assert_eq!(exit_code(&hosts, "call erase --number carl"), Some(4));
    // Only the tombstones are left to tell the other node.
    assert_eq!(hosts.terminate(2), 0);
    start_gateway(&mut hosts, 3);

    wait_for_files(&hosts, 3, 0);
    let list = hosts.tandem("recording list --allow-incomplete");
    assert!(!list.contains(&second) && !list.contains(&third), "{list}");
    assert!(audio_files(&hosts, 1).is_empty() && audio_files(&hosts, 2).is_empty());
}

#[test]
fn copy_expires_with_its_original() {
    let hosts = cluster(&[2], "recordings.retention = \"3s\"\n", "");
    record(&hosts, 2, "anna");
    // The voter has no retention of its own.
    wait_until("the voter has got a copy", || {
        hosts.data(1).join("recordings/.copies").exists()
    });
    wait_for_files(&hosts, 2, 0);
    wait_for_files(&hosts, 1, 0);
}

#[test]
fn bound_recording_is_a_gap_until_its_region_has_a_copy() {
    let mut hosts = cluster(&[2], "", " --regions eu");
    let id = record(&hosts, 2, "anna");
    assert_eq!(hosts.terminate(2), 0);

    let commands = [
        "recording list",
        "call list -o jsonl",
        "stats",
        "project usage default",
    ];
    for command in commands {
        assert_eq!(exit_code(&hosts, command), Some(4), "{command}");
    }
    let refusal = hosts.try_tandem("cluster remove 2").stderr;
    let refusal = String::from_utf8_lossy(&refusal);
    assert!(refusal.contains("call records and recordings"), "{refusal}");

    for host in [2, 3] {
        start_gateway(&mut hosts, host);
    }
    wait_for_files(&hosts, 3, 1);
    assert_eq!(hosts.terminate(2), 0);
    for command in commands {
        wait_until(command, || exit_code(&hosts, command) == Some(0));
    }
    assert!(download(&hosts, &id).starts_with(b"RIFF"));
    assert!(audio_files(&hosts, 1).is_empty());
}
