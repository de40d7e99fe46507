//! RPCs and departures of a caller whose room is on another node.

use std::sync::Arc;
use std::time::Duration;

use tandem_model::Timestamp;
use tandem_rooms::{
    Client, ClientFeatures, Data, Departure, Join, ParticipantKind, PeerId, Permissions,
    RoomUpdate, RpcRequest,
};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

use crate::support::{Membership, Sink, ToneParticipant, join, nodes, room_owned_by};

#[test]
fn rpc_reaches_the_gateway_and_is_answered() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "rpc");
    let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let Some(Membership::Remote(participant)) = &phone.membership else {
        panic!("the room is on the other node");
    };
    let request = || {
        phone.sink.updates().iter().find_map(|update| {
            let RoomUpdate::Data(data) = update else {
                return None;
            };
            RpcRequest::of(data)
        })
    };
    let rooms = nodes[1].cluster.here();
    let asking = rooms.perform_rpc(
        &name,
        "a",
        "echo".to_owned(),
        "hello".to_owned(),
        Duration::from_secs(10),
    );
    let answer = std::thread::scope(|scope| {
        scope.spawn(|| {
            wait_until("the gateway has the request", || request().is_some());
            let request = request().expect("it has arrived");
            for data in [
                request.ack("a"),
                request.response("a", Ok(request.payload.clone())),
            ] {
                participant.send_packet(data);
            }
        });
        nodes[1].block_on(asking)
    });
    assert_eq!(answer, Ok("hello".to_owned()));
}

#[test]
fn clients_learn_why_a_callee_has_left() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "busy");
    let sink = Arc::new(Sink::default());
    let client = Client {
        peer: PeerId(1),
        permissions: Permissions::default(),
        auto_subscribe: false,
        features: ClientFeatures::default(),
    };
    let agent = Join {
        kind: ParticipantKind::Standard,
        client: Some(Box::new(client)),
        ..join(&name, "agent", None, &sink)
    };
    nodes[1].cluster.here().join(agent).expect("joined");
    let mut phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let mut membership = phone.membership.take().expect("joined");
    let Membership::Remote(participant) = &mut membership else {
        panic!("the room is on the other node");
    };
    // `Membership` has a destructor, so the participant can only be swapped out of it.
    let (unused, _) = tandem_rooms::RemoteParticipant::new(Default::default());
    let mut participant = std::mem::replace(participant, unused);
    participant.set_attributes(&[("sip.statusCode", "486")]);
    participant.depart(Departure::Rejected);
    wait_until("the client learns the status and the reason", || {
        sink.updates().iter().any(|update| {
            matches!(update, RoomUpdate::Left(info, Departure::Rejected) if info.attributes.contains_key("sip.statusCode"))
        })
    });
}

#[test]
fn data_has_no_receipt_before_the_agent_has_joined() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "info");
    let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let Some(Membership::Remote(participant)) = &phone.membership else {
        panic!("the room is on the other node");
    };
    let is_delivered = |is_sensitive| {
        let (receipt, delivery) = tokio::sync::oneshot::channel();
        participant.send_to_clients(Data::to_all("p".into(), is_sensitive), receipt);
        nodes[0].block_on(delivery).is_ok()
    };
    let sink = Arc::new(Sink::default());
    let rooms = nodes[1].cluster.here();
    rooms.join(join(&name, "b", None, &sink)).expect("joined");
    assert!(is_delivered(false), "no agent is expected");
    rooms.replace_agents(&name, Some("clerk"), Timestamp::default());
    assert!(!is_delivered(false), "a phone reads no data");

    let client = Client {
        peer: PeerId(1),
        permissions: Permissions::default(),
        auto_subscribe: false,
        features: ClientFeatures::default(),
    };
    let agent = Join {
        kind: ParticipantKind::Standard,
        client: Some(Box::new(client)),
        ..join(&name, "agent", None, &sink)
    };
    rooms.join(agent).expect("joined");
    assert!(is_delivered(false));
    assert!(!is_delivered(true), "the agent lacks the permission");
}
