//! Lists calls, or follows them as they change.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::io::Write;
use std::num::NonZeroU32;

use chrono::{DateTime, TimeDelta, Utc};
use clap::Args;
use serde_json::Value;
use tandem_wire::admin::{Call, ListCallsRequest, ListCallsResponse};

use crate::Fault;
use crate::age::{from_timestamp, now, parse_time, span, to_timestamp};
use crate::client::{Received, field, methods, set_field};
use crate::names::Named;
use crate::output::show_item;
use crate::output::table::{Cell, Column, Table};
use crate::progress::Progress;
use crate::style::Style;
use crate::view::{View, poll};

/// The size of a page when all pages are read.
const BULK_PAGE: u32 = 2_000;
/// Polls overlap by this time, so that no call of a node with a slow clock is missed.
const CLOCK_SKEW: TimeDelta = TimeDelta::seconds(5);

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

/// Widths that fit the first columns of most calls, so that `--follow` rarely has to widen them and repeat the titles.
const USUAL_WIDTHS: &[usize] = &[16, 7, 13, 13, 12, 6, 18];

const WIDE: &[Column<Call>] = &[
    ("DIRECTION", |call| Cell::text(&call.direction)),
    ("TRUNK", |call| Cell::text(&call.trunk_id)),
    ("RULE", |call| Cell::text(&call.rule_id)),
    ("NODE", |call| Cell::text(&call.node_id)),
    ("PEER", |call| Cell::text(&call.source)),
    ("CODEC", |call| Cell::text(&call.codec)),
];

/// Arguments of `call list`.
#[derive(Debug, Args)]
pub struct ListArgs {
    #[command(flatten)]
    query: Query,
    /// Read all pages
    #[arg(long, conflicts_with = "limit")]
    all: bool,
    /// Keep running, and print a line when a call begins, is answered or ends
    #[arg(short, long, conflicts_with_all = ["watch", "page_token", "until"])]
    follow: bool,
    #[command(flatten)]
    view: View,
}

/// Fields of the request.
#[derive(Debug, Args)]
struct Query {
    /// Only calls in this state
    #[arg(long = "state", alias = "which", value_name = "STATE")]
    #[arg(value_parser = ["live", "ringing", "active", "ended", "all"])]
    which: Option<String>,
    /// Only calls in this direction
    #[arg(long, value_parser = ["inbound", "outbound"])]
    direction: Option<String>,
    /// Only callers whose number contains this
    #[arg(long, value_name = "NUMBER")]
    from: Option<String>,
    /// Only called numbers that contain this
    #[arg(long, value_name = "NUMBER")]
    to: Option<String>,
    /// Only calls of this trunk
    #[arg(long = "trunk", value_name = "NAME|ID")]
    trunk_id: Option<String>,
    /// Only calls of this dispatch rule
    #[arg(long = "rule", value_name = "NAME|ID")]
    rule_id: Option<String>,
    /// Only calls in this room
    #[arg(long = "room", value_name = "ROOM")]
    room_name: Option<String>,
    /// Only calls that were rejected or ended for this reason, such as no-trunk
    #[arg(long, value_name = "CODE")]
    reason: Option<String>,
    /// Only calls at this gateway
    #[arg(long = "node", value_name = "ID")]
    node_id: Option<u64>,
    /// Omit calls that ended before this age or time, such as 10m
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    since: Option<DateTime<Utc>>,
    /// Omit calls that started after this age or time
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<DateTime<Utc>>,
    /// Calls on a page
    #[arg(long, default_value_t = 100)]
    limit: u32,
    /// Continue after the page that printed this token
    #[arg(long = "page", alias = "page-token", value_name = "TOKEN")]
    page_token: Option<String>,
}

