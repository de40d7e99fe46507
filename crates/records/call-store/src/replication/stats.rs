//! The statistics of the whole cluster, in which each call counts once.
//!
//! Each row of statistics belongs to an *origin*, the database of one node. Every node answers for its own origin. For
//! an origin that does not answer, the copies at other nodes are used. PostgreSQL's rows are added last.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tandem_model::{ProjectId, Residency, SpeechUsage};
use tandem_wire::internal as wire;
use tandem_wire::internal::record_entry::Change;
use tokio::time::sleep;

use super::RecordPeers;
use super::replicator::Replicator;
use crate::gaps::{GAP_DIMENSION, Gap};
use crate::period::{HOUR, MINUTE, round_down};
use crate::sql::Sql;
use crate::{CallStore, Period, Scope, StoreError, database, late_speech};

/// The least time between two copies of this node's statistics.
const COPY_INTERVAL: Duration = Duration::from_secs(1);

/// The answer of all databases.
#[derive(Default, Debug)]
pub struct ClusterStats {
    /// One for each origin, group and step.
    pub rows: Vec<wire::StatsRow>,
    /// Why rows may be missing.
    pub problems: Vec<String>,
    /// The members that have not answered.
    pub missing_nodes: BTreeSet<u64>,
}

impl ClusterStats {
    /// Reads the rows of [`RecordPeers::gaps_since`].
    pub fn gaps(&self) -> impl Iterator<Item = Gap> {
        self.rows.iter().filter_map(|row| Gap::from_key(&row.key))
    }

    /// Adds up the rows of [`RecordPeers::late_speech`].
    #[must_use]
    pub fn late_speech(&self) -> SpeechUsage {
        // A key names its work, so a row that two databases have counts once.
        let keys: BTreeSet<_> = self.rows.iter().map(|row| row.key.as_str()).collect();
        let mut total = SpeechUsage::default();
        for usage in keys.into_iter().filter_map(late_speech::from_key) {
            total.add(usage);
        }
        total
    }
}

impl RecordPeers {
    /// Asks all nodes and PostgreSQL. Copies count only for an origin whose own database has not answered: its node is
    /// away, has left, or has lost its disk.
    pub async fn stats(&self, request: &wire::StatsRequest) -> ClusterStats {
        let (mut answers, own) = tokio::join!(
            self.own_stats_of_others(request),
            own_stats(self.store(), request.clone())
        );
        answers.replies.push(own);
        let mut all = ClusterStats {
            missing_nodes: answers.missing_nodes,
            ..ClusterStats::default()
        };
        let origins = unanswered_origins(&answers.replies);
        for reply in answers.replies {
            all.rows.extend(reply.rows);
            all.problems.extend(reply.problems);
        }
        if !origins.is_empty() {
            self.add_copies(request, origins, &mut all).await;
        }
        // Read last, because each node has written its latest records there before it answered.
        let mut shared = self.store().reader(Scope::Shared).await;
        all.rows.extend(shared.stats(request.clone()).await);
        all.problems.extend_from_slice(shared.problems());
        all
    }

    /// The rows of the gaps that end in this hour or later.
    pub async fn gaps_since(&self, unix_seconds: u64) -> ClusterStats {
        let now = tandem_telemetry::now().unix_nanos / 1_000_000_000;
        let request = wire::StatsRequest {
            dimension: GAP_DIMENSION.to_owned(),
            since_unix_seconds: round_down(unix_seconds, HOUR),
            // The clock of another node may be in the next hour already.
            until_unix_seconds: round_down(now, HOUR) + 2 * HOUR,
            ..wire::StatsRequest::default()
        };
        self.stats(&request).await
    }

    /// The rows of a project's speech that ended in this period, and that no record has.
    pub async fn late_speech(&self, project: ProjectId, period: Period) -> ClusterStats {
        let request = wire::StatsRequest {
            dimension: late_speech::dimension_in(project),
            since_unix_seconds: period.since,
            until_unix_seconds: period.until,
            ..wire::StatsRequest::default()
        };
        self.stats(&request).await
    }

    async fn add_copies(
        &self,
        selection: &wire::StatsRequest,
        origins: Vec<u64>,
        all: &mut ClusterStats,
    ) {
        let request = wire::CopiedStatsRequest {
            selection: Some(selection.clone()),
            origins,
        };
        let (answers, own) = tokio::join!(
            self.copied_stats_of_others(&request),
            copied_stats(self.store(), request.clone())
        );
        all.missing_nodes.extend(answers.missing_nodes);
        all.problems.extend(
            own.as_ref()
                .err()
                .map(|error| format!("copied statistics cannot be read: {error}")),
        );
        let copies = answers
            .replies
            .into_iter()
            .chain(own)
            .flat_map(|stats| stats.rows);
        all.rows
            .extend(database::sum_by_step(selection, latest_rows(copies)));
    }
}

