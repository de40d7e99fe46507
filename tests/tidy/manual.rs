//! Keeps the guides and the changelog short, and the book free of former releases.

use std::fs;

use super::root;

const MAX_GUIDE_WORDS: usize = 1000;
const MAX_CHANGELOG_ENTRY_WORDS: usize = 30;

fn read(path: &str) -> String {
    fs::read_to_string(root().join(path)).expect("text")
}

/// The pages that some lines of `docs/SUMMARY.md` list, relative to `docs`.
fn pages(summary: &str) -> Vec<&str> {
    summary
        .split("](")
        .skip(1)
        .filter_map(|rest| rest.split(')').next())
        .collect()
}

#[test]
fn documented_guides_are_short() {
    let summary = read("docs/SUMMARY.md");
    let start = summary.find("\n# Set up a node\n").expect("a heading");
    let end = summary.find("\n# Reference\n").expect("a heading");
    let guides = pages(&summary[start..end]);
    assert!(guides.len() > 50, "only {} guides were found", guides.len());

    let mut wrong = Vec::new();
    for guide in guides {
        let words = read(&format!("docs/{guide}")).split_whitespace().count();
        if words > MAX_GUIDE_WORDS {
            wrong.push(format!("{guide} has {words} words"));
        }
    }
    assert!(
        wrong.is_empty(),
        "a guide has at most {MAX_GUIDE_WORDS} words, so move rare cases to the reference: {wrong:#?}"
    );
}

#[test]
fn documented_pages_name_no_former_release() {
    let changelog = read("CHANGELOG.md");
    let former: Vec<&str> = changelog
        .lines()
        .filter_map(|line| line.strip_prefix("## ")?.split_once(" - "))
        .map(|(version, _)| version)
        .filter(|version| *version != env!("CARGO_PKG_VERSION"))
        .collect();
    assert!(!former.is_empty(), "the changelog has no former release");

    let summary = read("docs/SUMMARY.md");
    let mut wrong = Vec::new();
    for page in pages(&summary) {
        if page.starts_with("../") {
            continue;
        }
        let text = read(&format!("docs/{page}"));
        // Whole numbers are compared, so that an address such as 10.2.0.1 names no release.
        for number in text.split(|letter: char| !letter.is_ascii_digit() && letter != '.') {
            if former.contains(&number.trim_matches('.')) {
                wrong.push(format!("{page} names {number}"));
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "only the changelog describes former releases: {wrong:#?}"
    );
}

#[test]
fn documented_changes_are_short() {
    let changelog = read("CHANGELOG.md");
    let mut wrong = Vec::new();
    for section in changelog.split("\n### ") {
        if section.starts_with("Before you upgrade\n") {
            continue;
        }
        for rest in section.split("\n- ").skip(1) {
            let entry = rest.split("\n\n").next().unwrap_or_default();
            if entry.split_whitespace().count() > MAX_CHANGELOG_ENTRY_WORDS {
                wrong.push(entry);
            }
        }
    }
    assert!(
        wrong.is_empty(),
        "an entry has at most {MAX_CHANGELOG_ENTRY_WORDS} words, except under \"Before you upgrade\": {wrong:#?}"
    );
}
