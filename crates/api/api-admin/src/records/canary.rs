//! Gathers the routing counts of all nodes for the crate `canary`, which judges a guarded change by them.

use std::collections::BTreeSet;
use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use tandem_api_base::Handles;
use tandem_call_store::{CallStore, Dimension, RecordPeers, Stats};
use tandem_canary::{
    CONFIRMATION_DELAY, Count, Counts, GuardedRevision, Judgement, Verdict, judge,
};
use tandem_catalog::{GuardOutcome, ObjectId};
use tandem_control_plane::ControlPlane;
use tandem_model::{ProjectId, ProjectScope, RoutingKey, Timestamp};
use tandem_wire::internal::StatsRequest;

const NANOS: u64 = 1_000_000_000;
/// How far the clock of a gateway may differ from this node's. The revision of a count, not its time, says whether it is
/// from before the change.
const MAX_CLOCK_OFFSET: Duration = Duration::from_secs(120);
/// The step of the counts whose times do not matter. It is no whole hour, because the counts have no rows for hours.
const LONG_STEP: Duration = Duration::from_mins(30);

/// Keeps no state, so that every node, and a new leader, reaches the same verdict.
#[derive(Clone)]
pub(crate) struct CanaryJudge {
    plane: ControlPlane,
    records: RecordPeers,
}

impl CanaryJudge {
    /// `handles` and `store` are those of the default project.
    pub(crate) fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            plane: handles.plane.clone(),
            records: RecordPeers::new(store, Arc::clone(&handles.membership.nodes)),
        }
    }

    /// A verdict of [`Verdict::Worse`] takes [`CONFIRMATION_DELAY`], because it must be reached twice.
    pub(crate) async fn judge(&self, guarded: &GuardedRevision, now: Timestamp) -> Judgement {
        let first = self.judge_once(guarded, now, Counts::WINDOW).await;
        if first.verdict != Verdict::Worse {
            return first;
        }
        tokio::time::sleep(CONFIRMATION_DELAY).await;
        self.judge_once(guarded, tandem_telemetry::now(), Counts::WINDOW)
            .await
    }

    /// Judges by all calls since the change, so that a long guard can pass although its last half hour was quiet.
    pub(crate) async fn judge_whole(&self, guarded: &GuardedRevision, now: Timestamp) -> Judgement {
        let age = now.abs_diff(guarded.changed_at);
        self.judge_once(guarded, now, age.saturating_add(MAX_CLOCK_OFFSET))
            .await
    }

    async fn judge_once(
        &self,
        guarded: &GuardedRevision,
        now: Timestamp,
        window: Duration,
    ) -> Judgement {
        let projects = self.affected_projects(guarded);
        let changed_at = guarded.changed_at;
        let until_change =
            |length| changed_at.saturating_sub(length)..changed_at.saturating_add(MAX_CLOCK_OFFSET);
        let since_change = changed_at
            .saturating_sub(MAX_CLOCK_OFFSET)
            .max(now.saturating_sub(window));
        let (before, latest, after) = tokio::join!(
            self.read(projects, until_change(Counts::WINDOW), LONG_STEP),
            self.read(projects, until_change(Counts::LATEST), RoutingKey::STEP),
            self.read(
                projects,
                since_change..now.saturating_add(MAX_CLOCK_OFFSET),
                LONG_STEP
            ),
        );
        let catalog = self.plane.cluster_catalog();
        let undone = catalog.guards().iter().filter_map(|guard| {
            let end = guard.conclusion.as_ref()?;
            let is_own = guarded
                .changes
                .iter()
                .any(|(project, _)| *project == guard.project);
            (is_own && end.verdict.outcome == GuardOutcome::Undone)
                .then_some(guard.revision..end.revision)
        });
        let counts = Counts {
            undone: undone.collect(),
            is_partial: before.is_partial || latest.is_partial || after.is_partial,
            before: before.counts,
            latest: latest.counts,
            after: after.counts,
        };
        judge(guarded, &counts, &catalog, now)
    }

    /// The operator's trunks may be lent, and then carry the calls of other projects.
    fn affected_projects(&self, guarded: &GuardedRevision) -> ProjectScope {
        let projects = BTreeSet::from_iter(guarded.changes.iter().map(|(project, _)| *project));
        let may_be_lent = guarded.changes.iter().any(|(project, change)| {
            let is_carrier = matches!(
                change.id,
                ObjectId::InboundTrunk(_) | ObjectId::OutboundTrunk(_) | ObjectId::RouteSet(_)
            );
            is_carrier && project.is_default()
        });
        if projects.len() > 1 || (may_be_lent && !self.plane.customers().is_empty()) {
            return ProjectScope::All;
        }
        ProjectScope::One(projects.first().copied().unwrap_or_default())
    }

    async fn read(
        &self,
        projects: ProjectScope,
        period: Range<Timestamp>,
        step: Duration,
    ) -> Answer {
        let request = StatsRequest {
            dimension: match projects {
                ProjectScope::One(project) => Dimension::Routing.name_in(project).into_owned(),
                ProjectScope::All => Dimension::Routing.name().to_owned(),
            },
            all_projects: projects == ProjectScope::All,
            since_unix_seconds: period.start.unix_nanos / NANOS,
            until_unix_seconds: period.end.unix_nanos / NANOS,
            step_seconds: step.as_secs(),
            ..StatsRequest::default()
        };
        let answer = self.records.stats(&request).await;
        let counts = answer.rows.iter().filter_map(|row| {
            let (project, key) = match projects {
                ProjectScope::One(project) => (project, row.key.as_str()),
                ProjectScope::All => ProjectId::split(&row.key),
            };
            let mut stats = Stats::default();
            stats.add(row);
            Some(Count {
                project,
                start: Timestamp {
                    unix_nanos: row.start_unix_seconds.saturating_mul(NANOS),
                },
                key: RoutingKey::parse(key)?,
                calls: stats.sums().attempts(),
            })
        });
        Answer {
            counts: counts.collect(),
            is_partial: !answer.problems.is_empty() || !answer.missing_nodes.is_empty(),
        }
    }
}

struct Answer {
    counts: Vec<Count>,
    is_partial: bool,
}
