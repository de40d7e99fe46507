//! Checks the first words of comment lines. Lines that begin with a pronoun usually describe a thing in place of naming
//! it.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use super::root;

/// Words that hide the subject of a sentence.
const HIDING_WORDS: [&str; 7] = ["What", "Who", "Whose", "Those", "It", "Somebody", "Nobody"];
/// The maximum share of comment lines in a crate that begin with such a word, in percent.
const MAX_PERCENT: usize = 1;
/// Folders without handwritten code.
const SKIPPED: [&str; 2] = ["generated", "target"];

#[derive(Default)]
struct Count {
    comments: usize,
    /// The lines that begin with one of [`HIDING_WORDS`], as `file:line: text`.
    hiding: Vec<String>,
}

/// Returns the first word of a comment line, or `None` for a line of code.
fn first_word(line: &str) -> Option<&str> {
    let text = line.trim_start().strip_prefix("//")?;
    let text = text.strip_prefix(['/', '!']).unwrap_or(text).trim_start();
    text.split(|letter: char| !letter.is_alphanumeric()).next()
}

pub(super) fn files(folder: &Path) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut open = vec![folder.to_owned()];
    while let Some(directory) = open.pop() {
        for entry in fs::read_dir(&directory).expect("a folder") {
            let path = entry.expect("an entry").path();
            let is_skipped = SKIPPED.iter().any(|name| path.ends_with(name));
            if path.is_dir() && !is_skipped {
                open.push(path);
            } else if path.extension().is_some_and(|end| end == "rs") {
                files.push(path);
            }
        }
    }
    files
}

fn count(folder: &Path) -> Count {
    let mut count = Count::default();
    for path in files(folder) {
        let text = fs::read_to_string(&path).expect("text");
        for (number, line) in text.lines().enumerate() {
            let Some(word) = first_word(line) else {
                continue;
            };
            count.comments += 1;
            if HIDING_WORDS.contains(&word) {
                let (path, line) = (path.display(), line.trim());
                count.hiding.push(format!("{path}:{}: {line}", number + 1));
            }
        }
    }
    count
}

#[test]
fn comments_begin_with_their_subject() {
    let root = root();
    let crates = fs::read_dir(root.join("crates")).expect("a folder");
    let crates = crates.map(|entry| entry.expect("an entry").path());
    let crates = crates.filter(|path| path.is_dir());
    let folders = crates.chain(["loadtest", "tests"].map(|name| root.join(name)));
    let counts: BTreeMap<_, _> = folders.map(|path| (path.clone(), count(&path))).collect();
    let comments: usize = counts.values().map(|count| count.comments).sum();
    assert!(comments > 1_000, "only {comments} comment lines were found");
    let wrong: Vec<_> = counts
        .iter()
        .filter(|(_, count)| count.hiding.len() * 100 > count.comments * MAX_PERCENT)
        .map(|(path, count)| (path.display(), &count.hiding))
        .collect();
    assert!(wrong.is_empty(), "name the subject: {wrong:#?}");
}

#[test]
fn first_words_of_comments() {
    for (line, word) in [
        ("    /// What counts.", Some("What")),
        ("//! It's a module.", Some("It")),
        ("// Items.", Some("Items")),
        ("//", Some("")),
        ("let it = 1; // What", None),
    ] {
        assert_eq!(first_word(line), word, "{line:?}");
    }
}
