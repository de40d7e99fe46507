//! Reads the messages of the server.

use std::collections::BTreeMap;

use bytes::Bytes;
use prost::Message as _;
use tandem_agents::ListedDispatch;
use tandem_model::{AgentDispatch, Attributes, DispatchId, ParticipantSid, Timestamp, attribute};
use tandem_rooms::{ClientFeatures, ParticipantInfo, ParticipantKind, Permissions, RemovalReason};
use tandem_wire::livekit::participant_info::Kind;
use tandem_wire::livekit::{self as wire, DisconnectReason as Reason};
use tandem_wire::livekit_rtc::data_packet::Value;
use tandem_wire::livekit_rtc::leave_request::Action;
use tandem_wire::livekit_rtc::{DataPacket, LeaveRequest, TrickleRequest};

use crate::end::End;
use crate::error::ServerError;

/// A message of another participant that concerns a caller; `from` is its identity.
pub(crate) enum Packet {
    Key(char),
    RpcRequest { from: String },
    RpcAck { from: String },
}

pub(crate) fn packet(octets: Bytes) -> Option<Packet> {
    let packet = DataPacket::decode(octets).ok()?;
    let from = packet.participant_identity;
    match packet.value {
        Some(Value::SipDtmf(dtmf)) => dtmf.key().map(Packet::Key),
        Some(Value::RpcRequest(_)) => Some(Packet::RpcRequest { from }),
        Some(Value::RpcAck(_)) => Some(Packet::RpcAck { from }),
        Some(_) | None => None,
    }
}

pub(crate) fn candidate(trickle: &TrickleRequest) -> Option<String> {
    let candidate: serde_json::Value = serde_json::from_str(&trickle.candidate_init).ok()?;
    Some(candidate["candidate"].as_str()?.to_owned())
}

/// Decides whether the server's `Leave` ends the call, or only this session. The server also says "disconnect" when it
/// shuts down, but the call can wait for its return.
pub(crate) fn end(leave: &LeaveRequest) -> End {
    let reason = leave.reason();
    if reason == Reason::DuplicateIdentity {
        End::Removed(RemovalReason::DuplicateIdentity)
    } else if leave.action() != Action::Disconnect || is_failure(reason) {
        ServerError::Dismissed(reason.as_str_name()).into()
    } else if matches!(reason, Reason::RoomDeleted | Reason::RoomClosed) {
        End::Removed(RemovalReason::RoomDeleted)
    } else {
        End::Removed(RemovalReason::ParticipantRemoved)
    }
}

/// Whether a failure disconnected the participant, and not its own request or that of an API client.
pub(crate) fn has_failed(info: &wire::ParticipantInfo) -> bool {
    is_failure(info.disconnect_reason())
}

fn is_failure(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::ServerShutdown
            | Reason::StateMismatch
            | Reason::JoinFailure
            | Reason::SignalClose
            | Reason::ConnectionTimeout
            | Reason::MediaFailure
            | Reason::AgentError
    )
}

/// The name under which an agent's worker has registered; `None` for other participants.
pub(crate) fn agent_name(info: &wire::ParticipantInfo) -> Option<&str> {
    // The server sets the first attribute, and the agent's SDK the second.
    let name = [attribute::AGENT_NAME, attribute::AGENT_NAME_DOTTED]
        .iter()
        .find_map(|name| info.attributes.get(*name));
    (info.kind() == Kind::Agent).then(|| name.map_or("", String::as_str))
}

/// Whether the participant is a stream of Tandem. LiveKit's own connectors carry people, and name their service.
pub(crate) fn is_stream(info: &wire::ParticipantInfo) -> bool {
    info.kind() == Kind::Connector && info.kind_details.is_empty()
}

pub(crate) fn dispatch(dispatch: wire::AgentDispatch) -> Option<ListedDispatch> {
    let jobs = dispatch.state.unwrap_or_default().jobs.into_iter();
    Some(ListedDispatch {
        id: DispatchId::try_new(dispatch.id).ok()?,
        agent: AgentDispatch {
            agent_name: dispatch.agent_name.into(),
            restart_policy: dispatch.restart_policy,
            metadata: dispatch.metadata.into(),
            deployment: dispatch.deployment.into(),
            attributes: attributes(dispatch.attributes),
        },
        identities: jobs
            .map(|job| job.state.unwrap_or_default().participant_identity.into())
            .collect(),
    })
}

pub(crate) fn participant(info: wire::ParticipantInfo) -> Option<ParticipantInfo> {
    Some(ParticipantInfo {
        kind: match info.kind() {
            Kind::Sip => ParticipantKind::Sip,
            Kind::Agent => ParticipantKind::Agent,
            Kind::Connector if is_stream(&info) => ParticipantKind::Stream,
            Kind::Standard | Kind::Ingress | Kind::Egress | Kind::Connector | Kind::Bridge => {
                ParticipantKind::Standard
            }
        },
        sid: ParticipantSid::try_new(info.sid).ok()?,
        identity: info.identity.into(),
        name: info.name.into(),
        metadata: info.metadata.into(),
        attributes: attributes(info.attributes),
        joined_at: Timestamp {
            unix_nanos: info.joined_at_ms.unsigned_abs().saturating_mul(1_000_000),
        },
        version: info.version,
        permissions: Permissions::default(),
        client: ClientFeatures::default(),
        tracks: Vec::new(),
    })
}

pub(crate) fn attributes(attributes: BTreeMap<String, String>) -> Attributes {
    attributes
        .into_iter()
        .map(|(name, value)| (name.into(), value.into()))
        .collect()
}
