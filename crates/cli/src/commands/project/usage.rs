//! `tandem project usage`: the calls and minutes to bill, as a table or as rows for a billing program.

use std::collections::BTreeSet;
use std::io::Write;

use clap::Args;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tandem_model::ProjectId;
use tandem_wire::admin::{
    GetProjectRequest, GetProjectUsageRequest, ListProjectsRequest, Project, ProjectUsage,
    UsagePart,
};

use crate::CliError;
use crate::client::{Client, methods, to_json};
use crate::gaps::{Completeness, Gaps};
use crate::output::Output;
use crate::output::rows::{self, CsvColumn, RowFormat, RowWriter};
use crate::output::table::{Cell, Column, Table};
use crate::view::View;

const COLUMNS: &[Column<Item>] = &[
    ("ID", |item| Cell::text(&item.usage.id)),
    ("NAME", |item| Cell::text(&item.name)),
    ("MONTH", |item| Cell::text(&item.usage.month)),
    ("CALLS IN", |item| {
        Cell::text(&item.usage.inbound.map(|part| part.calls))
    }),
    ("MINUTES IN", |item| {
        Cell::text(&item.usage.inbound.map(|part| part.minutes))
    }),
    ("CALLS OUT", |item| {
        Cell::text(&item.usage.outbound.map(|part| part.calls))
    }),
    ("MINUTES OUT", |item| {
        Cell::text(&item.usage.outbound.map(|part| part.minutes))
    }),
    ("LENT MIN", |item| {
        Cell::text(&minutes(item.usage.lent_carriers))
    }),
    ("OWN MIN", |item| {
        Cell::text(&minutes(item.usage.own_carriers))
    }),
    ("EXTENSION MIN", |item| {
        Cell::text(&minutes(item.usage.extensions))
    }),
];

const UNCLASSIFIED: Column<Item> = ("UNCLASSIFIED MIN", |item| {
    Cell::text(&minutes(item.usage.unclassified))
});

const TRANSCRIBED: Column<Item> = ("TRANSCRIBED SEC", |item| {
    Cell::text(&item.usage.transcription_seconds)
});
const SPOKEN: Column<Item> = ("SPOKEN CHARS", |item| {
    Cell::text(&item.usage.speech_characters)
});

/// Programs read these by title or by position, so a new column goes to the end.
const CSV_COLUMNS: &[CsvColumn<Row>] = &[
    ("project", |row| row.project.clone()),
    ("month", |row| row.month.clone()),
    ("kind", |row| row.kind.to_owned()),
    ("direction", |row| row.direction.to_owned()),
    ("calls", |row| row.calls.to_string()),
    ("seconds", |row| row.seconds.to_string()),
    ("minutes", |row| row.minutes.to_string()),
    ("complete", |row| row.complete.to_string()),
    ("transcription_seconds", |row| {
        row.transcription_seconds.to_string()
    }),
    ("speech_characters", |row| row.speech_characters.to_string()),
    ("name", |row| row.name.clone()),
];

/// The usage to show.
#[derive(Debug, Args)]
#[command(mut_arg("output_format", rows::with_help))]
pub struct UsageArgs {
    /// Name or id of one project, or "default" [default: all that the API key sees]
    id: Option<String>,
    /// A month in UTC [default: the present one]
    #[arg(long, value_name = "YYYY-MM")]
    month: Option<String>,
    #[command(flatten)]
    completeness: Completeness,
    #[command(flatten)]
    view: View,
}

/// The usage of a project, with the name that the node's answer lacks.
#[derive(Deserialize)]
struct Item {
    name: String,
    #[serde(flatten)]
    usage: ProjectUsage,
}

/// The calls of one kind and direction, or the speech of all calls. There is no row with a total, because a sum over a column
/// would count it too.
#[derive(Clone, Default, Serialize)]
struct Row {
    project: String,
    month: String,
    kind: &'static str,
    direction: &'static str,
    calls: u64,
    seconds: u64,
    minutes: u64,
    complete: bool,
    transcription_seconds: u64,
    speech_characters: u64,
    name: String,
}

