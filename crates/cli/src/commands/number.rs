//! Phone numbers, each with its trunk, its rules and their destinations.

use std::io::Write;

use clap::Subcommand;
use tandem_wire::admin::{ListNumbersRequest, NumberRouting, NumberRule};

use super::call_path::{self, Branch};
use crate::names::{NameOrId, Named};
use crate::output::table::{Cell, Column, Table};
use crate::view::View;
use crate::{CliError, pages};

const COLUMNS: &[Column<Row>] = &[
    ("NUMBER", |row| Cell::text(&row.number)),
    ("TRUNK", |row| Cell::text(&row.trunk)),
    ("CALLS", |row| Cell::text(&row.calls)),
    ("RULE", |row| Cell::text(&row.rule)),
    ("DESTINATION", |row| Cell::text(&row.destination)),
];
const PROJECT: Column<Row> = ("PROJECT", |row| Cell::text(&row.project));

/// Commands for phone numbers.
#[derive(Debug, Subcommand)]
pub enum NumberCommand {
    /// List each number with its trunk, its rule and its destination; * stands for all other numbers
    #[command(alias = "ls")]
    List {
        /// Only numbers that contain these digits
        #[arg(value_name = "DIGITS")]
        search: Option<String>,
        /// Only the numbers of this inbound trunk
        #[arg(long, value_name = "NAME|ID")]
        trunk: Option<NameOrId>,
        /// List the numbers of all projects; only for keys that act in all projects
        #[arg(long)]
        all_projects: bool,
        #[command(flatten)]
        view: View,
    },
}

/// One way that the calls to a number can take.
struct Row {
    project: String,
    number: String,
    trunk: String,
    calls: String,
    rule: String,
    destination: String,
}

pub(crate) fn run(command: NumberCommand, out: &mut dyn Write) -> Result<(), CliError> {
    let NumberCommand::List {
        search,
        trunk,
        all_projects,
        view,
    } = command;
    let connection = &view.common.connection;
    let request = ListNumbersRequest {
        search: search.unwrap_or_default(),
        trunk_id: trunk
            .map(|trunk| Named::INBOUND_TRUNK.id(connection, &trunk))
            .transpose()?
            .unwrap_or_default(),
        all_projects,
        ..ListNumbersRequest::default()
    };
    view.show_with(
        || pages::all(connection, request.clone(), 0),
        out,
        |output, list| {
            let rows: Vec<_> = list.items.iter().flat_map(rows).collect();
            Table::new(output.format(), COLUMNS, &[])
                .with_column(all_projects.then_some(PROJECT))
                .render(&rows)
        },
    )
}

fn rows(item: &NumberRouting) -> Vec<Row> {
    let has_conditions = item.rules.iter().any(|rule| !rule.condition.is_empty());
    let remaining = if has_conditions { "all others" } else { "all" };
    let row = |calls: &str, rule: &str, destination: String| Row {
        project: item.project.clone().unwrap_or_default(),
        number: item.number.clone(),
        trunk: trunk_of(item),
        calls: first_set(&[calls, remaining]),
        rule: first_set(&[rule]),
        destination,
    };
    let mut rows = Vec::new();
    for (index, rule) in item.rules.iter().enumerate() {
        if item.omitted_rules > 0 && index + 1 == item.rules.len() {
            let omitted = format!("{} more", item.omitted_rules);
            rows.push(row("…", &omitted, String::new()));
        }
        let name = first_set(&[&rule.rule_name, &rule.rule_id]);
        rows.push(row(
            &rule.condition,
            &name,
            call_path::destination(rule.destination.as_ref()),
        ));
        rows.extend(link_rows(rule));
    }
    if item.is_in_other_project {
        rows.push(row("", "", "another project".to_owned()));
    } else if !item.reason.is_empty() {
        rows.push(row("", "", format!("none: rejected as {}", item.reason)));
    }
    rows
}

/// The trunk, with the sources that tell it from the other trunks of the number.
fn trunk_of(item: &NumberRouting) -> String {
    let name = first_set(&[&item.trunk_name, &item.trunk_id]);
    match &item.sources[..] {
        [] => name,
        [source] => format!("{name} (from {source})"),
        [source, ..] => format!("{name} (from {source}, …)"),
    }
}

/// The tree under a rule. Its rows leave out the number and the trunk, so that those of the rules stand out.
fn link_rows(rule: &NumberRule) -> impl Iterator<Item = Row> {
    let more = rule.has_more_links.then(|| Branch {
        calls: "…".to_owned(),
        rule: "more".to_owned(),
        destination: String::new(),
    });
    call_path::branches(&rule.links)
        .into_iter()
        .chain(more)
        .map(|branch| Row {
            project: String::new(),
            number: String::new(),
            trunk: String::new(),
            calls: branch.calls,
            rule: branch.rule,
            destination: branch.destination,
        })
}

/// The first text that is not empty, or a dash.
fn first_set(texts: &[&str]) -> String {
    texts
        .iter()
        .copied()
        .find(|text| !text.is_empty())
        .unwrap_or("-")
        .to_owned()
}
