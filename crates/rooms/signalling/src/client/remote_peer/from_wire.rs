//! Reads the commands and events of a relayed connection. Each function returns `None` for a message that is malformed,
//! or that only later versions know.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use tandem_model::{ParticipantSid, TrackId};
use tandem_rooms::{
    Answer, Channel, Description, MediaKind, Offer, OfferedTrack, Offerer, OpusOptions,
    PeerCommand, PeerEvent, PeerId, Quality, ReceiverReport, RelayKeys, RelaySession, RelayedEvent,
    RoomKey, Speaker, TrackHeader,
};
use tandem_wire::internal as wire;
use tandem_wire::internal::peer_command::{self, Command};
use tandem_wire::internal::peer_description;
use tandem_wire::internal::peer_event::{self, Event};

/// The request to open a connection.
pub(super) struct Open {
    pub(super) client: IpAddr,
    pub(super) offerer: Offerer,
    pub(super) session: RelaySession,
    pub(super) turn_lease: String,
    pub(super) room: RoomKey,
}

pub(super) fn open(first: wire::PeerCommand) -> Option<Open> {
    let Command::Open(open) = first.command? else {
        return None;
    };
    let keys = RelayKeys {
        up: (*open.key_up).try_into().ok()?,
        down: (*open.key_down).try_into().ok()?,
    };
    Some(Open {
        turn_lease: open.turn_lease,
        room: RoomKey(open.room_key),
        client: open.client.parse().ok()?,
        offerer: if open.is_offering {
            Offerer::Server
        } else {
            Offerer::Client
        },
        session: RelaySession {
            id: open.session,
            keys,
            peer: open.relay_address.parse().ok()?,
        },
    })
}

pub(super) fn command(command: wire::PeerCommand) -> Option<PeerCommand> {
    Some(match command.command? {
        Command::Open(_) => return None,
        Command::Offer(offer) => PeerCommand::Offer {
            id: offer.id,
            sdp: Description::parse(&offer.sdp).ok()?.with_opus(OpusOptions {
                uses_dtx: offer.requests_dtx,
                max_playback_rate: offer.max_playback_rate,
            }),
        },
        Command::Answer(answer) => PeerCommand::Answer {
            id: answer.id,
            sdp: Description::parse(&answer.sdp).ok()?,
        },
        Command::RestartIce(_) => PeerCommand::RestartIce,
        Command::Publish(published) => PeerCommand::Publish {
            track: header(&published)?,
            client_id: published.client_id,
        },
        Command::Unpublish(id) => PeerCommand::Unpublish(track(&id)?),
        Command::SetMuted(flag) => PeerCommand::SetMuted(track(&flag.track)?, flag.is_set),
        Command::RequestPicture(id) => PeerCommand::RequestPicture(track(&id)?),
        Command::LimitBitrate(limit) => {
            PeerCommand::LimitBitrate(track(&limit.track)?, limit.bitrate)
        }
        Command::Subscribe(subscribed) => PeerCommand::Subscribe(header(&subscribed)?),
        Command::Unsubscribe(id) => PeerCommand::Unsubscribe(track(&id)?),
        Command::SetPaused(flag) => PeerCommand::SetPaused(track(&flag.track)?, flag.is_set),
        Command::Send(data) => PeerCommand::Send {
            channel: channel(&data),
            octets: data.octets,
            from: data.from.map(PeerId),
        },
        Command::PauseDataMs(ms) => PeerCommand::PauseData(Duration::from_millis(ms.into())),
        Command::SlowDown(_) => PeerCommand::SlowDown,
        Command::ExpectTraffic(_) => PeerCommand::ExpectTraffic,
    })
}

pub(super) fn event(event: wire::PeerEvent) -> Option<RelayedEvent> {
    let report = |report| Some(RelayedEvent::Report(report));
    let event = match event.event? {
        Event::Answered(answer) => PeerEvent::Answered(Answer {
            id: answer.id,
            sdp: answer.sdp,
            track_by_mid: track_by_mid(answer.track_by_mid)?,
            published: answer.published.into_iter().map(offered).collect(),
        }),
        Event::Offered(offer) => PeerEvent::Offered(Offer {
            id: offer.id,
            sdp: offer.sdp,
            track_by_mid: track_by_mid(offer.track_by_mid)?,
        }),
        Event::Rejected(reason) => PeerEvent::Rejected(reason),
        Event::SectionsNeeded(peer_event::Sections { audio, video }) => {
            PeerEvent::SectionsNeeded { audio, video }
        }
        Event::Connected(_) => PeerEvent::Connected,
        Event::Failed(_) => PeerEvent::Failed,
        Event::Data(data) => PeerEvent::Data(channel(&data), data.octets),
        Event::Speakers(all) => {
            PeerEvent::Speakers(all.speakers.iter().filter_map(speaker).collect())
        }
        Event::Quality(all) => PeerEvent::Quality(
            all.by_participant
                .into_iter()
                .filter_map(|(participant, number)| quality(&participant, number))
                .collect(),
        ),
        Event::PictureLost(id) => return report(ReceiverReport::PictureLost(track(&id)?)),
        Event::VideoBitrate(limit) => return report(ReceiverReport::VideoBitrate(limit.bitrate)),
        Event::Congested(sender) => return report(ReceiverReport::Congested(PeerId(sender))),
    };
    Some(RelayedEvent::Peer(event))
}

fn track(id: &str) -> Option<TrackId> {
    TrackId::try_new(id).ok()
}

fn header(header: &peer_command::Track) -> Option<TrackHeader> {
    Some(TrackHeader {
        id: track(&header.id)?,
        publisher: ParticipantSid::try_new(&header.publisher).ok()?,
        kind: if header.is_video {
            MediaKind::Video
        } else {
            MediaKind::Audio
        },
        is_encrypted: header.is_encrypted,
    })
}

fn track_by_mid(sections: BTreeMap<String, String>) -> Option<BTreeMap<String, TrackId>> {
    sections
        .into_iter()
        .map(|(mid, id)| Some((mid, track(&id)?)))
        .collect()
}

fn offered(track: peer_description::OfferedTrack) -> OfferedTrack {
    OfferedTrack {
        client_id: track.client_id,
        is_video: track.is_video,
    }
}

fn channel(data: &wire::PeerData) -> Channel {
    if data.is_reliable {
        Channel::Reliable
    } else {
        Channel::Lossy
    }
}

fn speaker(speaker: &peer_event::Speaker) -> Option<Speaker> {
    Some(Speaker {
        participant: ParticipantSid::try_new(&speaker.participant).ok()?,
        level: speaker.level,
        is_active: speaker.is_active,
    })
}

fn quality(participant: &str, quality: i32) -> Option<(ParticipantSid, Quality)> {
    let quality = match quality.try_into().ok()? {
        peer_event::Quality::Poor => Quality::Poor,
        peer_event::Quality::Good => Quality::Good,
        peer_event::Quality::Excellent => Quality::Excellent,
    };
    Some((ParticipantSid::try_new(participant).ok()?, quality))
}
