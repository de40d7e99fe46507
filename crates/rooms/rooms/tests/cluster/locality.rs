//! Rooms in several regions. The tens of a node's id are its region.

use tandem_model::{Residency, RoomName, Timestamp};
use tandem_rooms::{Join, NotEntered, RoomEvent};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

use crate::rooms_of;
use crate::support::{Node, ToneParticipant, join, region, room, set_alive};

fn nodes(ids: &[u64]) -> Vec<Node> {
    let nodes: Vec<Node> = ids.iter().copied().map(Node::start).collect();
    set_alive(&nodes, |_| true);
    nodes
}

/// A caller whose audio must stay in these regions; anywhere if there are none.
fn caller(node: &Node, name: &RoomName, regions: &[u64]) -> ToneParticipant {
    ToneParticipant::call_with(node, Codec::Pcmu, 440.0, |leg, sink| Join {
        residency: Residency::within(regions.iter().copied().map(region)),
        ..join(name, &format!("{}-{leg:?}", node.id), Some(leg), sink)
    })
}

fn expect_refusal(caller: &ToneParticipant) {
    let refusal = RoomEvent::NotEntered(NotEntered::OutsideResidency);
    wait_until("the caller is refused", || {
        caller.sink.has(|event| event == refusal)
    });
}

#[test]
fn rooms_open_at_their_first_caller_and_are_found_everywhere() {
    let nodes = nodes(&[11, 12, 21, 31]);
    let mut callers = Vec::new();
    for number in 0..8 {
        let name = room(&format!("meeting-{number}"));
        for node in nodes.iter().rev() {
            callers.push(caller(node, &name, &[]).joined());
        }
        assert_eq!(nodes[3].cluster.here().list_participants(&name).len(), 4);
    }
    assert_eq!(rooms_of(&nodes), [0, 0, 0, 8]);
    let shared = |node: &Node| -> Vec<u64> {
        let watch = node.cluster.watch_shared_nodes().expect("in a cluster");
        watch.borrow().keys().copied().collect()
    };
    assert_eq!(shared(&nodes[0]), [31]);
    assert_eq!(shared(&nodes[3]), [11, 12, 21]);
    drop(callers);
    wait_until("no node shares a room", || {
        nodes.iter().all(|node| shared(node).is_empty())
    });
}

#[test]
fn audio_of_a_bound_call_stays_in_its_regions() {
    let nodes = nodes(&[11, 12, 21]);
    let [home, neighbour, abroad] = [&nodes[0], &nodes[1], &nodes[2]];

    let outside = room("outside");
    let _opener = caller(abroad, &outside, &[]).joined();
    expect_refusal(&caller(home, &outside, &[1]));

    let bound = room("bound");
    let _opener = caller(home, &bound, &[1]).joined();
    let _second = caller(neighbour, &bound, &[]).joined();
    expect_refusal(&caller(abroad, &bound, &[]));

    let mixed = room("mixed");
    let _opener = caller(home, &mixed, &[]).joined();
    let _listener = caller(abroad, &mixed, &[]).joined();
    expect_refusal(&caller(neighbour, &mixed, &[1]));
    assert_eq!(
        home.cluster.here().residency(&mixed),
        Some(Residency::ANYWHERE)
    );
}

#[test]
fn callers_learn_the_regions_of_their_room() {
    let nodes = nodes(&[11, 12]);
    let name = room("bound");
    let unbound = || nodes.iter().map(|node| caller(node, &name, &[]).joined());
    let mut callers: Vec<_> = unbound().collect();
    let _bound = caller(&nodes[0], &name, &[1]).joined();
    callers.extend(unbound());
    let expected = Residency::within([region(1)]);
    wait_until("earlier and later callers of both nodes are told", || {
        callers
            .iter()
            .all(|caller| caller.sink.residency() == expected)
    });
}

#[test]
fn transfer_check_asks_only_the_regions_of_its_call() {
    let nodes = nodes(&[11, 12, 21]);
    let [home, neighbour, abroad] = [&nodes[0], &nodes[1], &nodes[2]];
    let finds_transfer = |name: &str, residency: &Residency| {
        let since = Timestamp { unix_nanos: 0 };
        home.block_on(
            home.cluster
                .is_placing_transfer(room(name), since, residency),
        )
    };
    let bound = Residency::within([region(1)]);

    // The first two rooms are looked up by name, and the third is found by a scan.
    for (number, suffix) in ["", "-human-agent", "-briefing"].iter().enumerate() {
        let near = format!("near-{number}");
        let far = format!("far-{number}");
        let _near_callee = caller(neighbour, &room(&format!("{near}{suffix}")), &[]).joined();
        let _far_callee = caller(abroad, &room(&format!("{far}{suffix}")), &[]).joined();

        wait_until("both transfers are found", || {
            finds_transfer(&near, &bound) && finds_transfer(&far, &Residency::ANYWHERE)
        });
        assert!(!finds_transfer(&far, &bound), "{far}{suffix}");
    }
}

#[test]
fn draining_region_opens_only_unbound_rooms_abroad() {
    let nodes = nodes(&[11, 21]);
    nodes[0].cluster.set_draining(true);
    let _free = caller(&nodes[0], &room("free"), &[]).joined();
    expect_refusal(&caller(&nodes[0], &room("bound"), &[1]));
    assert_eq!(rooms_of(&nodes), [0, 1]);
}

#[test]
fn lists_name_the_missing_nodes() {
    let mut nodes = nodes(&[11, 21, 31]);
    set_alive(&nodes, |id| id != 31);
    nodes[1].kill();
    let mut listing = nodes[0].block_on(
        nodes[0]
            .cluster
            .list_rooms(tandem_model::ProjectId::DEFAULT, &[]),
    );
    listing.unreachable.sort_unstable();
    assert_eq!(listing.unreachable, [21, 31]);
}
