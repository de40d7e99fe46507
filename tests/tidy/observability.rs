//! Checks the dashboards and alert rules of `cluster/observability`.

use std::collections::BTreeSet;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use serde_json::{Value, json};
use tandem_test_kit::require;

use crate::root;

const FOLDER: &str = "cluster/observability";

fn read(path: impl AsRef<Path>) -> String {
    fs::read_to_string(root().join(path)).expect("a readable file")
}

fn read_all(folder: &str) -> Vec<String> {
    let entries = fs::read_dir(root().join(folder)).expect("a folder");
    entries
        .map(|entry| read(entry.expect("an entry").path()))
        .collect()
}

fn words<'a>(text: &'a str, prefix: &str) -> BTreeSet<&'a str> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    words.filter(|word| word.starts_with(prefix)).collect()
}

/// The series that a node can export. Most appear only after their first event, so the names come from the source.
fn exported_names() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for row in read("crates/base/telemetry/src/instruments/metric.rs").lines() {
        let mut parts = row.split('"').skip(1);
        match (parts.next(), parts.next()) {
            (Some(name), Some(kind)) if kind.contains("Histogram") => {
                names.extend(["bucket", "sum", "count"].map(|part| format!("{name}_{part}")));
            }
            (name, _) => names.extend(name.map(str::to_owned)),
        }
    }
    names
}

fn dashboards() -> Vec<String> {
    read_all(&format!("{FOLDER}/dashboards"))
}

/// Runs `promtool` in the folder.
fn promtool(arguments: &[&str]) {
    let program = root().join("target/tools/prometheus/usr/bin/promtool");
    require(program.to_str().expect("text"));
    let ran = Command::new(program)
        .args(arguments)
        .current_dir(root().join(FOLDER))
        .output();
    let ran = ran.expect("tests/setup has installed promtool");
    assert!(
        ran.status.success(),
        "{}",
        String::from_utf8_lossy(&[ran.stdout, ran.stderr].concat())
    );
}

#[test]
fn every_metric_exists() {
    let exported = exported_names();
    for text in dashboards()
        .into_iter()
        .chain([read(format!("{FOLDER}/alerts.yaml"))])
    {
        let used = words(&text, "tandem_");
        assert!(!used.is_empty());
        for name in used {
            assert!(exported.contains(name), "no node exports {name}");
        }
    }
}

#[test]
#[ignore = "needs promtool"]
fn queries_of_dashboards_parse() {
    let mut rules = Vec::new();
    for text in dashboards() {
        let dashboard: Value = serde_json::from_str(&text).expect("JSON");
        for panel in dashboard["panels"].as_array().expect("panels") {
            for target in panel["targets"].as_array().expect("queries") {
                let query = target["expr"]
                    .as_str()
                    .expect("a query")
                    .replace("$__rate_interval", "1m");
                rules.push(json!({"record": format!("query_{}", rules.len()), "expr": query}));
            }
        }
    }
    // promtool only parses queries in rules. JSON is valid YAML.
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/dashboard-queries.yaml");
    let groups = json!({"groups": [{"name": "dashboards", "rules": rules}]});
    fs::write(file, format!("{groups:#}")).expect("written");
    promtool(&["check", "rules", file]);
}

#[test]
#[ignore = "needs promtool"]
fn every_alert_fires_only_after_its_fault() {
    let [rules, test] = ["alerts", "alerts-test"].map(|name| read(format!("{FOLDER}/{name}.yaml")));
    assert_eq!(words(&rules, "Tandem"), words(&test, "Tandem"));
    promtool(&["check", "config", "prometheus.yaml"]);
    promtool(&["test", "rules", "alerts-test.yaml"]);
}
