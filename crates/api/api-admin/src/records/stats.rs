//! `GetCallStats`: the statistics of the calls of all nodes.
//!
//! The response has a total and, if the request names a *dimension* such as trunk or country, one *group* for each of
//! its values. Both may be divided into *steps* of time. A *peak* is the most calls at once.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use tandem_api_base::auth::{Caller, Grant};
use tandem_api_base::context::Context;
use tandem_api_base::projects::read_scope;
use tandem_api_base::{ApiError, Handles, Outcome};
use tandem_call_store::{CallStore, ClusterStats, Dimension, Period, RecordPeers, Stats, Sums};
use tandem_catalog::{ProjectCatalog, Projects};
use tandem_control_plane::ControlPlane;
use tandem_model::{Blame, ProjectId, ProjectScope};
use tandem_replicas::{Content, ReplicaTracker};
use tandem_wire::admin as wire;
use tandem_wire::internal::{StatsRequest, StatsRow};
use tandem_wire::well_known::Timestamp;

use super::exits::add_exits;
use super::grouping::{GroupId, Grouping, trunk_name};

const DEFAULT_PERIOD_SECONDS: u64 = 24 * 60 * 60;
/// The default and the maximum number of groups.
const DEFAULT_GROUPS: usize = 100;
const MAX_GROUPS: usize = 1_000;

#[derive(Clone)]
pub(crate) struct StatsService {
    plane: ControlPlane,
    records: RecordPeers,
    replica_tracker: Arc<ReplicaTracker>,
}

impl StatsService {
    pub(crate) fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            plane: handles.plane.clone(),
            records: RecordPeers::new(store, Arc::clone(&handles.membership.nodes)),
            replica_tracker: Arc::clone(&handles.replica_tracker),
        }
    }

    pub(crate) async fn get_call_stats(
        &self,
        context: &Context,
        request: wire::GetCallStatsRequest,
    ) -> Outcome<wire::GetCallStatsResponse> {
        context.caller.check(Grant::SipRead)?;
        let by = grouping(&request)?;
        let period = period(&request)?;
        tandem_api_calls::trunk_filter(&request.trunk_id)?;
        let catalog = self.plane.catalog();
        let scopes = Scopes::new(&context.caller, &self.plane.customers(), &request, by)?;
        // The rows of `Dimension::All` cannot be filtered by trunk, so the total of one trunk is read from those of
        // `Dimension::Trunk`.
        let whole = if request.trunk_id.is_empty() {
            Dimension::All
        } else {
            Dimension::Trunk
        };
        let gather = |projects, dimension| {
            self.gather(
                context,
                stats_request(projects, &request, dimension, period),
            )
        };
        let grouped = async {
            match by {
                Some(Grouping::Dimension(by)) => gather(scopes.groups, by).await,
                Some(Grouping::Project) => gather(scopes.groups, whole).await,
                None => ClusterStats::default(),
            }
        };
        let exits = async {
            if by != Some(Grouping::RULE) {
                return ClusterStats::default();
            }
            // Steps have no exits.
            let period = Period { step: 0, ..period };
            let request = stats_request(scopes.groups, &request, Dimension::Exit, period);
            self.gather(context, request).await
        };
        let (mut total, mut grouped, exits) =
            tokio::join!(gather(scopes.total, whole), grouped, exits);
        if scopes.groups != scopes.total {
            add_lent_calls(&catalog, &mut grouped.rows, &mut total.rows);
        }

        let mut groups = by
            .map(|by| self.groups(by, scopes.groups, &grouped.rows, period))
            .unwrap_or_default();
        let left_out = groups.split_off(groups.len().min(limit(&request)));
        if by == Some(Grouping::RULE) {
            add_exits(&mut groups, &exits.rows, scopes.groups, &self.plane);
        }
        let whole = group("", &total.rows.iter().collect::<Vec<_>>(), period);
        for group in &mut groups {
            if total.problems.is_empty() {
                limit_peaks(group, &whole);
            }
        }
        let since = tandem_model::Timestamp {
            unix_nanos: period.since.saturating_mul(1_000_000_000),
        };
        let absent = context.missing_nodes.ids();
        let (losses, gaps) = tokio::join!(
            self.replica_tracker
                .fetch_losses(Content::CallRecords, since),
            self.replica_tracker.gaps(Content::CallRecords, &absent)
        );
        let problems: BTreeSet<_> = total
            .problems
            .into_iter()
            .chain(grouped.problems)
            .chain(exits.problems)
            .chain(losses.unwrap_or_default())
            .chain(gaps)
            .collect();
        Ok(wire::GetCallStatsResponse {
            since: Some(timestamp(period.since)),
            until: Some(timestamp(period.until)),
            total: Some(whole),
            groups,
            groups_left_out: left_out.len().try_into().unwrap_or(u32::MAX),
            unreachable_nodes: context.missing_nodes.count(),
            problems: problems.into_iter().collect(),
        }
        .into())
    }

    /// The rows of all databases, in which each call counts once.
    async fn gather(&self, context: &Context, request: StatsRequest) -> ClusterStats {
        let stats = self.records.stats(&request).await;
        context
            .missing_nodes
            .add(stats.missing_nodes.iter().copied());
        stats
    }

    /// The groups with the most attempts come first.
    fn groups(
        &self,
        by: Grouping,
        projects: ProjectScope,
        rows: &[StatsRow],
        period: Period,
    ) -> Vec<wire::CallStatsGroup> {
        let catalog = self.plane.catalog();
        let mut by_id = BTreeMap::<GroupId, Vec<&StatsRow>>::new();
        for row in rows {
            let (project, key) = match projects {
                ProjectScope::One(project) => (project, row.key.as_str()),
                ProjectScope::All => ProjectId::split(&row.key),
            };
            by_id
                .entry(by.group_id(&catalog, project, key))
                .or_default()
                .push(row);
        }
        let mut groups = Vec::new();
        for (id, rows) in by_id {
            let mut group = group(&id.key, &rows, period);
            if let Some(project) = id.project {
                group.project = project.to_string();
                let catalog = self.plane.catalog_of(project);
                group.name = by.name(&catalog, &id.key).unwrap_or_default();
                group.application = by.application(&catalog, &id.key).unwrap_or_default();
            }
            groups.push(group);
        }
        // A group is left with zeros when its only record was replaced by a better one.
        groups.retain(|group| {
            group
                .stats
                .is_some_and(|stats| stats.attempts > 0 || stats.peak_calls > 0)
        });
        groups.sort_by_key(|group| Reverse(group.stats.map(|stats| stats.attempts)));
        groups
    }
}

