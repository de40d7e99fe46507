//! Converts this crate's types to messages for other nodes.

use bytes::Bytes;
use prost::Message as _;
use tandem_model::{AgentDispatch, Attributes, OtherParty, Residency, RoomConfig, RoomName};
use tandem_room::{
    Halt, JobKind, JobProgress, JobRecord, Permissions, Publishing, RecordingRequest, SavedRoom,
    TrackInfo, TrackKind, TrackSource,
};
use tandem_wire::internal as wire;
use tandem_wire::internal::job_state::Progress;

use super::locator::{Answer, Goal, Location, Purpose, Query, Receipt, Report};
use crate::hosted_room::MovingRoom;
use crate::{
    ChangedCalls, Checkpoint, Departure, Join, ParticipantInfo, ParticipantKind, RemovalReason,
    Replaces, Restrictions, RoomInfo,
};

pub(crate) fn attributes<'a>(
    pairs: impl IntoIterator<Item = (&'a str, &'a str)>,
) -> std::collections::BTreeMap<String, String> {
    let owned = pairs
        .into_iter()
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    owned.collect()
}

fn attribute_map(attributes_by_name: &Attributes) -> std::collections::BTreeMap<String, String> {
    attributes(
        attributes_by_name
            .iter()
            .map(|(name, value)| (&**name, &**value)),
    )
}

fn agent(agent: &AgentDispatch) -> wire::AgentSettings {
    wire::AgentSettings {
        agent_name: agent.agent_name.to_string(),
        metadata: agent.metadata.to_string(),
        restart_policy: agent.restart_policy,
        deployment: agent.deployment.to_string(),
        attributes: attribute_map(&agent.attributes),
    }
}

pub(crate) fn settings(config: &RoomConfig) -> wire::RoomSettings {
    wire::RoomSettings {
        empty_timeout_s: config.empty_timeout_s,
        departure_timeout_s: config.departure_timeout_s,
        max_participants: config.max_participants,
        metadata: config.metadata.to_string(),
        agents: config.agents.iter().map(agent).collect(),
        egress: config
            .egress
            .as_ref()
            .map(|egress| egress.0.to_vec().into()),
    }
}

pub(crate) fn packet_request(session: u64, data: crate::Data) -> wire::SendPacketRequest {
    let is_for_all = data.to.is_empty();
    let packet = wire::Packet {
        peer: data.to.into_iter().next().unwrap_or_default().into(),
        octets: data.packet,
    };
    wire::SendPacketRequest {
        session,
        packet: Some(packet),
        is_for_all,
        is_sensitive: data.is_sensitive,
    }
}

pub(crate) fn redispatch(session: u64, change: crate::Redispatch) -> wire::RedispatchRequest {
    wire::RedispatchRequest {
        session,
        attributes: change.attributes.into_iter().collect(),
        metadata: change.metadata.into(),
        agents: change.agents.iter().map(agent).collect(),
        at_unix_nanos: change.at.unix_nanos,
    }
}

/// The request to join. The relay session, address and codec are left empty for `JoinTask` to fill in.
pub(crate) fn enter(join: &Join) -> wire::EnterRequest {
    wire::EnterRequest {
        room: join.room.qualified().into_owned(),
        session: 0,
        relay_address: String::new(),
        codec: 0,
        suppresses_noise: false,
        identity: join.identity.to_string(),
        name: join.name.to_string(),
        metadata: join.metadata.to_string(),
        attributes: attribute_map(&join.attributes),
        settings: join.room_config.as_deref().map(settings),
        at_unix_nanos: join.at.unix_nanos,
        replaces_nobody: matches!(join.replaces, Replaces::Nobody | Replaces::OwnCall),
        continues_callee: join.replaces == Replaces::OwnCall,
        origin: match &join.replaces {
            Replaces::SameOrigin(origin) => origin.to_string(),
            Replaces::Anybody | Replaces::Nobody | Replaces::OwnCall => String::new(),
        },
        former: None,
        residency: join.residency.names(),
        former_room: join.former_room.as_deref().map(saved_room),
        follows_move: false,
        is_stream: join.kind == ParticipantKind::Stream,
        restrictions: restrictions(&join.restrictions),
    }
}

/// Encodes a caller's restrictions for the call's failover copy. [`decode_restrictions`](crate::decode_restrictions)
/// reads it.
#[must_use]
pub fn encode_restrictions(of_caller: &Restrictions) -> Bytes {
    let message = restrictions(of_caller).unwrap_or_default();
    message.encode_to_vec().into()
}

fn restrictions(restrictions: &Restrictions) -> Option<wire::Restrictions> {
    (*restrictions != Restrictions::default()).then(|| wire::Restrictions {
        is_muted: restrictions.is_muted,
        permissions: Some(permissions(&restrictions.permissions)),
    })
}

/// `own` is the id of this node.
pub(super) fn removed_calls(calls: &ChangedCalls, own: u64) -> wire::RemovedCalls {
    let gateways = calls
        .0
        .iter()
        .map(|call| (call.id.to_string(), call.gateway.unwrap_or(own)));
    wire::RemovedCalls {
        gateways: gateways.collect(),
    }
}

