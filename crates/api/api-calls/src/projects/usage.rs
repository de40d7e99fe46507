//! Sums the answered calls of a project for its bill, and finds out whether any may be missing.

use std::sync::Arc;

use tandem_api_base::Handles;
use tandem_api_base::time::rfc3339;
use tandem_call_log::{Direction, PeerKind};
use tandem_call_store::{CallStore, ClusterStats, Dimension, Period, RecordPeers, Stats};
use tandem_model::{ProjectId, SpeechUsage, Timestamp};
use tandem_wire::admin as wire;
use tandem_wire::internal::{StatsRequest, StatsRow};

use crate::losses::{LossFinder, Losses};

/// Reads the statistics of all nodes.
pub(super) struct UsageReader {
    store: CallStore,
    records: RecordPeers,
    losses: LossFinder,
}

impl UsageReader {
    pub(super) fn new(handles: &Handles, store: CallStore) -> Self {
        Self {
            records: RecordPeers::new(store.clone(), Arc::clone(&handles.membership.nodes)),
            losses: LossFinder::new(handles, store.clone()),
            store,
        }
    }

    /// The usage without its month. `created_at` is `None` for the default project.
    pub(super) async fn read(
        &self,
        project: ProjectId,
        created_at: Option<Timestamp>,
        period: Period,
    ) -> wire::ProjectUsage {
        let (inbound, outbound, late, losses) = tokio::join!(
            self.rows(project, period, Direction::Inbound),
            self.rows(project, period, Direction::Outbound),
            self.records.late_speech(project, period),
            self.losses(created_at, period),
        );
        let mut problems = losses.causes;
        problems.extend(losses.problems);
        let mut absent = losses.missing_nodes;
        for stats in [
            &inbound.all,
            &inbound.by_kind,
            &outbound.all,
            &outbound.by_kind,
            &late,
        ] {
            problems.extend(stats.problems.iter().cloned());
            absent.extend(&stats.missing_nodes);
        }
        problems.extend(self.losses.gaps(&absent).await);
        let mut speech = inbound.speech();
        speech.add(outbound.speech());
        speech.add(late.late_speech());
        let part = |kind| wire::UsagePart {
            inbound: Some(inbound.of_kind(kind)),
            outbound: Some(outbound.of_kind(kind)),
        };
        wire::ProjectUsage {
            id: project.to_string(),
            month: String::new(),
            inbound: Some(inbound.total()),
            outbound: Some(outbound.total()),
            lent_carriers: Some(part(PeerKind::LentCarrier)),
            own_carriers: Some(part(PeerKind::OwnCarrier)),
            extensions: Some(part(PeerKind::Extension)),
            unclassified: Some(wire::UsagePart {
                inbound: Some(inbound.unclassified()),
                outbound: Some(outbound.unclassified()),
            }),
            transcription_seconds: speech.transcription_ms.div_ceil(1_000),
            speech_characters: speech.speech_characters,
            problems: problems.into_iter().collect(),
        }
    }

    /// The problem of a month that begins at this Unix second, if its statistics are no longer kept.
    pub(super) fn expiry(&self, since: u64) -> Option<String> {
        let oldest = tandem_telemetry::now().saturating_sub(self.store.retention().stats());
        (timestamp(since) < oldest).then(|| {
            format!(
                "the statistics from before {} have expired: ask for a later month",
                rfc3339(Some(oldest))
            )
        })
    }

    async fn rows(&self, project: ProjectId, period: Period, direction: Direction) -> UsageRows {
        let request = |dimension: Dimension| StatsRequest {
            dimension: dimension.name_in(project).into_owned(),
            since_unix_seconds: period.since,
            until_unix_seconds: period.until,
            direction: direction.name().to_owned(),
            ..StatsRequest::default()
        };
        // In this order, so that a call which ends in between does not seem to lack its kind.
        let all = self.records.stats(&request(Dimension::All)).await;
        let by_kind = self.records.stats(&request(Dimension::PeerKind)).await;
        UsageRows { all, by_kind }
    }

    /// Why calls may be missing for good. A loss from before the project's creation does not count.
    async fn losses(&self, created_at: Option<Timestamp>, period: Period) -> Losses {
        let start = timestamp(period.since);
        let since = created_at.map_or(start, |created_at| created_at.max(start));
        let billed = since..timestamp(period.until);
        if billed.is_empty() {
            return Losses::default();
        }
        self.losses.find(billed).await
    }
}

/// The statistics of one direction.
struct UsageRows {
    all: ClusterStats,
    /// Lacks the calls that release 0.2.0 has counted.
    by_kind: ClusterStats,
}

impl UsageRows {
    fn speech(&self) -> SpeechUsage {
        added(self.all.rows.iter()).sums().speech()
    }

    fn of_kind(&self, kind: PeerKind) -> wire::DirectionUsage {
        sum(self
            .by_kind
            .rows
            .iter()
            .filter(|row| row.key == kind.name()))
    }

    fn classified(&self) -> wire::DirectionUsage {
        sum(self
            .by_kind
            .rows
            .iter()
            .filter(|row| PeerKind::parse(&row.key).is_some()))
    }

    /// Includes the calls that have ended between the two reads.
    fn total(&self) -> wire::DirectionUsage {
        combine(sum(self.all.rows.iter()), self.classified(), u64::max)
    }

    fn unclassified(&self) -> wire::DirectionUsage {
        combine(self.total(), self.classified(), u64::saturating_sub)
    }
}

fn added<'a>(rows: impl Iterator<Item = &'a StatsRow>) -> Stats {
    let mut stats = Stats::default();
    for row in rows {
        stats.add(row);
    }
    stats
}

fn sum<'a>(rows: impl Iterator<Item = &'a StatsRow>) -> wire::DirectionUsage {
    let stats = added(rows);
    let sums = stats.sums();
    wire::DirectionUsage {
        calls: sums.answered(),
        seconds: sums.duration().as_secs(),
        minutes: sums.billed_minutes(),
    }
}

fn combine(
    left: wire::DirectionUsage,
    right: wire::DirectionUsage,
    operation: fn(u64, u64) -> u64,
) -> wire::DirectionUsage {
    wire::DirectionUsage {
        calls: operation(left.calls, right.calls),
        seconds: operation(left.seconds, right.seconds),
        minutes: operation(left.minutes, right.minutes),
    }
}

fn timestamp(unix_seconds: u64) -> Timestamp {
    Timestamp {
        unix_nanos: unix_seconds.saturating_mul(1_000_000_000),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parts_add_up_to_the_total() {
        let answered = |key: &str, calls: i64| ClusterStats {
            rows: vec![StatsRow {
                key: key.to_owned(),
                sums: vec![calls, calls],
                ..StatsRow::default()
            }],
            ..ClusterStats::default()
        };
        for (lent, total, unclassified) in [(3, 5, 2), (5, 5, 0), (6, 6, 0)] {
            let rows = UsageRows {
                all: answered("", 5),
                by_kind: answered(PeerKind::LentCarrier.name(), lent),
            };
            assert_eq!(rows.total().calls, total);
            assert_eq!(rows.unclassified().calls, unclassified);
        }
    }
}
