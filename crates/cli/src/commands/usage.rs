//! The usage of trunks, API keys and accounts, beside their limits.

use std::io::Write;

use clap::Args;
use serde::Serialize;
use tandem_wire::admin::{ListUsageRequest, Usage};
use tandem_wire::livekit::SipUsageLimits;

use crate::CliError;
use crate::client::methods;
use crate::gaps::{Completeness, Gaps};
use crate::output::table::{Cell, Column};
use crate::view::View;

const COLUMNS: &[Column<Usage>] = &[
    ("KIND", |usage| Cell::text(&usage.kind)),
    ("ID", |usage| Cell::text(&usage.id)),
    ("CALLS NOW", |usage| Cell::text(&usage.calls_now)),
    ("MAX AT ONCE", |usage| {
        limit(usage, |limits| limits.concurrent_calls)
    }),
    ("CALLS TODAY", |usage| Cell::text(&usage.calls_today)),
    ("MAX CALLS", |usage| {
        limit(usage, |limits| limits.calls_per_day)
    }),
    ("SECONDS TODAY", |usage| Cell::text(&usage.seconds_today)),
    ("MAX MINUTES", |usage| {
        limit(usage, |limits| limits.minutes_per_day)
    }),
];

const WIDE: &[Column<Usage>] = &[
    ("MAX A SECOND", |usage| {
        limit(usage, |limits| limits.calls_per_second)
    }),
    ("ALLOWED", |usage| {
        limit(usage, |limits| limits.allowed_destinations.clone())
    }),
    ("CALLED", |usage| Cell::text(&usage.known_destinations)),
];

/// The options of `tandem usage`.
#[derive(Debug, Args)]
pub struct UsageArgs {
    /// Also list each other project; only for admins of the default project
    #[arg(long)]
    all_projects: bool,
    #[command(flatten)]
    completeness: Completeness,
    #[command(flatten)]
    view: View,
}

pub(crate) fn run(args: &UsageArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let view = &args.view;
    let request = ListUsageRequest {
        all_projects: args.all_projects,
        ..ListUsageRequest::default()
    };
    let fetch = || Ok(view.client()?.call(&methods::LIST_USAGE, &request)?);
    let list = view.show_and_return(fetch, out, |output, list| {
        output.table(COLUMNS, WIDE, &list.items)
    })?;
    // Unlike call records, a node's latest counts may have no copy, so a single missing node leaves a gap.
    let gaps = Gaps::new(list.unreachable_nodes, &[]);
    let Some(causes) = gaps.causes() else {
        return Ok(());
    };
    let problem = format!("the counts may be incomplete: {causes}");
    args.completeness.reject(problem, gaps.remedy())
}

/// The cell is empty if the trunk, key or account has no limits.
fn limit<T: Serialize>(usage: &Usage, read: fn(&SipUsageLimits) -> T) -> Cell {
    Cell::text(&usage.limits.as_ref().map(read))
}
