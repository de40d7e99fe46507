//! Round trips of the commands and events of a WebRTC connection at another node.

use std::net::{IpAddr, SocketAddr};

use tandem_rooms::{
    Answer, Channel, Description, MediaKind, Offer, OfferedTrack, Offerer, OpusOptions,
    PeerCommand, PeerEvent, PeerId, Quality, ReceiverReport, RelayedEvent, Speaker, TrackHeader,
};
use tandem_round_trip::{RoundTrips, Sampler, fill, variant};
use tandem_wire::internal::{self as wire, peer_command::Command};

use super::{from_wire, to_wire};

fn description(s: &mut Sampler) -> Description {
    let mid: u8 = s.any();
    let fingerprint = ["AB"; 32].join(":");
    let sdp = format!(
        "v=0\na=ice-ufrag:user\na=ice-pwd:password\na=fingerprint:sha-256 {fingerprint}\n\
         m=audio 9 UDP/TLS/RTP/SAVPF 0\na=mid:{mid}\na=rtpmap:0 opus/48000/2\n"
    );
    Description::parse(&sdp).expect("valid")
}

fn track(s: &mut Sampler) -> TrackHeader {
    fill! { s, TrackHeader { id, publisher, kind: variant!(s, MediaKind { Audio, Video }), is_encrypted } }
}

fn channel(s: &mut Sampler) -> Channel {
    variant!(s, Channel { Reliable, Lossy })
}

fn command(s: &mut Sampler) -> PeerCommand {
    variant!(s, PeerCommand {
        Offer { id, sdp: description(s).with_opus(fill!(s, OpusOptions { uses_dtx, max_playback_rate })) },
        Answer { id, sdp: description(s) },
        Publish { track: track(s), client_id },
        Send { channel: channel(s), octets, from: s.maybe(|s| PeerId(s.any())) },
        Unpublish(s.any()), SetMuted(s.any(), s.any()), RequestPicture(s.any()), LimitBitrate(s.any(), s.any()),
        Subscribe(track(s)), Unsubscribe(s.any()), SetPaused(s.any(), s.any()), PauseData(s.any()),
        RestartIce, SlowDown, ExpectTraffic,
    })
}

fn event(s: &mut Sampler) -> RelayedEvent {
    let offered = |s: &mut Sampler| {
        fill! { s, OfferedTrack { client_id, is_video } }
    };
    let quality = |s: &mut Sampler| {
        variant! { s, Quality { Poor, Good, Excellent } }
    };
    let event = variant!(s, PeerEvent {
        Answered(fill!(s, Answer { id, sdp, track_by_mid, published: s.list(offered) })),
        Offered(fill!(s, Offer { id, sdp, track_by_mid })),
        Speakers(s.list(|s| fill!(s, Speaker { participant, level, is_active }))),
        Quality(s.list(|s| (s.any(), quality(s)))),
        Rejected(s.any()), SectionsNeeded { audio, video }, Connected, Failed, Data(channel(s), s.any()),
    });
    let report = variant!(s, ReceiverReport { PictureLost(s.any()), VideoBitrate(s.any()), Congested(PeerId(s.any())) });
    variant!(s, RelayedEvent { Peer(event), Report(report) })
}

#[test]
fn commands_and_events() {
    RoundTrips::new("internal", "PeerCommand PeerEvent PeerDescription PeerData").run(|s| {
        let command = command(s);
        let message = s.send(&to_wire::command(command.clone()));
        assert_eq!(from_wire::command(message), Some(command));

        let event = event(s);
        let message = s.send(&to_wire::event(event.clone()));
        assert_eq!(from_wire::event(message), Some(event));

        read_open(s);
    });
}

/// Writing this command needs a running relay, so the test begins with the message.
fn read_open(s: &mut Sampler) {
    let (client, peer): (IpAddr, SocketAddr) = s.any();
    let (up, down): ([u8; 16], [u8; 16]) = s.any();
    let sent = fill! { s, wire::peer_command::Open {
        client: client.to_string(), relay_address: peer.to_string(), key_up: up.to_vec().into(),
        key_down: down.to_vec().into(), is_offering, session, turn_lease, room_key,
    } };
    let command = Some(Command::Open(sent.clone()));

    let read = from_wire::open(s.send(&wire::PeerCommand { command })).expect("valid");

    let session = read.session;
    assert_eq!(
        (read.client, session.id, session.peer),
        (client, sent.session, peer)
    );
    assert_eq!((session.keys.up, session.keys.down), (up, down));
    assert_eq!(
        (read.turn_lease, read.room.0),
        (sent.turn_lease, sent.room_key)
    );
    assert_eq!(read.offerer == Offerer::Server, sent.is_offering);
}
