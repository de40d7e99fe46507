//! Lists calls, or follows them as they change.

use std::collections::HashSet;
use std::io::Write;

use chrono::{DateTime, TimeDelta, Utc};
use clap::Args;
use serde::Serialize;
use serde_json::{Value, json};

use crate::Fault;
use crate::age::{now, parse_time, rfc3339, span};
use crate::input::from_options;
use crate::output::show_item;
use crate::output::table::{Column, Table, items};
use crate::progress::Progress;
use crate::style::Style;
use crate::view::{View, poll, warn_if_partial};

/// The size of a page when all pages are read.
const BULK_PAGE: u32 = 2_000;
/// Polls overlap by this time, so that no call of a node with a slow clock is missed.
const CLOCK_SKEW: TimeDelta = TimeDelta::seconds(5);

const COLUMNS: &[Column] = &[
    ("ID", "call_id"),
    ("STATE", "state"),
    ("FROM", "from"),
    ("TO", "to"),
    ("ROOM", "room_name"),
    ("STATUS", "final_status"),
    ("REASON", "reason"),
    ("DURATION", "duration"),
    ("STARTED", "started_at"),
];

/// The room that the first columns need for most calls.
const USUAL_WIDTHS: &[usize] = &[16, 7, 13, 13, 12, 6, 18];

const WIDE: &[Column] = &[
    ("DIRECTION", "direction"),
    ("TRUNK", "trunk_id"),
    ("RULE", "rule_id"),
    ("NODE", "node_id"),
    ("PEER", "source"),
    ("CODEC", "codec"),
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
#[derive(Debug, Args, Serialize)]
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
    #[arg(long = "trunk", value_name = "ID")]
    trunk_id: Option<String>,
    /// Only calls of this dispatch rule
    #[arg(long = "rule", value_name = "ID")]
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
    since: Option<String>,
    /// Omit calls that started after this age or time
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<String>,
    /// Calls on a page
    #[arg(long, default_value_t = 100)]
    limit: u32,
    /// Continue after the page that printed this token
    #[arg(long = "page", alias = "page-token", value_name = "TOKEN")]
    page_token: Option<String>,
}

pub(super) fn run(args: &ListArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let view = &args.view;
    let request = from_options(&args.query, "tandem.admin.v1.ListCallsRequest")?.into();
    let fetch = || match args.all {
        true => Progress::during("reading calls", || all_pages(view, &request)),
        false => Ok(view.client()?.admin("ListCalls", &request)?),
    };
    if args.follow {
        return follow(view, fetch()?, request, out);
    }
    let last = view.show_and_return(fetch, out, |output, page| {
        output.table(
            COLUMNS,
            WIDE,
            &items(&page["calls"]).iter().map(row).collect::<Vec<_>>(),
        )
    })?;
    if let Some(token) = next_token(&last).filter(|_| view.common.output.is_text()) {
        Style::Dim.report("more calls", format!("add --all, or --page {token}"));
    }
    Ok(())
}

/// Joins all pages into one response.
fn all_pages(view: &View, request: &Value) -> Result<Value, Fault> {
    let (client, mut request) = (view.client()?, request.clone());
    request["limit"] = BULK_PAGE.into();
    let mut answer = client.admin("ListCalls", &request)?;
    let mut calls = items(&answer["calls"]).to_vec();
    while let Some(token) = next_token(&answer) {
        request["page_token"] = token.into();
        let mut page = client.admin("ListCalls", &request)?;
        calls.extend_from_slice(items(&page["calls"]));
        answer["next_page_token"] = page["next_page_token"].take();
        if page["unreachable_nodes"] != 0 {
            answer["unreachable_nodes"] = page["unreachable_nodes"].take();
        }
    }
    calls.sort_by_cached_key(|call| std::cmp::Reverse(time(&call["started_at"])));
    answer["calls"] = calls.into();
    Ok(answer)
}

fn next_token(page: &Value) -> Option<&str> {
    page["next_page_token"]
        .as_str()
        .filter(|token| !token.is_empty())
}

/// Prints the first page, oldest first, then each call whose state has changed since the last poll.
fn follow(
    view: &View,
    mut page: Value,
    mut request: Value,
    out: &mut dyn Write,
) -> Result<(), Fault> {
    let output = &view.common.output;
    let mut table = Table::new(output.format(), COLUMNS, WIDE).with_widths(USUAL_WIDTHS);
    let key = |call: &Value| (call["call_id"].clone(), call["state"].clone());
    let began = time(&page["listed_at"]);
    let (mut known, mut not_before) = (HashSet::new(), None);
    let mut unreachable = json!(0);
    loop {
        let calls = items(&page["calls"]);
        let changed = calls
            .iter()
            .rev()
            .filter(|call| !known.contains(&key(call)) && last_change(call) >= not_before);
        if output.is_text() {
            out.write_all(
                table
                    .render(&changed.map(row).collect::<Vec<_>>())
                    .as_bytes(),
            )?;
        } else {
            for call in changed {
                show_item(output, call, out, Value::to_string)?;
            }
        }
        if unreachable != page["unreachable_nodes"] {
            unreachable = page["unreachable_nodes"].clone();
            warn_if_partial(&page);
        }
        known = calls.iter().map(key).collect();
        // Polls also return the older calls that did not fit on the first page.
        not_before = next_token(&page).and(began);
        request["since"] = time(&page["listed_at"])
            .map(|at| rfc3339(at - CLOCK_SKEW))
            .into();
        page = poll(|| all_pages(view, &request))?;
    }
}

fn last_change(call: &Value) -> Option<DateTime<Utc>> {
    ["ended_at", "answered_at", "started_at"]
        .into_iter()
        .find_map(|key| time(&call[key]))
}

fn time(value: &Value) -> Option<DateTime<Utc>> {
    value.as_str()?.parse().ok()
}

fn row(call: &Value) -> Value {
    let mut row = call.clone();
    let end = time(&call["ended_at"]).unwrap_or_else(now);
    row["duration"] = time(&call["answered_at"])
        .map(|answered| span(end - answered))
        .into();
    row["final_status"] = call["final_status"]
        .as_u64()
        .filter(|status| *status != 0)
        .into();
    row
}
