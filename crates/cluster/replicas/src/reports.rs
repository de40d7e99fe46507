//! Decides from the nodes' reports whether a removal would lose data, whether one has, and whether an answer lacks data.
//! Does no I/O.
//!
//! A node's *report* names its `database` (a random id that changes when it loses its disk), the databases that have
//! the other copy of its call records (`replicas`) and of its recordings (`recording_replicas`), and the kinds of data that have no other copy (`last_copies`).

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tandem_model::Timestamp;
use tandem_peers::NodeId;
use tandem_wire::internal::ReplicaReport;

use crate::Content;

/// The data whose replicas a report names.
const WITH_REPLICAS: [Content; 2] = [Content::CallRecords, Content::Recordings];

/// The last report of each database: those of the members, and those of former members that still matter.
#[derive(Clone, PartialEq, Default, Debug)]
pub(crate) struct Reports(BTreeMap<u64, ReplicaReport>);

impl Reports {
    pub(crate) fn all(&self) -> Vec<ReplicaReport> {
        self.0.values().cloned().collect()
    }

    pub(crate) fn merge(&mut self, reports: impl IntoIterator<Item = ReplicaReport>) {
        // A voter with release 0.4.0 passes a report on without its replicas of recordings.
        let rank = |report: &ReplicaReport| (report.unix_nanos, report.recording_replicas.len());
        for report in reports {
            let known = self.0.get(&report.database);
            if known.is_none_or(|known| rank(known) < rank(&report)) {
                self.0.insert(report.database, report);
            }
        }
    }

    /// Notes which databases have left the cluster or returned, and forgets those that no longer matter. A loss matters
    /// for `retention`, after which its statistics would have expired anyway.
    pub(crate) fn follow_members(
        &mut self,
        is_member: impl Fn(NodeId) -> bool,
        retention: Duration,
        now: Timestamp,
    ) {
        let present: BTreeSet<u64> = self
            .0
            .values()
            .filter(|report| is_member(report.node))
            .filter_map(|report| Some(self.of_node(report.node)?.database))
            .collect();
        for report in self.0.values_mut() {
            if present.contains(&report.database) {
                report.left_unix_nanos = 0;
            } else if !has_left(report) {
                report.left_unix_nanos = now.unix_nanos;
            }
        }
        let oldest = now.saturating_sub(retention).unix_nanos;
        let matters = |report: &ReplicaReport| {
            report.left_unix_nanos >= oldest
                && WITH_REPLICAS
                    .into_iter()
                    .any(|content| self.lacks_copy(report, content, |_| true))
        };
        let forgotten: Vec<u64> = self
            .0
            .values()
            .filter(|report| has_left(report) && !matters(report))
            .map(|report| report.database)
            .collect();
        self.0.retain(|database, _| !forgotten.contains(database));
    }

    /// The kinds of data of which a member that does not answer has the last copy.
    pub(crate) fn last_copies(&self, node: NodeId) -> BTreeSet<String> {
        let Some(report) = self.of_node(node) else {
            return BTreeSet::new();
        };
        let mut kinds: BTreeSet<_> = report.last_copies.iter().cloned().collect();
        for content in WITH_REPLICAS {
            if self.lacks_copy(report, content, has_left) {
                kinds.insert(content.name().to_owned());
            }
        }
        kinds
    }

    /// The nodes that have left with the last copy of some content that began at `since` or later.
    pub(crate) fn losses(&self, content: Content, since: Timestamp) -> BTreeSet<NodeId> {
        self.0
            .values()
            .filter(|report| has_left(report) && report.left_unix_nanos >= since.unix_nanos)
            .filter(|report| self.lacks_copy(report, content, has_left))
            .map(|report| report.node)
            .collect()
    }

    /// The absent members of whose content the other members lack a part. Without a report, that must be assumed.
    pub(crate) fn gaps(&self, content: Content, absent: &BTreeSet<NodeId>) -> BTreeSet<NodeId> {
        let is_away = |report: &ReplicaReport| has_left(report) || absent.contains(&report.node);
        absent
            .iter()
            .copied()
            .filter(|node| {
                self.of_node(*node)
                    .is_none_or(|report| self.lacks_copy(report, content, is_away))
            })
            .collect()
    }

    /// The report of a node's present disk.
    fn of_node(&self, node: NodeId) -> Option<&ReplicaReport> {
        self.0
            .values()
            .filter(|report| report.node == node)
            .max_by_key(|report| report.unix_nanos)
    }

    /// Whether some of a database's content has no other copy, or only one in a database that `is_away`. The two must
    /// name each other, because a database that has made a new copy elsewhere no longer names this one.
    fn lacks_copy(
        &self,
        report: &ReplicaReport,
        content: Content,
        is_away: impl Fn(&ReplicaReport) -> bool,
    ) -> bool {
        report.last_copies.iter().any(|kind| kind == content.name())
            || replicas(report, content)
                .iter()
                .filter_map(|database| self.0.get(database))
                .filter(|replica| replicas(replica, content).contains(&report.database))
                .any(is_away)
    }
}

