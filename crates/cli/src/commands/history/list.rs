//! `tandem history`.

use std::io::Write;

use clap::Args;
use serde_json::{Value, json};

use super::export::{self, ExportCommand};
use super::pages::{HISTORY, has_more};
use super::selector::Selector;
use super::{parse_point, render_changes, revision_of};
use crate::Fault;
use crate::age::age;
use crate::args::Common;
use crate::output::show;
use crate::output::table::{items, plain};
use crate::style::Style;

/// Options of `tandem history`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct HistoryArgs {
    #[command(subcommand)]
    command: Option<ExportCommand>,
    #[command(flatten)]
    selector: Selector,
    /// Only changes after this revision, time or age
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    since: Option<String>,
    /// Only changes up to this revision, time or age
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    until: Option<String>,
    /// Number of revisions; 0 for all
    #[arg(short = 'n', long, value_name = "COUNT", default_value_t = 20)]
    limit: usize,
    /// Begin with the oldest revision
    #[arg(long)]
    reverse: bool,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &HistoryArgs, out: &mut dyn Write) -> Result<(), Fault> {
    if let Some(command) = &args.command {
        return export::run(command, out);
    }
    let Common { connection, output } = &args.common;
    let request = args.selector.add_to(json!({
        "after": args.since.as_deref().unwrap_or_default(),
        "until": args.until.as_deref().unwrap_or_default(),
        "oldest_first": args.reverse,
    }))?;
    if !output.is_text() {
        return show(
            output,
            &HISTORY.all(connection, request, args.limit)?,
            out,
            Value::to_string,
        );
    }
    let last = HISTORY.each(connection, request, args.limit, |page| {
        items(&page["entries"])
            .iter()
            .try_for_each(|entry| write_entry(entry, out))
    })?;
    if has_more(&last) {
        Style::Dim.report("more", "use --limit 0 to see all revisions");
    } else if items(&last["entries"]).is_empty() {
        writeln!(out, "No changes.")?;
    }
    Ok(())
}

fn write_entry(entry: &Value, out: &mut dyn Write) -> Result<(), Fault> {
    let (revision, time) = (revision_of(entry), plain(&entry["recorded_at"]));
    let title = Style::Bold.paint(format!("Revision {revision}"));
    writeln!(
        out,
        "{title}  {} ago  {}",
        age(&time),
        Style::Dim.paint(&time)
    )?;
    let parts = [
        ("By", "actor"),
        (" as", "identity"),
        (" from", "source"),
        (" with", "user_agent"),
        ("\nComment:", "comment"),
    ];
    for (label, field) in parts {
        if entry[field] != "" {
            write!(out, "{label} {}", plain(&entry[field]))?;
        }
    }
    writeln!(out, "\n{}", render_changes(entry)?.trim_end())?;
    if let Some(more @ 1..) = entry["changes_left_out"].as_u64() {
        let before = revision.saturating_sub(1);
        writeln!(
            out,
            "… and {more} more: see `tandem diff {before} {revision}`"
        )?;
    }
    Ok(writeln!(out)?)
}
