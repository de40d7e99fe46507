//! Completion scripts for shells.

use std::io::{self, Write};

use clap::builder::{PossibleValue, PossibleValuesParser};
use clap::{Command, CommandFactory, ValueHint};
use clap_complete::Shell;
use tandem_cli::CliError;
use tandem_model::attribute::{self, Definition, Place};

use super::Cli;

pub(super) fn run(shell: Shell, out: &mut dyn Write) -> Result<(), CliError> {
    // The script goes to a buffer first, because the generator panics if a write fails, for example to a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command_tree(), "tandem", &mut script);
    out.write_all(&script)?;
    if shell == Shell::Fish {
        write_deep_fish_options(&command_tree(), &[], out)?;
    }
    Ok(())
}

/// The commands, with values for `--attribute`. Only the scripts get these, because the parser must accept any name.
fn command_tree() -> Command {
    Cli::command().mut_subcommands(|command| match command.get_name() {
        "rule" => with_attributes(command, Place::Rule),
        "account" => with_attributes(command, Place::Account),
        "call" => with_attributes(command, Place::Call),
        "participant" => with_attributes(command, Place::Participant),
        _ => command,
    })
}

fn with_attributes(command: Command, place: Place) -> Command {
    command
        .mut_subcommands(|below| with_attributes(below, place))
        .mut_args(|option| {
            if option.get_long() != Some("attribute") {
                return option;
            }
            let values = attribute::ALL
                .iter()
                .filter(|row| row.places().contains(&place))
                .flat_map(Definition::completions)
                // Clap takes only static texts, and the process ends after writing the script.
                .map(|text| PossibleValue::new(&*text.leak()));
            // With this hint, bash adds no space after `NAME=`.
            option
                .value_parser(PossibleValuesParser::new(values))
                .value_hint(ValueHint::Other)
        })
}

/// The generator for fish stops at two levels, and so omits the options of commands such as `trunk in create`.
fn write_deep_fish_options(
    command: &Command,
    conditions: &[&str],
    out: &mut dyn Write,
) -> io::Result<()> {
    for option in command
        .get_arguments()
        .filter(|option| conditions.len() > 2 && !option.is_hide_set())
    {
        let Some(long) = option.get_long() else {
            continue;
        };
        let help = option
            .get_help()
            .map(ToString::to_string)
            .unwrap_or_default()
            .replace('\'', "\\'");
        write!(
            out,
            "complete -c tandem -n '{}' -l {long} -d '{help}'",
            conditions.join("; and ")
        )?;
        if let Some(short) = option.get_short() {
            write!(out, " -s {short}")?;
        }
        let values = option.get_possible_values();
        let values: Vec<_> = values.iter().map(PossibleValue::get_name).collect();
        match (option.get_action().takes_values(), values.is_empty()) {
            (false, _) => writeln!(out)?,
            (true, true) => writeln!(out, " -r")?,
            (true, false) => writeln!(out, " -x -a '{}'", values.join(" "))?,
        }
    }
    command.get_subcommands().try_for_each(|below| {
        let seen = format!(
            "__fish_seen_subcommand_from {}",
            below.get_name_and_visible_aliases().join(" ")
        );
        write_deep_fish_options(below, &[conditions, &[seen.as_str()]].concat(), out)
    })
}
