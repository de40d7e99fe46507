//! `tandem guard`: the guards that watch changes, and their verdicts.

use std::io::Write;
use std::time::Duration;

use clap::{Subcommand, value_parser};
use tandem_wire::admin::{Guard, ListGuardsRequest};

use crate::CliError;
use crate::args::Common;
use crate::client::{methods, to_json};
use crate::guard::{await_end, check_passed, describe_end, fetch};
use crate::output::show;
use crate::output::table::{Cell, Column};
use crate::view::View;

const COLUMNS: &[Column<Guard>] = &[
    ("REVISION", |guard| Cell::text(&guard.revision)),
    ("AGE", |guard| Cell::time(&guard.started_at)),
    ("DURATION", |guard| {
        let duration = Duration::from_secs(guard.duration_seconds.into());
        Cell::text(&humantime::format_duration(duration).to_string())
    }),
    ("AUTHOR", |guard| Cell::text(&guard.author)),
    ("STATE", |guard| Cell::text(&guard.state)),
    ("FAILED", |guard| {
        share(guard, guard.failed_calls, guard.calls)
    }),
    ("FAILED BEFORE", |guard| {
        share(guard, guard.failed_calls_before, guard.calls_before)
    }),
];
const PROJECT: Column<Guard> = ("PROJECT", |guard| Cell::text(&guard.project));
const WIDE: &[Column<Guard>] = &[("EXPLANATION", |guard| Cell::text(&guard.explanation))];

/// Commands for guards.
#[derive(Debug, Subcommand)]
pub enum GuardCommand {
    /// List the running guards, and the outcomes of the latest ones
    #[command(alias = "ls")]
    List {
        /// Include the guards of all projects; only for keys that act in all projects
        #[arg(long)]
        all_projects: bool,
        #[command(flatten)]
        view: View,
    },
    /// Wait for a verdict; exit with 2 if the change is undone, 3 if it cannot be, and 4 for too few calls
    Wait {
        /// The guarded revision
        #[arg(value_parser = value_parser!(u64).range(1..))]
        revision: u64,
        #[command(flatten)]
        common: Common,
    },
}

pub(crate) fn run(command: &GuardCommand, out: &mut dyn Write) -> Result<(), CliError> {
    match command {
        GuardCommand::List { all_projects, view } => {
            let request = ListGuardsRequest {
                all_projects: *all_projects,
                ..ListGuardsRequest::default()
            };
            let columns = [COLUMNS, all_projects.then_some(PROJECT).as_slice()].concat();
            view.show(&methods::LIST_GUARDS, &request, out, |output, list| {
                output.table(&columns, WIDE, &list.guards)
            })
        }
        GuardCommand::Wait { revision, common } => {
            // Only later requests are repeated, so that a wrong URL fails at once.
            fetch(&common.connection, *revision)?;
            let guard = await_end(&common.connection, *revision)?;
            show(&common.output, &to_json(&guard), out, |_| {
                describe_end(&guard) + "\n"
            })?;
            check_passed(&[guard])
        }
    }
}

/// The log has the statistics of a guard only once it has ended.
fn share(guard: &Guard, failed: u64, calls: u64) -> Cell {
    Cell::text(
        &guard
            .ended_at
            .as_ref()
            .map(|_| format!("{failed} of {calls}")),
    )
}