pub(super) fn query(query: &Query) -> wire::FindRequest {
    wire::FindRequest {
        room: query.room.qualified().into_owned(),
        claims: query.claims,
        ignored: query.ignored.clone(),
    }
}

pub(super) fn answer(answer: Answer) -> wire::FindReply {
    wire::FindReply {
        holder: answer.host,
        claimant: answer.claimant,
        is_claiming: answer.is_claiming,
    }
}

pub(super) fn goal(goal: &Goal) -> wire::PlaceRoomRequest {
    wire::PlaceRoomRequest {
        room: goal.room.qualified().into_owned(),
        residency: goal.residency.names(),
        is_generated: goal.purpose == Purpose::OpenGenerated,
        avoided: goal.avoided.clone(),
    }
}

/// The result of a search that the node `own_id` has made for another. `None` if it has found no host.
pub(crate) fn location(own_id: u64, location: Location) -> Option<wire::PlaceRoomReply> {
    let node = match location {
        Location::Here => own_id,
        Location::Elsewhere(node) | Location::Outside(node) => node,
        Location::Unreachable(_) | Location::Nowhere => return None,
    };
    let is_outside = matches!(location, Location::Outside(_));
    Some(wire::PlaceRoomReply { node, is_outside })
}

pub(crate) fn can_adopt(room: &RoomName, residency: &Residency) -> wire::CanAdoptRequest {
    wire::CanAdoptRequest {
        room: name(room),
        residency: residency.names(),
    }
}

pub(super) fn report(report: &Report) -> wire::HeldRequest {
    let mut message = wire::HeldRequest {
        ended: report.ended.iter().map(name).collect(),
        ..wire::HeldRequest::default()
    };
    for (room, instance) in &report.open {
        message.rooms.push(name(room));
        message
            .created_unix_nanos
            .push(instance.created_at.unix_nanos);
        message.occupancies.push(wire::RoomOccupancy {
            residency: instance.residency.names(),
            entry_nodes: instance.entry_nodes.clone(),
            participants: instance.participants,
        });
    }
    message
}

pub(super) fn receipt(receipt: &Receipt) -> wire::HeldReply {
    let rivals = receipt.rivals.iter().map(|(room, node)| wire::Rival {
        room: name(room),
        node: *node,
    });
    wire::HeldReply {
        superseded: receipt.superseded.iter().map(name).collect(),
        rivals: rivals.collect(),
        lease_s: u32::try_from(receipt.lease.as_secs()).unwrap_or(u32::MAX),
    }
}

fn name(room: &RoomName) -> String {
    room.qualified().into_owned()
}

pub(crate) fn checkpoint(checkpoint: &Checkpoint) -> wire::Checkpoint {
    wire::Checkpoint {
        participant: Some(participant(&checkpoint.participant)),
        room: Some(saved_room(&checkpoint.saved)),
        restrictions: restrictions(&checkpoint.restrictions),
    }
}

/// Encodes a room for the failover copy of one of its calls. [`decode_room`](crate::decode_room) reads it.
#[must_use]
pub fn encode_room(room: &SavedRoom) -> Bytes {
    saved_room(room).encode_to_vec().into()
}

fn saved_room(room: &SavedRoom) -> wire::RoomState {
    let dispatches = room.dispatches.iter().map(|dispatch| wire::DispatchState {
        id: dispatch.id.to_string(),
        agent: Some(agent(&dispatch.agent)),
        created_unix_nanos: dispatch.created_at.unix_nanos,
    });
    let halted = |halt| {
        room.halted_recordings
            .with(halt)
            .map(str::to_owned)
            .collect()
    };
    wire::RoomState {
        paused_recordings: halted(Halt::Paused),
        stopped_recordings: halted(Halt::Stopped),
        recordings: room.recordings.iter().map(recording).collect(),
        sid: room.sid.to_string(),
        created_unix_nanos: room.created_at.unix_nanos,
        settings: Some(settings(&room.config)),
        residency: room.residency.names(),
        dispatches: dispatches.collect(),
        jobs: room.jobs.iter().map(job).collect(),
    }
}

fn job(job: &JobRecord) -> wire::JobState {
    let progress = match job.progress {
        JobProgress::Waiting => Progress::Waiting,
        JobProgress::Started => Progress::Started,
        JobProgress::Leaving => Progress::Leaving,
        JobProgress::Succeeded => Progress::Succeeded,
        JobProgress::Failed => Progress::Failed,
    };
    wire::JobState {
        id: job.id.to_string(),
        dispatch: job.dispatch.to_string(),
        kind: match job.kind {
            JobKind::Room => 0,
            JobKind::Publisher => 1,
            JobKind::Participant => 2,
        },
        participant: job.participant.as_deref().map(str::to_owned),
        progress: progress.into(),
        assignment: job.assignment.as_ref().map(|last| wire::AssignmentState {
            number: last.number,
            room_sid: last.room.to_string(),
            identity: last.identity.to_string(),
            worker: last.worker.to_string(),
            region: last.region.as_ref().map(ToString::to_string),
        }),
        has_dialled: job.has_dialled,
    }
}

