//! Streams in rooms on their own node and on others.

use std::sync::{Arc, Mutex};

use tandem_model::{RoomName, Timestamp};
use tandem_rooms::{
    Entering, Join, Key, ParticipantKind, RemovalReason, RoomEvent, RoomMover, RoomUpdate,
};
use tandem_rtp_io::{FrameSink, FrameSource, StreamAudio, StreamLeg};
use tandem_rtp_proto::Codec;
use tandem_test_kit::wait_until;

use crate::support::{
    IgnoreEvents, Membership, Node, Sink, ToneParticipant, audio, join, nodes, room_owned_by,
};

/// Returns each frame to the room, as soon as it has been flushed.
#[derive(Default)]
struct Echo {
    unflushed: Mutex<Vec<Vec<u8>>>,
    queued: Mutex<Vec<Vec<u8>>>,
}

impl FrameSink for Echo {
    fn frame(&self, audio: &[u8]) {
        self.unflushed.lock().expect("no panics").push(audio.into());
    }

    fn flush(&self) {
        let mut unflushed = self.unflushed.lock().expect("no panics");
        let mut queued = self.queued.lock().expect("no panics");
        queued.append(&mut unflushed);
    }
}

impl FrameSource for Echo {
    fn next_frame(&self, audio: &mut [u8]) -> bool {
        let mut queued = self.queued.lock().expect("no panics");
        let has_frame = !queued.is_empty();
        if has_frame {
            audio.copy_from_slice(&queued.remove(0));
        }
        has_frame
    }
}

struct Stream {
    sink: Arc<Sink>,
    _membership: Membership,
    _leg: StreamLeg,
}

fn stream(node: &Node, room: &RoomName, encoding: StreamAudio) -> Stream {
    let echo = Arc::new(Echo::default());
    let leg = node
        .media
        .open_stream(encoding, echo.clone(), echo, Arc::new(IgnoreEvents));
    let sink = Arc::new(Sink::default());
    let join = Join {
        kind: ParticipantKind::Stream,
        ..join(room, "bot", Some(leg.leg()), &sink)
    };
    let membership = match node.cluster.enter(join, audio(leg.codec())) {
        Entering::Now(joined) => {
            Membership::Here(node.cluster.clone(), joined.expect("joined").handle)
        }
        Entering::Later(participant) => Membership::Remote(participant),
    };
    Stream {
        sink,
        _membership: membership,
        _leg: leg,
    }
}

fn has_stream(node: &Node, room: &RoomName) -> bool {
    let participant = node.cluster.here().participant(room, "bot");
    participant.is_ok_and(|one| one.kind == ParticipantKind::Stream)
}

#[test]
fn stream_answers_and_talks_wherever_the_room_is() {
    let nodes = nodes(2);
    for (host, codec, encoding, hertz) in [
        (0, Codec::Pcmu, StreamAudio::Pcmu, 440.0),
        (1, Codec::Pcmu, StreamAudio::Pcmu, 440.0),
        (1, Codec::G722, StreamAudio::Linear(16_000), 6_000.0),
        (1, Codec::G722, StreamAudio::Linear(24_000), 6_000.0),
    ] {
        let name = room_owned_by(&nodes[host], &format!("{host}-{}", encoding.frame_len()));
        let mut phone = ToneParticipant::call(&nodes[0], &name, "a", codec, hertz).joined();
        let _stream = stream(&nodes[0], &name, encoding);
        wait_until("the caller is answered", || {
            phone.sink.has(|event| event == RoomEvent::Heard)
        });
        assert!(has_stream(&nodes[host], &name));
        phone.hear_own_tone(hertz);
    }
}

#[test]
fn relayed_stream_gets_keys_and_is_replaced() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "keys");
    let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let stream = stream(&nodes[0], &name, StreamAudio::Pcmu);
    wait_until("the stream has joined", || has_stream(&nodes[1], &name));
    let Some(Membership::Remote(caller)) = &phone.membership else {
        panic!("the room is on the other node");
    };
    caller.send_key(Key::public('5'));
    let key = RoomUpdate::Data(Arc::new(Key::public('5').into()));
    wait_until("the key arrives", || stream.sink.updates().contains(&key));
    caller.replace_agents(None, Timestamp::default());
    let removed = RoomEvent::Removed(RemovalReason::ParticipantRemoved);
    wait_until("the stream is removed", || {
        stream.sink.has(|event| event == removed)
    });
}

#[test]
fn sensitive_input_reaches_only_those_with_the_permission() {
    let nodes = nodes(2);
    let name = room_owned_by(&nodes[1], "card");
    let phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let [agent, payment] = [("agent", false), ("payment", true)].map(|(identity, is_permitted)| {
        let sink = Arc::new(Sink::default());
        let mut join = Join {
            kind: ParticipantKind::Stream,
            ..join(&name, identity, None, &sink)
        };
        join.restrictions.permissions.can_receive_call_input = is_permitted;
        (sink, nodes[1].cluster.enter(join, audio(Codec::Pcmu)))
    });
    let Some(Membership::Remote(caller)) = &phone.membership else {
        panic!("the room is on the other node");
    };
    let keys = |sink: &Sink| {
        let key = |update| {
            let RoomUpdate::Data(data) = update else {
                return None;
            };
            data.key.or(data.packet.first().copied().map(char::from))
        };
        String::from_iter(sink.updates().into_iter().filter_map(key))
    };

    caller.send_key(Key::sensitive('4'));
    caller.send_key(Key::public('5'));
    caller.send_packet(tandem_rooms::Data::to_all("s".into(), true));
    caller.send_packet(tandem_rooms::Data::to_all("p".into(), false));

    wait_until("the keys and the data arrive", || {
        keys(&payment.0) == "45sp" && keys(&agent.0).ends_with('p')
    });
    assert_eq!(keys(&agent.0), "5p");
}

#[test]
fn stream_follows_a_planned_move() {
    let nodes = nodes(3);
    let name = room_owned_by(&nodes[1], "moved");
    let mut phone = ToneParticipant::call(&nodes[0], &name, "a", Codec::Pcmu, 440.0).joined();
    let stream = stream(&nodes[0], &name, StreamAudio::Pcmu);
    phone.hear_own_tone(440.0);
    let before = nodes[1].cluster.here().participant(&name, "bot");
    nodes[1].cluster.set_draining(true);
    nodes[1].block_on(RoomMover::new(&nodes[1].cluster).move_all());
    let after = || {
        let rooms = [&nodes[0], &nodes[2]].map(|node| node.cluster.here());
        rooms
            .iter()
            .find_map(|rooms| rooms.participant(&name, "bot").ok())
    };
    wait_until("the stream has followed", || after().is_some());
    let before = before.expect("the stream was in the room");
    let after = after().expect("it has followed");
    assert_eq!((after.sid, after.kind), (before.sid, before.kind));
    phone.hear_own_tone(440.0);
    assert!(
        !stream
            .sink
            .has(|event| matches!(event, RoomEvent::Fault(_)))
    );
}
