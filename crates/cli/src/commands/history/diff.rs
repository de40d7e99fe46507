//! `tandem diff`: the changes of objects between two revisions.

use std::io::Write;

use clap::Args;
use serde_json::Value;
use tandem_wire::admin::DiffRequest;

use super::parse_point;
use super::selector::{Selection, Selector};
use crate::CliError;
use crate::args::Common;
use crate::output::{plan, show};
use crate::pages;

/// Options of `tandem diff`.
#[derive(Debug, Args)]
pub struct DiffArgs {
    /// A revision, time or age
    #[arg(value_parser = parse_point)]
    from: String,
    /// Another one [default: now]
    #[arg(value_parser = parse_point)]
    to: Option<String>,
    #[command(flatten)]
    selector: Selector,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &DiffArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Common { connection, output } = &args.common;
    let Selection { kind, id } = args.selector.resolve(connection)?;
    let request = DiffRequest {
        kind,
        id,
        from: args.from.clone(),
        to: args.to.clone().unwrap_or_default(),
        ..DiffRequest::default()
    };
    let mut count = 0;
    // Text is printed page by page. JSON and YAML are one document, and so need all pages first.
    if output.is_text() {
        let last = pages::each(connection, request, 0, |changes| {
            count += changes.len();
            Ok(write!(out, "{}", plan::render(&changes))?)
        })?;
        writeln!(
            out,
            "Changed objects from revision {} to {}: {count}",
            last.from_revision, last.to_revision
        )?;
    } else {
        let diff = pages::all(connection, request, 0)?;
        count = diff.changes.len();
        show(output, diff.json(), out, Value::to_string)?;
    }
    match count {
        0 => Ok(()),
        _ => Err(CliError::Difference),
    }
}
