//! Converts jobs and dispatches to messages.

use std::collections::BTreeMap;
use std::time::Instant;

use bytes::Bytes;
use jsonwebtoken::get_current_timestamp;
use prost::Message as _;
use serde::Serialize;
use tandem_agents::{Job, JobKind, JobState};
use tandem_api_base::messages::from_wire::permissions;
use tandem_api_base::messages::to_wire::{participant, room};
use tandem_model::{RoomName, attribute};
use tandem_rooms::Dispatch;
use tandem_settings::write_map;
use tandem_telemetry::spans::TRACEPARENT;
use tandem_wire::livekit as wire;
use tandem_wire::livekit_rtc::server_message::Message;
use tandem_wire::livekit_rtc::{AvailabilityRequest, AvailabilityResponse, ServerMessage};

use super::Registration;
use crate::claims::{JobClaim, RoomGrants};

/// How long the token of an agent is valid, in seconds. Its session renews it.
const TOKEN_VALIDITY_S: u64 = 60 * 60;

pub(crate) fn encoded(message: Message) -> Bytes {
    ServerMessage {
        message: Some(message),
    }
    .encode_to_vec()
    .into()
}

pub(super) fn offer(offered: &Job) -> Message {
    Message::Availability(AvailabilityRequest {
        job: Some(job(offered)),
        resuming: offered.assignments > 0,
    })
}

/// The claims of the token with which a worker's agent joins its room.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct AgentClaims<'a> {
    iss: &'a str,
    exp: u64,
    sub: String,
    name: String,
    metadata: String,
    attributes: BTreeMap<String, String>,
    kind: &'static str,
    /// The claim [`crate::claims::ROOM_SIDS`].
    tandem_room_sids: BTreeMap<&'a str, &'a str>,
    /// The claim [`crate::claims::JOB`].
    tandem_job: JobClaim<'a>,
    video: AgentGrants<'a>,
}

#[derive(Serialize)]
struct AgentGrants<'a> {
    agent: bool,
    #[serde(flatten)]
    in_room: RoomGrants<'a>,
}

pub(super) fn claims<'a>(
    job: &'a Job,
    worker: &'a Registration,
    response: AvailabilityResponse,
) -> AgentClaims<'a> {
    let allowed = worker.request.allowed_permissions.as_ref().map(permissions);
    let mut attributes = response.participant_attributes;
    attributes.insert(
        attribute::AGENT_NAME.to_owned(),
        worker.request.agent_name.clone(),
    );
    AgentClaims {
        iss: &worker.key,
        exp: get_current_timestamp() + TOKEN_VALIDITY_S,
        sub: response.participant_identity,
        name: response.participant_name,
        metadata: response.participant_metadata,
        attributes,
        // This kind keeps the token from registering a worker, although it has the grant `agent`.
        kind: "agent",
        tandem_room_sids: BTreeMap::from([(job.room.name.as_str(), job.room.sid.as_str())]),
        tandem_job: JobClaim {
            id: job.id.as_str(),
            assignment: job.assignments.into(),
        },
        video: AgentGrants {
            agent: true,
            in_room: RoomGrants::new(&job.room.name, &allowed.unwrap_or_default()),
        },
    }
}

pub(crate) fn kind(kind: JobKind) -> wire::JobType {
    match kind {
        JobKind::Room => wire::JobType::JtRoom,
        JobKind::Publisher => wire::JobType::JtPublisher,
        JobKind::Participant => wire::JobType::JtParticipant,
    }
}

pub(crate) fn job(job: &Job) -> wire::Job {
    let updated_at = unix_nanos(job.updated_at);
    let (status, ended_at) = match job.state {
        JobState::Pending | JobState::Offered => (wire::JobStatus::JsPending, 0),
        JobState::Assigned | JobState::Running | JobState::Left => (wire::JobStatus::JsRunning, 0),
        JobState::Succeeded => (wire::JobStatus::JsSuccess, updated_at),
        JobState::Failed => (wire::JobStatus::JsFailed, updated_at),
    };
    let state = wire::JobState {
        status: status.into(),
        // The fault of an earlier attempt does not belong to one that is running.
        error: job
            .fault
            .as_ref()
            .filter(|_| !job.is_assigned())
            .map(ToString::to_string)
            .unwrap_or_default(),
        started_at: unix_nanos(job.created_at),
        ended_at,
        updated_at,
        participant_identity: job.identity.as_deref().unwrap_or_default().to_owned(),
        worker_id: job
            .worker
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
    };
    let agent = &job.dispatch.agent;
    let mut attributes = agent.attributes.clone();
    if let Some(parent) = &job.traceparent {
        // A dispatch that belongs to a trace stays in it.
        attributes
            .entry(TRACEPARENT.into())
            .or_insert_with(|| parent.clone());
    }
    wire::Job {
        id: job.id.to_string(),
        r#type: kind(job.kind).into(),
        room: Some(room(&job.room)),
        participant: job.participant.as_ref().map(participant),
        metadata: agent.metadata.to_string(),
        agent_name: agent.agent_name.to_string(),
        state: Some(state),
        dispatch_id: job.dispatch.id.to_string(),
        deployment: agent.deployment.to_string(),
        attributes: write_map(&attributes),
    }
}

pub(crate) fn dispatch(
    dispatch: &Dispatch,
    room: &RoomName,
    jobs: Vec<wire::Job>,
) -> wire::AgentDispatch {
    let agent = &dispatch.agent;
    wire::AgentDispatch {
        id: dispatch.id.to_string(),
        agent_name: agent.agent_name.to_string(),
        room: room.to_string(),
        metadata: agent.metadata.to_string(),
        state: Some(wire::AgentDispatchState {
            jobs,
            created_at: dispatch.created_at.unix_nanos.cast_signed(),
            deleted_at: 0,
        }),
        restart_policy: agent.restart_policy,
        deployment: agent.deployment.to_string(),
        attributes: write_map(&agent.attributes),
    }
}

fn unix_nanos(past: Instant) -> i64 {
    let now = u128::from(tandem_telemetry::now().unix_nanos);
    i64::try_from(now.saturating_sub(past.elapsed().as_nanos())).unwrap_or(i64::MAX)
}
