//! Rooms in a cluster of several nodes.

mod locality;
mod messages;
mod moves;
mod sizes;
mod streams;
mod support;

use std::sync::{Arc, Barrier};

use support::{
    Membership, Node, Sink, ToneParticipant, audio, hear_each_other, join, known, nodes, room,
    room_owned_by, set_alive,
};
use tandem_model::{ReasonCode, RoomConfig, Timestamp};
use tandem_rooms::{Entering, NotEntered, RemovalReason, RoomEvent};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

fn rooms_of(nodes: &[Node]) -> Vec<usize> {
    nodes
        .iter()
        .map(|node| node.cluster.here().counts().0)
        .collect()
}

#[test]
fn callers_on_different_nodes_hear_each_other() {
    let nodes = nodes(3);
    for (owner, codecs) in [
        (0, [Codec::Pcmu, Codec::Pcmu]),
        (2, [Codec::Pcma, Codec::G722]),
    ] {
        let name = room_owned_by(&nodes[owner], "talk");
        let mut one = ToneParticipant::call(&nodes[0], &name, "a", codecs[0], 440.0).joined();
        let mut other = ToneParticipant::call(&nodes[1], &name, "b", codecs[1], 1000.0).joined();
        wait_until("the first caller gets an event", || {
            one.sink.has(|event| event == RoomEvent::Heard)
        });
        hear_each_other([&mut one, &mut other], [440.0, 1000.0]);
        let mut here = [0; 3];
        here[owner] = 1;
        assert_eq!(rooms_of(&nodes), here);
        drop((one, other));
        wait_until("all rooms end", || rooms_of(&nodes) == [0, 0, 0]);
        wait_until("all relay sessions end", || {
            nodes.iter().all(|node| node.relay.sessions() == 0)
        });
    }
}

#[test]
fn concurrent_first_callers_create_one_room() {
    let nodes = nodes(3);
    for round in 0..100 {
        // In some rounds the views change just before, so that an owner must ask other nodes.
        if round % 10 == 0 {
            set_alive(&nodes, |id| id != 1 + round / 10 % 3);
            set_alive(&nodes, |_| true);
        }
        let name = room(&format!("race-{round}"));
        let barrier = Barrier::new(nodes.len());
        let memberships: Vec<(Membership, Arc<Sink>)> = std::thread::scope(|scope| {
            let callers: Vec<_> = nodes
                .iter()
                .map(|node| {
                    let name = &name;
                    let barrier = &barrier;
                    scope.spawn(move || {
                        let identity = node.id.to_string();
                        barrier.wait();
                        let phone =
                            ToneParticipant::call(node, name, &identity, Codec::Pcmu, 440.0);
                        let mut phone = phone.joined();
                        let membership = phone.membership.take().expect("the caller has joined");
                        (membership, Arc::clone(&phone.sink))
                    })
                })
                .collect();
            let joins = callers.into_iter().map(std::thread::ScopedJoinHandle::join);
            joins.map(|join| join.expect("no panics")).collect()
        });
        let mut people: Vec<usize> = nodes
            .iter()
            .map(|node| node.cluster.here().list_participants(&name).len())
            .collect();
        people.sort_unstable();
        assert_eq!(people, [0, 0, 3], "round {round}: all are in one room");
        drop(memberships);
        wait_until("the room ends", || rooms_of(&nodes) == [0, 0, 0]);
    }
}

#[test]
fn callers_of_a_lost_host_meet_again() {
    let mut nodes = nodes(3);
    let lost = room_owned_by(&nodes[2], "lost");
    let kept = room_owned_by(&nodes[1], "kept");
    let mut stays = [
        ToneParticipant::call(&nodes[0], &kept, "a", Codec::Pcmu, 440.0).joined(),
        ToneParticipant::call(&nodes[1], &kept, "b", Codec::Pcmu, 1000.0).joined(),
    ];
    let moved = ToneParticipant::call(&nodes[0], &lost, "c", Codec::Pcmu, 440.0).joined();
    nodes[2].kill();
    wait_until("the caller of the lost room gets an event", || {
        moved
            .sink
            .has(|event| event == RoomEvent::Fault(ReasonCode::RoomMoved))
    });
    let [one, other] = &mut stays;
    hear_each_other([one, other], [440.0, 1000.0]);
    for stay in &stays {
        assert!(!stay.sink.has(|event| event == RoomEvent::Lost));
    }

    // No node has noticed the loss yet, and they find the new room all the same.
    let again = ToneParticipant::call(&nodes[0], &lost, "d", Codec::Pcmu, 440.0).joined();
    let later = ToneParticipant::call(&nodes[1], &lost, "e", Codec::Pcmu, 440.0).joined();
    let there = |node: &Node| node.cluster.here().list_participants(&lost).len();
    assert!(matches!(
        (there(&nodes[0]), there(&nodes[1])),
        (0, 3) | (3, 0)
    ));
    drop((again, later));
}

