//! `tandem events` and `tandem watch`.

use std::io::Write;
use std::thread::sleep;
use std::time::Duration;

use clap::Args;
use serde_json::{Value, json};

use super::pages::HISTORY;
use super::selector::Selector;
use super::{parse_point, revision_of};
use crate::Fault;
use crate::args::Common;
use crate::client::{Client, ClientError};
use crate::output::show_item;
use crate::output::table::{Column, Table, items};
use crate::style::Style;

/// The number of past revisions to show by default.
const RECENT: usize = 20;
/// A node that restarts has a minute to come back.
const MAX_RETRIES: u32 = 60;
const RETRY_PAUSE: Duration = Duration::from_secs(1);

const COLUMNS: &[Column] = &[
    ("REVISION", "revision"),
    ("AGE", "recorded_at"),
    ("ACTOR", "actor"),
    ("ACTION", "action"),
    ("KIND", "kind"),
    ("ID", "id"),
    ("NAME", "name"),
    ("COMMENT", "comment"),
];
const WIDE: &[Column] = &[
    ("IDENTITY", "identity"),
    ("SOURCE", "source"),
    ("FIELDS", "fields"),
];

/// Options of `tandem events` and `tandem watch`.
#[derive(Debug, Args)]
pub struct EventsArgs {
    #[command(flatten)]
    selector: Selector,
    /// Begin with this revision; 0 or 1 for the whole log [default: the last 20 revisions]
    #[arg(long, value_name = "REVISION", conflicts_with = "since")]
    from: Option<u64>,
    /// Begin after this revision, time or age
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    since: Option<String>,
    /// Wait for new events, as `tandem watch` always does
    #[arg(short, long, visible_alias = "watch", short_alias = 'w')]
    follow: bool,
    #[command(flatten)]
    common: Common,
}

/// Prints each revision once and in order.
struct Feed<'a> {
    common: &'a Common,
    /// The fields of a request that select objects.
    selection: Value,
    table: Table,
    /// The last revision that was printed or skipped.
    seen: u64,
    out: &'a mut dyn Write,
}

pub(crate) fn watch(args: EventsArgs, out: &mut dyn Write) -> Result<(), Fault> {
    run(
        &EventsArgs {
            follow: true,
            ..args
        },
        out,
    )
}

pub(crate) fn run(args: &EventsArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let mut feed = Feed {
        common: &args.common,
        selection: args.selector.add_to(json!({}))?,
        table: Table::new(args.common.output.format(), COLUMNS, WIDE),
        seen: 0,
        out,
    };
    let after = match (args.from, &args.since) {
        (Some(from), _) => from.saturating_sub(1).to_string(),
        (None, Some(since)) => since.clone(),
        (None, None) => feed.before_recent()?.to_string(),
    };
    feed.print_after(&after)?;
    if args.follow { feed.follow() } else { Ok(()) }
}

impl Feed<'_> {
    fn before_recent(&self) -> Result<u64, Fault> {
        let recent = HISTORY.all(&self.common.connection, self.selection.clone(), RECENT)?;
        let oldest = items(&recent["entries"]).last().map_or(0, revision_of);
        Ok(oldest.saturating_sub(1))
    }

    fn print_after(&mut self, point: &str) -> Result<(), Fault> {
        let Common { connection, output } = self.common;
        let mut request = self.selection.clone();
        request["after"] = point.into();
        request["oldest_first"] = true.into();
        request["all_changes"] = true.into();
        let last = HISTORY.each(connection, request, 0, |page| {
            let entries = items(&page["entries"]);
            if output.is_text() {
                let rows: Vec<_> = entries.iter().flat_map(rows).collect();
                write!(self.out, "{}", self.table.render(&rows))?;
            } else {
                for entry in entries {
                    show_item(output, entry, self.out, Value::to_string)?;
                }
            }
            self.seen = entries.last().map_or(self.seen, revision_of);
            Ok(self.out.flush()?)
        })?;
        self.seen = revision_of(&last);
        Ok(())
    }

    fn follow(&mut self) -> Result<(), Fault> {
        let mut failures = 0;
        loop {
            let seen = self.seen.to_string();
            match self.wait().and_then(|()| self.print_after(&seen)) {
                Ok(()) => failures = 0,
                Err(Fault::Client(ClientError::Refused { meta, .. }))
                    if meta.contains_key("wait_revision") =>
                {
                    failures = 0
                }
                Err(Fault::Client(error)) if is_temporary(&error) => {
                    failures += 1;
                    if failures > MAX_RETRIES {
                        let remedy = format!("continue with --from {} at any node", self.seen + 1);
                        return Err(Fault::new(error.to_string(), remedy));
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
    fn wait(&self) -> Result<(), Fault> {
        Client::new(&self.common.connection)?
            .with_header("tandem-wait-revision", (self.seen + 1).to_string())
            .admin("ListHistory", &json!({"until": "0"}))?;
        Ok(())
    }
}

fn is_temporary(error: &ClientError) -> bool {
    matches!(
        error,
        ClientError::Unreachable { .. } | ClientError::NotTwirp { .. }
    ) || matches!(error, ClientError::Refused { code, .. } if code == "unavailable")
}

/// A row for each change of a revision.
fn rows(entry: &Value) -> impl Iterator<Item = Value> {
    items(&entry["changes"]).iter().map(move |change| {
        let cell = |(_, path): &Column| (*path, change.get(path).unwrap_or(&entry[path]).clone());
        let mut row: Value = COLUMNS.iter().chain(WIDE).map(cell).collect();
        row["fields"] = items(&change["fields"])
            .iter()
            .map(|field| field["path"].clone())
            .collect();
        row
    })
}