impl Query {
    fn to_wire(&self) -> ListCallsRequest {
        ListCallsRequest {
            which: self.which.clone().unwrap_or_default(),
            direction: self.direction.clone().unwrap_or_default(),
            from: self.from.clone().unwrap_or_default(),
            to: self.to.clone().unwrap_or_default(),
            trunk_id: self.trunk_id.clone().unwrap_or_default(),
            rule_id: self.rule_id.clone().unwrap_or_default(),
            room_name: self.room_name.clone().unwrap_or_default(),
            reason: self.reason.clone().unwrap_or_default(),
            node_id: self.node_id.unwrap_or_default(),
            since: self.since.map(to_timestamp),
            until: self.until.map(to_timestamp),
            limit: self.limit,
            page_token: self.page_token.clone().unwrap_or_default(),
            ..ListCallsRequest::default()
        }
    }
}

pub(super) fn run(args: &ListArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let view = &args.view;
    let mut request = args.query.to_wire();
    request.trunk_id = Named::TRUNK.id(&view.common.connection, &request.trunk_id)?;
    request.rule_id = Named::RULE.id(&view.common.connection, &request.rule_id)?;
    let fetch = || {
        if args.all {
            Progress::during("reading calls", || all_pages(view, &request))
        } else {
            Ok(view.client()?.call(&methods::LIST_CALLS, &request)?)
        }
    };
    if args.follow {
        return follow(view, fetch()?, request, out);
    }
    let last = view.show_and_return(fetch, out, |output, page| {
        output.table(COLUMNS, WIDE, &page.calls)
    })?;
    let token = &last.next_page_token;
    if !token.is_empty() && view.common.output.is_text() {
        Style::Dim.report("more calls", format!("add --all, or --page {token}"));
    }
    Ok(())
}

/// Joins all pages into one response.
fn all_pages(
    view: &View,
    request: &ListCallsRequest,
) -> Result<Received<ListCallsResponse>, Fault> {
    let client = view.client()?;
    let mut request = ListCallsRequest {
        limit: BULK_PAGE,
        ..request.clone()
    };
    // The result keeps the time of the first page, so that `follow` misses no call that changes between two pages.
    let mut all = client.call(&methods::LIST_CALLS, &request)?;
    let mut calls = field!(all.calls).into_items();
    while !all.next_page_token.is_empty() {
        request.page_token.clone_from(&all.next_page_token);
        let page = client.call(&methods::LIST_CALLS, &request)?;
        calls.extend(field!(page.calls).into_items());
        set_field!(all.next_page_token, field!(page.next_page_token));
        // The result is incomplete if any page is.
        if page.unreachable_nodes != 0 {
            set_field!(all.unreachable_nodes, field!(page.unreachable_nodes));
        }
    }
    // Pages are not in order of time: a node defers refused calls to later pages, so that a scan hides no real call.
    calls.sort_by_cached_key(|call| Reverse(time(&call.started_at)));
    set_field!(all.calls, calls.into_iter().collect());
    Ok(all)
}

/// Prints the first page, oldest first, then each call whose state has changed since the last poll.
fn follow(
    view: &View,
    mut page: Received<ListCallsResponse>,
    mut request: ListCallsRequest,
    out: &mut dyn Write,
) -> Result<(), Fault> {
    let output = &view.common.output;
    let mut table = Table::new(output.format(), COLUMNS, WIDE).with_widths(USUAL_WIDTHS);
    let key = |call: &Call| (call.call_id.clone(), call.state.clone());
    let began = page.listed_at.and_then(from_timestamp);
    let mut known = HashSet::new();
    let mut not_before = None;
    loop {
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

fn last_change(call: &Call) -> Option<DateTime<Utc>> {
    time(&call.ended_at)
        .or_else(|| time(&call.answered_at))
        .or_else(|| time(&call.started_at))
}

/// The time since the answer; `None` for a call that was not answered.
fn duration(call: &Call) -> Option<String> {
    let end = time(&call.ended_at).unwrap_or_else(now);
    Some(span(end - time(&call.answered_at)?))
}

/// A record has an empty text for a time that the call has not reached.
fn time(text: &str) -> Option<DateTime<Utc>> {
    text.parse().ok()
}