/// The projects whose rows are read for the two parts of a response.
struct Scopes {
    total: ProjectScope,
    groups: ProjectScope,
}

impl Scopes {
    /// The operator's trunks count the calls of all projects even without `all_projects`, because the carrier does too.
    fn new(
        caller: &Caller,
        customers: &Projects,
        request: &wire::GetCallStatsRequest,
        by: Option<Grouping>,
    ) -> Result<Self, ApiError> {
        let is_lender = caller.acts_in_all_projects() && !customers.is_empty();
        let total_has_all = request.all_projects
            || by == Some(Grouping::Project)
            || (is_lender && !request.trunk_id.is_empty());
        let groups_have_all = total_has_all || (is_lender && by == Some(Grouping::TRUNK));
        Ok(Self {
            total: read_scope(caller, total_has_all)?,
            groups: read_scope(caller, groups_have_all)?,
        })
    }
}

/// Of the other projects' rows by trunk, keeps those of the operator's trunks, and adds them to the total.
fn add_lent_calls(
    operator: &ProjectCatalog,
    by_trunk: &mut Vec<StatsRow>,
    total: &mut Vec<StatsRow>,
) {
    let is_own = |row: &StatsRow| ProjectId::split(&row.key).0.is_default();
    by_trunk
        .retain(|row| is_own(row) || trunk_name(operator, ProjectId::split(&row.key).1).is_some());
    for mut row in by_trunk.iter().filter(|row| !is_own(row)).cloned() {
        Sums::remove_failovers(&mut row);
        total.push(row);
    }
}

fn group(key: &str, rows: &[&StatsRow], period: Period) -> wire::CallStatsGroup {
    let mut whole = Stats::default();
    let mut steps = BTreeMap::<u64, Stats>::new();
    for row in rows {
        whole.add(row);
        if period.step > 0 {
            steps.entry(row.start_unix_seconds).or_default().add(row);
        }
    }
    let steps = steps.iter().map(|(start, stats)| wire::CallStatsStep {
        start_time: Some(timestamp(*start)),
        stats: Some(stats_to_wire(stats)),
    });
    wire::CallStatsGroup {
        key: key.to_owned(),
        stats: Some(stats_to_wire(&whole)),
        steps: steps.collect(),
        ..Default::default()
    }
}

