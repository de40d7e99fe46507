//! The console, in Chromium.

use std::process::Command;

use crate::cluster::Cluster;
use crate::tool;
use crate::web_clients::Script;

const WEB: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../web");

fn has_packages() -> bool {
    tool(&format!("{WEB}/node_modules/.bin/esbuild"))
}

/// Also checks the types and the format of the sources.
#[test]
fn built_files_are_current() {
    if !has_packages() {
        return;
    }
    let checked = Command::new("npm")
        .args(["run", "--silent", "check"])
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
fn every_page_on_a_cluster_with_calls() {
    if !has_packages() {
        return;
    }
    let mut cluster = Cluster::start();
    // A follower, so that the console must wait for its own writes.
    let http = cluster.http(1);
    let Some(mut script) = Script::start_behind(http, http, cluster.path(), "console.mjs", "")
    else {
        return;
    };
    for line in ["calls", "lists", "editing", "history", "tokens"] {
        script.wait_for(line);
    }
    cluster.kill(2);
    script.wait();
}
