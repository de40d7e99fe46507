//! Calls while the node of their room pauses or dies.

use std::time::Duration;

use serde_json::{Value, json};
use tandem_rtp_proto::Codec;
use tandem_test_kit::{Phone, talk, talk_until, until};

use super::{Cluster, create_rule_everywhere};
use crate::direct;
use crate::support::Node;

pub(super) fn hear_each_other(condition: &str, anna: &mut Phone, bert: &mut Phone) {
    // Lets the audio from before the last fault arrive.
    talk(&mut [anna, bert], Duration::from_millis(200));
    talk_until(condition, &mut [anna, bert], |phones| {
        phones[0].louder(1000.0, 440.0) >= 20.0 && phones[1].louder(440.0, 1000.0) >= 20.0
    });
}

/// Creates the room `meeting`, and calls it at the two nodes that do not host it. Returns the host, too.
pub(super) fn call_past_host(cluster: &Cluster) -> (usize, [Phone; 2]) {
    create_rule_everywhere(cluster, &direct("meeting", ""));
    cluster.ask(
        0,
        "livekit.RoomService/CreateRoom",
        &json!({"name": "meeting", "metadata": "agenda"}),
    );
    let host = cluster.room_host();
    let phones = [(1, "anna", 440.0), (2, "bert", 1000.0)].map(|(offset, name, hertz)| {
        let mut phone = Phone::new(
            cluster.sip((host + offset) % 3),
            name,
            "100",
            Codec::Pcmu,
            hertz,
        );
        phone.call();
        phone
    });
    (host, phones)
}

/// Waits until a node lists one room with two participants.
pub(super) fn only_room(
    cluster: &Cluster,
    node: usize,
    is_wanted: impl Fn(&Value) -> bool,
) -> Value {
    until("both are in one room", || {
        let list = cluster.ask(node, "livekit.RoomService/ListRooms", &json!({}));
        let [room] = &list["rooms"].as_array()?[..] else {
            return None;
        };
        (room["num_participants"] == 2 && is_wanted(room)).then(|| room.clone())
    })
}

#[test]
fn room_outlives_its_node() {
    let mut cluster = Cluster::start();
    let (host, [mut anna, mut bert]) = call_past_host(&cluster);
    let other = (host + 1) % 3;
    let change = json!({"room": "meeting", "identity": "sip_anna", "attributes": {"tier": "gold"},
        "permission": {"can_subscribe": true, "can_publish": true}});
    let before = cluster.ask(other, "livekit.RoomService/UpdateParticipant", &change);
    let agent = json!({"room": "meeting", "agent_name": "parrot"});
    cluster.ask(other, "livekit.AgentDispatchService/CreateDispatch", &agent);
    hear_each_other("at the first node", &mut anna, &mut bert);
    let first = only_room(&cluster, other, |_| true)["sid"].clone();

    cluster.signal(host, "STOP");
    hear_each_other("during the pause", &mut anna, &mut bert);
    cluster.signal(host, "CONT");
    only_room(&cluster, other, |room| room["sid"] == first);
    hear_each_other("after the merge", &mut anna, &mut bert);

    cluster.ask(
        other,
        "tandem.admin.v1.Admin/ClusterTransferLeader",
        &json!({"node_id": host + 1}),
    );
    cluster.kill(host);
    hear_each_other("after the loss", &mut anna, &mut bert);
    cluster.restart(host);
    assert_eq!(
        only_room(&cluster, host, |room| room["sid"] != first)["metadata"],
        "agenda"
    );
    let after = cluster.ask(host, "livekit.RoomService/GetParticipant", &change);
    assert_eq!(after["attributes"]["tier"], "gold");
    assert_eq!(after["permission"], before["permission"]);
    let dispatches = cluster.ask(other, "livekit.AgentDispatchService/ListDispatch", &agent);
    let listed = dispatches["agent_dispatches"].as_array().expect("a list");
    assert_eq!(
        listed
            .iter()
            .filter(|one| one["agent_name"] == "parrot")
            .count(),
        1,
        "{dispatches}"
    );
}

#[test]
fn stopping_node_hands_its_room_over() {
    let mut cluster = Cluster::start();
    let (host, [mut anna, mut bert]) = call_past_host(&cluster);
    let other = (host + 1) % 3;
    let change = json!({"room": "meeting", "identity": "sip_anna", "attributes": {"tier": "gold"},
        "permission": {"can_subscribe": true, "can_publish": true}});
    hear_each_other("at the first node", &mut anna, &mut bert);
    let before = cluster.ask(other, "livekit.RoomService/UpdateParticipant", &change);
    let room = only_room(&cluster, other, |_| true);

    cluster.stop(host);
    hear_each_other("at the next node", &mut anna, &mut bert);
    assert_eq!(only_room(&cluster, other, |_| true), room);
    let after = cluster.ask(other, "livekit.RoomService/GetParticipant", &change);
    for field in ["sid", "joined_at", "attributes", "permission", "tracks"] {
        assert_eq!(after[field], before[field], "{field}");
    }
}

#[test]
fn backlog_of_a_pause_is_dropped() {
    let dir = tempfile::tempdir().expect("a folder");
    let node = Node::start(dir.path(), &["--answer", "at-once"]);
    node.sip_api("CreateSIPDispatchRule", &direct("echo", ""));
    let mut phone = Phone::new(node.sip, "anna", "100", Codec::Pcmu, 440.0);
    phone.call();
    talk(&mut [&mut phone], Duration::from_millis(200));
    // A pause that begins while the sockets are being read lets a few packets through.
    until("only the audio after the pause returns", || {
        for (signal, hertz) in [("STOP", 1700.0), ("CONT", 440.0)] {
            phone.clear_audio();
            node.signal(signal);
            phone.set_tone(hertz);
            talk(&mut [&mut phone], Duration::from_millis(700));
        }
        (phone.louder(440.0, 1700.0) >= 35.0).then_some(())
    });
}
