//! The size of the history, and its compaction.

use std::fs;
use std::path::Path;

use serde_json::{Value, json};
use tandem_test_kit::until;

use super::Operator;
use crate::cluster::Cluster;
use crate::support::{Node, files_with, token_for_room, write_node_config};

const CALLER: &str = "+14155550199";

/// Records three revisions, of which only the second has [`CALLER`]. Returns the trunk of the first.
fn create_and_delete_rule(operator: Operator) -> String {
    let trunk = operator.trunk("+15550001");
    operator.run(
        0,
        &format!("rule create --name vip --callers {CALLER} --room vip"),
    );
    operator.run(0, "rule delete vip");
    trunk
}

fn wait_until_forgotten(folder: &Path, text: &str) {
    until("no file has the dropped text", || {
        files_with(folder, text).is_empty().then_some(())
    });
}

#[test]
fn dropped_revisions_name_the_oldest() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(dir.path(), &[]);
    let operator = Operator(node.http);
    let trunk = create_and_delete_rule(operator);

    operator.shows(1, "history compact --before 3", &["2 revisions", "--yes"]);
    operator.shows(1, "history compact --before 4 --yes", &["latest revision"]);
    operator.shows(1, "history compact --before 2200-01-01 --yes", &["future"]);
    operator.shows(0, "history", &[CALLER]);
    operator.shows(0, "history compact --before 3 --yes", &["Dropped 2"]);
    for point in ["3", "2", "1h"] {
        operator.shows(
            0,
            &format!("history compact --before {point} --yes"),
            &["Dropped 0"],
        );
    }

    for line in [
        "history get --at 2",
        "history get --at 1h",
        "history events --from 1",
        "history --until 2",
        "diff 2",
        "rollback --to 0",
        "rollback --undo 3",
        &format!("rollback {trunk}"),
    ] {
        operator.shows(1, line, &["compacted", "is 3"]);
    }
    let token = format!("Bearer {}", token_for_room(""));
    for (_, error) in [
        node.get_as(&token, "/v1/watch?from=2"),
        node.post(
            "/twirp/tandem.admin.v1.Admin/ListHistory",
            &json!({"page_token": "2"}),
        ),
    ] {
        assert_eq!(error["meta"]["oldest_revision"], "3", "{error}");
    }
    operator.shows(0, "history events --from 0", &["delete", "compact"]);
    operator.shows(0, &format!("history get {trunk} --at 3"), &["+15550001"]);
    operator.shows(0, "rollback --to 3 --expect 3", &["No changes: revision 4"]);
    assert!(!operator.run(0, "history -o json").contains(CALLER));
}

#[test]
fn export_keeps_its_hashes() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(&dir.path().join("data"), &[]);
    let operator = Operator(node.http);
    let trunk = create_and_delete_rule(operator);
    operator.run(0, "project create ann");
    operator.run(0, "rule create --project ann --name desk --room desk");
    operator.renumber(&trunk, "+15550002");
    let file = dir.path().join("history.jsonl");
    let file = file.display();
    let export = |project: &str| -> Value {
        let line = format!("history export {file} --project {project} -o json");
        operator.run(0, &line).parse().expect("JSON")
    };
    let earlier = ["default", "ann"].map(|project| (project, export(project)));

    for before in [2, 5, 6] {
        operator.run(0, &format!("history compact --before {before} --yes"));
        for (project, chain) in &earlier {
            export(project);
            let head = chain["head"].as_str().expect("a hash");
            operator.run(0, &format!("history verify {file} --head {head}"));
        }
    }
}

#[test]
fn every_node_forgets_even_after_an_absence() {
    let mut cluster = Cluster::start();
    let leader = until("there is a leader", || cluster.leader());
    let away = (leader + 1) % 3;
    let operator = Operator(cluster.http((leader + 2) % 3));
    create_and_delete_rule(operator);
    operator.run(0, "project create annabelle");
    operator.run(0, "project close annabelle --yes");
    let objects = Operator(cluster.http(away)).visible(5);
    cluster.stop(away);
    assert!(!files_with(&cluster.folder(away), CALLER).is_empty());

    operator.shows(
        0,
        "history compact --before 0s --yes",
        &[&format!("Node {} has not", away + 1)],
    );
    cluster.restart(away);
    for node in 0..3 {
        assert_eq!(Operator(cluster.http(node)).visible(6), objects);
    }
    cluster.tandem(
        away,
        &["backup", &cluster.path().join("backup").to_string_lossy()],
    );
    wait_until_forgotten(cluster.path(), CALLER);
    wait_until_forgotten(cluster.path(), "annabelle");
}

#[test]
fn retention_compacts_by_itself() {
    let dir = tempfile::tempdir().expect("a folder");
    let config = write_node_config(dir.path(), "", "[history]\nretention = \"1s\"\n");
    let node = Node::serve(&config);
    let operator = Operator(node.http);
    create_and_delete_rule(operator);
    wait_until_forgotten(dir.path(), CALLER);
    operator.shows(0, "history", &["By history.retention"]);
}

#[test]
fn one_number_costs_little() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(&dir.path().join("data"), &[]);
    let operator = Operator(node.http);
    let numbers: Vec<_> = (0..10_000)
        .map(|index| format!("+1510200{index:04}"))
        .collect();
    let trunk = node.sip_api(
        "CreateSIPInboundTrunk",
        &json!({"trunk": {"numbers": numbers}}),
    );
    // A backup has the bytes of the journal, including those that are not on the disk yet.
    let backup_bytes = |name: &str| {
        let file = dir.path().join(name);
        operator.run(0, &format!("backup {}", file.display()));
        fs::metadata(file).expect("written").len()
    };
    let before = backup_bytes("before");
    let update =
        json!({"sip_trunk_id": trunk["sip_trunk_id"], "update": {"numbers": {"add": [CALLER]}}});
    node.sip_api("UpdateSIPInboundTrunk", &update);
    let added = backup_bytes("after") - before;
    assert!(added < 2_000, "{added} bytes");
    operator.shows(2, "diff 1", &[CALLER]);
}
