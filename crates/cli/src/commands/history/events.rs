//! `tandem history events` and `tandem history watch`: one row for each change of an object, oldest first.

use std::io::Write;
use std::thread::sleep;
use std::time::Duration;

use clap::Args;
use serde_json::Value;
use tandem_wire::admin::{HistoryEntry, ListHistoryRequest, ObjectChange};

use super::parse_point;
use super::selector::{Selection, Selector};
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, ClientError, methods};
use crate::output::show_item;
use crate::output::table::{Cell, Column, Table};
use crate::pages;
use crate::style::Style;

/// The number of past revisions to show by default.
const RECENT: usize = 20;
/// Retries after a lost connection. They give a restarting node a minute to come back.
const MAX_RETRIES: u32 = 60;
const RETRY_PAUSE: Duration = Duration::from_secs(1);

const COLUMNS: &[Column<Event>] = &[
    ("REVISION", |event| Cell::text(&event.entry.revision)),
    ("AGE", |event| Cell::time(&event.entry.recorded_at)),
    ("ACTOR", |event| Cell::text(&event.entry.actor)),
    ("ACTION", |event| Cell::text(&event.change.action)),
    ("KIND", |event| Cell::text(&event.change.kind)),
    ("ID", |event| Cell::text(&event.change.id)),
    ("NAME", |event| Cell::text(&event.change.name)),
    ("COMMENT", |event| Cell::text(&event.entry.comment)),
];
const PROJECT: Column<Event> = ("PROJECT", |event| {
    Cell::text(
        &event
            .change
            .in_project
            .as_ref()
            .or(event.entry.project.as_ref()),
    )
});
const WIDE: &[Column<Event>] = &[
    ("IDENTITY", |event| Cell::text(&event.entry.identity)),
    ("SOURCE", |event| Cell::text(&event.entry.source)),
    ("FIELDS", |event| Cell::text(&changed_paths(&event.change))),
];

/// Options of `tandem history events` and `tandem history watch`.
#[derive(Debug, Args)]
pub(super) struct EventsArgs {
    #[command(flatten)]
    selector: Selector,
    /// Begin with this revision; 0 for the oldest that is kept [default: the last 20 revisions]
    #[arg(long, value_name = "REVISION", conflicts_with = "since")]
    from: Option<u64>,
    /// Begin after this revision, time or age
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    since: Option<String>,
    /// Wait for new events, as `tandem history watch` always does
    #[arg(short, long, visible_alias = "watch", short_alias = 'w')]
    follow: bool,
    /// Include the changes of all projects; only for keys that act in all projects
    #[arg(long)]
    all_projects: bool,

    #[command(flatten)]
    common: Common,
}

/// The change of one object, as a row.
struct Event {
    /// Its revision, without the changes.
    entry: HistoryEntry,
    change: ObjectChange,
}

/// Prints each revision once and in order.
struct Feed<'a> {
    common: &'a Common,
    /// A request that selects the objects, and sets nothing else.
    selection: ListHistoryRequest,
    table: Table<Event>,
    /// The last revision that was printed or skipped.
    seen: u64,
    out: &'a mut dyn Write,
}

pub(super) fn watch(args: EventsArgs, out: &mut dyn Write) -> Result<(), CliError> {
    run(
        &EventsArgs {
            follow: true,
            ..args
        },
        out,
    )
}

pub(super) fn run(args: &EventsArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Selection { kind, id } = args.selector.resolve(&args.common.connection)?;
    let mut feed = Feed {
        common: &args.common,
        selection: ListHistoryRequest {
            kind,
            id,
            all_projects: args.all_projects,
            former_values: true,
            ..ListHistoryRequest::default()
        },
        table: Table::new(args.common.output.format(), COLUMNS, WIDE)
            .with_column(args.all_projects.then_some(PROJECT)),
        seen: 0,
        out,
    };
    let after = match (args.from, &args.since) {
        (Some(0), _) => String::new(),
        // `--from` includes its revision, whereas the API's `after` excludes it.
        (Some(from), _) => from.saturating_sub(1).to_string(),
        (None, Some(since)) => since.clone(),
        (None, None) => feed.before_recent()?.to_string(),
    };
    feed.print_after(&after)?;
    if args.follow { feed.follow() } else { Ok(()) }
}