fn has_left(report: &ReplicaReport) -> bool {
    report.left_unix_nanos != 0
}

fn replicas(report: &ReplicaReport, content: Content) -> &[u64] {
    match content {
        Content::CallRecords => &report.replicas,
        Content::Recordings => &report.recording_replicas,
        Content::WebhookEvents | Content::AuditEntries => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Content::{CallRecords, Recordings};

    const RETENTION: Duration = Duration::from_nanos(100);

    /// The database of node 1 is 10, and so on.
    fn report(node: NodeId, unix_nanos: u64, replicas: &[u64]) -> ReplicaReport {
        ReplicaReport {
            node,
            database: 10 * node,
            unix_nanos,
            replicas: replicas.into(),
            ..ReplicaReport::default()
        }
    }

    fn at(unix_nanos: u64) -> Timestamp {
        Timestamp { unix_nanos }
    }

    /// Nodes 1 and 2 have each other's records, and node 1 is removed.
    fn pair_without_first() -> Reports {
        let mut reports = Reports::default();
        reports.merge([report(1, 1, &[20]), report(2, 1, &[10])]);
        assert!(reports.last_copies(1).is_empty());
        reports.follow_members(|node| node != 1, RETENTION, at(5));
        reports
    }

    #[test]
    fn second_of_a_pair_has_the_last_copy() {
        let mut reports = pair_without_first();
        assert_eq!(reports.last_copies(2), ["call records".to_owned()].into());
        assert!(reports.losses(CallRecords, at(0)).is_empty());

        reports.follow_members(|_| false, RETENTION, at(7));
        assert_eq!(reports.losses(CallRecords, at(0)), [1, 2].into());
        assert!(reports.losses(CallRecords, at(8)).is_empty());
        reports.follow_members(|node| node == 2, RETENTION, at(9));
        assert!(
            reports.losses(CallRecords, at(0)).is_empty(),
            "a node has returned"
        );
        reports.follow_members(|_| false, RETENTION, at(200));
        assert!(
            reports.losses(CallRecords, at(0)).is_empty(),
            "the records have expired"
        );
    }

    #[test]
    fn new_replica_allows_the_removal() {
        let mut reports = pair_without_first();
        reports.merge([report(2, 6, &[30]), report(2, 2, &[10])]);
        assert!(reports.last_copies(2).is_empty());
        reports.follow_members(|node| node != 1, RETENTION, at(7));
        assert_eq!(reports.all().len(), 1);
    }

    #[test]
    fn absent_node_is_a_gap_unless_its_replicas_answer() {
        let mut reports = Reports::default();
        let bound = ReplicaReport {
            last_copies: vec!["call records".to_owned()],
            ..report(4, 1, &[])
        };
        reports.merge([
            report(1, 1, &[20]),
            report(2, 1, &[10, 30]),
            report(3, 1, &[20]),
            bound,
        ]);
        let cases: [(&[NodeId], &[NodeId]); 5] = [
            (&[2], &[]),
            (&[1, 3], &[]),
            (&[1, 2], &[1, 2]),
            (&[3, 4], &[4]),
            (&[5], &[5]),
        ];
        for (absent, gaps) in cases {
            let found = reports.gaps(CallRecords, &absent.iter().copied().collect());
            assert_eq!(Vec::from_iter(found), gaps, "{absent:?}");
        }
        assert_eq!(
            pair_without_first().gaps(CallRecords, &[2].into()),
            [2].into()
        );
    }

    #[test]
    fn recordings_have_their_own_replicas() {
        let sharing = |node, database| ReplicaReport {
            recording_replicas: vec![database],
            ..report(node, 1, &[])
        };
        let mut reports = Reports::default();
        reports.merge([report(1, 1, &[]), sharing(1, 20), sharing(2, 10)]);
        assert!(reports.gaps(CallRecords, &[1, 2].into()).is_empty());
        assert_eq!(reports.gaps(Recordings, &[1, 2].into()), [1, 2].into());

        reports.follow_members(|node| node != 1, RETENTION, at(5));
        assert_eq!(reports.last_copies(2), ["recordings".to_owned()].into());
        reports.follow_members(|_| false, RETENTION, at(7));
        assert_eq!(reports.losses(Recordings, at(0)), [1, 2].into());
        assert!(reports.losses(CallRecords, at(0)).is_empty());
    }

    #[test]
    fn emptied_disk_of_a_member_is_a_loss() {
        let mut reports = Reports::default();
        let alone = ReplicaReport {
            last_copies: vec!["call records".to_owned()],
            ..report(1, 1, &[])
        };
        let emptied = ReplicaReport {
            database: 11,
            ..report(1, 2, &[])
        };
        reports.merge([alone, emptied]);
        reports.follow_members(|_| true, RETENTION, at(3));
        assert_eq!(reports.losses(CallRecords, at(0)), [1].into());
        assert!(reports.last_copies(1).is_empty());
    }
}
