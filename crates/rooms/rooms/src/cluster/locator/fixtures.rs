//! Nodes for tests. The tens of an id are the node's region.

use std::time::Duration;

use tandem_model::{Region, Residency, RoomName};

use super::view::{RoomNode, RoomNodeState, View};

fn region(number: u64) -> Region {
    Region::try_new(&format!("region-{number}")).expect("a region")
}

pub(super) fn within(regions: &[u64]) -> Residency {
    Residency::within(regions.iter().copied().map(region))
}

pub(super) fn name(text: &str) -> RoomName {
    RoomName::try_new(text).expect("a name")
}

pub(super) fn node(id: u64) -> RoomNode {
    RoomNode {
        id,
        region: Some(region(id / 10)),
        round_trip: Duration::ZERO,
        has_rooms: true,
        state: RoomNodeState::Ready,
        incarnation: 1,
    }
}

pub(super) fn view(own_id: u64, ids: &[u64]) -> View {
    View::new(own_id, ids.iter().copied().map(node).collect(), false)
}
