//! The statistics as flat rows, which the table, CSV and JSON Lines share.

use serde::Serialize;
use tandem_wire::admin::{
    CallStats, CallStatsGroup, CallStatsStep, GetCallStatsRequest, GetCallStatsResponse,
    RuleExitStats,
};
use tandem_wire::well_known::Timestamp;

use crate::output::rows::{CsvColumn, decimal};
use crate::output::table::plain;

/// Programs read these by title or by position, so a new column goes to the end.
pub(super) const CSV_COLUMNS: &[CsvColumn<Row>] = &[
    ("key", |row| row.key.clone()),
    ("name", |row| row.name.clone()),
    ("since", |row| plain(&row.since)),
    ("until", |row| plain(&row.until)),
    ("attempts", |row| row.attempts.to_string()),
    ("answered", |row| row.answered.to_string()),
    ("asr", |row| decimal(row.asr, 4)),
    ("ner", |row| decimal(row.ner, 4)),
    ("acd_seconds", |row| decimal(row.acd_seconds, 3)),
    ("pdd_seconds", |row| decimal(row.pdd_seconds, 3)),
    ("minutes", |row| decimal(Some(row.minutes), 3)),
    ("peak_calls", |row| plain(&row.peak_calls)),
    ("mos", |row| decimal(row.mos, 2)),
    ("packet_loss", |row| decimal(row.packet_loss, 4)),
    ("first_word_seconds", |row| {
        decimal(row.first_word_seconds, 3)
    }),
    ("agent_failures", |row| row.agent_failures.to_string()),
    ("reply_seconds", |row| decimal(row.reply_seconds, 3)),
    ("longest_wait_seconds", |row| {
        decimal(row.longest_wait_seconds, 3)
    }),
    ("agent_talk_share", |row| decimal(row.agent_talk_share, 4)),
    ("ignored_interruptions", |row| {
        row.ignored_interruptions.to_string()
    }),
    ("caller_failures", |row| row.caller_failures.to_string()),
    ("carrier_failures", |row| row.carrier_failures.to_string()),
    ("application_failures", |row| {
        row.application_failures.to_string()
    }),
    ("node_failures", |row| row.node_failures.to_string()),
];

/// The next column in an export of all projects.
pub(super) const CSV_PROJECT: CsvColumn<Row> = ("project", |row| row.project.clone());

/// These are later than release 0.3.0, and so follow the project.
pub(super) const CSV_FAILOVER: [CsvColumn<Row>; 2] = [
    ("moved_calls", |row| row.moved_calls.to_string()),
    ("lost_calls", |row| row.lost_calls.to_string()),
];

/// The last columns in an export by rule. They are empty for steps.
pub(super) const CSV_EXITS: [CsvColumn<Row>; 2] = [
    ("ended_here", |row| plain(&row.ended_here)),
    ("exits", Row::exits_text),
];

/// As [`RuleExitStats`].
#[derive(Debug, Serialize)]
struct Exit {
    exit: String,
    next_rule_id: String,
    next_rule_name: String,
    calls: u64,
}

impl Exit {
    fn new(stats: &RuleExitStats) -> Self {
        Self {
            exit: stats.exit.clone(),
            next_rule_id: stats.next_rule_id.clone(),
            next_rule_name: stats.next_rule_name.clone(),
            calls: stats.calls,
        }
    }

    fn text(&self) -> String {
        let target = [&self.next_rule_name, &self.next_rule_id]
            .into_iter()
            .find(|text| !text.is_empty());
        let target = target.map(|rule| format!(" to {rule}")).unwrap_or_default();
        format!("{} {}{target}", self.calls, self.exit)
    }
}

