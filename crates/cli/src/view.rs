//! Shows a result once, or again whenever it changes.

use std::io::{self, Write};
use std::time::Duration;

use clap::Args;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Method, Received};
use crate::gaps::warn_of_problems;
use crate::output::rows::RowFormat;
use crate::output::{Output, show, show_item};
use crate::style::{Style, is_interactive};
use crate::terminal::control_sequence;

const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Fields that differ in every response, and so are no change.
const VOLATILE: [&str; 6] = [
    "round_trip_ms",
    "clock_skew_ms",
    "listed_at",
    "heard_ms",
    "staleness_ms",
    "cpu_permille",
];

/// Options of the commands that only read.
#[derive(Clone, Debug, Args)]
pub struct View {
    /// Keep running, and print the result again when it changes
    #[arg(short, long)]
    pub(crate) watch: bool,
    #[command(flatten)]
    pub(crate) common: Common,
}

/// A result that the JSON and YAML formats can print.
pub(crate) trait AsJson {
    fn as_json(&self) -> &Value;
}

impl AsJson for Value {
    fn as_json(&self) -> &Value {
        self
    }
}

impl<T> AsJson for Received<T> {
    fn as_json(&self) -> &Value {
        self.json()
    }
}

impl View {
    /// Shows the response to one request.
    pub(crate) fn show<Req: Serialize, Res: DeserializeOwned + Default>(
        &self,
        method: &Method<Req, Res>,
        request: &Req,
        out: &mut dyn Write,
        render: impl Fn(&Output, &Received<Res>) -> String,
    ) -> Result<(), CliError> {
        self.show_with(|| Ok(self.client()?.call(method, request)?), out, render)
    }

    /// Each poll needs a new client, because tokens expire.
    pub(crate) fn client(&self) -> Result<Client, CliError> {
        Ok(Client::new(&self.common.connection)?)
    }

    /// The format, if it has one line for each row. Fails with `--watch`, whose results would run together.
    pub(crate) fn row_format(&self) -> Result<Option<RowFormat>, CliError> {
        let format = self.common.output.row_format();
        if format.is_some() && self.watch {
            return Err(CliError::new(
                "--watch has neither --output csv nor --output jsonl",
                "leave out --watch, or write -o json",
            ));
        }
        Ok(format)
    }

    /// Shows the result of `fetch`. While watching, a terminal is redrawn, and other readers get each new result.
    pub(crate) fn show_with<T: AsJson>(
        &self,
        fetch: impl Fn() -> Result<T, CliError>,
        out: &mut dyn Write,
        render: impl Fn(&Output, &T) -> String,
    ) -> Result<(), CliError> {
        self.show_and_return(fetch, out, render).map(drop)
    }

    /// Like [`Self::show_with`], and returns the result if it is not watched.
    pub(crate) fn show_and_return<T: AsJson>(
        &self,
        fetch: impl Fn() -> Result<T, CliError>,
        out: &mut dyn Write,
        render: impl Fn(&Output, &T) -> String,
    ) -> Result<T, CliError> {
        let output = &self.common.output;
        // Only later polls are retried, so that a wrong URL fails at once.
        let mut answer = fetch()?;
        if !self.watch {
            show(output, answer.as_json(), out, |_| render(output, &answer))?;
            warn_of_problems(answer.as_json());
            return Ok(answer);
        }
        let redraws = output.is_text() && is_interactive(&io::stdout());
        let mut shown = None;
        loop {
            let state = Some(without_volatile(answer.as_json()));
            // A terminal is redrawn even without a change, because the ages in it grow.
            if redraws || shown != state {
                show_item(output, answer.as_json(), out, |_| {
                    let text = render(output, &answer);
                    if redraws {
                        // Moves the cursor home, and erases the screen.
                        control_sequence("H") + &control_sequence("J") + &text
                    } else {
                        text + "\n"
                    }
                })?;
                // The redraw has erased the warning that the client has printed.
                if redraws {
                    warn_if_partial(answer.as_json());
                }
                warn_of_problems(answer.as_json());
            }
            shown = state;
            answer = poll(&fetch)?;
        }
    }
}

/// Fetches after [`POLL_INTERVAL`]. While the node is away, as in a restart, this repeats until the user ends the command.
pub(crate) fn poll<T>(mut fetch: impl FnMut() -> Result<T, CliError>) -> Result<T, CliError> {
    let mut has_warned = false;
    loop {
        std::thread::sleep(POLL_INTERVAL);
        match fetch() {
            Err(CliError::Client(error)) if error.is_transient() => {
                if !std::mem::replace(&mut has_warned, true) {
                    Style::Warn.report("warning", format!("{error}; trying again"));
                }
            }
            outcome => return outcome,
        }
    }
}

/// Reads the JSON, because the field has this name in every response that is gathered from several nodes.
fn warn_if_partial(answer: &Value) {
    if let Some(count @ 1..) = answer["unreachable_nodes"].as_u64() {
        Style::Warn.report(
            "warning",
            format!("{count} of the nodes did not answer: see `tandem cluster status`"),
        );
    }
}

fn without_volatile(value: &Value) -> Value {
    match value {
        Value::Object(fields) => {
            let stable = fields
                .iter()
                .filter(|(key, _)| !VOLATILE.contains(&key.as_str()));
            stable
                .map(|(key, value)| (key, without_volatile(value)))
                .collect()
        }
        Value::Array(items) => items.iter().map(without_volatile).collect(),
        Value::Null | Value::Bool(_) | Value::Number(_) | Value::String(_) => value.clone(),
    }
}