fn recording(request: &RecordingRequest) -> wire::RecordingState {
    wire::RecordingState {
        id: request.id.to_string(),
        method: request.method.to_string(),
        request: Bytes::from_owner(request.message.clone()),
        key: request.key.to_string(),
        call_id: request.call.as_deref().map(str::to_owned),
    }
}

pub(crate) fn moving_room(room: &MovingRoom) -> wire::AdoptRequest {
    let recordings = &room.saved.recordings;
    let has_pause = room.saved.halted_recordings.with(Halt::Paused).count() > 0;
    wire::AdoptRequest {
        room: room.name.qualified().into_owned(),
        state: Some(saved_room(&room.saved)),
        participants: room.participants.iter().map(participant).collect(),
        has_been_entered: room.has_been_entered,
        recordings: recordings.iter().map(recording).collect(),
        is_recording_paused: has_pause && !recordings.is_empty(),
        is_recorded: room.is_recorded,
    }
}

pub(crate) fn other_party(state: OtherParty) -> wire::OtherParty {
    match state {
        OtherParty::Normal => wire::OtherParty::Normal,
        OtherParty::Accepted => wire::OtherParty::Accepted,
        OtherParty::EarlyMedia => wire::OtherParty::EarlyMedia,
        OtherParty::Holding => wire::OtherParty::Holding,
    }
}

pub(crate) fn removed(why: RemovalReason) -> wire::Removed {
    let why = match why {
        RemovalReason::BridgeEnded => 1,
        RemovalReason::DuplicateIdentity => 2,
        RemovalReason::ParticipantRemoved => 4,
        RemovalReason::RoomDeleted => 5,
    };
    wire::Removed { why }
}

/// LiveKit's `DisconnectReason` for the end of a call.
pub(crate) fn departure(reason: Departure) -> u32 {
    match reason {
        Departure::Rejoining => 8,
        Departure::Unavailable => 11,
        Departure::Rejected => 12,
        Departure::TrunkFailed => 13,
        Departure::Left
        | Departure::Removed(_)
        | Departure::Lost
        | Departure::AgentError
        | Departure::Shutdown => 1,
    }
}

pub(crate) fn room(info: &RoomInfo) -> wire::RoomInfo {
    wire::RoomInfo {
        sid: info.sid.as_str().to_owned(),
        name: info.name.qualified().into_owned(),
        empty_timeout_s: info.empty_timeout_s,
        departure_timeout_s: info.departure_timeout_s,
        max_participants: info.max_participants,
        created_unix_nanos: info.created_at.unix_nanos,
        metadata: info.metadata.to_string(),
        participants: info.participants,
        publishers: info.publishers,
        is_recorded: info.is_recorded,
    }
}

pub(crate) fn participant(info: &ParticipantInfo) -> wire::ParticipantInfo {
    wire::ParticipantInfo {
        sid: info.sid.as_str().to_owned(),
        identity: info.identity.to_string(),
        name: info.name.to_string(),
        metadata: info.metadata.to_string(),
        attributes: attribute_map(&info.attributes),
        kind: match info.kind {
            ParticipantKind::Standard => 0,
            ParticipantKind::Sip => 3,
            ParticipantKind::Agent => 4,
            ParticipantKind::Egress => 2,
            ParticipantKind::Stream => 7,
        },
        joined_unix_nanos: info.joined_at.unix_nanos,
        version: info.version,
        tracks: info.tracks.iter().map(track).collect(),
        permissions: Some(permissions(&info.permissions)),
        client_protocol: info.client.protocol,
        capabilities: info.client.capabilities.clone(),
    }
}

fn track(info: &TrackInfo) -> wire::TrackInfo {
    wire::TrackInfo {
        sid: info.id.as_str().to_owned(),
        name: info.name.to_string(),
        kind: match info.kind {
            TrackKind::Audio => 0,
            TrackKind::Video => 1,
        },
        source: source(info.source),
        muted: info.is_muted,
        width: info.width,
        height: info.height,
        encryption: info.features.encryption,
        audio_features: info.features.audio.clone(),
    }
}

fn source(source: TrackSource) -> u32 {
    match source {
        TrackSource::Unknown => 0,
        TrackSource::Camera => 1,
        TrackSource::Microphone => 2,
        TrackSource::ScreenShare => 3,
        TrackSource::ScreenShareAudio => 4,
    }
}

fn permissions(permissions: &Permissions) -> wire::PermissionInfo {
    let sources = permissions.publishing.sources();
    wire::PermissionInfo {
        can_subscribe: permissions.can_subscribe,
        can_publish: permissions.publishing != Publishing::Forbidden,
        sources: sources.iter().copied().map(source).collect(),
        can_publish_data: permissions.can_publish_data,
        can_update_metadata: permissions.can_update_metadata,
        can_receive_call_input: permissions.can_receive_call_input,
        hidden: permissions.is_hidden,
    }
}
