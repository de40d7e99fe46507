//! Callers whose gateway or room continues on another node.

use std::time::{Duration, Instant};

use tandem_model::{RoomName, Timestamp, attribute};
use tandem_rooms::{RemovalReason, RoomEvent};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

use crate::rooms_of;
use crate::support::{
    Membership, Node, ToneParticipant, hear_each_other, join, known, nodes, room, room_owned_by,
    set_alive,
};

/// A caller whose call has the same id at every gateway.
fn caller(node: &Node, room: &RoomName, hertz: f32, unix_nanos: u64) -> ToneParticipant {
    let phone = ToneParticipant::call_with(node, Codec::Pcmu, hertz, |leg, sink| {
        let mut join = join(room, &hertz.to_string(), Some(leg), sink);
        join.attributes
            .insert("sip.callID".into(), join.identity.clone());
        join.at = Timestamp { unix_nanos };
        join
    });
    phone.joined()
}

#[test]
fn next_gateway_continues_the_participant() {
    let mut nodes = nodes(3);
    let name = room_owned_by(&nodes[0], "kept");
    let host = nodes[0].cluster.here().clone();
    let mut other = caller(&nodes[0], &name, 1000.0, 1);
    let mut first = caller(&nodes[1], &name, 440.0, 2);
    hear_each_other([&mut first, &mut other], [440.0, 1000.0]);
    let before = host.list_participants(&name);

    nodes[1].kill();
    let mut second = caller(&nodes[2], &name, 440.0, 3);
    hear_each_other([&mut second, &mut other], [440.0, 1000.0]);
    let mut third = caller(&nodes[0], &name, 440.0, 4);
    wait_until("the replaced gateway cannot take the call back", || {
        second
            .sink
            .has(|event| event == RoomEvent::Removed(RemovalReason::DuplicateIdentity))
    });
    hear_each_other([&mut third, &mut other], [440.0, 1000.0]);
    assert_eq!(host.list_participants(&name), before);
}

#[test]
fn younger_room_merges_into_the_older_one() {
    let nodes = nodes(3);
    for (times, remaining) in [([1, 2], [1, 0, 0]), ([2, 1], [0, 1, 0])] {
        let name = room(&format!("split-{}", times[0]));
        // The third node opens no rooms, and reaches one host after the other.
        nodes[2].cluster.set_draining(true);
        let [mut one, mut other] = [(0, 440.0), (1, 1000.0)].map(|(host, hertz): (usize, _)| {
            let side = || known(&nodes, |_| true).into_iter();
            let side = || side().filter(|node| [nodes[host].id, nodes[2].id].contains(&node.id));
            nodes[host].cluster.set_nodes(side().collect());
            nodes[2].cluster.set_nodes(side().collect());
            caller(&nodes[2], &name, hertz, times[host])
        });
        assert_eq!(rooms_of(&nodes), [1, 1, 0]);
        set_alive(&nodes, |_| true);
        wait_until("one room has both callers", || {
            nodes
                .iter()
                .any(|node| node.cluster.here().counts() == (1, 2))
        });
        assert_eq!(rooms_of(&nodes), remaining);
        hear_each_other([&mut one, &mut other], [440.0, 1000.0]);
        drop((one, other));
        wait_until("the room ends", || rooms_of(&nodes) == [0, 0, 0]);
    }
}

#[test]
fn callee_that_hangs_up_at_once_ends_its_bridge() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[0], "bridged");
    let caller = ToneParticipant::call_with(&nodes[0], Codec::Pcmu, 440.0, |leg, sink| {
        let mut join = join(&name, "caller", Some(leg), sink);
        join.attributes
            .insert(attribute::BRIDGE_ID.into(), "b".into());
        join
    });
    let caller = caller.joined();
    let mut callee =
        ToneParticipant::call(&nodes[1], &name, "callee", Codec::Pcmu, 1000.0).joined();
    let Some(Membership::Remote(participant)) = &mut callee.membership else {
        panic!("the room is on the other node");
    };

    // The first change keeps the task busy, so that the others still wait when the call ends.
    participant.set_attributes(&[("sip.callStatus", "active")]);
    participant.set_attributes(&[(attribute::BRIDGE_ID, "b")]);
    participant.set_attributes(&[(attribute::BRIDGE_ID, "")]);
    drop(callee);

    wait_until("the caller is hung up", || {
        caller
            .sink
            .has(|event| event == RoomEvent::Removed(RemovalReason::BridgeEnded))
    });
}

#[test]
fn lost_call_ends_its_bridge_after_the_wait_for_its_phone() {
    let mut nodes = nodes(2);
    let name = room_owned_by(&nodes[0], "bridged");
    let [mut partner, mut lost] =
        [(&nodes[0], 1000.0_f32), (&nodes[1], 440.0)].map(|(node, hertz)| {
            let phone = ToneParticipant::call_with(node, Codec::Pcmu, hertz, |leg, sink| {
                let mut join = join(&name, &hertz.to_string(), Some(leg), sink);
                join.attributes
                    .insert("sip.callID".into(), join.identity.clone());
                join.attributes
                    .insert(attribute::BRIDGE_ID.into(), "b".into());
                join
            });
            phone.joined()
        });
    hear_each_other([&mut lost, &mut partner], [440.0, 1000.0]);
    let lost_at = Instant::now();
    nodes[1].kill();
    wait_until("the partner is hung up", || {
        partner
            .sink
            .has(|event| event == RoomEvent::Removed(RemovalReason::BridgeEnded))
    });
    // The next gateway of a call waits this long for a phone that must reconnect.
    assert!(lost_at.elapsed() > Duration::from_secs(30));
}

#[test]
fn call_that_ends_between_two_rooms_ends_its_other_party() {
    let mut nodes = nodes(3);
    let name = room_owned_by(&nodes[2], "bridged");
    let [mut caller, mut callee] = [(0, 440.0), (1, 1000.0)].map(|(node, hertz): (usize, f32)| {
        ToneParticipant::call_with(&nodes[node], Codec::Pcmu, hertz, |leg, sink| {
            let mut join = join(&name, &hertz.to_string(), Some(leg), sink);
            join.attributes.extend([
                (attribute::CALL_ID.into(), join.identity.clone()),
                (attribute::BRIDGE_ID.into(), "b".into()),
            ]);
            join
        })
        .joined()
    });
    hear_each_other([&mut caller, &mut callee], [440.0, 1000.0]);
    let Some(Membership::Remote(participant)) = &mut caller.membership else {
        panic!("the room is on the third node");
    };

    nodes[2].kill();
    participant.set_attributes(&[(attribute::BRIDGE_ID, "")]);
    caller.membership = None;
    set_alive(&nodes, |id| id != 3);

    // No timeout of the room runs in this test.
    wait_until("the callee is hung up", || {
        callee
            .sink
            .has(|event| event == RoomEvent::Removed(RemovalReason::BridgeEnded))
    });
}
