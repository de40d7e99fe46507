//! From the arguments of the process to its exit code.

use std::ffi::OsString;
use std::iter::successors;

use clap::error::{ContextKind, ContextValue, ErrorKind};
use clap::{Args, CommandFactory, FromArgMatches};
use tandem_cli::{CliError, Common, Exit, Output};

use super::{Cli, Command, help};

/// Parses the arguments, passes the command to `run`, and reports a failure in the requested format.
pub fn invoke(run: impl FnOnce(Command) -> Result<(), CliError>) -> Exit {
    let arguments: Vec<OsString> = std::env::args_os().collect();
    // Looked up before parsing, so that an error in the arguments also comes in the requested format.
    let output = Output::find_in(&arguments);
    match parse(&arguments) {
        Ok(parsed) => {
            let name = &parsed.name;
            let outcome = parsed
                .output
                .check_for(name)
                .and_then(|()| run(parsed.command));
            outcome.map_or_else(|fault| output.report(&fault, name), |()| Exit::Ok)
        }
        Err(error) => report_usage(&error, &output),
    }
}

/// All commands with their help pages.
pub(super) fn definition() -> clap::Command {
    // Hidden copies let these options precede the command, as in `tandem --context prod call list`. Help pages list
    // them only for the commands that use them.
    let common = Common::augment_args(clap::Command::new("common"));
    let common = common
        .get_arguments()
        .map(|option| option.clone().global(true).hide(true));
    help::with_examples(help::with_headings(Cli::command().args(common)), "tandem")
}

/// Valid arguments.
struct Parsed {
    command: Command,
    /// Such as `tandem rule get`.
    name: String,
    output: Output,
}

fn parse(arguments: &[OsString]) -> Result<Parsed, clap::Error> {
    let matches = definition()
        .try_get_matches_from(arguments)
        .map_err(|error| suggest_group(error, arguments))?;
    let levels = successors(Some(("tandem", &matches)), |(_, matches)| {
        matches.subcommand()
    });
    let words: Vec<_> = levels.map(|(word, _)| word).collect();
    Ok(Parsed {
        command: Cli::from_arg_matches(&matches)?.command,
        name: words.join(" "),
        output: Output::from_arg_matches(&matches)?,
    })
}

/// Suggests `history events` for `events`, and `trunk in list` for `trunk list`. clap looks only for similar names on the
/// same level.
fn suggest_group(mut error: clap::Error, arguments: &[OsString]) -> clap::Error {
    let Some(ContextValue::String(word)) = error.get(ContextKind::InvalidSubcommand) else {
        return error;
    };
    let root = definition();
    let mut parent = &root;
    let mut path = "tandem".to_owned();
    for argument in arguments
        .iter()
        .skip(1)
        .take_while(|argument| argument.to_str() != Some(word.as_str()))
    {
        if let Some(group) = parent.find_subcommand(argument) {
            path.extend([" ", group.get_name()]);
            parent = group;
        }
    }
    let commands: Vec<_> = parent
        .get_subcommands()
        .filter(|group| group.find_subcommand(word).is_some())
        .map(|group| format!("{path} {} {word}", group.get_name()))
        .collect();
    if !commands.is_empty() {
        error.insert(
            ContextKind::SuggestedSubcommand,
            ContextValue::Strings(commands),
        );
    }
    error
}

/// Prints help, the version, or the fault in the arguments. clap's own exit code 2 would mean [`Exit::Difference`].
fn report_usage(error: &clap::Error, output: &Output) -> Exit {
    let is_help =
        !error.use_stderr() || error.kind() == ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand;
    if is_help || output.has_text_errors() {
        // A closed output leaves nowhere to report to.
        let _ = error.print();
        return if error.use_stderr() {
            Exit::Error
        } else {
            Exit::Ok
        };
    }
    let text = error.to_string();
    // clap's first paragraph is the error. The rest are tips and the usage.
    let (message, remedy) = text.split_once("\n\n").unwrap_or((&text, "add --help"));
    let fault = CliError::new(message.trim_start_matches("error: "), remedy.trim());
    output.report(&fault, "tandem")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggestions_stay_below_the_named_group() {
        for (line, expected) in [
            ("tandem events", "tandem history events"),
            ("tandem trunk create", "tandem trunk in create"),
        ] {
            let arguments: Vec<_> = line.split(' ').map(OsString::from).collect();
            let text = parse(&arguments)
                .err()
                .expect("no such command")
                .to_string();
            assert!(text.contains(expected) && !text.contains("rule"), "{text}");
        }
    }
}
