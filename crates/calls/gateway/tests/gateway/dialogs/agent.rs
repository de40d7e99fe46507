//! An agent that joins the rooms of a bench without a connection.

use std::net::Ipv4Addr;
use std::sync::Arc;

use tandem_model::{Residency, RoomName};
use tandem_rooms::{
    Join, ParticipantHandle, ParticipantKind, ParticipantSink, Replaces, RoomEvent,
};
use tandem_rtp_io::{LegConfig, LegId};
use tandem_rtp_proto::sdp::AudioStream;
use tandem_rtp_proto::{Codec, Signalling};

use crate::dialogs::bench::Bench;

const HOST: Ipv4Addr = Ipv4Addr::LOCALHOST;

struct Deaf;

impl ParticipantSink for Deaf {
    fn room_event(&self, _: RoomEvent) {}
}

/// Lets a silent agent with this name join a room, and returns its leg and its participant.
pub(crate) fn join_agent(
    bench: &Bench,
    room: RoomName,
    name: &str,
    residency: Residency,
) -> (LegId, ParticipantHandle) {
    let port = bench.media.reserve(HOST.into(), HOST.into());
    let config = LegConfig {
        stream: Some(AudioStream::plain(Codec::Pcmu, (HOST, 9).into())),
        signalling: Signalling::admitted(HOST.into()),
        media_timeout: None,
        detects_dtmf: Some(false),
        drops_audio_during_dtmf: false,
        cookie: 0,
    };
    let leg = bench.media.open(port.expect("a port"), config);
    let joined = bench.rooms.join(Join {
        room,
        identity: "agent".into(),
        name: "".into(),
        metadata: "".into(),
        attributes: [("lk.agent_name".into(), name.into())].into(),
        kind: ParticipantKind::Agent,
        leg: Some(leg),
        client: None,
        room_config: None,
        former_room: None,
        restrictions: tandem_rooms::Restrictions::default(),
        replaces: Replaces::Nobody,
        residency,
        sink: Arc::new(Deaf),
        at: tandem_telemetry::now(),
    });
    (leg, joined.expect("the room has space").handle)
}
