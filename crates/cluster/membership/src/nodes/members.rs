//! Shares the failure detector between the tasks of a node, and publishes its results.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard};
use std::time::{Duration, Instant};

use tandem_consensus::{NodeId, Status};
use tandem_control_plane::ControlPlane;
use tandem_peers::Links;
use tandem_tasks::lock;
use tokio::sync::watch;

use super::detector::{Detector, ListedMember, MemberList};
use super::report::Cursor;
use super::{Heartbeat, Incarnation, Liveness, NodeState};

/// The last heartbeat, the liveness and the measured round trip of each other member.
pub(super) struct Members {
    plane: ControlPlane,
    /// Lock order: `liveness` first. Its readers may ask for heartbeats while they borrow it.
    detector: Mutex<Detector>,
    liveness: watch::Sender<BTreeMap<NodeId, Liveness>>,
    last_urgent: watch::Sender<Cursor>,
}

impl Members {
    pub(super) fn new(plane: ControlPlane, incarnation: Incarnation) -> Self {
        let detector = Detector::new(plane.node_id(), incarnation);
        Self {
            plane,
            liveness: watch::Sender::default(),
            last_urgent: watch::Sender::new(detector.last_urgent()),
            detector: Mutex::new(detector),
        }
    }

    pub(super) fn links(&self) -> &Links {
        self.plane.peers().links()
    }

    pub(super) fn watch_liveness(&self) -> watch::Receiver<BTreeMap<NodeId, Liveness>> {
        self.liveness.subscribe()
    }

    /// Watches the position of the newest urgent report in the gossip. Heartbeat requests that wait at this node are
    /// answered early when it moves.
    pub(super) fn watch_urgent_gossip(&self) -> watch::Receiver<Cursor> {
        self.last_urgent.subscribe()
    }

    /// The last heartbeat of a member, and the time since the member was last known to run.
    pub(super) fn last_heartbeat(&self, node: NodeId) -> Option<(Heartbeat, Duration)> {
        let detector = self.detector();
        let heartbeat = detector.heartbeat(node)?.clone();
        Some((heartbeat, detector.unheard_for(node, Instant::now())))
    }

    /// The detector, for steps that change no verdict, heartbeat or gossip. Others need [`Self::change`].
    pub(super) fn detector(&self) -> MutexGuard<'_, Detector> {
        lock(&self.detector)
    }

    /// Changes the detector, and publishes what follows from that.
    pub(super) fn change<T>(&self, change: impl FnOnce(&mut Detector) -> T) -> T {
        let mut detector = self.detector();
        let result = change(&mut detector);
        let urgent = detector.last_urgent();
        self.last_urgent
            .send_if_modified(|last| std::mem::replace(last, urgent) != urgent);
        let changed = detector.take_changed();
        drop(detector);
        for node in changed {
            self.publish(node);
        }
        result
    }

    /// Takes the members from the log.
    pub(super) fn follow(&self, status: &Status) {
        let members = status.members.iter().map(|(node, member)| {
            let member = ListedMember {
                address: member.member.address.clone(),
                region: member.member.region.clone(),
                is_voter: member.is_voter,
            };
            (*node, member)
        });
        let member_list = MemberList::new(status.node_id, members.collect());
        if *self.detector().member_list() == member_list {
            return;
        }
        self.links().set_members(member_list.regions());
        self.change(|detector| detector.set_member_list(member_list));
        self.plane
            .retain_schema_levels(|node| status.members.contains_key(&node));
    }

    /// Publishes the verdict on a member. It reads the detector's present state, because two tasks may get here in
    /// another order than the one in which they changed the detector.
    fn publish(&self, node: NodeId) {
        self.liveness.send_if_modified(|members| {
            let detector = self.detector();
            if let Some(heartbeat) = detector.heartbeat(node) {
                self.plane.set_schema_level(node, heartbeat.schema_level);
            }
            let Some(new) = detector.liveness(node) else {
                return members.remove(&node).is_some();
            };
            let old = members.insert(node, new);
            if old == Some(new) {
                return false;
            }
            let was_indirect = old.is_some_and(|old| {
                old.state == NodeState::Alive && old.incarnation == Incarnation::default()
            });
            match new.state {
                NodeState::Alive if was_indirect => {
                    tracing::debug!(node, "a member answers itself")
                }
                NodeState::Alive => tracing::info!(node, "a member answers"),
                NodeState::Silent { .. } => tracing::warn!(node, "a member does not answer"),
                NodeState::Dead => tracing::warn!(node, "a member is not running"),
            }
            true
        });
    }
}