/// The statistics of one group in one period. The fields are those of [`CallStatsGroup`] and [`CallStats`].
///
/// Counts are JSON numbers here, whereas the API's JSON has strings for 64 bits.
#[derive(Debug, Serialize)]
pub(super) struct Row {
    pub(super) key: String,
    pub(super) name: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) project: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) application: String,
    pub(super) since: Option<Timestamp>,
    until: Option<Timestamp>,
    pub(super) attempts: u64,
    pub(super) answered: u64,
    pub(super) asr: Option<f64>,
    pub(super) ner: Option<f64>,
    pub(super) acd_seconds: Option<f64>,
    pub(super) pdd_seconds: Option<f64>,
    pub(super) minutes: f64,
    /// `None` for groups by reason, which have no peak.
    pub(super) peak_calls: Option<u32>,
    pub(super) mos: Option<f64>,
    pub(super) packet_loss: Option<f64>,
    pub(super) first_word_seconds: Option<f64>,
    pub(super) agent_failures: u64,
    pub(super) reply_seconds: Option<f64>,
    pub(super) longest_wait_seconds: Option<f64>,
    pub(super) agent_talk_share: Option<f64>,
    pub(super) ignored_interruptions: u64,
    caller_failures: u64,
    carrier_failures: u64,
    pub(super) application_failures: u64,
    node_failures: u64,
    pub(super) moved_calls: u64,
    pub(super) lost_calls: u64,
    /// Only the whole period of a rule has this and `exits`.
    #[serde(skip_serializing_if = "Option::is_none")]
    ended_here: Option<u64>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    exits: Vec<Exit>,
}

impl Row {
    /// A row for each group, or for each step of each group. Without groups, the total takes their place.
    pub(super) fn all(request: &GetCallStatsRequest, stats: &GetCallStatsResponse) -> Vec<Self> {
        let groups = if request.by.is_empty() {
            stats.total.as_slice()
        } else {
            &stats.groups
        };
        let mut rows = Vec::new();
        for group in groups {
            if request.step_seconds == 0 {
                rows.push(Self {
                    ended_here: (request.by == "rule").then_some(group.ended_here),
                    exits: group.exits.iter().map(Exit::new).collect(),
                    ..Self::of_period(group, stats)
                });
            }
            let steps = group.steps.iter();
            rows.extend(steps.map(|step| Self::of_step(group, step, request.step_seconds)));
        }
        if request.by == "reason" {
            for row in &mut rows {
                row.peak_calls = None;
            }
        }
        rows
    }

    /// The whole period of the response.
    pub(super) fn of_period(group: &CallStatsGroup, stats: &GetCallStatsResponse) -> Self {
        Self {
            since: stats.since,
            until: stats.until,
            ..Self::new(group, &group.stats.unwrap_or_default())
        }
    }

    /// The failed calls, whoever is to blame.
    pub(super) fn failures(&self) -> u64 {
        self.caller_failures
            + self.carrier_failures
            + self.application_failures
            + self.node_failures
    }

    /// Such as `12 key-1 to sales, 3 closed`.
    fn exits_text(&self) -> String {
        Vec::from_iter(self.exits.iter().map(Exit::text)).join(", ")
    }

    fn of_step(group: &CallStatsGroup, step: &CallStatsStep, step_seconds: u32) -> Self {
        let until = step.start_time.map(|start| Timestamp {
            seconds: start.seconds.saturating_add(step_seconds.into()),
            nanos: start.nanos,
        });
        Self {
            since: step.start_time,
            until,
            ..Self::new(group, &step.stats.unwrap_or_default())
        }
    }

    fn new(group: &CallStatsGroup, stats: &CallStats) -> Self {
        Self {
            key: group.key.clone(),
            name: group.name.clone(),
            project: group.project.clone(),
            application: group.application.clone(),
            since: None,
            until: None,
            attempts: stats.attempts,
            answered: stats.answered,
            asr: stats.asr,
            ner: stats.ner,
            acd_seconds: stats.acd_seconds,
            pdd_seconds: stats.pdd_seconds,
            minutes: stats.minutes,
            peak_calls: Some(stats.peak_calls),
            mos: stats.mos,
            packet_loss: stats.packet_loss,
            first_word_seconds: stats.first_word_seconds,
            agent_failures: stats.agent_failures,
            reply_seconds: stats.reply_seconds,
            longest_wait_seconds: stats.longest_wait_seconds,
            agent_talk_share: stats.agent_talk_share,
            ignored_interruptions: stats.ignored_interruptions,
            caller_failures: stats.caller_failures,
            carrier_failures: stats.carrier_failures,
            application_failures: stats.application_failures,
            node_failures: stats.node_failures,
            moved_calls: stats.moved_calls,
            lost_calls: stats.lost_calls,
            ended_here: None,
            exits: Vec::new(),
        }
    }
}