#[test]
fn callers_of_a_lost_gateway_are_removed() {
    let mut nodes = nodes(3);
    let name = room_owned_by(&nodes[1], "left");
    let gone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let stays = ToneParticipant::call(&nodes[2], &name, "b", Codec::Pcmu, 440.0).joined();
    nodes[0].kill();
    wait_until("the caller of the lost gateway is removed", || {
        nodes[1].cluster.here().list_participants(&name).len() == 1
    });
    wait_until("its relay session ends", || nodes[1].relay.sessions() == 1);
    wait_until("only one relayed participant remains", || {
        nodes[1].cluster.remote_participants() == 1
    });
    assert!(!stays.sink.has(|event| event == RoomEvent::Lost));
    drop((gone, stays));
}

#[test]
fn returned_owner_redirects_to_the_existing_room() {
    let nodes = nodes(3);
    let mut names = (0..).map(|number| room(&format!("moved-{number}")));
    let name = names.find(|name| nodes[0].cluster.owns_room(name));
    let name = name.expect("each node has a share of the names");
    for node in &nodes[1..] {
        node.cluster.set_nodes(known(&nodes[1..], |_| true));
    }
    let first = ToneParticipant::call(&nodes[1], &name, "a", Codec::Pcmu, 440.0).joined();
    set_alive(&nodes, |_| true);
    wait_until("the owner learns of the room", || {
        nodes[0].block_on(nodes[0].cluster.host_of(&name)).is_some()
    });
    let second = ToneParticipant::call(&nodes[0], &name, "b", Codec::Pcmu, 1000.0).joined();
    let third = ToneParticipant::call(&nodes[2], &name, "c", Codec::Pcmu, 1700.0).joined();
    let mut people: Vec<usize> = nodes
        .iter()
        .map(|node| node.cluster.here().list_participants(&name).len())
        .collect();
    assert_eq!(people.remove(0), 0, "the owner only redirects");
    people.sort_unstable();
    assert_eq!(people, [0, 3]);
    let fourth = ToneParticipant::call(&nodes[0], &name, "d", Codec::Pcmu, 1700.0).joined();
    let listed = nodes[0].block_on(nodes[0].cluster.list_participants(&name));
    assert_eq!(listed.expect("answered").len(), 4);
    drop((first, second, third, fourth));
}

#[test]
fn draining_node_keeps_rooms_and_creates_none() {
    let nodes = nodes(3);
    let old = room_owned_by(&nodes[0], "old");
    let new = room_owned_by(&nodes[0], "new");
    let inside = ToneParticipant::call(&nodes[1], &old, "a", Codec::Pcmu, 440.0).joined();
    nodes[0].cluster.set_draining(true);
    let callers = [1, 2].map(|node: usize| {
        let identity = node.to_string();
        [&old, &new].map(|name| {
            ToneParticipant::call(&nodes[node], name, &identity, Codec::Pcmu, 440.0).joined()
        })
    });
    let people = |name| {
        let there = |node: &Node| node.cluster.here().list_participants(name).len();
        nodes.iter().map(there).collect::<Vec<usize>>()
    };
    assert_eq!(people(&old), [3, 0, 0]);
    let mut begun = people(&new);
    assert_eq!(begun.remove(0), 0);
    begun.sort_unstable();
    assert_eq!(begun, [0, 2]);
    wait_until("all callers are relayed", || {
        nodes[0].cluster.remote_participants() == 3
    });
    drop((inside, callers));
    wait_until("the last relayed caller leaves", || {
        nodes[0].cluster.remote_participants() == 0
    });
}