pub(super) fn run(args: &UsageArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let list = match args.view.row_format()? {
        Some(format) => {
            let list = fetch(args)?;
            export(&items(&list), format, out)?;
            list
        }
        None => args.view.show_and_return(|| fetch(args), out, render)?,
    };
    let mut gaps = Gaps::default();
    for item in items(&list) {
        gaps.add(Gaps::new(0, &item.usage.problems));
    }
    args.completeness.check(&gaps, "the usage")
}

fn fetch(args: &UsageArgs) -> Result<Value, CliError> {
    let client = args.view.client()?;
    let mut items = Vec::new();
    let mut problems = BTreeSet::new();
    for project in projects(args, &client)? {
        let request = GetProjectUsageRequest {
            id: project.id,
            month: args.month.clone().unwrap_or_default(),
        };
        let usage = client.call(&methods::GET_PROJECT_USAGE, &request)?;
        problems.extend(usage.problems.iter().cloned());
        let mut item = usage.json().clone();
        item["name"] = project.name.into();
        items.push(item);
    }
    Ok(json!({"items": items, "problems": problems}))
}

/// The projects that the arguments select.
fn projects(args: &UsageArgs, client: &Client) -> Result<Vec<Project>, CliError> {
    Ok(match args.id.clone() {
        None => client
            .call(&methods::LIST_PROJECTS, &ListProjectsRequest::default())?
            .items
            .clone(),
        // The default project has usage, but no settings that `GetProject` could return.
        Some(id) if ProjectId::parse(&id).is_some_and(ProjectId::is_default) => {
            vec![Project {
                id,
                ..Project::default()
            }]
        }
        Some(id) => vec![Project::clone(
            &*client.call(&methods::GET_PROJECT, &GetProjectRequest { id })?,
        )],
    })
}

fn items(list: &Value) -> Vec<Item> {
    serde_json::from_value(list["items"].clone()).unwrap_or_default()
}

fn render(output: &Output, list: &Value) -> String {
    let items = items(list);
    let has_unclassified = items
        .iter()
        .any(|item| minutes(item.usage.unclassified) > 0);
    let has_speech = items.iter().any(|item| has_speech(&item.usage));
    Table::new(output.format(), COLUMNS, &[])
        .with_column(has_unclassified.then_some(UNCLASSIFIED))
        .with_column(has_speech.then_some(TRANSCRIBED))
        .with_column(has_speech.then_some(SPOKEN))
        .render(&items)
}

fn has_speech(usage: &ProjectUsage) -> bool {
    usage.transcription_seconds > 0 || usage.speech_characters > 0
}

/// Both directions together.
fn minutes(part: Option<UsagePart>) -> u64 {
    let part = part.unwrap_or_default();
    part.inbound.unwrap_or_default().minutes + part.outbound.unwrap_or_default().minutes
}

fn export(items: &[Item], format: RowFormat, out: &mut dyn Write) -> Result<(), CliError> {
    let mut writer = RowWriter::begin(format, CSV_COLUMNS, out)?;
    for row in items.iter().flat_map(to_rows) {
        writer.write(&row, &to_json(&row))?;
    }
    Ok(writer.flush()?)
}

fn to_rows(Item { name, usage }: &Item) -> Vec<Row> {
    let mut parts = vec![
        ("lent_carriers", usage.lent_carriers),
        ("own_carriers", usage.own_carriers),
        ("extensions", usage.extensions),
    ];
    if minutes(usage.unclassified) > 0 {
        parts.push(("unclassified", usage.unclassified));
    }
    let empty = Row {
        project: usage.id.clone(),
        name: name.clone(),
        month: usage.month.clone(),
        complete: usage.problems.is_empty(),
        ..Row::default()
    };
    let mut rows = Vec::new();
    for (kind, part) in parts {
        let part = part.unwrap_or_default();
        for (direction, sums) in [("inbound", part.inbound), ("outbound", part.outbound)] {
            let sums = sums.unwrap_or_default();
            rows.push(Row {
                kind,
                direction,
                calls: sums.calls,
                seconds: sums.seconds,
                minutes: sums.minutes,
                ..empty.clone()
            });
        }
    }
    if has_speech(usage) {
        rows.push(Row {
            kind: "speech",
            transcription_seconds: usage.transcription_seconds,
            speech_characters: usage.speech_characters,
            ..empty
        });
    }
    rows
}
