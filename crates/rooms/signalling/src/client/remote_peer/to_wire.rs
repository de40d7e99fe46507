//! Converts the commands and events of a relayed connection to messages for the other node.

use std::collections::BTreeMap;
use std::net::IpAddr;

use bytes::Bytes;
use tandem_model::TrackId;
use tandem_rooms::{
    Channel, Description, MediaKind, OfferedTrack, Offerer, PeerCommand, PeerEvent, PeerId,
    Quality, ReceiverReport, RelaySession, RelayedEvent, RoomKey, Speaker, TrackHeader,
};
use tandem_wire::internal as wire;
use tandem_wire::internal::peer_command::{self, Command};
use tandem_wire::internal::peer_description;
use tandem_wire::internal::peer_event::{self, Event};

use super::MediaNode;

/// The first command of a stream.
pub(super) fn open(
    client: IpAddr,
    offerer: Offerer,
    session: &RelaySession,
    node: &MediaNode,
    room: RoomKey,
) -> wire::PeerCommand {
    let open = peer_command::Open {
        client: client.to_string(),
        is_offering: offerer == Offerer::Server,
        session: session.id,
        relay_address: node.relay.address().to_string(),
        turn_lease: node.turn_lease.clone(),
        room_key: room.0,
        key_up: session.keys.up.to_vec().into(),
        key_down: session.keys.down.to_vec().into(),
    };
    wire::PeerCommand {
        command: Some(Command::Open(open)),
    }
}

pub(super) fn command(command: PeerCommand) -> wire::PeerCommand {
    let flag = |track: TrackId, is_set| peer_command::TrackFlag {
        track: track.to_string(),
        is_set,
    };
    let of_client = |id, sdp: Description| wire::PeerDescription {
        id,
        requests_dtx: sdp.opus().uses_dtx,
        max_playback_rate: sdp.opus().max_playback_rate,
        sdp: sdp.into_text(),
        ..wire::PeerDescription::default()
    };
    let command = match command {
        PeerCommand::Offer { id, sdp } => Command::Offer(of_client(id, sdp)),
        PeerCommand::Answer { id, sdp } => Command::Answer(of_client(id, sdp)),
        PeerCommand::RestartIce => Command::RestartIce(true),
        PeerCommand::Publish { track, client_id } => Command::Publish(header(&track, client_id)),
        PeerCommand::Unpublish(track) => Command::Unpublish(track.to_string()),
        PeerCommand::SetMuted(track, is_muted) => Command::SetMuted(flag(track, is_muted)),
        PeerCommand::RequestPicture(track) => Command::RequestPicture(track.to_string()),
        PeerCommand::LimitBitrate(track, bitrate) => {
            Command::LimitBitrate(peer_command::BitrateLimit {
                track: track.to_string(),
                bitrate,
            })
        }
        PeerCommand::Subscribe(track) => Command::Subscribe(header(&track, String::new())),
        PeerCommand::Unsubscribe(track) => Command::Unsubscribe(track.to_string()),
        PeerCommand::SetPaused(track, is_paused) => Command::SetPaused(flag(track, is_paused)),
        PeerCommand::Send {
            channel,
            octets,
            from,
        } => Command::Send(data(channel, octets, from)),
        PeerCommand::PauseData(time) => {
            Command::PauseDataMs(u32::try_from(time.as_millis()).unwrap_or(u32::MAX))
        }
        PeerCommand::SlowDown => Command::SlowDown(true),
        PeerCommand::ExpectTraffic => Command::ExpectTraffic(true),
    };
    wire::PeerCommand {
        command: Some(command),
    }
}

pub(super) fn event(event: RelayedEvent) -> wire::PeerEvent {
    let event = match event {
        RelayedEvent::Peer(event) => signalled(event),
        RelayedEvent::Report(ReceiverReport::PictureLost(track)) => {
            Event::PictureLost(track.to_string())
        }
        RelayedEvent::Report(ReceiverReport::VideoBitrate(bitrate)) => {
            Event::VideoBitrate(peer_event::VideoBitrate { bitrate })
        }
        RelayedEvent::Report(ReceiverReport::Congested(sender)) => Event::Congested(sender.0),
    };
    wire::PeerEvent { event: Some(event) }
}

fn signalled(event: PeerEvent) -> Event {
    match event {
        PeerEvent::Answered(answer) => Event::Answered(description(
            answer.id,
            answer.sdp,
            answer.track_by_mid,
            answer.published,
        )),
        PeerEvent::Offered(offer) => Event::Offered(description(
            offer.id,
            offer.sdp,
            offer.track_by_mid,
            Vec::new(),
        )),
        PeerEvent::Rejected(reason) => Event::Rejected(reason),
        PeerEvent::SectionsNeeded { audio, video } => {
            Event::SectionsNeeded(peer_event::Sections { audio, video })
        }
        PeerEvent::Connected => Event::Connected(true),
        PeerEvent::Failed => Event::Failed(true),
        PeerEvent::Data(channel, octets) => Event::Data(data(channel, octets, None)),
        PeerEvent::Speakers(speakers) => Event::Speakers(peer_event::Speakers {
            speakers: speakers.iter().map(speaker).collect(),
        }),
        PeerEvent::Quality(qualities) => Event::Quality(peer_event::Qualities {
            by_participant: qualities
                .into_iter()
                .map(|(participant, one)| (participant.to_string(), quality(one).into()))
                .collect(),
        }),
    }
}

fn header(track: &TrackHeader, client_id: String) -> peer_command::Track {
    peer_command::Track {
        id: track.id.to_string(),
        publisher: track.publisher.to_string(),
        is_video: track.kind == MediaKind::Video,
        client_id,
        is_encrypted: track.is_encrypted,
    }
}

fn description(
    id: u32,
    sdp: String,
    track_by_mid: BTreeMap<String, TrackId>,
    published: Vec<OfferedTrack>,
) -> wire::PeerDescription {
    let offered = |OfferedTrack {
                       client_id,
                       is_video,
                   }| peer_description::OfferedTrack {
        client_id,
        is_video,
    };
    let sections = track_by_mid.into_iter();
    wire::PeerDescription {
        id,
        sdp,
        track_by_mid: sections
            .map(|(mid, track)| (mid, track.to_string()))
            .collect(),
        published: published.into_iter().map(offered).collect(),
        ..wire::PeerDescription::default()
    }
}

fn data(channel: Channel, octets: Bytes, from: Option<PeerId>) -> wire::PeerData {
    wire::PeerData {
        is_reliable: channel == Channel::Reliable,
        octets,
        from: from.map(|peer| peer.0),
    }
}

fn speaker(speaker: &Speaker) -> peer_event::Speaker {
    peer_event::Speaker {
        participant: speaker.participant.to_string(),
        level: speaker.level,
        is_active: speaker.is_active,
    }
}

fn quality(quality: Quality) -> peer_event::Quality {
    match quality {
        Quality::Poor => peer_event::Quality::Poor,
        Quality::Good => peer_event::Quality::Good,
        Quality::Excellent => peer_event::Quality::Excellent,
    }
}
