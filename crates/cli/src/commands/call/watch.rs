//! `tandem call watch`: prints the stream of call events, and resumes it after an interruption.

use std::io::{self, Write};
use std::num::NonZeroU32;
use std::thread::sleep;
use std::time::Duration;

use clap::Args;
use serde_json::Value;
use tandem_wire::admin::{Call, CallEvent, CallGap, WatchCallsResponse};

use crate::CliError;
use crate::args::Common;
use crate::client::{Client, ClientError, Received};
use crate::output::table::{Cell, Column, Table};
use crate::output::{Output, show_item};
use crate::style::Style;

const RETRY_PAUSE: Duration = Duration::from_secs(1);

const COLUMNS: &[Column<Row>] = &[
    ("ID", |row| Cell::text(&row.call.call_id)),
    ("EVENT", |row| Cell::text(&row.name)),
    ("FROM", |row| Cell::text(&row.call.from)),
    ("TO", |row| Cell::text(&row.call.to)),
    ("ROOM", |row| Cell::text(&row.call.room_name)),
    ("STATUS", |row| {
        Cell::text(&NonZeroU32::new(row.call.final_status))
    }),
    ("REASON", |row| Cell::text(&row.call.reason)),
];

const PROJECT: Column<Row> = ("PROJECT", |row| Cell::text(&row.call.project));

/// Widths that fit most calls, so that the table rarely has to widen its columns and repeat the titles.
const USUAL_WIDTHS: &[usize] = &[16, 8, 13, 13, 12, 6, 18];

const WIDE: &[Column<Row>] = &[
    ("DIRECTION", |row| Cell::text(&row.call.direction)),
    ("NODE", |row| Cell::text(&row.call.node_id)),
    ("TIME", |row| Cell::time(&row.time)),
];

/// Arguments of `call watch`.
#[derive(Debug, Args)]
pub struct WatchArgs {
    /// Continue after the line of JSON that has this resume_token [default: begin now]
    #[arg(long, value_name = "TOKEN", value_parser = parse_token)]
    resume: Option<String>,
    /// Include the calls of all projects; only for admins of the default project
    #[arg(long)]
    all_projects: bool,

    #[command(flatten)]
    common: Common,
}

/// One event in the table.
struct Row {
    /// The kind, and the step if there is one.
    name: String,
    time: Option<tandem_wire::well_known::Timestamp>,
    call: Call,
}

/// Takes the body of server-sent events, and prints each response once it is complete.
struct Printer<'a> {
    output: &'a Output,
    out: &'a mut dyn Write,
    table: Table<Row>,
    resume_token: String,
    has_printed: bool,
    /// The beginning of an event whose end has not arrived.
    partial: Vec<u8>,
    /// The cause of a failed write, which `io::Error` cannot carry.
    error: Option<CliError>,
}

pub(super) fn run(args: &WatchArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let connection = &args.common.connection;
    let mut printer = Printer::new(args, out);
    let mut has_warned = false;
    loop {
        let mut path = format!("/v1/watch/calls?resume_token={}", printer.resume_token);
        if args.all_projects {
            path += "&all_projects=true";
        }
        printer.partial.clear();
        // A node ends the stream when the access token expires, and a new client has a new one.
        match Client::new(connection)?.download(&path, &mut printer) {
            Ok(()) => has_warned = false,
            // Only later requests are retried, so that a wrong URL fails at once.
            Err(error) if printer.has_printed && error.is_transient() => {
                if !std::mem::replace(&mut has_warned, true) {
                    Style::Warn.report("warning", format!("{error}; trying again"));
                }
            }
            Err(error) => return Err(printer.error.unwrap_or_else(|| error.into())),
        }
        sleep(RETRY_PAUSE);
    }
}

impl<'a> Printer<'a> {
    fn new(args: &'a WatchArgs, out: &'a mut dyn Write) -> Self {
        let output = &args.common.output;
        Self {
            output,
            out,
            table: Table::new(output.format(), COLUMNS, WIDE)
                .with_column(args.all_projects.then_some(PROJECT))
                .with_widths(USUAL_WIDTHS),
            resume_token: args.resume.clone().unwrap_or_default(),
            has_printed: false,
            partial: Vec::new(),
            error: None,
        }
    }

    fn print_event(&mut self, event: &[u8]) -> Result<(), CliError> {
        let event = String::from_utf8_lossy(event);
        let field = |name: &str| event.lines().find_map(|line| line.strip_prefix(name));
        // The only named event announces the end of the stream, after which the command resumes anyway.
        let Some(data) = field("data:").filter(|_| field("event:").is_none()) else {
            return Ok(());
        };
        let json: Value = serde_json::from_str(data).map_err(ClientError::Unreadable)?;
        self.print(&Received::decode(json)?)
    }

    fn print(&mut self, response: &Received<WatchCallsResponse>) -> Result<(), CliError> {
        self.resume_token.clone_from(&response.resume_token);
        let is_heartbeat = response.events.is_empty() && response.gaps.is_empty();
        // The first response is printed in any case: it shows that the stream has begun.
        if std::mem::replace(&mut self.has_printed, true) && is_heartbeat {
            return Ok(());
        }
        if self.output.is_text() {
            response.gaps.iter().for_each(warn);
        }
        show_item(self.output, response.json(), self.out, |_| {
            let rows: Vec<_> = response.events.iter().map(row).collect();
            self.table.render(&rows)
        })
    }
}

impl Write for Printer<'_> {
    fn write(&mut self, chunk: &[u8]) -> io::Result<usize> {
        self.partial.extend_from_slice(chunk);
        while let Some(end) = self.partial.windows(2).position(|pair| pair == b"\n\n") {
            let event: Vec<_> = self.partial.drain(..end + 2).collect();
            if let Err(error) = self.print_event(&event) {
                self.error = Some(error);
                return Err(io::ErrorKind::Other.into());
            }
        }
        Ok(chunk.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

fn row(event: &CallEvent) -> Row {
    Row {
        name: format!("{} {}", event.kind, event.step)
            .trim_end()
            .to_owned(),
        time: event.event_time,
        call: event.call.clone().unwrap_or_default(),
    }
}

fn warn(gap: &CallGap) {
    let CallGap {
        node_id, reason, ..
    } = gap;
    let text = format!(
        "events of node {node_id} may be missing ({reason}): see `tandem call list --node {node_id}`"
    );
    Style::Warn.report("warning", text);
}

/// The token becomes a part of a URL.
fn parse_token(text: &str) -> Result<String, &'static str> {
    let is_base64url = |letter: char| letter.is_ascii_alphanumeric() || "-_".contains(letter);
    if text.chars().all(is_base64url) {
        return Ok(text.to_owned());
    }
    Err("write the resume_token of a line of `tandem call watch -o json`")
}
