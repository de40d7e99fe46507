//! The statistics as a table for people.

use tandem_wire::admin::{GetCallStatsRequest, GetCallStatsResponse, RuleExitStats};

use super::row::Row;
use crate::output::Output;
use crate::output::table::{Cell, Column, plain};

const PROJECT: Column<Row> = ("PROJECT", |row| Cell::text(&row.project));
const STEP: Column<Row> = ("SINCE", |row| Cell::text(&row.since));

const STATS: &[Column<Row>] = &[
    ("ATTEMPTS", |row| Cell::text(&row.attempts)),
    ("ASR", |row| Cell::percent(row.asr)),
    ("NER", |row| Cell::percent(row.ner)),
    ("ACD", |row| Cell::figure(row.acd_seconds, 0, "s")),
    ("PDD", |row| Cell::figure(row.pdd_seconds, 2, "s")),
    ("MINUTES", |row| Cell::figure(Some(row.minutes), 1, "")),
    ("PEAK", |row| {
        Cell::figure(row.peak_calls.map(f64::from), 0, "")
    }),
    ("MOS", |row| Cell::figure(row.mos, 2, "")),
    ("LOSS", |row| Cell::percent(row.packet_loss)),
    ("FIRST WORD", |row| {
        Cell::figure(row.first_word_seconds, 2, "s")
    }),
];

/// Groups by agent have these too.
const CONVERSATION: &[Column<Row>] = &[
    ("FAILED", |row| Cell::text(&row.agent_failures)),
    ("REPLY", |row| Cell::figure(row.reply_seconds, 2, "s")),
    ("LONGEST WAIT", |row| {
        Cell::figure(row.longest_wait_seconds, 1, "s")
    }),
    ("TALKS", |row| Cell::percent(row.agent_talk_share)),
    ("TALKED OVER", |row| Cell::text(&row.ignored_interruptions)),
];

/// Groups by rule have these too.
const APPLICATION: &[Column<Row>] = &[
    ("FAILED", |row| Cell::text(&row.failures())),
    ("APP FAILED", |row| Cell::text(&row.application_failures)),
    ("APPLICATION", |row| Cell::text(&row.application)),
];

/// One way by which calls have left a rule.
struct ExitRow {
    rule: String,
    stats: RuleExitStats,
}

/// A table of their own, because a menu has more exits than fit into a cell.
const EXITS: &[Column<ExitRow>] = &[
    ("RULE", |row| Cell::text(&row.rule)),
    ("LEFT BY", |row| Cell::text(&row.stats.exit)),
    ("CALLS", |row| Cell::text(&row.stats.calls)),
    ("TO RULE", |row| {
        Cell::text(name_or_id(
            &row.stats.next_rule_name,
            &row.stats.next_rule_id,
        ))
    }),
];

/// A period with a failover has these too.
const FAILOVER: &[Column<Row>] = &[
    ("MOVED", |row| Cell::text(&row.moved_calls)),
    ("LOST", |row| Cell::text(&row.lost_calls)),
];

const WIDE: &[Column<Row>] = &[
    ("ANSWERED", |row| Cell::text(&row.answered)),
    ("KEY", |row| Cell::text(&row.key)),
];

/// Renders the groups or their steps, then the total and the period.
pub(super) fn render(
    request: &GetCallStatsRequest,
    stats: &GetCallStatsResponse,
    output: &Output,
) -> String {
    let rows = rows(request, stats);
    let mut columns = columns(request);
    if rows.iter().any(|row| row.moved_calls + row.lost_calls > 0) {
        columns.extend(FAILOVER);
    }
    let mut table = output.table(&columns, WIDE, &rows);
    let exits = exit_rows(stats);
    if !exits.is_empty() {
        table += "\n";
        table += &output.table(EXITS, &[], &exits);
    }
    let mut text = format!(
        "{table}\nEnded calls that began from {} until {}.\n",
        plain(&stats.since),
        plain(&stats.until)
    );
    if !exits.is_empty() {
        text += "A call counts at each rule that it has reached, and once in the total.\n";
    }
    if let Some(left_out) = left_out(stats) {
        text += &format!("{left_out}.\n");
    }
    text
}

/// `None` if the response has all groups.
pub(super) fn left_out(stats: &GetCallStatsResponse) -> Option<String> {
    let count = stats.groups_left_out;
    (count > 0).then(|| format!("{count} of the groups are left out; --limit shows more"))
}

fn columns(request: &GetCallStatsRequest) -> Vec<Column<Row>> {
    let mut columns: Vec<Column<Row>> = vec![(title(&request.by), label)];
    if request.all_projects && ["trunk", "rule", "agent"].contains(&request.by.as_str()) {
        columns.push(PROJECT);
    }
    if request.step_seconds > 0 {
        columns.push(STEP);
    }
    columns.extend(STATS);
    if request.by == "agent" {
        columns.extend(CONVERSATION);
    }
    if request.by == "rule" {
        columns.extend(APPLICATION);
    }
    columns
}

fn rows(request: &GetCallStatsRequest, stats: &GetCallStatsResponse) -> Vec<Row> {
    let mut rows = Row::all(request, stats);
    if request.by.is_empty() {
        // The whole period follows below, so only its steps are kept.
        rows.retain(|_| request.step_seconds > 0);
        for row in &mut rows {
            row.name = "all".to_owned();
        }
    }
    if let Some(group) = &stats.total {
        let mut total = Row::of_period(group, stats);
        total.name = "TOTAL".to_owned();
        total.since = None;
        rows.push(total);
    }
    rows
}

fn exit_rows(stats: &GetCallStatsResponse) -> Vec<ExitRow> {
    let rows = stats.groups.iter().flat_map(|group| {
        group.exits.iter().map(|exit| ExitRow {
            rule: name_or_id(&group.name, &group.key).to_owned(),
            stats: exit.clone(),
        })
    });
    rows.collect()
}

fn name_or_id<'a>(name: &'a str, id: &'a str) -> &'a str {
    if name.is_empty() { id } else { name }
}

fn title(by: &str) -> &'static str {
    match by {
        "trunk" => "TRUNK",
        "rule" => "RULE",
        "country" => "COUNTRY",
        "region" => "REGION",
        "reason" => "REASON",
        "agent" => "AGENT",
        "project" => "PROJECT",
        _ => "CALLS",
    }
}

/// A deleted trunk or rule has only its id, and the calls without one have neither.
fn label(row: &Row) -> Cell {
    let known = [&row.name, &row.key]
        .into_iter()
        .find(|text| !text.is_empty());
    Cell::text(known.map_or("(none)", String::as_str))
}
