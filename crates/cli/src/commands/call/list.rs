//! Lists calls, or follows them as they change.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::io::Write;
use std::num::NonZeroU32;

use clap::Args;
use jiff::{SignedDuration, Timestamp};
use serde_json::Value;
use tandem_wire::admin::{Call, ListCallsRequest, ListCallsResponse};

use super::export::{self, Pages};
use super::filter::Filter;
use crate::CliError;
use crate::age::{from_timestamp, now, span, to_timestamp};
use crate::client::renewing::RenewingClient;
use crate::client::{Received, field, methods, set_field};
use crate::gaps::{Completeness, Gaps, warn_of_problems};
use crate::output::rows::{self, RowFormat};
use crate::output::table::{Cell, Column, Table};
use crate::output::{Output, show_item};
use crate::progress::Progress;
use crate::style::Style;
use crate::view::{View, poll};

/// The size of the page if only one is printed.
const DEFAULT_LIMIT: u32 = 100;
/// Polls overlap by this time, so that no call of a node with a slow clock is missed.
const CLOCK_SKEW: SignedDuration = SignedDuration::from_secs(5);

const COLUMNS: &[Column<Call>] = &[
    ("ID", |call| Cell::text(&call.call_id)),
    ("STATE", |call| Cell::text(&call.state)),
    ("FROM", |call| Cell::text(&call.from)),
    ("TO", |call| Cell::text(&call.to)),
    ("ROOM", |call| Cell::text(&call.room_name)),
    ("STATUS", |call| {
        Cell::text(&NonZeroU32::new(call.final_status))
    }),
    ("REASON", |call| Cell::text(&call.reason)),
    ("DURATION", |call| Cell::text(&duration(call))),
    ("STARTED", |call| Cell::time(&call.started_at)),
];

const PROJECT: Column<Call> = ("PROJECT", |call| Cell::text(&call.project));

/// Widths that fit the first columns of most calls, so that `--follow` rarely has to widen them and repeat the titles.
pub(super) const USUAL_WIDTHS: &[usize] = &[16, 7, 13, 13, 12, 6, 18];

const WIDE: &[Column<Call>] = &[
    ("DIRECTION", |call| Cell::text(&call.direction)),
    ("TRUNK", |call| Cell::text(&call.trunk_id)),
    ("RULE", |call| Cell::text(&call.rule_id)),
    ("NODE", |call| Cell::text(&call.node_id)),
    ("PEER", |call| Cell::text(&call.source)),
    ("CODEC", |call| Cell::text(&call.codec)),
    ("FAILURE", |call| Cell::text(&call.failure)),
];

/// Arguments of `call list`.
#[derive(Debug, Args)]
#[command(mut_arg("output_format", rows::with_help))]
pub struct ListArgs {
    #[command(flatten)]
    filter: Filter,
    /// Most calls to print [default: 100, and all with -o csv and -o jsonl]
    #[arg(long)]
    limit: Option<u32>,
    /// Continue after the page that printed this token
    #[arg(long = "page", alias = "page-token", value_name = "TOKEN")]
    page_token: Option<String>,
    /// Read all pages
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    /// Calls in each request, when several pages are read
    #[arg(long, value_name = "COUNT", default_value_t = 2_000, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    page_size: u32,
    /// Keep running, and print a line when a call begins, is answered or ends
    #[arg(short, long, conflicts_with_all = ["watch", "page_token", "until"])]
    follow: bool,
    #[command(flatten)]
    completeness: Completeness,
    #[command(flatten)]
    view: View,
}

pub(super) fn run(args: &ListArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let view = &args.view;
    let row_format = view.row_format()?;
    if args.follow && row_format == Some(RowFormat::Csv) {
        return Err(CliError::new(
            "--follow has no --output csv, because it prints a call several times",
            "leave out --follow, or write -o jsonl",
        ));
    }
    let request = ListCallsRequest {
        limit: args.limit.unwrap_or(DEFAULT_LIMIT),
        page_token: args.page_token.clone().unwrap_or_default(),
        ..args.filter.to_wire(&view.common.connection)?
    };
    let bulk = ListCallsRequest {
        limit: args.page_size,
        with_recordings: !args.follow && row_format.is_some_and(|format| format != RowFormat::Csv),
        ..request.clone()
    };
    if let Some(format) = row_format.filter(|_| !args.follow) {
        let limit = args.limit.and_then(NonZeroU32::new);
        let pages = Pages::new(&view.common.connection, bulk, limit)?;
        return export::write(pages, format, &args.completeness, out);
    }
    let fetch = || {
        if args.all {
            Progress::during("reading calls", || all_pages(view, &bulk))
        } else {
            full_page(view, &request)
        }
    };
    if args.follow {
        return follow(view, fetch()?, bulk, out);
    }
    let last = view.show_and_return(fetch, out, |output, page| {
        table(output, request.all_projects).render(&page.calls)
    })?;
    if args.all {
        let gaps = Gaps::new(last.unreachable_nodes, &last.problems);
        return args.completeness.check(&gaps, "the list");
    }
    let token = &last.next_page_token;
    if !token.is_empty() && view.common.output.is_text() {
        Style::Dim.report("more calls", format!("add --all, or --page {token}"));
    }
    Ok(())
}

