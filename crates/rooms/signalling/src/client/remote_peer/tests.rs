use std::collections::BTreeMap;

use tandem_model::{ParticipantSid, TrackId};
use tandem_rooms::{
    Answer, Channel, Description, MediaKind, Offer, OfferedTrack, PeerCommand, PeerEvent, PeerId,
    Quality, ReceiverReport, RelayedEvent, Speaker, TrackHeader,
};

use super::{from_wire, to_wire};

fn ids() -> (TrackId, ParticipantSid) {
    (
        TrackId::from_random(rand::random()),
        ParticipantSid::from_random(rand::random()),
    )
}

#[test]
fn commands_round_trip() {
    let (id, publisher) = ids();
    let track = |kind| TrackHeader {
        is_encrypted: true,
        id: id.clone(),
        publisher: publisher.clone(),
        kind,
    };
    let sdp = format!(
        "v=0\na=ice-ufrag:user\na=ice-pwd:password\na=fingerprint:sha-256 {}\n\
         m=audio 9 UDP/TLS/RTP/SAVPF 0\na=mid:a\na=rtpmap:0 opus/48000/2\n",
        ["AB"; 32].join(":")
    );
    let sdp = Description::parse(&sdp).expect("valid");
    let commands = [
        PeerCommand::Offer {
            id: 1,
            sdp: sdp.clone(),
        },
        PeerCommand::Answer { id: 2, sdp },
        PeerCommand::RestartIce,
        PeerCommand::Publish {
            track: track(MediaKind::Video),
            client_id: "camera".to_owned(),
        },
        PeerCommand::Unpublish(id.clone()),
        PeerCommand::SetMuted(id.clone(), true),
        PeerCommand::RequestPicture(id.clone()),
        PeerCommand::LimitBitrate(id.clone(), Some(300_000)),
        PeerCommand::Subscribe(track(MediaKind::Audio)),
        PeerCommand::Unsubscribe(id.clone()),
        PeerCommand::SetPaused(id.clone(), true),
        PeerCommand::Send {
            channel: Channel::Lossy,
            octets: "hello".into(),
            from: Some(PeerId(7)),
        },
        PeerCommand::SlowDown,
        PeerCommand::PauseData(std::time::Duration::from_millis(250)),
        PeerCommand::ExpectTraffic,
    ];
    for command in commands {
        assert_eq!(
            from_wire::command(to_wire::command(command.clone())),
            Some(command)
        );
    }
}

#[test]
fn events_round_trip() {
    let (track, participant) = ids();
    let track_by_mid = BTreeMap::from([("0".to_owned(), track.clone())]);
    let published = vec![OfferedTrack {
        client_id: "camera".to_owned(),
        is_video: true,
    }];
    let signalled = [
        PeerEvent::Answered(Answer {
            id: 1,
            sdp: "v=0".to_owned(),
            track_by_mid: track_by_mid.clone(),
            published,
        }),
        PeerEvent::Offered(Offer {
            id: 2,
            sdp: "v=0".to_owned(),
            track_by_mid,
        }),
        PeerEvent::Rejected("full".to_owned()),
        PeerEvent::SectionsNeeded { audio: 1, video: 2 },
        PeerEvent::Connected,
        PeerEvent::Failed,
        PeerEvent::Data(Channel::Reliable, "hello".into()),
        PeerEvent::Speakers(vec![Speaker {
            participant: participant.clone(),
            level: 0.5,
            is_active: true,
        }]),
        PeerEvent::Quality([(participant, Quality::Poor), (ids().1, Quality::Good)].into()),
    ];
    let reports = [
        ReceiverReport::PictureLost(track),
        ReceiverReport::VideoBitrate(Some(300_000)),
        ReceiverReport::Congested(PeerId(7)),
    ];
    let signalled = signalled.into_iter().map(RelayedEvent::Peer);
    for event in signalled.chain(reports.map(RelayedEvent::Report)) {
        assert_eq!(from_wire::event(to_wire::event(event.clone())), Some(event));
    }
}
