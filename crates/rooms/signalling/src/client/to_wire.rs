//! Converts events to messages for clients.

use std::collections::BTreeMap;

use prost::Message as _;
use tandem_api_base::messages::to_wire::{participant, room};
use tandem_model::{ParticipantSid, TrackId};
use tandem_rooms::{Answer, Offer, ParticipantInfo, Quality, RoomInfo, Speaker};
use tandem_wire::livekit::{Codec, DisconnectReason, ParticipantInfo as WireParticipant};
use tandem_wire::livekit_rtc as wire;
use wire::signal_response::Message;

use super::{PROTOCOL, SERVER_VERSION};

/// Seconds between two pings of a client, and until it gives up waiting for an answer.
const PING_INTERVAL_S: i32 = 5;
const PING_TIMEOUT_S: i32 = 15;

/// The bytes of a message.
pub(super) fn encoded(message: Message) -> Vec<u8> {
    let response = wire::SignalResponse {
        message: Some(message),
    };
    response.encode_to_vec()
}

pub(super) fn join(
    info: &RoomInfo,
    own: &ParticipantInfo,
    others: &[ParticipantInfo],
) -> wire::JoinResponse {
    wire::JoinResponse {
        room: Some(room(info)),
        participant: Some(participant(own)),
        other_participants: others.iter().map(participant).collect(),
        server_version: SERVER_VERSION.to_owned(),
        ping_timeout: PING_TIMEOUT_S,
        ping_interval: PING_INTERVAL_S,
        server_info: Some(server_info()),
        enabled_publish_codecs: ["audio/opus", "video/VP8"].map(codec).into(),
        fast_publish: true,
        ..wire::JoinResponse::default()
    }
}

fn codec(mime: &str) -> Codec {
    Codec {
        mime: mime.to_owned(),
        fmtp_line: String::new(),
    }
}

pub(super) fn reconnect(ice_servers: Vec<wire::IceServer>, last_message_seq: u32) -> Message {
    Message::Reconnect(wire::ReconnectResponse {
        ice_servers,
        server_info: Some(server_info()),
        last_message_seq,
    })
}

pub(crate) fn server_info() -> wire::ServerInfo {
    wire::ServerInfo {
        version: SERVER_VERSION.to_owned(),
        protocol: PROTOCOL,
        agent_protocol: 1,
        ..wire::ServerInfo::default()
    }
}

pub(super) fn answer(answer: Answer) -> Message {
    Message::Answer(wire::SessionDescription {
        r#type: "answer".to_owned(),
        sdp: answer.sdp,
        id: answer.id,
        mid_to_track_id: mid_to_track_id(answer.track_by_mid),
    })
}

pub(super) fn offer(offer: Offer) -> Message {
    Message::Offer(wire::SessionDescription {
        r#type: "offer".to_owned(),
        sdp: offer.sdp,
        id: offer.id,
        mid_to_track_id: mid_to_track_id(offer.track_by_mid),
    })
}

fn mid_to_track_id(track_by_mid: BTreeMap<String, TrackId>) -> BTreeMap<String, String> {
    track_by_mid
        .into_iter()
        .map(|(mid, track)| (mid, track.to_string()))
        .collect()
}

pub(super) fn update(participants: Vec<WireParticipant>) -> Message {
    Message::Update(wire::ParticipantUpdate { participants })
}

pub(super) fn subscribed(track: &TrackId) -> Message {
    Message::TrackSubscribed(wire::TrackSubscribed {
        track_sid: track.to_string(),
    })
}

pub(super) fn leave(reason: DisconnectReason, action: wire::leave_request::Action) -> Message {
    Message::Leave(wire::LeaveRequest {
        can_reconnect: action != wire::leave_request::Action::Disconnect,
        reason: reason.into(),
        action: action.into(),
    })
}

pub(super) fn speakers(speakers: Vec<Speaker>) -> Message {
    let speakers = speakers.into_iter().map(|speaker| wire::SpeakerInfo {
        sid: speaker.participant.to_string(),
        level: speaker.level,
        active: speaker.is_active,
    });
    Message::SpeakersChanged(wire::SpeakersChanged {
        speakers: speakers.collect(),
    })
}

pub(super) fn quality(qualities: BTreeMap<ParticipantSid, Quality>) -> Message {
    use wire::connection_quality_info::Quality as WireQuality;
    let updates = qualities.into_iter().map(|(sid, quality)| {
        let (quality, score) = match quality {
            Quality::Poor => (WireQuality::Poor, 2.0),
            Quality::Good => (WireQuality::Good, 3.5),
            Quality::Excellent => (WireQuality::Excellent, 4.5),
        };
        wire::ConnectionQualityInfo {
            participant_sid: sid.to_string(),
            quality: quality.into(),
            score,
        }
    });
    Message::ConnectionQuality(wire::ConnectionQualityUpdate {
        updates: updates.collect(),
    })
}

/// Milliseconds since 1970, for pongs.
pub(crate) fn now_ms() -> i64 {
    let nanos = tandem_telemetry::now().unix_nanos;
    i64::try_from(nanos / 1_000_000).unwrap_or(i64::MAX)
}

/// Asks for an offer with this many more media sections, which may be none.
pub(super) fn offer_request(audio: u32, video: u32) -> Message {
    Message::MediaSectionsRequirement(wire::MediaSectionsRequirement {
        num_audios: audio,
        num_videos: video,
    })
}
