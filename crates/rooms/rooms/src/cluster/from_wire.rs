//! Converts messages of other nodes to this crate's types.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use prost::Message as _;
use tandem_model::{
    AgentDispatch, Attributes, CallId, DispatchId, JobId, OtherParty, ParticipantSid, Q850Cause,
    ReasonCode, Region, Residency, RoomConfig, RoomName, RoomSid, Sealed, Timestamp, TrackId,
    WorkerId,
};
use tandem_room::{
    Assignment, ClientFeatures, Dispatch, Halt, HaltedRecordings, JobKind, JobProgress, JobRecord,
    Permissions, Publishing, SavedRoom, TrackFeatures, TrackInfo, TrackKind, TrackSource,
};
use tandem_rtp_io::{RelayKeys, RelaySession};
use tandem_rtp_proto::Codec;
use tandem_wire::internal as wire;
use tandem_wire::internal::job_state::Progress;
use tandem_wire::internal::room_notice::Notice;
use tonic::Status;

use super::locator::{Answer, Goal, Location, Purpose, Query, Receipt, Report};
use crate::hosted_room::MovingRoom;
use crate::instance::Instance;
use crate::{
    ChangedCall, ChangedCalls, Checkpoint, Departure, ParticipantInfo, ParticipantKind,
    RecordingRequest, RemovalReason, Restrictions, RoomEvent, RoomInfo,
};

fn broken(what: &str) -> Status {
    Status::invalid_argument(format!("{what} is malformed"))
}

pub(crate) fn name(text: &str) -> Result<RoomName, Status> {
    RoomName::from_qualified(text).map_err(|_| broken("the name of the room"))
}

fn names(texts: &[String]) -> Result<Vec<RoomName>, Status> {
    texts.iter().map(|text| name(text)).collect()
}

pub(super) fn residency(names: &[String]) -> Result<Residency, Status> {
    Residency::from_names(names).map_err(|_| broken("the name of a region"))
}

pub(super) fn query(from: u64, request: wire::FindRequest) -> Result<Query, Status> {
    Ok(Query {
        from,
        room: name(&request.room)?,
        claims: request.claims,
        ignored: request.ignored,
    })
}

pub(super) fn answer(reply: wire::FindReply) -> Answer {
    Answer {
        host: reply.holder,
        claimant: reply.claimant,
        is_claiming: reply.is_claiming,
    }
}

pub(super) fn goal(request: wire::PlaceRoomRequest) -> Result<Goal, Status> {
    Ok(Goal {
        room: name(&request.room)?,
        purpose: if request.is_generated {
            Purpose::OpenGenerated
        } else {
            Purpose::Open
        },
        residency: residency(&request.residency)?,
        avoided: request.avoided,
    })
}

pub(super) fn location(reply: wire::PlaceRoomReply) -> Location {
    if reply.is_outside {
        Location::Outside(reply.node)
    } else {
        Location::Elsewhere(reply.node)
    }
}

pub(super) fn report(from: u64, request: wire::HeldRequest) -> Result<Report, Status> {
    let mut occupancies = request.occupancies.into_iter();
    let rooms = names(&request.rooms)?.into_iter();
    let open = rooms
        .zip(request.created_unix_nanos)
        .map(|(room, unix_nanos)| {
            let occupancy = occupancies.next().unwrap_or_default();
            let instance = Instance {
                created_at: Timestamp { unix_nanos },
                residency: residency(&occupancy.residency)?,
                entry_nodes: occupancy.entry_nodes,
                participants: occupancy.participants,
                // Only the limit of the room that stays counts, and its own node decides.
                max_participants: 0,
            };
            Ok((room, instance))
        });
    Ok(Report {
        from,
        open: open.collect::<Result<_, Status>>()?,
        ended: names(&request.ended)?,
    })
}

