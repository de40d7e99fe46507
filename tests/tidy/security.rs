//! Checks the table of attack classes in `docs/explanations/attack-classes.md`, and the tables of hostile parties and projects in `SECURITY.md`.

use std::collections::BTreeSet;
use std::fs;

use super::files;
use super::root;

const CLASSES: usize = 45;
/// The only tests in Python that the tables name.
const PHONE_TESTS: &str = "tests/phones/ringing.py";

fn test_names() -> BTreeSet<String> {
    let mut names = BTreeSet::new();
    for path in ["crates", "tests"]
        .iter()
        .flat_map(|folder| files(&root().join(folder)))
    {
        let text = fs::read_to_string(path).expect("text");
        let tests = ["#[test]", "#[tokio::test"]
            .into_iter()
            .flat_map(|attribute| text.split(attribute).skip(1));
        names.extend(
            tests.filter_map(|test| Some(test.split_once("fn ")?.1.split_once('(')?.0.to_owned())),
        );
    }
    let text = fs::read_to_string(root().join(PHONE_TESTS)).expect("text");
    names.extend(
        text.lines()
            .filter_map(|line| Some(line.strip_prefix("def ")?.split_once('(')?.0.to_owned())),
    );
    names
}

#[test]
fn every_attack_class_names_existing_tests() {
    let (page, names) = (
        fs::read_to_string(root().join("docs/explanations/attack-classes.md")).expect("text"),
        test_names(),
    );
    let mut wrong = Vec::new();
    for class in 1..=CLASSES {
        let row = page
            .lines()
            .find(|line| line.starts_with(&format!("| {class} |")));
        let cell = row
            .and_then(|row| row.rsplit('|').nth(1))
            .unwrap_or_default();
        let tests: Vec<_> = cell.split('`').skip(1).step_by(2).collect();
        if tests.is_empty() {
            wrong.push(format!("class {class} names no test"));
        }
        let missing = tests
            .iter()
            .filter(|test| !names.contains(**test) && !root().join(test).exists());
        wrong.extend(
            missing.map(|test| format!("class {class}: {test} is neither a test nor a path")),
        );
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn every_hostile_party_names_existing_tests() {
    let page = fs::read_to_string(root().join("SECURITY.md")).expect("text");
    let names = test_names();
    let rows = page
        .lines()
        .filter(|line| line.starts_with("| ") && !line.ends_with("| Tests |"));
    for row in rows {
        for test in row.rsplit('|').nth(1).expect("a cell").split(',') {
            let test = test.trim_matches([' ', '`']);
            assert!(
                names.contains(test) || root().join(test).is_file(),
                "{test} is neither a test nor a script"
            );
        }
    }
}
