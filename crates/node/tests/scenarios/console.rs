//! The console, in Chromium.

use std::process::Command;

use tandem_test_kit::require;

use crate::cluster::Cluster;
use crate::support::Node;
use crate::web_clients::Script;

const WEB: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../web");

fn require_packages() {
    require(&format!("{WEB}/node_modules/.bin/esbuild"));
}

/// Also runs the unit tests of the sources.
#[test]
#[ignore = "needs Node.js"]
fn built_files_are_current() {
    require_packages();
    let checked = Command::new("npm")
        .args(["run", "--silent", "verify"])
        .current_dir(WEB)
        .output()
        .expect("npm runs");
    let printed = [checked.stdout, checked.stderr].concat();
    assert!(
        checked.status.success(),
        "{}",
        String::from_utf8_lossy(&printed)
    );
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn every_page_on_a_cluster_with_calls() {
    require_packages();
    let mut cluster = Cluster::start();
    // A follower, so that the console must wait for its own writes.
    let http = cluster.http(1);
    let mut script = Script::start_behind(http, http, cluster.path(), "console.mjs", "");
    let parts = [
        "calls",
        "lists",
        "stats",
        "editing",
        "history",
        "agentRule",
        "botRule",
        "recordedCall",
        "projects",
        "tokens",
    ];
    for line in parts {
        script.wait_for(line);
    }
    cluster.kill(2);
    script.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn overview_names_the_lossy_trunk() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    Script::start_behind(node.http, node.http, data.path(), "console_trunks.mjs", "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn newcomer_routes_numbers_to_an_agent_and_a_menu() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let script = "console_newcomer.mjs";
    Script::start_behind(node.http, node.http, data.path(), script, "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn newcomer_builds_a_company_with_hours_a_menu_and_fallbacks() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    Script::start_behind(node.http, node.http, data.path(), "console_company.mjs", "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn key_is_created_changed_and_revoked() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    Script::start_behind(node.http, node.http, data.path(), "console_keys.mjs", "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn forms_lose_no_edit_and_no_secret() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &[]);
    Script::start_behind(node.http, node.http, data.path(), "console_forms.mjs", "").wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn reseller_onboards_three_customers() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let mut script = Script::start_behind(
        node.http,
        node.http,
        data.path(),
        "console_resellers.mjs",
        "",
    );
    script.wait_for("onboarded");
    script.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn searches_find_and_screens_say_what_is_so() {
    require_packages();
    let data = tempfile::tempdir().expect("a folder");
    let node = Node::start(data.path(), &["--answer", "at-once"]);
    let script = "console_searches.mjs";
    let mut script = Script::start_behind(node.http, node.http, data.path(), script, "");
    script.wait_for("numbers");
    script.wait();
}

#[test]
#[ignore = "needs LiveKit's SDKs and Node.js"]
fn cluster_page_agrees_with_the_command_line_in_outages() {
    require_packages();
    let mut cluster = Cluster::start();
    let http = cluster.http(1);
    let mut script = Script::start_behind(http, http, cluster.path(), "console_outages.mjs", "");
    script.wait_for("restart 3");
    cluster.kill(2);
    let loss = serde_json::json!([{
        "check": "calls-lost", "project": "", "source": "", "text": "calls were cut off", "count": 1,
        "remedy": "Run `tandem call list --reason draining`.",
        "occurred_unix_nanos": tandem_telemetry::now().unix_nanos,
    }]);
    std::fs::write(cluster.folder(2).join("losses.json"), loss.to_string()).expect("written");
    cluster.restart(2);
    script.wait_for("kill 3");
    cluster.kill(2);
    script.wait_for("kill 1");
    cluster.kill(0);
    script.wait_for("start 1");
    cluster.restart(0);
    script.wait();
}
