//! The options that select calls.

use clap::Args;
use jiff::Timestamp;
use tandem_wire::admin::ListCallsRequest;

use crate::CliError;
use crate::age::{parse_time, to_timestamp};
use crate::client::Connection;
use crate::names::{NameOrId, Named};

/// A call must meet all of these.
#[derive(Debug, Args)]
pub(super) struct Filter {
    /// Omit calls that ended before this age, date in UTC or time, such as 24h or 2026-03-01
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    since: Option<Timestamp>,
    /// Omit calls that started after this age, date or time
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    until: Option<Timestamp>,
    /// Only calls from or to this number: its beginning with a leading +, and else any part
    #[arg(long)]
    number: Option<String>,
    /// Only callers whose number contains this
    #[arg(long, value_name = "NUMBER")]
    from: Option<String>,
    /// Only called numbers that contain this
    #[arg(long, value_name = "NUMBER")]
    to: Option<String>,
    /// Only the call with this SIP Call-ID
    #[arg(long = "call-id", alias = "sip-call-id", value_name = "CALL-ID")]
    sip_call_id: Option<String>,
    /// Only calls in this state
    #[arg(long = "state", alias = "which", value_name = "STATE")]
    #[arg(value_parser = ["live", "ringing", "active", "ended", "all"])]
    which: Option<String>,
    /// Only calls in this direction
    #[arg(long, value_parser = ["inbound", "outbound"])]
    direction: Option<String>,
    /// Only calls of this trunk
    #[arg(long, value_name = "NAME|ID")]
    trunk: Option<NameOrId>,
    /// Only calls that have reached this dispatch rule, also from another one
    #[arg(long, value_name = "NAME|ID")]
    rule: Option<NameOrId>,
    /// Only calls in this room
    #[arg(long)]
    room: Option<String>,
    /// Only calls of this agent
    #[arg(long, value_name = "NAME")]
    agent: Option<String>,
    /// Only calls with this final SIP status, such as 486, or with one of a class, such as 4xx
    #[arg(long, value_parser = parse_status)]
    status: Option<u32>,
    /// Only calls that were rejected or ended for this reason, or have it as a notice, such as no-trunk
    #[arg(long, value_name = "CODE")]
    reason: Option<String>,
    /// Only calls whose audio scores at most this in either direction, 1 to 4.5
    #[arg(long, value_name = "MOS", value_parser = parse_mos)]
    max_mos: Option<f32>,
    /// Only calls at this gateway
    #[arg(long, value_name = "ID")]
    node: Option<u64>,
    /// Include the calls of all projects; only for admins of the default project
    #[arg(long)]
    all_projects: bool,
}

impl Filter {
    /// Asks the node for the ids of the trunk and the rule, if they are given by name.
    pub(super) fn to_wire(&self, connection: &Connection) -> Result<ListCallsRequest, CliError> {
        if let (Some(since), Some(until)) = (self.since, self.until)
            && since > until
        {
            return Err(CliError::new(
                "--since is later than --until",
                "swap them, as in --since 2h --until 1h",
            ));
        }
        let text = |option: &Option<String>| option.clone().unwrap_or_default();
        Ok(ListCallsRequest {
            since: self.since.map(to_timestamp),
            until: self.until.map(to_timestamp),
            number: text(&self.number),
            from: text(&self.from),
            to: text(&self.to),
            sip_call_id: text(&self.sip_call_id),
            which: text(&self.which),
            direction: text(&self.direction),
            trunk_id: Named::trunk_in_direction(self.direction.as_deref()).id_in_records(
                connection,
                self.trunk.as_ref(),
                self.all_projects,
            )?,
            rule_id: Named::RULE.id_in_records(
                connection,
                self.rule.as_ref(),
                self.all_projects,
            )?,
            room_name: text(&self.room),
            agent_name: text(&self.agent),
            final_status: self.status.unwrap_or_default(),
            reason: text(&self.reason),
            max_mos: self.max_mos,
            node_id: self.node.unwrap_or_default(),
            all_projects: self.all_projects,
            ..ListCallsRequest::default()
        })
    }
}

/// The API takes the first digit alone for a class.
fn parse_status(text: &str) -> Result<u32, &'static str> {
    let text = text.to_ascii_lowercase();
    let status = match text.strip_suffix("xx") {
        Some(class) => class.parse().ok().filter(|class| (2..=6).contains(class)),
        None => text.parse().ok().filter(|code| (200..=699).contains(code)),
    };
    status.ok_or("write a final SIP status from 200 to 699, or a class from 2xx to 6xx")
}

fn parse_mos(text: &str) -> Result<f32, &'static str> {
    let score = text.parse().ok().filter(|mos| (1.0..=4.5).contains(mos));
    score.ok_or("write a mean opinion score from 1 to 4.5, such as 3.5")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn statuses_and_scores() {
        assert_eq!(parse_status("486"), Ok(486));
        assert_eq!(parse_status("5XX"), Ok(5));
        for wrong in ["4", "180", "700", "1xx", "48x", "486xx", "busy"] {
            assert!(parse_status(wrong).is_err(), "{wrong}");
        }
        for wrong in ["0.9", "5", "NaN", "poor"] {
            assert!(parse_mos(wrong).is_err(), "{wrong}");
        }
    }
}