impl Feed<'_> {
    fn before_recent(&self) -> Result<u64, CliError> {
        let recent = pages::all(&self.common.connection, self.selection.clone(), RECENT)?;
        Ok(recent
            .entries
            .last()
            .map_or(recent.revision, |oldest| oldest.revision.saturating_sub(1)))
    }

    fn print_after(&mut self, point: &str) -> Result<(), CliError> {
        let Common { connection, output } = self.common;
        let request = ListHistoryRequest {
            after: point.to_owned(),
            oldest_first: true,
            all_changes: true,
            ..self.selection.clone()
        };
        let last = pages::each(connection, request, 0, |entries| {
            let newest = entries.last().map_or(self.seen, |entry| entry.revision);
            if output.is_text() {
                let rows: Vec<_> = entries
                    .into_message()
                    .into_iter()
                    .flat_map(events)
                    .collect();
                write!(self.out, "{}", self.table.render(&rows))?;
            } else {
                for entry in entries.into_items() {
                    show_item(output, entry.json(), self.out, Value::to_string)?;
                }
            }
            // If the next page fails, `follow` continues after this one.
            self.seen = newest;
            Ok(self.out.flush()?)
        })?;
        // Later revisions may have changed only objects outside the selection.
        self.seen = last.revision;
        Ok(())
    }

    fn follow(&mut self) -> Result<(), CliError> {
        let mut failures = 0;
        loop {
            let seen = self.seen.to_string();
            match self.wait().and_then(|()| self.print_after(&seen)) {
                Ok(()) => failures = 0,
                // The wait has expired without a new revision, which is not a failure. But an isolated node would miss one.
                Err(CliError::Client(ClientError::Refused { meta, .. }))
                    if meta.contains_key("wait_revision") && !meta.contains_key("isolated") =>
                {
                    failures = 0
                }
                Err(CliError::Client(error)) if is_temporary(&error) => {
                    failures += 1;
                    if failures > MAX_RETRIES {
                        let remedy = format!("continue with --from {} at any node", self.seen + 1);
                        return Err(CliError::new(error.to_string(), remedy));
                    }
                    if failures == 1 {
                        Style::Warn.report("reconnecting", error.to_string());
                    }
                    sleep(RETRY_PAUSE);
                }
                Err(fault) => return Err(fault),
            }
        }
    }

    /// Waits for the next revision. After some seconds without one, the node refuses with `wait_revision`.
    fn wait(&self) -> Result<(), CliError> {
        // Only the wait matters, so the request asks for no revisions.
        let request = ListHistoryRequest {
            until: "0".to_owned(),
            ..ListHistoryRequest::default()
        };
        Client::new(&self.common.connection)?
            .with_header("tandem-wait-revision", (self.seen + 1).to_string())
            .call(&methods::LIST_HISTORY, &request)?;
        Ok(())
    }
}

fn is_temporary(error: &ClientError) -> bool {
    matches!(
        error,
        ClientError::Unreachable { .. } | ClientError::NotTwirp { .. }
    ) || matches!(error, ClientError::Refused { code, .. } if code == "unavailable")
}

fn events(mut entry: HistoryEntry) -> impl Iterator<Item = Event> {
    let changes = std::mem::take(&mut entry.changes);
    changes.into_iter().map(move |change| Event {
        entry: entry.clone(),
        change,
    })
}

fn changed_paths(change: &ObjectChange) -> Vec<&str> {
    change
        .fields
        .iter()
        .map(|field| field.path.as_str())
        .collect()
}
