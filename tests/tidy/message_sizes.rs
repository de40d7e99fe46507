//! Each method between nodes states what bounds its messages.

use std::collections::BTreeSet;
use std::fs;

use super::root;

/// The methods of a proto file, as `Service/Method`.
fn methods(proto: &str) -> Vec<String> {
    let mut service = "";
    let mut methods = Vec::new();
    for line in proto.lines() {
        let mut words = line.trim_start().split([' ', '(']);
        match (words.next(), words.next()) {
            (Some("service"), Some(name)) => service = name,
            (Some("rpc"), Some(name)) => methods.push(format!("{service}/{name}")),
            _ => {}
        }
    }
    methods
}

#[test]
fn every_method_between_nodes_has_a_bound() {
    let defined: BTreeSet<String> = ["internal", "raft"]
        .iter()
        .map(|package| root().join(format!("proto/tandem/{package}/v1")))
        .flat_map(|folder| fs::read_dir(folder).expect("a folder"))
        .map(|entry| fs::read_to_string(entry.expect("an entry").path()).expect("text"))
        .flat_map(|proto| methods(&proto))
        .collect();
    let listed: BTreeSet<String> = include_str!("message_sizes.txt")
        .lines()
        .filter(|line| !line.starts_with('#'))
        .filter_map(|line| line.split_once(": "))
        .flat_map(|(methods, _bound)| methods.split(' ').map(str::to_owned))
        .collect();

    let wrong = Vec::from_iter(defined.symmetric_difference(&listed));
    assert!(
        wrong.is_empty(),
        "tests/tidy/message_sizes.txt must have exactly the methods of proto/, each with its bound: {wrong:#?}"
    );
}
