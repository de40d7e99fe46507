//! Follows the other nodes. Their state decides where rooms run and which gateway places a call.

use std::collections::BTreeMap;
use std::sync::Arc;

use tandem_membership::nodes::{HEARTBEAT_INTERVAL, NodeState, Nodes};
use tandem_model::Region;
use tandem_rooms::{Cluster, RoomNode, RoomNodeState};
use tandem_tasks::coarse_sleep;

/// Runs the failure detector and passes its verdicts to the rooms, until aborted.
pub(crate) async fn poll_nodes(nodes: Arc<Nodes>, rooms: Cluster) {
    tokio::join!(
        nodes.detect_failures(),
        update_room_nodes(&nodes, &rooms),
        watch_shared_nodes(&nodes, &rooms),
        rooms.keep_reporting(),
    );
}

async fn update_room_nodes(nodes: &Nodes, rooms: &Cluster) {
    let mut liveness = nodes.watch_liveness();
    loop {
        rooms.set_nodes(room_nodes(nodes));
        tokio::select! {
            Ok(()) = liveness.changed() => {}
            // Members and their draining flags can change while liveness stays the same, so they are polled.
            () = coarse_sleep(HEARTBEAT_INTERVAL) => {}
        }
    }
}

fn room_nodes(nodes: &Nodes) -> Vec<RoomNode> {
    let liveness = nodes.watch_liveness().borrow().clone();
    let members = nodes.plane().status().members.into_iter();
    let room_nodes = members.map(|(id, status)| {
        let liveness = liveness.get(&id);
        let is_draining = nodes
            .heartbeat_of(id)
            .is_some_and(|(heartbeat, _)| heartbeat.is_draining);
        // A node counts as reachable until the failure detector has a verdict on it.
        let state = match liveness.map_or(NodeState::Alive, |liveness| liveness.state) {
            NodeState::Alive if is_draining => RoomNodeState::Draining,
            NodeState::Alive => RoomNodeState::Ready,
            NodeState::Silent { .. } => RoomNodeState::Silent,
            NodeState::Dead => RoomNodeState::Stopped,
        };
        RoomNode {
            id,
            // A member without a region has an empty name for it.
            region: Region::try_new(&status.member.region).ok(),
            round_trip: nodes.links().round_trip(id),
            has_rooms: status.member.roles.rooms,
            state,
            incarnation: liveness.map_or(0, |liveness| liveness.incarnation.0),
        }
    });
    room_nodes.collect()
}

/// Makes the failure detector probe the nodes that share a room with this one more often, because participants hear
/// silence until a failure is detected.
async fn watch_shared_nodes(nodes: &Nodes, rooms: &Cluster) {
    let Some(mut shared) = rooms.watch_shared_nodes() else {
        return;
    };
    let mut watches = BTreeMap::new();
    shared.mark_changed();
    while shared.changed().await.is_ok() {
        let current = shared.borrow_and_update().clone();
        watches.retain(|node, _| current.contains_key(node));
        for node in current.into_keys() {
            watches
                .entry(node)
                .or_insert_with(|| nodes.watch_closely(node));
        }
    }
}