pub(super) fn receipt(reply: wire::HeldReply) -> Result<Receipt, Status> {
    let rivals = reply
        .rivals
        .into_iter()
        .map(|rival| Ok((name(&rival.room)?, rival.node)));
    Ok(Receipt {
        superseded: names(&reply.superseded)?,
        rivals: rivals.collect::<Result<_, Status>>()?,
        lease: Duration::from_secs(reply.lease_s.into()),
    })
}

pub(crate) fn attributes(pairs: std::collections::BTreeMap<String, String>) -> Attributes {
    let boxed = pairs
        .into_iter()
        .map(|(name, value)| (name.into(), value.into()));
    boxed.collect()
}

pub(crate) fn redispatch(request: wire::RedispatchRequest) -> crate::Redispatch {
    crate::Redispatch {
        attributes: request.attributes.into_iter().collect(),
        metadata: request.metadata.into(),
        agents: request.agents.into_iter().map(agent).collect(),
        at: Timestamp {
            unix_nanos: request.at_unix_nanos,
        },
    }
}

fn agent(agent: wire::AgentSettings) -> AgentDispatch {
    AgentDispatch {
        agent_name: agent.agent_name.into(),
        metadata: agent.metadata.into(),
        restart_policy: agent.restart_policy,
        deployment: agent.deployment.into(),
        attributes: attributes(agent.attributes),
    }
}

pub(crate) fn config(settings: wire::RoomSettings) -> RoomConfig {
    RoomConfig {
        empty_timeout_s: settings.empty_timeout_s,
        departure_timeout_s: settings.departure_timeout_s,
        max_participants: settings.max_participants,
        metadata: settings.metadata.into(),
        agents: settings.agents.into_iter().map(agent).collect(),
        egress: settings.egress.map(Sealed::new),
        ..RoomConfig::default()
    }
}

pub(crate) fn codec(payload_type: u32) -> Result<Codec, Status> {
    let mut all = Codec::ALL.into_iter();
    all.find(|one| u32::from(one.payload_type()) == payload_type)
        .ok_or_else(|| broken("the codec"))
}

pub(crate) fn address(text: &str) -> Result<SocketAddr, Status> {
    text.parse().map_err(|_| broken("the relay address"))
}

/// The relay session that the room's node has accepted.
pub(crate) fn session(id: u64, entered: &wire::Entered) -> Result<RelaySession, Status> {
    let key = |octets: &[u8]| octets.try_into().map_err(|_| broken("a key"));
    Ok(RelaySession {
        id,
        keys: RelayKeys {
            up: key(&entered.key_up)?,
            down: key(&entered.key_down)?,
        },
        peer: address(&entered.relay_address)?,
    })
}

/// A state of a later version counts as the normal one.
fn other_party(state: i32) -> OtherParty {
    match wire::OtherParty::try_from(state).unwrap_or_default() {
        wire::OtherParty::Normal => OtherParty::Normal,
        wire::OtherParty::Accepted => OtherParty::Accepted,
        wire::OtherParty::EarlyMedia => OtherParty::EarlyMedia,
        wire::OtherParty::Holding => OtherParty::Holding,
    }
}

/// The event that a message of the room's node reports. `None` if the message answers a request to join, or if only
/// later versions know it.
pub(crate) fn event(message: wire::RoomNotice) -> Option<RoomEvent> {
    match message.notice? {
        Notice::Heard(_) => Some(RoomEvent::Heard),
        Notice::Unattended(_) => Some(RoomEvent::Unattended),
        Notice::Abandoned(code) => ReasonCode::of_code(&code).map(RoomEvent::Abandoned),
        Notice::BridgeEnded(_) => Some(RoomEvent::BridgeEnded),
        Notice::OtherPartyCause(cause) => Q850Cause::new(cause).map(RoomEvent::OtherPartyCause),
        Notice::OtherParty(state) => Some(RoomEvent::OtherParty(other_party(state))),
        Notice::Recorded(_) => Some(RoomEvent::Recorded),
        Notice::Fault(code) => ReasonCode::of_code(&code).map(RoomEvent::Fault),
        Notice::Removed(removed) => Some(RoomEvent::Removed(removal_reason(removed))),
        Notice::Entered(_)
        | Notice::Elsewhere(_)
        | Notice::Moved(_)
        | Notice::Full(_)
        | Notice::IdentityTaken(_)
        | Notice::OutsideResidency(_)
        | Notice::Agent(_)
        | Notice::Speech(_)
        | Notice::Key(_)
        | Notice::Packet(_)
        | Notice::Checkpoint(_) => None,
    }
}

