//! `tandem stats`: the statistics of ended calls, in groups and steps of time.

mod row;
mod table;

use std::io::Write;

use clap::Args;
use jiff::Timestamp;
use tandem_wire::admin::{GetCallStatsRequest, GetCallStatsResponse};

use self::row::{CSV_COLUMNS, CSV_EXITS, CSV_FAILOVER, CSV_PROJECT, Row};
use crate::CliError;
use crate::age::{parse_duration, parse_time, to_timestamp};
use crate::client::{methods, to_json};
use crate::gaps::{Completeness, Gaps};
use crate::names::{NameOrId, Named};
use crate::output::rows::{self, RowFormat, RowWriter};
use crate::style::Style;
use crate::view::View;

/// The groups, periods and filters of the statistics.
#[derive(Debug, Args)]
#[command(mut_arg("output_format", rows::with_help))]
pub struct StatsArgs {
    /// Print a row for each of these [default: only the total]
    #[arg(long, value_name = "GROUP")]
    #[arg(value_parser = ["trunk", "rule", "country", "region", "reason", "agent", "project"])]
    by: Option<String>,
    /// Count calls that began at this age, date in UTC or time, or later [default: 24h before --until]
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    since: Option<Timestamp>,
    /// Count calls that began before this age, date or time [default: now]
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<Timestamp>,
    /// Print a row for each step of this length that has calls, such as 5m, 1h or 1d; steps are in UTC
    #[arg(long, value_name = "DURATION", value_parser = parse_step)]
    step: Option<u32>,
    /// Only calls of this trunk
    #[arg(long, value_name = "NAME|ID")]
    trunk: Option<NameOrId>,
    /// Only calls in this direction
    #[arg(long, value_parser = ["inbound", "outbound"])]
    direction: Option<String>,
    /// Most groups to print, those with the most attempts first; the total has all
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=1_000))]
    limit: u32,
    /// Include the calls of all projects; only for admins of the default project
    #[arg(long)]
    all_projects: bool,

    #[command(flatten)]
    completeness: Completeness,
    #[command(flatten)]
    view: View,
}

pub(crate) fn run(args: &StatsArgs, out: &mut dyn Write) -> Result<(), CliError> {
    let view = &args.view;
    let row_format = view.row_format()?;
    let request = request(args)?;
    let fetch = || Ok(view.client()?.call(&methods::GET_CALL_STATS, &request)?);
    let stats = match row_format {
        Some(format) => {
            let stats = fetch()?;
            export(&request, &stats, format, out)?;
            stats
        }
        None => view.show_and_return(fetch, out, |output, stats| {
            table::render(&request, stats, output)
        })?,
    };
    let gaps = Gaps::new(stats.unreachable_nodes, &stats.problems);
    args.completeness.check(&gaps, "the result")
}

fn request(args: &StatsArgs) -> Result<GetCallStatsRequest, CliError> {
    Ok(GetCallStatsRequest {
        by: args.by.clone().unwrap_or_default(),
        since: args.since.map(to_timestamp),
        until: args.until.map(to_timestamp),
        step_seconds: args.step.unwrap_or_default(),
        trunk_id: Named::trunk_in_direction(args.direction.as_deref()).id_in_records(
            &args.view.common.connection,
            args.trunk.as_ref(),
            args.all_projects,
        )?,
        direction: args.direction.clone().unwrap_or_default(),
        limit: args.limit,
        all_projects: args.all_projects,
    })
}

/// Writes no total beside the groups or steps, because a sum over a column would count each call twice.
fn export(
    request: &GetCallStatsRequest,
    stats: &GetCallStatsResponse,
    format: RowFormat,
    out: &mut dyn Write,
) -> Result<(), CliError> {
    let mut columns = CSV_COLUMNS.to_vec();
    columns.extend(request.all_projects.then_some(CSV_PROJECT));
    columns.extend(CSV_FAILOVER);
    if request.by == "rule" {
        columns.extend(CSV_EXITS);
    }
    let mut writer = RowWriter::begin(format, &columns, out)?;
    for row in Row::all(request, stats) {
        writer.write(&row, &to_json(&row))?;
    }
    writer.flush()?;
    if let Some(text) = table::left_out(stats) {
        Style::Warn.report("warning", text);
    }
    Ok(())
}

/// Returns seconds.
fn parse_step(text: &str) -> Result<u32, String> {
    let step = parse_duration(text)?;
    let seconds = u32::try_from(step.as_secs()).ok();
    let is_whole = |seconds: &u32| seconds.is_multiple_of(60) && step.subsec_nanos() == 0;
    let seconds = seconds.filter(is_whole).filter(|seconds| *seconds > 0);
    seconds.ok_or_else(|| "write whole minutes, such as 5m, 1h or 1d".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn steps_are_whole_minutes() {
        assert_eq!(parse_step("1.5h"), Ok(5_400));
        for wrong in ["0s", "90s", "60.5s", "60", "99999d"] {
            assert!(parse_step(wrong).is_err(), "{wrong}");
        }
    }
}
