//! `tandem what-if`: replays recorded calls against the objects in some files, and lists those that would change.

use std::io::Write;

use jiff::Timestamp;
use tandem_wire::admin::{CallRouting, ChangedCall, WhatIfRequest, WhatIfResponse};

use super::call_path::{destination, targets};
use crate::CliError;
use crate::age::{parse_time, to_timestamp};
use crate::args::Common;
use crate::client::{Client, methods, to_json};
use crate::files::draft_args::DraftArgs;
use crate::gaps::Gaps;
use crate::output::table::{Cell, Column};
use crate::output::{Output, show};
use crate::progress::Progress;

const COLUMNS: &[Column<ChangedCall>] = &[
    ("CALL", |call| Cell::text(&call.call_id)),
    ("AGE", |call| Cell::time(&call.started_at)),
    ("FROM", |call| Cell::text(&call.from)),
    ("TO", |call| Cell::text(&call.to)),
    ("OUTCOME", |call| {
        change(call, |routing| vec![&routing.verdict])
    }),
    ("TRUNK", |call| {
        change(call, |routing| vec![&routing.trunk_name, &routing.trunk_id])
    }),
    ("ROOM", |call| {
        change(call, |routing| vec![&routing.room_name])
    }),
];
/// Shown only if a listed call belongs to another project than the default one.
const PROJECT: Column<ChangedCall> = ("PROJECT", |call| Cell::text(&call.project));
/// Shown only if the path of a listed call would change.
const PATH: Column<ChangedCall> = ("PATH", path_change);
/// Shown only if the destination of a listed call would change.
const DESTINATION: Column<ChangedCall> = ("DESTINATION", destination_change);
const WIDE: &[Column<ChangedCall>] = &[
    ("RULE", |call| {
        change(call, |routing| vec![&routing.rule_name, &routing.rule_id])
    }),
    ("SOURCE", |call| Cell::text(&call.source)),
    ("NODE", |call| Cell::text(&call.node_id)),
];

/// A draft, and the calls to replay against it.
#[derive(Clone, Debug, clap::Args)]
#[command(mut_arg("files", |files| files.required(true)))]
pub struct WhatIfArgs {
    #[command(flatten)]
    draft: DraftArgs,
    /// Only calls since this age, such as 2h, or this time (RFC 3339) [default: all recorded calls]
    #[arg(long, value_name = "AGE|TIME", value_parser = parse_time)]
    since: Option<Timestamp>,
    /// Maximum number of listed calls; all are counted
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    limit: u32,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &WhatIfArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let client = Client::new(&args.common.connection)?;
    let output = &args.common.output;
    let request = WhatIfRequest {
        since: args.since.map(to_timestamp),
        limit: args.limit,
        ..WhatIfRequest::default()
    };
    let report = Progress::during("replaying calls", || {
        args.draft
            .call(&client, &methods::WHAT_IF, to_json(&request))
    })?;
    show(output, report.json(), out, |_| render(&report, output))?;
    // A script must take neither a partial result nor an empty one for "no call changes".
    Gaps::new(report.unreachable_nodes, &report.problems).require_none("the result")?;
    if report.replayed == 0 {
        return Err(nothing_replayed(args.since));
    }
    if report.calls.is_empty() {
        Ok(())
    } else {
        Err(CliError::Difference)
    }
}

fn nothing_replayed(since: Option<Timestamp>) -> CliError {
    const WITHOUT_CALLS: &str =
        "check the files without past calls, with `tandem test -f` or `tandem explain -f`";
    match since {
        Some(since) => CliError::new(
            format!("no call was replayed: no recorded call began at {since:.0} or later"),
            format!("choose an earlier --since, or {WITHOUT_CALLS}"),
        ),
        None => CliError::new(
            "no call was replayed: there were no calls yet, or their records have expired",
            format!("place a call, or {WITHOUT_CALLS}"),
        ),
    }
}

fn render(report: &WhatIfResponse, output: &Output) -> String {
    let WhatIfResponse {
        changed,
        replayed,
        revision,
        calls,
        ..
    } = report;
    if *replayed == 0 {
        // "0 of 0 calls would change" would read as a success.
        return String::new();
    }
    let summary =
        format!("{changed} of {replayed} calls would change, compared with revision {revision}.\n");
    if calls.is_empty() {
        return summary;
    }
    let mut columns = COLUMNS.to_vec();
    if calls.iter().any(|call| !call.project.is_empty()) {
        columns.insert(1, PROJECT);
    }
    if calls.iter().any(changes_path) {
        columns.push(PATH);
    }
    if calls.iter().any(changes_destination) {
        columns.push(DESTINATION);
    }
    let mut text = format!("{}\n{summary}", output.table(&columns, WIDE, calls));
    if *changed as usize != calls.len() {
        text += &format!(
            "The latest {} are listed; --limit shows more.\n",
            calls.len()
        );
    }
    text
}

/// Shows `before → after`, or one value if it stays. All `fields` are compared, and the first with a text is shown.
fn change(call: &ChangedCall, fields: fn(&CallRouting) -> Vec<&str>) -> Cell {
    let before = call.before.as_ref().map(fields).unwrap_or_default();
    let after = call.after.as_ref().map(fields).unwrap_or_default();
    if before == after {
        Cell::text(label(&before))
    } else {
        Cell::text(&format!("{} → {}", label(&before), label(&after)))
    }
}

fn changes_path(call: &ChangedCall) -> bool {
    call.changes.iter().any(|change| change == "path")
}

/// Leaves out the hops that both paths begin with, so that the cell has room for the difference.
fn path_change(call: &ChangedCall) -> Cell {
    let [before, after] = [&call.before, &call.after]
        .map(|routing| routing.as_ref().map_or(&[][..], |routing| &routing.path));
    if !changes_path(call) {
        return Cell::text(label(&[&targets(after)]));
    }
    let common = before
        .iter()
        .zip(after)
        .take_while(|(one, other)| one == other)
        .count();
    let [before, after] = [before, after].map(|path| targets(&path[common..]));
    Cell::text(&format!("{} → {}", label(&[&before]), label(&[&after])))
}

fn changes_destination(call: &ChangedCall) -> bool {
    call.changes.iter().any(|change| change == "destination")
}

/// Leaves out prompts and documents, so that the cell has room for both sides.
fn destination_change(call: &ChangedCall) -> Cell {
    let [before, after] = [&call.before, &call.after].map(|routing| {
        match routing.as_ref().and_then(|one| one.destination.as_ref()) {
            Some(to) if to.kind == "menu" || to.target.trim_start().starts_with('<') => {
                to.kind.clone()
            }
            Some(to) => destination(Some(to)),
            None => "-".to_owned(),
        }
    });
    if before == after && !changes_destination(call) {
        Cell::text(&after)
    } else {
        Cell::text(&format!("{before} → {after}"))
    }
}

fn label<'a>(texts: &[&'a str]) -> &'a str {
    texts.iter().find(|text| !text.is_empty()).unwrap_or(&"-")
}