/// `None` if a part is missing or malformed.
pub(crate) fn checkpoint(room: &RoomName, checkpoint: wire::Checkpoint) -> Option<Checkpoint> {
    Some(Checkpoint {
        room: room.clone(),
        saved: saved_room(checkpoint.room?).ok()?,
        participant: participant(checkpoint.participant?).ok()?,
        restrictions: restrictions(checkpoint.restrictions.unwrap_or_default()),
        destination: None,
    })
}

/// Reads the result of [`encode_restrictions`](crate::encode_restrictions). `None` if it is malformed.
#[must_use]
pub fn decode_restrictions(octets: Bytes) -> Option<Restrictions> {
    wire::Restrictions::decode(octets).ok().map(restrictions)
}

pub(super) fn restrictions(message: wire::Restrictions) -> Restrictions {
    Restrictions {
        is_muted: message.is_muted,
        permissions: message.permissions.map(permissions).unwrap_or_default(),
    }
}

pub(super) fn removed_calls(message: wire::RemovedCalls) -> ChangedCalls {
    let calls = message.gateways.into_iter().filter_map(|(id, gateway)| {
        Some(ChangedCall {
            id: CallId::try_new(id).ok()?,
            gateway: Some(gateway),
            version: None,
        })
    });
    ChangedCalls(calls.collect())
}

/// Reads the result of [`encode_room`](crate::encode_room).
///
/// # Errors
/// `InvalidArgument`, with the part that is malformed.
pub fn decode_room(octets: Bytes) -> Result<Arc<SavedRoom>, Status> {
    saved_room(wire::RoomState::decode(octets).map_err(|_| broken("the room"))?)
}

pub(crate) fn saved_room(room: wire::RoomState) -> Result<Arc<SavedRoom>, Status> {
    let sid = RoomSid::try_new(&room.sid).map_err(|_| broken("the room's id"))?;
    let dispatches = room.dispatches.into_iter().map(dispatch);
    let jobs = room.jobs.into_iter().map(|one| job(one, &sid));
    let mut halted_recordings = HaltedRecordings::default();
    for (halt, subjects) in [
        (Halt::Paused, &room.paused_recordings),
        (Halt::Stopped, &room.stopped_recordings),
    ] {
        for subject in subjects {
            halted_recordings.add(subject, halt);
        }
    }
    Ok(Arc::new(SavedRoom {
        recordings: room.recordings.into_iter().map(recording).collect(),
        halted_recordings,
        created_at: Timestamp {
            unix_nanos: room.created_unix_nanos,
        },
        config: config(room.settings.unwrap_or_default()),
        residency: residency(&room.residency)?,
        dispatches: dispatches.collect::<Result<_, _>>()?,
        jobs: jobs.collect::<Result<_, _>>()?,
        sid,
    }))
}

fn dispatch_id(text: &str) -> Result<DispatchId, Status> {
    DispatchId::try_new(text).map_err(|_| broken("the id of a dispatch"))
}

fn dispatch(dispatch: wire::DispatchState) -> Result<Arc<Dispatch>, Status> {
    Ok(Arc::new(Dispatch {
        id: dispatch_id(&dispatch.id)?,
        agent: agent(dispatch.agent.unwrap_or_default()),
        created_at: Timestamp {
            unix_nanos: dispatch.created_unix_nanos,
        },
    }))
}

