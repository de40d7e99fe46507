use std::collections::{BTreeMap, HashMap};
use std::sync::Mutex;
use std::time::Instant;

use tandem_consensus::NodeId;
use tokio::sync::watch;

use super::{Incarnation, Links, Liveness, NodeState, Pulse};
use crate::lock;

/// The last heartbeat, the liveness and the link of each other member.
#[derive(Default)]
pub(super) struct Members {
    heartbeats: Mutex<HashMap<NodeId, LastHeartbeat>>,
    liveness: watch::Sender<BTreeMap<NodeId, Liveness>>,
    links: Links,
}

#[derive(Clone)]
pub(super) struct LastHeartbeat {
    pub(super) pulse: Pulse,
    pub(super) at: Instant,
}

impl Members {
    pub(super) fn links(&self) -> &Links {
        &self.links
    }

    pub(super) fn watch_liveness(&self) -> watch::Receiver<BTreeMap<NodeId, Liveness>> {
        self.liveness.subscribe()
    }

    pub(super) fn last_heartbeat(&self, node: NodeId) -> Option<LastHeartbeat> {
        lock(&self.heartbeats).get(&node).cloned()
    }

    pub(super) fn store_heartbeat(&self, node: NodeId, pulse: Pulse, at: Instant) {
        let is_ready = pulse.is_ready;
        let is_draining = pulse.is_draining;
        let before = lock(&self.heartbeats).insert(node, LastHeartbeat { pulse, at });
        let is_unchanged = before.is_some_and(|before| {
            before.pulse.is_ready == is_ready && before.pulse.is_draining == is_draining
        });
        if !is_unchanged {
            tracing::debug!(node, is_ready, is_draining, "member reports a new state");
        }
    }

    /// Forgets the nodes that are no longer members.
    pub(super) fn retain(&self, is_member: impl Fn(NodeId) -> bool) {
        self.links.retain(&is_member);
        lock(&self.heartbeats).retain(|node, _| is_member(*node));
        self.liveness
            .send_modify(|members| members.retain(|node, _| is_member(*node)));
    }

    /// `answered` is the process whose heartbeat has just arrived. Without one, the last known process stays.
    pub(super) fn set_state(&self, node: NodeId, state: NodeState, answered: Option<Incarnation>) {
        self.liveness.send_if_modified(|members| {
            let old = members.get(&node).copied();
            let incarnation = answered
                .or(old.map(|old| old.incarnation))
                .unwrap_or_default();
            let new = Liveness { incarnation, state };
            // Silence adds nothing about a member that is already dead or silent.
            let was_away = old.is_some_and(|old| old.state != NodeState::Alive);
            if old == Some(new) || (was_away && matches!(state, NodeState::Silent { .. })) {
                return false;
            }
            match state {
                NodeState::Alive => tracing::info!(node, "a member answers"),
                NodeState::Silent { .. } => tracing::warn!(node, "a member does not answer"),
                NodeState::Dead => tracing::warn!(node, "a member is not running"),
            }
            members.insert(node, new);
            true
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nodes::pulse::tests::pulse;

    #[test]
    fn only_death_and_restart_end_an_incarnation() {
        let members = Members::default();
        let first = Incarnation(1);
        let silent = NodeState::Silent {
            since: Instant::now(),
        };
        for (state, answered, has_ended) in [
            (silent, None, false),
            (NodeState::Alive, Some(first), false),
            (silent, None, false),
            (NodeState::Dead, None, true),
            (silent, None, true),
            (NodeState::Alive, Some(Incarnation(2)), true),
        ] {
            members.set_state(7, state, answered);
            let liveness = members.watch_liveness().borrow()[&7];
            assert_eq!(liveness.has_ended(first), has_ended, "{liveness:?}");
        }
    }

    #[test]
    fn removed_member_is_forgotten() {
        let members = Members::default();
        for node in [1, 2] {
            members.store_heartbeat(node, pulse(), Instant::now());
        }
        members.retain(|node| node == 2);
        assert!(members.last_heartbeat(1).is_none() && members.last_heartbeat(2).is_some());
    }
}
