//! Writes all matching calls as CSV or JSON Lines, with one page in memory at a time.

use std::io::Write;
use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use tandem_wire::admin::{ListCallsRequest, ListCallsResponse};

use super::csv_columns::{COLUMNS, PROJECT};
use crate::CliError;
use crate::client::{Client, Connection, Received, field, methods};
use crate::gaps::Gaps;
use crate::output::rows::{RowFormat, RowWriter};

/// A client's token lasts ten minutes, and an export to a slow reader may take longer.
const MAX_CLIENT_AGE: Duration = Duration::from_secs(300);

/// The pages of a search that are not read yet.
pub(super) struct Pages<'a> {
    connection: &'a Connection,
    client: Client,
    signed_at: Instant,
    request: ListCallsRequest,
    /// The number of calls that may still be read; `None` for all, and 0 after the last page.
    remaining: Option<u32>,
}

impl<'a> Pages<'a> {
    /// `request.limit` is the size of a page, and `limit` that of the whole result.
    pub(super) fn new(
        connection: &'a Connection,
        request: ListCallsRequest,
        limit: Option<NonZeroU32>,
    ) -> Result<Self, CliError> {
        Ok(Self {
            connection,
            client: Client::new(connection)?,
            signed_at: Instant::now(),
            request,
            remaining: limit.map(NonZeroU32::get),
        })
    }

    /// `None` after the last page.
    fn read(&mut self) -> Result<Option<Received<ListCallsResponse>>, CliError> {
        match self.remaining {
            Some(0) => return Ok(None),
            Some(remaining) => self.request.limit = self.request.limit.min(remaining),
            None => {}
        }
        if self.signed_at.elapsed() > MAX_CLIENT_AGE {
            self.client = Client::new(self.connection)?;
            self.signed_at = Instant::now();
        }
        let page = self.client.call(&methods::LIST_CALLS, &self.request)?;
        self.advance(&page);
        Ok(Some(page))
    }

    fn advance(&mut self, page: &ListCallsResponse) {
        let count = u32::try_from(page.calls.len()).unwrap_or(u32::MAX);
        self.request.page_token.clone_from(&page.next_page_token);
        self.remaining = if page.next_page_token.is_empty() {
            Some(0)
        } else {
            self.remaining.map(|left| left.saturating_sub(count))
        };
    }
}

pub(super) fn write(
    mut pages: Pages<'_>,
    format: RowFormat,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    // Read before the titles are written, so that a refused search prints nothing.
    let mut next = pages.read()?;
    let mut columns = COLUMNS.to_vec();
    columns.extend(pages.request.all_projects.then_some(PROJECT));
    let mut writer = RowWriter::begin(format, &columns, out)?;
    let mut gaps = Gaps::default();
    let mut written = 0;
    while let Some(page) = next {
        for call in field!(page.calls).into_items() {
            writer.write(&call, call.json())?;
        }
        writer.flush()?;
        written += page.calls.len();
        gaps.add(Gaps::new(page.unreachable_nodes, &page.problems));
        next = pages.read().map_err(|error| broken_off(written, &error))?;
    }
    gaps.finish_export()
}

fn broken_off(written: usize, cause: &CliError) -> CliError {
    CliError::new(
        format!("the export is incomplete: it broke off after {written} calls: {cause}"),
        "remove the cause, then run the command again",
    )
}