fn unanswered_origins(replies: &[wire::StatsReply]) -> Vec<u64> {
    let has_answered = |origin: &u64| {
        replies.iter().any(|reply| {
            reply.origin == *origin && (reply.problems.is_empty() || !reply.rows.is_empty())
        })
    };
    let copied: BTreeSet<u64> = replies
        .iter()
        .flat_map(|reply| reply.copied_origins.clone())
        .collect();
    copied
        .into_iter()
        .filter(|origin| !has_answered(origin))
        .collect()
}

/// Of several copies of a row, the one with the most attempts is the latest.
fn latest_rows(copies: impl Iterator<Item = wire::StoredStatsRow>) -> Vec<wire::StoredStatsRow> {
    let mut latest = BTreeMap::new();
    for row in copies {
        let key = (
            row.origin,
            row.step_seconds,
            row.start_unix_seconds,
            row.key.clone(),
            row.trunk_id.clone(),
            row.direction.clone(),
        );
        match latest.entry(key) {
            Entry::Vacant(vacant) => drop(vacant.insert(row)),
            Entry::Occupied(mut known) => {
                let peak = row.peak.max(known.get().peak);
                if row.sums.first() > known.get().sums.first() {
                    known.insert(row);
                }
                known.get_mut().peak = peak;
            }
        }
    }
    latest.into_values().collect()
}

/// The statistics of this node's own records. Its latest ones are in PostgreSQL by then, if it has that.
pub(super) async fn own_stats(store: &CallStore, request: wire::StatsRequest) -> wire::StatsReply {
    let all_projects = request.all_projects;
    let (mut reader, shared) = tokio::join!(store.reader(Scope::Node), store.reader(Scope::Shared));
    let (rows, copies): (Vec<_>, Vec<_>) = reader
        .stats(request)
        .await
        .into_iter()
        .partition(|row| row.origin == store.origin());
    let copied_origins: BTreeSet<u64> = copies.iter().map(|row| row.origin).collect();
    wire::StatsReply {
        origin: store.origin(),
        rows,
        problems: [reader.problems(), shared.problems()].concat(),
        copied_origins: copied_origins.into_iter().collect(),
        all_projects,
    }
}

pub(super) async fn copied_stats(
    store: &CallStore,
    request: wire::CopiedStatsRequest,
) -> Result<wire::StoredStats, StoreError> {
    let selection = request.selection.unwrap_or_default();
    let read =
        move |sql: &mut dyn Sql| database::read_copied_stats(sql, &selection, &request.origins);
    Ok(wire::StoredStats {
        rows: store.read_local_now(read).await?,
    })
}

/// Copies this node's statistics of split hours (see `split_hours.rs`) whenever they change. Runs until it is aborted.
pub(super) async fn keep_copied(replicator: Arc<Replicator>) {
    loop {
        let minutes = replicator.split_hours.take_minutes().await;
        if let Err(error) = copy_minutes(replicator.store(), &minutes).await {
            replicator.split_hours.mark_changed(minutes);
            tracing::debug!(%error, "stats were not copied");
        }
        sleep(COPY_INTERVAL).await;
    }
}

async fn copy_minutes(store: &CallStore, minutes: &BTreeSet<u64>) -> Result<(), StoreError> {
    let periods: BTreeSet<(u64, u64)> = minutes
        .iter()
        .flat_map(|&minute| [(MINUTE, minute), (HOUR, round_down(minute, HOUR))])
        .collect();
    let origin = store.origin();
    let read = move |sql: &mut dyn Sql| {
        let mut rows = Vec::new();
        for &(step, start) in &periods {
            rows.extend(database::stats_of_origin(
                sql,
                origin,
                step,
                &(start..start + step),
            )?);
        }
        Ok(rows)
    };
    let rows = store.read_local(read).await?;
    if rows.is_empty() {
        return Ok(());
    }
    let entry = wire::RecordEntry {
        is_for_postgres: false,
        ..store.entry(
            Change::Stats(wire::StoredStats { rows }),
            &Residency::ANYWHERE,
        )
    };
    // Through the outbox, so that the rows follow the records that they count. Otherwise those would count twice.
    store.append(vec![entry], false).await.map(drop)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn copies_count_only_for_silent_origins() {
        let reply = |origin, copied: &[u64], problems: &[&str]| wire::StatsReply {
            origin,
            copied_origins: copied.into(),
            problems: problems.iter().map(ToString::to_string).collect(),
            rows: Vec::new(),
            all_projects: false,
        };
        let replies = [
            reply(1, &[2, 3, 4], &[]),
            reply(2, &[1, 4], &[]),
            reply(3, &[], &["damaged"]),
        ];
        assert_eq!(unanswered_origins(&replies), [3, 4]);
    }

    #[test]
    fn overlapping_copies_count_once() {
        let row = |start_unix_seconds, attempts, peak| wire::StoredStatsRow {
            start_unix_seconds,
            peak,
            sums: vec![attempts],
            ..Default::default()
        };
        let copies = [row(0, 3, 2), row(0, 5, 1), row(0, 4, 1), row(60, 1, 1)];
        assert_eq!(
            latest_rows(copies.into_iter()),
            [row(0, 5, 2), row(60, 1, 1)]
        );
    }
}
