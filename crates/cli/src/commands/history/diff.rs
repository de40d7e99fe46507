//! `tandem diff`.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use super::pages::DIFF;
use super::selector::Selector;
use super::{parse_point, render_changes};
use crate::Fault;
use crate::args::Common;
use crate::output::show;
use crate::output::table::{items, plain};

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

pub(crate) fn run(args: &DiffArgs, out: &mut dyn Write) -> Result<(), Fault> {
    let Common { connection, output } = &args.common;
    let to = args.to.as_deref().unwrap_or_default();
    let request = args.selector.add_to(json!({"from": args.from, "to": to}))?;
    let mut count = 0;
    if output.is_text() {
        let last = DIFF.each(connection, request, 0, |page| {
            count += items(&page["changes"]).len();
            Ok(write!(out, "{}", render_changes(page)?)?)
        })?;
        let [from, to] = ["from_revision", "to_revision"].map(|field| plain(&last[field]));
        writeln!(out, "Changed objects from revision {from} to {to}: {count}")?;
    } else {
        let answer = DIFF.all(connection, request, 0)?;
        count = items(&answer["changes"]).len();
        show(output, &answer, out, Value::to_string)?;
    }
    match count {
        0 => Ok(()),
        _ => Err(Fault::Difference),
    }
}
