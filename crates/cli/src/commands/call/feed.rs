//! `tandem call feed`: prints the calls that have ended since its last run.

use std::fs::File;
use std::io::{self, Write};
use std::os::fd::AsFd as _;
use std::path::PathBuf;

use clap::Args;
use serde_json::Value;
use tandem_wire::admin::{Call, CallFeedItem, GetCallFeedRequest, GetCallFeedResponse};

use super::cursor_file::CursorFile;
use super::{csv_columns, list};
use crate::CliError;
use crate::args::Common;
use crate::client::renewing::RenewingClient;
use crate::client::{ClientError, Received, field, methods};
use crate::gaps::{Completeness, Gaps, warn_of_problems};
use crate::output::rows::{self, CsvColumn, RowWriter};
use crate::output::table::{Table, plain};
use crate::output::{Output, show_item};
use crate::style::Style;
use crate::view::poll;

type Page = Received<GetCallFeedResponse>;

/// Arguments of `call feed`.
#[derive(Debug, Args)]
#[command(mut_arg("output_format", rows::with_help))]
pub struct FeedArgs {
    /// File that keeps the position between runs; a new file begins with the oldest record
    #[arg(long, value_name = "FILE")]
    cursor: PathBuf,
    /// Include the calls of all projects; only for admins of the default project
    #[arg(long)]
    all_projects: bool,
    /// Keep running, and print further calls as they end
    #[arg(short, long)]
    follow: bool,
    #[command(flatten)]
    completeness: Completeness,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(args: &FeedArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let mut reader = Reader {
        client: RenewingClient::new(&args.common.connection)?,
        file: CursorFile::open(&args.cursor)?,
        all_projects: args.all_projects,
        printer: Printer::new(args, out),
    };
    if args.follow {
        reader.follow()
    } else {
        reader.catch_up(&args.completeness)
    }
}

struct Reader<'a> {
    client: RenewingClient<'a>,
    file: CursorFile,
    all_projects: bool,
    printer: Printer<'a>,
}

impl Reader<'_> {
    fn catch_up(&mut self, completeness: &Completeness) -> Result<(), CliError> {
        let mut has_losses = false;
        let last = loop {
            let page = self.fetch()?;
            self.deliver(&page)?;
            has_losses |= !page.losses.is_empty();
            if !page.has_more {
                break page;
            }
        };
        // Only the last page counts, because the cursor does not pass calls that were held back.
        let gaps = Gaps::new(last.unreachable_nodes, &last.problems);
        completeness.check(&gaps, "the feed")?;
        if has_losses {
            return completeness.reject(
                "the feed is incomplete: calls may be missing for good, and the next run continues after the gap".to_owned(),
                "compare with your carrier's records",
            );
        }
        Ok(())
    }

    fn follow(&mut self) -> Result<(), CliError> {
        // Only later requests are retried, so that a wrong URL fails at once.
        let mut page = self.fetch()?;
        let mut problems = Vec::new();
        loop {
            self.deliver(&page)?;
            if page.problems != problems {
                warn_of_problems(page.json());
                problems.clone_from(&page.problems);
            }
            page = match page.has_more.then(|| self.fetch()) {
                Some(Ok(next)) => next,
                Some(Err(_)) | None => poll(|| self.fetch())?,
            };
        }
    }

    fn fetch(&mut self) -> Result<Page, CliError> {
        let request = GetCallFeedRequest {
            cursor: self.file.cursor().to_owned(),
            all_projects: self.all_projects,
            ..GetCallFeedRequest::default()
        };
        match self
            .client
            .current()?
            .call(&methods::GET_CALL_FEED, &request)
        {
            Err(ClientError::Refused { message, meta, .. })
                if meta.get("field").is_some_and(|field| field == "cursor") =>
            {
                Err(self.file.rejected(&message))
            }
            page => Ok(page?),
        }
    }

    /// Stores the cursor last, so that the next run repeats a page after any failure.
    fn deliver(&mut self, page: &Page) -> Result<(), CliError> {
        if !page.items.is_empty() {
            self.printer.print(&field!(page.items).into_items())?;
            sync_stdout()?;
        }
        for loss in &page.losses {
            Style::Warn.report("warning", format!("the feed has a gap: {}", plain(loss)));
        }
        self.file.store(&page.cursor)
    }
}

/// Prints items as `call list` prints calls. The titles come with the first item, so a run without any prints nothing.
struct Printer<'a> {
    output: &'a Output,
    out: &'a mut dyn Write,
    table: Table<Call>,
    columns: Vec<CsvColumn<Call>>,
    has_titles: bool,
}

impl<'a> Printer<'a> {
    fn new(args: &'a FeedArgs, out: &'a mut dyn Write) -> Self {
        let output = &args.common.output;
        Self {
            output,
            out,
            table: list::table(output, args.all_projects).with_widths(list::USUAL_WIDTHS),
            columns: csv_columns::columns(args.all_projects),
            has_titles: false,
        }
    }

    fn print(&mut self, items: &[Received<CallFeedItem>]) -> Result<(), CliError> {
        let calls = items
            .iter()
            .map(|item| item.call.clone().unwrap_or_default());
        let lines = items.iter().map(flattened);
        if let Some(format) = self.output.row_format() {
            let mut writer = if std::mem::replace(&mut self.has_titles, true) {
                RowWriter::resume(format, &self.columns, self.out)
            } else {
                RowWriter::begin(format, &self.columns, self.out)?
            };
            for (call, line) in calls.zip(lines) {
                writer.write(&call, &line)?;
            }
            writer.flush()?;
        } else if self.output.is_text() {
            let calls: Vec<_> = calls.collect();
            self.out.write_all(self.table.render(&calls).as_bytes())?;
        } else {
            for line in lines {
                show_item(self.output, &line, self.out, Value::to_string)?;
            }
        }
        Ok(self.out.flush()?)
    }
}

/// The JSON of an item's call, with the item's `kind` as a further field.
fn flattened(item: &Received<CallFeedItem>) -> Value {
    let mut call = field!(item.call).into_json();
    call["kind"] = item.kind.as_str().into();
    call
}

/// Output that is redirected to a file must reach the disk before the cursor does, or a power cut would lose calls.
fn sync_stdout() -> io::Result<()> {
    let stdout = File::from(io::stdout().as_fd().try_clone_to_owned()?);
    if stdout.metadata()?.is_file() {
        stdout.sync_data()?;
    }
    Ok(())
}
