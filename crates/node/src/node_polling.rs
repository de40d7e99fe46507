//! Follows the other nodes. Their state decides where rooms run and which gateway places a call.

use std::time::Duration;

use tandem_coordination::Coordination;
use tandem_coordination::nodes::{NodeState, PULSE_INTERVAL};
use tandem_rooms::{Cluster, RoomNode};
use tokio::sync::Notify;
use tokio::time::sleep;

/// How often rooms are reported to their owner nodes while no node fails or returns.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

/// A name that no room has. Listing it reaches every node, and returns nothing.
const NO_ROOM: &str = "";

/// Runs the failure detector and passes its verdicts to the rooms, until aborted.
pub(crate) async fn poll_nodes(coordination: Coordination, rooms: Cluster) {
    let changed = Notify::new();
    // Separate loops, because a report to a silent node must not delay the verdict on that node.
    tokio::join!(
        coordination.nodes().detect_failures(),
        update_room_nodes(&coordination, &rooms, &changed),
        report_rooms(&rooms, &changed),
    );
}

async fn update_room_nodes(coordination: &Coordination, rooms: &Cluster, changed: &Notify) {
    let mut liveness = coordination.nodes().watch_liveness();
    loop {
        let has_changed = tokio::select! {
            Ok(()) = liveness.changed() => true,
            // Members and their draining flags can change while liveness stays the same, so they are polled.
            () = sleep(PULSE_INTERVAL) => false,
        };
        rooms.set_nodes(room_nodes(coordination));
        if has_changed {
            changed.notify_one();
        }
    }
}

fn room_nodes(coordination: &Coordination) -> Vec<RoomNode> {
    let liveness = coordination.nodes().watch_liveness().borrow().clone();
    let members = coordination.plane().status().members.into_iter();
    let with_rooms = members.filter(|(_, status)| status.member.roles.rooms);
    let nodes = with_rooms.map(|(id, status)| {
        // A node counts as reachable until the failure detector has a verdict on it.
        let is_reachable = liveness
            .get(&id)
            .is_none_or(|other| other.state == NodeState::Alive);
        let is_draining = coordination
            .nodes()
            .pulse_of(id)
            .is_some_and(|(pulse, _)| pulse.is_draining);
        RoomNode {
            id,
            address: status.member.address,
            is_alive: is_reachable && !is_draining,
            is_reachable,
        }
    });
    nodes.collect()
}

async fn report_rooms(rooms: &Cluster, changed: &Notify) {
    loop {
        // Listing rooms keeps the connections between nodes open, so that no caller waits for one to be set up.
        let round = async {
            tokio::join!(
                rooms.list_rooms(&[NO_ROOM]),
                rooms.report_rooms(),
                sleep(REPORT_INTERVAL)
            )
        };
        tokio::select! {
            _ = round => {}
            // When a node fails or returns, the rooms are reported again at once.
            () = changed.notified() => {}
        }
    }
}