fn job(job: wire::JobState, room: &RoomSid) -> Result<JobRecord, Status> {
    Ok(JobRecord {
        id: JobId::try_new(&job.id).map_err(|_| broken("the id of a job"))?,
        room: room.clone(),
        dispatch: dispatch_id(&job.dispatch)?,
        kind: match job.kind {
            1 => JobKind::Publisher,
            2 => JobKind::Participant,
            _ => JobKind::Room,
        },
        progress: match job.progress() {
            Progress::Waiting => JobProgress::Waiting,
            Progress::Started => JobProgress::Started,
            Progress::Leaving => JobProgress::Leaving,
            Progress::Succeeded => JobProgress::Succeeded,
            Progress::Failed => JobProgress::Failed,
        },
        participant: job.participant.map(Into::into),
        assignment: job.assignment.map(assignment).transpose()?,
        has_dialled: job.has_dialled,
    })
}

fn assignment(assignment: wire::AssignmentState) -> Result<Assignment, Status> {
    let region = assignment
        .region
        .as_deref()
        .map(Region::try_new)
        .transpose();
    Ok(Assignment {
        region: region.map_err(|_| broken("the region of a worker"))?,
        number: assignment.number,
        room: RoomSid::try_new(&assignment.room_sid).map_err(|_| broken("the room's id"))?,
        identity: assignment.identity.into(),
        worker: WorkerId::try_new(&assignment.worker).map_err(|_| broken("the id of a worker"))?,
    })
}

fn recording(recording: wire::RecordingState) -> RecordingRequest {
    RecordingRequest {
        id: recording.id.into(),
        method: recording.method.into(),
        message: Arc::from(&*recording.request),
        key: recording.key.into(),
        call: recording.call_id.map(Into::into),
    }
}

pub(crate) fn moving_room(request: wire::AdoptRequest) -> Result<MovingRoom, Status> {
    let participants = request.participants.into_iter().map(participant);
    let mut saved = Arc::unwrap_or_clone(saved_room(request.state.unwrap_or_default())?);
    // Release 0.4.0 sends its requests beside the state, without ids, and with one pause for all.
    if saved.recordings.is_empty() {
        for mut one in request.recordings.into_iter().map(recording) {
            one.id = format!("{:032x}", rand::random::<u128>()).into();
            if request.is_recording_paused {
                saved
                    .halted_recordings
                    .add(&one.lasting_name(), Halt::Paused);
            }
            saved.recordings.push(one);
        }
    }
    Ok(MovingRoom {
        name: name(&request.room)?,
        saved,
        participants: participants.collect::<Result<_, _>>()?,
        has_been_entered: request.has_been_entered,
        is_recorded: request.is_recorded,
    })
}

pub(crate) fn removal_reason(removed: wire::Removed) -> RemovalReason {
    match removed.why {
        1 => RemovalReason::BridgeEnded,
        2 => RemovalReason::DuplicateIdentity,
        5 => RemovalReason::RoomDeleted,
        _ => RemovalReason::ParticipantRemoved,
    }
}

pub(crate) fn departure(reason: u32) -> Departure {
    match reason {
        8 => Departure::Rejoining,
        11 => Departure::Unavailable,
        12 => Departure::Rejected,
        13 => Departure::TrunkFailed,
        _ => Departure::Left,
    }
}

pub(crate) fn room(info: wire::RoomInfo) -> Result<RoomInfo, Status> {
    Ok(RoomInfo {
        sid: RoomSid::try_new(&info.sid).map_err(|_| broken("the room's id"))?,
        name: name(&info.name)?,
        empty_timeout_s: info.empty_timeout_s,
        departure_timeout_s: info.departure_timeout_s,
        max_participants: info.max_participants,
        created_at: Timestamp {
            unix_nanos: info.created_unix_nanos,
        },
        metadata: info.metadata.into(),
        participants: info.participants,
        publishers: info.publishers,
        is_recorded: info.is_recorded,
    })
}

