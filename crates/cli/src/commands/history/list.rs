//! `tandem history`: revisions with their author, comment and changes.

use std::io::Write;

use clap::{Args, Subcommand};
use serde_json::Value;
use tandem_wire::admin::{HistoryEntry, ListHistoryRequest};

use super::export::{self, ExportCommand};
use super::selector::{Selection, Selector};
use super::{compact, events, get, parse_point};
use crate::CliError;
use crate::age::age;
use crate::args::Common;
use crate::output::table::plain;
use crate::output::{plan, show};
use crate::pages;
use crate::style::Style;

/// Options of `tandem history`.
#[derive(Debug, Args)]
#[command(args_conflicts_with_subcommands = true)]
pub struct HistoryArgs {
    #[command(subcommand)]
    command: Option<HistoryCommand>,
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
    /// Include the changes of all projects; only for keys that act in all projects
    #[arg(long)]
    all_projects: bool,
    #[command(flatten)]
    common: Common,
}

#[derive(Debug, Subcommand)]
enum HistoryCommand {
    /// Show trunks, rules, accounts, routes, webhooks and projects, now or in the past
    Get(get::GetArgs),
    /// List the events that changed them
    Events(events::EventsArgs),
    /// Follow changes as they are recorded
    Watch(events::EventsArgs),
    #[command(flatten)]
    Export(ExportCommand),
    /// Drop the older history on all nodes, for ever
    Compact(compact::CompactArgs),
}

pub(crate) fn run(args: HistoryArgs, out: &mut dyn Write) -> Result<(), CliError> {
    match args.command {
        None => list(&args, out),
        Some(HistoryCommand::Get(args)) => get::run(&args, out),
        Some(HistoryCommand::Events(args)) => events::run(&args, out),
        Some(HistoryCommand::Watch(args)) => events::watch(args, out),
        Some(HistoryCommand::Export(command)) => export::run(&command, out),
        Some(HistoryCommand::Compact(args)) => compact::run(&args, out),
    }
}

fn list(args: &HistoryArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Common { connection, output } = &args.common;
    let Selection { kind, id } = args.selector.resolve(connection)?;
    let request = ListHistoryRequest {
        kind,
        id,
        after: args.since.clone().unwrap_or_default(),
        until: args.until.clone().unwrap_or_default(),
        oldest_first: args.reverse,
        all_projects: args.all_projects,
        former_values: true,
        ..ListHistoryRequest::default()
    };
    if !output.is_text() {
        let history = pages::all(connection, request, args.limit)?;
        return show(output, history.json(), out, Value::to_string);
    }
    let last = pages::each(connection, request, args.limit, |entries| {
        entries.iter().try_for_each(|entry| write_entry(entry, out))
    })?;
    if !last.next_page_token.is_empty() {
        Style::Dim.report("more", "use --limit 0 to see all revisions");
    } else if last.entries.is_empty() {
        writeln!(out, "No changes.")?;
    }
    if let Some(oldest) = last.oldest_revision {
        Style::Dim.report("compacted", format!("the oldest revision is {oldest}"));
    }
    Ok(())
}

fn write_entry(entry: &HistoryEntry, out: &mut dyn Write) -> Result<(), CliError> {
    let revision = entry.revision;
    let time = plain(&entry.recorded_at);
    let title = Style::Bold.paint(format!("Revision {revision}"));
    writeln!(
        out,
        "{title}  {} ago  {}",
        age(&time),
        Style::Dim.paint(&time)
    )?;
    let project = entry.project.clone().unwrap_or_default();
    let parts = [
        ("By", &entry.actor),
        (" as", &entry.identity),
        (" from", &entry.source),
        (" with", &entry.user_agent),
        ("\nProject:", &project),
        ("\nComment:", &entry.comment),
    ];
    for (label, text) in parts {
        if !text.is_empty() {
            write!(out, "{label} {}", plain(text))?;
        }
    }
    writeln!(out, "\n{}", plan::render(&entry.changes).trim_end())?;
    if let more @ 1.. = entry.changes_left_out {
        let before = revision.saturating_sub(1);
        writeln!(
            out,
            "… and {more} more: see `tandem diff {before} {revision}`"
        )?;
    }
    if let Some(count) = entry.other_projects {
        let noun = if count == 1 { "project" } else { "projects" };
        writeln!(
            out,
            "… and objects in {count} other {noun}: add --all-projects to see them"
        )?;
    }
    Ok(writeln!(out)?)
}
