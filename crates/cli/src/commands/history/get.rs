//! `tandem get`.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};
use tandem_wire::admin::Object;
use tandem_wire::document;

use super::pages::OBJECTS;
use super::selector::Selector;
use super::{parse_point, revision_of};
use crate::args::Common;
use crate::client::Connection;
use crate::fault::decoded;
use crate::output::show;
use crate::output::table::{Column, Table, items, record};
use crate::progress::Progress;
use crate::{Fault, files};

const COLUMNS: &[Column] = &[
    ("KIND", "kind"),
    ("ID", "id"),
    ("NAME", "name"),
    ("NUMBERS", "numbers"),
    ("UPDATED", "updated_at"),
];
const WIDE: &[Column] = &[
    ("TRUNKS", "trunk_ids"),
    ("RULE", "rule"),
    ("ADDRESS", "address"),
    ("REGIONS", "regions"),
    ("URL", "url"),
];

/// Options of `tandem get`.
#[derive(Debug, Args)]
pub struct GetArgs {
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

pub(crate) fn run(args: &GetArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let Common { connection, output } = &args.common;
    let at = args.at.as_deref().unwrap_or_default();
    let request = args.selector.add_to(json!({ "at": at }))?;
    let objects = if request["id"] != "" {
        existing(connection, &request)?
    } else if output.is_text() {
        let mut table = Table::new(output.format(), COLUMNS, WIDE);
        OBJECTS.each(connection, request, args.limit, |page| {
            let mut rows = rows(&page["objects"])?;
            rows.iter_mut().for_each(fill_account_columns);
            Ok(write!(out, "{}", table.render(&rows))?)
        })?;
        return Ok(());
    } else {
        Progress::during("reading", || OBJECTS.all(connection, request, args.limit))?["objects"]
            .take()
    };
    if output.is_text() {
        let records: Vec<_> = rows(&objects)?.iter().map(record).collect();
        return Ok(write!(out, "{}", records.join("\n"))?);
    }
    let objects: Vec<Object> = decoded(&objects)?;
    show(output, &files::document(&objects), out, Value::to_string)
}

/// A trunk or rule at a revision or time, in the form of LiveKit's API. `kind` is a name such as `dispatch_rule`.
pub(crate) fn object_at(
    connection: &Connection,
    kind: &str,
    id: &str,
    at: &str,
) -> Result<Value, Fault> {
    let at = parse_point(at).map_err(|remedy| Fault::new(format!("--at is {at:?}"), remedy))?;
    let objects = existing(connection, &json!({"kind": kind, "id": id, "at": at}))?;
    Ok(objects[0][kind].clone())
}

/// The objects with the id of a request; at least one.
fn existing(connection: &Connection, request: &Value) -> Result<Value, Fault> {
    let mut answer = OBJECTS.all(connection, request.clone(), 0)?;
    if items(&answer["objects"]).is_empty() {
        let id = request["id"].as_str().unwrap_or_default();
        return Err(Fault::new(
            format!("{id} does not exist at revision {}", revision_of(&answer)),
            format!("see `tandem history {id}` for its revisions, and choose one with --at"),
        ));
    }
    Ok(answer["objects"].take())
}

/// The settings of each object, with its kind and the time of its last change.
fn rows(objects: &Value) -> Result<Vec<Value>, Fault> {
    let row = |(object, json): (&Object, &Value)| {
        let (section, fields) = document::fields(object)?;
        let mut row = Value::Object(fields);
        row["kind"] = section.kind.into();
        row["updated_at"] = json[section.kind]["updated_at"].clone();
        if section.id.is_none() {
            row["id"] = row["country"].take();
        }
        Some(row)
    };
    let messages: Vec<Object> = decoded(objects)?;
    Ok(messages
        .iter()
        .zip(items(objects))
        .filter_map(row)
        .collect())
}

/// An account is listed by its user, as in plans and the history.
fn fill_account_columns(row: &mut Value) {
    if row["kind"] == "account" {
        row["name"] = row["user"].take();
        row["numbers"] = row["number"].take();
    }
}