#[test]
fn every_node_answers_client_requests() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "asked");
    let [near, far] = [&nodes[0], &nodes[1]];
    let config = RoomConfig {
        max_participants: 2,
        metadata: "about".into(),
        ..RoomConfig::default()
    };
    let at = Timestamp { unix_nanos: 5 };
    let made = near.block_on(near.cluster.create_room(&name, &config, at));
    assert_eq!(&*made.expect("answered").expect("made").metadata, "about");
    assert_eq!(rooms_of(&nodes), [0, 1], "on the node that has claimed it");

    let mut phone = ToneParticipant::call(near, &name, "caller", Codec::Pcmu, 440.0).joined();
    if let Some(Membership::Remote(participant)) = &mut phone.membership {
        participant.set_attributes(&[("sip.callStatus", "active")]);
    }
    let status = || {
        let found = near.block_on(near.cluster.participant(&name, "caller"));
        let info = found.expect("answered").expect("exists");
        assert_eq!((&*info.name, &*info.metadata), ("n", "m"));
        info.attributes["sip.callStatus"].to_string()
    };
    wait_until("the status reaches the owner node", || status() == "active");
    let tracks = |node: &Node| {
        let found = node.block_on(node.cluster.participant(&name, "caller"));
        found.expect("answered").expect("exists").tracks
    };
    assert_eq!(tracks(near).len(), 1);
    assert_eq!(tracks(near), tracks(far));
    for node in &nodes {
        let listed = node
            .block_on(
                node.cluster
                    .list_rooms(tandem_model::ProjectId::DEFAULT, &[]),
            )
            .items;
        assert_eq!(listed.len(), 1, "node {}", node.id);
        assert_eq!((listed[0].participants, listed[0].created_at), (1, at));
    }

    let second = ToneParticipant::call(far, &name, "second", Codec::Pcmu, 440.0).joined();
    let third = ToneParticipant::call(near, &name, "third", Codec::Pcmu, 440.0);
    wait_until("the full room rejects the caller", || {
        third
            .sink
            .has(|event| event == RoomEvent::NotEntered(NotEntered::Full))
    });

    let remove = |identity| near.block_on(near.cluster.remove_participant(&name, identity));
    assert!(remove("nobody").expect("answered").is_err());
    assert!(remove("caller").expect("answered").is_ok());
    let removed = RoomEvent::Removed(RemovalReason::ParticipantRemoved);
    wait_until("the caller's node gets the removal", || {
        phone.sink.has(|event| event == removed)
    });
    let delete = || {
        near.block_on(near.cluster.delete_room(&name))
            .expect("answered")
    };
    assert!(delete().is_ok());
    wait_until("the other caller is removed", || {
        second
            .sink
            .has(|event| event == RoomEvent::Removed(RemovalReason::RoomDeleted))
    });
    assert!(delete().is_err(), "the room no longer exists");
    assert!(!phone.sink.seen().contains(&RoomEvent::Lost));
}

#[test]
fn abandoned_joins_leave_nothing() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "given-up");
    // The room would otherwise end with the first caller that gets in and leaves, and open again at the callers' node.
    let _host = ToneParticipant::call(&nodes[1], &name, "host", Codec::Pcmu, 1000.0).joined();
    for _ in 0..40 {
        let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0);
        drop(phone);
    }
    let last = ToneParticipant::call(&nodes[0], &name, "z", Codec::Pcmu, 440.0).joined();
    wait_until("only the last caller remains with the host", || {
        let participants = nodes[1].cluster.here().list_participants(&name);
        let identities: Vec<_> = participants
            .iter()
            .map(|participant| &*participant.identity)
            .collect();
        identities == ["host", "z"]
    });
    drop(last);
    wait_until("all relay sessions end", || {
        nodes.iter().all(|node| node.relay.sessions() == 0)
    });
}

#[test]
fn caller_without_any_host_is_refused() {
    let mut nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "nowhere");
    nodes[0].cluster.set_draining(true);
    nodes[1].kill();
    let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0);
    wait_until("the caller gets an error", || {
        phone
            .sink
            .has(|event| event == RoomEvent::NotEntered(NotEntered::Unreachable))
    });
}

#[test]
fn single_node_needs_no_cluster() {
    let node = Node::start(1);
    let alone = tandem_rooms::Cluster::alone(node.cluster.here().clone());
    let sink = Arc::new(Sink::default());
    let entering = alone.enter(join(&room("r"), "a", None, &sink), audio(Codec::Pcmu));
    assert!(matches!(entering, Entering::Now(Ok(_))));
    assert!(alone.service().is_none());
    assert_eq!(
        node.block_on(alone.list_rooms(tandem_model::ProjectId::DEFAULT, &[]))
            .items
            .len(),
        1
    );
}
