//! `tandem rollback`: restores earlier settings by recording a new revision.

use std::io::Write;

use clap::{Args, value_parser};
use tandem_wire::admin::RollbackRequest;

use super::parse_point;
use super::selector::{Selection, Selector};
use crate::CliError;
use crate::args::Common;
use crate::client::{Client, methods};
use crate::guard::GuardArgs;
use crate::output::{plan, show};
use crate::progress::Progress;

/// Options of `tandem rollback`.
#[derive(Debug, Args)]
pub struct RollbackArgs {
    #[command(flatten)]
    selector: Selector,
    /// Restore the state at this revision, time or age; of all objects, unless a kind or id is given
    #[arg(long, value_name = "REVISION|TIME", value_parser = parse_point, conflicts_with = "undo")]
    to: Option<String>,
    /// Undo the changes of this revision, and keep later ones [default: the last change of ID]
    #[arg(long, alias = "envelope", value_name = "REVISION", value_parser = value_parser!(u64).range(1..))]
    undo: Option<u64>,
    /// Show the changes without making them; exit with 2 if there are any
    #[arg(long)]
    dry_run: bool,
    /// Discard later changes of the same objects, and delete trunks that are in use
    #[arg(long)]
    force: bool,
    /// Change nothing unless the cluster is at this revision
    #[arg(long, value_name = "REVISION")]
    expect: Option<u64>,
    /// The reason, for the history
    #[arg(short = 'm', long, value_name = "TEXT")]
    comment: Option<String>,
    #[command(flatten)]
    guard: GuardArgs,
    #[command(flatten)]
    common: Common,
}

pub(crate) fn run(args: &RollbackArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let Selection { kind, id } = args.selector.resolve(&args.common.connection)?;
    let request = RollbackRequest {
        kind,
        id,
        to: args.to.clone().unwrap_or_default(),
        undo: args.undo.unwrap_or_default(),
        dry_run: args.dry_run,
        force: args.force,
        comment: args.comment.clone().unwrap_or_default(),
    };
    if args.to.is_none() && args.undo.is_none() && request.id.is_empty() {
        let remedy = "add --to REVISION, --undo REVISION or the id of an object; `tandem history` lists them";
        return Err(CliError::new("the rollback has no target", remedy));
    }
    let mut client = Client::new(&args.common.connection)?;
    if let Some(expected) = args.expect {
        client = client.with_header("tandem-expected-revision", expected.to_string());
    }
    args.guard.change(client, &args.common, out, |client, out| {
        roll_back(args, client, &request, out)
    })
}

fn roll_back(
    args: &RollbackArgs,
    client: &Client,
    request: &RollbackRequest,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let answer = Progress::during("rolling back", || client.call(&methods::ROLLBACK, request))?;
    let revision = answer.revision;
    let is_pending = args.dry_run && !answer.changes.is_empty();
    let outcome = if is_pending {
        // The hint names the exact time, because an age such as 2h would mean another time in the next run.
        let to = args
            .to
            .as_ref()
            .map(|to| format!(", and use --to {to}"))
            .unwrap_or_default();
        format!(
            "Dry run. To make exactly these changes, replace --dry-run with --expect {revision}{to}."
        )
    } else if answer.applied {
        format!("Recorded as revision {revision}. `tandem rollback --undo {revision}` reverts it.")
    } else {
        format!("No changes: revision {revision} already has these settings.")
    };
    let changes = plan::render(&answer.changes);
    show(&args.common.output, answer.json(), out, |_| {
        format!("{changes}{outcome}\n")
    })?;
    if is_pending {
        Err(CliError::Difference)
    } else {
        Ok(())
    }
}