/// A group's peak adds those of its trunks, which need not have come at once. It cannot exceed the peak of all calls.
fn limit_peaks(group: &mut wire::CallStatsGroup, whole: &wire::CallStatsGroup) {
    let limit = |part: &mut Option<wire::CallStats>, whole: Option<wire::CallStats>| {
        if let (Some(part), Some(whole)) = (part, whole) {
            part.peak_calls = part.peak_calls.min(whole.peak_calls);
        }
    };
    limit(&mut group.stats, whole.stats);
    // Both have their steps in the order of time, and every step of a group is one of the whole.
    let mut whole_steps = whole.steps.iter();
    for step in &mut group.steps {
        let same = whole_steps.find(|other| other.start_time == step.start_time);
        limit(&mut step.stats, same.and_then(|same| same.stats));
    }
}

fn stats_to_wire(stats: &Stats) -> wire::CallStats {
    let sums = stats.sums();
    wire::CallStats {
        attempts: sums.attempts(),
        answered: sums.answered(),
        asr: sums.asr(),
        ner: sums.ner(),
        acd_seconds: sums.acd_seconds(),
        pdd_seconds: sums.pdd_seconds(),
        minutes: sums.duration().as_secs_f64() / 60.0,
        peak_calls: stats.peak(),
        mos: sums.mos(),
        packet_loss: sums.packet_loss(),
        first_word_seconds: sums.first_word_seconds(),
        caller_failures: sums.failures(Blame::Caller),
        carrier_failures: sums.failures(Blame::Carrier),
        application_failures: sums.failures(Blame::Application),
        node_failures: sums.failures(Blame::Node),
        moved_calls: sums.moved_calls(),
        lost_calls: sums.lost_calls(),
        agent_failures: sums.agent_failures(),
        reply_seconds: sums.reply_seconds(),
        longest_wait_seconds: sums.longest_wait_seconds(),
        agent_talk_share: sums.agent_talk_share(),
        ignored_interruptions: sums.ignored_interruptions(),
    }
}

fn grouping(request: &wire::GetCallStatsRequest) -> Result<Option<Grouping>, ApiError> {
    let invalid = |field: &'static str, value: &str, expected: &str| {
        ApiError::invalid(format!("{field}: {value:?} is unknown: write {expected}"))
            .with("field", field)
    };
    if !["", "inbound", "outbound"].contains(&request.direction.as_str()) {
        return Err(invalid(
            "direction",
            &request.direction,
            "inbound or outbound",
        ));
    }
    match Grouping::parse(&request.by) {
        None if request.by.is_empty() => Ok(None),
        None => Err(invalid(
            "by",
            &request.by,
            "trunk, rule, country, region, reason, agent or project",
        )),
        by => Ok(by),
    }
}

fn period(request: &wire::GetCallStatsRequest) -> Result<Period, ApiError> {
    let seconds = |time: Timestamp| u64::try_from(time.seconds).unwrap_or(0);
    let now = tandem_telemetry::now().unix_nanos / 1_000_000_000;
    // The current second is not over yet.
    let until = request.until.map_or(now + 1, seconds);
    let since = request
        .since
        .map_or(until.saturating_sub(DEFAULT_PERIOD_SECONDS), seconds);
    Period::new(since..until, request.step_seconds.into(), now)
        .map_err(|error| ApiError::invalid(error.to_string()))
}

fn limit(request: &wire::GetCallStatsRequest) -> usize {
    match request.limit {
        0 => DEFAULT_GROUPS,
        limit => MAX_GROUPS.min(limit as usize),
    }
}

fn stats_request(
    projects: ProjectScope,
    request: &wire::GetCallStatsRequest,
    dimension: Dimension,
    period: Period,
) -> StatsRequest {
    StatsRequest {
        dimension: match projects {
            ProjectScope::One(project) => dimension.name_in(project).into_owned(),
            ProjectScope::All => dimension.name().to_owned(),
        },
        all_projects: projects == ProjectScope::All,
        since_unix_seconds: period.since,
        until_unix_seconds: period.until,
        step_seconds: period.step,
        trunk_id: request.trunk_id.clone(),
        direction: request.direction.clone(),
    }
}

fn timestamp(unix_seconds: u64) -> Timestamp {
    Timestamp {
        seconds: unix_seconds.try_into().unwrap_or(i64::MAX),
        nanos: 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn peak_of_a_group_is_at_most_that_of_all_calls() {
        let period = Period::new(0..7_200, 3_600, 7_200).unwrap();
        let row = |start, peak| StatsRow {
            start_unix_seconds: start,
            peaks: [(start, peak)].into(),
            ..Default::default()
        };
        let whole = group("", &[&row(0, 5), &row(3_600, 3)], period);
        let mut region = group("eu", &[&row(3_600, 3), &row(3_600, 3)], period);
        limit_peaks(&mut region, &whole);
        assert_eq!(region.stats.unwrap().peak_calls, 5);
        assert_eq!(region.steps[0].stats.unwrap().peak_calls, 3);
    }
}
