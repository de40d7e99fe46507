//! The formats of results.

pub(crate) mod created;
pub(crate) mod plan;
pub(crate) mod rows;
pub(crate) mod table;
pub(crate) mod yaml;

use std::ffi::OsString;
use std::io::Write;

use clap::{Args, ValueEnum};
use serde_json::Value;

use self::rows::RowFormat;
use self::table::Column;
use crate::CliError;
use crate::error::Exit;
use crate::style::Style;
use crate::terminal::Terminal;

/// The commands that have the formats `csv` and `jsonl`.
const COMMANDS_WITH_ROWS: [&str; 4] = [
    "tandem call list",
    "tandem call feed",
    "tandem stats",
    "tandem project usage",
];

/// The format of results and errors.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug, ValueEnum)]
pub(crate) enum Format {
    #[default]
    Table,
    Wide,
    Json,
    Yaml,
    // Only the help pages of the commands that have these two name them.
    #[value(hide = true)]
    Csv,
    #[value(hide = true)]
    Jsonl,
}

/// Output options.
#[derive(Clone, Default, Debug, Args)]
pub struct Output {
    /// Format of results and errors; wide adds columns and shortens nothing
    #[arg(
        short = 'o',
        long = "output",
        value_name = "FORMAT",
        help_heading = "Output"
    )]
    output_format: Option<Format>,
    /// Short for --output json
    #[arg(short = 'j', long, help_heading = "Output")]
    json: bool,
}

impl Output {
    /// Finds the format in arguments that may be invalid otherwise.
    pub fn find_in(arguments: &[OsString]) -> Self {
        let mut output = Self::default();
        let mut words = arguments.iter().filter_map(|word| word.to_str());
        while let Some(word) = words.next() {
            output.json |= matches!(word, "--json" | "-j");
            let name = match word
                .strip_prefix("--output")
                .or_else(|| word.strip_prefix("-o"))
            {
                Some("") => words.next().unwrap_or_default(),
                Some(attached) => attached.trim_start_matches('='),
                None => continue,
            };
            output.output_format = Format::from_str(name, false).ok();
        }
        output
    }

    pub(crate) fn format(&self) -> Format {
        let short = self.json.then_some(Format::Json);
        self.output_format.or(short).unwrap_or_default()
    }

    /// Whether the output is for people.
    pub fn is_text(&self) -> bool {
        matches!(self.format(), Format::Table | Format::Wide)
    }

    /// Whether errors are for people. A table of rows has no form for an error.
    pub fn has_text_errors(&self) -> bool {
        !matches!(self.format(), Format::Json | Format::Yaml)
    }

    /// `None` unless the format has one line for each row.
    pub(crate) fn row_format(&self) -> Option<RowFormat> {
        match self.format() {
            Format::Csv => Some(RowFormat::Csv),
            Format::Jsonl => Some(RowFormat::Jsonl),
            Format::Table | Format::Wide | Format::Json | Format::Yaml => None,
        }
    }

    /// Checks the format of a command such as `tandem rule get`. Call it before the command changes anything.
    ///
    /// # Errors
    /// If the command lacks the format.
    pub fn check_for(&self, command: &str) -> Result<(), CliError> {
        if self.row_format().is_some() && !COMMANDS_WITH_ROWS.contains(&command) {
            return Err(no_rows(&format!("`{command}`")));
        }
        Ok(())
    }

    /// Writes the fault of a command such as `tandem rule get` to standard error, and returns the exit code.
    pub fn report(&self, error: &CliError, command: &str) -> Exit {
        let exit = error.exit();
        // A closed pipe is not an error, and a difference has been printed already.
        if matches!(exit, Exit::Ok | Exit::Difference) {
            return exit;
        }
        let remedy = error
            .remedy(command)
            .unwrap_or_else(|| format!("see `{command} --help` for options and examples"));
        if self.has_text_errors() {
            Style::Bad.report("error", error);
            Style::Bold.report("next", &remedy);
        } else {
            // A closed standard error leaves nowhere to report to.
            let _ = show(
                self,
                &error.to_json(&remedy),
                &mut Terminal::stderr(),
                Value::to_string,
            );
        }
        exit
    }

    /// Renders a table. The wide format adds the columns in `wide`, and has whole cells and exact times.
    pub(crate) fn table<Row>(
        &self,
        columns: &[Column<Row>],
        wide: &[Column<Row>],
        items: &[Row],
    ) -> String {
        table::Table::new(self.format(), columns, wide).render(items)
    }
}

/// Writes a result in the requested format; `render` makes the text for people.
///
/// # Errors
/// [`CliError::Write`] if `out` takes no more.
pub fn show(
    output: &Output,
    answer: &Value,
    out: &mut dyn Write,
    render: impl FnOnce(&Value) -> String,
) -> Result<(), CliError> {
    let text = match output.format() {
        Format::Json => format!("{answer:#}\n"),
        Format::Yaml => yaml::to_string(answer),
        Format::Table | Format::Wide => render(answer),
        Format::Csv | Format::Jsonl => return Err(no_rows("this command")),
    };
    Ok(out.write_all(text.as_bytes())?)
}

/// Like [`show`], for one of several results: a line of JSON, or a YAML document.
pub(crate) fn show_item(
    output: &Output,
    item: &Value,
    out: &mut dyn Write,
    render: impl FnOnce(&Value) -> String,
) -> Result<(), CliError> {
    let text = match output.format() {
        Format::Json | Format::Jsonl => format!("{item}\n"),
        Format::Yaml => format!("---\n{}", yaml::to_string(item)),
        Format::Table | Format::Wide => render(item),
        Format::Csv => return Err(no_rows("this command")),
    };
    out.write_all(text.as_bytes())?;
    Ok(out.flush()?)
}

fn no_rows(command: &str) -> CliError {
    CliError::new(
        format!("{command} has neither --output csv nor --output jsonl"),
        format!(
            "write -o json, -o yaml, -o table or -o wide; only `{}` have csv and jsonl",
            COMMANDS_WITH_ROWS.join("`, `")
        ),
    )
}
