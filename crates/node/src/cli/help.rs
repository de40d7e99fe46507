//! Headings and examples on help pages.

use clap::Command;

/// Command lines, each with an optional comment.
const EXAMPLES: &str = include_str!("examples.txt");
/// The most examples on the page of a group of commands.
const MAX_GROUP_EXAMPLES: usize = 6;

/// The headings of the first page, each with its commands.
const HEADINGS: [(&str, &str); 8] = [
    (
        "Run a node",
        "dev serve status acknowledge doctor config public-ip",
    ),
    (
        "Route calls",
        "trunk rule number route-set account region explain",
    ),
    (
        "Calls and rooms",
        "call room participant agent stream recording webhook stats usage",
    ),
    ("Routing as files", "apply export import test what-if"),
    ("Past changes", "history diff rollback guard"),
    ("Access", "key project token login logout whoami context"),
    ("Cluster", "cluster vault backup restore"),
    ("This command", "version completion"),
];

/// Lists the commands of the first page under headings, which clap has only for options.
pub(super) fn with_headings(command: Command) -> Command {
    let mut lines = vec!["{about}\n\n{usage-heading} {usage}".to_owned()];
    for (heading, names) in HEADINGS {
        lines.push(format!("\n{heading}:"));
        for name in names.split(' ') {
            let about = command.find_subcommand(name).and_then(Command::get_about);
            lines.extend(about.map(|about| format!("  {name:12} {about}")));
        }
    }
    lines.push("\nOptions:\n{options}{after-help}".to_owned());
    command.help_template(lines.join("\n"))
}

/// Adds examples to the command named `name` and to all below it.
pub(super) fn with_examples(command: Command, name: &str) -> Command {
    let limit = if command.has_subcommands() {
        MAX_GROUP_EXAMPLES
    } else {
        usize::MAX
    };
    let mut text = "Examples:".to_owned();
    for example in examples_of(name).take(limit) {
        match example.split_once(" # ") {
            Some((line, comment)) => text.extend(["\n  # ", comment, "\n  ", line.trim_end()]),
            None => text.extend(["\n  ", example]),
        }
    }
    command.after_help(text).mut_subcommands(|command| {
        let name = format!("{name} {}", command.get_name());
        with_examples(command, &name)
    })
}

fn examples_of(name: &str) -> impl Iterator<Item = &'static str> {
    EXAMPLES.lines().filter(move |line| {
        line.strip_prefix(name)
            .is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cli::invocation::definition;

    #[test]
    fn every_command_has_an_example() {
        let mut pending = vec![("tandem".to_owned(), definition())];
        while let Some((name, command)) = pending.pop() {
            assert!(
                examples_of(&name).next().is_some(),
                "add `{name}` to examples.txt"
            );
            pending.extend(
                command
                    .get_subcommands()
                    .map(|below| (format!("{name} {}", below.get_name()), below.clone())),
            );
        }
    }

    #[test]
    fn examples_parse() {
        definition().debug_assert();
        for line in examples_of("tandem") {
            let mut is_quoted = false;
            let words = line.split(|letter| {
                is_quoted ^= matches!(letter, '"' | '\'');
                letter == ' ' && !is_quoted
            });
            let words = words
                .filter(|word| !word.is_empty())
                .take_while(|word| !["#", "|", ">", "<", "&&"].contains(word));
            let parsed =
                definition().try_get_matches_from(words.map(|word| word.trim_matches(['"', '\''])));
            parsed.unwrap_or_else(|error| panic!("{line}: {error}"));
        }
    }

    #[test]
    fn every_command_is_under_one_heading() {
        let page = definition().render_help().to_string();
        for name in definition().get_subcommands().map(Command::get_name) {
            assert_eq!(
                page.matches(&format!("\n  {name} ")).count(),
                1,
                "add `{name}` to HEADINGS"
            );
        }
    }
}
