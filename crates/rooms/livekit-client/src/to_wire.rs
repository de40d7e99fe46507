//! Writes tokens and messages for the server.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;
use serde_json::{Value, json};
use tandem_model::{AgentDispatch, Attributes, RoomConfig, RoomName};
use tandem_rooms::{Departure, Join, ParticipantKind};
use tandem_wire::livekit::RoomEgress;
use tandem_wire::livekit::{self as wire, DisconnectReason};
use tandem_wire::livekit_rtc as rtc;
use tandem_wire::livekit_rtc::data_packet::Value as Content;
use tandem_wire::livekit_rtc::signal_request::Message as Request;

use crate::RuleSettings;
use crate::connection::Connection;

/// The last version of LiveKit's protocol in which clients open their data channels in-band.
const PROTOCOL: i32 = 17;
/// A method that no agent has. SDKs acknowledge a request before they look for its method.
const PROBE_METHOD: &str = "tandem.Probe";
/// The time that a probe grants for its response, in milliseconds.
const PROBE_TIMEOUT_MS: u32 = 10_000;

/// The claims of a caller's token. `permission` is that of its previous session.
pub(crate) fn claims(
    join: &Join,
    attributes: &Attributes,
    permission: Option<&wire::ParticipantPermission>,
    rule: &RuleSettings,
) -> Value {
    let kind = if join.kind == ParticipantKind::Stream {
        "connector"
    } else {
        "sip"
    };
    let mut claims = json!({
        "kind": kind,
        "sub": join.identity,
        "name": join.name,
        "metadata": join.metadata,
        "attributes": attributes,
        "roomPreset": rule.preset,
        "video": {
            "roomJoin": true,
            "room": join.room.as_str(),
            "canPublish": permission.is_none_or(|one| one.can_publish),
            "canSubscribe": permission.is_none_or(|one| one.can_subscribe),
            "canPublishData": permission.is_none_or(|one| one.can_publish_data),
            "hidden": permission.is_some_and(|one| one.hidden),
            "canUpdateOwnMetadata": true,
        },
    });
    if let Some(config) = &join.room_config {
        claims["roomConfig"] = room_config(config, rule);
    }
    claims
}

fn room_config(config: &RoomConfig, rule: &RuleSettings) -> Value {
    let agents = config.agents.iter().map(|agent| {
        without_defaults(json!({
            "agentName": agent.agent_name,
            "metadata": agent.metadata,
            "restartPolicy": agent.restart_policy,
            "deployment": agent.deployment,
            "attributes": agent.attributes,
        }))
    });
    let egress = rule
        .egress
        .as_deref()
        .and_then(|octets| RoomEgress::decode(octets).ok());
    without_defaults(json!({
        "emptyTimeout": config.empty_timeout_s,
        "departureTimeout": config.departure_timeout_s,
        "maxParticipants": config.max_participants,
        "minPlayoutDelay": config.min_playout_delay_ms,
        "maxPlayoutDelay": config.max_playout_delay_ms,
        "syncStreams": config.sync_streams,
        "metadata": config.metadata,
        "tags": config.tags,
        "agents": agents.collect::<Value>(),
        "egress": egress.and_then(|egress| serde_json::to_value(egress).ok()),
    }))
}

/// Leaves out unset fields, which an older server may not know.
fn without_defaults(mut message: Value) -> Value {
    let defaults = [
        json!(null),
        json!(0),
        json!(false),
        json!(""),
        json!([]),
        json!({}),
    ];
    if let Some(fields) = message.as_object_mut() {
        fields.retain(|_, value| !defaults.contains(value));
    }
    message
}

/// Resumes the participant `sid`, or joins if that is empty. The offer follows later, so that it delays no agent's job.
pub(crate) fn join_request(sid: &str) -> rtc::WrappedJoinRequest {
    let request = rtc::JoinRequest {
        client_info: Some(wire::ClientInfo {
            protocol: PROTOCOL,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            ..Default::default()
        }),
        connection_settings: Some(rtc::ConnectionSettings {
            auto_subscribe: false,
        }),
        reconnect: !sid.is_empty(),
        participant_sid: sid.to_owned(),
        ..Default::default()
    };
    rtc::WrappedJoinRequest {
        join_request: request.encode_to_vec(),
        ..Default::default()
    }
}

pub(crate) fn add_track(name: &str, muted: bool) -> Request {
    Request::AddTrack(rtc::AddTrackRequest {
        cid: Connection::TRACK.to_owned(),
        name: name.to_owned(),
        r#type: wire::TrackType::Audio.into(),
        source: wire::TrackSource::Microphone.into(),
        muted,
        ..Default::default()
    })
}

pub(crate) fn subscription(track_sids: Vec<String>) -> Request {
    Request::Subscription(rtc::UpdateSubscription {
        track_sids,
        subscribe: true,
        ..Default::default()
    })
}

pub(crate) fn attributes(attributes: BTreeMap<String, String>) -> Request {
    Request::UpdateMetadata(rtc::UpdateParticipantMetadata {
        attributes,
        ..Default::default()
    })
}

pub(crate) fn mute(track_sid: String, muted: bool) -> Request {
    Request::Mute(rtc::MuteTrackRequest {
        sid: track_sid,
        muted,
    })
}

/// The server only returns the timestamp, so none is needed.
pub(crate) fn ping() -> Request {
    Request::PingReq(rtc::Ping::default())
}

pub(crate) fn leave(departure: Departure) -> Request {
    let reason = match departure {
        Departure::Left
        | Departure::Removed(_)
        | Departure::Lost
        | Departure::Rejoining
        | Departure::AgentError
        | Departure::Shutdown => DisconnectReason::ClientInitiated,
        Departure::Rejected => DisconnectReason::UserRejected,
        Departure::Unavailable => DisconnectReason::UserUnavailable,
        Departure::TrunkFailed => DisconnectReason::SipTrunkFailure,
    };
    Request::Leave(rtc::LeaveRequest {
        reason: reason.into(),
        ..Default::default()
    })
}

pub(crate) fn key(key: char) -> Bytes {
    packet(None, Content::SipDtmf(rtc::SipDtmf::of_key(key)))
}

pub(crate) fn probe(identity: &str) -> Bytes {
    let request = rtc::RpcRequest {
        id: format!("{:032x}", rand::random::<u128>()),
        method: PROBE_METHOD.to_owned(),
        payload: String::new(),
        response_timeout_ms: PROBE_TIMEOUT_MS,
        version: 1,
    };
    packet(Some(identity), Content::RpcRequest(request.encode_to_vec()))
}

fn packet(to: Option<&str>, content: Content) -> Bytes {
    let packet = rtc::DataPacket {
        destination_identities: to.into_iter().map(str::to_owned).collect(),
        value: Some(content),
        ..Default::default()
    };
    packet.encode_to_vec().into()
}

pub(crate) fn identity(room: &RoomName, identity: &str) -> wire::RoomParticipantIdentity {
    wire::RoomParticipantIdentity {
        room: room.to_string(),
        identity: identity.to_owned(),
        ..Default::default()
    }
}

pub(crate) fn dispatch(room: &RoomName, agent: &AgentDispatch) -> wire::CreateAgentDispatchRequest {
    wire::CreateAgentDispatchRequest {
        room: room.to_string(),
        agent_name: agent.agent_name.to_string(),
        metadata: agent.metadata.to_string(),
        restart_policy: agent.restart_policy,
        deployment: agent.deployment.to_string(),
        attributes: agent
            .attributes
            .iter()
            .map(|(name, value)| (name.to_string(), value.to_string()))
            .collect(),
    }
}
