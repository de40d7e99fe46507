//! Writes all matching calls as CSV or JSON Lines, with one page in memory at a time.

use std::io::Write;
use std::num::NonZeroU32;

use serde_json::Value;
use tandem_wire::admin::{ListCallsRequest, ListCallsResponse};

use super::csv_columns;
use crate::CliError;
use crate::client::renewing::RenewingClient;
use crate::client::{Connection, methods};
use crate::gaps::{Completeness, Gaps};
use crate::output::rows::{RowFormat, RowWriter};

/// The pages of a search that are not read yet.
pub(super) struct Pages<'a> {
    client: RenewingClient<'a>,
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
            client: RenewingClient::new(connection)?,
            request,
            remaining: limit.map(NonZeroU32::get),
        })
    }

    /// The next page, with its JSON if the format prints that; `None` after the last page.
    fn read(&mut self, format: RowFormat) -> Result<Option<(ListCallsResponse, Value)>, CliError> {
        match self.remaining {
            Some(0) => return Ok(None),
            Some(remaining) => self.request.limit = self.request.limit.min(remaining),
            None => {}
        }
        let client = self.client.current()?;
        let (page, json) = match format {
            RowFormat::Csv => (
                client.call_without_json(&methods::LIST_CALLS, &self.request)?,
                Value::Null,
            ),
            RowFormat::Jsonl => client
                .call(&methods::LIST_CALLS, &self.request)?
                .into_parts(),
        };
        self.advance(&page);
        Ok(Some((page, json)))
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
    completeness: &Completeness,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    // Read before the titles are written, so that a refused search prints nothing.
    let mut next = pages.read(format)?;
    let columns = csv_columns::columns(pages.request.all_projects);
    let mut writer = RowWriter::begin(format, &columns, out)?;
    let mut gaps = Gaps::default();
    let mut written = 0;
    while let Some((page, json)) = next {
        for (index, call) in page.calls.iter().enumerate() {
            writer.write(call, &json["calls"][index])?;
        }
        writer.flush()?;
        written += page.calls.len();
        gaps.add(Gaps::new(page.unreachable_nodes, &page.problems));
        next = pages
            .read(format)
            .map_err(|error| broken_off(written, &error))?;
    }
    completeness.check(&gaps, "the export")
}

fn broken_off(written: usize, cause: &CliError) -> CliError {
    CliError::incomplete(
        format!("the export is incomplete: it broke off after {written} calls: {cause}"),
        "remove the cause, then run the command again",
    )
}