pub(super) fn table(output: &Output, all_projects: bool) -> Table<Call> {
    Table::new(output.format(), COLUMNS, WIDE).with_column(all_projects.then_some(PROJECT))
}

/// Follows the tokens of short pages, which a node returns when its search has read enough for one request.
fn full_page(
    view: &View,
    request: &ListCallsRequest,
) -> Result<Received<ListCallsResponse>, CliError> {
    let first = view.client()?.call(&methods::LIST_CALLS, request)?;
    let limit = page_size(request);
    if first.next_page_token.is_empty() || first.calls.len() >= limit as usize {
        return Ok(first);
    }
    Progress::during("searching", || join_pages(view, request, first, limit))
}

fn all_pages(
    view: &View,
    request: &ListCallsRequest,
) -> Result<Received<ListCallsResponse>, CliError> {
    let first = view.client()?.call(&methods::LIST_CALLS, request)?;
    join_pages(view, request, first, u32::MAX)
}

/// Adds further pages to the first one, up to `limit` calls. The result keeps the time of the first page, so that `follow`
/// misses no call that changes between two pages.
fn join_pages(
    view: &View,
    request: &ListCallsRequest,
    mut all: Received<ListCallsResponse>,
    limit: u32,
) -> Result<Received<ListCallsResponse>, CliError> {
    let mut client = RenewingClient::new(&view.common.connection)?;
    let page_size = page_size(request);
    let mut request = request.clone();
    let mut calls = field!(all.calls).into_items();
    while !all.next_page_token.is_empty() && calls.len() < limit as usize {
        let missing = limit - calls.len() as u32;
        request.limit = page_size.min(missing);
        request.page_token.clone_from(&all.next_page_token);
        let page = client.current()?.call(&methods::LIST_CALLS, &request)?;
        calls.extend(field!(page.calls).into_items());
        set_field!(all.next_page_token, field!(page.next_page_token));
        // The result is incomplete if any page is.
        if page.unreachable_nodes != 0 {
            set_field!(all.unreachable_nodes, field!(page.unreachable_nodes));
        }
        if !page.problems.is_empty() {
            set_field!(all.problems, field!(page.problems));
        }
    }
    // Pages are not in order of time: a node defers refused calls to later pages, so that a scan hides no real call.
    calls.sort_by_cached_key(|call| Reverse(time(&call.started_at)));
    set_field!(all.calls, calls.into_iter().collect());
    Ok(all)
}

/// A node takes 0 for its default.
fn page_size(request: &ListCallsRequest) -> u32 {
    NonZeroU32::new(request.limit).map_or(DEFAULT_LIMIT, NonZeroU32::get)
}

/// Prints the first page, oldest first, then each call whose state has changed since the last poll.
fn follow(
    view: &View,
    mut page: Received<ListCallsResponse>,
    mut request: ListCallsRequest,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let output = &view.common.output;
    let mut table = table(output, request.all_projects).with_widths(USUAL_WIDTHS);
    let key = |call: &Call| (call.call_id.clone(), call.state.clone());
    let began = page.listed_at.and_then(from_timestamp);
    let mut known = HashSet::new();
    let mut not_before = None;
    let mut problems = Vec::new();
    loop {
        if page.problems != problems {
            warn_of_problems(page.json());
            problems.clone_from(&page.problems);
        }
        let changed = field!(page.calls)
            .into_items()
            .into_iter()
            .rev()
            .filter(|call| !known.contains(&key(call)) && last_change(call) >= not_before);
        if output.is_text() {
            let calls: Vec<_> = changed.map(Received::into_message).collect();
            out.write_all(table.render(&calls).as_bytes())?;
        } else {
            for call in changed {
                show_item(output, call.json(), out, Value::to_string)?;
            }
        }
        known = page.calls.iter().map(key).collect();
        // The first poll also returns older calls that did not fit on the first page. They are not changes.
        not_before = began.filter(|_| !page.next_page_token.is_empty());
        request.since = page
            .listed_at
            .and_then(from_timestamp)
            .map(|at| to_timestamp(at - CLOCK_SKEW));
        page = poll(|| all_pages(view, &request))?;
    }
}

fn last_change(call: &Call) -> Option<Timestamp> {
    time(&call.ended_at)
        .or_else(|| time(&call.answered_at))
        .or_else(|| time(&call.started_at))
}

/// The time since the answer; `None` for a call that was not answered.
fn duration(call: &Call) -> Option<String> {
    let end = time(&call.ended_at).unwrap_or_else(now);
    Some(span(end.duration_since(time(&call.answered_at)?)))
}

/// A record has an empty text for a time that the call has not reached.
fn time(text: &str) -> Option<Timestamp> {
    text.parse().ok()
}
