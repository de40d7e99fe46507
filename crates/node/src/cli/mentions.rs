//! Checks that errors, remedies, help pages and the console name only commands and options that exist.

use std::fs;
use std::path::{Path, PathBuf};

use clap::{Arg, Command};

use super::invocation::definition;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
const SOURCES: [&str; 3] = ["crates", "proto/tandem", "web/src"];

/// Tests have wrong commands on purpose, and the others have labels that begin with the product's name.
const SKIPPED: [&str; 7] = [
    "tests",
    "tests.rs",
    "cli/mentions.rs",
    "generated",
    "store/gaps.rs",
    "store/identity.rs",
    "vault/key.rs",
];

fn source_files(path: PathBuf) -> Vec<PathBuf> {
    if SKIPPED.iter().any(|end| path.ends_with(end)) {
        return Vec::new();
    }
    if let Ok(entries) = fs::read_dir(&path) {
        return entries
            .flat_map(|entry| source_files(entry.expect("an entry").path()))
            .collect();
    }
    let extension = path.extension().unwrap_or_default();
    let is_source = ["rs", "proto", "ts", "tsx"]
        .iter()
        .any(|known| extension == *known);
    Vec::from_iter(is_source.then_some(path))
}

/// The words after each `tandem`, up to the end of its quotes or its sentence.
fn mentions(source: &str) -> impl Iterator<Item = &str> {
    source
        .match_indices("tandem ")
        .filter(|(at, _)| source[..*at].ends_with([' ', '\n', '`', '"', '\'', '>', '(']))
        // In a completion script for fish, the options that follow belong to `complete`.
        .filter(|(at, _)| !source[..*at].ends_with("complete -c "))
        .filter_map(|(at, word)| {
            source[at + word.len()..]
                .split(['`', '"', '<', '\n', ';', '|'])
                .next()
        })
        .filter_map(|rest| rest.split(". ").next())
}

/// The first word that is neither a command nor an option in its place.
fn unknown_word<'a>(root: &Command, mention: &'a str) -> Option<&'a str> {
    let mut command = root;
    let mut words = mention.split_whitespace();
    while let Some(word) = words.next() {
        let name = word
            .split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '-')
            .next()
            .unwrap_or_default();
        if let Some(below) = command.find_subcommand(name) {
            command = below;
        } else if name.starts_with('-') && name != "-" {
            let Some(option) = command
                .get_arguments()
                .find(|option| is_spelled(option, name))
            else {
                return Some(name);
            };
            if command.has_subcommands()
                && option.get_action().takes_values()
                && !word.contains('=')
            {
                words.next();
            }
        } else if command.is_subcommand_required_set() {
            // After a placeholder, the command is not known.
            return name.starts_with(char::is_lowercase).then_some(name);
        }
    }
    None
}

fn is_spelled(option: &Arg, word: &str) -> bool {
    match word.strip_prefix("--") {
        Some(long) => {
            option.get_long() == Some(long)
                || option
                    .get_all_aliases()
                    .is_some_and(|aliases| aliases.contains(&long))
        }
        None => option.get_short() == word.chars().nth(1),
    }
}

/// All commands, each with the global options and `--help`.
fn built_definition() -> Command {
    let mut root = definition();
    root.build();
    root
}

#[test]
fn wrong_commands_are_found() {
    let root = built_definition();
    for (text, expected) in [
        ("see `tandem trunk list`", Some("list")),
        ("Then run tandem regions.", Some("regions")),
        (
            "<code>tandem call list --live-only</code>",
            Some("--live-only"),
        ),
        ("`tandem --project {id} key make`", Some("make")),
        ("`tandem rule update {id} --trunks TRUNK -o json`", None),
        ("Start one; tandem agent list shows them", None),
    ] {
        let found = mentions(text).find_map(|mention| unknown_word(&root, mention));
        assert_eq!(found, expected, "{text}");
    }
}

#[test]
fn texts_name_only_commands_that_exist() {
    let root = built_definition();
    let mut count = 0;
    let mut wrong = Vec::new();
    for file in SOURCES
        .iter()
        .flat_map(|dir| source_files(Path::new(ROOT).join(dir)))
    {
        let text = fs::read_to_string(&file)
            .expect("a source file")
            .replace("\\\n", "");
        let product = text.split("\nmod tests {").next().unwrap_or_default();
        for mention in mentions(product) {
            count += 1;
            if let Some(word) = unknown_word(&root, mention) {
                wrong.push(format!("{}: {word} in `tandem {mention}`", file.display()));
            }
        }
    }
    assert!(wrong.is_empty(), "these do not exist: {wrong:#?}");
    assert!(count > 200, "only {count} commands were found");
}