pub(crate) fn participant(info: wire::ParticipantInfo) -> Result<ParticipantInfo, Status> {
    let sid = ParticipantSid::try_new(&info.sid).map_err(|_| broken("the participant's id"))?;
    let tracks = info
        .tracks
        .into_iter()
        .map(track)
        .collect::<Result<Vec<_>, _>>()?;
    Ok(ParticipantInfo {
        sid,
        identity: info.identity.into(),
        name: info.name.into(),
        metadata: info.metadata.into(),
        attributes: attributes(info.attributes),
        kind: match info.kind {
            3 => ParticipantKind::Sip,
            4 => ParticipantKind::Agent,
            2 => ParticipantKind::Egress,
            7 => ParticipantKind::Stream,
            _ => ParticipantKind::Standard,
        },
        joined_at: Timestamp {
            unix_nanos: info.joined_unix_nanos,
        },
        version: info.version,
        permissions: info.permissions.map(permissions).unwrap_or_default(),
        client: ClientFeatures {
            protocol: info.client_protocol,
            capabilities: info.capabilities,
        },
        tracks,
    })
}

fn track(info: wire::TrackInfo) -> Result<TrackInfo, Status> {
    Ok(TrackInfo {
        id: TrackId::try_new(&info.sid).map_err(|_| broken("the track's id"))?,
        name: info.name.into(),
        kind: match info.kind {
            1 => TrackKind::Video,
            _ => TrackKind::Audio,
        },
        source: source(info.source),
        is_muted: info.muted,
        width: info.width,
        height: info.height,
        features: TrackFeatures {
            encryption: info.encryption,
            audio: info.audio_features,
        },
    })
}

fn source(number: u32) -> TrackSource {
    match number {
        1 => TrackSource::Camera,
        2 => TrackSource::Microphone,
        3 => TrackSource::ScreenShare,
        4 => TrackSource::ScreenShareAudio,
        _ => TrackSource::Unknown,
    }
}

fn permissions(info: wire::PermissionInfo) -> Permissions {
    Permissions {
        can_subscribe: info.can_subscribe,
        publishing: Publishing::new(
            info.can_publish,
            info.sources.into_iter().map(source).collect(),
        ),
        can_publish_data: info.can_publish_data,
        can_update_metadata: info.can_update_metadata,
        can_receive_call_input: info.can_receive_call_input,
        is_hidden: info.hidden,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn overlong_ids_are_rejected() {
        let with_track = |sid: String| wire::ParticipantInfo {
            sid: "PA_1".to_owned(),
            tracks: vec![wire::TrackInfo {
                sid,
                ..wire::TrackInfo::default()
            }],
            ..wire::ParticipantInfo::default()
        };
        assert!(participant(with_track("TR_1".to_owned())).is_ok());
        assert!(participant(with_track(format!("TR_{}", "x".repeat(255)))).is_err());
    }

    #[test]
    fn paused_request_of_an_older_node() {
        let moving = moving_room(wire::AdoptRequest {
            room: "desk".to_owned(),
            state: Some(wire::RoomState {
                sid: "RM_1".to_owned(),
                ..wire::RoomState::default()
            }),
            recordings: vec![wire::RecordingState::default()],
            is_recording_paused: true,
            ..wire::AdoptRequest::default()
        });
        let saved = moving.expect("valid").saved;
        let paused = Vec::from_iter(saved.halted_recordings.with(Halt::Paused));
        assert_eq!(paused, [saved.recordings[0].lasting_name()]);
    }

    #[test]
    fn messages_of_later_versions_are_ignored() {
        assert_eq!(event(wire::RoomNotice { notice: None }), None);
        let removed = Notice::Removed(wire::Removed { why: 5 });
        let removed = event(wire::RoomNotice {
            notice: Some(removed),
        });
        assert_eq!(
            removed,
            Some(RoomEvent::Removed(RemovalReason::RoomDeleted))
        );
    }
}
