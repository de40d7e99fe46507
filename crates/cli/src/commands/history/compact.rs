//! `tandem history compact`: drops the older history.

use std::io::Write;

use clap::Args;
use tandem_wire::admin::{CompactHistoryRequest, CompactHistoryResponse};

use super::parse_point;
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, Received, methods};
use crate::output::show;
use crate::progress::Progress;

/// Options of `tandem history compact`.
#[derive(Debug, Args)]
pub(super) struct CompactArgs {
    /// Drop everything before this revision, time or age, such as 90d
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point)]
    before: String,
    /// Confirm that the history is lost for ever; without it, only show how much would be dropped
    #[arg(long)]
    yes: bool,
    #[command(flatten)]
    common: Common,
}

pub(super) fn run(args: &CompactArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let answer = Received::local(Progress::during("compacting", || compact(args))?);
    let verb = if args.yes {
        "Dropped"
    } else {
        "This would drop"
    };
    show(&args.common.output, answer.json(), out, |_| {
        render(verb, &answer)
    })?;
    if args.yes {
        return Ok(());
    }
    Err(CliError::new(
        "nothing was dropped, because a compaction cannot be undone",
        "add --yes to confirm it",
    ))
}

/// Repeats the request until its last step, and adds up the dropped revisions.
fn compact(args: &CompactArgs) -> Result<CompactHistoryResponse, CliError> {
    let request = CompactHistoryRequest {
        before: args.before.clone(),
        dry_run: !args.yes,
    };
    let mut dropped_revisions = 0;
    loop {
        let step = Client::new(&args.common.connection)?
            .call(&methods::COMPACT_HISTORY, &request)?
            .into_message();
        dropped_revisions += step.dropped_revisions;
        if !step.has_more {
            return Ok(CompactHistoryResponse {
                dropped_revisions,
                ..step
            });
        }
    }
}

fn render(verb: &str, answer: &CompactHistoryResponse) -> String {
    let count = answer.dropped_revisions;
    let ending = if count == 1 { "" } else { "s" };
    let oldest = answer.oldest_revision;
    let mut text = format!(
        "{verb} {count} revision{ending}, which leaves revision {oldest} as the oldest state.\n"
    );
    for node in &answer.unfinished_nodes {
        text += &format!(
            "Node {node} has not compacted its journal yet, and does so by itself once it has caught up.\n"
        );
    }
    text
}
