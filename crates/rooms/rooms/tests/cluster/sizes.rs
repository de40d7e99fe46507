//! Lists and rooms with more metadata than the 4 MiB that tonic decodes by default.

use std::sync::Arc;

use tandem_model::{ProjectId, RoomConfig, RoomName, Timestamp};
use tandem_rooms::{ParticipantHandle, RoomMover};
use tandem_wire::internal::ListRoomsRequest;
use tandem_wire::internal::rooms_client::RoomsClient;
use tandem_wire::message_size::PAGE_LEN;

use crate::support::{Node, Sink, join, nodes, room, room_owned_by};

const METADATA_LEN: usize = 400_000;
const COUNT: u64 = 12;

fn open_rooms(node: &Node) {
    let config = RoomConfig {
        metadata: "x".repeat(METADATA_LEN).into(),
        ..RoomConfig::default()
    };
    for number in 0..COUNT {
        let name = room(&format!("room-{number}"));
        let at = Timestamp { unix_nanos: 1 };
        let created = node.cluster.here().create_room(&name, &config, at);
        created.expect("within the limits");
    }
}

/// The order of their identities is not the one in which they join.
fn fill_room(node: &Node, name: &RoomName) -> Vec<ParticipantHandle> {
    let sink = Arc::new(Sink::default());
    let enter = |number| {
        let mut join = join(name, &format!("guest-{}", COUNT - number), None, &sink);
        join.metadata = "x".repeat(METADATA_LEN).into();
        join.at = Timestamp { unix_nanos: number };
        node.cluster.here().join(join).expect("joined").handle
    };
    (0..COUNT).map(enter).collect()
}

#[test]
fn long_list_of_rooms() {
    let nodes = nodes(2);
    open_rooms(&nodes[1]);
    let project = ProjectId::default();
    let expected = nodes[1].cluster.here().list_rooms(project, &[]);

    let listing = nodes[0].block_on(nodes[0].cluster.list_rooms(project, &[]));
    assert_eq!(listing.unreachable, [0; 0]);
    assert!(listing.items == expected, "{} rooms", listing.items.len());
    let names = nodes[0].block_on(nodes[0].cluster.list_room_names(project));
    assert!(names.iter().eq(expected.iter().map(|room| &room.name)));
}

#[test]
fn pages_only_for_a_node_that_asks_for_them() {
    let nodes = nodes(1);
    open_rooms(&nodes[0]);
    let list = |after| {
        nodes[0].block_on(async {
            let client = RoomsClient::connect(format!("http://{}", nodes[0].address)).await;
            let request = ListRoomsRequest {
                after,
                ..ListRoomsRequest::default()
            };
            let list = client.expect("connected").list_rooms(request).await;
            let list = list.expect("listed").into_inner();
            (list.rooms.len(), list.has_more)
        })
    };
    assert_eq!(list(Some(String::new())), (PAGE_LEN / METADATA_LEN, true));
    assert_eq!(list(None), (COUNT as usize, false));
}

#[test]
fn long_list_of_participants() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "full");
    let _guests = fill_room(&nodes[1], &name);
    let expected = nodes[1].cluster.here().list_participants(&name);

    let listed = nodes[0].block_on(nodes[0].cluster.list_participants(&name));
    assert!(listed.expect("listed") == expected);
    let found = nodes[0].block_on(nodes[0].cluster.participant(&name, &expected[3].identity));
    assert!(found.expect("answered").expect("found") == expected[3]);
}

#[test]
fn large_room_moves() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[0], "full");
    let _guests = fill_room(&nodes[0], &name);
    nodes[0].cluster.set_draining(true);
    nodes[0].block_on(RoomMover::new(&nodes[0].cluster).move_all());
    assert!(nodes[1].cluster.here().has(&name));
}
