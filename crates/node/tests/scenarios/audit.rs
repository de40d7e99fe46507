//! Downloads and erasures in the history of a cluster.

use std::io::Read as _;
use std::net::SocketAddr;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk_until, until};

use crate::cluster::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::support::{post, send, token_for_room, twirp_write};

/// The audit entries of a node, the oldest first, each as "ACTOR ACTION KIND" with the name of its first field.
fn audit_entries(node: SocketAddr) -> Vec<String> {
    let path = "/twirp/tandem.admin.v1.Admin/ListHistory";
    let answer = post(node, path, &json!({"oldest_first": true}));
    let history = answer.map_or(Value::Null, |(_, history)| history);
    let entries = history["entries"].as_array().into_iter().flatten();
    let lines = entries.map(|entry| {
        let change = &entry["changes"][0];
        let first_field = &change["fields"][0]["path"];
        let words = [
            &entry["actor"],
            &change["action"],
            &change["kind"],
            first_field,
        ];
        words
            .map(|word| word.as_str().unwrap_or_default())
            .join(" ")
    });
    let is_audit = |line: &String| line.contains(" download ") || line.contains(" erase ");
    lines.filter(is_audit).collect()
}

fn wait_for_entries(node: SocketAddr, count: usize) -> Vec<String> {
    until("the entries are recorded", || {
        Some(audit_entries(node)).filter(|entries| entries.len() >= count)
    })
}

/// The status of a GET, whose body need not be text.
fn download(node: SocketAddr, path: &str, fields: &str) -> String {
    let mut response = Vec::new();
    let mut stream = send(node, "GET", path, fields, "").expect("sent");
    stream.read_to_end(&mut response).expect("a response");
    String::from_utf8_lossy(&response[9..12]).into_owned()
}

/// Records a short call, and returns its `EgressInfo`.
fn recorded_call(cluster: &Cluster) -> Value {
    let mut rule = direct("meeting", "");
    rule["dispatch_rule"]["attributes"] = json!({"sip.recording": "true"});
    create_rule_everywhere(cluster, &rule);
    let recording = |status: &str| {
        let path = "/twirp/livekit.Egress/ListEgress";
        let (_, listed) = post(cluster.http(0), path, &json!({})).ok()?;
        Some(listed["items"][0].clone()).filter(|info| info["status"] == status)
    };
    let mut phone = Phone::new(cluster.sip(0), "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    talk_until("the call is recorded", &mut [&mut phone], |_| {
        recording("EGRESS_ACTIVE").is_some()
    });
    phone.bye();
    until("the recording has ended", || recording("EGRESS_COMPLETE"))
}

#[test]
fn one_entry_for_each_playback_at_any_node() {
    let cluster = Cluster::start();
    let info = recorded_call(&cluster);
    let id = info["egress_id"].as_str().expect("an id");
    let url = info["download_url"].as_str().expect("a link");
    let link = &url[url.find("/v1/").expect("a path")..];
    let path = format!("/v1/recordings/{id}");
    let token = format!("Authorization: Bearer {}\r\n", token_for_room(""));

    assert_eq!(download(cluster.http(1), &path, ""), "401");
    assert_eq!(download(cluster.http(1), &format!("{link}A"), ""), "401");
    for (count, (path, fields)) in [(link, "Range: bytes=44-\r\n"), (&path, &token)]
        .into_iter()
        .enumerate()
    {
        for node in [1, 2, 0, 1] {
            assert_eq!(download(cluster.http(node), path, fields), "200");
            wait_for_entries(cluster.http((node + 1) % 3), count + 1);
        }
    }
    cluster.tandem(2, &["recording", "delete", id]);

    let expected = [
        "devkey download recording by_link",
        "devkey download recording at",
        "devkey erase recording at",
    ];
    assert_eq!(wait_for_entries(cluster.http(0), 3), expected);
    let history = cluster.tandem(0, &["history"]);
    assert!(
        history.contains(&format!("* erased recording {id}")),
        "{history}"
    );
    let export = cluster.tandem(0, &["history", "export"]);
    assert_eq!(export.matches(id).count(), 3, "{export}");
}

#[test]
fn link_ends_with_its_key() {
    let cluster = Cluster::start();
    recorded_call(&cluster);
    let node = cluster.http(0);
    let admin = |method, request| {
        twirp_write(
            node,
            &format!("/twirp/tandem.admin.v1.Admin/{method}"),
            &request,
        )
    };
    let created = admin("CreateKey", json!({"role": "application"}));
    let key = created["key"]["id"].as_str().expect("an id");
    let secret = created["secret"].as_str().expect("a secret");
    let listed = cluster.tandem(
        0,
        &[
            "recording",
            "list",
            "--json",
            "--api-key",
            key,
            "--api-secret",
            secret,
        ],
    );
    let link = listed
        .split('"')
        .find_map(|text| Some(&text[text.find("/v1/recordings/")?..]));
    let link = link.expect("a link");

    assert_eq!(download(node, link, ""), "200");
    assert_eq!(
        wait_for_entries(node, 1),
        [format!("{key} download recording by_link")]
    );
    admin("RevokeKey", json!({"id": key}));
    assert_eq!(download(node, link, ""), "401");
}

#[test]
fn entry_of_a_backup_without_quorum_survives_a_kill() {
    let mut cluster = Cluster::start();
    create_rule_everywhere(&cluster, &direct("meeting", ""));
    cluster.kill(0);
    cluster.kill(1);
    let file = cluster.path().join("kept");
    cluster.tandem(2, &["backup", file.to_str().expect("a path")]);
    assert_eq!(audit_entries(cluster.http(2)), [""; 0]);

    cluster.kill(2);
    for node in 0..3 {
        cluster.restart(node);
    }
    let expected = ["devkey download backup revision"];
    assert_eq!(wait_for_entries(cluster.http(0), 1), expected);
    until("the outbox is empty", || {
        let metrics = cluster.page(2, "/metrics");
        metrics
            .contains("\ntandem_audit_entries_waiting 0")
            .then_some(())
    });
    assert_eq!(audit_entries(cluster.http(2)), expected);
}
