//! Completion scripts for shells.

use std::io::{self, Write};

use clap::builder::PossibleValue;
use clap::{Command, CommandFactory};
use clap_complete::Shell;
use tandem_cli::CliError;

use super::Cli;

pub(super) fn run(shell: Shell, out: &mut dyn Write) -> Result<(), CliError> {
    // The script goes to a buffer first, because the generator panics if a write fails, for example to a closed pipe.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Cli::command(), "tandem", &mut script);
    out.write_all(&script)?;
    if shell == Shell::Fish {
        write_deep_fish_options(&Cli::command(), &[], out)?;
    }
    Ok(())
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
