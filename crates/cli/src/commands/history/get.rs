//! `tandem history get`: the objects of the catalog, now or at a past revision.

use std::io::Write;

use clap::Args;
use serde_json::Value;
use tandem_wire::admin::{GetObjectsRequest, GetObjectsResponse, Object};
use tandem_wire::document;

use super::parse_point;
use super::selector::{Selection, Selector};
use crate::args::Common;
use crate::client::{Connection, Received, field};
use crate::output::show;
use crate::output::table::{Cell, Column, Table, record};
use crate::pages;
use crate::progress::Progress;
use crate::{CliError, files};

/// The rows are objects in the form of the files, where all kinds have the same names for their common fields.
const COLUMNS: &[Column<Value>] = &[
    ("KIND", |row| Cell::text(&row["kind"])),
    ("ID", |row| Cell::text(&row["id"])),
    ("NAME", |row| Cell::text(&row["name"])),
    ("NUMBERS", |row| Cell::text(&row["numbers"])),
    ("UPDATED", |row| Cell::time(&row["updated_at"])),
];
const WIDE: &[Column<Value>] = &[
    ("TRUNKS", |row| Cell::text(&row["trunk_ids"])),
    ("RULE", |row| Cell::text(&row["rule"])),
    ("ADDRESS", |row| Cell::text(&row["address"])),
    ("REGIONS", |row| Cell::text(&row["regions"])),
    ("URL", |row| Cell::text(&row["url"])),
];

/// Options of `tandem history get`.
#[derive(Debug, Args)]
pub(super) struct GetArgs {
    #[command(flatten)]
    selector: Selector,
    /// The state at this revision, time or age [default: now]
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    at: Option<String>,
    /// Number of objects; 0 for all
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 0)]
    limit: usize,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(args: &GetArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Common { connection, output } = &args.common;
    let Selection { kind, id } = args.selector.resolve(connection)?;
    let request = GetObjectsRequest {
        kind,
        id,
        at: args.at.clone().unwrap_or_default(),
        include_projects: true,
        ..GetObjectsRequest::default()
    };
    let response = if !request.id.is_empty() {
        existing(connection, request)?
    } else if output.is_text() {
        let mut table = Table::new(output.format(), COLUMNS, WIDE);
        pages::each(connection, request, args.limit, |objects| {
            let mut rows = rows(objects);
            rows.iter_mut().for_each(fill_account_columns);
            Ok(write!(out, "{}", table.render(&rows))?)
        })?;
        return Ok(());
    } else {
        Progress::during("reading", || pages::all(connection, request, args.limit))?
    };
    if output.is_text() {
        let records: Vec<_> = rows(field!(response.objects)).iter().map(record).collect();
        return Ok(write!(out, "{}", records.join("\n"))?);
    }
    show(
        output,
        &files::document(&response.objects),
        out,
        Value::to_string,
    )
}

/// A trunk or rule at a revision or time, in the form of LiveKit's API. `kind` is a name such as `dispatch_rule`.
pub(crate) fn object_at(
    connection: &Connection,
    kind: &str,
    id: &str,
    at: &str,
) -> Result<Value, CliError> {
    let at = parse_point(at).map_err(|remedy| CliError::new(format!("--at is {at:?}"), remedy))?;
    let request = GetObjectsRequest {
        kind: kind.to_owned(),
        id: id.to_owned(),
        at,
        ..GetObjectsRequest::default()
    };
    let response = existing(connection, request)?;
    Ok(field!(response.objects).json()[0][kind].clone())
}

/// The objects with the id of a request; at least one.
fn existing(
    connection: &Connection,
    request: GetObjectsRequest,
) -> Result<Received<GetObjectsResponse>, CliError> {
    let id = request.id.clone();
    let response = pages::all(connection, request, 0)?;
    if response.objects.is_empty() {
        return Err(CliError::new(
            format!("{id} does not exist at revision {}", response.revision),
            format!("see `tandem history {id}` for its revisions, and choose one with --at"),
        ));
    }
    Ok(response)
}

/// The settings of each object, with its kind and the time of its last change. Objects of unknown kinds are skipped.
fn rows(objects: Received<Vec<Object>>) -> Vec<Value> {
    let row = |object: &Received<Object>| {
        let (section, fields) = document::fields(object)?;
        let mut row = Value::Object(fields);
        row["kind"] = section.kind.into();
        row["updated_at"] = object.json()[section.kind]["updated_at"].clone();
        // A country route has no id. Its key is its country.
        if section.id.is_none() {
            row["id"] = row["country"].take();
        }
        Some(row)
    };
    objects.into_items().iter().filter_map(row).collect()
}

/// An account is listed by its user, as in plans and the history.
fn fill_account_columns(row: &mut Value) {
    if row["kind"] == "account" {
        row["name"] = row["user"].take();
        row["numbers"] = row["number"].take();
    }
}
