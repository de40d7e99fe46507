use std::any::TypeId;

use clap::{Arg, CommandFactory};

use super::NameOrId;
use super::fields::referent;
use crate::input::List;
use crate::tests::Cli;

/// The words by which an argument, its option or its placeholder shows that it takes an object with a name.
const NOUNS: [&str; 10] = [
    "trunk", "carrier", "target", "set", "rule", "account", "key", "project", "receiver", "name|id",
];

/// The commands whose plain `id` is such an object.
const GROUPS: [&str; 6] = ["trunk", "route-set", "rule", "account", "key", "project"];

/// The plain texts that need no [`NameOrId`]: the beginning of the command, and the argument.
const EXCEPTIONS: [(&str, &str); 23] = [
    // The node resolves these, because the API takes their names too.
    ("", "account"),
    ("account", "accounts"),
    ("account", "account_ids"),
    ("", "project"),
    ("project", "id"),
    ("project", "carriers"),
    // These may also be a file or a kind of object, so the command resolves them once it knows.
    ("", "arguments"),
    ("trunk in update", "id"),
    ("trunk out update", "id"),
    ("rule update", "id"),
    ("history", "id"),
    ("diff", "id"),
    ("rollback", "id"),
    // This becomes an attribute, which is resolved with the other fields.
    ("rule", "forward_trunk"),
    // These become targets, which are stored with their names, and which the node checks.
    ("rule", "rule"),
    ("rule", "closed"),
    ("rule", "otherwise"),
    ("rule", "ring_fallback"),
    ("rule", "wait_fallback"),
    // These are credentials, a new URL, a choice and the keys of a phone.
    ("", "api_key"),
    ("webhook create", "receiver"),
    ("project", "own_trunks"),
    ("explain", "keys"),
];

fn takes_object(path: &str, argument: &Arg) -> bool {
    let id = argument.get_id().as_str();
    let placeholders = argument.get_value_names().unwrap_or_default();
    let has_noun = placeholders
        .iter()
        .map(clap::builder::Str::as_str)
        .chain([id])
        .chain(argument.get_long())
        .flat_map(|name| name.split(['_', '-', '[']))
        .any(|word| NOUNS.contains(&word.to_lowercase().trim_end_matches('s')));
    has_noun || (["id", "ids"].contains(&id) && GROUPS.iter().any(|group| path.starts_with(group)))
}

#[test]
fn every_argument_for_an_object_takes_its_name() {
    let mut resolved = 0;
    let mut forgotten = Vec::new();
    let root = Cli::command();
    let mut pending = vec![(String::new(), &root)];
    while let Some((path, command)) = pending.pop() {
        for argument in command
            .get_arguments()
            .filter(|one| takes_object(&path, one))
        {
            let id = argument.get_id().as_str();
            let parsed = argument.get_value_parser().type_id();
            let is_field =
                referent(id).is_some() && ["create", "update"].contains(&command.get_name());
            let is_excepted = EXCEPTIONS
                .iter()
                .any(|(start, name)| path.starts_with(start) && *name == id);
            if [TypeId::of::<NameOrId>(), TypeId::of::<List<NameOrId>>()]
                .iter()
                .any(|id| parsed == *id)
                || is_field
            {
                resolved += 1;
            } else if (parsed == TypeId::of::<String>() || parsed == TypeId::of::<List>())
                && !is_excepted
            {
                forgotten.push(format!("{path}{id}"));
            }
        }
        pending.extend(
            command
                .get_subcommands()
                .map(|below| (format!("{path}{} ", below.get_name()), below)),
        );
    }
    assert!(
        forgotten.is_empty(),
        "give these the type NameOrId: {forgotten:#?}"
    );
    assert!(resolved > 30, "only {resolved} arguments were recognised");
}
