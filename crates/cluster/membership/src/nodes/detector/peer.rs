//! This node's view of one other member.

use std::sync::Arc;
use std::time::Instant;

use crate::nodes::report::{Cursor, Report};
use crate::nodes::{Incarnation, Liveness, NodeState};

/// The verdict on another member, and its last heartbeat.
#[derive(Default, Debug)]
pub(super) struct Peer {
    /// Whether its round trip is that of one data centre. Only kept in a small cluster.
    pub(super) is_near: bool,
    liveness: Option<Liveness>,
    report: Option<Arc<Report>>,
    /// When the member was last known to run. A report that others pass on does not count while it is away from here.
    heard_at: Option<Instant>,
    /// How far this node has read the member's gossip.
    pub(super) cursor: Cursor,
}

impl Peer {
    pub(super) fn liveness(&self) -> Option<Liveness> {
        self.liveness
    }

    pub(super) fn report(&self) -> Option<&Report> {
        self.report.as_deref()
    }

    pub(super) fn heard_at(&self) -> Option<Instant> {
        self.heard_at
    }

    pub(super) fn state(&self) -> Option<NodeState> {
        self.liveness.map(|liveness| liveness.state)
    }

    pub(super) fn is_away(&self) -> bool {
        self.state().is_some_and(|state| state != NodeState::Alive)
    }

    /// Whether the member's last answer came from a process other than `incarnation`.
    pub(super) fn knows_other_than(&self, incarnation: Incarnation) -> bool {
        self.answered() != Incarnation::default() && self.answered() != incarnation
    }

    /// Takes the member's own answer.
    pub(super) fn handle_answer(&mut self, report: Arc<Report>, now: Instant) {
        self.liveness = Some(Liveness {
            incarnation: report.heartbeat.incarnation,
            state: NodeState::Alive,
        });
        self.heard_at = Some(now);
        self.store(report);
    }

    /// Takes a report that another member has passed on. Returns whether the member must be asked itself, because the
    /// report suggests that the member has returned or restarted.
    pub(super) fn handle_indirect_report(&mut self, report: Arc<Report>, now: Instant) -> bool {
        let incarnation = report.heartbeat.incarnation;
        // The report may be one of an earlier process. Taking its incarnation for the member's would declare the present
        // process ended, and start a take-over of its calls. So only answers set the incarnation.
        if self.knows_other_than(incarnation) {
            return true;
        }
        let has_restarted = self
            .report()
            .is_some_and(|known| known.heartbeat.incarnation != incarnation);
        self.store(report);
        if self.is_away() {
            return true;
        }
        self.heard_at = Some(now);
        self.set_state(NodeState::Alive);
        has_restarted
    }

    /// Sets the verdict without an answer. The last known process stays.
    pub(super) fn set_state(&mut self, state: NodeState) {
        self.liveness = Some(Liveness {
            incarnation: self.answered(),
            state,
        });
    }

    fn answered(&self) -> Incarnation {
        let liveness = self.liveness;
        liveness.map_or_else(Incarnation::default, |liveness| liveness.incarnation)
    }

    /// Reports come by several ways, and may overtake each other.
    fn store(&mut self, report: Arc<Report>) {
        let is_outdated = self.report().is_some_and(|known| {
            known.heartbeat.incarnation == report.heartbeat.incarnation
                && known.version > report.version
        });
        if !is_outdated {
            self.report = Some(report);
        }
    }
}
