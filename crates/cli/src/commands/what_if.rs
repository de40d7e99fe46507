//! `tandem what-if`.

use std::io::Write;

use serde_json::{Value, json};

use crate::Fault;
use crate::age::parse_time;
use crate::args::Common;
use crate::client::Client;
use crate::files::draft_args::DraftArgs;
use crate::output::table::{Column, items, plain};
use crate::output::{Output, show};
use crate::progress::Progress;

const COLUMNS: &[Column] = &[
    ("CALL", "call_id"),
    ("AGE", "started_at"),
    ("FROM", "from"),
    ("TO", "to"),
    ("OUTCOME", "outcome"),
    ("TRUNK", "trunk"),
    ("ROOM", "room"),
];
const WIDE: &[Column] = &[("RULE", "rule"), ("SOURCE", "source"), ("NODE", "node_id")];

/// A draft, and the calls to replay against it.
#[derive(Clone, Debug, clap::Args)]
#[command(mut_arg("files", |files| files.required(true)))]
pub struct WhatIfArgs {
    #[command(flatten)]
    draft: DraftArgs,
    /// Only calls since this age, such as 2h, or this time (RFC 3339) [default: all recorded calls]
    #[arg(long, value_name = "AGE|TIME", value_parser = parse_time)]
    since: Option<String>,
    /// Maximum number of listed calls; all are counted
    #[arg(long, default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    limit: u32,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &WhatIfArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let (client, output) = (Client::new(&args.common.connection)?, &args.common.output);
    let request = json!({"since": args.since, "limit": args.limit});
    let report = Progress::during("replaying calls", || {
        args.draft.call(&client, "WhatIf", request)
    })?;
    show(output, &report, out, |report| render(report, output))?;
    match report["unreachable_nodes"].as_u64().unwrap_or_default() {
        0 if items(&report["calls"]).is_empty() => Ok(()),
        0 => Err(Fault::Difference),
        count => Err(Fault::new(
            format!("the result is incomplete: {count} of the nodes did not replay their calls"),
            "find the nodes with `tandem cluster status`, then run the command again",
        )),
    }
}

fn render(report: &Value, output: &Output) -> String {
    let [changed, replayed, revision] =
        ["changed", "replayed", "revision"].map(|key| plain(&report[key]));
    let summary =
        format!("{changed} of {replayed} calls would change, compared with revision {revision}.\n");
    let rows: Vec<_> = items(&report["calls"]).iter().map(row).collect();
    if rows.is_empty() {
        return summary;
    }
    let mut text = format!("{}\n{summary}", output.table(COLUMNS, WIDE, &rows));
    if report["changed"] != rows.len() {
        text += &format!(
            "The latest {} are listed; --limit shows more.\n",
            rows.len()
        );
    }
    text
}

fn row(call: &Value) -> Value {
    let mut row = call.clone();
    for (column, keys) in [
        ("outcome", &["verdict"][..]),
        ("trunk", &["trunk_name", "trunk_id"]),
        ("rule", &["rule_name", "rule_id"]),
        ("room", &["room_name"]),
    ] {
        let [before, after] = ["before", "after"].map(|side| {
            let mut texts = keys.iter().map(|key| plain(&call[side][key]));
            texts
                .find(|text| !text.is_empty())
                .unwrap_or_else(|| "-".to_owned())
        });
        let is_same = keys
            .iter()
            .all(|key| call["before"][key] == call["after"][key]);
        row[column] = if is_same {
            before
        } else {
            format!("{before} → {after}")
        }
        .into();
    }
    row
}
