//! The leader's last report: written by the supervisor on the leader, and received from it on the other members.
//!
//! A *finding* is the report's entry about one member with a fault: its journal differs from the leader's, or it needs
//! an operator for another reason. No change is recorded while a journal differs.

use tandem_model::Revision;
use tokio::sync::watch;

use crate::generated::raft::{Finding, LeaderReport};
use crate::types::NodeId;

/// The last report. A new leader starts from the report of the former one, so changes stay stopped across an election.
#[derive(Default)]
pub(crate) struct Findings(watch::Sender<Option<LeaderReport>>);

impl Findings {
    pub(crate) fn set(&self, report: LeaderReport) {
        self.0.send_if_modified(|known| {
            let is_new = known.as_ref() != Some(&report);
            *known = Some(report);
            is_new
        });
    }

    pub(crate) fn watch(&self) -> watch::Receiver<Option<LeaderReport>> {
        self.0.subscribe()
    }

    pub(crate) fn all(&self) -> Vec<Finding> {
        self.read(|report| Some(report.findings.clone()))
            .unwrap_or_default()
    }

    /// The finding about a member; an empty one if there is none.
    pub(crate) fn of(&self, node: NodeId) -> Finding {
        let found = self.read(|report| {
            report
                .findings
                .iter()
                .find(|finding| finding.node_id == node)
                .cloned()
        });
        found.unwrap_or(Finding {
            node_id: node,
            ..Finding::default()
        })
    }

    pub(crate) fn journal_differs(&self, node: NodeId) -> bool {
        self.of(node).journal_differs
    }

    /// The members whose journals are not the leader's.
    pub(crate) fn differing(&self) -> Vec<NodeId> {
        let findings = self.all().into_iter();
        findings
            .filter(|finding| finding.journal_differs)
            .map(|finding| finding.node_id)
            .collect()
    }

    /// Why the leader of a term cannot record changes.
    pub(crate) fn obstacle(&self, term: u64) -> Option<String> {
        self.read(|report| {
            let applies = report.term == term && !report.obstacle.is_empty();
            applies.then(|| report.obstacle.clone())
        })
    }

    pub(crate) fn leader_revision(&self) -> Option<Revision> {
        self.read(|report| Some(Revision(report.revision)))
    }

    pub(crate) fn leader_key_check(&self) -> Option<u64> {
        self.read(|report| Some(report.key_check))
    }

    pub(crate) fn read<T>(&self, read: impl FnOnce(&LeaderReport) -> Option<T>) -> Option<T> {
        self.0.borrow().as_ref().and_then(read)
    }
}
