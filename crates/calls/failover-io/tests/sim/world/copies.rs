//! Checks that standbys keep the copies of live calls, and that primaries tell the truth about them.

use std::collections::BTreeMap;
use std::time::Instant;

use tandem_failover::{Batch, CallProtection, DropReason, NodeId, Process, Protection};
use tandem_model::CallId;

use super::World;

/// The copies of live calls that each standby has deleted since the last batch of each primary.
#[derive(Default)]
pub(super) struct Deletions(BTreeMap<[Process; 2], Vec<(Instant, CallId, DropReason)>>);

impl World {
    pub(super) fn note_deletion(
        &mut self,
        standby: Process,
        primary: Process,
        id: CallId,
        reason: DropReason,
    ) {
        let is_own_decision = matches!(reason, DropReason::Obsolete(_) | DropReason::Released);
        if is_own_decision && self.is_live_at(primary, &id) {
            self.deletions
                .0
                .entry([standby, primary])
                .or_default()
                .push((self.now, id, reason));
        }
    }

    /// A deletion was wrong if the primary goes on with the same term, and so still relies on the copy.
    pub(super) fn check_deletions(&mut self, standby: Process, batch: &Batch, sent_at: Instant) {
        let Some(deleted) = self.deletions.0.get_mut(&[standby, batch.primary]) else {
            return;
        };
        // A batch that was already on its way may be of a term that the primary has given up since.
        let is_judged = |(at, ..): &mut (Instant, _, _)| batch.is_first || *at < sent_at;
        for (_, id, reason) in deleted.extract_if(.., is_judged).collect::<Vec<_>>() {
            assert!(
                batch.is_first || !self.is_live_at(batch.primary, &id),
                "seed {}: {} has deleted its copy of the live call {id}: {reason:?}",
                self.seed,
                standby.node
            );
        }
    }

    /// For a quiet moment: each live call has the standbys that it can have, and they have their copies.
    pub(crate) fn check_protection(&mut self) {
        let seed = self.seed;
        for node in self.members() {
            let protection = self.protection(node);
            let overdue = protection.standby.overdue + protection.far_standby.overdue;
            assert_eq!(overdue, 0, "seed {seed}: {node} has {protection:?}");
        }
        for id in self.calls.ids() {
            for standby in self.protection_of(&id).standbys {
                assert!(
                    self.claimed_at(standby).contains(&id),
                    "seed {seed}: {standby} lacks {id}"
                );
            }
        }
    }

    pub(crate) fn protection(&mut self, node: NodeId) -> Protection {
        self.node(node).protocol.protection()
    }

    /// What the gateway that the peer follows says.
    pub(crate) fn protection_of(&mut self, id: &CallId) -> CallProtection {
        let primary = self.calls.get(id).follows.node;
        let node = self.running(primary);
        node.map(|node| node.protocol.protection_of(id, self.now))
            .unwrap_or_default()
    }

    /// Makes a standby delete its copies from a primary.
    pub(crate) fn lose_copies(&mut self, standby: NodeId, primary: NodeId) {
        let primary = self.node(primary).process;
        self.node(standby).protocol.lose_copies(primary);
    }

    pub(crate) fn set_drops_copies(&mut self, standby: NodeId, drops_copies: bool) {
        self.hosts.get_mut(&standby).expect("a member").drops_copies = drops_copies;
    }

    pub(crate) fn held_calls(&mut self, standby: NodeId) -> usize {
        self.node(standby).protocol.held_calls()
    }

    fn is_live_at(&mut self, primary: Process, id: &CallId) -> bool {
        let call = self.calls.get(id);
        let is_live = call.follows == primary && !call.is_over;
        is_live && self.runs(primary) && self.node(primary.node).protocol.is_copied(id)
    }
}
